/** Formats plans and preflight findings as text. */

import { groupBy } from '../../../shared/group-by.js';
import type { HostCheck } from '../../../shared/plan/checks/index.js';
import {
  blockingIssues,
  changeCount,
  changesOn,
  checksByHosts,
  groupsOf,
  hostsOf,
  isConverged,
  MAX_CASES,
  nothingPlanned,
  outlineOf,
  type StepCase,
  type StepGroup,
} from '../../../shared/plan/index.js';
import { STEP_KINDS } from '../../../shared/plan/step-kinds.js';
import type { Plan, PlanIssue, Risk, Step } from '../../../shared/plan/types.js';
import {
  causeOf,
  type FindingLike,
  groupSimilar,
  hostsIn,
  type Message,
  moreSimilar,
  msg,
  subjectOf,
  type Text,
} from '../../../shared/text/index.js';
import { type ColouredWord, cut, pad, type Style, width } from './style.js';

const COMMAND_LINES = 6;
/** Indentation of commands, in columns. */
const INDENT = 8;

const ISSUE: Record<PlanIssue['severity'], ColouredWord> = {
  blocker: ['red', msg`blocker`],
  conflict: ['red', msg`conflict`],
  confirm: ['yellow', msg`confirm`],
  warning: ['yellow', msg`warning`],
  note: ['dim', msg`note`],
};
const RISK: Record<Exclude<Risk, 'none'>, ColouredWord> = {
  low: ['dim', msg`risk: low`],
  medium: ['yellow', msg`risk: medium`],
  high: ['red', msg`risk: high`],
};
const CHECK: Record<HostCheck['severity'], ColouredWord> = {
  ok: ['green', msg`ok`],
  note: ['dim', msg`note`],
  warning: ['yellow', msg`warning`],
  blocker: ['red', msg`blocker`],
};

/** How much of a plan to show: everything, or a condensed form. */
export interface Detail {
  readonly verbose: boolean;
  /** Maximum width of a command in columns; unlimited without a terminal. */
  readonly columns: number;
  /** Show only the steps of this host. */
  readonly host?: string | undefined;
}

function commandText(step: Pick<Step, 'commands'>, style: Style, { verbose, columns }: Detail): string[] {
  const lines = step.commands.flatMap((command) => command.split('\n'));
  if (verbose) return lines;
  const rest = lines.length - COMMAND_LINES + 1;
  const shown =
    rest <= 1
      ? lines
      : [...lines.slice(0, COMMAND_LINES - 1), style.say(msg`… ${rest} more lines (--verbose shows them)`)];
  return shown.map((line) => cut(line, columns - INDENT));
}

function summed(text: string, style: Style, verbose: boolean): string {
  const [first = '', ...rest] = text.split('\n');
  return verbose || rest.length === 0 ? text : style.say(msg`${first} (and ${rest.length} more)`);
}

/** Returns the line with a step's number, title and risk. @param where its hosts; empty if they are shown above */
function titleLine(
  number: number,
  { title, risk }: { readonly title: Text; readonly risk: Risk },
  { action, needsRoot }: Step,
  style: Style,
  where = '',
): string {
  const text = STEP_KINDS[action.kind].changesHost ? style('bold', title) : style.say(title);
  const marks = [
    where,
    risk === 'none' ? '' : style(...RISK[risk]),
    needsRoot ? style('dim', msg`as root`) : '',
  ].filter((mark) => mark !== '');
  return [`  ${String(number).padStart(2)}. ${text}`, ...marks].join('  ');
}

function stepLines(number: number, raw: Step, style: Style, detail: Detail): string[] {
  const { verbose } = detail;
  const step = style.say(raw);
  const undo = verbose && step.undo !== undefined ? [style.say(msg`undo: ${step.undo}`)] : [];
  return [
    titleLine(number, raw, raw, style),
    `      ${summed(step.before, style, verbose)} → ${summed(step.after, style, verbose)}`,
    ...(step.note === undefined || step.note === '' ? [] : [`      ${style('yellow', step.note)}`]),
    ...undo.map((line) => `      ${style('dim', line)}`),
    ...commandText(step, style, detail).map((line) => style('dim', `      $ ${line}`)),
  ];
}

/** Returns the line that lists the other hosts with the same finding; none if there are none. */
export const similarLines = (others: readonly FindingLike[], style: Style): string[] =>
  others.length === 0
    ? []
    : [`    ${style.say(msg`${moreSimilar(others.length)}: ${others.map(subjectOf)}`)}`];

/** Returns the lines for issues and their hints. Issues that many hosts share are shown once, unless `verbose`. */
export function issueLines(issues: readonly PlanIssue[], style: Style, verbose = false): string[] {
  const groups = verbose ? issues.map((issue) => [issue] as const) : groupSimilar(issues, causeOf);
  return groups.flatMap(([first, ...others]) => {
    const issue = style.say(first);
    return [
      `${style(...ISSUE[issue.severity])} ${issue.code}: ${issue.message}`,
      ...(issue.hint === undefined ? [] : [`    ${issue.hint}`]),
      ...similarLines(others, style),
    ];
  });
}

