/** Samples the metrics of agents, for the charts. */

import { PENDING } from '../../../shared/live/evidence.js';
import { type NodeMetrics, SAMPLE_MS, SAMPLED_CLIENTS } from '../../../shared/live/index.js';
import { visibleIn } from '../../../shared/reading.js';
import type { Node, Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import { chartMetrics } from '../../consul/metrics.js';
import { containersOn } from '../../engine/observe/containers.js';
import type { Observer, Source } from '../../engine/observe/observer.js';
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

/** The agent can respond although Docker does not. */
const isStarting = ({ link, options }: Source, signal: AbortSignal): Promise<boolean> =>
  link.use(AbortSignal.any([signal, AbortSignal.timeout(STATUS_MS)]), containersOn).then(
    (listed) =>
      listed.some(({ Names, Status }) => Names.includes(`/${options.container}`) && hasJustStarted(Status)),
    () => false,
  );

/** Returns an agent's sample; none if it is unavailable, or may be that of another agent. */
async function sampleOf(
  observer: Observer,
  source: Source,
  signal: AbortSignal,
): Promise<(readonly [string, NodeMetrics])[]> {
  const addressed = visibleIn(observer.evidence.address?.agent ?? PENDING);
  const name = source.node || addressed?.name;
  if (!name || addressed?.balanced) return [];
  if (
    source.role === 'server' &&
    source.link.host.unmanaged === undefined &&
    (await isStarting(source, signal))
  )
    return [];
  const ask = async (api: ConsulApi) => {
    const sample = await api.metrics();
    return addressed === undefined || (await api.self()).nodeName === name ? sample : null;
  };
  const metrics = visibleIn(await observer.read(source, signal, ask, { timeoutMs: TIMEOUT_MS }));
  return metrics
    ? [[name, chartMetrics(metrics, source.role ?? (addressed?.server ? 'server' : 'client'))]]
    : [];
}

/** Reads the metrics of the sampled nodes. A sample that fails or is late is left out. */
export const metricsPoller = (
  observer: Observer,
  chosen: ReadonlySet<string> | undefined,
  emit: (metrics: (readonly [string, NodeMetrics])[]) => void,
): Poller =>
  new Poller(
    async (signal) => {
      const late = new AbortController();
      const timer = setTimeout(() => late.abort(), ROUND_MS);
      const sampled = new Set([
        '',
        ...sampledNodes(observer.access.topology, chosen).map(({ name }) => name),
      ]);
      const sources = observer.evidence.datacenters
        .flatMap(({ name, forwarded }) => (forwarded ? [] : observer.sources(name)))
        .filter(({ node }) => sampled.has(node));
      const read = await Promise.all(
        sources.map((source) =>
          sampleOf(observer, source, AbortSignal.any([signal, late.signal])).catch(() => []),
        ),
      );
      clearTimeout(timer);
      if (!signal.aborted && sources.length > 0) emit(read.flat());
      return SAMPLE_MS;
    },
    { longestBackoffMs: SAMPLE_MS },
  );
