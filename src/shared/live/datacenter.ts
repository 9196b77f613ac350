/** Builds the live state of one datacenter from the evidence. Pure. */
import { deepEqual } from 'fast-equals';
import { groupBy } from '../group-by.js';
import { oncePer } from '../memo.js';
import { visibleIn } from '../reading.js';
import { atOnce, mapSteps, type Steps } from '../steps.js';
import { isClaimId } from '../values/claims.js';
import { addressOf, quorumOf } from '../values/index.js';
import { lanRtt } from './coordinates.js';
import {
  answers,
  type DatacenterEvidence,
  type Evidence,
  failureOf,
  isPending,
  lastKnown,
  PENDING,
  type PlannedNode,
} from './evidence.js';
import { isMaintenanceCheck, maintenanceOf } from './maintenance.js';
import { leaderIn, mergedLeader, mergedMembers, mergedRaft, rivalLeaders } from './merge.js';
import type {
  ObservedCheck,
  ObservedInstance,
  ObservedMember,
  ObservedRaft,
  ObservedRaftServer,
} from './observations.js';
import { isWorkingVoter } from './quorum.js';
import { placeOf, serverAt } from './server-place.js';
import { membersOf } from './sight.js';
import type {
  LiveCheck,
  LiveDatacenter,
  LiveNode,
  LiveRaftServer,
  LiveService,
  LiveServiceInstance,
} from './types.js';

const byName = (a: { readonly name: string }, b: { readonly name: string }): number =>
  a.name < b.name ? -1 : a.name > b.name ? 1 : 0;

const toCheck = ({ id, name, status, output, hasChanged }: ObservedCheck): LiveCheck =>
  hasChanged ? { id, name, status, output, hasChanged } : { id, name, status, output };

const checksByNode = oncePer((checks: readonly ObservedCheck[]) => groupBy(checks, ({ node }) => node));

function voterOf(name: string, place: string, role: string, raft: ObservedRaft | null): boolean | null {
  if (role !== 'server') return false;
  if (raft === null) return null;
  // Consul names a failed server '(unknown)' in the Raft configuration, so it is matched by address.
  return raft.servers.some(
    (server) => server.voter && (server.node === name || serverAt(server.address) === place),
  );
}

/** Summarizes the checks of a node and of its services. */
function checksOfNode(
  checks: readonly ObservedCheck[],
): Pick<LiveNode, 'checks' | 'nodeChecks' | 'maintenance'> {
  const counts = { passing: 0, warning: 0, critical: 0 };
  for (const { id, serviceId, status } of checks)
    if (!isMaintenanceCheck(id) && !isClaimId(serviceId)) counts[status] += 1;
  const own = checks.filter((check) => check.serviceId === '').map(toCheck);
  const maintenance = maintenanceOf(own);
  return {
    checks: counts,
    nodeChecks: own,
    ...(maintenance === undefined ? {} : { maintenance }),
  };
}

function nameOf(address: string, nodes: readonly PlannedNode[], members: readonly ObservedMember[]): string {
  const here = members
    .filter((member) => placeOf(member) === address)
    .sort((a, b) => Number(b.server) - Number(a.server));
  const [only, ...others] = nodes.filter((node) => node.address === addressOf(address));
  return (
    (here.find((member) => member.status === 'alive') ?? here[0])?.name ??
    (others.length === 0 ? only?.name : undefined) ??
    address
  );
}

/** Returns the name of a Raft server. Consul takes it from any member with that address, also from one that left long ago. */
function raftName(
  { node, address }: ObservedRaftServer,
  nodes: readonly PlannedNode[],
  members: readonly ObservedMember[],
): string {
  const place = serverAt(address);
  const present = members.filter(
    (member) => placeOf(member) === place && member.server && member.status !== 'left',
  );
  if (present.some(({ name }) => name === node)) return node;
  return (
    present[0]?.name ??
    nodes.find((planned) => planned.address === place && planned.role === 'server')?.name ??
    (node === '' || node === '(unknown)' ? nameOf(place, nodes, members) : node)
  );
}

