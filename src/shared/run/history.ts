/** The history of a cluster: who changed it, when, by which plan, and how that ended. Contains no secrets. Pure. */

import type { PastRun } from '../plan/facts.js';
import { traitsOf } from '../plan/step-kinds.js';
import type { Plan } from '../plan/types.js';
import type { PastUpgrade } from '../plan/upgrade.js';
import { english, type Message, msg } from '../text/message.js';
import { reaches, versionNamed } from '../values/index.js';
import type { Rehearsal } from './rehearsal.js';

export interface History {
  /** Latest first. */
  readonly runs: readonly PastRun[];
  /** Those on this computer, latest first; absent if there are none. */
  readonly rehearsals?: readonly Rehearsal[];
  /** Hosts that could not be asked: runs that only they know are missing. */
  readonly unread: readonly string[];
}

const RESULT = { done: msg`done`, partial: msg`partly done`, failed: msg`failed`, cancelled: msg`cancelled` };

/** Returns how a run ended, in words. */
export const endOf = ({ end }: PastRun): Message =>
  end === undefined ? msg`no end recorded` : RESULT[end.result];

/** Returns what a history lacks. */
export const unreadNote = ({ unread }: History): Message =>
  msg`${unread} could not be asked: runs that only they know are missing.`;

/** Number of runs that a host keeps: preflight reads them with the rest of its state. */
const MOST_RUNS = 30;
const MOST_TITLES = 3;

/** Returns the titles of the steps that tell best what a plan does. */
export function tellingTitles({ steps }: Pick<Plan, 'steps'>): Required<Pick<PastRun, 'what' | 'titles'>> {
  const titles = new Map(
    steps
      .flatMap((step) => {
        const rank = traitsOf(step).historyRank;
        return rank === null ? [] : [{ rank, title: step.title }];
      })
      .sort((a, b) => a.rank - b.rank)
      .map(({ title }) => [english(title), title]),
  );
  const told = [...titles].slice(0, MOST_TITLES);
  return { what: told.map(([words]) => words), titles: told.map(([, title]) => title) };
}

/** Returns how many agents a plan starts or re-creates. */
export const agentsIn = ({ steps }: Pick<Plan, 'steps'>): number =>
  steps.filter((step) => traitsOf(step).createsAgent).length;

/**
 * Returns the last run after which agents ran a later Consul than before it; undefined if it did not get to its end: the run that continued
 * it took only a part of the time.
 * @param runs latest first
 */
export function lastUpgrade(runs: readonly PastRun[]): PastUpgrade | undefined {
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

/**
 * Returns how many milliseconds the last run took that did the same to as many agents; undefined if none is known.
 * @param runs latest first
 */
export function lastDuration(runs: readonly PastRun[], plan: Plan): number | undefined {
  const agents = agentsIn(plan);
  const [main] = tellingTitles(plan).titles;
  if (main === undefined) return undefined;
  const like = runs.find(
    (run) =>
      run.kind === plan.kind &&
      run.end?.result === 'done' &&
      run.agents === agents &&
      run.titles?.[0]?.template === main.template,
  );
  return like?.end === undefined ? undefined : Date.parse(like.end.at) - Date.parse(like.at);
}

/** Returns a host's runs with one added, or changed if it is there; the oldest ones are dropped. */
export const withRun = (runs: readonly PastRun[], run: PastRun): readonly PastRun[] =>
  [...runs.filter((other) => other.run !== run.run), run].slice(-MOST_RUNS);

/** Returns the runs that hosts and this computer know, each once, latest first. */
export function mergedRuns(lists: readonly (readonly PastRun[])[]): readonly PastRun[] {
  const found = new Map<string, PastRun>();
  for (const run of lists.flat()) if (found.get(run.run)?.end === undefined) found.set(run.run, run);
  return [...found.values()].sort((a, b) => b.at.localeCompare(a.at));
}
