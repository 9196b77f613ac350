import type { PathHop, PathOrigin } from '../../live/lookup-path.js';
import { visibleIn } from '../../reading.js';
import type { Message } from '../../text/index.js';
import {
  endpoint,
  insideOf,
  isIpAddress,
  isLoopback,
  isUnspecified,
  sameAddress,
} from '../../values/index.js';
import { PATH_FAULTS, PATH_RISKS, type PathCode } from '../codes/paths.js';
import type {
  ContainerSetup,
  DnsAgent,
  Forwarder,
  HostSetup,
  Outcome,
  PathsEvidence,
  Probe,
  Redirect,
  Target,
} from './evidence.js';

export const DNS_PORT = 53;
/** The address of the DNS server that Docker runs in each container of a user-defined network. */
export const EMBEDDED_DNS = '127.0.0.11';

export interface Place {
  readonly address: string;
  readonly port: number;
}

/** A network namespace: that of a host, or that of its container `space`. */
export interface Space {
  readonly host: HostSetup;
  readonly space?: string | undefined;
}

/** What receives the DNS queries for an address. */
export interface Server extends Space {
  /** The port inside a container that publishes it. */
  readonly port: number;
  readonly isListening: boolean;
  readonly agent?: DnsAgent | undefined;
  readonly forwarder?: Forwarder | undefined;
}

export const placeText = ({ address, port }: Place): string => endpoint(address, port);

export const probeKey = ({ host, space, address, port, name, type }: Probe): string =>
  JSON.stringify([host, space, address, port, name, type]);

export const isInDomain = (name: string, domain: string): boolean =>
  domain === '' || name === domain || name.endsWith(`.${domain}`);

export const covers = (listener: Place, { address, port }: Place): boolean =>
  listener.port === port &&
  (!isIpAddress(listener.address) ||
    isUnspecified(listener.address) ||
    sameAddress(listener.address, address));

/** Returns whether another program listens at a place, while Consul has that port on other addresses. */
function isBesideAgent(end: Space & Place): boolean {
  const ofConsul = listenersIn(end, 'udp').filter(
    ({ port, process }) => port === end.port && process === 'consul',
  );
  return ofConsul.length > 0 && !ofConsul.some((one) => covers(one, end));
}

export const isSameSpace = (a: Space, b: Space): boolean => a.host === b.host && a.space === b.space;

/** Returns whether an address is a host's own on one of Docker's bridges. Other hosts do not reach it there. */
export const isBridgeAddress = ({ addresses, bridges }: HostSetup, address: string): boolean =>
  addresses.some((one) => sameAddress(one, address)) && insideOf(bridges)(address);

export const containerOf = ({ host, space }: Space): ContainerSetup | undefined =>
  host.containers.find(({ name }) => name === space);

export const listenersIn = (at: Space, protocol: 'tcp' | 'udp'): HostSetup['listeners'] =>
  (at.space === undefined ? at.host.listeners : (containerOf(at)?.listeners ?? [])).filter(
    (one) => one.protocol === protocol,
  );

export interface Problem extends Pick<PathHop, 'state' | 'message' | 'likely'> {
  readonly code: PathCode;
  readonly next: Message;
  readonly host: string;
}

/** Returns the fields of a hop that is broken, or for the code of a risk, of one with a warning. */
export const problemAt = (
  { name }: HostSetup,
  code: PathCode,
  message: Message,
  { next, likely }: { readonly next?: Message | undefined; readonly likely?: boolean } = {},
): Problem => ({
  state: code in PATH_RISKS ? 'warning' : 'broken',
  code,
  message,
  next: next ?? { ...PATH_FAULTS, ...PATH_RISKS }[code].next,
  host: name,
  ...(likely === true && { likely }),
});

export class Network {
  readonly hosts: readonly HostSetup[];
  /** The probes that were asked for since this was last emptied, whether the evidence has them or not. */
  readonly asked = new Map<string, Probe>();
  readonly #outcomes: ReadonlyMap<string, Outcome>;

  constructor(readonly evidence: PathsEvidence) {
    this.hosts = evidence.hosts.flatMap(({ setup }) => visibleIn(setup) ?? []);
    this.#outcomes = new Map(evidence.probes.map(({ probe, outcome }) => [probeKey(probe), outcome]));
  }

  /** Returns an application's namespace and resolv.conf; undefined if its host could not be read. */
  origin(origin: PathOrigin) {
    const host = this.hosts.find(({ name }) => name === origin.host);
    if (host === undefined) return undefined;
    const container = host.containers.find(({ name }) => name === origin.container);
    const resolver = origin.container === undefined ? host.resolver : container?.resolver;
    return { host, space: container?.space, container, resolver };
  }

  target(name: string, datacenter: string): Target | undefined {
    return this.evidence.targets.find((one) => one.name === name && one.datacenter === datacenter);
  }

  agentsOn({ name }: HostSetup): DnsAgent[] {
    return this.evidence.agents.filter(({ host }) => host === name);
  }

