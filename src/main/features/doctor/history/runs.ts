/** Reads Raftyard's own runs of a period, from this computer's journal and from the hosts of managed agents. */
import { posix } from 'node:path';
import { statePath } from '../../../../shared/desired/paths.js';
import { type HistoryEvidence, MAX_EVENTS } from '../../../../shared/doctor/history/evidence.js';
import { DIRECT_ACCESS } from '../../../../shared/plan/operation.js';
import { visibleIn } from '../../../../shared/reading.js';
import { mergedRuns, type NamedRun } from '../../../../shared/run/history.js';
import { attempt } from '../../../consul/reading.js';
import { Journal } from '../../../engine/state/journal.js';
import { readRuns } from '../../../engine/state/state-file.js';
import { journalDirectory } from '../../../store/paths.js';
import type { FoundAgent } from '../inspect/machine.js';
import type { Round } from '../round.js';

/** These leave the agents as they are. */
const HARMLESS: readonly string[] = [...DIRECT_ACCESS, 'keys'];

/** Returns the working directory that a managed container mounts its files from. */
function workdirOf({ container }: FoundAgent): string | undefined {
  const sources = (container?.info.Mounts ?? []).map(({ Source }) => Source);
  const workdirs = sources.map((source) => /^(\/.+)\/(config|\.secret\/agent)$/.exec(source)?.[1]);
  return workdirs.find((one) => one !== undefined && posix.normalize(one) === one);
}

/** @throws RaftyardError cancelled */
export async function readOwnRuns(
  { agents, topology, target, history }: Round,
  since: number,
): Promise<Pick<HistoryEvidence, 'runs' | 'unreadRuns'>> {
  const managed = agents.flatMap(({ machine, found, host }) =>
    machine && found?.cluster !== undefined ? { machine, found, host, cluster: found.cluster } : [],
  );
  // Nearly every run is recorded on all hosts, so one host is enough for the line about the last hour.
  const sources = history?.asked ? managed : managed.slice(0, 1);
  const onHosts = await Promise.all(
    sources.map(async ({ machine, found }) => {
      const workdir = (target === 'hosts' && workdirOf(found)) || topology.workdir;
      return visibleIn(await attempt(readRuns(machine.connection, statePath(workdir))));
    }),
  );
  // A label comes from the host, and must not choose the journal's path.
  const ids =
    target === 'hosts'
      ? managed.map(({ cluster }) => cluster).filter((id) => /^[\w-]+$/.test(id))
      : [topology.id];
  const here = [...new Set(ids)].map((id) => new Journal(journalDirectory(), id).runs());
  const runs = mergedRuns([...onHosts.map((own) => own ?? []), ...here])
    .map((run: NamedRun) => ({
      first: Date.parse(run.at),
      ...(run.end && Date.parse(run.end.at) > 0 && { last: Date.parse(run.end.at) }),
      operation: run.operation,
      who: run.who,
      ...(run.deployment && { deployment: true }),
    }))
    .filter(
      ({ first, last = first, operation }) => first > 0 && last >= since && !HARMLESS.includes(operation),
    );
  return {
    runs: runs.slice(0, MAX_EVENTS).reverse(),
    unreadRuns: sources.flatMap(({ host }, index) => (onHosts[index] === undefined ? host : [])),
  };
}
