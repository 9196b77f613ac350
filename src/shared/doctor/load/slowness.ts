/** Finds the servers that write or replicate too slowly, and the agents that answer too slowly. */

import { groupBy } from '../../group-by.js';
import { visibleIn } from '../../reading.js';
import { durationText, msg } from '../../text/index.js';
import { isFault } from '../codes.js';
import {
  type Case,
  type Cause,
  type CauseRule,
  hasOutage,
  isBlamed,
  ofAgents,
  placeOfAgent,
  saw,
} from '../rules/case.js';
import { demandsIn, heardOf, isWrite, type Loaded, loadedAgents } from './demands.js';
import { dnsLoop, dnsTimeouts } from './dns.js';
import { recursorLoop } from './recursor-loop.js';
import {
  CONFIRMING_MS,
  entriesBehind,
  isSlow,
  lasts,
  latestOf,
  SLOW_READ_MS,
  SLOW_WRITE_MS,
} from './signs.js';
import { withDemand } from './wording.js';

/** Returns by what factor an agent may be slower, because other work keeps the CPUs busy or, without a login, may do so. */
function allowance(agents: readonly Loaded[]): number {
  const all = agents.flatMap(({ load }) => visibleIn(load.usage) ?? []);
  if (all.length === 0) return 2.5;
  return all.some(({ cpuPressure = 0, cpuMs, ms }) => cpuPressure >= 0.5 && cpuMs / ms < 0.3) ? 2.5 : 1;
}

function slowWrites(c: Case, servers: readonly Loaded[]): Cause[] {
  const limit = SLOW_WRITE_MS * allowance(servers);
  const leader = servers.find(({ load }) => lasts(load, ({ commit }) => isSlow(commit, limit)));
  const commitMs = (leader && latestOf(leader.load)?.commit?.meanMs) ?? 0;
  const seenCommit = leader
    ? [saw(leader, msg`the leader takes ${durationText(commitMs)} to commit a write`)]
    : [];
  const writers = demandsIn(c, servers[0]?.datacenter ?? '').filter(isWrite);
  const disks = servers
    .filter(({ load }) =>
      lasts(load, ({ store }) => isSlow(store, leader ? Math.min(limit, commitMs / 3) : limit)),
    )
    .map((server): Cause => {
      const time = durationText(latestOf(server.load)?.store?.meanMs ?? 0);
      return {
        ...placeOfAgent(server),
        code: 'disk-slow',
        message: msg`${server.node} takes ${time} to write a Raft entry to its disk`,
        evidence: [saw(server, msg`its metrics show this in two consecutive intervals`), ...seenCommit],
        explains: ofAgents(c, [server]),
      };
    });
  if (leader === undefined || disks.length > 0) return disks.map((cause) => withDemand(c, cause, writers));
  const storeMs = latestOf(leader.load)?.store?.meanMs ?? 0;
  const cause: Cause = {
    ...placeOfAgent(leader),
    code: 'writes-slow',
    message: msg`the leader ${leader.node} takes ${durationText(commitMs)} to commit a write`,
    evidence: [saw(leader, msg`its own disk takes ${durationText(storeMs)} of that time`)],
  };
  return [
    withDemand(
      c,
      cause,
      writers.some(({ weight }) => weight >= 1) ? writers : demandsIn(c, leader.datacenter),
    ),
  ];
}

function lagging(c: Case, server: Loaded, servers: readonly Loaded[]): Cause | undefined {
  const { node, load, leader, datacenter } = server;
  const peers = servers.filter((one) => one.leader === leader).map((one) => one.load);
  const [behind, ms] = [entriesBehind(load, peers), load.applied?.ms ?? 0];
  if (!leader || behind === 0 || ms < CONFIRMING_MS) return undefined;
  const cause: Cause = {
    ...placeOfAgent(server),
    code: 'follower-lagging',
    message: msg`${node} cannot keep up with the leader`,
    evidence: [
      saw(
        server,
        msg`it lacks ${behind} entries that another server had applied ${durationText(ms)} earlier`,
      ),
    ],
    explains: ofAgents(c, [server]),
  };
  return withDemand(c, cause, demandsIn(c, datacenter).filter(isWrite));
}

/** Only the debug log tells a slow read from a blocking query. */
function slowReads(c: Case, agent: Loaded): Cause | undefined {
  const slow = heardOf(agent)?.requests.find(
    ({ method, count, meanMs, traits }) =>
      method === 'GET' &&
      !traits.includes('blocking') &&
      count >= 10 &&
      meanMs >= SLOW_READ_MS * allowance([agent]),
  );
  if (slow === undefined) return undefined;
  const cause: Cause = {
    ...placeOfAgent(agent),
    code: 'reads-slow',
    message: msg`${agent.node} takes ${durationText(slow.meanMs)} to answer GET ${slow.text}`,
    evidence: [saw(agent, msg`that is the mean of ${slow.count} requests`)],
  };
  return withDemand(c, cause, demandsIn(c, agent.datacenter));
}

/** An outage, or a server with a fault of its own, slows everything down. */
const isExplained = (c: Case, datacenter: string): boolean =>
  hasOutage(c, datacenter) ||
  c.agents.some(
    (agent) =>
      agent.isServer &&
      agent.datacenter === datacenter &&
      isBlamed({ ...c, causes: c.causes.filter(isFault) }, agent.node),
  );

const unexplained = (c: Case): Loaded[] => {
  const open = new Set(
    [...new Set(c.agents.map(({ datacenter }) => datacenter))].filter((one) => !isExplained(c, one)),
  );
  return loadedAgents(c).filter(({ datacenter, node }) => open.has(datacenter) && !isBlamed(c, node));
};

const eachRaft = (c: Case): Loaded[][] => [
  ...groupBy(
    unexplained(c).filter(({ isServer }) => isServer),
    ({ datacenter }) => datacenter,
  ).values(),
];

export const SLOWNESS_RULES: readonly CauseRule[] = [
  (c) => eachRaft(c).flatMap((servers) => slowWrites(c, servers)),
  (c) => eachRaft(c).flatMap((servers) => servers.map((server) => lagging(c, server, servers))),
  (c) =>
    loadedAgents(c).map(
      (agent) =>
        !c.causes.some(({ code, node }) => code === 'dns-loop' && node === agent.node) &&
        (dnsLoop(c, agent) ?? recursorLoop(c, agent)),
    ),
  (c) => unexplained(c).map((agent) => dnsTimeouts(c, agent) ?? slowReads(c, agent)),
];
