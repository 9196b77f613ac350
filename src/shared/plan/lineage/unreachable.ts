/** Only the servers' hosts have the revision. While none of them is reachable, a plan can still change the other hosts. */

import { msg, nameList, suggest } from '../../text/index.js';
import type { Host, Topology } from '../../topology/types.js';
import type { Facts } from '../facts.js';
import { changeCount } from '../plan.js';
import type { Plan, PlanIssue } from '../types.js';
import { currentLineages, hostsOfCluster, serverAddresses, sharesHost } from './find.js';
import type { KnownClusters, Lineage, RevisionMark } from './types.js';
import { withoutHosts } from './update.js';

const reachableHosts = ({ hosts }: Topology, facts: Facts): readonly Host[] =>
  hosts.filter(({ name }) => facts[name]?.reachable === true);

/** Returns whether there are servers, and none of their hosts was inspected. */
export const serversUnreachable = (
  topology: Topology,
  facts: Facts,
  { servers }: Pick<Lineage, 'servers'>,
): boolean => servers.length > 0 && !sharesHost({ servers }, { hosts: reachableHosts(topology, facts) });

/** Returns whether no inspected host has the cluster, but it may run on hosts that were not inspected. */
export function mayExistUnseen(topology: Topology, facts: Facts, known: KnownClusters): boolean {
  if (hostsOfCluster(topology, facts).length > 0) return false;
  if (serversUnreachable(topology, facts, { servers: serverAddresses(topology) })) return true;
  const inspected = reachableHosts(topology, facts);
  return currentLineages(known).some(({ servers }) => withoutHosts(servers, inspected).length > 0);
}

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
  const hosts = [...new Set(steps.map(({ host }) => host))];
  const message = msg`This plan may undo changes that another computer made on ${nameList(hosts)}: their revision is on the servers’ hosts, which are unreachable`;
  if (seen === undefined) return { severity: 'warning', code: 'revision-unknown', message };
  if (overwrite) return { severity: 'confirm', code: 'revision-unseen', scope: hosts, message };
  const hint = msg`Make the host of a server reachable. If you are sure that your document is current, overwrite the changes${suggest('overwrite', plan.kind)}.`;
  return { severity: 'blocker', code: 'revision-unseen', message, hint };
}
