/** Builds the live state from the observations. Pure. */
import { groupBy } from '../group-by.js';
import { addressOf, quorumOf } from '../values/index.js';
import { lanRtt, wanRtt } from './coordinates.js';
import { isMaintenanceCheck, maintenanceOf } from './maintenance.js';
import { mergedLeader, mergedMembers, mergedRaft, reuse, rivalLeaders } from './merge.js';
import type {
  ObservedCheck,
  ObservedCluster,
  ObservedDatacenter,
  ObservedMember,
  ObservedRaft,
  ObservedRaftServer,
  PlannedCluster,
  PlannedNode,
} from './observations.js';
import { problemsOf } from './problems.js';
import { placeOf, serverAt } from './server-place.js';
import type {
  LiveCheck,
  LiveDatacenter,
  LiveNode,
  LiveRaftServer,
  LiveService,
  LiveState,
  LiveStatus,
  LiveWanLink,
} from './types.js';

export const byName = (a: { readonly name: string }, b: { readonly name: string }): number =>
  a.name < b.name ? -1 : a.name > b.name ? 1 : 0;

const toCheck = ({ id, name, status, output }: ObservedCheck): LiveCheck => ({ id, name, status, output });

function statusOf(
  member: ObservedMember | undefined,
  members: readonly ObservedMember[] | null,
  answering: boolean | null,
): LiveStatus {
  // Consul's member status takes precedence; our own connection counts only for nodes that Consul does not know.
  if (member !== undefined) return member.status;
  if (answering === false) return 'unreachable';
  return members === null ? 'none' : 'missing';
}

interface DatacenterContext {
  readonly seen: ObservedDatacenter;
  readonly members: readonly ObservedMember[] | null;
  readonly byName: ReadonlyMap<string, ObservedMember>;
  readonly raft: ObservedRaft | null;
  readonly leader: string | null;
  readonly rivals: readonly string[];
  readonly checks: ReadonlyMap<string, readonly ObservedCheck[]>;
  readonly containers: ObservedCluster['containers'];
  readonly noVolume: ObservedCluster['noVolume'];
}

function voterOf(name: string, place: string, role: string, raft: ObservedRaft | null): boolean | null {
  if (role !== 'server') return false;
  if (raft === null) return null;
  // Consul names a failed server '(unknown)' in the Raft configuration, so it is matched by address.
  return raft.servers.some(
    (server) => server.voter && (server.node === name || serverAt(server.address) === place),
  );
}

/** Summarizes the checks of a node and of its services. */
export function checksOfNode(
  checks: readonly ObservedCheck[],
): Pick<LiveNode, 'checks' | 'nodeChecks' | 'maintenance'> {
  const count = (status: string): number =>
    checks.filter((check) => check.status === status && !isMaintenanceCheck(check.id)).length;
  const own = checks.filter((check) => check.serviceId === '').map(toCheck);
  const maintenance = maintenanceOf(own);
  return {
    checks: { passing: count('passing'), warning: count('warning'), critical: count('critical') },
    nodeChecks: own,
    ...(maintenance === undefined ? {} : { maintenance }),
  };
}

