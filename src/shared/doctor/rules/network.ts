/** Blocked ports, and agents that have not joined. */

import { groupBy } from '../../group-by.js';
import { failureOf } from '../../live/evidence.js';
import type { PortTest } from '../../live/inspection.js';
import { privatePortText, rulesAgainst } from '../../probes/reach.js';
import { visibleIn } from '../../reading.js';
import { type Message, msg, offering, suggest } from '../../text/index.js';
import { asKind } from '../../text/kinds.js';
import {
  addressOf,
  endpoint,
  isIpAddress,
  isLoopback,
  parseEndpoint,
  sameAddress,
} from '../../values/index.js';
import type { FaultCode } from '../codes.js';
import type { Observation } from '../types.js';
import {
  areApart,
  atAgent,
  blameLinks,
  type Case,
  type CauseRule,
  type Configured,
  eachPool,
  hasOutage,
  isBlamed,
  isOnHost,
  observed,
  ofAgents,
  ofNodes,
  openProblems,
  placeOfAgent,
  quoted,
  running,
  saw,
} from './case.js';
import { leadsTo } from './identity.js';
import { ruleAgainst } from './packet-filter.js';
import { hasMoved } from './raft.js';

const SHOWN = 3;

export const portTests = ({ evidence }: Case): readonly PortTest[] =>
  visibleIn(evidence.inspection.ports) ?? [];

export function testsSeen(c: Case, tests: readonly PortTest[]): Observation[] {
  return tests
    .slice(0, SHOWN)
    .map(({ from, to, address, port, protocol }) =>
      observed(
        c.agents.find(({ node }) => node === from)?.host ?? from,
        c.evidence.inspection.ports.at,
        msg`no answer from ${to} at ${endpoint(address, port)}/${protocol}`,
      ),
    );
}

export const linksOf = (tests: readonly PortTest[]) =>
  [...groupBy(tests, ({ from, to }) => `${from} ${to}`).values()].map(([{ from, to }]) => ({ from, to }));

const portsOf = (tests: readonly PortTest[]): string[] =>
  [...new Set(tests.map(({ port, protocol }) => `${port}/${protocol}`))].sort();

function codeOf(tests: readonly PortTest[]): FaultCode {
  const has = (purpose: PortTest['purpose']): boolean =>
    tests.some((one) => one.purpose === purpose && one.protocol === 'tcp');
  return has('lan') ? 'gossip-blocked' : has('rpc') ? 'rpc-blocked' : 'udp-blocked';
}

/** Returns the hosts that the Docker networks of a host cover. */
function coveredOn({ evidence }: Case, host: string | undefined): string[] {
  const { covering } = evidence.survey.hosts.find((one) => one.host === host) ?? {};
  return ((covering && visibleIn(covering)) ?? []).flatMap(({ hosts }) => hosts);
}

/** The replies take the wrong way too, so such a link fails in both directions. */
function isCovered(c: Case, { from, to }: PortTest): boolean {
  const [one = '', other = ''] = [from, to].map((node) => c.hostOf.get(node));
  return coveredOn(c, one).includes(other) || coveredOn(c, other).includes(one);
}

const overlaps: CauseRule = (c) =>
  c.problems.map((shownBy) => {
    const { code, datacenter, host, message, hint } = shownBy;
    if (code !== 'network-overlap' || host === undefined) return undefined;
    const ends = [host, ...coveredOn(c, host)];
    const ofEnds = ofNodes(
      c,
      datacenter,
      [...c.hostOf].flatMap(([node, own]) => (ends.includes(own) ? node : [])),
    );
    return {
      code,
      datacenter,
      host,
      message,
      next: hint,
      shownBy,
      evidence: testsSeen(
        c,
        portTests(c).filter((test) => test.result === 'blocked' && isCovered(c, test)),
      ),
      explains: (problem) =>
        problem === shownBy || (ofEnds(problem) && problem.code !== 'container-not-running'),
    };
  });

