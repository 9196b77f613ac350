/** Samples the metrics of agents, for the charts. */
import { type NodeMetrics, SAMPLE_MS, SAMPLED_CLIENTS } from '../../../shared/live/index.js';
import type { Node, Topology } from '../../../shared/topology/types.js';
import { chartMetrics } from '../../consul/metrics.js';
import type { HostLink } from './link.js';
import { Poller } from './poller.js';

const TIMEOUT_MS = 4000;
/** Also covers connecting, which can wait for a silent host or for the user's answer. */
const ROUND_MS = 5000;

/** Returns the nodes to sample: all servers, the first clients of each datacenter, and the chosen ones. */
export const sampledNodes = ({ datacenters }: Topology, chosen: ReadonlySet<string> = new Set()): Node[] =>
  datacenters.flatMap(({ nodes }) => [
    ...nodes.filter(({ role }) => role === 'server'),
    ...nodes
      .filter(({ role }) => role === 'client')
      .filter(({ name }, index) => index < SAMPLED_CLIENTS || chosen.has(name)),
  ]);

/** Reads the metrics of nodes. A sample that fails or is late is left out. @param links by host */
export const metricsPoller = (
  nodes: () => readonly Node[],
  links: ReadonlyMap<string, HostLink>,
  emit: (metrics: (readonly [string, NodeMetrics])[]) => void,
): Poller =>
  new Poller(
    async (signal) => {
      const late = new AbortController();
      const timer = setTimeout(() => late.abort(), ROUND_MS);
      const read = await Promise.all(
        nodes().map(async ({ name, host, container, role }) => {
          const metrics = await links
            .get(host)
            ?.ask(container, TIMEOUT_MS, AbortSignal.any([signal, late.signal]), (api) => api.metrics())
            .catch(() => null);
          return metrics == null ? [] : [[name, chartMetrics(metrics, role)] as const];
        }),
      );
      clearTimeout(timer);
      if (!signal.aborted) emit(read.flat());
      return SAMPLE_MS;
    },
    { longestBackoffMs: SAMPLE_MS },
  );
