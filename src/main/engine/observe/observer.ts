/** Holds the evidence of one cluster, and the connections by which it is read. */
import { offersOf } from '../../../shared/availability.js';
import { RaftyardError } from '../../../shared/errors.js';
import { DENIED, DENY_RULE } from '../../../shared/live/access.js';
import {
  type DatacenterEvidence,
  type Evidence,
  failureOf,
  following,
  type HostEvidence,
  NO_LOGIN,
  PENDING,
  type ServerView,
  serversAmong,
  unreadDatacenter,
  updateDatacenter,
  updateServer,
} from '../../../shared/live/evidence.js';
import { reuse } from '../../../shared/live/merge.js';
import type { AbsentInstance } from '../../../shared/live/names/types.js';
import { complete, partial, type Reading, unavailable } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { expectedServices } from '../../../shared/values/expected.js';
import type { ConsulApi, ConsulApiOptions } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import type { HostConnection } from '../../host/types.js';
import type { ClusterAccess } from '../access/index.js';
import { HostLink } from './link.js';

/** A way to ask about a datacenter. */
export interface Source {
  readonly datacenter: string;
  /** Empty for the agent at a document's address. */
  readonly node: string;
  readonly role: 'server' | 'client' | undefined;
  readonly link: HostLink;
  readonly options: Pick<ConsulApiOptions, 'container' | 'datacenter'>;
}

export interface ReadOptions extends Pick<ConsulApiOptions, 'timeoutMs' | 'anonymous'> {
  /** What the answer lists, if ACLs can shorten it; default: services. */
  readonly of?: 'nodes' | 'services';
}

export interface ObserverOptions {
  /** Called when a reading differs from the previous one. Absent: the cluster is read once, and a host is not dialed again after a failure. */
  readonly onChange?: () => void;
  readonly onRequest?: ((host: string) => void) | undefined;
  /** The limit of a request that has none of its own. */
  readonly timeoutMs?: number;
  /** Leaves out the applications' labeled containers and names, and the comparison of the servers, for which no change waits. */
  readonly skipsLabeled?: true;
  /** Leaves out what only a visit to each host shows, which is most of a reading's cost. */
  readonly skipsHosts?: boolean;
  /** Also requests the expected addresses, from this computer. */
  readonly visitsSites?: boolean;
  /** Set by a watcher: the services that were not up at its last reading, which are read too. */
  readonly remembered?: readonly Pick<AbsentInstance, 'datacenter' | 'service'>[];
}

type Readings<T> = { readonly [K in keyof T as T[K] extends Reading<unknown> ? K : never]?: T[K] };

/** Returns a record with new readings. One with the same content stays as it was, so its time is that of the last change. */
function renewed<T extends object>(before: T, readings: Readings<T>): T {
  const changed = Object.entries(readings as Record<string, Reading<unknown>>).flatMap(([key, reading]) => {
    const old = before[key as keyof T] as Reading<unknown>;
    const merged = reuse(old, { ...following(old, reading), at: old.at });
    return merged === old ? [] : [[key, { ...merged, at: reading.at }]];
  });
  return changed.length === 0 ? before : { ...before, ...Object.fromEntries(changed) };
}

function unreadEvidence({ topology, routes, hosts, address, token }: ClusterAccess): Evidence {
  const places = new Map(routes.map(({ node }) => [node?.name, node]));
  return {
    name: topology.name,
    image: topology.image,
    offers: offersOf(topology),
    startedAt: Date.now(),
    token,
    ...(topology.mute && { mutes: topology.mute }),
    ...(topology.expect && { expects: expectedServices(topology.expect) }),
    ...(topology.longCertificates === true && { longCertificates: true }),
    managesDns: topology.secure.acl && topology.keptSecurity?.anonymousAccess !== true,
    ...(topology.dns !== undefined && { needsDns: true }),
    ...(topology.dns?.containers === true && topology.dns.resolver !== true && { lacksResolver: true }),
    ...(topology.registerContainers !== undefined && { hasRegistrars: true }),
    ...(address && { address: { url: address.url, agent: PENDING, datacenters: PENDING } }),
    datacenters: topology.datacenters.map(({ name, nodes }) =>
      unreadDatacenter(
        name,
        nodes.map(({ name, role, host, services = [] }) => ({
          name,
          role,
          host,
          address: places.get(name)?.address ?? '',
          services: services.map(({ id }) => id),
        })),
      ),
    ),
    wanCoordinates: PENDING,
    hosts: (hosts ?? []).map((host) => ({
      name: host.name,
      login: PENDING,
      container: PENDING,
      ...(!isInDocker(host) && { isOutsideDocker: true }),
    })),
    survey: {
      agents: [],
      hosts: [],
      nodeIds: [],
      rejectedTokens: PENDING,
      serverSets: PENDING,
      snapshots: PENDING,
    },
  };
}

