/**
 * Builds the live state of a cluster that is connected by address, from the answers of one agent. Consul answers a token that lacks a
 * permission with a shorter list, not with an error, so every list that may be incomplete is a problem. Pure.
 */
import { groupBy } from '../group-by.js';
import { type Message, msg, type Text } from '../text/index.js';
import { quorumOf } from '../values/index.js';
import { BALANCED, DENIED, DENY_RULE, type Permission, UNKNOWN_PERMISSIONS } from './access.js';
import { lanRtt, wanRtt } from './coordinates.js';
import { identityProblems } from './identity.js';
import { reuse } from './merge.js';
import type { ObservedDatacenter, ObservedMember, ObservedRaft, ObservedWan } from './observations.js';
import { because, bySeverity, checkProblem, problem, unreadListings } from './problems.js';
import { byName, checksOfNode, servicesOf } from './state.js';
import type {
  ClusterIdentity,
  LiveConnection,
  LiveDatacenter,
  LiveNode,
  LiveProblem,
  LiveState,
} from './types.js';
import { oncePerVersion } from './version-warnings.js';

export interface AddressMember extends ObservedMember {
  /** `address:port` of a server: several may share an address. */
  readonly raftAddress: string;
}

export interface Failure {
  readonly message: Text;
  readonly hint?: Text | undefined;
  /** ISO 8601 */
  readonly since: string;
}

/** The last answers about a datacenter. */
export interface AddressDatacenter
  extends Pick<
    ObservedDatacenter,
    'name' | 'checks' | 'checksError' | 'instances' | 'servicesError' | 'servicesTruncated' | 'coordinates'
  > {
  readonly failure: Failure | null;
  /** null: unknown. */
  readonly permissions: readonly Permission[] | null;
  /** `address:port`; empty if there is none. */
  readonly leader: string;
  /** Why the agent could not ask a server for the leader. */
  readonly leaderError?: Text | undefined;
  readonly members: readonly AddressMember[];
  readonly raft: ObservedRaft | null;
  /** Whether ACLs removed, or may have removed, entries from each list when it was read. */
  readonly membersPartial: boolean;
  readonly checksPartial: boolean;
  readonly servicesPartial: boolean;
  /** Warnings and notes from separate requests. */
  readonly found: readonly LiveProblem[];
}

export interface AddressReading {
  readonly address: string;
  readonly identity?: ClusterIdentity | undefined;
  /** Why the address itself gives no answers. */
  readonly failure: Failure | null;
  /** null: the token may not read it. */
  readonly agent: string | null;
  /** Consecutive requests reach different agents. */
  readonly balanced: boolean;
  /** The agent's own is the first. */
  readonly datacenters: readonly AddressDatacenter[];
  readonly wan: readonly ObservedWan[];
}

const lacks = ({ permissions }: AddressDatacenter, permission: Permission): boolean =>
  permissions?.includes(permission) === false;

/** Returns the lists of a datacenter that may be incomplete. */
function hiddenIn(seen: AddressDatacenter): LiveConnection['unavailable'] {
  const why = (feature: 'nodes' | 'services', isPartial: boolean, ...needed: Permission[]) => {
    if (seen.permissions === null) return { [feature]: { ...DENIED[feature], hint: UNKNOWN_PERMISSIONS } };
    if (needed.some((permission) => lacks(seen, permission))) return { [feature]: DENIED[feature] };
    return isPartial ? { [feature]: { ...DENIED[feature], hint: DENY_RULE } } : {};
  };
  return {
    ...why('nodes', seen.membersPartial, 'node:read'),
    ...why('services', seen.checksPartial || seen.servicesPartial, 'node:read', 'service:read'),
  };
}

function connectionOf({
  address,
  identity,
  agent,
  balanced,
  datacenters: [own],
}: AddressReading): LiveConnection {
  if (own === undefined) return { address, agent: null, unavailable: {} };
  const denied = (
    [
      ['raft', lacks(own, 'operator:read')],
      ['keys', lacks(own, 'key:read')],
      ['key-changes', lacks(own, 'key:write')],
      ['sessions', lacks(own, 'session:read')],
      ['metrics', agent === null],
      ['logs', agent === null],
      ['snapshots', lacks(own, 'acl:write')],
    ] as const
  ).flatMap(([feature, is]) => (is ? [[feature, DENIED[feature]]] : []));
  return {
    address,
    ...(identity === undefined ? {} : { identity }),
    agent: balanced ? null : agent,
    unavailable: {
      ...hiddenIn(own),
      ...(balanced ? { metrics: BALANCED } : {}),
      ...Object.fromEntries(denied),
    },
  };
}

