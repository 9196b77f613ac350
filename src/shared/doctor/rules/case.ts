/** What a rule of `doctor` is given, and what it returns. */
import { groupBy } from '../../group-by.js';
import { failureOf } from '../../live/evidence.js';
import type {
  AgentData,
  AgentRuntime,
  AgentSettings,
  HostFacts,
  InspectedAgent,
  LogEntry,
} from '../../live/inspection.js';
import type { ObservedMember } from '../../live/observations.js';
import { canFollowFrom } from '../../live/problem-codes.js';
import { followsFromHost } from '../../live/problems.js';
import { LEADERLESS } from '../../live/status.js';
import type { LiveDatacenter, LiveProblem } from '../../live/types.js';
import { type Gap, visibleIn } from '../../reading.js';
import { english, type Message, type Text } from '../../text/index.js';
import { sameAddress } from '../../values/index.js';
import type { Weighed } from '../codes.js';
import type { Finding, FindingPlace, InspectedEvidence, Observation } from '../types.js';

/** An inspected agent. What could not be read is undefined. */
export interface Agent {
  readonly node: string;
  readonly datacenter: string;
  readonly host: string;
  readonly seen: InspectedAgent;
  readonly settings: AgentSettings | undefined;
  readonly runtime: AgentRuntime | undefined;
  readonly data: AgentData | undefined;
  /** Empty if it knows none. */
  readonly leader: string | undefined;
  readonly members: readonly ObservedMember[] | undefined;
  /** Its API gave any answer, even an error. */
  readonly responds: boolean;
  readonly isServer: boolean;
  readonly machine: HostFacts | undefined;
  /** The errors with which it answered requests. Of several at once, only the first gets the real reason. */
  readonly errors: readonly Gap[];
  /** What it logged lately, since its start. */
  readonly recent: readonly LogEntry[];
}

export type Configured = Agent & { readonly settings: AgentSettings };

export interface Cause extends Omit<Finding, 'severity' | 'symptoms' | 'next' | 'unconfirmed'>, Weighed {
  readonly next?: Message | undefined;
  /** The tag of the name that it is about. */
  readonly tag?: string | undefined;
  /** The instances that it is about. */
  readonly subjects?: Finding['instances'];
  /** The problem of `status` that shows the cause, if one does. */
  readonly shownBy?: LiveProblem;
  readonly explains?: (problem: LiveProblem) => boolean;
}

/** What is known of a cluster without an inspection, as on the Overview. */
export interface LiveCase {
  readonly evidence?: InspectedEvidence;
  readonly at: number;
  readonly datacenters: readonly LiveDatacenter[];
  /** The host of each node of the document. */
  readonly hostOf: ReadonlyMap<string, string>;
  /** The inspected agents. */
  readonly agents: readonly Agent[];
  /** The errors and warnings of `status`. */
  readonly problems: readonly LiveProblem[];
  /** What the earlier rules have found. */
  readonly causes: readonly Cause[];
}

export interface Case extends LiveCase {
  readonly evidence: InspectedEvidence;
}

export type CauseRule<C = Case> = (c: C) => readonly (Cause | false | undefined)[];

/** Consul repeats a lasting error at least this often. */
const RECENT_MS = 75_000;
/** Start times and log times come from different clocks of a host. */
export const SLACK_MS = 1500;

export function agentsOf({ inspection, datacenters, survey, address }: InspectedEvidence): Agent[] {
  const planned = new Map(
    datacenters.flatMap((one) => one.planned ?? []).map(({ name, role }) => [name, role]),
  );
  const hosts = new Map(inspection.hosts.map(({ name, facts }) => [name, visibleIn(facts)]));
  return inspection.agents.map((seen) => {
    const [settings, runtime] = [visibleIn(seen.settings), visibleIn(seen.runtime)];
    const since = Math.max(seen.log.at - RECENT_MS, (runtime?.startedAt ?? 0) - SLACK_MS);
    return {
      node: seen.node,
      datacenter: seen.datacenter,
      host: seen.host,
      seen,
      settings,
      runtime,
      data: visibleIn(seen.data),
      leader: visibleIn(seen.leader),
      members: visibleIn(seen.members),
      responds: [seen.leader, seen.members].some(
        (reading) =>
          reading.state !== 'unavailable' ||
          reading.gap.cause === 'filtered' ||
          reading.gap.answer !== undefined,
      ),
      isServer: settings?.server ?? planned.get(seen.node) === 'server',
      machine: hosts.get(seen.host),
      errors: [
        failureOf(seen.leader),
        failureOf(seen.peers),
        ...survey.agents.map(({ node, failure }) =>
          node === seen.node && failure ? visibleIn(failure) : undefined,
        ),
        ...datacenters
          .filter(({ name }) => name === seen.datacenter)
          .flatMap(({ servers }) => servers.filter(({ node }) => address !== undefined || node === seen.node))
          .map(({ leader }) => failureOf(leader)),
      ].flatMap((gap) => gap ?? []),
      recent: visibleIn(seen.log)?.filter(({ at }) => at >= since) ?? [],
    };
  });
}

