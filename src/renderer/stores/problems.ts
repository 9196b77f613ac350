/** Everything that is wrong with the open document, its hosts and its cluster. */
import { type ClusterDiagnosis, diagnose, type Edits, type LiveState } from '../../shared/live/index.js';
import type { HostCheck } from '../../shared/plan/checks/index.js';
import { causeOf, groupSimilar } from '../../shared/text/index.js';
import type { Draft, Finding } from '../../shared/topology/index.js';
import { useDocument } from './document.js';
import { useFailedChecks } from './host-problems.js';
import { useLive } from './live.js';
import { type RunState, useRun } from './run.js';

type Groups<T> = readonly (readonly [T, ...T[]])[];

interface Problems extends ClusterDiagnosis {
  /** Grouped by cause, as are the findings. */
  readonly failedChecks: Groups<HostCheck>;
  readonly findings: Groups<Finding>;
  /** Errors and warnings, each cause once. Notes and pending changes do not count. */
  readonly count: number;
}

const NOTHING: ClusterDiagnosis = { problems: [], pending: [] };

/** Returns whether the first apply of a cluster is running, during which it has no leader yet. */
export const isDeploying = ({ phase, view }: RunState): boolean =>
  phase === 'applying' && view?.operation === 'apply' && view.hostPresence === 'absent';

/** Returns what a diagnosis needs to know about a document. */
export function editsOf({ hosts, datacenters }: Draft): Edits {
  const nodes = datacenters.flatMap((datacenter) => datacenter.nodes);
  const addresses = new Set(hosts.map(({ address, advertise }) => advertise ?? address));
  return {
    hostOf: new Map(nodes.map(({ name = '', host = '' }) => [name, host])),
    wasRemoved: (_, address) => addresses.has(address),
    expected: new Set(),
  };
}

/** Several components show the same diagnosis. It is renewed with the live state, which follows the document. */
const diagnoses = new WeakMap<LiveState, ClusterDiagnosis>();

/** Returns the causes of the problems in a live state of the open document's cluster. */
export function diagnosisOf(liveState: LiveState | null): ClusterDiagnosis {
  if (liveState === null || liveState.problems.length === 0) return NOTHING;
  const known = diagnoses.get(liveState) ?? diagnose(liveState, editsOf(useDocument.getState().shown.draft));
  diagnoses.set(liveState, known);
  return known;
}

/** Returns the problems of the watched cluster, by cause. */
function useDiagnosis(): ClusterDiagnosis {
  const deploying = useRun(isDeploying);
  return useLive(({ liveState }) => (deploying ? NOTHING : diagnosisOf(liveState)));
}

const rank = ({ severity }: Finding): number => (severity === 'error' ? 0 : 1);

/** Groups findings that differ only in names. Errors come before warnings, each in text order. */
export const groupFindings = (findings: readonly Finding[]): Groups<Finding> =>
  groupSimilar(
    findings.toSorted((a, b) => rank(a) - rank(b)),
    ({ code, path, message }) => `${code}/${path.at(-1)}/${message.template}`,
  );

/** Returns the problems of the cluster, the failed host checks and the findings in the document. */
export function useProblems(): Problems {
  const diagnosis = useDiagnosis();
  const failedChecks = groupSimilar(useFailedChecks(), causeOf);
  const findings = groupFindings(useDocument((state) => state.model.findings));
  const live = diagnosis.problems.filter(({ severity }) => severity !== 'note');
  return { ...diagnosis, failedChecks, findings, count: live.length + failedChecks.length + findings.length };
}
