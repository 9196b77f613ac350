/** Everything that is wrong with the open document, its hosts and its cluster. */

import { type ProblemRows, problemRows } from '../../shared/doctor/overview.js';
import { toneOfRow } from '../../shared/doctor/row-rank.js';
import { unfinishedFirst } from '../../shared/doctor/unfinished.js';
import type { Edits, LiveProblemCode, LiveState } from '../../shared/live/index.js';
import { isAboutData } from '../../shared/live/server-sets.js';
import type { HostCheck } from '../../shared/plan/checks/index.js';
import { causeOf, groupSimilar } from '../../shared/text/index.js';
import type { DocumentModel, Finding, Topology } from '../../shared/topology/index.js';
import { rowsByHost } from '../lib/by-host.js';
import { editedNodes } from '../lib/pending-changes.js';
import { useApplied } from './applied.js';
import { openClusterId } from './cluster-id.js';
import { offers } from './connection.js';
import { useDocument } from './document.js';
import { useFailedChecks } from './host-problems.js';
import { useLive } from './live.js';
import { hostsNow } from './machines.js';
import { isFirstApply, type RunState, useRun } from './run.js';

type Groups<T> = readonly (readonly [T, ...T[]])[];

interface Problems extends ProblemRows {
  /** Grouped by cause, as are the findings. */
  readonly failedChecks: Groups<HostCheck>;
  readonly findings: Groups<Finding>;
  /** The rows of the list, in which all pending changes share one. */
  readonly count: number;
  /** That of the worst row. */
  readonly tone: 'bad' | 'warn' | 'muted';
}

const NOTHING: ProblemRows = { problems: [], pending: [], unchecked: [] };

export const isApplying = ({ phase, view }: RunState): boolean =>
  phase === 'applying' && view !== null && view.plan.clusterId === openClusterId();

/** Returns whether the first apply of the open cluster is running, during which it has no leader yet. */
export const isDeploying = (run: RunState): boolean =>
  isApplying(run) && run.view !== null && isFirstApply(run.view);

/** Returns the problems that a running cluster has until a changed setting is applied. */
function expectedAfter(applied: Topology, edited: Topology): LiveProblemCode[] {
  const envFiles = ({ applications = [], api, secure, workdir }: Topology): string =>
    JSON.stringify([applications.map(({ name, hosts }) => [name, hosts]), api, secure, workdir]);
  return [
    ...(envFiles(applied) === envFiles(edited) ? [] : (['env-file-outdated'] as const)),
    ...(applied.registerContainers === undefined ? (['registrar-down'] as const) : []),
    ...(applied.dns?.resolver === true ? [] : (['resolver-down'] as const)),
    ...(applied.tunnel ? [] : (['tunnel-down'] as const)),
    ...(applied.api === edited.api ? [] : (['port-open'] as const)),
    ...(applied.secure.acl === edited.secure.acl ? [] : (['token-rejected'] as const)),
  ];
}

/** Returns what a diagnosis needs to know about the open document. */
function currentEdits(): Edits {
  const { draft, topology: edited } = useDocument.getState().shown;
  const { topology: applied, earlier } = useApplied.getState();
  const nodes = draft.datacenters.flatMap((datacenter) => datacenter.nodes);
  const former = new Set(applied?.datacenters.flatMap((one) => one.nodes.map(({ name }) => name)));
  // After a document is reopened, only the host of a removed node is left.
  const addresses = new Set(draft.hosts.map(({ address, advertise }) => advertise ?? address));
  return {
    offers,
    hostOf: new Map(nodes.map(({ name = '', host = '' }) => [name, host])),
    wasRemoved: (node, address) => former.has(node) || addresses.has(address),
    wasAdded: (node) => applied != null && !former.has(node),
    // Of edits made before the document was opened, only their existence is known.
    wasEdited: applied && edited && earlier === undefined ? editedNodes(applied, edited) : () => true,
    expected: new Set(applied && edited && expectedAfter(applied, edited)),
  };
}

/** Several components show the same diagnosis. It is renewed with the live state, which follows the document. */
const diagnoses = new WeakMap<LiveState, ProblemRows>();

/** Returns the causes of the problems in a live state of the open document's cluster. */
export function diagnosisOf(liveState: LiveState | null): ProblemRows {
  if (liveState === null || liveState.problems.length === 0) return NOTHING;
  const known = diagnoses.get(liveState);
  if (known !== undefined) return known;
  const rows = problemRows(liveState, currentEdits());
  const diagnosis = { ...rows, problems: rowsByHost(unfinishedFirst(rows.problems), hostsNow()) };
  diagnoses.set(liveState, diagnosis);
  return diagnosis;
}

/** Returns the problems of the watched cluster, by cause. */
export function useDiagnosis(): ProblemRows {
  const deploying = useRun(isDeploying);
  return useLive(({ liveState }) => (deploying ? NOTHING : diagnosisOf(liveState)));
}

/** Returns whether data is lost or the cluster is split, so that no button may advise an apply. */
export const useApplyWaits = (): boolean =>
  useLive(({ liveState }) => liveState?.problems.some(isAboutData) === true);

const rank = ({ severity }: Finding): number => (severity === 'error' ? 0 : 1);

/** Groups findings that differ only in names. Errors come before warnings, each in text order. */
export const groupFindings = (findings: readonly Finding[]): Groups<Finding> =>
  groupSimilar(
    findings.toSorted((a, b) => rank(a) - rank(b)),
    ({ code, path, message }) => `${code}/${path.at(-1)}/${message.template}`,
  );

/** Returns whether no node has been drawn yet. */
export const isBlank = ({ draft: { datacenters } }: DocumentModel): boolean =>
  datacenters.length > 0 && datacenters.every(({ nodes }) => nodes.length === 0);

const isAboutBlank = ({ code, path }: Finding): boolean =>
  code === 'unused-host' || (code === 'empty' && (path.at(-1) === 'nodes' || path.join() === 'hosts'));

/** Leaves out the findings that only say that the canvas is still empty. */
export const findingsToShow = (model: DocumentModel): readonly Finding[] =>
  isBlank(model) ? model.findings.filter((one) => !isAboutBlank(one)) : model.findings;

/** Returns the problems of the cluster, the failed host checks and the findings in the document. */
export function useProblems(): Problems {
  const diagnosis = useDiagnosis();
  const failedChecks = groupSimilar(useFailedChecks(), causeOf);
  const findings = groupFindings(findingsToShow(useDocument((state) => state.model)));
  // What a token cannot see makes the health unknown, but is no fault of the cluster.
  const problems = diagnosis.problems.map((one) =>
    one.code === 'access-limited' ? { ...one, severity: 'note' as const, remedies: [] } : one,
  );
  const tones = new Set([
    ...problems.map(toneOfRow),
    ...failedChecks.map(() => 'bad'),
    ...findings.map(([{ severity }]) => (severity === 'error' ? 'bad' : 'warn')),
  ]);
  return {
    ...diagnosis,
    problems,
    failedChecks,
    findings,
    count: problems.length + failedChecks.length + findings.length + Math.min(diagnosis.pending.length, 1),
    tone: tones.has('bad') ? 'bad' : tones.has('warn') ? 'warn' : 'muted',
  };
}
