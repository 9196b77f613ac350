/** Computes the changes that a host's guard and firewall need. Pure. */

import { DEFAULT_BRIDGE } from '../../../desired/discovered.js';
import type { DesiredFile, GuardSettings } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import type { GuardNeed } from '../../../plan/capability-data/port-guard.js';
import { digestAt } from '../../../plan/host/files.js';
import { firewallsOf } from '../../../shell/firewall.js';
import type { OnHost, PlannedHost } from '../../contract/plan.js';
import { bridgeRules, firewalldRule } from '../desired/api-firewall.js';
import { guardFiles, guardLayout, guardPaths } from '../desired/guard.js';
import { installedGuard } from './installed.js';
import { firstLabeledRules, keptRules, lastLabeledRules } from './labeled-rules.js';
import { firstRules, lastRules } from './private-rules.js';
import { stateOfGuard } from './wording.js';

/** Returns whether a host has any part of the cluster's guard. */
export function hasGuard({ node, facts }: OnHost): boolean {
  if (facts.containerApi?.private?.foreign !== undefined) return false;
  return (
    facts.containerApi?.guard === 'set' ||
    guardPaths(node.clusterId, node.workdir).some((path) => digestAt(facts, path) !== undefined)
  );
}

export const bridgeOf = ({ node, facts }: OnHost): string =>
  (node.containerApi ?? node.privatePorts ?? node.labeledPorts)?.bridge ??
  facts.containerApi?.bridge?.interface ??
  DEFAULT_BRIDGE;

/** Returns the files of a guard. Without systemd, it has only the script. */
export function filesOf({ node, facts }: OnHost, settings: GuardSettings): readonly DesiredFile[] {
  const [script, service] = guardFiles(guardLayout(node.clusterId, node.workdir), settings);
  return facts.systemd ? [script, service] : [script];
}

/** Returns whether the host has the rules of a guard, and a service that keeps them. */
function isInForce({ node, facts }: OnHost, settings: GuardSettings): boolean {
  const { guard, watched, private: privatePorts, labeled, local } = facts.containerApi ?? {};
  const isEnabled = digestAt(facts, guardLayout(node.clusterId, node.workdir).link) !== undefined;
  return (
    (!facts.systemd || (isEnabled && watched === true)) &&
    (!settings.api || guard === 'set') &&
    (settings.private === undefined || privatePorts?.state === 'set') &&
    (settings.labeled === undefined || labeled?.isSet === true) &&
    (settings.local === undefined || local?.isSet === true)
  );
}

/** Returns the setting that keeps these addresses local. */
export function keepingLocal(...addresses: readonly (string | undefined)[]): Pick<GuardSettings, 'local'> {
  const local = addresses.filter((address) => address !== undefined);
  return local.length === 0 ? {} : { local };
}

/**
 * Returns the changes that a host's guard needs; undefined if it has none and needs none. The API of an adopted container gets no rules,
 * because Raftyard does not control its listen addresses.
 * @param flushed the plan starts or stops a firewall there, which may flush the rules
 */
export function guardNeed(input: PlannedHost, flushed: boolean): GuardNeed | undefined {
  const { node, facts, adopted } = input;
  const installed = installedGuard(facts);
  const hadApi = installed?.api ?? hasGuard(input);
  const isImpossible = facts.containerApi?.guard === 'impossible';
  const api = adopted ? hadApi : node.containerApi !== undefined && !isImpossible;
  const bridge = bridgeOf(input);
  const rules = lastRules(input);
  const labeled = node.labeledPorts === undefined ? keptRules(input) : lastLabeledRules(input);
  const wantsPorts = rules !== undefined || labeled !== undefined;
  const leavesHost = adopted && (node.privatePorts ?? node.labeledPorts) === undefined;
  const { wanted, former } = (leavesHost ? undefined : facts.containerApi?.local) ?? {};
  const isOnlyForApi = !wantsPorts && (wanted ?? former) === undefined;
  if (isOnlyForApi && installed === undefined && (adopted || (node.containerApi && isImpossible)))
    return undefined;
  if (isOnlyForApi && !api) return hasGuard(input) ? { first: undefined, last: undefined } : undefined;
  // The agent listens on the bridge, and has its former address, until it is recreated.
  const first = {
    bridge,
    api: api || hadApi,
    private: rules && firstRules(input, rules),
    ...(labeled && { labeled: firstLabeledRules(input, labeled) }),
    ...keepingLocal(wanted, former),
  };
  const isOutdated = filesOf(input, first).some(
    ({ path, content }) => digestAt(facts, path) !== sha256Hex(content),
  );
  const hasLeftovers = facts.containerApi?.leftovers !== undefined;
  const isChanged = isOutdated || flushed || hasLeftovers || !isInForce(input, first);
  const last = { bridge, api, private: rules, ...(labeled && { labeled }), ...keepingLocal(wanted) };
  const stays = wantsPorts || api || wanted !== undefined;
  return {
    first,
    ...(isChanged && { before: stateOfGuard(facts, first, isOutdated) }),
    last: stays ? last : undefined,
  };
}

/** Returns the rules that let containers through the host's firewall to the API. */
export function containerApiRules({ node, facts }: OnHost): readonly string[] {
  if (node.containerApi === undefined) return [];
  const opening = { clusterId: node.clusterId, bridge: node.containerApi.bridge };
  return firewallsOf(facts.firewall).flatMap((kind) =>
    kind === 'firewalld' ? firewalldApiRules(facts) : bridgeRules(kind, opening, facts.firewall.chains),
  );
}

function firewalldApiRules(facts: OnHost['facts']): readonly string[] {
  const { bridge, bridgeTrusted, guard } = facts.containerApi ?? {};
  if (bridge === undefined || guard === 'impossible') return [];
  const rule = firewalldRule(bridge.address);
  // Docker assigns its zone only while firewalld runs. A rule that was added before stays, so that the next plan is empty.
  return bridgeTrusted === true && facts.workdir.state?.rules.includes(rule) !== true ? [] : [rule];
}
