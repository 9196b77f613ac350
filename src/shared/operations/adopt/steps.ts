/** Steps and checks that an adoption shares with its reversal. */
import { primaryDatacenter } from '../../desired/index.js';
import type { DesiredNode } from '../../desired/types.js';
import type { AdoptedHost, Origin } from '../../plan/adopted/types.js';
import type { PlanBuilder } from '../../plan/builder.js';
import { agentsOf } from '../../plan/cluster/migration.js';
import type { Facts, ReachableFacts } from '../../plan/facts.js';
import type { PlanOptions } from '../../plan/options.js';
import { snapshotWords } from '../../plan/snapshot-words.js';
import type { PlanIssue, RecordedState } from '../../plan/types.js';
import { type Message, msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { addressOf, sameAddress } from '../../values/index.js';

export interface AdoptionOptions extends PlanOptions {
  /** By host name. */
  readonly hosts: Readonly<Record<string, AdoptedHost>>;
  /** Found while inspecting the old agents. */
  readonly issues: readonly PlanIssue[];
  /** For an undo: names of the stored tokens that the old agents' configurations contain; absent if one could not be read. */
  readonly tokensInOldFiles?: readonly string[] | undefined;
  /** The CA was replaced since the adoption. */
  readonly caReplaced?: boolean | undefined;
}

/** Returns the name of an old container while the new one has its own. */
export const retiredName = (name: string): string => `${name}-before-adoption`;

/** The drop-in that makes an old unit a stand-in for the container. */
export const DROP_IN_NAME = 'zz-raftyard-adopted.conf';

export const dropInPath = (unit: string): string => `/etc/systemd/system/${unit}.d/${DROP_IN_NAME}`;

export function originText(origin: Origin): Message {
  if (origin.form === 'container') return msg`the container ${origin.name}`;
  return origin.form === 'unit' ? msg`the systemd unit ${origin.unit}` : msg`a process without a unit`;
}

/** Returns whether a run ended while it replaced this agent, which may therefore be down. */
export const isInterrupted = ({ stage }: AdoptedHost): boolean => stage === 'original' || stage === 'copied';

export const IN_TURN = msg`One agent at a time: clients first, the leader last. A server is stopped only if the others are healthy, up to date and have quorum without it.`;

/** Returns a host's state as a step records it, without the marks of a running adoption. */
export function stateOn({ workdir }: ReachableFacts): RecordedState | undefined {
  if (workdir.state === undefined) return undefined;
  const {
    since: _since,
    updated: _updated,
    lastPlan: _plan,
    adopting: _adopting,
    returning: _returning,
    adopted: _adopted,
    ...state
  } = workdir.state;
  return state;
}

export interface Cluster {
  readonly topology: Topology;
  readonly nodes: readonly DesiredNode[];
  readonly facts: Facts;
}

function addSnapshots(
  builder: PlanBuilder,
  { topology, nodes }: Cluster,
  needs: readonly string[],
): string[] {
  const serverOf = (name: string) =>
    nodes
      .filter(({ role, datacenter }) => role === 'server' && datacenter === name)
      .map(({ node, host, datacenter, container }) => ({
        node,
        host,
        datacenter,
        container: container.name,
      }))[0];
  const { image, secure } = topology;
  const primary = primaryDatacenter(topology);
  return topology.datacenters.flatMap(({ name }) => {
    const server = serverOf(name);
    if (server === undefined) return [];
    const through = secure.acl && name !== primary ? serverOf(primary) : undefined;
    const source = { server, ...(through && { through }), stale: false, diverged: false };
    return builder.add(
      (through ?? server).host,
      { kind: 'snapshot', datacenter: name, image, acl: secure.acl, source },
      { ...snapshotWords(name), before: msg`checked with Consul`, needs },
    );
  });
}

/**
 * Adds one step for each agent, each after the previous one. Agents that may be down come first, since the snapshots and the gate need them;
 * then the snapshots, the clients, the followers and the leaders.
 * @returns the last steps
 */
export function addInTurn<Turn extends { readonly node: DesiredNode; readonly mayBeDown: boolean }>(
  builder: PlanBuilder,
  cluster: Cluster,
  turns: readonly Turn[],
  { snapshot, add }: { snapshot: boolean; add: (turn: Turn, needs: readonly string[]) => string },
): readonly string[] {
  const leaders = agentsOf(cluster.facts).map(({ leader }) => addressOf(leader));
  const rank = ({ node }: Turn): number =>
    node.role === 'client' ? 0 : leaders.some((address) => sameAddress(address, node.advertise)) ? 2 : 1;
  const prepared = builder.steps.map(({ id }) => id);
  // Together: each may need the others for a quorum.
  const down = turns.filter(({ mayBeDown }) => mayBeDown).map((turn) => add(turn, prepared));
  const running = turns.filter(({ mayBeDown }) => !mayBeDown).toSorted((a, b) => rank(a) - rank(b));
  let last = down.length > 0 ? down : prepared;
  const saved = snapshot && running.length > 0 ? addSnapshots(builder, cluster, last) : [];
  if (saved.length > 0) last = saved;
  for (const turn of running) last = [add(turn, last)];
  return last;
}

/** Returns a blocker for each node whose host cannot be reached: the document changes for all nodes at once. */
export const unreachableBlockers = ({ nodes, facts }: Cluster): PlanIssue[] =>
  nodes.flatMap(({ host }): PlanIssue[] => {
    const found = facts[host];
    if (found?.reachable !== false) return [];
    return [
      {
        severity: 'blocker',
        code: 'adoption-not-ready',
        host,
        message: msg`${host} is unreachable: ${found.error.message}; nothing is changed there`,
        hint: msg`Get the agent running again, or remove its node from the document; then plan again. \`raftyard doctor\` shows why an agent is down.`,
      },
    ];
  });
