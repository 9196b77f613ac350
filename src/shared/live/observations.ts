/** Observations of a cluster and reducers that each add one answer. Times are milliseconds since the epoch. */
import type { Text } from '../text/message.js';
import type { NodeCoordinate } from './coordinates.js';
import type { ServiceEndpoint } from './ports.js';
import type { CheckStatus, ContainerState, LiveProblem, LiveSecurity, LiveStatus } from './types.js';

export interface ObservedMember {
  readonly name: string;
  readonly address: string;
  /** Set for a server whose RPC port is not the default. */
  readonly rpcPort?: number;
  readonly status: LiveStatus;
  readonly server: boolean;
  readonly version: string;
}

export interface ObservedRaftServer {
  readonly node: string;
  readonly id: string;
  readonly address: string;
  readonly voter: boolean;
  readonly leader: boolean;
  readonly protocol: string;
}

export interface ObservedRaft {
  /** Raft index of the configuration: higher is newer. */
  readonly index: number;
  readonly servers: readonly ObservedRaftServer[];
}

export interface RaftStats {
  readonly lastContactMs?: number;
  readonly lastIndex?: number;
  readonly appliedIndex?: number;
}

/** One server's own view. */
export interface ServerView {
  readonly node: string;
  /** null: not queried yet. */
  readonly answering: boolean | null;
  readonly answeredAt: number | null;
  /** Why the server is unreachable. */
  readonly silence: Text | null;
  /** `address:port`; empty if it knows no leader. */
  readonly leader: string;
  /** When it first reported this leader. */
  readonly leaderSince: number;
  readonly members: readonly (ObservedMember & { readonly since: number })[] | null;
  /** null: this Consul cannot report it; undefined: not queried yet. */
  readonly raft: ObservedRaft | null | undefined;
  readonly stats: RaftStats | null;
  readonly security: LiveSecurity | null;
  /** It answers but hides members or Raft: ACLs are enabled, and we have no token. */
  readonly locked: boolean;
  /** Its Raft server ID; absent if not reported. */
  readonly id?: string | undefined;
  /** The datacenter that its agent runs in; absent if not reported. */
  readonly datacenter?: string | undefined;
}

export interface ObservedCheck {
  readonly node: string;
  readonly id: string;
  readonly name: string;
  readonly status: CheckStatus;
  readonly output: string;
  /** Empty for a check of the node itself. */
  readonly serviceId: string;
  readonly service: string;
}

export interface ObservedInstance extends ServiceEndpoint {
  readonly service: string;
  readonly node: string;
  readonly id: string;
  readonly tags: readonly string[];
}

export interface ObservedDatacenter {
  readonly name: string;
  readonly servers: readonly ServerView[];
  readonly readingFrom: string | null;
  readonly checks: readonly ObservedCheck[];
  /** Set by the live view once it has read the checks with its current token. */
  readonly checksRead?: boolean;
  /** Set by the live view once it has read the services with its current token. */
  readonly servicesRead?: boolean;
  /** Why the checks cannot be read; `checks` is then empty or outdated. */
  readonly checksError?: Text | undefined;
  /** Why the catalog's services cannot be read; `instances` is then null or outdated. */
  readonly servicesError?: Text | undefined;
  /** null: not read yet. The status reads those of the document's nodes only. */
  readonly instances: readonly ObservedInstance[] | null;
  /** There are more services than the limit. */
  readonly servicesTruncated: boolean;
  /** null: this Consul has no coordinates. */
  readonly coordinates: readonly NodeCoordinate[] | null;
  /** Clients whose agent does not answer; absent if clients are not queried, as in the live view. */
  readonly silentClients?: readonly string[];
}

/** Returns whether ACLs hide data of a datacenter from this computer. */
export const isLocked = ({ servers }: ObservedDatacenter): boolean =>
  servers.some(({ locked, answering }) => locked && answering === true);

export interface ObservedWan {
  readonly datacenter: string;
  readonly coordinates: readonly NodeCoordinate[];
}

/** WAN gossip as a server of one datacenter sees it. */
export interface WanView {
  readonly from: string;
  readonly members: readonly { readonly datacenter: string; readonly alive: boolean }[];
}

