/** Computes the changes that enable or disable `api: containers` on a host. Pure. */

import { sha256Hex } from '../../../digest.js';
import type { GuardNeed } from '../../../plan/capability-data/container-api.js';
import { digestAt } from '../../../plan/host/files.js';
import { isOpenable } from '../../../shell/firewall.js';
import type { OnHost, PlannedHost } from '../../contract/plan.js';
import { bridgeRules, firewalldRule } from '../desired/firewall.js';
import { guardFiles, guardLayout, guardPaths } from '../desired/guard.js';

/** Returns whether a host has any part of the cluster's guard. */
export const hasGuard = ({ node, facts }: OnHost): boolean =>
  facts.containerApi?.guard === 'set' ||
  guardPaths(node.clusterId, node.workdir).some((path) => digestAt(facts, path) !== undefined);

/**
 * Returns the changes that a host's guard needs. An adopted container gets no guard, because Raftyard does not control its listen
 * addresses.
 * @param flushed the plan starts or stops a firewall there, which may flush the rules
 */
export function guardNeed(input: PlannedHost, flushed: boolean): GuardNeed {
  const { node, facts, adopted } = input;
  if (adopted) return { kind: 'none' };
  if (node.containerApi === undefined) return hasGuard(input) ? { kind: 'off' } : { kind: 'none' };
  const guard = facts.containerApi?.guard ?? 'missing';
  if (guard === 'impossible') return { kind: 'none' };
  const places = guardLayout(node.clusterId, node.workdir);
  const [script, service] = guardFiles(places, node.containerApi.bridge);
  const files = (facts.systemd ? [script, service] : [script]).filter(
    ({ path, content }) => digestAt(facts, path) !== sha256Hex(content),
  );
  const disabled =
    facts.systemd && (digestAt(facts, places.link) === undefined || facts.containerApi?.watched !== true);
  return files.length > 0 || disabled || flushed || guard !== 'set'
    ? { kind: 'on', files }
    : { kind: 'none' };
}

/** Returns the rules that let containers through the host's firewall to the API. */
export function containerApiRules({ node, facts }: OnHost): readonly string[] {
  const { kind, chains } = facts.firewall;
  if (node.containerApi === undefined || !isOpenable(kind)) return [];
  if (kind !== 'firewalld')
    return bridgeRules(kind, { clusterId: node.clusterId, bridge: node.containerApi.bridge }, chains);
  const { bridge, bridgeTrusted, guard } = facts.containerApi ?? {};
  if (bridge === undefined || guard === 'impossible') return [];
  const rule = firewalldRule(bridge.address);
  // Docker assigns its zone only while firewalld runs. A rule that was added before stays, so that the next plan is empty.
  return bridgeTrusted === true && facts.workdir.state?.rules.includes(rule) !== true ? [] : [rule];
}
