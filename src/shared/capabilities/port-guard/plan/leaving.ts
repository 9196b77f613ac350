/** The private ports of a host that loses its node. */

import type { Lane, PlanBuilder } from '../../../plan/builder.js';
import { type Draft, nodeWorkOf } from '../../../plan/draft.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { firstOf, msg } from '../../../text/index.js';
import { overlapsPorts } from '../../../values/index.js';
import { guardLayout, removalCommands } from '../desired/guard.js';
import { bridgeOf } from './need.js';
import { usersOf } from './port-users.js';
import { clusterAddresses, installedOn, notAdmitted, withAdmitted } from './private-rules.js';
import { addGuard, addGuardRemoval, outdatedFiles } from './steps.js';
import { effectOf } from './wording.js';

/** Admits new addresses on the hosts whose agents are about to leave, and returns the steps that admit any on a running agent's host. */
export function admitAddresses(builder: PlanBuilder, draft: Draft): readonly string[] {
  const { nodes, facts: all, membership } = draft;
  const staying = nodeWorkOf(draft).flatMap(({ node, facts, guard }) => {
    const installed = installedOn(facts);
    if (
      installed === undefined ||
      notAdmitted(guard?.first?.private?.admitted ?? [], installed.admitted).length === 0
    )
      return [];
    return builder.stepsOn(node.host).findLast(({ action }) => action.kind === 'api-guard')?.id ?? [];
  });
  const wanted = nodes[0]?.privatePorts;
  const addresses =
    wanted === undefined ? nodes.map(({ advertise }) => advertise) : clusterAddresses(wanted, all);
  const leaving = membership.hosts.flatMap((host) => {
    const { node, facts } = host;
    const installed = installedOn(facts);
    const isMember = membership.leaving.some(({ at, alive }) => alive && at?.node.host === node.host);
    if (installed === undefined || !isMember || facts.workdir.changeable !== undefined) return [];
    if (notAdmitted(addresses, installed.admitted).length === 0) return [];
    const { api, ...rules } = installed;
    const settings = {
      bridge: bridgeOf(host),
      api,
      private: { ...rules, admitted: withAdmitted(rules.admitted, addresses) },
    };
    return addGuard(builder.lane(node), facts, settings, { before: effectOf({ api, private: rules }) });
  });
  return [...staying, ...leaving];
}

/** Removes a host's guard, except for the user's ports that a container or program still uses. */
export function removeGuard(lane: Lane, facts: ReachableFacts): void {
  const { node, builder } = lane;
  const installed = installedOn(facts);
  // Without the list of containers, any port may be in use.
  const ports = (installed?.ports ?? []).filter(
    (entry) => facts.docker === undefined || usersOf(facts, [entry]).length > 0,
  );
  if (installed === undefined || ports.length === 0) {
    addGuardRemoval(lane, facts);
    return;
  }
  const { api, ...rules } = installed;
  const openings = (rules.openings ?? []).filter(({ port }) => overlapsPorts(port, ports));
  const settings = {
    bridge: bridgeOf({ node, facts }),
    api: false,
    private: { ...rules, consul: [], ports, openings },
  };
  if (outdatedFiles(lane, facts, settings).length > 0)
    addGuard(lane, facts, settings, { before: effectOf({ api, private: rules }) });
  const users = facts.docker === undefined ? ports : usersOf(facts, ports);
  builder.issue({
    severity: 'warning',
    code: 'private-kept',
    host: node.host,
    message: msg`These ports stay private, because they are still in use: ${firstOf(users)}`,
    hint: msg`To open them, run this as root on ${node.host}: ${removalCommands(guardLayout(node.clusterId, node.workdir)).join('; ')}`,
  });
}
