/** Finds the agents that are at one of their limits, and the callers that use it up. */

import { durationText, msg, sizeText } from '../../text/index.js';
import { underConfig } from '../managed-advice.js';
import {
  type Agent,
  atAgent,
  type Case,
  type Cause,
  type CauseRule,
  complained,
  isBlamed,
  ofAgents,
  ofCallers,
  placeOfAgent,
  saw,
} from '../rules/case.js';
import {
  type Demand,
  demandsIn,
  heardOf,
  isWrite,
  type Loaded,
  loadedAgents,
  nodeOfCaller,
} from './demands.js';
import { dnsLoop } from './dns.js';
import { confirmedUsage, isThrottled, lacksMemory, lasts, latestOf } from './signs.js';
import { callerOf, rounded, withDemand } from './wording.js';

/** A server works for the whole datacenter, a client only for its own callers. */
const demandsOn = (c: Case, { datacenter, isServer, node }: Agent): Demand[] =>
  demandsIn(c, datacenter).filter(({ agent }) => isServer || agent.node === node);

const ownDemands = (c: Case, agent: Agent): Demand[] => demandsOn(c, { ...agent, isServer: false });

/** Adds to a cause who holds the most connections, if that is a notable part of the limit; otherwise who sends the most requests. */
function withHolder(c: Case, agent: Agent, loaded: Loaded | undefined, cause: Cause, limit: number): Cause {
  const { held: [top] = [], abandoned = 0, reconnecting } = loaded?.load.sockets ?? {};
  if (abandoned > Math.max(limit / 5, top?.count ?? 0)) {
    const message = msg`${cause.message}; ${abandoned} connections belong to blocking queries that their client has given up`;
    return {
      ...cause,
      message: reconnecting
        ? msg`${message}, and ${callerOf(c, agent, reconnecting)} keeps opening new ones`
        : message,
      next: msg`Give the client a timeout that is longer than the wait of its blocking queries. The agent frees each connection when that wait ends.`,
    };
  }
  if (top === undefined || top.count < limit / 5) return withDemand(c, cause, ownDemands(c, agent));
  const node = nodeOfCaller(c, agent, top.caller) ?? agent.node;
  return {
    ...cause,
    ...(node !== agent.node && { nodes: [agent.node, node] }),
    message: msg`${cause.message}; ${callerOf(c, agent, top.caller)} holds ${top.count} connections`,
  };
}

function fileLimit(c: Case, agent: Agent, loaded: Loaded | undefined): Cause | undefined {
  const { count = 0, limit = 0 } = agent.runtime?.openFiles ?? {};
  const logged = complained(agent, /too many open files/);
  // The count falls whenever a connection closes. An API that cannot accept connections logs nothing.
  const hasSign = logged.length > 0 || !agent.responds;
  if (limit === 0 ? logged.length === 0 : count < limit * (hasSign ? 0.8 : 1)) return undefined;
  const cause = atAgent(c, agent, {
    code: 'file-limit',
    message: msg`${agent.node} cannot accept connections: it has reached its limit of open files`,
    evidence: [...(limit > 0 ? [saw(agent, msg`${count} of ${limit} files are open`)] : []), ...logged],
  });
  return (loaded && dnsLoop(c, loaded)) ?? withHolder(c, agent, loaded, cause, limit);
}

/** So many rejections in the debug log confirm those in one interval. */
const MANY_REJECTED = 5;

function rejects(agent: Loaded, limit: 'overOwnLimit' | 'overServerLimit'): boolean {
  const isHeard = (heardOf(agent)?.rateLimited ?? 0) >= MANY_REJECTED;
  return isHeard
    ? (latestOf(agent.load)?.[limit] ?? 0) > 0
    : lasts(agent.load, (interval) => interval[limit] > 0);
}

function rateLimit(c: Case, agent: Agent, evidence: Cause['evidence'], demands: readonly Demand[]): Cause {
  const cause: Cause = {
    ...placeOfAgent(agent),
    code: 'connection-limit',
    message: msg`${agent.node} rejects requests: they exceed its rate limit`,
    targets: ['rpc_rate'],
    next: underConfig(
      msg`Find the program that sends the requests, or raise limits.rpc_rate on a client and limits.request_limits on a server.`,
    ),
    evidence,
    explains: ofRejections(c, agent),
  };
  return withDemand(c, cause, demands);
}