/** Returns the agents that run and whose settings are known. */
export const running = ({ agents }: Case): Configured[] =>
  agents.filter(
    (agent): agent is Configured =>
      agent.settings !== undefined && (agent.runtime?.state ?? 'running') === 'running',
  );

/** Returns {@link running} agents by the datacenter that they say they are in. */
export const eachPool = (c: Case): Configured[][] => [
  ...groupBy(running(c), ({ settings }) => settings.datacenter).values(),
];

export const isOnHost = ({ machine }: Agent, address: string): boolean =>
  machine?.addresses.some((one) => sameAddress(one, address)) ?? false;

/** Returns the recent and the earlier log lines of a datacenter's agents, oldest first. */
export function linesIn(c: Case, datacenter: string) {
  const isHere = (one: { readonly datacenter: string }): boolean => one.datacenter === datacenter;
  return [
    ...(c.evidence.history?.agents ?? [])
      .filter(isHere)
      .flatMap((log) => log.lines.map(({ first, text }) => ({ host: log.host, at: first, text }))),
    ...c.agents
      .filter(isHere)
      .flatMap(({ host, seen }) => (visibleIn(seen.log) ?? []).map((line) => ({ host, ...line }))),
  ].sort((a, b) => a.at - b.at);
}

export const placeOfAgent = ({ datacenter, node, host }: Agent): FindingPlace => ({ datacenter, node, host });

export const observed = (host: string, at: number, text: Text): Observation => ({
  host,
  at: new Date(at).toISOString(),
  text,
});

/** Returns something that was read of an agent. */
export const saw = ({ host, seen }: Agent, text: Text): Observation => observed(host, seen.leader.at, text);

/** Returns an agent's last recent log line that matches, if there is one. */
export function quoted(agent: Agent, pattern: RegExp): Observation[] {
  const line = agent.recent.findLast(({ text }) => pattern.test(text));
  return line === undefined ? [] : [observed(agent.host, line.at, line.text)];
}

/** Like {@link quoted}, but prefers the error with which the agent answered a request. */
export function complained(agent: Agent, pattern: RegExp): Observation[] {
  const reason = agent.errors.find((one) => pattern.test(english(one.reason)))?.reason;
  return reason === undefined ? quoted(agent, pattern) : [saw(agent, reason)];
}

export const hasOutage = ({ problems }: LiveCase, datacenter: string): boolean =>
  problems.some((one) => one.datacenter === datacenter && LEADERLESS.has(one.code));

/** Returns a test for the problems that follow when a datacenter's servers are at fault. */
export function ofServers(c: LiveCase, datacenter: string): (problem: LiveProblem) => boolean {
  const isOut = hasOutage(c, datacenter);
  return (problem) => {
    const isHere = problem.datacenter === datacenter;
    const followsFromOutage = problem.code === 'wan-cut' || (isHere && canFollowFrom(problem, 'leader'));
    return (isHere && canFollowFrom(problem, 'servers')) || (isOut && followsFromOutage);
  };
}

/** Returns a test for the problems that follow when these nodes are down or cut off. */
export function ofNodes(
  c: LiveCase,
  datacenter: string,
  nodes: readonly string[],
): (problem: LiveProblem) => boolean {
  const seen = c.evidence?.datacenters.find(({ name }) => name === datacenter);
  const live = c.datacenters.find(({ name }) => name === datacenter);
  const given = new Set(nodes);
  const agents = c.agents.filter(({ node }) => given.has(node));
  const names = new Set([...nodes, ...agents.flatMap(({ settings }) => settings?.nodeName || [])]);
  // A datacenter that is read through a client has the problems of that client.
  const affectsAll =
    live?.nodes.some(({ name, role }) => role === 'server' && given.has(name)) ||
    seen?.servers.some(({ node }) => given.has(node) || (node === '' && agents.length > 0));
  const ofAll = ofServers(c, datacenter);
  return (problem) =>
    nodes.some((node) => followsFromHost(problem, c.hostOf.get(node))) ||
    (canFollowFrom(problem, 'agent') && names.has(problem.node ?? '')) ||
    (affectsAll === true && ofAll(problem));
}

