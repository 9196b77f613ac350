/** Puts an unfinished change before its symptoms in the app's problem list. Pure. */
import { canFollowFrom } from '../live/problem-codes.js';
import type { Remedy } from '../live/remedies.js';
import { LEADERLESS } from '../live/status.js';
import type { HintAction } from '../text/index.js';
import type { ProblemRow } from './overview.js';

/** The actions that finish an interrupted change of the tokens. */
const CHANGES_TOKENS: readonly HintAction[] = ['rotate-all', 'acl-reset', 'snapshot-restore'];

const isLeftBy = (action: HintAction, row: ProblemRow): boolean =>
  row.code === 'token-revived'
    ? action === 'rotate-all'
    : CHANGES_TOKENS.includes(action) && canFollowFrom(row, 'tokens');

const isWork = ({ code }: ProblemRow): boolean => code === 'work-unfinished' || code === 'run-unfinished';

/** No change can be finished before these are solved. */
const isObstacle = ({ code }: ProblemRow): boolean => code === 'data-lost' || LEADERLESS.has(code);

const explains = ({ remedies }: ProblemRow, row: ProblemRow): boolean =>
  remedies.some((one) => one.kind === 'hint' && isLeftBy(one.action, row));

/** The buttons that abandon a change or destroy a cluster must say so. */
const asFinish = (remedy: Remedy): Remedy =>
  remedy.kind === 'hint' && !/^(abandon|destroy)/.test(remedy.action)
    ? { ...remedy, finishes: true }
    : remedy;

/** @param rows most severe first */
export function unfinishedFirst(rows: readonly ProblemRow[]): readonly ProblemRow[] {
  const work = rows.filter(isWork);
  if (work.length === 0) return rows;
  const causeOf = (row: ProblemRow): ProblemRow | undefined => work.find((one) => explains(one, row));
  const withSymptoms = work.map((row) => ({
    ...row,
    remedies: row.remedies.map(asFinish),
    problems: [row, ...rows.filter((one) => causeOf(one) === row)].flatMap(({ problems }) => problems),
  }));
  const others = rows.filter((row) => !isWork(row) && !isObstacle(row) && causeOf(row) === undefined);
  return [...rows.filter(isObstacle), ...withSymptoms, ...others];
}
