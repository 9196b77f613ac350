/** Causes that only an agent's own words show, because the other side or its files could not be read. */
import { asName, type Message, msg } from '../../text/index.js';
import { addressOf, bracketed, sameAddress } from '../../values/index.js';
import type { FaultCode } from '../codes.js';
import {
  type Agent,
  atAgent,
  type Case,
  type Cause,
  type CauseRule,
  complained,
  isBlamed,
  isTroubled,
  observed,
  ofAgents,
  ofNodes,
  openProblems,
  quoted,
  running,
  sees,
} from './case.js';
import { SAME_ID, SAME_NAME, WRONG_DATACENTER, WRONG_KEY } from './identity.js';
import { portTests } from './network.js';
import { callsInPlain, SET_VERIFY_OUTGOING } from './tls.js';

const SIGNS: readonly (readonly [FaultCode, RegExp, (node: string) => Message])[] = [
  ['disk-full', /no space left on device/, (node) => msg`${node} cannot store its data: its disk is full`],
  [
    'gossip-key-mismatch',
    WRONG_KEY,
    (node) => msg`${node} and the agents that it joins have different gossip keys`,
  ],
  [
    'datacenter-mismatch',
    WRONG_DATACENTER,
    (node) => msg`${node} and the agents that it joins are in different datacenters`,
  ],
  ['node-id-duplicate', SAME_ID, (node) => msg`${node} has the same node ID as another agent`],
  ['node-name-duplicate', SAME_NAME, (node) => msg`${asName(node)} has the same name as another agent`],
  [
    'node-id-differs',
    /is reserved by node/,
    (node) => msg`${node} cannot register: the catalog has its name under another node ID`,
  ],
  [
    'certificate-expired',
    /x509: certificate has expired|tls: expired certificate/,
    (node) => msg`${node} or a server has a certificate that is not valid at this time`,
  ],
  [
    'certificate-name',
    /x509: certificate (is valid for|is not valid for any|specifies an incompatible|relies on legacy)/,
    (node) => msg`${node} rejects a server’s certificate for its names or usage`,
  ],
  [
    'certificate-untrusted',
    /x509: certificate signed by unknown|tls: (bad certificate|unknown certificate authority)/,
    (node) => msg`${node} and a server do not trust each other’s certificates`,
  ],
  [
    'tls-mismatch',
    /Non-TLS connection attempted|tls: (client didn't provide a certificate|certificate required|no certificates configured)/,
    (node) => msg`${node} and another agent have different TLS settings`,
  ],
];

/** Once an agent is a member, such a line is outdated, or about another agent. */
const AGAINST_JOINING: ReadonlySet<FaultCode> = new Set([
  'gossip-key-mismatch',
  'datacenter-mismatch',
  'node-id-duplicate',
  'node-name-duplicate',
]);

/** These are about the requests of programs, the targets of checks, or other agents' registrations. */
const OF_OTHERS = /agent\.(http|https|dns|grpc|envoy|proxycfg|fsm)\b|\bhttp: |Check (is now|socket)|check=/;

const ownWords = (agent: Agent): Agent => ({
  ...agent,
  recent: agent.recent.filter(({ text }) => !OF_OTHERS.test(text)),
});

/** Returns whether a server that an agent cannot dial is a living member, so that only its RPC port can be at fault. */
function dialsLivingServer(agent: Agent, text: string): boolean {
  const address = addressOf(/dial tcp (?:\S+->)?(\S+:\d+):/.exec(text)?.[1] ?? '');
  return (
    agent.members?.some((one) => one.server && one.status === 'alive' && sameAddress(one.address, address)) ??
    false
  );
}

/** Returns the servers that may have presented a certificate to an agent. */
function serversKnownTo({ members = [], node }: Agent): Pick<Cause, 'nodes'> {
  const nodes = members.flatMap(({ name, server, status }) =>
    server && status === 'alive' && name !== node ? name : [],
  );
  return nodes.length === 0 ? {} : { nodes };
}

const DROPPED = /rpc error.*(EOF|connection reset|broken pipe|session shutdown)/;

/** Returns the first sign that the other agents have logged about a member. */
function toldByOthers(c: Case, node: string, isAbout: (text: string) => boolean) {
  const others = c.agents.filter((agent) => agent.node !== node);
  const [found] = others.map(ownWords).flatMap((agent) =>
    SIGNS.flatMap(([code, pattern, message]) => {
      const joined = agent.recent.findLastIndex(({ text }) => text.includes(`EventMemberJoin: ${node} `));
      const lines = AGAINST_JOINING.has(code) ? agent.recent.slice(joined + 1) : agent.recent;
      const line = lines.findLast(({ text }) => pattern.test(text) && isAbout(text));
      return line
        ? { code, message: message(node), evidence: [observed(agent.host, line.at, line.text)] }
        : [];
    }),
  );
  return found;
}

/** Returns the reason for which other agents refuse the connections from an inspected agent's address. */
function refusedByOthers(c: Case, agent: Agent): Cause | undefined {
  const address = agent.settings?.advertise;
  const isShared = c.agents.some(
    (other) => other.node !== agent.node && other.settings?.advertise === address,
  );
  if (!address || isShared) return undefined;
  const found = toldByOthers(c, agent.node, (text) => text.includes(`from=${bracketed(address)}:`));
  // An agent also logs these when it is the one that differs.
  const isOthers =
    found && c.agents.some((other) => other.host === found.evidence[0]?.host && isBlamed(c, other.node));
  return found && !isOthers ? atAgent(c, agent, { ...found, likely: true }) : undefined;
}

function rpcSign(c: Case, agent: Agent) {
  const isTested = portTests(c).some(({ from, purpose }) => from === agent.node && purpose === 'rpc');
  const dials = { ...agent, recent: agent.recent.filter(({ text }) => dialsLivingServer(agent, text)) };
  const hangs =
    !agent.isServer &&
    agent.leader === undefined &&
    agent.members?.some(({ server, status }) => server && status === 'alive');
  const evidence = complained(
    dials,
    hangs ? /dial tcp|timed? ?out|no (answer|response)|within/i : /dial tcp/,
  );
  const isDialError = complained(dials, /dial tcp/).length > 0;
  // A server that requires TLS closes a plain connection, and tells only its own log why.
  const dropped = isDialError ? [] : [...complained(agent, DROPPED), ...evidence].slice(0, 1);
  if (dropped.length > 0 && callsInPlain(agent))
    return atAgent(c, agent, {
      code: 'tls-mismatch',
      likely: true,
      message: msg`${agent.node} has certificates, but calls the servers without TLS: it lacks verify_outgoing`,
      evidence: dropped,
      next: SET_VERIFY_OUTGOING,
    });
  if (isTested || evidence.length === 0) return undefined;
  if (!isDialError)
    return atAgent(c, agent, {
      code: 'rpc-blocked',
      likely: true,
      message: msg`${agent.node} sees the servers in gossip, but its calls to them get no answer`,
      evidence,
      next: msg`Either a firewall blocks 8300/tcp, or the servers reject its TLS settings. Diagnose its host and a server’s host over SSH to tell which.`,
    });
  return atAgent(c, agent, {
    code: 'rpc-blocked',
    likely: true,
    message: msg`${agent.node} sees the servers in gossip, but cannot reach their RPC port`,
    evidence,
  });
}

const ofTroubled: CauseRule = (c) => {
  const open = openProblems(c);
  const found = c.agents.map(ownWords).flatMap((agent) => {
    if (isBlamed(c, agent.node) || !isTroubled(c, agent) || !open.some(ofAgents(c, [agent]))) return [];
    const hasJoined = running(c).some(
      (own) =>
        own.node === agent.node &&
        c.agents.some((other) => other.node !== own.node && other.leader && sees(other, own)),
    );
    const [code, pattern, message] =
      SIGNS.find(
        ([kind, one]) => !(hasJoined && AGAINST_JOINING.has(kind)) && complained(agent, one).length > 0,
      ) ?? [];
    return (
      (code && pattern && message
        ? atAgent(c, agent, {
            code,
            likely: true,
            message: message(agent.node),
            evidence: complained(agent, pattern),
            ...(code === 'certificate-name' && serversKnownTo(agent)),
          })
        : (refusedByOthers(c, agent) ?? rpcSign(c, agent))) ?? []
    );
  });
  // Servers without a leader all tell the same story.
  return found.filter(
    (cause, index) =>
      !found
        .slice(0, index)
        .some(
          (other) =>
            other.code === cause.code &&
            open.filter((one) => cause.explains?.(one)).every((one) => other.explains?.(one)),
        ),
  );
};

/** A member that could not be inspected may appear in the logs of the others. */
const ofAbsent: CauseRule = (c) =>
  openProblems(c).map(({ code: symptom, datacenter, node = '' }) => {
    const member = c.datacenters.flatMap(({ nodes }) => nodes).find(({ name }) => name === node);
    if (
      !/^node-(failed|left|missing)$/.test(symptom) ||
      !member?.address ||
      c.agents.some((one) => one.node === node)
    )
      return undefined;
    const isAbout = (text: string): boolean =>
      text.includes(`'${node}'`) || text.includes(`from=${member.address}:`);
    const found = toldByOthers(c, node, isAbout);
    return found && { ...found, datacenter, node, likely: true, explains: ofNodes(c, datacenter, [node]) };
  });

/** Gossip falls back to TCP, so nothing else shows blocked UDP towards a member whose host was not tested. */
const ofUdp: CauseRule = (c) => {
  const tested = (a: string, b: string): boolean =>
    portTests(c).some(({ from, to, protocol }) => protocol === 'udp' && from === a && to === b);
  const [found] = c.agents.flatMap((agent) => {
    const lines = agent.recent.filter(({ at, text }) => {
      const peer = /memberlist\.lan: .*Was able to connect to (\S+) .*probes failed/.exec(text)?.[1];
      return (
        peer !== undefined &&
        at > agent.seen.log.at - 15_000 &&
        !tested(agent.node, peer) &&
        !isBlamed(c, peer)
      );
    });
    // A busy host loses single datagrams.
    return lines.length < 3 || isBlamed(c, agent.node) ? [] : { ...agent, recent: lines };
  });
  return [
    found &&
      atAgent(c, found, {
        code: 'udp-blocked',
        likely: true,
        message: msg`${found.node} reaches other agents over TCP, but not over UDP`,
        evidence: quoted(found, /probes failed/),
      }),
  ];
};

export const SIGN_RULES = [ofTroubled, ofAbsent, ofUdp];