/** Returns the blocked tests by the node at fault: the one whose host has a rule against them, or else the one that most of them share. If there are several, each with a firewall, every one blocks what it receives. */
function blamedInLan(c: Case) {
  const agentOf = (name: string) => c.agents.find(({ node }) => node === name);
  const tests = portTests(c)
    .filter((test) => test.result === 'blocked' && test.purpose !== 'wan' && !isCovered(c, test))
    .map((test) => {
      const [from, to] = [agentOf(test.from), agentOf(test.to)];
      const outward = from && to && ruleAgainst(test, from, to);
      const rule = outward ?? (from && to && ruleAgainst(test, to, from));
      const keptBy =
        from?.machine && rulesAgainst(to?.machine?.privatePorts, test.port, from.machine.addresses);
      return { ...test, rule, keptBy, owner: (rule ?? keptBy) && (outward ? test.from : test.to) };
    });
  const owners = new Set(tests.flatMap(({ owner }) => owner || []));
  // A rule also stops the answers to the tests in the other direction.
  const ownerOf = ({ owner, from, to }: (typeof tests)[number]) =>
    owner ?? [to, from].find((node) => owners.has(node));
  const others = tests.filter((test) => ownerOf(test) === undefined);
  const shared = blameLinks(others);
  const areFirewalls = shared.length > 1 && others.every(({ to }) => agentOf(to)?.machine?.firewall);
  return [
    ...[...owners].map((node) => ({ node, links: tests.filter((test) => ownerOf(test) === node) })),
    ...(areFirewalls
      ? [...groupBy(others, ({ to }) => to)].map(([node, links]) => ({ node, links }))
      : shared),
  ];
}

const blockedInLan: CauseRule = (c) =>
  blamedInLan(c).map(({ node, links }) => {
    const agent = c.agents.find((one) => one.node === node);
    if (agent === undefined) return undefined;
    const incoming = links.filter(({ to }) => to === node);
    const others = [...new Set(links.map(({ from, to }) => (to === node ? from : to)))];
    const { firewall } = agent.machine ?? {};
    const ports = portsOf(links);
    const kept = incoming.find(({ keptBy }) => keptBy !== undefined);
    // Both ends of a blocked link can have the symptoms.
    const ofOthers = ofNodes(c, agent.datacenter, others);
    const ofOwn = ofAgents(c, [agent]);
    return atAgent(c, agent, {
      code: codeOf(links),
      message:
        incoming.length > 0
          ? msg`${others} cannot reach ${node} on ${ports}`
          : msg`${node} cannot reach ${others} on ${ports}`,
      links: linksOf(links),
      ...(kept && {
        next: offering(
          msg`Give ${others} the right advertise address in the document, and apply it${suggest('apply')}. For an agent that is not in the document, add its address to networks.`,
          'hosts',
          'networks',
        ),
      }),
      // Whatever blocks gossip over TCP is likely to block UDP too, which an old agent cannot be tested for.
      targets: portsOf([
        ...links,
        ...links
          .filter(({ purpose }) => purpose === 'lan')
          .map((one) => ({ ...one, protocol: 'udp' as const })),
      ]),
      evidence: [
        ...testsSeen(c, links),
        ...[...new Set(links.flatMap(({ rule }) => rule ?? []))]
          .slice(0, SHOWN)
          .map((rule) => saw(agent, asKind('firewall-rule', `iptables ${rule}`))),
        ...(kept?.keptBy ? [saw(agent, privatePortText(agent.host, kept.port, kept.keptBy))] : []),
        ...(firewall && incoming.length > 0 ? [saw(agent, msg`${firewall} is active`)] : []),
      ],
      explains: (problem) =>
        ofOwn(problem) ||
        (ofOthers(problem) &&
          problem.node !== undefined &&
          problem.code !== 'container-not-running' &&
          !isBlamed(c, problem.node)),
    });
  });

