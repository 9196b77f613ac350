/** The calls of the local Consul agent's HTTP API that the registrar makes. */
import { Agent } from 'node:http';
import type { Socket } from 'node:net';
import { urlToHttpOptions } from 'node:url';
import type { RegistrarSettings } from '../shared/capabilities/registrar/labels/settings.js';
import type { CheckStatus, ServiceDefinition } from '../shared/capabilities/registrar/labels/types.js';
import { send } from './http.js';

/** Without a leader, the agent holds a write for about 7 s before it answers. */
const TIMEOUT_MS = 30_000;

export interface AgentService {
  readonly ID: string;
  readonly Service: string;
  readonly Address: string;
  readonly Port?: number;
  readonly Tags?: readonly string[] | null;
  readonly Meta?: Readonly<Record<string, string>> | null;
}

export interface AgentCheck {
  readonly CheckID: string;
  readonly ServiceID: string;
  readonly Name?: string;
  readonly Status: string;
  readonly Output?: string;
  readonly Notes?: string;
  /** Such as `http`; absent before Consul 1.6.2. */
  readonly Type?: string;
  /** Empty for a TTL check; absent in Consul 1.8.7. */
  readonly Interval?: string;
}

export interface AgentState {
  readonly services: readonly AgentService[];
  readonly checks: readonly AgentCheck[];
}

export interface CatalogNode {
  readonly Node: string;
  readonly Address: string;
}

/** An instance in the catalog, with its own checks and those of its node. */
export interface HealthEntry {
  readonly Node: { readonly Node: string; readonly Address?: string };
  readonly Service: AgentService & { readonly CreateIndex: number; readonly ModifyIndex: number };
  readonly Checks: readonly AgentCheck[];
}

export class ConsulAgent {
  readonly #connections = new Agent({ keepAlive: true, maxSockets: 8 });
  readonly #watched = new WeakSet<Socket>();

  /** @param onDisconnect called when an idle connection closes: the agent may have restarted, and there is no need to poll for that */
  constructor(onDisconnect: () => void) {
    this.#connections.on('free', (socket: Socket) => {
      if (this.#watched.has(socket)) return;
      this.#watched.add(socket);
      socket.once('close', onDisconnect);
    });
  }

  /** Returns the calls for the given address and token. They throw an HttpError if the agent refuses. */
  with({ agent, token, node }: RegistrarSettings) {
    const call = (method: string, path: string, body?: unknown, hasToken = true): Promise<string> =>
      send(
        {
          ...urlToHttpOptions(new URL(agent)),
          agent: this.#connections,
          method,
          path: `/v1/${path}`,
          headers: {
            'Content-Type': 'application/json',
            ...(token === undefined || !hasToken ? {} : { 'X-Consul-Token': token }),
          },
          timeout: TIMEOUT_MS,
        },
        body,
      );
    const values = async <T>(path: string): Promise<T[]> =>
      Object.values<T>(JSON.parse(await call('GET', path)));
    const health = async (name: string, hasToken: boolean): Promise<HealthEntry[]> =>
      JSON.parse(await call('GET', `health/service/${name}?consistent`, undefined, hasToken)) ?? [];
    return {
      leader: async (): Promise<string> => JSON.parse(await call('GET', 'status/leader')),
      /** With ACLs, the registrar's token shows only its own node. */
      health: (name: string) => health(name, true),
      /** Without a token, the agent uses the one with which it answers DNS queries. */
      healthForDns: (name: string) => health(name, false),
      nodesForDns: async (): Promise<CatalogNode[]> =>
        JSON.parse(await call('GET', 'catalog/nodes?stale', undefined, false)) ?? [],
      async read(): Promise<AgentState> {
        const [services, checks] = await Promise.all([
          values<AgentService>('agent/services'),
          values<AgentCheck>('agent/checks'),
        ]);
        return { services, checks };
      },
      register: (service: ServiceDefinition) => call('PUT', 'agent/service/register', service),
      deregister: (id: string) => call('PUT', `agent/service/deregister/${encodeURIComponent(id)}`),
      deregisterCheck: (id: string) => call('PUT', `agent/check/deregister/${encodeURIComponent(id)}`),
      /** The output stays empty: a HEALTHCHECK may print secrets, and each new text would be a Raft write. */
      updateCheck: (id: string, status: CheckStatus) =>
        call('PUT', `agent/check/update/${encodeURIComponent(id)}`, { Status: status }),
      async catalogServices(): Promise<AgentService[]> {
        const found: { Services?: Record<string, AgentService> | null } | null = JSON.parse(
          await call('GET', `catalog/node/${encodeURIComponent(node)}?stale`),
        );
        return Object.values(found?.Services ?? {});
      },
      removeFromCatalog: (id: string) => call('PUT', 'catalog/deregister', { Node: node, ServiceID: id }),
    };
  }

  close(): void {
    this.#connections.destroy();
  }
}

export type AgentApi = ReturnType<ConsulAgent['with']>;
