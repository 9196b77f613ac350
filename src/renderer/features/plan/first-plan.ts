/** The plan of a new cluster in short: one line for each host, and its issues by how much attention they need. Pure. */
import { optInHostsOf } from '../../../shared/capabilities/dns/plan/opt-in-hosts.js';
import { groupBy } from '../../../shared/group-by.js';
import type { PlanView } from '../../../shared/ipc/index.js';
import { dockerRestartsOf, startsServer } from '../../../shared/plan/outline.js';
import { isNewCluster } from '../../../shared/plan/request/notes.js';
import type { Plan, PlanIssue, Step } from '../../../shared/plan/types.js';
import { english, type Message, msg } from '../../../shared/text/index.js';
import { lanesOf } from './steps.js';

export const isFirstPlan = ({ operation, request, applicable }: PlanView): boolean =>
  operation === 'apply' && applicable && isNewCluster(request);

/** With more hosts than this, those that get the same changes share a line. */
const MAX_LINES = 8;

export interface HostLine {
  readonly hosts: readonly string[];
  readonly text: Message;
  readonly steps: readonly Step[];
}

export function hostLines(plan: Plan): HostLine[] {
  const { idle, inUse } = dockerRestartsOf(plan);
  const optIn = optInHostsOf(plan) ?? [];
  const dockerOn = (host: string): Message => {
    if (inUse.includes(host)) return msg`Docker restarts, with all its containers`;
    if (idle.includes(host)) return msg`its idle Docker restarts`;
    if (optIn.some((one) => one.host === host))
      return msg`Docker keeps running; its containers need \`--dns\``;
    return msg`starts in a container`;
  };
  const lines = lanesOf(plan).map(({ host, steps }) => {
    const role = steps.some(startsServer) ? msg`server` : msg`client`;
    return { hosts: [host], steps, text: msg`${role} · ${dockerOn(host)}` };
  });
  if (lines.length <= MAX_LINES) return lines;
  return [...groupBy(lines, ({ text }) => english(text)).values()].map((same) => ({
    hosts: same.flatMap(({ hosts }) => hosts),
    steps: same.flatMap(({ steps }) => steps),
    text: same[0].text,
  }));
}

/** Returns one sentence for a confirmation that the defaults of a new document cause; undefined for any other issue. */
export function permissionText({ code, anyName }: PlanIssue): Message | undefined {
  if (code === 'snapshot-token')
    return msg`The servers store snapshots and a token that give full access to the cluster.`;
  if (code !== 'registrar-socket') return undefined;
  return anyName === undefined
    ? msg`Raftyard’s registrar gets root access to each host.`
    : msg`Raftyard’s registrar gets root access to each host, and any container may claim any service name.`;
}

/** The hosts' lines and the New cluster dialog say the same in short. Any other note stays in view. */
const ROUTINE_NOTES: readonly PlanIssue['code'][] = ['dns-opt-in', 'version-support', 'version-untried'];

/** Returns whether an issue is folded with the steps. */
export const isDetail = (issue: PlanIssue): boolean =>
  (issue.severity === 'note' && ROUTINE_NOTES.includes(issue.code)) || permissionText(issue) !== undefined;
