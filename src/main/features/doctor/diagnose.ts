/** Finds the causes of a cluster's problems, for the command, the window and repairs. Changes nothing. */

import { evaluate, hasTimedOut, isPremature } from '../../../shared/doctor/index.js';
import type { LoadEvidence } from '../../../shared/doctor/load/evidence.js';
import type { DoctorResult } from '../../../shared/doctor/result.js';
import { AGENT_STOPPED } from '../../../shared/live/inspection.js';
import { gapOf } from '../../../shared/reading.js';
import type { Mute } from '../../../shared/values/mutes.js';
import { readAsApplied } from '../../engine/lineage/applied.js';
import { readPastChange } from '../../engine/observe/past-change.js';
import { pollUntil } from '../../lib/wait.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { type DoctorTarget, type Examination, examine } from './examine.js';
import { listenToLoad } from './load/read.js';
import type { ExamineOptions, Round } from './round.js';

export interface ClusterDiagnosis extends Examination {
  /** Those of the document. */
  readonly mutes: readonly Mute[];
  readonly result: DoctorResult;
}

/** The limit of one request to an agent. The second is for a slow link, on which a request with mutual TLS takes about ten round trips. */
const REQUEST_MS = { usual: 4000, patient: 20_000 };
/** No further examination begins after this time, which keeps a diagnosis under 20 seconds unless requests time out. */
const SECOND_LOOK = { everyMs: 1500, withinMs: 7000 };

type DiagnoseOptions = Omit<ExamineOptions, 'timeoutMs' | 'listen'> & { readonly load?: boolean };

/** Examines a target, and evaluates its evidence; again if an agent was just starting, stopped meanwhile, or did not answer in time. @throws the errors of {@link examine} */
async function diagnoseOnce(
  cluster: ClusterOperations,
  target: DoctorTarget,
  { load = false, ...options }: DiagnoseOptions,
): Promise<ClusterDiagnosis> {
  let heard: Promise<LoadEvidence> | undefined;
  // Listening slows the agents down, so a further look keeps what the first one heard.
  const listen = (round: Round): Promise<LoadEvidence> => {
    heard ??= listenToLoad(round);
    return heard;
  };
  const mutes = (target.kind === 'document' && target.topology.mute) || [];
  const look = async (timeoutMs: number): Promise<ClusterDiagnosis> => {
    const examination = await examine(cluster, target, { ...options, timeoutMs, ...(load && { listen }) });
    return { ...examination, mutes, result: evaluate(examination.evidence, mutes) };
  };
  const first = await pollUntil(
    { ...SECOND_LOOK, signal: options.signal },
    () => look(REQUEST_MS.usual),
    ({ evidence, result }) => !isPremature(evidence, result),
  );
  if (gapOf(first.evidence.inspection.ports)?.code === AGENT_STOPPED) return await look(REQUEST_MS.usual);
  return hasTimedOut(first.evidence, first.result) ? await look(REQUEST_MS.patient) : first;
}

/** Diagnoses a target. A document's cluster is judged as it was applied, but a repair gets the document itself. @throws the errors of {@link examine} */
export async function diagnoseCluster(
  cluster: ClusterOperations,
  target: DoctorTarget,
  options: DiagnoseOptions,
): Promise<ClusterDiagnosis> {
  if (target.kind !== 'document') return await diagnoseOnce(cluster, target, options);
  const found = await readPastChange(
    () =>
      readAsApplied(target.topology, (topology) => diagnoseOnce(cluster, { ...target, topology }, options)),
    ({ result }) => result.health === 'healthy',
    options.signal,
  );
  return { ...found, topology: target.topology };
}
