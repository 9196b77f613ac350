/** Client for Consul's HTTP API on a host's loopback, over the SSH connection, or at a document's address. */

import type { z } from 'zod';
import type { HostConnection } from '../host/types.js';
import { type AclApi, aclMethods } from './acl.js';
import { type AutopilotApi, autopilotMethods } from './autopilot.js';
import { type CatalogCopyApi, catalogCopyMethods } from './catalog-copy.js';
import { type ConnectCaApi, connectCaMethods } from './connect-ca.js';
import { type DiscoveryApi, discoveryMethods } from './discovery.js';
import { type InstancesApi, instanceMethods } from './instances.js';
import { type KeyringApi, keyringMethods } from './keyring.js';
import { type KvApi, kvMethods } from './kv.js';
import { type LocksApi, lockMethods } from './locks.js';
import { type LookupApi, lookupMethods } from './lookup.js';
import { type MembershipApi, membershipMethods } from './membership.js';
import { type Metrics, metricsAnswer } from './metrics.js';
import { datacenterQuery, type OtherDatacenter, routingQuery } from './other-datacenter.js';
import { isDenied } from './reading.js';
import { ABSENT, Absent, LIMITED, UnknownToken } from './refusals.js';
import { type ReportedConfig, reportedConfigAnswer } from './reported-config.js';
import { type ConsulApiOptions, requesterFor, type Wait } from './requester.js';
import {
  type AutopilotHealth,
  autopilotAnswer,
  checksAnswer,
  checksWithClaimsAnswer,
  coordinatesAnswer,
  type HealthCheck,
  instancesAnswer,
  leaderAnswer,
  type Member,
  membersAnswer,
  peersAnswer,
  type RaftConfiguration,
  raftAnswer,
  servicesAnswer,
  wanCoordinatesAnswer,
} from './schemas.js';
import { debugConfigAnswer, type Self, type Setup, selfAnswer, setupAnswer } from './self.js';
import type { ServiceInstance } from './service-instance.js';
import { type SnapshotApi, snapshotMethods } from './snapshot.js';

export type { OtherDatacenter } from './other-datacenter.js';
export { Unreadable } from './refusals.js';
export { apiEndpoint, type ConsulApiOptions, type Wait } from './requester.js';
export type {
  AutopilotHealth,
  HealthCheck,
  KeyringPool,
  Member,
  RaftConfiguration,
} from './schemas.js';
export type { Self, Setup } from './self.js';
export type { ServiceInstance } from './service-instance.js';

export interface Indexed<T> {
  readonly value: T;
  /** X-Consul-Index, at least 1; null if the transport to the agent carries no headers. */
  readonly index: number | null;
}