const ONCE = msg`Steps shared by several hosts are shown once; use --verbose to list them per host.`;

/** Returns the change for each group of hosts in the same state, one line per group. */
function caseLines(cases: readonly StepCase[], style: Style): string[] {
  const shown = cases.slice(0, MAX_CASES).flatMap((one) => {
    if (one.change === null) return [];
    const { before, after } = style.say(one.change);
    const line = `${summed(before, style, false)} → ${summed(after, style, false)}`;
    return [`      ${cases.length === 1 ? '' : `${style.say(hostsOf(one))}: `}${line}`];
  });
  const more = cases.slice(MAX_CASES).reduce((sum, { hosts }) => sum + hosts.length, 0);
  return more === 0 ? shown : [...shown, `      ${style.say(msg`${hostsIn(more)} in other states`)}`];
}

/** Returns a step that several hosts have in common, with the commands of the first one. */
function groupLines(number: number, group: StepGroup, style: Style, detail: Detail): string[] {
  const { steps, cases, notes } = group;
  const [first] = steps;
  const where = steps.length === 1 ? style.say(first.host) : style.say(hostsIn(steps.length));
  const alike = steps.every(({ commands }) => commands.join('\n') === first.commands.join('\n'));
  const prompt = alike ? '$' : `${style.say(first.host)}$`;
  const narrower = { ...detail, columns: detail.columns + 1 - width(prompt) };
  return [
    titleLine(number, group, first, style, style('cyan', where)),
    ...caseLines(cases, style),
    ...notes.map((note) => `      ${style('yellow', note)}`),
    ...commandText(style.say(first), style, narrower).map((line) => style('dim', `      ${prompt} ${line}`)),
  ];
}

/** Returns the steps of each host, or of one. */
function laneParts(plan: Plan, style: Style, detail: Detail): string[][] {
  let number = 0;
  return [...groupBy(plan.steps, (step) => step.host)]
    .filter(([host]) => detail.host === undefined || host === detail.host)
    .map(([host, steps]) => [
      style('cyan', style.say(host)),
      ...steps.flatMap((step) => {
        number += 1;
        return stepLines(number, step, style, detail);
      }),
    ]);
}

/**
 * Returns the outline, the numbered steps, the issues, and a summary line. Steps that several hosts share are grouped, unless all steps or
 * a single host are requested.
 */
export function planLines(plan: Plan, style: Style, detail: Detail, lastMs?: number): string[] {
  const outline = outlineOf(plan, lastMs).map(({ text, lasting }) =>
    lasting ? style('yellow', text) : style.say(text),
  );
  const issueText = issueLines(plan.issues, style, detail.verbose);
  const byHost = detail.verbose || detail.host !== undefined;
  const groups = byHost ? [] : groupsOf(plan.steps);
  const steps = byHost
    ? laneParts(plan, style, detail)
    : [
        groups.flatMap((group, index) => groupLines(index + 1, group, style, detail)),
        groups.length === plan.steps.length ? [] : [style('dim', ONCE)],
      ];
  const parts = [outline, ...steps, issueText].filter((part) => part.length > 0);
  return [...parts.flatMap((part) => [...part, '']), style.say(planSummary(plan))];
}

/** Returns the summary line: the number of changes, why the plan cannot be applied, or “up to date” if all hosts were inspected. */
export function planSummary(plan: Plan): Message {
  const blockerCount = blockingIssues(plan).length;
  if (blockerCount === 1) return msg`This plan cannot be applied: resolve the issue above first.`;
  if (blockerCount > 1)
    return msg`This plan cannot be applied: resolve the ${blockerCount} issues above first.`;
  if (isConverged(plan)) return msg`0 changes: the hosts match the document.`;
  return changeCount(plan) === 0 ? nothingPlanned(plan) : msg`${changesOn(plan)}.`;
}

/** Returns the lines for preflight findings: all with `verbose`, otherwise passed checks are summarized in one line. */
export function checkLines(checks: readonly HostCheck[], style: Style, verbose: boolean): string[] {
  const label = ([colour, word]: ColouredWord): string => style(colour, pad(style.say(word), 8));
  return checksByHosts(checks, verbose).flatMap(([own, ...others]) => {
    const mine = own.map((check) => style.say(check));
    const shown = verbose ? mine : mine.filter((row) => row.severity !== 'ok' || row.check === 'reachable');
    const good = mine.filter((row) => row.severity === 'ok').length;
    const more = good === 2 ? msg`1 more check` : msg`${good - 1} more checks`;
    const rest = verbose || good <= 1 ? [] : [`  ${label(['dim', msg`ok`])} ${style('dim', more)}`];
    return [
      style('cyan', style.say(own[0].host)),
      ...shown.flatMap((row) => [
        `  ${label(CHECK[row.severity])} ${row.check}: ${row.message}`,
        ...(row.hint === undefined ? [] : [`           ${row.hint}`]),
      ]),
      ...rest,
      ...similarLines(
        others.map(([check]) => check),
        style,
      ),
    ];
  });
}
