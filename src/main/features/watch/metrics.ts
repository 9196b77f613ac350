/** Samples the metrics of agents, for the charts. */
import { type NodeMetrics, SAMPLE_MS, SAMPLED_CLIENTS } from '../../../shared/live/index.js';
import type { Node, Topology } from '../../../shared/topology/types.js';
import { chartMetrics } from '../../consul/metrics.js';
import type { HostLink } from './link.js';
import { Poller } from './poller.js';

const TIMEOUT_MS = 4000;
const STATUS_MS = 2000;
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

/**
 * Returns whether Docker's status of a container is that of its first 25 seconds. A starting server sets its leader gauges to NaN
 * (`initLeaderMetrics` in Consul), and logs an error for each request until two intervals of ten seconds have passed.
 */
export const hasJustStarted = (status: string): boolean =>
  /^Up (Less than a|1?\d|2[0-4]) second/.test(status);

async function isStarting(link: HostLink, container: string, signal: AbortSignal): Promise<boolean> {
  try {
    if (link.host.unmanaged !== undefined) return false;
    const listed = await link.docker(STATUS_MS, signal, (docker, abortSignal) =>
      docker.listContainers({ filters: { name: [container] }, abortSignal }),
    );
    return listed.some(({ Names, Status }) => Names.includes(`/${container}`) && hasJustStarted(Status));
  } catch {
    // The agent can respond although Docker does not.
    return false;
  }
}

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
          const link = links.get(host);
          const round = AbortSignal.any([signal, late.signal]);
          if (link === undefined || (role === 'server' && (await isStarting(link, container, round))))
            return [];
          const metrics = await link
            .ask(container, TIMEOUT_MS, round, (api) => api.metrics())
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
