/** Only the servers' hosts have the revision. While none of them is reachable, a plan can still change the other hosts. */
import { msg, nameList, suggest } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import type { Facts } from '../facts.js';
import { changeCount } from '../plan.js';
import type { Plan, PlanIssue } from '../types.js';
import { hostsOfCluster, sharesHost } from './find.js';
import type { Lineage, RevisionMark } from './types.js';

/** Returns whether a lineage has servers, and none of their hosts was inspected. */
export const serversUnreachable = ({ hosts }: Topology, facts: Facts, lineage: Lineage): boolean =>
  lineage.servers.length > 0 &&
  !sharesHost(lineage, { hosts: hosts.filter(({ name }) => facts[name]?.reachable === true) });

/**
 * Returns the issue of a plan that changes hosts which a later revision than `seen` has changed; null if there is none.
 * @param seen the latest revision that this computer has seen
 */
export function unreadRevisionIssue(
  plan: Pick<Plan, 'kind' | 'steps'>,
  topology: Topology,
  facts: Facts,
  seen: RevisionMark | undefined,
  overwrite: boolean,
): PlanIssue | null {
  const later = new Set(
    hostsOfCluster(topology, facts).flatMap(({ host, workdir }) =>
      (workdir.changedBy?.number ?? 0) > (seen?.number ?? 0) ? [host] : [],
    ),
  );
  const steps = plan.steps.filter(({ host }) => later.has(host));
  if (changeCount({ steps }) === 0) return null;
  const message = msg`This plan may undo changes that another computer made on ${nameList(steps.map(({ host }) => host))}: their revision is on the servers’ hosts, which are unreachable`;
  if (seen === undefined) return { severity: 'warning', code: 'revision-unknown', message };
  if (overwrite) return { severity: 'confirm', code: 'revision-unseen', message };
  const hint = msg`Make the host of a server reachable. If you are sure that your document is current, overwrite the changes${suggest('overwrite', plan.kind)}.`;
  return { severity: 'blocker', code: 'revision-unseen', message, hint };
}
