/** Connects to an instance, and finds out why that fails. */

import { instanceLabel } from '../../live/instance-label.js';
import type { PathHop } from '../../live/lookup-path.js';
import { privatePortText, rulesAgainst } from '../../probes/reach.js';
import { withRestartWarning } from '../../text/docker-restart.js';
import { type Message, msg, offering, suggest } from '../../text/index.js';
import {
  insideOf,
  ipFamily,
  isIpAddress,
  isLoopback,
  isPrivateAddress,
  isUnspecified,
  sameAddress,
} from '../../values/index.js';
import { NOT_TRIED, OUTSIDE } from './dns.js';
import type { HostSetup, Instance, Outcome } from './evidence.js';
import { closedByLabel } from './labeled-port.js';
import {
  containerOf,
  covers,
  denialOf,
  EMBEDDED_DNS,
  isSameSpace,
  listenersIn,
  type Network,
  type Place,
  type Problem,
  placeText,
  problemAt,
  type Space,
} from './network.js';
import { whyCutOff } from './own-resolver.js';

/** Returns the host of the agent at which an instance is registered. */
export const homeOf = (net: Network, { node }: Pick<Instance, 'node'>): HostSetup | undefined =>
  net.hosts.find((host) => net.agentsOn(host).some((agent) => agent.node === node));

/** Returns why nothing accepts connections at the end of the way. */
function closed(end: Space & Place, to: Place, { checks }: Instance): Problem {
  const { host } = end;
  const at = placeText(to);
  const others = listenersIn(end, 'tcp').filter(({ port }) => port === end.port);
  const isOfHost = others.some(({ process }) => process !== undefined && process !== 'docker-proxy');
  const containers =
    end.space === undefined && !isOfHost ? host.containers.filter(({ space }) => space !== undefined) : [];
  for (const { name, published, listeners = [] } of containers) {
    const ports = published.filter(
      ({ protocol, port, inner }) => protocol === 'tcp' && [port, inner].includes(to.port),
    );
    if (ports.length > 0)
      return problemAt(
        host,
        'instance-not-published',
        msg`the container ${name} on ${host.name} publishes the port as ${ports.map(placeText)}, not as ${at}`,
        { likely: ports.every(({ port }) => port !== to.port) },
      );
    if (listeners.some(({ protocol, port }) => protocol === 'tcp' && port === to.port))
      return problemAt(
        host,
        'instance-not-published',
        msg`the container ${name} on ${host.name} listens on port ${String(to.port)}, but does not publish it`,
        { likely: true },
      );
  }
  const where = end.space ? `${host.name}/${end.space}` : host.name;
  if (others.length > 0)
    return problemAt(
      host,
      'instance-bound-elsewhere',
      msg`the application on ${where} listens only on ${others.map(placeText)}, but is registered as ${at}`,
    );
  const empty =
    end.space === ''
      ? msg`no running container on ${host.name} has the address of ${at}`
      : msg`nothing listens on ${placeText(end)} on ${where}`;
  return problemAt(
    host,
    'instance-not-listening',
    checks === 0
      ? msg`${empty}, and the instance has no check that would notice`
      : msg`${empty}, but the instance’s checks still pass, because they do not test that address and port`,
  );
}

/** Returns where the application behind an address listens instead, for a check whose connection was refused; undefined if that is unknown. */
export function listeningElsewhere(net: Network, node: string, to: Place): Message | undefined {
  const host = homeOf(net, { node });
  const end = host && net.destination({ host }, to, 'tcp');
  if (end === undefined) return undefined;
  const all = listenersIn(end, 'tcp').filter(({ address }) => address !== EMBEDDED_DNS);
  if (all.some((one) => covers(one, end))) return undefined;
  const places = all.filter(({ port }) => end.space || port === end.port).map(placeText);
  if (places.length === 0) return undefined;
  return end.space
    ? msg`${placeText(to)} leads to port ${String(end.port)} of the container ${end.space}, which listens only on ${places}`
    : msg`the application listens only on ${places}`;
}

/** Returns why a private port does not admit a caller; undefined if the port is not private, or nothing points to its rules. */
function keptPrivate(net: Network, from: Space, home: HostSetup, to: Place): Problem | undefined {
  const rules = rulesAgainst(home.privatePorts, to.port, []);
  if (rules === undefined) return undefined;
  const message = privatePortText(home.name, to.port, rules);
  const hostReaches = from.space !== undefined && net.try({ host: from.host }, to)?.result === 'open';
  if (hostReaches && containerOf(from)?.isCutOff && from.host !== home)
    return problemAt(home, 'instance-blocked', message, {
      next: msg`The container has an address of its own. Move it to a bridge network, or add that address to networks.`,
    });
  const source = from.host.containerSources?.find(({ network }) => insideOf([network])(to.address))?.address;
  if (hostReaches && from.host !== home && source !== undefined && rulesAgainst([rules], to.port, [source]))
    return problemAt(
      home,
      'instance-blocked',
      msg`${message}, but the containers of ${from.host.name} send from ${source}`,
      {
        next: msg`Apply the document, which admits that address${suggest('apply')}.`,
      },
    );
  const next = offering(
    msg`If ${from.host.name} should reach it, give that host a node in the document, and apply it${suggest('apply')}. That also admits new addresses and bridges. To admit it to this port alone, list its address under from in privatePorts.`,
    'private-ports',
  );
  if (from.host !== home && rulesAgainst([rules], to.port, from.host.addresses) !== undefined)
    return problemAt(home, 'instance-blocked', message, { next });
  return undefined;
}

