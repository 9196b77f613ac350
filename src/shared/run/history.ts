/** The run history of a cluster: each run's user, time, plan and result. Contains no secrets. Pure. */

import type { PastRun } from '../plan/facts.js';
import { DIRECT_ACCESS, ON_AGENT } from '../plan/operation.js';
import { changesHost, traitsOf } from '../plan/step-kinds.js';
import type { Plan, Step } from '../plan/types.js';
import type { PastUpgrade } from '../plan/upgrade.js';
import { english, isList, type Message, type MessageValue, msg } from '../text/message.js';
import { reaches, versionNamed } from '../values/index.js';
import type { Rehearsal } from './rehearsal.js';

/** A run as the history holds it. */
export interface RecordedRun extends PastRun {
  /** Kind of the step that describes the run best; absent if there is none, and in records of earlier versions. */
  readonly mainStep?: string;
  /** It has no result, and its process is known to have ended. Determined when the history is read, and never stored. */
  readonly interrupted?: true;
}

/** A run with the title of its plan, which `--json` does not print. */
export interface NamedRun extends RecordedRun {
  /** Absent unless the run is done, and in records that an earlier version wrote or rewrote. */
  readonly request?: Message;
  /** It created the cluster. */
  readonly deployment?: true;
}

export interface History {
  /** Latest first. */
  readonly runs: readonly RecordedRun[];
  /** Rehearsals run on this computer, latest first; absent if there are none. */
  readonly rehearsals?: readonly Rehearsal[];
  /** Hosts that could not be queried; runs recorded only there are missing. */
  readonly unread: readonly string[];
}

const RESULT = { done: msg`done`, partial: msg`partly done`, failed: msg`failed`, cancelled: msg`cancelled` };

/** Describes the outcome of a run. */
export function endOf({ end, interrupted }: RecordedRun): Message {
  if (end !== undefined) return RESULT[end.result];
  return interrupted ? msg`interrupted` : msg`no result recorded`;
}

/** Returns the note for an incomplete history. */
export const unreadNote = ({ unread }: History): Message =>
  msg`Could not reach ${unread}: runs recorded only there are missing.`;

/** Number of runs that a host keeps: preflight reads them with the rest of its state. */
const MAX_RUNS = 30;
/** Operations on single agents are counted separately, so that frequent maintenance does not push out the other runs. */
const MAX_ON_AGENT = 15;
/** The same for direct access and for changes to keys, which scripts may use often. */
const MAX_DIRECT = 15;
const MAX_TITLES = 3;

type Titles = Pick<RecordedRun, 'what' | 'titles'>;

/** Returns the first few distinct titles in the form that a record holds them. */
export function recordedTitles(titles: readonly Message[]): Titles {
  const distinct = [...new Map(titles.map((title) => [english(title), title]))].slice(0, MAX_TITLES);
  return { what: distinct.map(([text]) => text), titles: distinct.map(([, title]) => title) };
}

/** Returns the steps that the history lists, the most descriptive one first. */
export const rankedSteps = (steps: readonly Step[]): readonly Step[] =>
  steps
    .filter((step) => traitsOf(step).historyRank !== null)
    .sort((a, b) => (traitsOf(a).historyRank ?? 0) - (traitsOf(b).historyRank ?? 0));

/** Returns the titles of the steps that best describe a plan. */
export function mainTitles({ steps }: Pick<Plan, 'steps'>): Titles {
  return recordedTitles(rankedSteps(steps).map(({ title }) => title));
}

/** Returns the titles that describe the completed steps of a run; those of minor changes if there were no others. */
export function doneTitles(done: readonly Step[]): Titles {
  const main = mainTitles({ steps: done });
  return main.titles.length > 0 ? main : recordedTitles(done.filter(changesHost).map(({ title }) => title));
}

/** Returns how many agents a plan starts or recreates. */
export const agentsIn = ({ steps }: Pick<Plan, 'steps'>): number =>
  steps.filter((step) => traitsOf(step).createsAgent).length;

/** Describes a run by the steps that it has completed, so that its record is true even if its process is killed. */
export function progressAfter(
  plan: Plan,
  done: ReadonlySet<string>,
): Titles & Pick<RecordedRun, 'mainStep' | 'agents'> {
  const steps = plan.steps.filter(({ id }) => done.has(id));
  const [main] = rankedSteps(steps);
  return { ...doneTitles(steps), ...(main && { mainStep: main.action.kind }), agents: agentsIn({ steps }) };
}

