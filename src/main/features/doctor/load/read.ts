/**
 * Reads the evidence about the load on the agents. All functions throw only when canceled.
 *
 * An agent's metrics cover the last completed interval of ten seconds. If that shows a sign of overload, `doctor` waits for the next one,
 * and reports a fault only if both are slow. With `--load`, it listens to the requests after all other readings, so that it does not count
 * its own.
 */
import type { AgentLoad, Interval, LoadEvidence } from '../../../../shared/doctor/load/evidence.js';
import { CONFIRMING_MS, needsConfirming } from '../../../../shared/doctor/load/signs.js';
import { AGENT_DOWN, NO_LOGIN, PENDING } from '../../../../shared/live/evidence.js';
import { SAMPLE_MS } from '../../../../shared/live/metrics.js';
import {
  complete,
  gapOf,
  mapReading,
  type Reading,
  unavailable,
  visibleIn,
} from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import { apiEndpoint, type ConsulApi } from '../../../consul/client.js';
import { attempt } from '../../../consul/reading.js';
import { pause, pollUntil } from '../../../lib/wait.js';
import { settingOf } from '../../../probes/agent/agent-config.js';
import type { Machine } from '../inspect/machine.js';
import type { ReachedAgent, Round } from '../round.js';
import { intervalOf } from './interval.js';
import { type HostSockets, identifier, sampleSockets, socketsOfAgent } from './sockets.js';
import { LISTENING, listen } from './stream.js';
import { dnsPortOf, measureUsage } from './usage.js';

/** The time between the two readings of a quiet agent. Both then usually return the same interval. */
const BRIEF_MS = 400;
const POLL_MS = 1000;
/** The owners of an agent's sockets are looked up from this number on. */
const MANY_SOCKETS = 100;
/** An agent at its connection limit accepts a connection whenever another one closes. */
const RETRIES = { everyMs: 300, withinMs: 2000 };

const NOT_HEARD = unavailable(
  { cause: 'sampled', reason: msg`only the ${LISTENING.agents} busiest agents are listened to` },
  0,
);

interface Sample {
  readonly interval: Reading<Interval>;
  readonly applied: Reading<number | undefined>;
}

interface Subject extends ReachedAgent {
  readonly api: ConsulApi;
  readonly first: Sample;
}

async function readInterval(api: ConsulApi): Promise<Reading<Interval>> {
  const metrics = await attempt(api.metrics());
  if (metrics.state === 'unavailable') return unavailable(metrics.gap);
  const value = visibleIn(metrics);
  return value === null ? PENDING : complete(intervalOf(value));
}

const readApplied = async (api: ConsulApi) =>
  mapReading(await attempt(api.self()), ({ raft }) => raft?.appliedIndex);

async function sample(api: ConsulApi): Promise<Sample> {
  const [interval, applied] = await Promise.all([readInterval(api), readApplied(api)]);
  // Both need the same permission, and only the second request tells a denial from metrics that do not exist yet.
  const gap = gapOf(interval)?.cause === 'pending' ? gapOf(applied) : undefined;
  return { interval: gap ? unavailable(gap) : interval, applied };
}

async function subjectOf(agent: ReachedAgent): Promise<Subject> {
  const api = agent.apiOf();
  return { ...agent, api, first: await sample(api) };
}

async function usageOf(
  { machine, found }: ReachedAgent,
  ms: number,
  signal: AbortSignal,
): Promise<AgentLoad['usage']> {
  if (machine === undefined) return NO_LOGIN;
  return found?.pid ? await attempt(measureUsage(machine, found, ms, signal)) : AGENT_DOWN;
}

/**
 * Measures for so long, and takes the second sample.
 * @param untilNext also waits until the agent has finished another interval
 * @param listening the second sample waits for it, so that it is not heard
 * @param measuring the measurement of its process, if that has begun already
 */
async function measure(
  subject: Subject,
  ms: number,
  { signal }: Round,
  {
    untilNext = false,
    listening,
    measuring,
  }: { untilNext?: boolean; listening?: Promise<unknown>; measuring?: Promise<AgentLoad['usage']> },
): Promise<AgentLoad> {
  const { node, api, first } = subject;
  const [before, from] = [visibleIn(first.interval), visibleIn(first.applied)];
  const isNext = (one: Reading<Interval>): boolean => !untilNext || visibleIn(one)?.began !== before?.began;
  const second = async () => {
    if (before === undefined && from === undefined) return undefined;
    await Promise.all([pause(ms, { signal }), listening]);
    return await Promise.all([
      pollUntil({ everyMs: POLL_MS, withinMs: SAMPLE_MS, signal }, () => readInterval(api), isNext),
      from === undefined ? undefined : readApplied(api),
    ]);
  };
  const [usage, [interval, applied] = []] = await Promise.all([
    measuring ?? usageOf(subject, ms, signal),
    second(),
  ]);
  const [after, to] = [interval && visibleIn(interval), applied && visibleIn(applied)];
  return {
    node,
    intervals:
      after === undefined
        ? mapReading(first.interval, (one) => [one])
        : complete(before === undefined || before.began === after.began ? [after] : [before, after]),
    applied:
      applied && from !== undefined && to !== undefined
        ? { ms: applied.at - first.applied.at, from, to }
        : undefined,
    usage,
  };
}

const apiPortsOf = ({ connection, found }: ReachedAgent): number[] =>
  [
    apiEndpoint(connection.host).port,
    ...['http', 'https'].map((name) => Number(found && settingOf(found, `ports.${name}`))),
  ].filter((port) => port > 0);

