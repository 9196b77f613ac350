/** Finds the causes of a cluster's problems in its evidence. Pure. */

import { expectedStates } from '../live/expected/states.js';
import { knownVerdicts } from '../live/names/index.js';
import { isVerdict, missedFirst } from '../live/problems.js';
import { mayHideFault } from '../live/rules/gaps.js';
import { DATA_FIRST, isAboutData, unsafeActions } from '../live/server-sets.js';
import { buildLiveState } from '../live/state.js';
import { showsNoFailure } from '../live/status.js';
import type { LiveProblem } from '../live/types.js';
import { gapOf, visibleIn } from '../reading.js';
import { actionsOf, english, type Message } from '../text/index.js';
import { defined } from '../values/defined.js';
import { isMuted } from '../values/muted.js';
import type { Mute } from '../values/mutes.js';
import { explain, isOutOfSight } from './causes.js';
import { isFault, NOTE_CODES, severityOf } from './codes.js';
import { historySummary } from './history/index.js';
import { loadSummary } from './load/index.js';
import { adviceFor, offersFor } from './managed-advice.js';
import { withCheckOfOthers } from './other-servers.js';
import { pathsSummary } from './paths/index.js';
import { uncheckedIn } from './readings.js';
import { findingRedactor } from './report-redaction.js';
import type { DoctorResult } from './result.js';
import { agentsOf, type Case, type Cause } from './rules/case.js';
import { RULES } from './rules/index.js';
import { withoutEffectsOfLoss } from './rules/live.js';
import { missingEntries, toPrune, withCausesOfOthers } from './rules/mutes.js';
import { mutesOf, withVerdicts } from './rules/names.js';
import { withoutMisreadings } from './rules/tunnel.js';
import { withRunChecks } from './run-checks.js';
import type { Finding, InspectedEvidence, Note } from './types.js';

/** Returns whether a host is unreachable from this computer, while nothing in the cluster shows that its agent has failed. */
const isOnlySilent = ({ code, explains }: Cause, { problems }: Case): boolean =>
  code === 'host-unreachable' &&
  problems.every((one) => one.severity !== 'error' || !explains?.(one) || showsNoFailure(one));

const hasNoteCode = (one: LiveProblem): one is LiveProblem & { readonly code: keyof typeof NOTE_CODES } =>
  Object.hasOwn(NOTE_CODES, one.code);

const needsCause = (problem: LiveProblem): boolean =>
  problem.severity !== 'note' && !isVerdict(problem) && !problem.prune && !hasNoteCode(problem);

/** Returns the problems of `status`. Without a document, nothing says how agents should be set up, or that datacenters belong together. */
export function caseOf(read: InspectedEvidence) {
  const evidence = withRunChecks(read);
  const { at, target } = evidence.inspection;
  const { datacenters, problems } = buildLiveState(
    {
      ...evidence,
      hasMoreNodes: target === 'hosts',
      hasNoDocument: target !== 'document',
      showsRestarts: true,
    },
    null,
    at,
  );
  const agents = agentsOf(evidence);
  const isFederated =
    agents.some(({ settings }) => settings?.joinWan.length) ||
    evidence.datacenters.some(({ reaches }) => reaches.state === 'complete' && reaches.value.length > 0);
  const applies = ({ code }: LiveProblem): boolean =>
    target !== 'hosts' || (code !== 'node-differs' && (code !== 'wan-cut' || isFederated));
  const start: Case = {
    evidence,
    at,
    datacenters,
    hostOf: new Map(
      evidence.datacenters.flatMap(({ planned }) => planned ?? []).map(({ name, host }) => [name, host]),
    ),
    agents,
    problems: problems.filter((problem) => needsCause(problem) && applies(problem)),
    causes: [],
  };
  return {
    start,
    ofStatus: problems,
    notes: problems.filter(({ code }) => code === 'unchecked'),
    verdicts: problems.filter(isVerdict),
    remarks: problems.filter(hasNoteCode).filter(({ prune }) => !prune),
    mutedNodes: problems.filter(({ code }) => code === 'node-muted'),
    pruned: problems.filter(({ prune }) => prune),
  };
}

