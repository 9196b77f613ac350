/** Agents of one datacenter in a plan: servers first, then clients. */
import type { DesiredNode } from '../../desired/types.js';
import { msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import type { PlanBuilder } from '../builder.js';
import type { Facts, ReachableFacts } from '../facts.js';
import { unreachableHost } from '../host/issues.js';
import { type NodeOptions, planNode } from '../host/node.js';
import { type Datacenter, type NodeWork, responds } from '../host/work.js';
import { isLarge, isSampled } from '../scale.js';
import { addClientRestarts } from '../security/certificates.js';
import { addJoinOfClients } from './address-checks.js';
import { followsServers } from './autopilot.js';
import { leadershipOf } from './leadership.js';
import { addNetworkChecks } from './network-checks.js';
import { confirmStaleStart, refusedServers } from './rejoin-age.js';
import { type AtOnce, addReplacements } from './rolling.js';
import { addJoin, addMembers, addQuorum, addRemoval, addStarts } from './steps.js';
import { lateServersIn } from './tunnel-moves.js';

function reachable(
  nodes: readonly DesiredNode[],
  facts: Facts,
  builder: PlanBuilder,
): [DesiredNode, ReachableFacts][] {
  return nodes.flatMap((node): [DesiredNode, ReachableFacts][] => {
    const found = facts[node.host];
    if (found?.reachable === true) return [[node, found]];
    if (found?.skipped !== true) builder.issue(unreachableHost(node.host, found));
    return [];
  });
}

/** A reset needs only a leader. Waiting for an unreachable server would leave the other hosts with revoked tokens. */
const onlyResetsTokens = (
  works: readonly NodeWork[],
  { secrets, rollOut }: Pick<NodeOptions, 'secrets' | 'rollOut'>,
): boolean =>
  secrets?.asked === 'reset-acl' &&
  rollOut.change !== 'roll-out' &&
  rollOut.change !== 'rotation' &&
  works.every(({ need }) => need !== 'replace') &&
  works.some(({ facts }) => (facts.agent ?? facts.raftStatus)?.leader);

/** Adds the steps that each host of a datacenter can run before its agent's turn. */
export function prepareDatacenter(
  name: string,
  nodes: readonly DesiredNode[],
  facts: Facts,
  options: Omit<NodeOptions, 'leadership' | 'follows' | 'refused'> & { readonly lostData: boolean },
  topology: Topology,
  builder: PlanBuilder,
): Datacenter {
  const leadership = leadershipOf(nodes, facts);
  const follows = followsServers(nodes, facts, options.minQuorum);
  const refused = refusedServers(nodes, facts, topology.serverRejoinAgeMax);
  confirmStaleStart(builder, name, refused);
  const works = reachable(nodes, facts, builder).flatMap(([node, found]) => {
    const work = planNode(node, found, facts, { ...options, follows, refused, leadership }, builder);
    if (work === null) return [];
    const retired = options.membership.retired.get(node.node);
    if (retired !== undefined)
      addRemoval(builder.lane(node), retired, {
        risk: 'low',
        note: msg`Its agent left the cluster for a move that the document takes back. A new container replaces it.`,
      });
    return [work];
  });
  const away = nodes
    .filter(({ role, host }) => role === 'server' && facts[host]?.reachable !== true)
    .map((node) => ({ node }));
  // The clients' certificates come from the Connect CA, which is part of the servers' data.
  const hasNewCa = topology.secure.tls && options.lostData;
  const outage = hasNewCa || works.some(({ certificates }) => certificates?.repaired !== undefined);
  const revivesServers =
    leadership === 'leaderless' &&
    works.some((work) => isServer(work) && (work.need === 'start' || refused.nodes.has(work.node.node)));
  // A client that has started without servers answers nothing until it has a certificate.
  const mayAwaitCertificate = (work: NodeWork): boolean =>
    topology.secure.tls && revivesServers && !responds(work);
  return {
    name,
    leadership,
    works: works.map((work) => (outage || mayAwaitCertificate(work) ? withRestart(work) : work)),
    away: onlyResetsTokens(works, options) ? [] : away,
    large: isLarge(topology),
    checks: isSampled(topology) ? 'changed' : 'all',
  };
}

/** Marks a running client that has lost its servers. */
function withRestart(work: NodeWork): NodeWork {
  const { node, need, facts, certificates } = work;
  const lost =
    node.role === 'client' && (need === 'none' || need === 'later') && (facts.agent?.leader ?? '') === '';
  return lost && certificates === undefined ? { ...work, certificates: { restart: 'unless-back' } } : work;
}

const isServer = ({ node }: NodeWork): boolean => node.role === 'server';
const isClient = (work: NodeWork): boolean => !isServer(work);

/** Result of planning the servers of a datacenter. */
export interface PlannedServers {
  /** The step that verifies their quorum; empty if nothing can be done in the datacenter. */
  readonly proven: readonly string[];
  /** Whether any agent is started or recreated. */
  readonly begins: boolean;
  /** Whether servers are recreated. */
  readonly changed: boolean;
}

/**
 * Adds the starts and recreations of a datacenter's servers, and the check of their quorum.
 * @param together its clients start with them, as in a new datacenter
 * @param turn steps of the previous datacenters: running agents are stopped only after them
 * @param tokenless agents that get their tokens later; a client among them restarts only then
 */
export function addServers(
  builder: PlanBuilder,
  { leadership, works, away, large, checks }: Datacenter,
  {
    together,
    turn,
    atOnce,
    tokenless,
  }: {
    readonly tokenless: readonly NodeWork[];
    readonly together: boolean;
    readonly turn: readonly string[];
    readonly atOnce: AtOnce;
  },
): PlannedServers {
  if (works.length === 0) return { proven: [], begins: false, changed: false };
  const servers = works.filter(isServer);
  const clients = together ? works.filter(isClient) : [];
  const begun = [...servers, ...clients];
  const late = leadership === 'led' ? lateServersIn(works) : [];
  const early = addStarts(
    builder,
    begun.filter((work) => !late.includes(work)),
    [],
    large,
  );
  const stepsOf = (starts: typeof early): string[] =>
    servers.flatMap((work) => [starts.get(work) ?? [], work.certificates?.repaired ?? []].flat());
  const before = leadership === 'led' ? [...stepsOf(early), ...turn] : [];
  const replaced = addReplacements(builder, servers, leadership, atOnce, before);
  const started = new Map([...early, ...addStarts(builder, late, replaced, large)]);
  const own = stepsOf(started);
  const others = addReplacements(builder, clients, leadership, atOnce, []);
  const ids = [...started.values(), ...replaced, ...others];
  // Many clients start over a long time, and join by themselves.
  if (large && own.length > 0) addJoin(builder, servers, leadership === 'new' ? [...own, ...replaced] : own);
  else if (!large && started.size > 0)
    addJoin(builder, begun, leadership === 'new' ? ids : [...started.values()]);
  const rejoined = addJoinOfClients(builder, works, replaced);
  const quorum = addQuorum(builder, [...servers, ...away], [...own, ...replaced, ...rejoined]);
  addClientRestarts(
    builder,
    works.filter((work) => work.certificates?.restart && !tokenless.includes(work)),
    [quorum],
  );
  const waited = clients.filter((work) => started.has(work) || work.need === 'replace');
  addMembers(builder, works, waited, [quorum, ...ids]);
  if (ids.length > 0) addNetworkChecks(builder, begun, ids, checks);
  return { proven: [quorum], begins: ids.length > 0, changed: replaced.length > 0 };
}

/**
 * Adds the starts and recreations of a datacenter's clients, after its servers.
 * @param needs steps that must succeed before any of them starts, such as those that create tokens
 * @param turn steps that must succeed before a running client is stopped
 * @returns IDs of the recreations: later steps wait for these, but not for a client that does not start
 */
export function addClients(
  builder: PlanBuilder,
  { leadership, works, large, checks }: Datacenter,
  servers: PlannedServers,
  {
    needs,
    turn,
    atOnce,
  }: {
    readonly needs: readonly string[];
    readonly turn: readonly string[];
    readonly atOnce: AtOnce;
  },
): readonly string[] {
  const clients = works.filter(isClient);
  const isNew = ({ need }: NodeWork): boolean => need === 'run';
  // A new client has the new image, and must not be newer than its servers.
  const behind = servers.changed ? servers.proven : [];
  const started = new Map([
    ...addStarts(
      builder,
      clients.filter((work) => !isNew(work)),
      needs,
      large,
    ),
    ...addStarts(builder, clients.filter(isNew), [...needs, ...behind], large),
  ]);
  const replaced = addReplacements(builder, clients, leadership, atOnce, [
    ...needs,
    ...servers.proven,
    ...turn,
  ]);
  const ids = [...started.values(), ...replaced];
  if (ids.length === 0) return [];
  const begun = clients.filter((work) => started.has(work) || work.need === 'replace');
  addMembers(builder, works, begun, [...servers.proven, ...ids]);
  addNetworkChecks(builder, works, ids, checks);
  return replaced;
}