/** Servers join the WAN pool by themselves, where one that had another datacenter stays under its old name. */
const formerDatacenter: CauseRule = (c) => {
  const servers = running(c).filter(({ isServer }) => isServer);
  if (servers.some(({ settings }) => settings.joinWan.length > 0)) return [];
  const unknown = c.evidence.datacenters
    .flatMap(({ reaches }) => visibleIn(reaches) ?? [])
    .filter(
      ({ datacenter, leader }) =>
        failureOf(leader) && !servers.some((one) => one.settings.datacenter === datacenter),
    );
  return unknown.flatMap(({ datacenter: former }) =>
    servers.map((agent) => {
      const name = `${agent.settings.nodeName}.${former}`;
      const [evidence] = servers.flatMap(({ host, seen }) =>
        (visibleIn(seen.log) ?? []).flatMap(({ at, text }) =>
          text.includes(` ${name} `) ? observed(host, at, text) : [],
        ),
      );
      return (
        evidence && {
          ...placeOfAgent(agent),
          code: 'former-datacenter',
          message: msg`the servers still list ${former}, which ${agent.node} used to be in`,
          evidence: [evidence],
          next: msg`Run this on a server: ${`consul force-leave -wan -prune ${name}`}`,
          explains: ({ code, message }) => code === 'wan-cut' && message.values.includes(former),
        }
      );
    }),
  );
};

