/** Collects the history of a cluster from its hosts and from this computer's journal. */

import { statePath } from '../../../shared/desired/paths.js';
import { openAmong } from '../../../shared/plan/open-work/rules.js';
import { type History, mergedRuns } from '../../../shared/run/history.js';
import type { Topology } from '../../../shared/topology/types.js';
import { Journal } from '../../engine/state/journal.js';
import { readRuns } from '../../engine/state/state-file.js';
import { readWork, type StoredWork } from '../../engine/state/work-files.js';
import type { UseCaseContext } from '../../engine/types.js';
import { withHost } from '../../host/with-host.js';

/** Returns the runs that changed a cluster, from any computer. @throws RaftyardError cancelled */
export async function history(topology: Topology, context: UseCaseContext): Promise<History> {
  const unread: string[] = [];
  const records: StoredWork[] = [];
  const onHosts = await Promise.all(
    topology.hosts.map(async (host) => {
      try {
        const [runs, work] = await withHost(host, context, (connection) =>
          Promise.all([readRuns(connection, statePath(topology.workdir)), readWork(connection, topology.id)]),
        );
        records.push(...work);
        return runs;
      } catch {
        unread.push(host.name);
        return [];
      }
    }),
  );
  context.signal?.throwIfAborted();
  const journal = new Journal(context.journalDir, topology.id);
  const rehearsals = journal.rehearsals();
  const open = openAmong(records);
  const hasStopped = (id: string): boolean =>
    journal.hasExited(id) || open.some(({ run, state }) => run === id && state === 'stopped');
  const runs = mergedRuns([open.flatMap(({ entry }) => entry ?? []), ...onHosts, journal.runs()]).map(
    (run) => (run.end === undefined && hasStopped(run.run) ? { ...run, interrupted: true as const } : run),
  );
  return {
    // A document without hosts names no image, so its records have only the default.
    runs: onHosts.length > 0 ? runs : runs.map((run) => ({ ...run, image: '' })),
    unread,
    ...(rehearsals.length === 0 ? {} : { rehearsals }),
  };
}
