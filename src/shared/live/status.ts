/** Result of `status`: the live state after querying every agent once. Pure. */

import { visibleIn } from '../reading.js';
import type { Message } from '../text/index.js';
import type { Encryption } from './encryption.js';
import { type DatacenterEvidence, PENDING } from './evidence.js';
import type { ExpectedState } from './expected/types.js';
import { maintenanceOf } from './maintenance.js';
import { codesWith, hasTrait } from './problem-codes.js';
import type {
  LiveConnection,
  LiveNode,
  LiveProblem,
  LiveProblemCode,
  LiveSecurity,
  LiveState,
  LiveStatus,
} from './types.js';

export interface NodeStatus {
  readonly name: string;
  readonly role: 'server' | 'client';
  readonly address: string;
  /** Consul's member status, or `unreachable` / `missing` where Consul does not know the node. */
  readonly status: LiveStatus;
  /** null if this Consul cannot report it (0.5.2). */
  readonly voter: boolean | null;
  /** Present for a voter that gossip reports as alive, but that does not count toward quorum. */
  readonly notWorking?: true;
  readonly leader: boolean;
  /** Empty if unknown. */
  readonly version: string;
  /** Servers only, if the agent reports it. */
  readonly security?: LiveSecurity;
  /** Reason of the maintenance, empty if none was given; absent if the node is not in maintenance. */
  readonly maintenance?: string;
}

export interface DatacenterStatus {
  readonly name: string;
  /** Node name; null if the reachable servers do not agree on a leader, unless a change is running. */
  readonly leader: string | null;
  readonly nodes: readonly NodeStatus[];
  /** Service instances in maintenance; a node in maintenance has its own `maintenance`. */
  readonly maintenance: readonly {
    readonly node: string;
    readonly service: string;
    readonly id: string;
    readonly reason: string;
  }[];
}

/** The recovery kit that this computer last exported or restored, compared with the cluster's secrets. */
export interface KitState {
  readonly state: 'missing' | 'current' | 'outdated';
  /** ISO 8601; unknown for a restored kit. */
  readonly exportedAt?: string;
  /** The last change that the kit lacks, ISO 8601. */
  readonly changedAt?: string;
  /** Why it is outdated. */
  readonly reasons: readonly Message[];
}

export interface ClusterStatus {
  readonly cluster: string;
  readonly healthy: boolean;
  /** Present if it is not healthy only because a part of it cannot be read. */
  readonly unknown?: true;
  /** The entries of the document's `expect`; absent if it has none. */
  readonly expected?: readonly ExpectedState[];
  readonly datacenters: readonly DatacenterStatus[];
  /** Why it is unhealthy. */
  readonly problems: readonly LiveProblem[];
  /** Conditions that may become problems; the cluster still counts as healthy. */
  readonly warnings: readonly LiveProblem[];
  /** Intentional conditions (maintenance), and checks that could not be run. */
  readonly notes: readonly LiveProblem[];
  readonly asOf: string;
  /** Which traffic between the hosts is encrypted; absent for a lone host, and if that is unknown. */
  readonly encrypted?: Encryption;
  /** Absent if the cluster has no secrets, or their store is locked. */
  readonly kit?: KitState;
  /** Only for a cluster that is connected by address. */
  readonly connection?: LiveConnection;
}

/** Returns whether a problem is that a part of the cluster cannot be read. */
export const isUnread = (one: LiveProblem): boolean => hasTrait(one, 'unread') && !one.expected;

/** Returns whether a problem is only about what this computer can read. */
export const showsNoFailure = (one: LiveProblem): boolean =>
  hasTrait(one, 'unread') || hasTrait(one, 'silence');

/** Returns whether a cluster shows no failure, but its leader, voters, members or service health could not be read completely. */
export function isHealthUnknown({ problems }: Pick<LiveState, 'problems'>): boolean {
  const errors = problems.filter((one) => one.severity === 'error' && !hasTrait(one, 'silence'));
  return errors.length > 0 && errors.every((one) => hasTrait(one, 'unread'));
}

export const LEADERLESS: ReadonlySet<LiveProblemCode> = new Set(codesWith('leaderless'));

/** Returns whether a cluster's errors leave their cause open. */
export const hasOnlySymptoms = (errors: readonly LiveProblem[]): boolean =>
  errors.some((one) => hasTrait(one, 'symptom')) && !errors.some((one) => hasTrait(one, 'cause'));

function nodeOf(node: LiveNode, leader: string | null): NodeStatus {
  const { name, role, address, status, voter, version, security, maintenance } = node;
  return {
    name,
    role,
    address,
    status,
    voter,
    ...(node.notWorking && { notWorking: true }),
    leader: leader === name,
    version,
    ...(security === undefined ? {} : { security }),
    ...(maintenance === undefined ? {} : { maintenance }),
  };
}

/**
 * Returns the status of a cluster. Healthy: in each datacenter all responding servers agree on one leader, all servers are voters, all
 * nodes are alive or muted, no name is down, no check is critical unless it is excused or muted, and the datacenters reach each other.
 * @param seen the checks of each datacenter: the live state has only those of the services that were read
 */
export function statusOf(
  { cluster, asOf, ...liveState }: LiveState,
  seen: readonly Pick<DatacenterEvidence, 'name' | 'checks'>[] = [],
): ClusterStatus {
  const found = (severity: LiveProblem['severity']): readonly LiveProblem[] =>
    liveState.problems.filter((problem) => problem.severity === severity);
  const problems = found('error');
  const datacenters = liveState.datacenters.map(({ name, nodes, leader: named }): DatacenterStatus => {
    const leaderless = problems.some(({ code, datacenter }) => datacenter === name && LEADERLESS.has(code));
    const leader = leaderless ? null : named;
    return {
      name,
      leader,
      nodes: nodes.filter(({ inTopology }) => inTopology).map((node) => nodeOf(node, leader)),
      maintenance: (visibleIn(seen.find((one) => one.name === name)?.checks ?? PENDING) ?? []).flatMap(
        (check) => {
          const { node, service, serviceId: id } = check;
          const reason = maintenanceOf([check]);
          return reason === undefined || id === '' ? [] : [{ node, service, id, reason }];
        },
      ),
    };
  });
  return {
    cluster,
    healthy: problems.length === 0,
    ...(isHealthUnknown(liveState) ? { unknown: true } : {}),
    ...(liveState.expected && { expected: liveState.expected }),
    datacenters,
    problems,
    warnings: found('warning'),
    notes: found('note'),
    asOf,
    ...(liveState.connection === undefined ? {} : { connection: liveState.connection }),
  };
}
