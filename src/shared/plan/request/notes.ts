/** Selects, orders and groups the issues of a plan for display. JSON and the plan's ID have all of them. */
import { groupBy } from '../../group-by.js';
import { causeOf, groupSimilar, type Message, nameList, subjectOf } from '../../text/index.js';
import type { Plan, PlanIssue } from '../types.js';
import type { PlanRequest } from './types.js';

/** Returns whether a request deploys a new cluster. */
export const isNewCluster = ({ nodes }: PlanRequest): boolean => nodes?.before.length === 0;

/** Returns the issues worth reading. Every run takes the lock, and a version's support matters only when the plan chooses that version. */
export function issuesToShow({ issues }: Plan, request: PlanRequest): readonly PlanIssue[] {
  const choosesVersion =
    isNewCluster(request) || issues.some(({ code }) => code === 'upgrade' || code === 'upgrade-unknown');
  return issues.filter(
    ({ code, severity }) =>
      code !== 'lock' &&
      request.stated?.includes(code) !== true &&
      // The summary of the run has these notes, when the user can act on them.
      !(code === 'not-replaced' && severity === 'note') &&
      (choosesVersion || (code !== 'version-support' && code !== 'version-untried')),
  );
}

/** Returns whether an issue says which services stop answering. A plan begins with those. */
export const isAboutServices = ({ code }: Pick<ShownIssue, 'code'>): boolean =>
  code === 'service-lost' || code === 'single-instance';

/** An issue of a plan, or a host check that did not pass. */
export type ShownIssue = Omit<PlanIssue, 'code'> & { readonly code: string };

type Group<Issue> = readonly [Issue, ...Issue[]];

const SEVERITIES: readonly PlanIssue['severity'][] = ['blocker', 'conflict', 'confirm', 'warning', 'note'];

/** A note with a hint says what to do next, so it comes last. */
const rankOf = ({ severity, hint }: ShownIssue): number =>
  SEVERITIES.indexOf(severity) + Number(severity === 'note' && hint !== undefined);

/** Issues that are one matter on all hosts, whatever names and values they mention. So is each loss. */
const ONE_MATTER: ReadonlySet<string> = new Set<PlanIssue['code']>([
  'foreign-container',
  'adoption-settings',
  'at-next-re-creation',
  'engine-restart',
  'private-from',
]);

const matterOf = (issue: ShownIssue): string =>
  causeOf({ ...issue, message: ONE_MATTER.has(issue.code) ? issue.code : (issue.loss ?? issue.message) });

/** Returns the issues in groups, the most severe first. Those that differ only in their host share a group. */
export const groupIssues = <Issue extends ShownIssue>(issues: readonly Issue[]): Group<Issue>[] =>
  groupSimilar(
    issues.toSorted((a, b) => rankOf(a) - rankOf(b)),
    matterOf,
    1,
  );

/** Issues that name the containers or services which gain or lose callers. None of them may be only counted. */
const NAMES_CONTAINERS: ReadonlySet<string> = new Set<PlanIssue['code']>([
  'private-ports',
  'private-opened',
  'private-from',
  'private-from-ends',
  'service-lost',
]);

const MAX_SPELLED_OUT = 3;
const MAX_NAMES = 30;

/** A sentence that holds for one or several hosts. */
interface Statement extends ShownIssue {
  /** Set if it stands for several hosts. */
  readonly hosts?: Message['values'][number];
}

/** Returns the sentence of a restart of Docker with the containers of all its hosts. */
const withAllContainers = (same: Group<ShownIssue>): Message => ({
  ...same[0].message,
  values: same[0].message.values.map((_, index) =>
    nameList(
      same.flatMap(({ message }) => message.values[index] ?? []).map(String),
      undefined,
      Number.POSITIVE_INFINITY,
    ),
  ),
});

/**
 * Returns the sentences to show for a group, and the issues that are only counted. A sentence that several hosts share appears once. What
 * the user confirms is counted only if it is the same on many hosts.
 */
export function statementsOf<Issue extends ShownIssue>(
  group: Group<Issue>,
): { readonly statements: readonly Statement[]; readonly similar: readonly Issue[] } {
  const [first, ...others] = group;
  const isRestart = first.code === 'engine-restart';
  const distinct = groupBy(group, ({ message, hint }) =>
    isRestart ? message.template : JSON.stringify([message, hint]),
  );
  const isConfirmed =
    first.severity === 'confirm' &&
    (distinct.size <= MAX_SPELLED_OUT || others.some((one) => causeOf(one) !== causeOf(first)));
  const isSpelledOut = isConfirmed || NAMES_CONTAINERS.has(first.code);
  if (distinct.size > 1 && !isSpelledOut) return { statements: [first], similar: others };
  const statements = [...distinct.values()].map((same): Statement => {
    const subjects = [...new Set(same.map(subjectOf))];
    if (subjects.length === 1) return same[0];
    const message = isRestart ? withAllContainers(same) : same[0].message;
    return { ...same[0], message, hosts: nameList(subjects, undefined, MAX_NAMES) };
  });
  return { statements, similar: [] };
}
