/** Chooses the paths that `doctor` follows. DNS is tried only where something shows that it is meant to be used. */

import { AGENT_DNS_PORT } from '../../consul/ports.js';
import { groupBy } from '../../group-by.js';
import { visibleIn } from '../../reading.js';
import { insideOf, isIpAddress, isLoopback, isUnspecified } from '../../values/index.js';
import { homeOf } from './connect.js';
import { type Application, nameserversOf } from './dns.js';
import { isForConsul } from './dns-causes.js';
import type { HostSetup, Target, Trip } from './evidence.js';
import { DNS_PORT, EMBEDDED_DNS, isInDomain, type Network, type Place, type Space } from './network.js';
import { optInAddress } from './own-resolver.js';
import { answersOf, instanceName } from './walk.js';

/** For each host. */
const MOST = { containers: 5, names: 4, sampled: 12, connections: 100 };
const INSTANCES_PER_SERVICE = 8;

/** Returns whether a name server is an agent, is configured to lead to one, or is an agent's host on which nothing else serves DNS. */
function isMeantForConsul(net: Network, from: Space, to: Place, isFirst: boolean, depth = 0): boolean {
  const redirect = net.redirect(from, to);
  if (
    redirect !== undefined &&
    (redirect.to.port === AGENT_DNS_PORT || net.server(redirect, redirect.to)?.agent)
  )
    return true;
  const server = net.server(from, to);
  if (server === undefined || to.address === EMBEDDED_DNS) return false;
  const { host, forwarder, agent, isListening } = server;
  if (agent !== undefined) return true;
  if (forwarder !== undefined)
    return (
      isForConsul(net, host, forwarder) ||
      (depth < 2 && forwarder.routes.some((route) => isMeantForConsul(net, server, route, false, depth + 1)))
    );
  if (isListening) return false;
  const hasOwn = host.forwarders.some((one) => isForConsul(net, host, one)) || host.redirects.length > 0;
  // An unused stub address of systemd-resolved is no sign of Consul.
  const isPlain = !isLoopback(to.address) || to.address === '127.0.0.1';
  return (depth === 0 && hasOwn) || (isFirst && isPlain && net.agentsOn(host).length > 0);
}

const isConfigured = (net: Network, app: Application, domains: readonly string[]): boolean =>
  app.resolver.search.some((one) => domains.some((domain) => isInDomain(one, domain))) ||
  nameserversOf(app).servers.some(({ from, to }, index) => isMeantForConsul(net, from, to, index === 0));

/** Returns a host and those of its containers that differ in how they resolve names, or in the names that they use. */
function applicationsOn(host: HostSetup): Application[] {
  const containers = host.containers
    .filter(({ isInfrastructure, networks }) => !isInfrastructure && !networks.includes('none'))
    .flatMap((container) => {
      const { resolver, space } = container;
      return resolver === undefined ? [] : { host, space, container, resolver };
    })
    .sort(
      (a, b) =>
        b.container.uses.length - a.container.uses.length ||
        b.container.ownDns.length - a.container.ownDns.length,
    );
  const kinds = groupBy(containers, ({ container: { networks, resolver, ownDns, isMusl, uses } }) =>
    JSON.stringify([networks, resolver, ownDns, isMusl, uses]),
  );
  return [
    { host, resolver: host.resolver },
    ...[...kinds.values()].slice(0, MOST.containers).map(([first]) => first),
  ];
}

/** Returns the names that applications on a host are known to use. */
export const namesUsedOn = (host: HostSetup): string[] => [
  ...new Set(applicationsOn(host).flatMap(({ container }) => (container ?? host).uses.slice(0, MOST.names))),
];

/** Returns the domain under which a host's applications ask: the agent's, unless only `consul` is forwarded. */
export function domainOn(net: Network, host: HostSetup): string {
  const [own] = [...net.agentsOn(host), ...net.evidence.agents];
  const all = [...(own?.domains ?? []), 'consul'];
  const routed = [
    ...host.forwarders.flatMap(({ routes }) => routes.map(({ domain }) => domain)),
    ...host.resolver.search,
  ];
  return all.find((domain) => routed.some((one) => isInDomain(one, domain))) ?? all[0] ?? 'consul';
}