function datacenterOf(
  seen: AddressDatacenter,
  failure: Failure | null,
  previous: LiveDatacenter | undefined,
): LiveDatacenter {
  const servers = seen.members.filter(({ server }) => server);
  const nameAt = (address: string): string => {
    const there = servers.filter(({ raftAddress }) => raftAddress === address);
    return (
      (there.find(({ status }) => status === 'alive') ?? there[0])?.name ??
      seen.raft?.servers.find((one) => one.address === address && one.node !== '(unknown)')?.node ??
      address
    );
  };
  const leader = seen.leader === '' ? null : nameAt(seen.leader);
  const raft =
    seen.raft?.servers.map((one) => ({
      ...one,
      node: nameAt(one.address),
      leader: one.address === seen.leader,
    })) ?? null;
  const voters = raft?.flatMap(({ voter, node }) => (voter ? node : []));
  const checks = groupBy(seen.checks, ({ node }) => node);
  const nodes = seen.members
    .toSorted((a, b) => Number(b.server) - Number(a.server) || byName(a, b))
    .map(
      ({ name, server, address, status, version }): LiveNode => ({
        name,
        role: server ? 'server' : 'client',
        address,
        status,
        voter: server && (voters?.includes(name) ?? null),
        leader: name === leader,
        version,
        container: null,
        inTopology: true,
        reachable: null,
        ...checksOfNode(checks.get(name) ?? []),
      }),
    );
  const roles = new Map(nodes.map(({ name, role }) => [name, role]));
  // A voter that ACLs hide is not dead.
  const isCounted = voters !== undefined && (!seen.membersPartial || voters.every((name) => roles.has(name)));
  return {
    name: seen.name,
    leader,
    lastLeader: leader ?? previous?.lastLeader ?? null,
    staleSince: failure?.since ?? null,
    nodes,
    rtt: lanRtt(
      (seen.coordinates ?? []).filter(({ node }) => roles.has(node)),
      (node) => roles.get(node) === 'server',
    ),
    quorum: isCounted
      ? quorumOf(
          voters.length,
          nodes.filter(({ voter, status }) => voter === true && status === 'alive').length,
        )
      : null,
    raft,
  };
}

function leaderProblems({ name, leader, quorum }: LiveDatacenter, why: Text | undefined): LiveProblem[] {
  const place = { datacenter: name };
  if (leader !== null)
    return quorum !== null && quorum.tolerates <= 0 && quorum.voters > 1
      ? [problem('quorum-at-risk', place, msg`${name}: losing one more server stops writes`)]
      : [];
  return [
    quorum !== null && quorum.alive < quorum.needed
      ? problem('quorum-lost', place, msg`${name} has lost quorum`, msg`Start the servers that are down.`)
      : problem('no-leader', place, because(msg`${name} has no leader: Consul rejects writes`, why)),
  ];
}

/** No document says which nodes should exist, so one that has left is no problem, and a non-voter may be a read replica. */
function nodeProblems(
  datacenter: string,
  { name, status, role, voter, maintenance }: LiveNode,
): LiveProblem[] {
  const place = { datacenter, node: name };
  return [
    ...(status === 'failed' ? [problem('node-failed', place, msg`${name} has failed`)] : []),
    ...(status === 'alive' && role === 'server' && voter === false
      ? [{ ...problem('not-a-voter', place, msg`${name} is not a voter`), severity: 'warning' as const }]
      : []),
    ...(maintenance === undefined
      ? []
      : [problem('node-maintenance', place, because(msg`${name} is in maintenance`, maintenance))]),
  ];
}