/**
 * Returns the last run that upgraded Consul; undefined if it was interrupted, since the run that resumed it covers only part of the
 * duration.
 * @param runs latest first
 */
export function lastUpgrade(runs: readonly RecordedRun[]): PastUpgrade | undefined {
  const ran = runs.flatMap(({ agents = 0, at, image, end }) => {
    const version = versionNamed(image);
    return agents > 0 && version !== undefined ? [{ version, at, end }] : [];
  });
  for (const [index, { version: to, at, end }] of ran.entries()) {
    const from = ran[index + 1]?.version;
    if (from !== undefined && from !== to && reaches(to, from) === true)
      return end?.result === 'done' ? { from, to, ms: Date.parse(end.at) - Date.parse(at) } : undefined;
  }
  return undefined;
}

/** Returns a message without the names in it. */
const wordingOf = (value: MessageValue): string => {
  if (typeof value !== 'object') return '';
  return isList(value) ? value.map(wordingOf).join() : `${value.template}(${wordingOf(value.values)})`;
};

/**
 * Returns the duration in milliseconds of the last run with the same kind of request, main step and number of agents; undefined if there
 * is none.
 * @param runs latest first
 */
export function lastDuration(runs: readonly NamedRun[], plan: Plan, request: Message): number | undefined {
  const agents = agentsIn(plan);
  const [main] = rankedSteps(plan.steps);
  if (main === undefined) return undefined;
  const like = runs.find(
    (run) =>
      run.end?.result === 'done' &&
      run.agents === agents &&
      run.mainStep === main.action.kind &&
      wordingOf(run.request ?? '') === wordingOf(request),
  );
  return like?.end === undefined ? undefined : Date.parse(like.end.at) - Date.parse(like.at);
}

/** Returns a host's runs with one added, or changed if it is there; the oldest ones are dropped. */
export function withRun(runs: readonly RecordedRun[], run: RecordedRun): readonly RecordedRun[] {
  const all = [...runs.filter((other) => other.run !== run.run), run];
  const onAgent = ({ operation }: RecordedRun): boolean => ON_AGENT.some((one) => one === operation);
  const direct = ({ operation }: RecordedRun): boolean => DIRECT_ACCESS.some((one) => one === operation);
  const kept = new Set([
    ...all.filter((one) => !onAgent(one) && !direct(one) && one.operation !== 'keys').slice(-MAX_RUNS),
    ...all.filter(({ operation }) => operation === 'keys').slice(-MAX_DIRECT),
    ...all.filter(direct).slice(-MAX_DIRECT),
    ...all.filter(onAgent).slice(-MAX_ON_AGENT),
  ]);
  return all.filter((one) => kept.has(one));
}

/** Ranks copies of one record: a host may have missed the end, and an earlier version of Raftyard may have dropped newer fields. */
const completeness = ({ end, kind, operation, request }: NamedRun): number =>
  (end === undefined ? 0 : 3) + (operation === kind ? 0 : 1) + (request === undefined ? 0 : 1);

/** Merges the runs recorded on the hosts and on this computer, without duplicates, latest first. */
export function mergedRuns(lists: readonly (readonly RecordedRun[])[]): readonly RecordedRun[] {
  const found = new Map<string, RecordedRun>();
  for (const run of lists.flat()) {
    const known = found.get(run.run);
    if (known === undefined || completeness(run) >= completeness(known)) found.set(run.run, run);
  }
  return [...found.values()].sort((a, b) => b.at.localeCompare(a.at));
}

const lastDeployOrDestroy = (runs: readonly PastRun[]): PastRun['kind'] | undefined =>
  runs.find(({ kind, agents = 0, end }) => kind === 'destroy' || (agents > 0 && end?.result === 'done'))
    ?.kind;

/** Returns whether a completed run has started agents, and no destroy has followed. @param runs latest first */
export const isDeployed = (runs: readonly PastRun[]): boolean => lastDeployOrDestroy(runs) === 'apply';

/** Returns whether a destroy has run, and no completed run has started agents since. @param runs latest first */
export const isDestroyed = (runs: readonly PastRun[]): boolean => lastDeployOrDestroy(runs) === 'destroy';