export const datacenterOn = (net: Network, host: HostSetup): string =>
  (net.agentsOn(host)[0] ?? net.evidence.agents[0])?.datacenter ?? '';

/** Services whose answers depend on the agent's settings come first. */
const isUnusual = ({ instances }: Target): boolean =>
  visibleIn(instances)?.some(({ state, address }) => state === 'warning' || !isIpAddress(address)) ?? false;

/** Returns whether a host has been set up to serve Consul's names on port 53. */
const servesDns = (net: Network, host: HostSetup): boolean =>
  host.forwarders.some((one) => one.isRunning && isForConsul(net, host, one)) ||
  host.redirects.some(({ port }) => port === AGENT_DNS_PORT) ||
  net.agentsOn(host).some((agent) => net.placesOf(agent, host).some(({ port }) => port === DNS_PORT));

/** Returns whether a forwarder or a redirect on a host's loopback is configured for Consul. */
const isOnLoopback = (net: Network, host: HostSetup): boolean =>
  ['127.0.0.1', '127.0.0.53'].some((address) => {
    const to = { address, port: DNS_PORT };
    const forwarder = net.server({ host }, to)?.forwarder;
    return (
      net.redirect({ host }, to)?.to.port === AGENT_DNS_PORT ||
      (forwarder !== undefined && isForConsul(net, host, forwarder))
    );
  });

function dnsTrips(net: Network, services: readonly Target[], forHosts: boolean): Trip[] {
  const domains = ['consul', ...net.evidence.agents.flatMap((agent) => agent.domains)];
  const all = net.hosts.flatMap(applicationsOn).map((app) => ({
    app,
    uses: (app.container ?? app.host).uses.slice(0, MOST.names),
    isSet: isConfigured(net, app, domains) || (forHosts && app.container === undefined),
  }));
  const certain = all.filter(({ uses, isSet }) => isSet || uses.length > 0);
  /** Returns whether an application that uses DNS runs on a host or asks it. A container that could not be read may be one. */
  const isUsed = (host: HostSetup): boolean =>
    host.containers.some(({ resolver, isInfrastructure }) => !isInfrastructure && resolver === undefined) ||
    certain.some(
      ({ app }) =>
        app.host === host ||
        nameserversOf(app).servers.some(({ from, to }) => net.owner(from, to.address)?.host === host),
    );
  // A way to Consul on loopback that nobody else uses is there for the host's own programs.
  const users = all.filter(
    (one) =>
      certain.includes(one) ||
      (!one.app.container &&
        one.app.host.dockerDns.length === 0 &&
        !isUsed(one.app.host) &&
        isOnLoopback(net, one.app.host)),
  );
  let turn = 0;
  return all.flatMap((one): Trip[] => {
    const { app, uses, isSet } = one;
    const { host, container } = app;
    const datacenter = datacenterOn(net, host);
    const trip = (name: string, dns: Trip['dns']): Trip => ({
      host: host.name,
      container: container?.name,
      written: name,
      name,
      datacenter,
      dns,
      ...(dns !== 'named' && { only: [] }),
    });
    const domain = domainOn(net, host);
    const own = services.filter(
      (target) =>
        target.datacenter === datacenter &&
        target.name === `${target.service}.service.${domain}` &&
        answersOf(net, undefined, target).length > 0 &&
        /^[\w-]+$/.test(target.service ?? ''),
    );
    const usual = own.filter((target) => !isUnusual(target));
    const control = usual[0]?.name ?? `consul.service.${domain}`;
    const isOptIn = optInAddress(net, host) !== undefined;
    // A container is free not to opt in. If it mentions one of Consul's names, that is a risk.
    if (isOptIn && container && !isSet) return uses.length > 0 ? [trip(control, 'nearby')] : [];
    if (!users.includes(one)) {
      if (isOptIn || container?.isCutOff) return [];
      const isNearby = container
        ? users.some((user) => user.app.host === host) || servesDns(net, host)
        : (servesDns(net, host) &&
            host.dockerDns.length === 0 &&
            !isUsed(host) &&
            host.containers.every((other) => other.isInfrastructure)) ||
          (users.some((user) => user.isSet && !user.app.container) &&
            host.forwarders.some(({ isRunning }) => isRunning));
      return isNearby ? [trip(control, 'nearby')] : [];
    }
    const named = uses.map((name) => trip(name, 'named'));
    // Each user takes the next services, so that together they cover as many as possible.
    const share = Math.min(MOST.sampled, Math.max(4, Math.ceil(usual.length / users.length)));
    const start = usual.length === 0 ? 0 : (turn++ * share) % usual.length;
    const sampled = [
      ...own.filter(isUnusual).slice(0, MOST.names),
      ...[...usual.slice(start), ...usual.slice(0, start)].slice(0, share),
    ]
      .filter(({ name }) => name !== control && !uses.includes(name))
      .map(({ name }) => trip(name, 'sample'));
    return named.length > 0 ? named : [trip(control, 'configured'), ...(isSet ? sampled : [])];
  });
}

