/** The outcome of a cluster's last run from this computer, for the cluster list. */
import type { KnownCluster } from '../../../shared/live/index.js';
import type { Operation } from '../../../shared/plan/operation.js';
import { Journal } from '../../engine/state/journal.js';
import { journalDirectory } from '../../store/paths.js';

/** Operations that create or remove agents. */
const DEPLOYING: ReadonlySet<Operation> = new Set(['apply', 'destroy', 'upgrade', 'recovery']);

/** Reads the journal; undefined if the cluster was never deployed or destroyed from this computer. */
export function lastRunOf(clusterId: string): KnownCluster['lastRun'] {
  const runs = new Journal(journalDirectory(), clusterId).runs();
  const last = runs.findLast((run) => DEPLOYING.has(run.operation));
  if (last === undefined) return undefined;
  const at = last.end?.at ?? last.at;
  if (last.end?.result !== 'done') return { outcome: 'incomplete', at };
  return { outcome: last.kind === 'destroy' ? 'destroyed' : 'applied', at };
}
