/** Decides whether a repair worked, by diagnosing again. */
import { evaluate } from '../../../shared/doctor/index.js';
import { newFaults, outcomeOf } from '../../../shared/doctor/repairs/outcome.js';
import type { RepairOutcome } from '../../../shared/doctor/repairs/types.js';
import type { Finding } from '../../../shared/doctor/types.js';
import { type ClusterDiagnosis, diagnoseCluster } from '../../features/doctor/diagnose.js';
import type { DoctorTarget, Examination } from '../../features/doctor/examine.js';
import { pollUntil } from '../../lib/wait.js';
import type { ClusterOperations } from '../cluster.js';

export interface Repaired extends RepairOutcome {
  /** The one behind the new diagnosis. */
  readonly examination: ClusterDiagnosis;
}

interface Subject {
  readonly target: DoctorTarget;
  readonly finding: Finding;
  /** The one that has the finding. Its other faults are not waited for. */
  readonly examination?: Examination;
}

/** Long enough for an agent to retry its join, which it does every 30 seconds, and to be promoted. */
const SETTLING = { everyMs: 1500, withinMs: 60_000 };

const findingsBefore = ({ examination }: Subject): readonly Finding[] =>
  examination === undefined ? [] : evaluate(examination.evidence).findings;

/** Diagnoses once. */
export async function diagnoseAgain(
  cluster: ClusterOperations,
  subject: Subject,
  signal: AbortSignal,
): Promise<Repaired> {
  const examination = await diagnoseCluster(cluster, subject.target, { signal });
  const diagnosis = examination.result;
  const result = outcomeOf(subject.finding, findingsBefore(subject), diagnosis);
  return { result, snapshots: [], diagnosis, examination };
}

/** Diagnoses until the finding is gone and the cluster has settled, for a bounded time. Also for a plan or commands that ran elsewhere. */
export function verifyRepair(
  cluster: ClusterOperations,
  subject: Subject,
  signal: AbortSignal,
): Promise<Repaired> {
  const before = findingsBefore(subject);
  return pollUntil(
    { ...SETTLING, signal },
    () => diagnoseAgain(cluster, subject, signal),
    ({ result, diagnosis }) => result === 'repaired' && newFaults(before, diagnosis).length === 0,
  );
}