/** Returns a request whose reading is partial if Consul says that ACLs removed entries. */
export const listOf =
  <T>(
    { link, options }: Source,
    ask: (api: ConsulApi) => Promise<T>,
    { of = 'services', ...more }: ReadOptions = {},
  ) =>
  async (connection: HostConnection, signal: AbortSignal): Promise<Reading<T>> => {
    let filtered = false;
    const onFiltered = (): void => {
      filtered = true;
    };
    const answer = await ask(link.api(connection, { ...options, ...more, onFiltered, signal }));
    return filtered
      ? partial(answer, { cause: 'filtered', reason: DENIED[of].message, hint: DENY_RULE })
      : complete(answer);
  };

function required<T>(found: T | undefined, name: string): T {
  if (found === undefined) throw new RaftyardError('internal', msg`${name} is not being observed`);
  return found;
}

export class Observer {
  evidence: Evidence;
  /** By host; also for those without a node, where a former server may run. */
  readonly links: ReadonlyMap<string, HostLink>;

  constructor(
    readonly access: ClusterAccess,
    readonly options: ObserverOptions = {},
  ) {
    this.evidence = unreadEvidence(access);
    this.links = new Map(
      (access.hosts ?? access.routes.map(({ via }) => via)).map((host) => [
        host.name,
        new HostLink(host, {
          connector: access.context.connector,
          once: options.onChange === undefined,
          onRequest: options.onRequest,
          onLogin: access.hosts === null ? undefined : (login) => this.setHost(host.name, { login }),
        }),
      ]),
    );
  }

  /** Returns the ways to the agents that answer for a datacenter. */
  sources(datacenter: string): Source[] {
    const forwarded = this.evidence.datacenters.some((one) => one.name === datacenter && one.forwarded);
    return this.access.routes
      .filter(({ node }) => node === null || node.datacenter === datacenter)
      .map(({ node, via }) => ({
        datacenter,
        node: node?.name ?? '',
        role: node?.role,
        link: required(this.links.get(via.name), via.name),
        options: node === null ? (forwarded ? { datacenter } : {}) : { container: node.container },
      }));
  }

  /** Like {@link sources}, without the clients if there is a server. */
  servers(datacenter: string): Source[] {
    return serversAmong(this.sources(datacenter));
  }

  datacenter(name: string): DatacenterEvidence {
    return required(
      this.evidence.datacenters.find((one) => one.name === name),
      name,
    );
  }

  view({ datacenter, node }: Source): ServerView {
    return required(
      this.datacenter(datacenter).servers.find((one) => one.node === node),
      node,
    );
  }

  /** Reads something on a host. @throws RaftyardError cancelled */
  async on<T>(
    host: string,
    signal: AbortSignal,
    work: (connection: HostConnection, signal: AbortSignal) => Promise<T>,
  ): Promise<Reading<T>> {
    const link = required(this.links.get(host), host);
    const reading = await attempt(link.use(signal, work));
    // The login has the details. With one reason, the gaps of many hosts take one line.
    return reading.state === 'unavailable' && failureOf(link.login) !== undefined ? NO_LOGIN : reading;
  }

  /** Reads something from an agent. @throws RaftyardError cancelled */
  async read<T>(
    source: Source,
    signal: AbortSignal,
    ask: (api: ConsulApi) => Promise<T>,
    options?: ReadOptions,
  ): Promise<Reading<T>> {
    const limit = defined({ timeoutMs: this.options.timeoutMs });
    const outer = await this.on(source.link.host.name, signal, listOf(source, ask, { ...limit, ...options }));
    return outer.state === 'complete' ? outer.value : unavailable(outer.gap);
  }

  update(change: Partial<Evidence>): void {
    const before = this.evidence;
    this.evidence = reuse(before, { ...before, ...change });
    if (this.evidence !== before) this.options.onChange?.();
  }

  set(datacenter: string, readings: Readings<DatacenterEvidence>): void {
    this.update(updateDatacenter(this.evidence, datacenter, (seen) => renewed(seen, readings)));
  }

  setView({ datacenter, node }: Source, readings: Readings<ServerView>): void {
    this.update(updateServer(this.evidence, datacenter, node, (view) => renewed(view, readings)));
  }

  setHost(name: string, readings: Readings<HostEvidence>): void {
    this.update({
      hosts: this.evidence.hosts.map((host) => (host.name === name ? renewed(host, readings) : host)),
    });
  }

  close(): void {
    for (const link of this.links.values()) link.close();
  }
}

export const isInDocker = ({ unmanaged }: Host): boolean => (unmanaged?.form ?? 'container') === 'container';