export interface ObservedHost {
  readonly name: string;
  /** Why the connection fails; null if it works or was not tried yet. */
  readonly problem: Text | null;
  readonly dockerProblem: Text | null;
  /** How to start Docker, if the host has confirmed that it is down. */
  readonly dockerHint?: Text | undefined;
}

export interface ObservedCluster {
  readonly startedAt: number;
  readonly datacenters: readonly ObservedDatacenter[];
  /** By node name; absent: unknown. */
  readonly containers: Readonly<Record<string, ContainerState | null>>;
  /** By node name: whether a server without a container also lacks its data volume. */
  readonly noVolume?: Readonly<Record<string, boolean>>;
  /** Why agents fail to start or join, by node name, as diagnosed from their logs. */
  readonly causes?: Readonly<Record<string, Pick<LiveProblem, 'message' | 'hint'> | undefined>>;
  /** Problems found by separate checks of hosts and agents. */
  readonly found?: readonly LiveProblem[];
  readonly hosts: readonly ObservedHost[];
  readonly wan: readonly ObservedWan[];
  readonly wanViews: readonly WanView[];
}

/** A node as defined in the document. */
export interface PlannedNode {
  readonly name: string;
  readonly role: 'server' | 'client';
  readonly address: string;
  readonly host: string;
  /** IDs of its services. */
  readonly services?: readonly string[];
}

export interface PlannedCluster {
  readonly name: string;
  readonly datacenters: readonly { readonly name: string; readonly nodes: readonly PlannedNode[] }[];
}

/** Returns the initial state, before any answer. */
export function emptyObservation(planned: PlannedCluster, now: number): ObservedCluster {
  const hosts = new Set(planned.datacenters.flatMap(({ nodes }) => nodes.map((node) => node.host)));
  return {
    startedAt: now,
    datacenters: planned.datacenters.map(({ name, nodes }) => ({
      name,
      servers: nodes
        .filter((node) => node.role === 'server')
        .map((node) => ({
          node: node.name,
          answering: null,
          answeredAt: null,
          silence: null,
          leader: '',
          leaderSince: now,
          members: null,
          raft: undefined,
          stats: null,
          security: null,
          locked: false,
        })),
      readingFrom: null,
      checks: [],
      instances: null,
      servicesTruncated: false,
      coordinates: null,
    })),
    containers: {},
    hosts: [...hosts].map((name) => ({ name, problem: null, dockerProblem: null })),
    wan: [],
    wanViews: [],
  };
}

/** Returns the view after a server answered. `leader` as the server reports it; `now` in milliseconds since the epoch. */
export function withLeader(view: ServerView, leader: string, now: number): ServerView {
  return {
    ...view,
    answering: true,
    answeredAt: now,
    silence: null,
    leader,
    leaderSince: leader === view.leader ? view.leaderSince : now,
  };
}

/** Returns the view after a server did not answer, with the reason; its last answers are kept. */
export function withNoAnswer(view: ServerView, reason: Text): ServerView {
  return { ...view, answering: false, silence: reason };
}

/** Returns the view with new members, and since when each has its status and version: if gossip views differ, the latest change wins. */
export function withMemberList(
  view: ServerView,
  members: readonly ObservedMember[],
  now: number,
): ServerView {
  const before = new Map((view.members ?? []).map((member) => [member.name, member]));
  return {
    ...view,
    members: members.map((member) => {
      const old = before.get(member.name);
      const same = old?.status === member.status && old.version === member.version;
      return { ...member, since: same ? old.since : now };
    }),
  };
}

/** Returns the state with one datacenter changed. @param change returns the new state of that datacenter. */
export function updateDatacenter(
  seen: ObservedCluster,
  name: string,
  change: (datacenter: ObservedDatacenter) => ObservedDatacenter,
): ObservedCluster {
  return {
    ...seen,
    datacenters: seen.datacenters.map((entry) => (entry.name === name ? change(entry) : entry)),
  };
}

/** Returns the state with one server's view changed, found by datacenter and node name. */
export function updateServer(
  seen: ObservedCluster,
  datacenter: string,
  node: string,
  change: (view: ServerView) => ServerView,
): ObservedCluster {
  return updateDatacenter(seen, datacenter, (entry) => ({
    ...entry,
    servers: entry.servers.map((view) => (view.node === node ? change(view) : view)),
  }));
}
