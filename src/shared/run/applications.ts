/** The lines of a run's summary about applications. */
import { groupBy } from '../group-by.js';
import {
  asName,
  durationText,
  english,
  type Message,
  msg,
  nameList,
  plural,
  type Text,
} from '../text/index.js';
import type { ApplicationFinding, ApplySummary } from './types.js';

const SHOWN = 10;

/** Returns what a run has verified, and the longest time without a leader; undefined if it changed no running agent. */
export function verifiedLine({
  applications,
  leaderlessMs,
  lostServices,
}: ApplySummary): Message | undefined {
  const leader =
    leaderlessMs === undefined
      ? undefined
      : leaderlessMs === 0
        ? msg`The cluster was never seen without a leader.`
        : msg`Longest time seen without a leader: ${durationText(leaderlessMs)}.`;
  if (applications === undefined || applications.agents === 0) return leader;
  const { agents, services, checks, dnsNames } = applications;
  const where = plural(agents, msg`1 agent`, msg`${agents} agents`);
  const instances = plural(services, msg`1 service instance`, msg`${services} service instances`);
  const results = plural(checks, msg`1 check`, msg`${checks} checks`);
  const answers = plural(dnsNames, msg`1 DNS answer`, msg`${dnsNames} DNS answers`);
  const verified =
    lostServices === undefined
      ? msg`Verified on ${where}: ${instances}, ${results} and ${answers} are as before.`
      : msg`Only the other services were verified, on ${where}: ${instances}, ${results} and ${answers}.`;
  return leader === undefined ? verified : msg`${verified} ${leader}`;
}

function linesOf(
  findings: readonly ApplicationFinding[],
  line: (nodes: Text, message: Text) => Message,
): Message[] {
  const groups = [...groupBy(findings, ({ message }) => english(message)).values()];
  return groups.slice(0, SHOWN).map((same, index) => {
    const text = line(msg`${nameList([...new Set(same.map(({ node }) => node))])}`, same[0].message);
    return index === SHOWN - 1 && groups.length > SHOWN
      ? msg`${text} (and ${groups.length - SHOWN} more)`
      : text;
  });
}

/** Returns what was lost without stopping the run, and what could not be verified. */
export const applicationWarnings = ({ applications, lostServices = [] }: ApplySummary): Message[] => [
  ...lostServices.map(
    ({ services, nodes }) =>
      msg`No healthy instance of ${asName(services)} remained when ${nameList(nodes)} left the cluster.`,
  ),
  ...(applications === undefined
    ? []
    : [
        ...linesOf(
          applications.lostLocks,
          (nodes, what) => msg`Lost or released while ${nodes} changed: ${what}`,
        ),
        ...linesOf(applications.accepted, (nodes, what) => msg`Accepted on ${nodes}: ${what}`),
        ...linesOf(applications.unverified, (nodes, what) => msg`Not verified on ${nodes}: ${what}`),
      ]),
];