/** All methods throw {@link RaftyardError} `consul-api`, or the errors of the host connection. */
export interface ConsulApi
  extends AclApi,
    AutopilotApi,
    CatalogCopyApi,
    ConnectCaApi,
    DiscoveryApi,
    InstancesApi,
    KeyringApi,
    KvApi,
    LocksApi,
    LookupApi,
    MembershipApi,
    SnapshotApi {
  /** Returns `host:port` of the Raft leader as this agent sees it; empty if there is none. */
  leader(from?: OtherDatacenter): Promise<string>;
  /** Returns `host:port` of the Raft peers; empty if there is no leader. */
  peers(): Promise<string[]>;
  self(): Promise<Self>;
  /** Returns how the agent was set up: addresses, ports, expected servers. */
  setup(): Promise<Setup>;
  /** Returns the agent's effective configuration. Its fields differ between versions, and may contain secrets. */
  debugConfig(): Promise<Readonly<Record<string, unknown>>>;
  /** Returns the settings by which agents find and trust each other, under the keys of Consul's configuration files. */
  reportedConfig(): Promise<ReportedConfig>;
  /** Returns LAN members, or WAN members (servers only) with `wan`. */
  members(options?: { readonly wan?: boolean }): Promise<Member[]>;
  /** null if this Consul has no such endpoint (before 0.7) or, without `throwIfDenied`, denies access. */
  raftConfiguration(options?: { readonly throwIfDenied?: boolean }): Promise<RaftConfiguration | null>;
  /**
   * Returns autopilot's health report; null if this Consul has none (before 0.8, Raft protocol below 3) or denies access. `answeredAt` is by
   * the agent's clock.
   */
  autopilotHealth(): Promise<(AutopilotHealth & { readonly answeredAt?: number }) | null>;
  /**
   * Asks the leader to transfer leadership to another voter. Read the leader afterwards: a server whose transfer fails may drop the
   * connection. Returns false if this Consul has no such endpoint (before 1.15) or denies access.
   */
  transferLeader(): Promise<boolean>;
  /** Returns the agent's latest metrics; null if there is no sample yet or access is denied. */
  metrics(): Promise<Metrics | null>;
  /** Returns the health checks of a node, including `serfHealth`. */
  health(node: string): Promise<HealthCheck[]>;
  /** Joins the agent to another agent's LAN gossip pool, or with `wan` to the WAN pool. `address` is an IP address or `address:port`. */
  join(address: string, options?: { readonly wan?: boolean }): Promise<void>;
  /** Returns service names with their tags. Blocks with `wait`; any server answers, with or without a leader. */
  catalogServices(
    wait?: Wait,
    from?: OtherDatacenter,
  ): Promise<Indexed<Readonly<Record<string, readonly string[]>>>>;
  serviceInstances(service: string, from?: OtherDatacenter): Promise<ServiceInstance[]>;
  /** Returns the health checks of the datacenter: all, or those in a state. Blocks with `wait`. */
  checks(
    wait?: Wait,
    from?: OtherDatacenter,
    state?: 'any' | 'critical' | 'warning',
  ): Promise<Indexed<HealthCheck[]>>;
  /** Returns the network coordinates of the LAN pool; null if this Consul has none (before 0.6). Blocks with `wait`. */
  coordinates(wait?: Wait): Promise<Indexed<z.output<typeof coordinatesAnswer>> | null>;
  /** Returns the servers' WAN coordinates by datacenter and area (`wan` in all editions); null if this Consul has none. */
  wanCoordinates(): Promise<z.output<typeof wanCoordinatesAnswer> | null>;
  /** Makes the agent reload its configuration. */
  reload(): Promise<void>;
  version(): Promise<string>;
}

function waitQuery(wait: Wait | undefined): string {
  return wait === undefined ? '' : `&index=${wait.index}&wait=${Math.round(wait.waitMs)}ms`;
}

/**
 * Creates a client for the agent on this host, reached through the host's loopback. Endpoints:
 * https://developer.hashicorp.com/consul/api-docs
 */