function ofRejections(c: Case, agent: Agent): NonNullable<Cause['explains']> {
  const ofAgent = ofAgents(c, [agent]);
  return (problem) =>
    ofAgent(problem) ||
    // By address, an agent that rejects everything does not even tell its datacenter.
    (c.evidence.inspection.target === 'address' && problem.code === 'stale') ||
    (problem.datacenter === agent.datacenter &&
      (problem.code === 'unreadable' || (agent.isServer && problem.code === 'client-failing')));
}

/** The metrics show the rejections also if the requests of `doctor` got through. */
function measuredRateLimit(c: Case, agent: Loaded): Cause | undefined {
  const limit = (['overOwnLimit', 'overServerLimit'] as const).find((one) => rejects(agent, one));
  if (limit === undefined) return undefined;
  const evidence = [
    saw(agent, msg`it rejected ${latestOf(agent.load)?.[limit] ?? 0} requests in ten seconds`),
  ];
  return rateLimit(c, agent, evidence, limit === 'overOwnLimit' ? ownDemands(c, agent) : demandsOn(c, agent));
}

function connectionLimit(c: Case, agent: Agent, loaded: Loaded | undefined): Cause | undefined {
  const { node, seen, runtime, errors, datacenter } = agent;
  const answers = errors
    .filter(({ answer }) => answer === 'rate-limited')
    .slice(0, 1)
    .map(({ reason }) => saw(agent, reason));
  const { count = 0, limit = Number.POSITIVE_INFINITY } = runtime?.apiConnections ?? {};
  // Before Consul 1.9, the agent closes the connection without an answer.
  if (answers.length === 0 && (count < limit || seen.leader.state === 'complete')) return undefined;
  if (answers.length > 0 && complained({ ...agent, recent: [] }, /rate limit exceeded/i).length > 0) {
    const isPassedOn = loadedAgents(c).some(
      (one) => one.datacenter === datacenter && rejects(one, 'overServerLimit'),
    );
    return isPassedOn ? undefined : rateLimit(c, agent, answers, ownDemands(c, agent));
  }
  const cause: Cause = {
    ...placeOfAgent(agent),
    code: 'connection-limit',
    message: msg`${node} rejects requests: a client has reached its limit of connections`,
    evidence: [
      ...answers,
      ...(count > 0 ? [saw(agent, msg`one address has ${count} connections to its API`)] : []),
    ],
    explains: answers.length > 0 ? ofRejections(c, agent) : ofAgents(c, [agent]),
  };
  return withHolder(c, agent, loaded, cause, count);
}

function resourceLimit(c: Case, agent: Loaded): Cause | undefined {
  const usage = confirmedUsage(agent.load);
  if (usage?.memory !== undefined && lacksMemory(usage)) {
    const { own, limit, majorFaults } = usage.memory;
    const cause = atAgent(c, agent, {
      code: 'memory-limit',
      explains: ofCallers(c, agent),
      message: msg`${agent.node} is at its memory limit of ${sizeText(limit)}`,
      evidence: [
        saw(
          agent,
          msg`its own data takes ${sizeText(own)}, and it read ${majorFaults} pages back from disk in ${durationText(usage.ms)}`,
        ),
      ],
    });
    const demands = demandsOn(c, agent);
    return withDemand(c, cause, [...demands.filter(isWrite), ...demands.filter((one) => !isWrite(one))]);
  }
  if (usage?.quota === undefined || !isThrottled(usage)) return undefined;
  const { cores, throttled } = usage.quota;
  const cause = atAgent(c, agent, {
    code: 'cpu-limit',
    explains: ofCallers(c, agent),
    message: msg`${agent.node} is throttled at its limit of ${rounded(cores * 100)}% of a CPU`,
    evidence: [
      saw(
        agent,
        msg`it used up its quota in ${Math.round(throttled * 100)}% of the periods, over ${durationText(usage.ms)}`,
      ),
    ],
  });
  return dnsLoop(c, agent) ?? withDemand(c, cause, demandsOn(c, agent));
}

export const LIMIT_RULES: readonly CauseRule[] = [
  (c) => {
    const all = new Map(loadedAgents(c).map((agent) => [agent.node, agent]));
    return c.agents.map((agent) => {
      const loaded = all.get(agent.node);
      return (
        !isBlamed(c, agent.node) &&
        (fileLimit(c, agent, loaded) ??
          (loaded && measuredRateLimit(c, loaded)) ??
          connectionLimit(c, agent, loaded) ??
          (loaded && resourceLimit(c, loaded)))
      );
    });
  },
];