function toNode(
  planned: PlannedNode | null,
  member: ObservedMember | undefined,
  context: DatacenterContext,
): LiveNode {
  const name = planned?.name ?? member?.name ?? '';
  const role = planned?.role ?? (member?.server === true ? 'server' : 'client');
  const address = (member?.address ?? '') || (planned?.address ?? '');
  const view = context.seen.servers.find((entry) => entry.node === name);
  const silent = context.seen.silentClients?.includes(name) === true;
  const answering = view?.answering ?? (silent ? false : null);
  return {
    name,
    role,
    address,
    status: statusOf(member, context.members, answering),
    voter:
      context.rivals.includes(name) || voterOf(name, placeOf({ ...member, address }), role, context.raft),
    leader: context.leader === name || context.rivals.includes(name),
    version: member?.version ?? '',
    container: planned === null ? null : (context.containers[name] ?? null),
    inTopology: planned !== null,
    ...(context.containers[name] === 'missing' && context.noVolume?.[name]
      ? { noVolume: true as const }
      : {}),
    reachable: answering,
    ...checksOfNode(context.checks.get(name) ?? []),
    ...(view?.stats == null || answering !== true ? {} : { raft: view.stats }),
    ...(view?.security == null || answering !== true ? {} : { security: view.security }),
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

function staleSince(seen: ObservedDatacenter, startedAt: number): string | null {
  if (seen.servers.some((view) => view.answering === true)) return null;
  const last = Math.max(...seen.servers.map((view) => view.answeredAt ?? startedAt), startedAt);
  return new Date(last).toISOString();
}

function toDatacenter(
  nodes: readonly PlannedNode[],
  seen: ObservedDatacenter,
  cluster: ObservedCluster,
  previous: LiveDatacenter | undefined,
): LiveDatacenter {
  const members = mergedMembers(seen);
  const planned = new Map(nodes.map((node) => [node.name, node]));
  const known = new Map((members ?? []).map((member) => [member.name, member]));
  const addressFor = (node: string): string | undefined => {
    const found = known.get(node) ?? planned.get(node);
    return found === undefined ? undefined : placeOf(found);
  };
  const address = mergedLeader(seen.servers, addressFor);
  const resolve = (address: string): string => nameOf(address, nodes, members ?? []);
  // While no server answers, the last known leader stays, marked as stale.
  const named = address === null ? (previous?.leader ?? null) : address === '' ? null : resolve(address);
  const rivals = rivalLeaders(seen.servers, addressFor);
  // In a split brain, keep the previous leader: the second one has not replaced it.
  const leader = rivals.find((node) => node === previous?.leader) ?? named;
  const raft =
    seen.servers.find(({ node }) => node === leader && rivals.includes(node))?.raft ?? mergedRaft(seen);
  const context: DatacenterContext = {
    rivals,
    seen,
    members,
    byName: known,
    raft,
    leader,
    checks: groupBy(seen.checks, (check) => check.node),
    containers: cluster.containers,
    noVolume: cluster.noVolume,
  };
  const others = (members ?? []).filter((member) => !planned.has(member.name));
  const all = [
    ...nodes.map((node) => toNode(node, known.get(node.name), context)),
    ...others.map((member) => toNode(null, member, context)).sort(byName),
  ];
  const voters = all.filter(
    ({ name, address, role }) => voterOf(name, addressFor(name) ?? address, role, raft) === true,
  );
  const isServer = (name: string): boolean =>
    all.some((node) => node.name === name && node.role === 'server');
  const count = raft?.servers.filter((server) => server.voter).length ?? 0;
  return {
    name: seen.name,
    leader,
    lastLeader: leader ?? previous?.lastLeader ?? null,
    staleSince: staleSince(seen, cluster.startedAt),
    nodes: all,
    rtt: lanRtt(
      (seen.coordinates ?? []).filter((entry) => all.some((node) => node.name === entry.node)),
      isServer,
    ),
    quorum: raft === null ? null : quorumOf(count, voters.filter((node) => node.status === 'alive').length),
    raft: raftServers(raft, leader, (server) => raftName(server, nodes, members ?? [])),
  };
}

/** Returns services with their instances, and each instance with its checks. */
export function servicesOf(seen: Pick<ObservedDatacenter, 'name' | 'instances' | 'checks'>): LiveService[] {
  const checks = groupBy(
    seen.checks.filter((check) => check.serviceId !== '' || check.status !== 'passing'),
    (check) => JSON.stringify([check.node, check.serviceId]),
  );
  return [...groupBy(seen.instances ?? [], (instance) => instance.service)]
    .map(([name, instances]) => ({
      datacenter: seen.name,
      name,
      instances: instances.map(({ node, id, address, port, ports, tags }) => {
        const own = (checks.get(JSON.stringify([node, id])) ?? []).map(toCheck);
        const failingNodeChecks = checks.get(JSON.stringify([node, '']))?.map(toCheck);
        const maintenance = maintenanceOf(own);
        return {
          node,
          id,
          address,
          port,
          ...(ports === undefined ? {} : { ports }),
          tags,
          checks: own,
          ...(failingNodeChecks === undefined ? {} : { failingNodeChecks }),
          ...(maintenance === undefined ? {} : { maintenance }),
        };
      }),
    }))
    .sort(byName);
}

function wanLinks(planned: PlannedCluster, seen: ObservedCluster): LiveWanLink[] {
  const names = planned.datacenters.map((entry) => entry.name);
  const of = (name: string) =>
    seen.wan
      .filter((entry) => entry.datacenter === name)
      .flatMap((entry) => entry.coordinates.map((item) => item.coordinate));
  return names.flatMap((a, index) =>
    names
      .slice(index + 1)
      .map((b): LiveWanLink => ({ a, b, state: wanState(seen, a, b), ms: wanRtt(of(a), of(b)) })),
  );
}

function wanState({ wanViews, datacenters }: ObservedCluster, a: string, b: string): LiveWanLink['state'] {
  const oneWay = (from: string, to: string): boolean | null => {
    // Members reported by a datacenter that no longer answers are outdated.
    const answers = datacenters.some((entry) => entry.name === from && entry.readingFrom !== null);
    const members = wanViews.find((view) => view.from === from)?.members;
    if (!answers || members === undefined) return null;
    const there = members.filter((member) => member.datacenter === to);
    return there.some((member) => member.alive);
  };
  const ways = [oneWay(a, b), oneWay(b, a)];
  if (ways.includes(false)) return 'cut';
  return ways.includes(true) ? 'connected' : null;
}

/**
 * Returns the live state of the cluster. Unchanged parts are taken from `previous`, with the same identity.
 * @param now milliseconds since the epoch
 */
export function buildLiveState(
  planned: PlannedCluster,
  seen: ObservedCluster,
  previous: LiveState | null,
  now: number,
): LiveState {
  const datacenters = planned.datacenters.flatMap(({ name, nodes }) => {
    const datacenter = seen.datacenters.find((entry) => entry.name === name);
    const before = previous?.datacenters.find((entry) => entry.name === name);
    return datacenter === undefined ? [] : [toDatacenter(nodes, datacenter, seen, before)];
  });
  const stale = datacenters.map((entry) => entry.staleSince).filter((since) => since !== null);
  const readingFrom = Object.fromEntries(
    seen.datacenters.flatMap((entry) =>
      entry.readingFrom === null ? [] : [[entry.name, entry.readingFrom]],
    ),
  );
  const services = seen.datacenters.flatMap(servicesOf);
  const wan = wanLinks(planned, seen);
  const liveState: LiveState = {
    cluster: planned.name,
    asOf: new Date(now).toISOString(),
    staleSince:
      stale.length === datacenters.length && stale.length > 0 ? ([...stale].sort().at(-1) ?? null) : null,
    readingFrom,
    datacenters,
    wan,
    services,
    problems: problemsOf(datacenters, wan, seen, planned),
  };
  return previous === null ? liveState : reuse(previous, liveState);
}

/** Returns whether anything changed except the timestamp and the Raft statistics. */
export function hasChanged(before: LiveState | null, after: LiveState): boolean {
  if (before === null) return true;
  const plain = (liveState: LiveState): unknown => ({
    ...liveState,
    asOf: '',
    datacenters: liveState.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map(({ raft: _raft, ...node }) => node),
    })),
  });
  const old = plain(before);
  return reuse(old, plain(after)) !== old;
}