  /** Returns the namespace that has an address. Hosts reuse the networks of Docker's bridges, so the sender's own host comes first. */
  owner(from: Space, address: string): Space | undefined {
    if (isLoopback(address) || isUnspecified(address)) return from;
    const has = ({ addresses }: HostSetup | ContainerSetup): boolean =>
      addresses.some((one) => sameAddress(one, address));
    const host = [from.host, ...this.hosts].find(
      (one) => has(one) || one.containers.some(has) || insideOf(one.bridges)(address),
    );
    if (host === undefined || (host !== from.host && isBridgeAddress(host, address))) return undefined;
    // An address on a bridge that no container has is a namespace without listeners.
    return has(host) ? { host } : { host, space: host.containers.find(has)?.space ?? '' };
  }

  /** Returns where a packet ends, which for a published port is inside a container. */
  destination(from: Space, to: Place, protocol: 'tcp' | 'udp'): (Space & Place) | undefined {
    const owner = this.owner(from, to.address);
    if (owner === undefined) return undefined;
    for (const { published, space, addresses } of owner.space === undefined ? owner.host.containers : []) {
      const port = published.find((one) => one.protocol === protocol && covers(one, to))?.inner;
      if (port !== undefined) return { host: owner.host, space, address: addresses[0] ?? to.address, port };
    }
    return { host: owner.host, space: owner.space, address: to.address, port: to.port };
  }

  server(from: Space, to: Place): Server | undefined {
    const end = this.destination(from, to, 'udp');
    if (end === undefined) return undefined;
    const { host, space, port } = end;
    const isUnread = space !== undefined && space !== '' && containerOf(end)?.listeners === undefined;
    if (!isUnread && !listenersIn(end, 'udp').some((one) => covers(one, end)))
      return { host, space, port, isListening: false };
    const running = host.forwarders.filter((one) => one.isRunning && one.space === space);
    const known = running.find(({ listens }) => listens.some((one) => covers(one, end)));
    const agent =
      known || isBesideAgent(end)
        ? undefined
        : this.agentsOn(host).find((one) => one.space === space && one.port === port);
    const isStub = /^127\.0\.0\.5[34]$/.test(to.address);
    const guessed = running.find(
      ({ program, listens }) => listens.length === 0 && (program === 'systemd-resolved') === isStub,
    );
    return { host, space, port, isListening: true, agent, forwarder: known ?? (agent ? undefined : guessed) };
  }

  /** Returns the iptables rule that takes a query, and where it sends it. */
  redirect(from: Space, to: Place): { readonly host: HostSetup; readonly to: Place } | undefined {
    if (to.port !== DNS_PORT || (from.space !== undefined && isLoopback(to.address))) return undefined;
    const find = (host: HostSetup | undefined, chain: Redirect['chain']) => {
      const rule = host?.redirects.find(
        ({ network, ...one }) =>
          one.chain === chain &&
          one.protocol === 'udp' &&
          (network === undefined || insideOf([network])(to.address)),
      );
      const address = rule?.address ?? (chain === 'OUTPUT' ? '127.0.0.1' : to.address);
      return host && rule && { host, to: { address, port: rule.port } };
    };
    const owner = this.owner(from, to.address)?.host;
    return (
      find(from.host, from.space === undefined ? 'OUTPUT' : 'PREROUTING') ??
      (owner === from.host ? undefined : find(owner, 'PREROUTING'))
    );
  }

  /** Returns the places at which its own host can ask an agent. */
  placesOf(agent: DnsAgent, host: HostSetup): Place[] {
    const all =
      agent.space === undefined
        ? listenersIn({ host }, 'udp').filter(({ port }) => port === agent.port)
        : (containerOf({ host, space: agent.space })?.published ?? []).filter(
            ({ protocol, inner }) => protocol === 'udp' && inner === agent.port,
          );
    return all
      .map(({ address, port }) => ({ address: isIpAddress(address) ? address : '0.0.0.0', port }))
      .filter((place) => this.server({ host }, place)?.forwarder === undefined)
      .filter((place) => agent.space !== undefined || !isBesideAgent({ host, ...place }));
  }

  mayDial(from: Space, address: string): boolean {
    return isIpAddress(address) && (this.evidence.dialsOutside || this.owner(from, address) !== undefined);
  }

  /** Returns the outcome of a probe; undefined if it may not be sent, could not be sent, or has not been sent yet. */
  try(from: Space, { address, port }: Place, query?: Pick<Probe, 'name' | 'type'>): Outcome | undefined {
    if (!this.mayDial(from, address)) return undefined;
    const probe = {
      host: from.host.name,
      space: from.space,
      address,
      port,
      name: query?.name,
      type: query?.type,
    };
    this.asked.set(probeKey(probe), probe);
    const outcome = this.#outcomes.get(probeKey(probe));
    return outcome?.result === 'untested' ? undefined : outcome;
  }
}

/** Returns an iptables rule of these hosts that names a port, or else one that names Docker's bridge. */
export function denialOf(
  hosts: readonly HostSetup[],
  port: number,
  fromContainer: boolean,
): string | undefined {
  const rules = hosts.flatMap(({ denials }) => denials.map(({ text }) => text));
  const ofPort = new RegExp(` --dports? (\\S*,)?${Math.trunc(port)}[ ,]`);
  return (
    rules.find((rule) => ofPort.test(rule)) ??
    rules.find((rule) => fromContainer && /^-A INPUT (?!.*--dport).*-i (docker|br-)/.test(rule))
  );
}