export function evaluate(evidence: InspectedEvidence, mutes: readonly Mute[] = []): DoctorResult {
  const { start, notes, remarks, verdicts, mutedNodes, pruned } = caseOf({ ...evidence, mutes });
  const rules = RULES.flatMap((declared) => declared.rules);
  const ruled = withCausesOfOthers(start, rules, mutedNodes);
  const c = withVerdicts(withoutMisreadings(withoutEffectsOfLoss(ruled)), verdicts);
  const ofMutes = toPrune(ruled, pruned).map(
    ({ code, datacenter, message, prune = [], mutes: offered, hint }): Cause => ({
      code: code === 'mute-unused' ? code : 'mute-outdated',
      datacenter,
      message,
      prune,
      ...(offered && { mutes: offered, next: hint }),
      evidence: [],
    }),
  );
  // They come after the rules, which would take a cause at a node for a fault of its agent.
  const ofStatus = remarks.map(
    ({ severity: _severity, container: _container, hint, ...note }): Cause => ({
      ...note,
      next: hint,
      evidence: [],
    }),
  );
  const unsafe = new Set(unsafeActions(start.problems.filter(isAboutData)));
  // The rules can find a loss or a split that `status` does not. If a returned server causes that split, its wipe is still the remedy.
  if (c.causes.some(isAboutData)) unsafe.add('apply');
  const mustWait = (advice: Message | undefined): boolean =>
    actionsOf(advice ?? '').some((action) => unsafe.has(action));
  const withSafeHint = (one: LiveProblem): LiveProblem => {
    const { hint, ...rest } = one;
    return mustWait(hint) ? rest : one;
  };
  const all = explain({ ...c, causes: [...c.causes, ...ofStatus, ...ofMutes] }).explained.map(
    ({ cause: found, symptoms }): Finding | Note => {
      const {
        explains: _explains,
        shownBy: _shownBy,
        mayBeIntended: _intended,
        tag: _tag,
        subjects: _subjects,
        next,
        ...cause
      } = found;
      const advice = adviceFor(cause.code, next, offersFor(evidence));
      const waits = !isAboutData(found) && mustWait(advice);
      const guarded = waits ? undefined : withCheckOfOthers(c, found, advice);
      const offered = mutesOf(c, found, symptoms);
      return {
        ...cause,
        ...(guarded && { unconfirmed: true }),
        severity: severityOf(found),
        next: waits ? DATA_FIRST : (guarded ?? advice),
        ...(offered.length > 0 && { mutes: offered }),
        symptoms: (symptoms.some(({ lostHosts }) => lostHosts) ? symptoms.toSorted(missedFirst) : symptoms)
          .filter(({ message }) => english(message) !== english(cause.message))
          .map(withSafeHint),
      };
    },
  );
  const unmuted = all.filter((one) => one.severity !== 'note');
  const findings = unmuted.filter((finding) => finding.severity !== 'risk' || !isMuted(mutes, finding));
  const faults = [...c.causes, ...ofMutes].filter(isFault);
  const isUnknown = faults.every((one) => isOutOfSight(one) || isOnlySilent(one, c));
  const unchecked = [...notes, ...uncheckedIn(c, new Set(RULES.flatMap(({ reads }) => reads)))];
  // By address, most readings are always missing, and the verdict says so.
  const isPartlySeen = evidence.address === undefined && unchecked.some(mayHideFault);
  const isHealthy = faults.length === 0 && !isPartlySeen;
  const hide = findingRedactor(evidence);
  return {
    cluster: evidence.name,
    asOf: new Date(c.at).toISOString(),
    health: isHealthy ? 'healthy' : isUnknown ? 'unknown' : 'faulty',
    ...(evidence.address !== undefined && { apiOnly: true }),
    ...(expectedStates(start.evidence).length > 0 && { expected: expectedStates(start.evidence) }),
    findings: hide(findings),
    notes: hide(all.filter((one) => one.severity === 'note')),
    muted:
      unmuted.length -
      findings.length +
      mutedNodes.length +
      ruled.causes.filter((one) => missingEntries(ruled, one)?.length === 0).length +
      [...knownVerdicts(start.evidence).values()].filter(({ muted }) => muted).length,
    unchecked: hide(unchecked.map(withSafeHint)),
    ...hide(defined({ paths: pathsSummary(c), load: loadSummary(c), history: historySummary(c) })),
  };
}

/** Returns whether something is unknown because an agent did not answer in time, so that longer time limits may show more. */
export function hasTimedOut(
  { inspection, datacenters, survey }: InspectedEvidence,
  { findings }: DoctorResult,
): boolean {
  const gaps = [
    ...inspection.agents.flatMap(({ leader, members }) => [leader, members]),
    ...datacenters.flatMap(({ servers, checks }) => [
      checks,
      ...servers.flatMap(({ leader, members, raft }) => [leader, members, raft]),
    ]),
  ].map(gapOf);
  const ofClients = survey.agents.map(({ failure }) => failure && visibleIn(failure));
  return (
    findings.some(({ code }) => code === 'unreadable' || code === 'unexplained') &&
    [...gaps, ...ofClients].some((gap) => gap?.code === 'timeout')
  );
}

/** An agent answers, joins and learns the leader within this time of its start. */
const STARTING_MS = 10_000;

/** Returns whether a fault has no known cause while an agent is starting: it may be about to work, or to exit with the reason. */
export function isPremature(evidence: InspectedEvidence, { findings }: DoctorResult): boolean {
  const { at } = evidence.inspection;
  return (
    findings.some(({ code }) => code === 'unexplained' || code === 'member-failed') &&
    agentsOf(evidence).some(
      ({ runtime }) => runtime?.state === 'running' && (runtime.startedAt ?? at) > at - STARTING_MS,
    )
  );
}