const staleProblem = (datacenter: string, subject: string, { message, hint }: Failure): LiveProblem =>
  problem(
    'stale',
    { datacenter },
    msg`the state of ${subject} is unknown: ${message}`,
    typeof hint === 'string' ? undefined : hint,
  );

function problemsIn(live: LiveDatacenter, seen: AddressDatacenter): LiveProblem[] {
  const { name } = live;
  if (seen.failure !== null) return [staleProblem(name, name, seen.failure)];
  const place = { datacenter: name };
  const inDatacenter = (message: Message): Message => msg`${name}: ${message}`;
  const present = new Set(live.nodes.flatMap((node) => (node.status === 'left' ? [] : node.name)));
  const absent = seen.membersPartial ? [] : (live.raft ?? []).filter(({ node }) => !present.has(node));
  return [
    ...leaderProblems(live, seen.leaderError),
    ...Object.values(hiddenIn(seen)).map(({ message, hint }) =>
      problem('access-limited', place, inDatacenter(message), hint),
    ),
    ...(live.leader === null ? [] : unreadListings(seen)),
    ...live.nodes.flatMap((node) => nodeProblems(name, node)),
    ...absent.map(({ node }) =>
      problem(
        'node-missing',
        { ...place, node },
        msg`${node} is in the Raft configuration, but is not a member of the cluster`,
      ),
    ),
    ...seen.checks.flatMap((check) => (check.status === 'critical' ? checkProblem(name, check) : [])),
    ...(seen.servicesTruncated
      ? [problem('services-truncated', place, msg`${name} has more services than can be shown`)]
      : []),
    ...seen.found,
  ];
}

/** Returns the live state; unchanged parts are taken from `previous`. @param now milliseconds since the epoch */
export function buildAddressState(
  cluster: string,
  reading: AddressReading,
  previous: LiveState | null,
  now: number,
): LiveState {
  const { failure, address } = reading;
  const pairs = reading.datacenters.map((seen) => ({
    seen,
    live: datacenterOf(
      seen,
      seen.failure ?? failure,
      previous?.datacenters.find(({ name }) => name === seen.name),
    ),
  }));
  const datacenters = pairs.map(({ live }) => live);
  const connection = connectionOf(reading);
  const own = datacenters[0]?.name ?? '';
  const coordinatesOf = (name: string) =>
    reading.wan.flatMap((one) =>
      one.datacenter === name ? one.coordinates.map(({ coordinate }) => coordinate) : [],
    );
  const liveState: LiveState = {
    connection,
    cluster,
    asOf: new Date(now).toISOString(),
    staleSince: failure?.since ?? null,
    readingFrom: Object.fromEntries(
      datacenters.flatMap(({ name, staleSince }) =>
        staleSince === null ? [[name, connection.agent ?? address]] : [],
      ),
    ),
    datacenters,
    wan: datacenters.slice(1).map(({ name, staleSince }) => ({
      a: own,
      b: name,
      state: staleSince === null ? 'connected' : null,
      ms: wanRtt(coordinatesOf(own), coordinatesOf(name)),
    })),
    services: reading.datacenters.flatMap(servicesOf),
    problems:
      failure === null
        ? [
            ...identityProblems(reading.identity, address, own),
            ...oncePerVersion(pairs.flatMap(({ live, seen }) => problemsIn(live, seen))),
          ].sort(bySeverity)
        : [staleProblem(own, cluster, failure)],
  };
  return previous === null ? liveState : reuse(previous, liveState);
}

/** Returns whether a reported problem could persist although a reading does not show it. */
export function isOutOfSight(
  { code, datacenter, node, service }: LiveProblem,
  reading: AddressReading,
): boolean {
  const seen = reading.datacenters.find(({ name }) => name === datacenter);
  if (reading.failure !== null || reading.identity?.match === 'other') return true;
  if (seen === undefined) return false;
  if (code === 'quorum-at-risk' || code === 'autopilot-unhealthy') return seen.raft === null;
  if (code !== 'check-critical')
    return node !== undefined && seen.membersPartial && !seen.members.some(({ name }) => name === node);
  const isListed = (): boolean =>
    seen.checks.some((check) => check.node === node && check.service === (service ?? ''));
  return seen.checksError !== undefined || (seen.checksPartial && !isListed());
}
