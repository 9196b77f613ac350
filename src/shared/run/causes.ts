/** Groups a run's failures by cause, each with its hosts and the steps that it blocked. Pure. */
import type { ErrorEnvelope } from '../errors.js';
import { groupBy } from '../group-by.js';
import { oncePer } from '../memo.js';
import { groupsOf, ownNames } from '../plan/groups.js';
import { traitsOf } from '../plan/step-kinds.js';
import type { Plan } from '../plan/types.js';
import { mergeTexts, msg, type NamedText, patternOf, type Text } from '../text/index.js';
import type { ApplySummary } from './types.js';

/** Heading for the steps that did not start. */
export const NOT_STARTED = msg`Not started as a result:`;
/** Hint shown after a failure. */
export const RETRY_HINT = msg`Completed steps are kept. Fix the cause and run this again to continue.`;

export interface Cause {
  /** Includes the host only if a single host is affected. */
  readonly error: ErrorEnvelope;
  /** Empty if it concerns no host. */
  readonly hosts: readonly string[];
  /** Steps that it blocked, excluding preparation steps; identical steps on several hosts are merged. */
  readonly notBegun: readonly Text[];
}

type Failure = ApplySummary['failed'][number];

/**
 * Returns the causes of the failures, in plan order.
 * @param steps of the plan that was applied
 */
export function causesOf(steps: Plan['steps'], failed: ApplySummary['failed']): readonly Cause[] {
  const planned = new Map(steps.map((step) => [step.id, step]));
  const failures = new Map(failed.map((failure) => [failure.step, failure]));
  /** Returns the failed dependency that blocked a step; the step's own failure if there is none. */
  const rootOf: (failure: Failure) => Failure = oncePer((failure: Failure) => {
    const needs = planned.get(failure.step)?.needs ?? [];
    const earlier = needs.flatMap((id) => failures.get(id) ?? [])[0];
    return earlier === undefined ? failure : rootOf(earlier);
  });
  const toNamedText = ({ host, step }: Failure, text: Text = ''): NamedText => ({
    text,
    own: [host, planned.get(step)?.node ?? host],
  });
  /** Ignore numbers: errors with the same cause differ in ports, byte counts and times. */
  const reasonOf = (root: Failure): string => {
    const { code, message, hint } = root.error;
    return `${code} ${patternOf(toNamedText(root, message))} ${patternOf(toNamedText(root, hint))}`.replaceAll(
      /\d+/g,
      '#',
    );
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
        message: mergeTexts(roots.map((root) => toNamedText(root, root.error.message))),
        ...(hint === undefined
          ? {}
          : { hint: mergeTexts(roots.map((root) => toNamedText(root, root.error.hint))) }),
        ...(hosts.length === 1 && first.host !== '' ? { host: first.host } : {}),
      },
      hosts,
      notBegun: groupsOf(main.length > 0 ? main : notBegun).map(({ title }) => title),
    };
  });
}

/** Returns the final states of the hosts, grouping identical ones. */
export function hostStates(
  steps: Plan['steps'],
  hosts: ApplySummary['hosts'],
): readonly { readonly hosts: readonly string[]; readonly text: Text }[] {
  const own = new Map<string, string[]>(Object.keys(hosts).map((host) => [host, [host]]));
  for (const step of steps) own.get(step.host)?.push(...ownNames(step));
  const ended = Object.entries(hosts).map(([host, text]) => ({ host, text, own: own.get(host) ?? [] }));
  return [...groupBy(ended, patternOf).values()].map((alike) => ({
    hosts: alike.map(({ host }) => host),
    text: mergeTexts(alike),
  }));
}
