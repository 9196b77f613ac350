/** Takes the readings of an examination, all at the same time. */
import { defined } from '../../../shared/values/defined.js';
import { consulApi } from '../../consul/client.js';
import { readCatalog } from './catalog/read.js';
import { readHistory } from './history/read.js';
import { inspectSites, type Site } from './inspect/index.js';
import { readLoad } from './load/read.js';
import { readPaths } from './paths/read.js';
import type { ReachedAgent, Round } from './round.js';

/** @throws RaftyardError cancelled */
export async function takeReadings(round: Round) {
  const [evidence, inspected, paths, catalog, brief, history] = await Promise.all([
    round.observed,
    round.inspected,
    readPaths(round),
    readCatalog(round),
    round.listen ? undefined : readLoad(round),
    readHistory(round),
  ]);
  const load = brief ?? (await round.listen?.(round));
  return { evidence: { ...evidence, ...defined({ paths, catalog, load, history }) }, inspected };
}

/** Like {@link takeReadings}, for agents on their hosts. */
export function readSites(sites: readonly Site[], round: Omit<Round, 'agents' | 'inspected'>) {
  const { signal, timeoutMs } = round;
  const agents = sites.map(
    ({ node, ...site }): ReachedAgent => ({
      ...site,
      node: node.name,
      datacenter: node.datacenter,
      apiOf: (options) =>
        consulApi(site.connection, { container: node.container, signal, timeoutMs, ...options }),
    }),
  );
  return takeReadings({ ...round, agents, inspected: inspectSites(sites, signal, timeoutMs) });
}
