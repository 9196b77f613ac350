/** The state of a plan before its first phase. */

import { placedHosts } from '../topology/create.js';
import type { Topology } from '../topology/types.js';
import { NOTHING } from './builder.js';
import { membershipOf } from './cluster/former-nodes.js';
import { withoutReturnedAgents } from './cluster/gone.js';
import { withJoiningServers } from './cluster/migration.js';
import { desiredOn } from './discovered.js';
import type { Draft } from './draft.js';
import type { Facts } from './facts.js';
import { withExportedScript } from './host/earlier-script.js';
import { hasNoData, lostDatacenters } from './lost-data/facts.js';
import type { PlanOptions } from './options.js';
import { withCaProgress } from './security/ca-progress.js';
import { mustKeepGossipKeys } from './security/kept-gossip-keys.js';
import { rollOutOf } from './security/stages.js';

/**
 * Returns the draft that the first phase starts from.
 * @returns a draft without steps and issues
 */
export function draftOf(topology: Topology, observed: Facts, options: PlanOptions = {}): Draft {
  const placed = placedHosts(topology);
  const facts = withoutReturnedAgents(topology, observed, placed);
  const desired = withJoiningServers(desiredOn(topology, facts), facts).map((node) =>
    withExportedScript(node, facts),
  );
  const { nodes, ca } = withCaProgress(desired, facts, options.secrets);
  const rotate = options.secrets?.rotate === true && !mustKeepGossipKeys(facts, options.secrets);
  const rollOut = rollOutOf(nodes, facts, rotate, options.secrets?.digest);
  const lost = lostDatacenters(topology, observed, options.known);
  const startsEmpty = (name: string): boolean =>
    hasNoData(topology, observed, name) ||
    (options.startEmpty?.includes(name) === true && lost.some(({ datacenter }) => datacenter === name));
  return {
    topology,
    facts,
    observed,
    options,
    nodes,
    rollOut,
    ...(ca && { ca }),
    membership: membershipOf(topology, nodes, facts),
    lost,
    emptied: new Set(topology.datacenters.map(({ name }) => name).filter(startsEmpty)),
    datacenters: [],
    saved: [],
    ordered: { proven: [], ended: [], given: undefined },
    ...NOTHING,
  };
}