function raftServers(
  raft: ObservedRaft | null,
  leader: string | null,
  nameFor: (server: ObservedRaftServer) => string,
): LiveRaftServer[] | null {
  if (raft === null) return null;
  return raft.servers
    .map((server): LiveRaftServer => {
      const node = nameFor(server);
      // The leader is polled more often than the Raft configuration, which may be outdated.
      return { ...server, node, leader: node === leader };
    })
    .sort((a, b) => (a.node < b.node ? -1 : a.node > b.node ? 1 : 0));
}

function staleSince({ servers }: DatacenterEvidence, startedAt: number): string | null {
  if (servers.some(answers)) return null;
  return new Date(Math.max(startedAt, ...servers.map((view) => view.answeredAt ?? 0))).toISOString();
}

export function* datacenterSteps(
  seen: DatacenterEvidence,
  evidence: Evidence,
  previous: LiveDatacenter | undefined,
): Steps<LiveDatacenter> {
  const nodes = seen.planned ?? [];
  const members = mergedMembers(seen) ?? [];
  const planned = new Map(nodes.map((node) => [node.name, node]));
  const known = new Map(members.map((member) => [member.name, member]));
  const addressFor = (node: string): string | undefined => {
    const found = known.get(node) ?? planned.get(node);
    return found === undefined ? undefined : placeOf(found);
  };
  const rivals = rivalLeaders(seen, members, addressFor);
  const at = mergedLeader(seen.servers, addressFor);
  // While no server answers, the last known leader stays, marked as stale.
  const named = at === null ? (previous?.leader ?? null) : at === '' ? null : nameOf(at, nodes, members);
  // In a split brain, keep the previous leader: the second one has not replaced it.
  const leader = rivals.find((node) => node === previous?.leader) ?? named;
  const ofRival = seen.servers.find(({ node }) => node === leader && rivals.includes(node));
  const raft = lastKnown(ofRival?.raft ?? PENDING) ?? mergedRaft(seen);
  yield;
  const checks = checksByNode(lastKnown(seen.checks) ?? []);
  const hosts = new Map(evidence.hosts.map((host) => [host.name, host]));
  const silent = new Set(evidence.survey.agents.flatMap((agent) => (agent.silent ? agent.node : [])));
  const isListed = membersOf(seen).state === 'complete';
  const lagging = visibleIn(seen.autopilot);

  const toNode = (name: string): LiveNode => {
    const [node, member] = [planned.get(name), known.get(name)];
    const role = node?.role ?? (member?.server === true ? 'server' : 'client');
    const address = (member?.address ?? '') || (node?.address ?? '');
    const place = placeOf({ ...member, address });
    const view = seen.servers.find((entry) => entry.node === name && !isPending(entry.leader));
    const reachable =
      view === undefined ? (member === undefined && silent.has(name) ? false : null) : answers(view);
    const host = hosts.get(node?.host ?? '');
    const { state: container = null, noVolume } = visibleIn(host?.container ?? PENDING) ?? {};
    const { stats, security } = (reachable && lastKnown(view?.self ?? PENDING)) || {};
    // Consul's member status takes precedence; our own connection counts only for nodes that Consul does not know.
    const status = member?.status ?? (reachable === false ? 'unreachable' : isListed ? 'missing' : 'none');
    // Under a leader, a server whose host only this computer cannot reach is judged by Consul.
    const isSilent =
      reachable === false && (leader === null || failureOf(host?.login ?? PENDING) === undefined);
    const voter = rivals.includes(name) || voterOf(name, place, role, raft);
    const works = isWorkingVoter({
      down: isSilent || (container ?? 'running') !== 'running',
      followsLeader: leader !== null && reachable && view !== undefined ? leaderIn(view) !== '' : undefined,
      caughtUp: leader === null ? undefined : lagging?.every((one) => serverAt(one.address) !== place),
      leads: leader === name,
    });
    return {
      name,
      role,
      address,
      status,
      voter,
      ...(voter !== false && status === 'alive' && !works ? { notWorking: true } : {}),
      leader: leader === name || rivals.includes(name),
      version: member?.version ?? '',
      container,
      inTopology: node !== undefined || seen.planned === null || evidence.hasMoreNodes === true,
      ...(noVolume ? { noVolume } : {}),
      reachable,
      ...checksOfNode(checks.get(name) ?? []),
      ...(stats === undefined ? {} : { raft: stats }),
      ...(security == null ? {} : { security }),
    };
  };

  const others = members
    .filter(({ name }) => !planned.has(name))
    .sort((a, b) => Number(b.server) - Number(a.server));
  const all = new Map(yield* mapSteps([...nodes, ...others], ({ name }) => [name, toNode(name)] as const));
  const servers = raftServers(raft, leader, (server) => raftName(server, nodes, members));
  const voters = (servers ?? []).filter(({ voter }) => voter).map(({ node }) => all.get(node));
  // A voter that ACLs hide is not dead.
  const isCounted = servers !== null && (isListed || !voters.includes(undefined));
  return {
    name: seen.name,
    leader,
    lastLeader: leader ?? previous?.lastLeader ?? null,
    staleSince: staleSince(seen, evidence.startedAt),
    nodes: [...all.values()],
    rtt: lanRtt(
      (lastKnown(seen.coordinates) ?? []).filter(({ node }) => all.has(node)),
      (node) => all.get(node)?.role === 'server',
    ),
    quorum: isCounted ? quorumOf(voters.length, new Set(voters.filter(isWorking)).size) : null,
    raft: servers,
  };
}