/** Returns the problem of an instance whose address is meant for its own datacenter, although its host has one for the others. */
function withoutWanAddress(net: Network, from: Space, home: HostSetup, to: Place): Problem | undefined {
  const [here, there] = [from.host, home].map((host) => net.agentsOn(host)[0]?.datacenter);
  const { wanAddress } = home;
  if (wanAddress === undefined || here === undefined || here === there || sameAddress(wanAddress, to.address))
    return undefined;
  if (net.try({ host: from.host }, to)?.result === 'open' || net.try({ host: home }, to)?.result !== 'open')
    return undefined;
  return problemAt(
    home,
    'instance-unroutable',
    msg`it is registered only as ${placeText(to)}, which ${here} cannot reach, and not with the WAN address ${wanAddress} of ${home.name}`,
    {
      next: net.evidence.hasWanServices
        ? msg`Publish its port on ${wanAddress} too, and apply the document if it has changed${suggest('apply')}.`
        : offering(
            msg`Set wanServices: true in the document, and apply it${suggest('apply')}. The port must be published on ${wanAddress}.`,
            'wan-services',
          ),
    },
  );
}

function withoutIpv6(from: Space, to: Place): Problem | undefined {
  const addresses = containerOf(from)?.addresses;
  if (ipFamily(to.address) !== 6 || addresses === undefined || addresses.some((one) => ipFamily(one) === 6))
    return undefined;
  return problemAt(
    from.host,
    'instance-unroutable',
    msg`${placeText(to)} is an IPv6 address, but the container has none`,
    {
      next: msg`Give the hosts IPv4 advertise addresses, or enable IPv6 in Docker and its networks.`,
    },
  );
}

function failure(net: Network, from: Space, instance: Instance, to: Place, { result }: Outcome): Problem {
  const home = homeOf(net, instance) ?? from.host;
  const at = placeText(to);
  const end = net.destination({ host: home }, to, 'tcp');
  const isMember = net.agentsOn(from.host).length > 0;
  const ofAddress =
    withoutIpv6(from, to) ??
    withoutWanAddress(net, from, home, to) ??
    (result === 'silent'
      ? (keptPrivate(net, from, home, to) ?? closedByLabel(from, home, to, isMember))
      : undefined);
  if (ofAddress !== undefined) return ofAddress;
  const isElsewhere = from.space !== undefined && end?.host !== from.host;
  if (isElsewhere && net.try({ host: from.host }, to)?.result === 'open')
    return problemAt(
      from.host,
      'instance-blocked',
      msg`${from.host.name} itself reaches ${at}, but the Docker network ${containerOf(from)?.networks ?? []} of the container does not`,
      {
        next: withRestartWarning(
          msg`Check that the network is not internal, and that ${from.host.name} forwards and masquerades its packets. After a reload of the firewall, restart Docker to restore its iptables rules.`,
        ),
      },
    );
  if (end === undefined)
    return result === 'refused'
      ? problemAt(home, 'instance-not-listening', msg`${at} refuses connections`)
      : problemAt(
          home,
          'instance-blocked',
          msg`${at} does not respond: the address is outdated, has no route, or is behind a firewall`,
          { likely: true },
        );
  const { host } = end;
  const local = isSameSpace(from, { host }) ? undefined : net.try({ host }, to);
  const isUnread = Boolean(end.space) && containerOf(end)?.listeners === undefined;
  const isListening = isUnread
    ? local?.result === 'open'
    : listenersIn(end, 'tcp').some((one) => covers(one, end));
  if (!isListening && (local?.result !== 'open' || end.space !== undefined)) return closed(end, to, instance);
  const cutOff = whyCutOff(from, to);
  if (cutOff !== undefined)
    return problemAt(host, 'instance-blocked', cutOff, {
      next: msg`Move the container to a bridge network, or run the instance on another host.`,
    });
  if (from.host !== host && insideOf(host.bridges)(to.address))
    return problemAt(
      host,
      'instance-unroutable',
      msg`${at} is in a Docker network that exists only on ${host.name}`,
    );
  const rule =
    denialOf([host, from.host], to.port, from.space !== undefined) ?? denialOf([host], end.port, false);
  if (rule !== undefined)
    return problemAt(
      host,
      'instance-blocked',
      msg`the application on ${host.name} listens on ${at}, but a firewall rule blocks it: ${rule}`,
    );
  const known = net.agentsOn(host).flatMap(({ address }) => address ?? []);
  const [usual] = known;
  // The agents reach each other at their own addresses, so the other one lacks a route unless the port is closed there too.
  if (from.host !== host && usual !== undefined && !known.some((one) => sameAddress(one, to.address))) {
    const there = net.try(from, { address: usual, port: to.port })?.result;
    if (there === 'open' || there === 'refused')
      return problemAt(
        host,
        'instance-unroutable',
        msg`it is registered as ${at}, an address of ${host.name} that ${from.host.name} cannot reach, although it reaches that host at ${usual}`,
        { next: msg`Register the instance with the address ${usual}, and make it listen there.` },
      );
  }
  // A socket on [::] may accept only IPv6.
  const sockets = listenersIn(end, 'tcp').filter((one) => covers(one, end));
  if (
    (local?.result ?? result) === 'refused' &&
    ipFamily(to.address) === 4 &&
    sockets.length > 0 &&
    sockets.every(({ address }) => address === '::')
  )
    return closed(end, to, instance);
  // A host's own containers are admitted by their bridge, not by its addresses.
  const callers = from.host === host ? [] : from.host.addresses;
  const privately = local?.result === 'open' ? rulesAgainst(host.privatePorts, to.port, callers) : undefined;
  if (privately !== undefined)
    return problemAt(host, 'instance-blocked', privatePortText(host.name, to.port, privately), {
      likely: true,
      next: msg`Apply the document, which admits new addresses and Docker bridges${suggest('apply')}. If it has no changes, check the firewalls and the route.`,
    });
  return problemAt(
    host,
    'instance-blocked',
    isSameSpace(from, { host }) || local?.result === 'silent'
      ? msg`the application on ${host.name} listens on ${at}, but does not accept connections, even from its own host`
      : msg`the application on ${host.name} listens on ${at}, but a firewall or a missing route keeps connections from reaching it`,
    { likely: true },
  );
}

