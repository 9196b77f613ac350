/** Issues about the machines outside the cluster that gain or lose access to private ports. Pure. */

import type { DesiredPrivatePorts, PrivateRules } from '../../../desired/types.js';
import { groupBy } from '../../../group-by.js';
import { oncePer } from '../../../memo.js';
import type { Facts, ReachableFacts } from '../../../plan/facts.js';
import type { PlanIssue } from '../../../plan/types.js';
import { firstOf, joinReasons, type Message, msg, offering, type Text } from '../../../text/index.js';
import { entryText, type Opening, sourcesWithPorts } from '../../../topology/private-ports.js';
import { insideOf, subtractPorts } from '../../../values/index.js';
import type { PlannedHost } from '../../contract/plan.js';
import { knowsUsers, usersOf } from './port-users.js';
import { hasAgent, installedOn, interfaceAddresses } from './private-rules.js';

type Finding = Omit<PlanIssue, 'host'>;

/** Computed once for all hosts, whose desired states share the list of members. */
const ownAddresses = oncePer((all: Facts) =>
  oncePer((members: DesiredPrivatePorts['members']) => new Set(interfaceAddresses(members, all))),
);

/** A new cluster's `networks` are there to reach Consul's ports, so it asks only about the user's. */
function toNetworks({ node, facts, all }: PlannedHost, { consul, ports }: PrivateRules): Finding | undefined {
  const { outsiders = [], members = [] } = node.privatePorts ?? {};
  const networks = outsiders.filter((one) => one.includes('/') || !ownAddresses(all)(members).has(one));
  const installed = installedOn(facts);
  const hasNewPorts = subtractPorts(ports, installed?.ports ?? []).length > 0;
  const hasNewSources = installed !== undefined && networks.some((one) => !installed.admitted.includes(one));
  if (networks.length === 0 || !(hasNewPorts || hasNewSources)) return undefined;
  return {
    severity: 'confirm',
    code: 'private-networks',
    message: msg`Every machine in ${networks} can reach these private ports: ${[...ports, ...consul]}. Traffic that a host routes to these networks is filtered too, so these ports are also private on machines there that have no node`,
    hint: offering(
      msg`To admit only the cluster’s hosts, remove networks from the document. To admit another machine to one port, use an entry such as ${entryText({ port: '5432', from: ['192.0.2.50'] })} in privatePorts.`,
      'networks',
      'private-ports',
    ),
  };
}

/** Returns the parts of some openings that the others lack. */
const beyond = (some: readonly Opening[] = [], others: readonly Opening[] = []): Opening[] =>
  some.flatMap(({ port, from }) => {
    const lacking = from.filter((source) => {
      const covered = others.flatMap((other) => (insideOf(other.from)(source) ? other.port : []));
      return subtractPorts([port], covered).length > 0;
    });
    return lacking.length === 0 ? [] : { port, from: lacking };
  });

const reachableIn = oncePer((all: Facts) =>
  Object.values(all).filter((facts): facts is ReachableFacts => facts.reachable),
);

/** What any host of the cluster admits already. The user has confirmed that before. */
const confirmedIn = oncePer((all: Facts): Opening[] => {
  const installed = reachableIn(all).flatMap((facts) => installedOn(facts)?.openings ?? []);
  return [...new Map(installed.map((opening) => [entryText(opening), opening])).values()];
});

/** Names each user of a port once, with its hosts unless all have it. */
function usersAmong(hosts: readonly ReachableFacts[], port: string): Text[] {
  const found = hosts.flatMap((facts) => usersOf(facts, [port]).map((user) => ({ user, host: facts.host })));
  return [...groupBy(found, ({ user }) => user)].map(([user, places]) =>
    places.length === hosts.length ? user : msg`${user} on ${places.map(({ host }) => host)}`,
  );
}

function openingText(hosts: readonly ReachableFacts[], { port, from }: Opening): Message {
  const users = usersAmong(hosts, port);
  const isOpenNow = hosts.some((facts) => subtractPorts([port], installedOn(facts)?.ports ?? []).length > 0);
  if (users.length > 0 && isOpenNow)
    return msg`${from} at port ${port}, which leads to ${users}, and closes for all other machines`;
  if (users.length > 0) return msg`${from} at port ${port}, which leads to ${users}`;
  return hosts.every(knowsUsers)
    ? msg`${from} at port ${port}, where nothing listens yet`
    : msg`${from} at port ${port}, where it is unknown what listens`;
}

