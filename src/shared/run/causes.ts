/** How a run ended: each cause of a failure once, with its hosts and with what did not begin because of it. Pure. */
import type { ErrorEnvelope } from '../errors.js';
import { groupBy } from '../group-by.js';
import { groupsOf, ownNames } from '../plan/groups.js';
import { traitsOf } from '../plan/step-kinds.js';
import type { Plan } from '../plan/types.js';
import { msg, patternOf, type Text, type Told, together } from '../text/index.js';
import type { ApplySummary } from './types.js';

/** Introduces what did not begin. */
export const NOT_BEGUN = msg`Not started as a result:`;
/** What to do after a failure. */
export const GOES_ON = msg`Completed steps are kept. Fix the cause and run this again to continue.`;

export interface Cause {
  /** With its host only if it is the only one. */
  readonly error: ErrorEnvelope;
  /** Empty if it concerns no host. */
  readonly hosts: readonly string[];
  /** What did not begin because of it, without preparations; the same steps of several hosts are one. */
  readonly notBegun: readonly Text[];
}

type Failure = ApplySummary['failed'][number];

/**
 * Returns the causes of what failed, in plan order.
 * @param steps of the plan that was applied
 */
export function causesOf(steps: Plan['steps'], failed: ApplySummary['failed']): readonly Cause[] {
  const planned = new Map(steps.map((step) => [step.id, step]));
  const failures = new Map(failed.map((failure) => [failure.step, failure]));
  /** Returns the failure that a step waited for in vain; the step's own if there is none. */
  const rootOf = (failure: Failure): Failure => {
    const needs = planned.get(failure.step)?.needs ?? [];
    const earlier = needs.flatMap((id) => failures.get(id) ?? [])[0];
    return earlier === undefined ? failure : rootOf(earlier);
  };
  const tell = ({ host, step }: Failure, text: Text = ''): Told => ({
    text,
    own: [host, planned.get(step)?.node ?? host],
  });
  /** What fails for one reason differs in numbers: ports of connections, bytes, times. */
  const reasonOf = (root: Failure): string => {
    const { code, message, hint } = root.error;
    return `${code} ${patternOf(tell(root, message))} ${patternOf(tell(root, hint))}`.replaceAll(/\d+/g, '#');
  };
  const caused = failed.map((failure) => ({ failure, root: rootOf(failure) }));
  return [...groupBy(caused, ({ root }) => reasonOf(root)).values()].map((same) => {
    const [{ root: first }] = same;
    const roots = [...new Set(same.map(({ root }) => root))];
    const notBegun = same.flatMap(({ failure, root }) =>
      failure === root ? [] : (planned.get(failure.step) ?? []),
    );
    const main = notBegun.filter((step) => traitsOf(step).historyRank !== null);
    const { host: _host, hint, ...error } = first.error;
    const hosts = [...new Set(roots.flatMap(({ host }) => (host === '' ? [] : [host])))];
    return {
      error: {
        ...error,
        message: together(roots.map((root) => tell(root, root.error.message))),
        ...(hint === undefined ? {} : { hint: together(roots.map((root) => tell(root, root.error.hint))) }),
        ...(hosts.length === 1 && first.host !== '' ? { host: first.host } : {}),
      },
      hosts,
      notBegun: groupsOf(main.length > 0 ? main : notBegun).map(({ title }) => title),
    };
  });
}

/** Returns how hosts ended, those that ended alike as one. */
export function hostStates(
  steps: Plan['steps'],
  hosts: ApplySummary['hosts'],
): readonly { readonly hosts: readonly string[]; readonly text: Text }[] {
  const own = new Map<string, string[]>(Object.keys(hosts).map((host) => [host, [host]]));
  for (const step of steps) own.get(step.host)?.push(...ownNames(step));
  const ended = Object.entries(hosts).map(([host, text]) => ({ host, text, own: own.get(host) ?? [] }));
  return [...groupBy(ended, patternOf).values()].map((alike) => ({
    hosts: alike.map(({ host }) => host),
    text: together(alike),
  }));
}