/** Returns the hop of one instance. @param resolved what DNS answered, for an instance that is registered with a host name */
export function connectTo(
  net: Network,
  from: Space,
  instance: Instance,
  resolved: readonly string[],
): PathHop {
  const { node, port } = instance;
  const hop = (own: Pick<PathHop, 'state' | 'message'>): PathHop => ({
    kind: 'instance',
    subject: `${instanceLabel(instance)} (${placeText(instance)})`,
    node,
    instance: instance.id,
    ...own,
  });
  const address = isIpAddress(instance.address)
    ? instance.address
    : resolved.length === 1
      ? resolved[0]
      : undefined;
  if (address === undefined)
    return hop({
      state: 'unknown',
      message: msg`it was not tried, because it is registered with a host name`,
    });
  const to = { address, port };
  const home = homeOf(net, instance);
  const isLocal = isLoopback(address) || isUnspecified(address);
  // The connection would reach something else, on the sender's own host.
  if (
    isLocal
      ? from.space !== undefined || from.host !== home
      : home && home !== from.host && [home, from.host].every(({ bridges }) => insideOf(bridges)(address))
  )
    return hop(
      problemAt(
        home ?? from.host,
        'instance-unroutable',
        msg`${node} registered it as ${placeText(to)}, an address that leads to it only on its own host`,
      ),
    );
  const [tcp, udp] = (['tcp', 'udp'] as const).map((protocol) => {
    const end = net.destination({ host: home ?? from.host }, to, protocol);
    return end !== undefined && listenersIn(end, protocol).some((one) => covers(one, end));
  });
  if (udp && !tcp) return hop({ state: 'ok', message: msg`it listens for UDP, so no connection was opened` });
  if (
    !net.mayDial(from, address) &&
    home === undefined &&
    net.evidence.agents.some((one) => one.node === node)
  )
    return hop({ state: 'unknown', message: msg`it was not tried, because its host could not be read` });
  if (!net.mayDial(from, address))
    return hop(
      home !== undefined && isPrivateAddress(address) && !instance.isVerified
        ? problemAt(
            home,
            'instance-unverified',
            msg`${instanceLabel(instance)} is registered on ${node} as ${placeText(to)}, which is not an address of that host, and no check tests it`,
          )
        : { state: 'unknown', message: OUTSIDE },
    );
  const outcome = net.try(from, to);
  if (outcome === undefined) return hop({ state: 'unknown', message: NOT_TRIED });
  return hop(
    outcome.result === 'open'
      ? { state: 'ok', message: msg`it accepts connections` }
      : failure(net, from, instance, to, outcome),
  );
}
