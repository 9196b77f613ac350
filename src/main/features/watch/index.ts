/** Live view: the cluster's live state and events, as reported by any healthy server. */

import { setMaxListeners } from 'node:events';
import { RaftyardError } from '../../../shared/errors.js';
import {
  emptyObservation,
  isLocked,
  type LiveState,
  type ObservedCluster,
  reuse,
  updateDatacenter,
} from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { WithSecrets } from '../../cluster/sessions/identities.js';
import { plannedCluster } from '../../cluster/sessions/servers.js';
import type { HostConnector } from '../../host/types.js';
import { AddressWatch } from '../connect/live.js';
import { containerPoller } from './containers.js';
import { DatacenterWatch } from './datacenter.js';
import { hostHealthPoller, withVersionWarnings } from './host-health.js';
import { HostLink } from './link.js';
import { metricsPoller, sampledNodes } from './metrics.js';
import type { Poller } from './poller.js';
import { type ClusterWatch, StatePublisher, type WatchHandlers } from './publisher.js';
import { wanPoller } from './wan.js';

export type { ClusterWatch, WatchHandlers } from './publisher.js';

export interface WatchContext extends WithSecrets {
  readonly connector: HostConnector;
  /** Aborting it closes the watch. */
  readonly signal?: AbortSignal;
}

export interface WatchOptions {
  /** Further clients whose metrics are read; it may grow during the watch. */
  readonly sampled?: ReadonlySet<string>;
  /** Called before each request, with the host's name. */
  readonly onRequest?: (host: string) => void;
}

class Watch implements ClusterWatch {
  readonly #links = new Map<string, HostLink>();
  readonly #datacenters: readonly DatacenterWatch[];
  readonly #containers: ReadonlyMap<string, Poller>;
  readonly #wan: Poller;
  readonly #hostHealth: Poller;
  readonly #metrics: Poller | undefined;
  readonly #publisher: StatePublisher;
  #seen: ObservedCluster;
  #epoch: AbortController | null = null;
  #running: Promise<unknown> = Promise.resolve();
  #closed = false;

