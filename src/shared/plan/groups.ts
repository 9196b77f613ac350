/** Groups identical steps on several hosts for display. Pure. */
import { groupBy } from '../group-by.js';
import {
  causeOf,
  groupSimilar,
  hostsIn,
  type Message,
  type MessageValue,
  mergeTexts,
  msg,
  nameList,
  patternOf,
  type Text,
} from '../text/index.js';
import { isList } from '../text/message.js';
import type { HostCheck } from './checks/index.js';
import type { Risk, Step } from './types.js';

/** Hosts that have the same state before a step. */
export interface StepCase {
  readonly hosts: readonly string[];
  /** null if it is long, or different on each host. */
  readonly change: { readonly before: Text; readonly after: Text } | null;
}

export interface StepGroup {
  readonly title: Text;
  /** One for each host, in plan order. */
  readonly steps: readonly [Step, ...Step[]];
  /** The most frequent one first; more than one if hosts differ. */
  readonly cases: readonly StepCase[];
  /** The highest one. */
  readonly risk: Risk;
  readonly notes: readonly Text[];
}

const RISKS: readonly Risk[] = ['none', 'low', 'medium', 'high'];

/** Returns the names in a step's messages that are those of its own host, node or container. */
export function ownNames({ host, node = host, action }: Step): readonly string[] {
  const names = [host, node];
  if ('name' in action) names.push(action.name);
  if ('container' in action && typeof action.container === 'object') names.push(action.container.name);
  if (action.kind === 'leave') names.push(action.member, action.address);
  return names;
}

const toNamedText = (step: Step, text: Message) => ({ text, own: ownNames(step) });
const patternIn = (step: Step, text: Message | undefined): string =>
  text === undefined ? '' : patternOf(toNamedText(step, text));
const isLong = (value: MessageValue): boolean => {
  if (typeof value !== 'object') return String(value).includes('\n');
  return isList(value) ? value.some(isLong) : isLong(value.template) || isLong(value.values);
};

function changeOf(steps: readonly Step[]): StepCase['change'] {
  const one = (text: (step: Step) => Message): Text | null => {
    if (steps.length > 1 && steps.some((step) => isLong(text(step)))) return null;
    const [first] = steps.slice(0, 1).map((step) => patternIn(step, text(step)));
    return steps.some((step) => patternIn(step, text(step)) !== first)
      ? null
      : mergeTexts(steps.map((step) => toNamedText(step, text(step))));
  };
  const before = one((step) => step.before);
  const after = one((step) => step.after);
  return before === null || after === null ? null : { before, after };
}

/** Groups steps by their before or after state; long texts count as equal. */
const groupByChange = (steps: readonly Step[], text: (step: Step) => Message): readonly Step[][] => [
  ...groupBy(steps, (step) => (isLong(text(step)) ? '' : patternIn(step, text(step)))).values(),
];

const MAX_UNGROUPED = 3;

/** Number of cases that are shown, and of hosts that are named. */
export const MAX_CASES = 3;

/** Describes the hosts of a case: by name if there are few, otherwise by count. */
export const hostsOf = ({ hosts }: StepCase): Message =>
  hosts.length > MAX_CASES ? hostsIn(hosts.length) : msg`${nameList(hosts)}`;

function casesOf(steps: readonly Step[]): readonly StepCase[] {
  return groupByChange(steps, (step) => step.before)
    .flatMap((same) => {
      const apart = groupByChange(same, (step) => step.after);
      // Avoid one case per host when many hosts all differ.
      return apart.length === same.length && same.length > MAX_UNGROUPED ? [same] : apart;
    })
    .sort((a, b) => b.length - a.length)
    .map((same) => ({ hosts: same.map(({ host }) => host), change: changeOf(same) }));
}

function groupOf(steps: readonly [Step, ...Step[]]): StepGroup {
  const notes = steps.flatMap((step) =>
    step.note === undefined || step.note.template === '' ? [] : [toNamedText(step, step.note)],
  );
  return {
    title: mergeTexts(steps.map((step) => toNamedText(step, step.title))),
    steps,
    cases: casesOf(steps),
    risk: RISKS.findLast((risk) => steps.some((step) => step.risk === risk)) ?? 'none',
    notes: [...groupBy(notes, patternOf).values()].map((alike) => mergeTexts(alike)),
  };
}

/**
 * Returns the steps in plan order, grouping identical steps on several hosts. A repeated step on the same host, such as the next round of
 * restarts, starts a new group.
 */
export function groupsOf(steps: readonly Step[]): readonly StepGroup[] {
  const times = new Map<string, number>();
  const groups = groupBy(steps, (step) => {
    const pattern = `${step.action.kind} ${patternIn(step, step.title)}`;
    const here = `${step.host} ${pattern}`;
    const time = times.get(here) ?? 0;
    times.set(here, time + 1);
    return `${time} ${pattern}`;
  });
  return [...groups.values()].map(groupOf);
}

type OfHost = readonly [HostCheck, ...HostCheck[]];

/** Returns the checks of each host. Many hosts with the same findings are grouped, unless `apart` is set. */
export function checksByHosts(
  checks: readonly HostCheck[],
  apart: boolean,
): (readonly [OfHost, ...OfHost[]])[] {
  const found = (check: HostCheck): string => (check.severity === 'ok' ? check.check : causeOf(check));
  return groupSimilar([...groupBy(checks, ({ host }) => host).values()], (own) =>
    apart ? own[0].host : own.map(found).join('\n'),
  );
}