export function consulApi(connection: HostConnection, options: ConsulApiOptions = {}): ConsulApi {
  const host = connection.host.name;
  const requester = requesterFor(connection, options);
  const { send, get, put, read, refuse } = requester;

  async function indexed<S extends z.ZodType>(
    schema: S,
    path: string,
    wait: Wait | undefined,
  ): Promise<Indexed<z.output<S>>> {
    const response = await send('GET', `${path}${waitQuery(wait)}`, undefined, { wait });
    if (response.status !== 200) return refuse(path, response);
    const index = Number(response.headers['x-consul-index'] ?? Number.NaN);
    return {
      value: await requester.readInSteps(schema, path, response),
      // An index of 0 would not block: every query would return immediately.
      index: Number.isFinite(index) ? Math.max(1, index) : null,
    };
  }

  async function orNull<T>(question: Promise<T>, throwIfDenied = false): Promise<T | null> {
    try {
      return await question;
    } catch (error) {
      if (throwIfDenied && isDenied(error)) throw error;
      if (error instanceof Absent && !(error instanceof UnknownToken)) return null;
      throw error;
    }
  }

  return {
    leader: (from) => get(leaderAnswer, `/v1/status/leader${datacenterQuery(from)}`),
    peers: () => get(peersAnswer, '/v1/status/peers'),
    self: () => get(selfAnswer, '/v1/agent/self'),
    debugConfig: () => get(debugConfigAnswer, '/v1/agent/self'),
    reportedConfig: () => get(reportedConfigAnswer, '/v1/agent/self'),
    setup: () => get(setupAnswer, '/v1/agent/self'),
    members: ({ wan = false } = {}) => get(membersAnswer, `/v1/agent/members${wan ? '?wan=1' : ''}`),
    // Stale: answered from this server's own state, even without a leader.
    raftConfiguration: (options) =>
      orNull(get(raftAnswer, '/v1/operator/raft/configuration?stale'), options?.throwIfDenied),
    async autopilotHealth() {
      const path = '/v1/operator/autopilot/health';
      const response = await send('GET', path);
      // With Raft protocol 2, the default before Consul 1.0, the error says that "all servers must have raft_protocol set to 3 or higher".
      if (ABSENT.has(response.status) || (response.status === 500 && response.body.includes('raft_protocol')))
        return null;
      // 429 with a JSON body means 'not healthy'; with any other body it is a rate limit.
      const good = response.status === 200 || (response.status === LIMITED && /^\s*\{/.test(response.body));
      if (!good) return refuse(path, response);
      const answeredAt = Date.parse(String(response.headers['date']));
      return { ...read(autopilotAnswer, path, response), ...(answeredAt > 0 && { answeredAt }) };
    },
    async transferLeader() {
      const path = '/v1/operator/raft/transfer-leader';
      const response = await send('POST', path);
      if (response.status !== 200 && !ABSENT.has(response.status)) refuse(path, response);
      return response.status === 200;
    },
    async metrics() {
      const path = '/v1/agent/metrics';
      const response = await send('GET', path);
      // Until the first sample is complete, https://github.com/hashicorp/go-metrics writes NaN, which is not valid JSON.
      const none = response.status === 500 && /unsupported value/.test(response.body);
      if (none || ABSENT.has(response.status)) return null;
      return response.status === 200 ? read(metricsAnswer, path, response) : refuse(path, response);
    },
    health: (node) => get(checksAnswer, `/v1/health/node/${encodeURIComponent(node)}?stale`),
    async join(address, { wan = false } = {}) {
      await put(`/v1/agent/join/${encodeURIComponent(address)}${wan ? '?wan=1' : ''}`);
    },
    catalogServices: (wait, from) =>
      indexed(servicesAnswer, `/v1/catalog/services?${routingQuery(from)}`, wait),
    serviceInstances: (service, from) =>
      get(instancesAnswer, `/v1/catalog/service/${encodeURIComponent(service)}?${routingQuery(from)}`),
    checks: (wait, from, state = 'any') =>
      indexed(checksWithClaimsAnswer, `/v1/health/state/${state}?${routingQuery(from)}`, wait),
    coordinates: (wait) => orNull(indexed(coordinatesAnswer, '/v1/coordinate/nodes?stale', wait)),
    wanCoordinates: () => orNull(get(wanCoordinatesAnswer, '/v1/coordinate/datacenters?stale')),
    ...kvMethods(requester, host),
    ...aclMethods(requester),
    ...catalogCopyMethods(requester),
    ...connectCaMethods(requester),
    ...autopilotMethods(requester, host),
    ...discoveryMethods(requester, host),
    ...instanceMethods(requester),
    ...keyringMethods(requester, host),
    ...lockMethods(requester),
    ...lookupMethods(requester),
    ...membershipMethods(requester),
    ...snapshotMethods(requester, { host, signal: options.signal }),
    async reload() {
      await put('/v1/agent/reload');
    },
    version: async () => (await get(selfAnswer, '/v1/agent/self')).version,
  };
}