  constructor(
    readonly topology: Topology,
    readonly context: WatchContext,
    handlers: WatchHandlers,
    options: WatchOptions,
  ) {
    const places = allNodes(topology);
    const planned = plannedCluster(topology);
    this.#seen = emptyObservation(planned, Date.now());
    this.#publisher = new StatePublisher(
      planned,
      () => withVersionWarnings(topology.image, this.#seen),
      handlers,
    );
    // Also hosts without a node: a former server may run there.
    for (const host of topology.hosts)
      this.#links.set(
        host.name,
        new HostLink(host, {
          connector: context.connector,
          onRequest: (name) => options.onRequest?.(name),
          onProblem: (name, problem) => this.#host(name, { problem }),
        }),
      );
    this.#datacenters = topology.datacenters.map(({ name }) => {
      const servers = places.flatMap(({ node, host, datacenter }) => {
        const link = this.#links.get(host.name);
        return datacenter.name === name && node.role === 'server' && link !== undefined
          ? [{ node: node.name, container: node.container, link }]
          : [];
      });
      return new DatacenterWatch(servers, {
        seen: () => this.#datacenter(name),
        update: (change, material) => this.#update((seen) => updateDatacenter(seen, name, change), material),
        reachabilityChanged: (node) =>
          this.#containers.get(places.find((place) => place.node.name === node)?.host.name ?? '')?.kick(),
      });
    });
    this.#containers = new Map(
      [...this.#links]
        .filter(([name]) => places.some(({ host }) => host.name === name && host.unmanaged === undefined))
        .map(([name, link]) => [
          name,
          containerPoller(
            link,
            topology.id,
            places.filter((place) => place.host.name === name).map((place) => place.node),
            {
              problem: (host, dockerProblem, dockerHint) => this.#host(host, { dockerProblem, dockerHint }),
              noVolume:
                topology.data !== 'anonymous'
                  ? (nodes) =>
                      this.#replace({ ...this.#seen, noVolume: { ...this.#seen.noVolume, ...nodes } })
                  : undefined,
              states: (_host, states, causes) => this.#containerStates(states, causes),
            },
          ),
        ]),
    );
    const readers = () => this.#datacenters.flatMap((datacenter) => datacenter.reader() ?? []);
    this.#hostHealth = hostHealthPoller(topology, {
      ...context,
      links: [...this.#links.values()],
      seen: () => this.#seen,
      readers,
      update: (found) => this.#replace({ ...this.#seen, found }),
    });
    this.#metrics =
      handlers.onMetrics &&
      metricsPoller(() => sampledNodes(topology, options.sampled), this.#links, handlers.onMetrics);
    this.#wan = wanPoller({
      readers,
      update: (change) => this.#replace({ ...this.#seen, ...change }),
    });
    context.signal?.addEventListener('abort', this.#onAbort, { once: true });
  }

  readonly #onAbort = (): void => {
    void this.close();
  };

  current(): LiveState | null {
    return this.#publisher.latest;
  }

  pause(): void {
    if (this.#epoch === null) return;
    this.#epoch.abort();
    this.#epoch = null;
    this.#publisher.stop();
  }

  resume(): void {
    if (this.#closed || this.#epoch !== null) return;
    const epoch = new AbortController();
    // Every pending request and pause adds a listener, and removes it afterwards.
    setMaxListeners(0, epoch.signal);
    this.#epoch = epoch;
    for (const link of this.#links.values()) link.retryRefused();
    // Determine again which servers answer; keep the known state until then.
    this.#seen = {
      ...this.#seen,
      datacenters: this.#seen.datacenters.map((datacenter) => ({
        ...datacenter,
        readingFrom: null,
        // A token may have arrived that shows more.
        ...(isLocked(datacenter) ? { checksRead: false, servicesRead: false } : {}),
        // Only the servers that are chosen for details update `locked`, and the choice can differ from the last one.
        servers: datacenter.servers.map((view) => ({ ...view, answering: null, locked: false })),
      })),
    };
    this.#publisher.start();
    const before = this.#running;
    this.#running = (async () => {
      // The previous requests were aborted and end promptly.
      await before;
      await Promise.all([
        ...this.#datacenters.map((datacenter) => datacenter.run(epoch.signal)),
        ...[...this.#containers.values()].map((poller) => poller.run(epoch.signal)),
        this.#hostHealth.run(epoch.signal),
        this.#metrics?.run(epoch.signal),
        ...(this.topology.datacenters.length > 1 ? [this.#wan.run(epoch.signal)] : []),
      ]);
    })();
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.context.signal?.removeEventListener('abort', this.#onAbort);
    this.pause();
    await this.#running;
    for (const link of this.#links.values()) link.close();
  }

  #datacenter(name: string): ObservedCluster['datacenters'][number] {
    const found = this.#seen.datacenters.find((entry) => entry.name === name);
    if (found === undefined) throw new RaftyardError('internal', msg`no datacenter ${name} in the document`);
    return found;
  }

  #host(name: string, change: Partial<ObservedCluster['hosts'][number]>) {
    this.#replace({
      ...this.#seen,
      hosts: this.#seen.hosts.map((host) => (host.name === name ? { ...host, ...change } : host)),
    });
  }

  /** When a container's state changes, polls its agent without waiting for the backoff. */
  #containerStates(states: ObservedCluster['containers'], causes: ObservedCluster['causes'] = {}): void {
    const before = this.#seen.containers;
    this.#replace({
      ...this.#seen,
      containers: { ...before, ...states },
      causes: { ...this.#seen.causes, ...causes },
    });
    for (const [node, state] of Object.entries(states))
      if (before[node] !== state) for (const datacenter of this.#datacenters) datacenter.kick(node);
  }

  /** Applies a new state if it differs. */
  #replace(next: ObservedCluster): void {
    const merged = reuse(this.#seen, next);
    if (merged !== this.#seen) this.#update(() => merged, true);
  }

  #update(change: (seen: ObservedCluster) => ObservedCluster, material: boolean): void {
    this.#seen = change(this.#seen);
    if (material) this.#publisher.schedule();
  }
}

/**
 * Watches a cluster until it is closed. Catalog, checks and coordinates are read by blocking queries with `stale`, which work without a
 * leader; leader, members and Raft configuration cannot block and are polled on several servers
 * (https://developer.hashicorp.com/consul/api-docs/features/blocking). All requests use the pooled SSH connections. If a server fails,
 * another one is used; if no server of a datacenter responds, its `staleSince` is set and the search continues. Never throws: unreachable
 * hosts are reported in the live state.
 */
export function watchCluster(
  topology: Topology,
  context: WatchContext,
  handlers: WatchHandlers,
  options: WatchOptions = {},
): ClusterWatch {
  const watch =
    topology.connection === undefined
      ? new Watch(topology, context, handlers, options)
      : new AddressWatch({ ...topology, connection: topology.connection }, context, handlers);
  if (context.signal?.aborted === true) void watch.close();
  else watch.resume();
  return watch;
}