function sampleHosts(
  machines: readonly Machine[],
  { agents, signal }: Round,
  ms: number,
): Promise<HostSockets[]> {
  const ports = {
    api: [...new Set(agents.flatMap(apiPortsOf))],
    dns: [...new Set(agents.flatMap(({ found }) => (found ? dnsPortOf(found) : [])))].filter(
      (port) => port > 0,
    ),
  };
  return Promise.all(machines.map((machine) => sampleSockets(machine, ports, ms, signal)));
}

function socketsOf(agent: ReachedAgent, hosts: readonly HostSockets[]): AgentLoad['sockets'] {
  const own = hosts.find(({ host }) => host === agent.host);
  return (
    own &&
    agent.found &&
    socketsOfAgent(own, agent.found.pid, apiPortsOf(agent), identifier(agent.host, hosts))
  );
}

/** Returns the sockets of the hosts, if an agent has many. Their other ends can be on any host. */
async function socketsIfMany(round: Round): Promise<HostSockets[]> {
  const isCrowded = (await round.inspected).agents.some(({ runtime }) => {
    const { apiConnections, openFiles } = visibleIn(runtime) ?? {};
    return [apiConnections, openFiles].some(
      (one) => one && one.count >= Math.min(MANY_SOCKETS, one.limit / 2),
    );
  });
  return isCrowded ? await sampleHosts(round.machines, round, 0) : [];
}

/** Reads each agent twice. Only if that shows a sign of trouble does it measure again, after the inspection, and for up to one interval. */
export async function readLoad(round: Round): Promise<LoadEvidence> {
  const brief = round.agents.map(async (agent) => {
    const measuring = usageOf(agent, BRIEF_MS, round.signal);
    // It fails only when canceled, which may end the first sample too.
    measuring.catch(() => undefined);
    const subject = await subjectOf(agent);
    return { subject, load: await measure(subject, BRIEF_MS, round, { measuring }) };
  });
  const [all, hosts] = await Promise.all([Promise.all(brief), socketsIfMany(round)]);
  const peersOf = ({ datacenter }: Subject): AgentLoad[] =>
    all.flatMap(({ subject, load }) => (subject.datacenter === datacenter ? load : []));
  const isDoubtful = all.some(({ subject, load }) => needsConfirming(load, peersOf(subject)));
  if (isDoubtful) await round.observed;
  const agents = all.map(async ({ subject, load }) => ({
    ...(isDoubtful ? await measure(subject, CONFIRMING_MS, round, { untilNext: true }) : load),
    sockets: socketsOf(subject, hosts),
  }));
  return { agents: await Promise.all(agents), at: Date.now() };
}

/** Consul limits connections by their source address. If loopback has used up its share, the host's own address may still work. */
async function reachableSubject(agent: ReachedAgent, round: Round): Promise<Subject> {
  const subject = await subjectOf(agent);
  if (gapOf(subject.first.interval)?.cause !== 'failed' || !agent.found?.pid) return subject;
  const inspected = (await round.inspected).agents.find(({ node }) => node === agent.node);
  const { apiOutward, advertise } = (inspected && visibleIn(inspected.settings)) ?? {};
  if (!apiOutward || !advertise) return subject;
  const at = { address: advertise, port: apiEndpoint(agent.connection.host).port };
  const other = await subjectOf({ ...agent, apiOf: (options) => agent.apiOf({ ...options, at }) });
  return visibleIn(other.first.interval) ? other : subject;
}

/** An agent whose metrics cannot be read may be the busiest of all. */
function activityOf({ first, found }: Subject): number {
  const { routes, dns, sent = 0 } = visibleIn(first.interval) ?? {};
  if (routes === undefined) return found?.pid === 0 ? -1 : Number.MAX_SAFE_INTEGER;
  return Math.max(
    sent,
    routes.reduce((sum, { count }) => sum + count, dns?.count ?? 0),
  );
}

/** Reads each agent before and after listening to the busiest ones. Nothing else may be read meanwhile, or Raftyard would hear itself. */
export async function listenToLoad(round: Round): Promise<LoadEvidence> {
  const { signal } = round;
  const subjects = await Promise.all(round.agents.map((agent) => reachableSubject(agent, round)));
  const busiest = subjects.toSorted((a, b) => activityOf(b) - activityOf(a)).slice(0, LISTENING.agents);
  const sampled = round.machines.filter(
    (machine) =>
      round.machines.length <= 2 * LISTENING.agents || busiest.some((one) => one.machine === machine),
  );
  const hear = ({ api }: Subject) =>
    pollUntil(
      { ...RETRIES, signal },
      () => attempt(listen(api, signal)),
      (one) => gapOf(one)?.cause !== 'failed',
    );
  const [hosts, all] = await Promise.all([
    sampleHosts(sampled, round, LISTENING.ms),
    Promise.all(
      subjects.map(async (subject) => {
        const listening = busiest.includes(subject) ? hear(subject) : Promise.resolve(NOT_HEARD);
        const [load, heard] = await Promise.all([
          measure(subject, LISTENING.ms, round, { listening }),
          listening,
        ]);
        return { subject, load, heard };
      }),
    ),
  ]);
  return {
    at: Date.now(),
    agents: all.map(({ subject, load, heard }) => ({
      ...load,
      sockets: socketsOf(subject, hosts),
      heard: mapReading(heard, (result) => result(identifier(subject.host, hosts))),
    })),
  };
}
