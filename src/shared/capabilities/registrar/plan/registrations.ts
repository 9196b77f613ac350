/** Says which registrations begin and end when a plan changes a host's registrar. */
import type { ReachableFacts } from '../../../plan/facts.js';
import type { PlanIssue } from '../../../plan/types.js';
import { asName, firstOf, type Message, msg, type Text } from '../../../text/index.js';
import { reasonMessage } from '../labels/messages.js';
import { containerOfService } from '../labels/ownership.js';
import { USE_LABELS } from '../labels/variables.js';

const MAX_LISTED = 30;

/** Returns the names under which the registrar has registered a container, or any container. */
const registeredAs = ({ agent }: ReachableFacts, id?: string): string[] => [
  ...new Set(
    agent?.services?.flatMap(({ name, meta }) => {
      const owner = containerOfService(meta);
      return owner !== undefined && owner === (id ?? owner) ? name : [];
    }),
  ),
];

const endIssues = (host: string, ending: readonly Text[], hint?: Message): PlanIssue[] =>
  ending.length === 0
    ? []
    : [
        {
          severity: 'warning',
          code: 'registrations-end',
          host,
          message: msg`These registrations will end: ${firstOf(ending, MAX_LISTED)}.`,
          ...(hint && { hint }),
        },
      ];

/** Returns the issues of a host whose registrar is removed while its agent stays. */
export const removalIssues = (facts: ReachableFacts): PlanIssue[] =>
  endIssues(facts.host, registeredAs(facts));

/** Returns the blockers of an update that would take a working container out of DNS. */
export function failingCheckIssues({ host, registrar }: ReachableFacts): PlanIssue[] {
  const { failingChecks = [], failingChecksProblem } = registrar ?? {};
  if (failingChecksProblem !== undefined)
    return [
      {
        severity: 'warning',
        code: 'registrations-unknown',
        host,
        message: msg`Could not read whether each container will pass its check after this update: ${failingChecksProblem}`,
      },
    ];
  return failingChecks.map(({ container, ...reason }) => ({
    severity: 'blocker',
    code: 'check-would-fail',
    host,
    message: msg`the container ${container} would fail its check after this update, and leave DNS`,
    hint: msg`${reasonMessage(reason)} Then recreate the container, and plan again.`,
  }));
}

/** Returns the issues of a host whose registrar is started or recreated. */
export function registrationIssues(facts: ReachableFacts): PlanIssue[] {
  const { host, registrar: { running = [], runningProblem } = {} } = facts;
  if (runningProblem !== undefined)
    return [
      {
        severity: 'warning',
        code: 'registrations-unknown',
        host,
        message: msg`Could not read which containers will be registered: ${runningProblem}`,
      },
    ];
  const changes = running.map(({ id, name, services, ignoresVariables }) => {
    const before = registeredAs(facts, id);
    const only = (names: readonly string[], others: readonly string[]): Message[] =>
      names.flatMap((service) =>
        others.includes(service) ? [] : msg`${asName(name)} as ${asName(service)}{#registered}`,
      );
    return { name, ignoresVariables, begin: only(services, before), end: only(before, services) };
  });
  const beginning = changes.flatMap(({ begin }) => begin);
  const ignoring = changes.filter(({ ignoresVariables }) => ignoresVariables);
  // Such a container may stay registered, and lose its check or its tags.
  const others = ignoring.flatMap(({ name, end }) => (end.length === 0 ? name : []));
  const issues = endIssues(
    host,
    changes.flatMap(({ end }) => end),
    ignoring.length > others.length ? USE_LABELS : undefined,
  );
  if (beginning.length > 0)
    issues.push({
      severity: 'note',
      code: 'registrations-begin',
      host,
      message: msg`These running containers will be registered: ${firstOf(beginning, MAX_LISTED)}.`,
    });
  if (others.length > 0)
    issues.push({
      severity: 'note',
      code: 'registrar-variables',
      host,
      message: msg`The registrar will ignore the SERVICE_* variables of ${firstOf(others, MAX_LISTED)}.`,
      hint: USE_LABELS,
    });
  return issues;
}
