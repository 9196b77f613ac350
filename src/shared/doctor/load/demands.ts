/** Ranks what causes work for the agents: the callers in their debug logs, or else the endpoints in their metrics. */
import { groupBy } from '../../group-by.js';
import { SAMPLE_MS } from '../../live/metrics.js';
import { visibleIn } from '../../reading.js';
import type { Agent, Case } from '../rules/case.js';
import type { AgentLoad, Caller, Heard, Requests } from './evidence.js';
import { confirmedUsage, isThrottled, latestOf, perSecond, SLOW_WRITE_MS } from './signs.js';

export interface Loaded extends Agent {
  readonly load: AgentLoad;
}

/**
 * `create` adds a session, a token or a registration. `sync` is the agent's own write of a check or service, `check` its run of a check, and
 * `rpc` any other request that it sends to the servers.
 */
type Kind = 'read' | 'write' | 'create' | 'dns' | 'sync' | 'check' | 'rpc';

export interface Demand extends Partial<Pick<Requests, 'caller' | 'meanMs'>> {
  readonly agent: Loaded;
  readonly kind: Kind;
  /** The method with the path or DNS name; for `sync`, the ID. */
  readonly what: string;
  readonly traits: Requests['traits'];
  readonly perS: number;
  /** From 1 on, it is more than a well-behaved application needs. */
  readonly weight: number;
}

/** The rates per second that have a weight of 1 for one caller. */
const NOTABLE: Readonly<Record<Kind, number>> = {
  read: 5,
  write: 2,
  create: 0.5,
  dns: 10,
  sync: 0.5,
  check: 30,
  rpc: 30,
};
/** Metrics add up all callers of an endpoint, including Raftyard. */
const NOTABLE_IN_METRICS = { ...NOTABLE, read: 20, write: 8, create: 8, dns: 30 };
/** The weight is 1 for reads that take this share of an agent's time, and for so many written bytes or returns of a large watch per second. */
const NOTABLE_COST = { time: 0.2, bytes: 50_000, watches: 0.5 };
/** From this rate on, large watches account for the delay of other reads. */
const MANY_WATCHES_PER_S = 2;

const CREATES =
  /^\/v1\/(session\/create|acl\/(token|login|create)|(agent\/(service|check)|catalog)\/(de)?register)/;
/** These change nothing in Raft by themselves. */
const WITHOUT_WRITE = /^\/v1\/(agent\/(check\/(pass|warn|fail|update)|connect)|session\/renew|internal\/)/;
const WHOLE_CATALOG = /^\/v1\/(health\/state|catalog\/(nodes|services)|internal\/ui)/;
const ALWAYS_SMALL = /^\/v1\/(kv|status|session\/info|acl\/token)\//;

function kindOf(method: string, path: string): Kind {
  if (method === 'DNS') return 'dns';
  if (method === 'GET' || WITHOUT_WRITE.test(path)) return 'read';
  return CREATES.test(path) ? 'create' : 'write';
}

const isLarge = ({ text, traits }: Requests): boolean =>
  traits.includes('recursive') || WHOLE_CATALOG.test(text);

/** Each time that such a query returns, the whole prefix or catalog is read and sent again. */
const isLargeWatch = (one: Requests): boolean =>
  one.traits.includes('blocking') && isLarge(one) && one.count >= 3;

/** Returns how often large watches return per second, or 0 if the agents cope. The log has neither their size nor their working time. */
function costlyWatchRate(agents: readonly Loaded[]): number {
  const heard = agents.flatMap((agent) => heardOf(agent) ?? []);
  const isDelayed = (one: Requests): boolean =>
    one.method !== 'DNS' && !one.traits.includes('blocking') && one.count >= 3 && one.meanMs >= SLOW_WRITE_MS;
  const isStrained =
    agents.flatMap(({ load }) => confirmedUsage(load) ?? []).some(isThrottled) ||
    heard.some(({ requests }) => requests.some(isDelayed));
  const rates = heard.flatMap(({ requests, ms }) =>
    requests.filter(isLargeWatch).map(({ count }) => perSecond(count, ms)),
  );
  return isStrained ? rates.reduce((sum, rate) => sum + rate, 0) : 0;
}

/** Some reads matter by their cost: those of a large prefix or catalog, and snapshots of the whole state. */
function weightOfCost(group: Requests, perS: number, watchesPerS: number): number {
  const { method, text, count, meanMs, traits } = group;
  if (method !== 'GET' || count < 3) return 0;
  if (traits.includes('blocking'))
    return watchesPerS > 0 && isLargeWatch(group) ? perS / NOTABLE_COST.watches : 0;
  if (text === '/v1/snapshot') return count;
  // On a slow cluster, a small read spends its time waiting for the work of others.
  const mayBeLarge =
    isLarge(group) || (perS >= 1 && !ALWAYS_SMALL.test(text) && watchesPerS < MANY_WATCHES_PER_S);
  return mayBeLarge ? (perS * meanMs) / 1000 / NOTABLE_COST.time : 0;
}

export const isWrite = ({ kind }: Demand): boolean => ['write', 'create', 'sync'].includes(kind);

export const totalOf = (all: readonly Demand[]): number => all.reduce((sum, { perS }) => sum + perS, 0);