/** All hosts get the same sentence about a new opening, so that the user confirms it once. */
const textsForCluster = oncePer((_all: Facts) => new Map<string, Message>());

function clusterText({ node, all }: PlannedHost, opening: Opening): Message {
  const texts = textsForCluster(all);
  const known = texts.get(entryText(opening));
  if (known !== undefined) return known;
  const members = new Set(node.privatePorts?.members.map(({ host }) => host));
  const text = openingText(
    reachableIn(all).filter(({ host }) => members.has(host)),
    opening,
  );
  texts.set(entryText(opening), text);
  return text;
}

/** Returns each source with the port, and with each program or container that it reaches there. */
const accessBy = (facts: ReachableFacts, { port, from }: Opening): string[] =>
  from.flatMap((source) => [port, ...usersOf(facts, [port])].map((target) => `${source} ${target}`));

function added(input: PlannedHost, rules: PrivateRules): Finding | undefined {
  const { facts, all } = input;
  const openings = beyond(rules.openings, installedOn(facts)?.openings);
  const texts = openings.flatMap((opening) => {
    const isNewToCluster = beyond([opening], confirmedIn(all)).length > 0;
    if (isNewToCluster) return clusterText(input, opening);
    const isUnusedHere = knowsUsers(facts) && usersOf(facts, [opening.port]).length === 0;
    return isUnusedHere ? [] : openingText([facts], opening);
  });
  if (texts.length === 0) return undefined;
  return {
    severity: 'confirm',
    code: 'private-from',
    scope: openings.flatMap((opening) => accessBy(facts, opening)),
    message: msg`These machines outside the cluster gain access: ${joinReasons(texts)}`,
    hint: msg`The rules trust the source address, and do not encrypt the traffic. For a program on the host’s network, the host’s firewall must open the port too.`,
  };
}

/** A port that is no longer private has an issue of its own. */
function removed(facts: ReachableFacts, rules: PrivateRules): Finding | undefined {
  const open = subtractPorts(['1-65535'], rules.ports);
  const had = (installedOn(facts)?.openings ?? []).flatMap(({ port, from }) =>
    subtractPorts([port], open).map((kept) => ({ port: kept, from })),
  );
  const ended = beyond(had, rules.openings);
  if (ended.length === 0) return undefined;
  const sources = firstOf(sourcesWithPorts(ended));
  const users = usersOf(
    facts,
    ended.map(({ port }) => port),
  );
  return {
    severity: 'warning',
    code: 'private-from-ends',
    message:
      users.length === 0
        ? msg`These machines are no longer admitted, but their open connections stay: ${sources}`
        : msg`These machines are no longer admitted to ${users}, but their open connections stay: ${sources}`,
    hint: msg`To end the connections, restart the application.`,
  };
}

/** Someone's VPN may rely on the route that the gateway's rules close. */
function gateway({ node, facts }: PlannedHost, { ports }: PrivateRules): Finding | undefined {
  const { masquerades, installed, isOlder } = facts.containerApi?.private ?? {};
  const isClosed = installed !== undefined && !isOlder;
  const isAlone = (node.privatePorts?.members.length ?? 0) < 2;
  if (masquerades === undefined || isClosed || isAlone || !hasAgent(facts)) return undefined;
  const example = entryText({ port: ports[0] ?? '5432', from: ['10.8.0.0/24'] });
  return {
    severity: 'confirm',
    code: 'private-gateway',
    message: msg`${node.host} masquerades for other machines, as a NAT gateway or a VPN server does. They will no longer reach the private ports of the other hosts through it`,
    hint: offering(
      msg`To keep a port of your own open to them, name their addresses in privatePorts, as in ${example}.`,
      'private-ports',
    ),
  };
}

export const outsiderIssues = (input: PlannedHost, rules: PrivateRules): (Finding | undefined)[] => [
  toNetworks(input, rules),
  added(input, rules),
  removed(input.facts, rules),
  gateway(input, rules),
];