/** Returns a test for the problems that follow when a node cannot update its services and checks in the catalog. */
export const ofOutdatedCatalog =
  (datacenter: string, nodes: ReadonlySet<string>) =>
  ({ code, datacenter: own, node = '' }: LiveProblem): boolean =>
    nodes.has(node) && own === datacenter && canFollowFrom({ code }, 'sync');

export const ofAgents = (c: Case, agents: readonly Agent[]): ((problem: LiveProblem) => boolean) =>
  ofNodes(
    c,
    agents[0]?.datacenter ?? '',
    agents.map(({ node }) => node),
  );

/** Like {@link ofAgents}, and for a server also the problems of the agents that can no longer call it. */
export function ofCallers(c: Case, agent: Agent): (problem: LiveProblem) => boolean {
  const ofAgent = ofAgents(c, [agent]);
  return (problem) =>
    ofAgent(problem) ||
    (agent.isServer &&
      problem.datacenter === agent.datacenter &&
      ['client-failing', 'not-joined', 'checks-unsynced'].includes(problem.code));
}

/** Returns a cause at one agent. */
export const atAgent = (c: Case, agent: Agent, cause: Omit<Cause, keyof FindingPlace>): Cause => ({
  ...placeOfAgent(agent),
  explains: ofAgents(c, [agent]),
  ...cause,
});

/** Returns the errors that no earlier cause explains. */
export const openProblems = ({ problems, causes }: LiveCase): LiveProblem[] =>
  problems.filter(
    (problem) => problem.severity === 'error' && !causes.some(({ explains }) => explains?.(problem)),
  );

/** Returns whether an earlier cause is at this node. */
export const isBlamed = ({ causes }: LiveCase, node: string): boolean =>
  causes.some((cause) => cause.node === node || cause.nodes?.includes(node));

/** Returns whether an agent shows any sign of being cut off, or of failing its work. */
export const isTroubled = (c: Case, agent: Agent): boolean =>
  !agent.leader ||
  c.problems.some(
    ({ node, code, severity }) =>
      node === agent.node && severity === 'error' && canFollowFrom({ code }, 'agent'),
  );

/** Returns whether one agent has another as a living member; undefined if its members are unknown. */
export const sees = ({ members }: Agent, { settings }: Configured): boolean | undefined =>
  members?.some(
    ({ name, address, status }) =>
      status === 'alive' &&
      name === settings.nodeName &&
      (settings.advertise === '' || sameAddress(address, settings.advertise)),
  );

/** Returns whether two agents are not in one gossip pool. If ACLs hide their members, different leaders show it. */
export function areApart(a: Configured, b: Configured): boolean {
  const views = [sees(a, b), sees(b, a)];
  return views.includes(false) || (views.includes(undefined) && (!a.leader || a.leader !== b.leader));
}

/** Returns the agent that stands for the cluster among groups that disagree: a led server of the largest group. */
export function referenceOf<T extends Agent>(
  agents: readonly T[],
  agree: (a: T, b: T) => boolean,
): T | undefined {
  const weightOf = ({ isServer, leader }: Agent): number =>
    1 + (isServer ? 1000 : 0) + (isServer && leader ? 1e6 : 0);
  const support = (one: T): number =>
    agents.reduce((sum, other) => sum + (other === one || agree(one, other) ? weightOf(other) : 0), 0) +
    weightOf(one) / 1e7;
  return agents.map((agent) => ({ agent, weight: support(agent) })).sort((a, b) => b.weight - a.weight)[0]
    ?.agent;
}

/**
 * Splits failed links among the fewest nodes, and returns each of these with its links. If both ends explain as many, the end `to` is
 * blamed.
 */
export function blameLinks<T extends { readonly from: string; readonly to: string }>(
  links: readonly T[],
): { readonly node: string; readonly links: readonly T[] }[] {
  const blamed = [];
  for (let left = links; left.length > 0;) {
    const score = new Map<string, number>();
    for (const { from, to } of left) {
      score.set(to, (score.get(to) ?? 0) + 1.001);
      score.set(from, (score.get(from) ?? 0) + 1);
    }
    const [node = ''] = [...score].sort((a, b) => b[1] - a[1])[0] ?? [];
    const touches = ({ from, to }: T): boolean => from === node || to === node;
    blamed.push({ node, links: left.filter(touches) });
    left = left.filter((link) => !touches(link));
  }
  return blamed;
}