/** Returns whether only containers are meant to reach an address, as in an overlay network, or whether it is unknown whose bridge it is on. */
function isForContainers(net: Network, home: HostSetup | undefined, address: string): boolean {
  const isOnBridge = ({ bridges }: HostSetup): boolean => insideOf(bridges)(address);
  if (net.hosts.some(isOnBridge)) return home === undefined;
  return net.hosts.some(({ containers }) => containers.some(({ addresses }) => addresses.includes(address)));
}

/** Connects to each instance from one other host, preferably that of a client, where applications run. */
function connectionTrips(net: Network, services: readonly Target[]): Trip[] {
  const load = new Map(net.hosts.map((host) => [host, 0]));
  const rank = (host: HostSetup): number =>
    (net.agentsOn(host).some(({ isServer }) => !isServer) ? 0 : MOST.connections) + (load.get(host) ?? 0);
  const distinct = groupBy(services, ({ datacenter, service }) => `${datacenter} ${service}`);
  return [...distinct.values()].flatMap(([target]) => {
    const { name, datacenter, service } = target;
    // In a service mesh, applications listen on loopback behind their proxies.
    if (distinct.has(`${datacenter} ${service}-sidecar-proxy`)) return [];
    return answersOf(net, undefined, target)
      .filter(({ port }) => port > 0)
      .slice(0, INSTANCES_PER_SERVICE)
      .flatMap((instance) => {
        const home = homeOf(net, instance);
        const { address } = instance;
        const free = net.hosts.filter(
          (host) => datacenterOn(net, host) === datacenter && (load.get(host) ?? 0) < MOST.connections,
        );
        const others = free.filter((host) => host !== home).sort((a, b) => rank(a) - rank(b));
        // The rules of the catalog judge whether such an address is a mistake.
        const isLocal = isLoopback(address) || isUnspecified(address);
        if (
          isLocal
            ? net.evidence.agents.some(({ node, space }) => node === instance.node && space !== undefined)
            : isForContainers(net, home, address)
        )
          return [];
        const from = isLocal ? home : (others[0] ?? free[0]);
        if (from === undefined) return [];
        load.set(from, (load.get(from) ?? 0) + 1);
        return { host: from.name, written: name, name, datacenter, only: [instanceName(instance)] };
      });
  });
}

/**
 * @param services the sample of the catalog, without Consul's own service
 * @param forHosts the document says that the hosts resolve Consul's names
 */
export const chooseTrips = (net: Network, services: readonly Target[], forHosts: boolean): Trip[] => [
  ...dnsTrips(net, services, forHosts),
  ...connectionTrips(net, services),
];
