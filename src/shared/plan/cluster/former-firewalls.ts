/** Opens the firewalls of leaving agents to joining nodes, since both belong to the cluster until the former have left. */
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import type { ReachableFacts } from '../facts.js';
import { addFirewall } from '../host/firewall.js';
import { firewallNeed } from '../host/firewall-need.js';
import { addRecord } from '../host/steps.js';
import type { Membership } from './former-nodes.js';

/**
 * Adds the steps on the hosts that lose their node. New agents start after them.
 * @returns the membership with the facts after these steps, so that the removal closes the new rules too
 */
export function addFormerFirewalls(
  builder: PlanBuilder,
  { nodes, facts: all, membership }: Draft,
): Membership {
  const opened: string[] = [];
  const hosts = membership.hosts.map((host) => {
    const member = membership.leaving.find(({ at, alive }) => alive && at?.node.host === host.node.host);
    const { facts } = host;
    const { state, changeable } = facts.workdir;
    if (member === undefined || state?.clusterId !== host.node.clusterId || changeable !== undefined)
      return host;
    const server = member.server ? nodes.find(({ role }) => role === 'server') : undefined;
    const own = (server ?? host.node).firewall;
    const firewall = own.byNetwork ? own : { ...own, sources: nodes.map(({ advertise }) => advertise) };
    const input = {
      node: { ...host.node, firewall },
      facts,
      all,
      adopted: false,
      archive: false,
      membership,
    };
    const { missing } = firewallNeed({ ...input, membership: { ...membership, leaving: [] } });
    if (missing.length === 0) return host;
    const { since: _since, updated: _updated, lastPlan: _lastPlan, ...recorded } = state;
    const rules = [...new Set([...state.rules, ...missing])];
    const lane = builder.lane(host.node);
    addRecord(lane, input, { ...recorded, rules });
    addFirewall(lane, input, { missing, disable: false, enable: false, ours: rules, stale: [] });
    if (lane.last !== undefined) opened.push(lane.last);
    const { runtime, permanent } = facts.firewall;
    const after: ReachableFacts = {
      ...facts,
      firewall: {
        ...facts.firewall,
        runtime: [...runtime, ...missing],
        permanent: [...permanent, ...missing],
      },
      workdir: { ...facts.workdir, state: { ...state, rules } },
    };
    return { ...host, facts: after };
  });
  return { ...membership, hosts, opened };
}
