/** What happened in a datacenter, as the logs and hosts of its agents recorded it. */

import { groupBy } from '../../group-by.js';
import { instanceLabel } from '../../live/instance-label.js';
import { visibleIn } from '../../reading.js';
import { type Message, msg } from '../../text/index.js';
import { isClaimId } from '../../values/claims.js';
import { addressOf, sameAddress } from '../../values/index.js';
import { type Agent, type Case, observed, SLACK_MS } from '../rules/case.js';
import type { Observation } from '../types.js';
import type { AgentHistory, FoldedLine, HistoryEvidence, OwnRun, ProcessEvent } from './evidence.js';
import { type SignKind, signOf } from './signs.js';

export interface Event extends FoldedLine {
  readonly node: string;
  readonly host: string;
  readonly kind: SignKind | 'boot';
  readonly subject: string;
}

export interface Span {
  readonly first: number;
  readonly last: number;
}

export interface Past {
  readonly datacenter: string;
  /** When the logs were read. */
  readonly now: number;
  /** Oldest first. */
  readonly events: readonly Event[];
  readonly logs: ReadonlyMap<string, AgentHistory>;
  readonly agents: ReadonlyMap<string, Agent>;
  readonly hasLeader: boolean;
  /** The times of Raftyard's own runs. */
  readonly runs: readonly Span[];
  /** The times when a host had a claim in the queue of a redeploy. The other fields leave claims out. */
  readonly redeploys: readonly (Span & { readonly node: string })[];
  /** Returns the events of some kinds, oldest first. */
  of(...kinds: Event['kind'][]): Event[];
  /** Returns the events of one agent, oldest first. */
  at(node: string): readonly Event[];
  isServer(node: string): boolean;
  /** Returns the name of the server with an RPC address. */
  serverAt(endpoint: string): string | undefined;
  /** Returns the agents that a line about gossip, Raft or RPC names, by their names or addresses. */
  peersIn(text: string): string[];
  /** Returns the ID of the instance that a check belongs to. */
  instanceOf(node: string, check: string): string | undefined;
  /** Returns what people call an instance: its service, and the container if the registrar registered one of another name. */
  nameOf(node: string, instance: string): string;
}

export type EpisodeKind = 'election' | 'restart' | 'member' | 'check' | 'service' | 'restore' | 'error';

/** An episode before its recurrences are merged. */
export interface Draft extends Span {
  readonly kind: EpisodeKind;
  readonly node: string;
  readonly others?: readonly string[];
  readonly count: number;
  readonly ongoing: boolean;
  /** The times at which it happened; absent if that was all of its span. */
  readonly occurrences?: readonly Span[];
  /** How much it mattered; see {@link WEIGHT}. */
  readonly weight: number;
  /** Equal for the recurrences of an episode. Absent if it has its recurrences in it. */
  readonly signature?: string;
  /** Nothing that Raftyard does leads to it. */
  readonly isAccident?: boolean;
  readonly message: Message;
  readonly details: readonly Message[];
  /** The lines that say why. */
  readonly quotes: readonly (Event & { readonly isInMessage?: boolean })[];
}

/**
 * What applications notice comes first. A short election or a moment's failure happens in any busy cluster, and a clean restart is more often
 * the repair than the fault, so they follow the errors that went on.
 */
export const WEIGHT = {
  outage: 900,
  absence: 600,
  longStop: 450,
  knownError: 425,
  check: 400,
  repeatedError: 350,
  hiccup: 300,
  service: 250,
  warning: 200,
  cleanRestart: 150,
  singleError: 100,
  own: 0,
} as const;

/** The kinds of signals that Docker sends to a container, by their numbers on Linux. A reload's SIGHUP is none of them. */
const SENT: Readonly<Record<number, Event['kind']>> = {
  2: 'stopping',
  15: 'stopping',
  18: 'resume',
  19: 'pause',
};

function fromProcess({ at, kind, code }: ProcessEvent): Omit<Event, 'node' | 'host'>[] {
  const event = { first: at, last: at, count: 1, text: '', subject: '' };
  if (kind === 'signal')
    return SENT[code ?? 0] === undefined ? [] : [{ ...event, kind: SENT[code ?? 0] ?? kind }];
  // Docker reports a signal as 128 plus its number, and 255 for a container that it lost with the host.
  if (kind === 'exit' && code !== undefined && code > 128 && code < 193)
    return [{ ...event, kind: 'signal', subject: String(code - 128) }];
  return [{ ...event, kind, subject: code === undefined ? '' : String(code) }];
}

function eventsOf({ node, host, lines, events, from }: AgentHistory, agent: Agent | undefined): Event[] {
  const logged = lines.flatMap((line) => {
    const sign = signOf(line.text);
    return sign === undefined ? [] : { ...line, ...sign };
  });
  const { state, startedAt = 0 } = agent?.runtime ?? {};
  // With `log_level = "warn"`, an agent does not log its start.
  const isUnlogged =
    state === 'running' &&
    startedAt >= from - SLACK_MS &&
    !logged.some(({ kind, first }) => kind === 'up' && first >= startedAt - 2 * SLACK_MS);
  const start = { first: startedAt, last: startedAt, count: 1, text: '', kind: 'up', subject: '' } as const;
  return [...logged, ...events.flatMap(fromProcess), ...(isUnlogged ? [start] : [])].map((one) => ({
    ...one,
    node,
    host,
  }));
}

/** A run without a result is taken to have lasted this long. */
const UNFINISHED_MS = 120_000;

export const spanOfRun = ({ first, last }: OwnRun, now: number): Span => ({
  first,
  last: last ?? Math.min(now, first + UNFINISHED_MS),
});

