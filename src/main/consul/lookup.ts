/** Service lookups and maintenance mode over the HTTP API: https://developer.hashicorp.com/consul/api-docs/health */
import { z } from 'zod';
import type { DnsSettings } from '../../shared/live/index.js';
import { isClaimId, withoutClaims } from '../../shared/values/claims.js';
import type { HttpResponse } from '../host/types.js';
import { list } from './list.js';
import type { Requester } from './requester.js';
import { check, checksAnswer, type HealthCheck } from './schemas.js';
import { dnsAnswer } from './self.js';
import { instanceOf, serviceEntry } from './service-instance.js';

const text = z.string();
const number = z.number();

const entry = z
  .object({
    Node: z.object({ Node: text, Address: text }),
    Service: serviceEntry,
    Checks: checksAnswer,
  })
  .transform(({ Node, Service, Checks }) => ({ ...instanceOf(Node, Service), checks: Checks }));
/** Service instance with all its checks, including those of its node. */
export type HealthEntry = z.output<typeof entry>;
const entriesAnswer = list(entry).transform(withoutClaims);

/** `null`, or an object with a `Node` of null, if the node is not registered. */
const nodeAnswer = z
  .object({ Node: z.object({ Node: text, Address: text }).nullable() })
  .nullable()
  .transform((value) =>
    value?.Node == null ? null : { node: value.Node.Node, address: value.Node.Address },
  );

const queryAnswer = z
  .object({ Nodes: entriesAnswer, Datacenter: text, Failovers: number })
  .transform(({ Nodes, Datacenter, Failovers }) => ({
    entries: Nodes,
    datacenter: Datacenter,
    failovers: Failovers,
  }));
export type QueryAnswer = z.output<typeof queryAnswer>;

/** All are empty in older versions. */
const schedule = z
  .object({ Type: text.catch(''), Interval: text.catch(''), Timeout: text.catch('') })
  .transform(({ Type, Interval, Timeout }) => ({ type: Type, interval: Interval, timeout: Timeout }));
export type AgentCheck = HealthCheck & z.output<typeof schedule>;
const scheduledCheck = z.intersection(check, schedule);
const ofInstances = (checks: readonly AgentCheck[]): AgentCheck[] =>
  checks.filter(({ serviceId }) => !isClaimId(serviceId));
const agentChecksAnswer = z
  .record(text, scheduledCheck)
  .transform((value) => ofInstances(Object.values(value)));

export interface ServiceQuery {
  /** Absent: the agent's own datacenter. */
  readonly datacenter?: string;
  readonly tag?: string;
  /** Only instances whose checks pass. */
  readonly passing?: boolean;
  /** Allow any server to answer, even without a leader. */
  readonly stale?: boolean;
}

export interface LookupApi {
  /** Returns instances with their checks; from the leader by default. */
  serviceHealth(service: string, query?: ServiceQuery): Promise<HealthEntry[]>;
  /** Returns a node of the catalog; null if it is not registered. */
  catalogNode(
    node: string,
    datacenter?: string,
  ): Promise<{ readonly node: string; readonly address: string } | null>;
  /** Executes a prepared query; null if there is none of that name. */
  executeQuery(name: string, datacenter?: string): Promise<QueryAnswer | null>;
  /** Returns the settings that affect this agent's DNS answers. */
  dnsSettings(): Promise<DnsSettings>;
  agentChecks(): Promise<AgentCheck[]>;
  /** Returns what any server's catalog has of another agent's checks. */
  nodeChecks(node: string): Promise<readonly AgentCheck[]>;
  /**
   * Enables or disables maintenance mode for this agent's node, or for one of its services.
   * https://developer.hashicorp.com/consul/api-docs/agent#enable-maintenance-mode
   */
  setMaintenance(service: string | undefined, on: boolean, reason: string): Promise<void>;
}

const queryOf = (values: Readonly<Record<string, string | boolean | undefined>>): string => {
  const parts = Object.entries(values).flatMap(([key, value]) =>
    value === undefined || value === false
      ? []
      : value === true
        ? [key]
        : [`${key}=${encodeURIComponent(value)}`],
  );
  return parts.length === 0 ? '' : `?${parts.join('&')}`;
};

/** Returns path and query that list a service's instances. */
export const serviceHealthPath = (
  service: string,
  { datacenter, tag, passing, stale }: ServiceQuery = {},
): string =>
  `/v1/health/service/${encodeURIComponent(service)}${queryOf({ dc: datacenter, passing, tag, stale })}`;
/** Returns path and query that read a node from the catalog. */
export const nodePath = (node: string, datacenter?: string): string =>
  `/v1/catalog/node/${encodeURIComponent(node)}${queryOf({ dc: datacenter })}`;
/** Returns path and query that execute a prepared query. */
export const queryPath = (name: string, datacenter?: string): string =>
  `/v1/query/${encodeURIComponent(name)}/execute${queryOf({ dc: datacenter })}`;

/** Returns the client's methods for lookups and maintenance mode. */
export function lookupMethods({ send, get, put, read, refuse }: Requester): LookupApi {
  return {
    serviceHealth: (service, query) => get(entriesAnswer, serviceHealthPath(service, query)),
    catalogNode: (node, datacenter) => get(nodeAnswer, nodePath(node, datacenter)),
    async executeQuery(name, datacenter) {
      const path = queryPath(name, datacenter);
      const response: HttpResponse = await send('GET', path);
      if (response.status === 404 || /query not found/i.test(response.body)) return null;
      return response.status === 200 ? read(queryAnswer, path, response) : refuse(path, response);
    },
    dnsSettings: () => get(dnsAnswer, '/v1/agent/self'),
    nodeChecks: (node) =>
      get(list(scheduledCheck).transform(ofInstances), `/v1/health/node/${encodeURIComponent(node)}?stale`),
    agentChecks: () => get(agentChecksAnswer, '/v1/agent/checks'),
    async setMaintenance(service, on, reason) {
      const where =
        service === undefined
          ? '/v1/agent/maintenance'
          : `/v1/agent/service/maintenance/${encodeURIComponent(service)}`;
      await put(
        `${where}${queryOf({ enable: String(on), reason: on && reason !== '' ? reason : undefined })}`,
      );
    },
  };
}