export const loadedAgents = ({ agents, evidence }: Case): Loaded[] =>
  agents.flatMap((agent) => {
    const load = evidence.load?.agents.find(({ node }) => node === agent.node);
    return load === undefined ? [] : [{ ...agent, load }];
  });

export const heardOf = ({ load }: Loaded): Heard | undefined => load.heard && visibleIn(load.heard);

/** Returns the lines of the last ten seconds in an agent's ordinary log. */
export const lastLines = ({ recent, seen }: Agent): Agent['recent'] =>
  recent.filter(({ at }) => at >= seen.log.at - SAMPLE_MS);

function syncedInLog(agent: Agent): Pick<Heard['synced'][number], 'id' | 'count'>[] {
  const ids = lastLines(agent).flatMap(
    ({ text }) => /Synced (?:check|service): \w+="?([^\s"]+)/.exec(text)?.[1] ?? [],
  );
  return [...groupBy(ids, (id) => id)].map(([id, { length }]) => ({ id, count: length }));
}

function demandsOf(agent: Loaded, watchesPerS: number): Demand[] {
  const [heard, latest] = [heardOf(agent), latestOf(agent.load)];
  const notable = heard === undefined ? NOTABLE_IN_METRICS : NOTABLE;
  const demand = (kind: Kind, what: string, count: number): Demand => {
    const perS = perSecond(count, heard?.ms);
    return { agent, kind, what, traits: [], perS, weight: perS / notable[kind] };
  };
  const requests = heard?.requests.map((group): Demand => {
    const { method, text, count, ...more } = group;
    const one = demand(kindOf(method, text), `${method} ${text}`, count);
    return { ...one, ...more, weight: Math.max(one.weight, weightOfCost(group, one.perS, watchesPerS)) };
  }) ?? [
    ...(latest?.routes ?? []).map(({ method, text, count }) =>
      demand(kindOf(method, text), `${method} ${text}`, count),
    ),
    demand('dns', 'DNS', latest?.dns?.count ?? 0),
  ];
  // The first registration and the first result of a check are written once each.
  const repeated = (heard?.synced ?? syncedInLog(agent))
    .filter(({ count }) => count > 2)
    .sort((a, b) => b.count - a.count);
  const sync = demand(
    'sync',
    repeated[0]?.id ?? '',
    repeated.reduce((sum, { count }) => sum + count, 0),
  );
  // A program that registers or updates them is the cause of these writes, and gets their weight.
  const [updater] = requests
    .filter(({ what }) => /^PUT \/v1\/agent\/(service|check)\//.test(what))
    .sort((a, b) => b.perS - a.perS);
  const isCaused = updater !== undefined && sync.perS > 0 && updater.perS >= sync.perS / 3;
  const others =
    heard || agent.isServer ? 0 : (latest?.sent ?? 0) - ((totalOf(requests) + sync.perS) * SAMPLE_MS) / 1000;
  return [
    ...requests.map(
      (one): Demand =>
        isCaused && one === updater
          ? {
              ...one,
              kind: one.kind === 'read' ? 'write' : one.kind,
              weight: Math.max(one.weight, sync.weight),
            }
          : one,
    ),
    ...(isCaused ? [] : [sync]),
    demand('check', '', heard?.checkRuns ?? 0),
    demand('rpc', '', others),
  ].filter(({ perS }) => perS > 0);
}

/** Returns by how many bytes per second Raft's log grows, according to the metrics or the size of its files. */
export const logGrowth = (agents: readonly Loaded[]): number =>
  Math.max(
    0,
    ...agents.map(({ load }) => {
      const { raftLog, ms } = visibleIn(load.usage) ?? {};
      const reported = latestOf(load)?.logBytes;
      return reported === undefined ? perSecond(raftLog?.grown ?? 0, ms) : perSecond(reported);
    }),
  );

/** A working blocking query returns often only because something writes often. */
const isEcho = ({ traits }: Demand): boolean => traits.includes('blocking') && !traits.includes('stuck');

/** Returns the demands on the agents of a datacenter, the heaviest first. */
export function demandsIn(c: Case, datacenter: string): Demand[] {
  const agents = loadedAgents(c).filter((agent) => agent.datacenter === datacenter);
  const watchesPerS = costlyWatchRate(agents);
  const all = agents.flatMap((agent) => demandsOf(agent, watchesPerS));
  const writesPerS = totalOf(all.filter(isWrite));
  const bytesPerWrite = logGrowth(agents) / writesPerS;
  const weighed = all.map((one) =>
    isWrite(one) && one.perS >= 0.5
      ? { ...one, weight: Math.max(one.weight, (one.perS * bytesPerWrite) / NOTABLE_COST.bytes) }
      : one,
  );
  // Watches that multiply each write are more than its echo.
  const hasWriter = watchesPerS <= 2 * writesPerS && weighed.some((one) => isWrite(one) && one.weight >= 1);
  const rank = (one: Demand): number => (hasWriter && isEcho(one) ? Math.min(one.weight, 0.99) : one.weight);
  return weighed.sort((a, b) => rank(b) - rank(a));
}

/** Returns the node on which a caller of an agent runs; undefined if that is a host without an inspected agent. */
export function nodeOfCaller(c: Case, agent: Agent, caller: Caller | undefined): string | undefined {
  if (caller === undefined || caller.host === agent.host) return agent.node;
  return c.agents.find(({ host }) => host === caller.host)?.node;
}