/** Agents settle within this time after a run. */
export const AFTER_RUN_MS = 10_000;

/** Returns whether something began during no run, and is more than the settling after one. A run ends only when its agents work. */
export const isApartFrom = (runs: readonly Span[], one: Span & { readonly ongoing: boolean }): boolean =>
  (one.ongoing || one.last - one.first > AFTER_RUN_MS) &&
  !runs.some((run) => isWithin(one.first, run, 1000, 0));

/** The IDs that Consul and the registrar derive from that of the instance. */
export const INSTANCE_CHECK = /^(?:service|docker-health):(.+?)(:\d)?$/;

const instanceIn = ({ subject }: Event): string => INSTANCE_CHECK.exec(subject)?.[1] ?? subject;

export function pastsOf(c: Case, history: HistoryEvidence): Past[] {
  const agents = new Map(c.agents.map((agent) => [agent.node, agent]));
  return [...groupBy(history.agents, ({ datacenter }) => datacenter)].map(([datacenter, logs]): Past => {
    const all = logs.flatMap((log) => eventsOf(log, agents.get(log.node))).sort((a, b) => a.first - b.first);
    const events = all.filter((one) => !isClaimId(instanceIn(one)));
    const claims = groupBy(
      all.filter((one) => isClaimId(instanceIn(one))),
      instanceIn,
    );
    const [byKind, byNode] = [groupBy(events, ({ kind }) => kind), groupBy(events, ({ node }) => node)];
    const local = c.agents.filter((agent) => agent.datacenter === datacenter);
    const servers = [
      ...local.flatMap(({ node, isServer, settings }) =>
        isServer ? { name: node, address: settings?.advertise ?? '', rpcPort: settings?.ports.rpc } : [],
      ),
      ...(local.find(({ members }) => members?.length)?.members ?? []).filter(({ server }) => server),
    ];
    const checks = c.evidence.datacenters.flatMap(
      (one) => (one.name === datacenter && visibleIn(one.checks)) || [],
    );
    return {
      datacenter,
      now: history.at,
      events,
      logs: new Map(logs.map((log) => [log.node, log])),
      agents,
      hasLeader: c.datacenters.find(({ name }) => name === datacenter)?.leader !== null,
      runs: history.runs.map((run) => spanOfRun(run, history.at)),
      redeploys: [...claims.values()].map((own) => ({ node: own[0].node, ...spanOf(own) })),
      of: (...kinds) => kinds.flatMap((kind) => byKind.get(kind) ?? []).sort((a, b) => a.first - b.first),
      at: (node) => byNode.get(node) ?? [],
      isServer: (node) => servers.some(({ name }) => name === node),
      serverAt: (endpoint) =>
        servers.find(
          ({ address, rpcPort = 8300 }) =>
            sameAddress(address, addressOf(endpoint)) && endpoint.endsWith(`:${rpcPort}`),
        )?.name,
      peersIn(text) {
        if (!/memberlist|serf|raft|rpc:/.test(text)) return [];
        const words = new Set(text.split(/[\s="',()]+|->/).map((word) => word.replace(/:\d+:?$/, '')));
        return local.flatMap(({ node, settings }) =>
          words.has(node) || (settings?.advertise && words.has(settings.advertise)) ? node : [],
        );
      },
      instanceOf: (node, check) =>
        checks.find((one) => one.node === node && one.id === check)?.serviceId ||
        INSTANCE_CHECK.exec(check)?.[1],
      nameOf(node, instance) {
        const own = instanceLabel({ node, id: instance });
        const service = checks.find((one) => one.node === node && one.serviceId === instance)?.service ?? own;
        return service === own || own === instance ? service : `${service} (${own})`;
      },
    };
  });
}

export const isWithin = (at: number, { first, last }: Span, beforeMs = 0, afterMs = beforeMs): boolean =>
  at >= first - beforeMs && at <= last + afterMs;

export const overlap = (a: Span, b: Span, slackMs = 0): boolean =>
  a.first <= b.last + slackMs && b.first <= a.last + slackMs;

export const spanOf = (all: readonly Span[]): Span => ({
  first: all.reduce((least, { first }) => Math.min(least, first), Number.POSITIVE_INFINITY),
  last: all.reduce((most, { last }) => Math.max(most, last), 0),
});

export const totalOf = (all: readonly { readonly count: number }[]): number =>
  all.reduce((sum, { count }) => sum + count, 0);

/** Splits spans into series, in which each begins at most `gapMs` after the end of the earlier ones. */
export function seriesOf<T extends Span>(
  all: readonly T[],
  gapMs: number,
  endOf = (one: T) => one.last,
): [T, ...T[]][] {
  const series: [T, ...T[]][] = [];
  let end = Number.NEGATIVE_INFINITY;
  for (const one of all.toSorted((a, b) => a.first - b.first)) {
    if (one.first - end > gapMs) series.push([one]);
    else series.at(-1)?.push(one);
    end = Math.max(end, endOf(one));
  }
  return series;
}

/** Formats a duration roughly: `25 s`, `4 min`, `3 h`. */
export function lengthOf({ first, last }: Span): string {
  const seconds = Math.max(1, Math.round((last - first) / 1000));
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}

export const quoteOf = ({ host, first, count, text }: Event): Observation =>
  observed(host, first, count > 1 ? `${count}× ${text}` : text);

/** Joins clauses, of which there is at least one. */
export const joined = (parts: readonly (Message | undefined)[]): Message =>
  parts.flatMap((part) => part ?? []).reduce((all, part) => msg`${all}; ${part}`);
