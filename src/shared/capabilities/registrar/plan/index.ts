/** The registrar in planning. */

import { hasAddress } from '../../../plan/cluster/addresses.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import type { Topology } from '../../../topology/types.js';
import { defined } from '../../../values/defined.js';
import { ipFamily, isGuestInterface, isLoopback } from '../../../values/index.js';
import type { PlanPart } from '../../contract/plan.js';
import { addEarlyRegistrars, addRegistrars } from './phase.js';
import { addRegistrarRemoval } from './removal.js';
import { withDefaultRegistrarImage, withPresentRegistrar } from './twin.js';

/**
 * Returns the address from which a host behind NAT reaches the others. Checks connect there, because the guard's route for the advertise
 * address may be missing, and does not lead to a program that listens only on this one.
 */
function localAddressOf({ hosts }: Topology, facts: ReachableFacts): string | undefined {
  const advertise = hosts.find(({ name }) => name === facts.host)?.advertise ?? '';
  if (isLoopback(advertise) || hasAddress(facts, advertise)) return undefined;
  const own = facts.addresses.flatMap(({ address, interface: name }) =>
    ipFamily(address) === ipFamily(advertise) && !isGuestInterface(name) ? address : [],
  );
  const sources = new Set(Object.values(facts.sourceTowards));
  return own.find((address) => sources.has(address)) ?? own[0];
}

export const registrarPlan: PlanPart = {
  discover: (topology, facts) =>
    topology.registerContainers ? defined({ localAddress: localAddressOf(topology, facts) }) : {},
  hostChecks: null,
  hostIssues: null,
  foreignFiles: null,
  firewallRules: null,
  hostState: null,
  prepareHost: null,
  admitAddresses: null,
  beforeAgents: addEarlyRegistrars,
  phase: (builder, draft, tokens) => {
    // Without a leader, the registrars stay as they are.
    if (tokens !== null) addRegistrars(builder, draft, tokens.make);
  },
  purposes: null,
  overlappingTokens: null,
  beforeNodeLeaves: (lane, facts, { keepData, needs }) => {
    // Its services are deregistered while the agent still answers: kept data would bring them back.
    if (keepData) addRegistrarRemoval(lane, facts, 'kept', needs);
  },
  beforeDestroy: (builder, hosts, keepData) =>
    // Data that is kept must not list the registrars' services.
    keepData
      ? hosts.flatMap(({ node, facts }) => addRegistrarRemoval(builder.lane(node), facts, 'kept'))
      : [],
  removeContainers: (lane, facts, { keepData, needs }) =>
    addRegistrarRemoval(lane, facts, keepData ? 'kept' : 'deleted', needs),
  removeFromHost: null,
  forTwin: withDefaultRegistrarImage,
  twinBefore: withPresentRegistrar,
  onTwinHosts: null,
};
