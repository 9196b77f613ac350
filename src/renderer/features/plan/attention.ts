/** Sorts the issues of a plan by how much attention they need. Pure. */
import type { PlanView } from '../../../shared/ipc/index.js';
import { oncePer } from '../../../shared/memo.js';
import { isNewCluster } from '../../../shared/plan/request/notes.js';
import type { Plan, PlanIssue } from '../../../shared/plan/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { optInHosts } from './host-lines.js';

/** Returns one sentence for a confirmation that the defaults of a new document cause; undefined for any other issue. */
export function permissionText({ code, anyName }: PlanIssue): Message | undefined {
  if (code === 'snapshot-token')
    return msg`The servers store snapshots and a token that give full access to the cluster.`;
  if (code !== 'registrar-socket') return undefined;
  return anyName === undefined
    ? msg`Raftyard’s registrar gets root access to each host.`
    : msg`Raftyard’s registrar gets root access to each host, and any container may claim any service name.`;
}

/** The keys of more new hosts than this get a confirmation of their own, which can fold them. */
const MAX_NEW_HOSTS = 3;

/** Returns the confirmations of what new hosts get, which share one checkbox. */
export const permissionsOf = oncePer(({ issues }: Plan): readonly PlanIssue[] => {
  const newHosts = issues.filter(({ code, severity }) => code === 'new-to-secrets' && severity === 'confirm');
  return [
    ...(newHosts.length <= MAX_NEW_HOSTS ? newHosts : []),
    ...issues.filter((issue) => permissionText(issue) !== undefined),
  ];
});

const hasOptInLine = oncePer((plan: Plan) => optInHosts(plan).length > 0);

/** Returns whether an issue is folded with the steps, because the user reads the same elsewhere. */
export function isDetail(issue: PlanIssue, { plan, request }: Pick<PlanView, 'plan' | 'request'>): boolean {
  if (permissionsOf(plan).includes(issue)) return true;
  if (issue.severity !== 'note') return false;
  if (issue.code === 'dns-opt-in') return hasOptInLine(plan);
  // The New cluster dialog has these.
  return isNewCluster(request) && ['version-support', 'version-untried'].includes(issue.code);
}
