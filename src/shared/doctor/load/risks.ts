/** Finds the load that a cluster still copes with, but that no well-behaved application causes. */

import { visibleIn } from '../../reading.js';
import { type Message, msg, sizeText } from '../../text/index.js';
import { LOAD_FAULTS } from '../codes/load.js';
import { underConfig } from '../managed-advice.js';
import { type Case, type Cause, type CauseRule, isBlamed, placeOfAgent, saw } from '../rules/case.js';
import {
  type Demand,
  demandsIn,
  isWrite,
  type Loaded,
  loadedAgents,
  logGrowth,
  nodeOfCaller,
  totalOf,
} from './demands.js';
import { latestOf, perSecond } from './signs.js';
import { callerOf, demandSeen, demandText, rounded } from './wording.js';

const LARGE_LOG = 500e6;
const FAST_GROWTH = 50_000;
/** Three quarters of the connections that Consul allows one address by default. */
const MANY_CONNECTIONS = 150;
const MANY_RPCS_PER_S = 100;

function adviceFor({ kind, what, traits, caller }: Demand): Message {
  if (kind === 'sync')
    return underConfig(
      msg`Find out why the status or output of the check keeps changing. Raise check_update_interval, or set discard_check_output, to write output less often.`,
    );
  if (kind === 'check')
    return msg`Lengthen the intervals of the checks, or remove those that are not needed.`;
  if (caller === undefined) return msg`Run doctor with --load to find the program and its requests.`;
  if (what === 'GET /v1/snapshot')
    return msg`Take snapshots less often, and with stale, so that a follower can serve them.`;
  if (kind === 'dns')
    return underConfig(
      msg`Let the program or a resolver cache the answers, and give them a lifetime with dns_config.service_ttl.`,
    );
  if (kind === 'create')
    return msg`Let the program register once, and reuse its session or token, instead of creating them again.`;
  if (kind === 'write')
    return msg`Let the program write only when something has changed, and keep large or volatile data out of Consul.`;
  if (traits.includes('stuck'))
    return msg`Let the program pass the X-Consul-Index of each response as the next index, with a wait of some minutes.`;
  return traits.includes('blocking')
    ? msg`Let the program watch fewer keys or services, and pause between its queries.`
    : msg`Let the program use blocking queries, or pause between its requests. Add stale to spread reads over the servers.`;
}

/** Many applications that are each a little busy are what a cluster is for. */
function standsOut(one: Demand, all: readonly Demand[]): boolean {
  const isRepetition = one.kind === 'sync' || (one.caller !== undefined && !one.what.includes('*'));
  const alike = all.filter((other) => isWrite(other) === isWrite(one));
  return one.weight >= 1 && (isRepetition || one.weight >= 3 || one.perS >= totalOf(alike) / 2);
}

function heavyCaller(c: Case, datacenter: string): Cause | undefined {
  const all = demandsIn(c, datacenter);
  const [top, ...others] = all.filter((one) => standsOut(one, all));
  if (top === undefined) return undefined;
  const { agent, caller, kind } = top;
  const hasFault = ({ code }: Cause): boolean =>
    code in LOAD_FAULTS || code === 'connection-limit' || code === 'file-limit';
  if (isBlamed({ ...c, causes: c.causes.filter(hasFault) }, agent.node)) return undefined;
  const own = c.agents.find(({ node }) => node === nodeOfCaller(c, agent, caller)) ?? agent;
  const nodes = new Set([
    own.node,
    agent.node,
    ...others.flatMap((one) => (one.what === top.what ? one.agent.node : [])),
  ]);
  const growth = logGrowth(loadedAgents(c).filter((one) => one.datacenter === datacenter));
  const message = demandText(c, top);
  return {
    ...placeOfAgent(own),
    ...(nodes.size > 1 && { nodes: [...nodes] }),
    code: kind === 'sync' || kind === 'check' ? 'checks-busy' : 'caller-busy',
    message:
      isWrite(top) && growth >= FAST_GROWTH
        ? msg`${message}, and Raft’s log grows by ${sizeText(growth)} per second`
        : message,
    evidence: [top, ...others.slice(0, 3)].map((one) => demandSeen(c, one)),
    next: adviceFor(top),
  };
}

function manyConnections(c: Case, agent: Loaded): Cause | undefined {
  const [top] = agent.load.sockets?.held ?? [];
  const { limit = Number.POSITIVE_INFINITY } = agent.runtime?.apiConnections ?? {};
  if (top === undefined || top.count < Math.min(MANY_CONNECTIONS, limit / 2) || isBlamed(c, agent.node))
    return undefined;
  const message = msg`${callerOf(c, agent, top.caller)} holds ${top.count} connections to ${agent.node}`;
  const seen = Number.isFinite(limit)
    ? msg`the agent accepts ${limit} connections from one address`
    : message;
  return { ...placeOfAgent(agent), code: 'connections-many', message, evidence: [saw(agent, seen)] };
}

function largeLog(agent: Loaded): Cause | undefined {
  const { bytes = 0 } = visibleIn(agent.load.usage)?.raftLog ?? {};
  if (bytes < LARGE_LOG) return undefined;
  const message = msg`Raft’s log on ${agent.node} takes ${sizeText(bytes)}`;
  return { ...placeOfAgent(agent), code: 'raft-log-large', message, evidence: [saw(agent, message)] };
}

/** Returns a note if a server gets many more requests than the inspected agents send. */
function fromElsewhere(c: Case, datacenter: string): Cause | undefined {
  const agents = loadedAgents(c).filter((agent) => agent.datacenter === datacenter);
  const rate = ({ load }: Loaded, key: 'sent' | 'received'): number => perSecond(latestOf(load)?.[key] ?? 0);
  const sent = agents.reduce((sum, agent) => sum + rate(agent, 'sent'), 0);
  const server = agents.find((agent) => rate(agent, 'received') >= Math.max(MANY_RPCS_PER_S, 3 * sent));
  if (server === undefined) return undefined;
  const message = msg`${server.node} gets ${rounded(rate(server, 'received'))} requests per second, mostly from agents that were not read`;
  return { ...placeOfAgent(server), code: 'load-elsewhere', message, evidence: [saw(server, message)] };
}

export const LOAD_RISK_RULES: readonly CauseRule[] = [
  (c) => [
    ...c.datacenters.flatMap(({ name }) => [heavyCaller(c, name), fromElsewhere(c, name)]),
    ...loadedAgents(c).flatMap((agent) => [manyConnections(c, agent), largeLog(agent)]),
  ],
];
