/** Blocks a plan whose steps would fail because a host cannot take their files. Pure. */
import { type Message, msg, offering } from '../../text/index.js';
import { phase } from '../draft.js';
import type { ReachableFacts } from '../facts.js';
import type { Obstacle } from '../obstacle-facts.js';
import type { PlanIssue, StepAction } from '../types.js';

type Words = { readonly message: Message; readonly hint: Message };

const WORDS: Readonly<Record<Obstacle['problem'], (at: string) => Words>> = {
  'read-only': (at) => ({
    message: msg`${at} is read-only`,
    hint: msg`Make it writable: remount its file system, or remove its immutable attribute.`,
  }),
  full: (at) => ({
    message: msg`the file system of ${at} is full`,
    hint: msg`Free up space or inodes there.`,
  }),
  'not-a-directory': (at) => ({
    message: msg`${at} is not a directory`,
    hint: offering(msg`Move it elsewhere, or choose another working directory.`, 'workdir'),
  }),
  directory: (at) => ({
    message: msg`${at} is a directory, but Raftyard has to write a file there`,
    hint: offering(msg`Move it elsewhere, or choose another working directory.`, 'workdir'),
  }),
};

/** Returns one blocker for each cause, and one for missing programs. */
function blockers({ host, missingPrograms }: ReachableFacts, obstacles: readonly Obstacle[]): PlanIssue[] {
  const causes = new Map(obstacles.map((obstacle) => [`${obstacle.problem} ${obstacle.at}`, obstacle]));
  // The directories below a read-only or full one add nothing.
  const highest = [...causes.values()].filter(
    (one, _, all) => !all.some(({ problem, at }) => problem === one.problem && isBelow(one.at, at)),
  );
  const issues = highest.map(
    ({ problem, at }): PlanIssue => ({
      severity: 'blocker',
      code: 'not-writable',
      host,
      ...WORDS[problem](at),
    }),
  );
  if (missingPrograms === undefined) return issues;
  return [
    ...issues,
    {
      severity: 'blocker',
      code: 'programs-missing',
      host,
      message: msg`the host lacks programs that Raftyard needs to write files: ${missingPrograms}`,
      hint: msg`Install coreutils, or the distribution’s equivalent.`,
    },
  ];
}

const isBelow = (path: string, directory: string): boolean => path.startsWith(`${directory}/`);

/** Returns the blockers for the files in a host's working directory. */
export const workdirObstacles = (workdir: string, facts: ReachableFacts): PlanIssue[] =>
  blockers(
    facts,
    (facts.obstacles ?? []).filter(({ file }) => isBelow(file, workdir)),
  );

/** Returns the file or directory that a step writes or removes; undefined if it has none. */
function pathOf(action: StepAction): string | undefined {
  if (action.kind === 'record') return action.statePath;
  if (action.kind === 'image-load') return action.upload;
  return 'path' in action && action.kind !== 'server-rename' ? action.path : undefined;
}

function stops({ file, problem }: Obstacle, action: StepAction, path: string): boolean {
  // Removing a file needs no space.
  if (action.kind === 'file-remove') return file === path && problem === 'read-only';
  return file === path;
}

/** Blocks the plan if a step would hit an obstacle. A host without such a step is not blocked, whatever its state. */
export const checkObstacles = phase((builder, { facts, steps }) => {
  const hit = new Map<ReachableFacts, Obstacle[]>();
  for (const { host, action } of steps) {
    const found = facts[host];
    const path = pathOf(action);
    if (found?.reachable !== true || path === undefined) continue;
    if (found.obstacles === undefined && found.missingPrograms === undefined) continue;
    const own = (found.obstacles ?? []).filter((obstacle) => stops(obstacle, action, path));
    hit.set(found, [...(hit.get(found) ?? []), ...own]);
  }
  for (const [found, obstacles] of hit) for (const issue of blockers(found, obstacles)) builder.issue(issue);
});