/** Returns whether a voter counts. If the members cannot be read, its own answer shows that it runs. */
export const isWorking = (node: LiveNode | undefined): boolean =>
  node?.status === 'alive' ? !node.notWorking : node?.status === 'none' && node.reachable === true;

/** The last result for each instance. One changed check must not cause all instances to be built and compared again. */
const BUILT = new WeakMap<
  ObservedInstance,
  {
    readonly own: readonly ObservedCheck[];
    readonly failing: readonly ObservedCheck[];
    readonly instance: LiveServiceInstance;
  }
>();

/** @param failing the checks of its node that do not pass */
function instanceOf(
  { node, id, address, port, ports, tags }: ObservedInstance,
  own: readonly ObservedCheck[],
  failing: readonly ObservedCheck[],
): LiveServiceInstance {
  const checks = own.map(toCheck);
  const maintenance = maintenanceOf(checks);
  const instance = { node, id, address, port, tags, checks };
  // Spreading is several times slower, and most instances have nothing to add.
  if (ports === undefined && failing.length === 0 && maintenance === undefined) return instance;
  return {
    ...instance,
    ...(ports && { ports }),
    ...(failing.length > 0 && { failingNodeChecks: failing.map(toCheck) }),
    ...(maintenance !== undefined && { maintenance }),
  };
}

/** Returns services with their instances, and each instance with its checks. */
export const servicesOf = (...of: Parameters<typeof serviceSteps>): LiveService[] =>
  atOnce(serviceSteps(...of));

/** The steps of {@link servicesOf}. */
export function* serviceSteps(
  datacenter: string,
  registered: readonly ObservedInstance[],
  all: readonly ObservedCheck[],
): Steps<LiveService[]> {
  const byInstance = new Map(
    yield* mapSteps(
      [...checksByNode(all)],
      ([node, checks]) => [node, groupBy(checks, (check) => check.serviceId)] as const,
    ),
  );
  const toInstance = (observed: ObservedInstance): LiveServiceInstance => {
    const onNode = byInstance.get(observed.node);
    const own = onNode?.get(observed.id) ?? [];
    const failing = onNode?.get('')?.filter(({ status }) => status !== 'passing') ?? [];
    const known = BUILT.get(observed);
    if (known !== undefined && deepEqual(known.own, own) && deepEqual(known.failing, failing))
      return known.instance;
    const instance = instanceOf(observed, own, failing);
    BUILT.set(observed, { own, failing, instance });
    return instance;
  };
  const services: LiveService[] = [];
  for (const [name, instances] of groupBy(registered, (instance) => instance.service))
    services.push({ datacenter, name, instances: yield* mapSteps(instances, toInstance) });
  return services.sort(byName);
}