/** Servers may also reach each other through mesh gateways, so a silent port counts only with a symptom. */
const blockedInWan: CauseRule = (c) => {
  const cuts = openProblems(c).filter(({ code }) => code === 'wan-cut');
  const [cut] = cuts;
  if (cut === undefined) return [];
  const tests = portTests(c).filter(({ result, purpose }) => result === 'blocked' && purpose === 'wan');
  const blamed = c.agents.find(({ node }) => node === blameLinks(tests)[0]?.node);
  const logged = c.agents.flatMap((agent) =>
    quoted(agent, /\.wan:.*(Failed|failed)|\(WAN\).*(failed|couldn't)|no path was found/),
  );
  const cutOff = c.datacenters.filter(({ name }) =>
    c.evidence.datacenters.some((one) => one.name === name && one.forwarded),
  );
  return [
    {
      ...(blamed ? placeOfAgent(blamed) : { datacenter: cut.datacenter }),
      code: 'wan-blocked',
      message:
        tests.length > 0
          ? msg`the servers of different datacenters cannot reach each other on ${portsOf(tests)}`
          : cut.message,
      ...(tests.length > 0 ? { links: linksOf(tests), targets: portsOf(tests) } : { likely: true }),
      evidence: [
        ...testsSeen(c, tests),
        ...logged.slice(0, 1),
        observed(c.agents[0]?.host ?? '', c.at, cut.message),
      ],
      explains: ({ code, datacenter }) =>
        code === 'wan-cut' ||
        (['stale', 'unreadable'].includes(code) && cutOff.some(({ name }) => name === datacenter)),
    },
  ];
};

export const JOIN_FAILED = /Failed to (join|resolve)|Join cluster failed|No servers to join|Cannot discover/;

/** A firewall that rejects, a missing route and a host that is off all give these errors. */
const UNROUTABLE = /Failed to join.*(no route to host|network is unreachable)/;
const CHECK_NETWORK = msg`Check that the other host runs, that the routes lead there, and that no firewall rejects 8301 (TCP and UDP).`;

function whyAlone({ node, settings: { join } }: Configured, isWaiting: boolean): Message {
  if (join.length === 0) return msg`${node} has not joined the cluster: it has no retry_join`;
  if (!isWaiting) return msg`${node} has not joined the cluster: no agent answers at ${join}`;
  return msg`${node} has not joined the cluster, although it can reach it: it has left, or has not tried again yet`;
}

function wrongPort(
  { node, settings: { join, ports } }: Configured,
  others: readonly Configured[],
): Message | undefined {
  const found = join.flatMap((entry) =>
    others
      .filter((other) => isOnHost(other, addressOf(entry)))
      .map(({ settings }) => ({
        given: Number(parseEndpoint(entry)?.port ?? ports.lan),
        right: settings.ports.lan,
      })),
  );
  const [first] = found;
  return first && found.every(({ given, right }) => given !== right)
    ? msg`${node} has not joined the cluster: it joins port ${String(first.given)}, but the gossip port is ${String(first.right)}`
    : undefined;
}

const notJoining: CauseRule = (c) =>
  eachPool(c).flatMap((pool) =>
    pool.map((agent) => {
      const { node, settings, members, leader, isServer } = agent;
      const others = pool.filter((other) => other !== agent && other.responds);
      const isAlone = members
        ? members.every(({ name, status }) => name === settings.nodeName || status !== 'alive')
        : others.length > 0 &&
          (!isServer || visibleIn(agent.seen.peers)?.length === 0) &&
          others.some((other) => other.leader);
      if (leader !== '' || !isAlone || isBlamed(c, node)) return undefined;
      if (hasMoved(agent) && !pool.some((other) => other.leader)) return undefined;
      const failed = quoted(agent, JOIN_FAILED);
      const reachable = others.filter((other) => !isBlamed(c, other.node) && areApart(agent, other));
      const targets = pool.filter((other) => settings.join.some((entry) => leadsTo(entry, agent, other)));
      // Whatever stops those that it joins is the cause. A server that has lost its peers is left to the rules on Raft.
      const isExplained =
        targets.length > 0
          ? targets.every((other) => isBlamed(c, other.node))
          : reachable.length === 0 &&
            c.causes.some((one) => one.datacenter === agent.datacenter || one.datacenter === '');
      const isJoined = others.some((other) =>
        other.settings.join.some(
          (entry) => leadsTo(entry, other, agent) || isOnHost(agent, addressOf(entry)),
        ),
      );
      const isSoleServer =
        isServer &&
        reachable.every((other) => !other.isServer) &&
        (failed.length === 0 || (visibleIn(agent.seen.peers)?.length ?? 0) > 0);
      const hasLostServers = !isServer && reachable.length === 0 && members?.some(({ server }) => server);
      if (
        isExplained ||
        isSoleServer ||
        hasLostServers ||
        (settings.join.length === 0 && isJoined && hasOutage(c, agent.datacenter))
      )
        return undefined;
      // A host may have the address, while its agent listens on another.
      const isWaiting =
        targets.length > 0 &&
        (failed.length === 0 ||
          settings.join
            .map(addressOf)
            .some(
              (address) =>
                !isIpAddress(address) ||
                targets.some((other) => sameAddress(address, other.settings.advertise)),
            ));
      const unroutable = quoted(agent, UNROUTABLE);
      const isUnroutable = unroutable.length > 0;
      if (isUnroutable && isWaiting)
        return atAgent(c, agent, {
          code: 'gossip-blocked',
          likely: true,
          message: msg`${node} has not joined the cluster: the network does not let it reach ${settings.join}`,
          evidence: unroutable,
          next: CHECK_NETWORK,
        });
      return atAgent(c, agent, {
        code: 'not-joining',
        ...(isUnroutable && {
          likely: true,
          next: msg`${CHECK_NETWORK} Change retry_join only if no server has that address.`,
        }),
        message: wrongPort(agent, others) ?? whyAlone(agent, isWaiting),
        ...(isWaiting && {
          likely: true,
          next: msg`Wait 30 seconds for its next attempt, or run consul join on its host.`,
        }),
        targets: pool
          .flatMap((other) => (other !== agent && other.isServer && other.settings.advertise) || [])
          .filter((address) => !isLoopback(address)),
        evidence: [
          saw(agent, members ? msg`it has no other living member` : msg`it knows no leader`),
          ...failed,
        ],
      });
    }),
  );

export const PORT_RULES = [overlaps, blockedInLan];
export const JOIN_RULES = [notJoining];
export const WAN_RULES = [formerDatacenter, blockedInWan];
