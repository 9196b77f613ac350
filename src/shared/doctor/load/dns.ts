/** Finds the agents that answer DNS queries late or not at all. */

import { groupBy } from '../../group-by.js';
import { durationText, ifManaged, msg } from '../../text/index.js';
import { addressOf, isLoopback, parseEndpoint, sameAddress } from '../../values/index.js';
import { CHANGE_UPSTREAM } from '../managed-advice.js';
import { atAgent, type Case, type Cause, isOnHost, placeOfAgent, quoted, saw } from '../rules/case.js';
import { demandsIn, heardOf, type Loaded, lastLines } from './demands.js';
import type { Caller, Heard } from './evidence.js';
import { confirmedUsage, dropsQueries, isSlow, lasts, latestOf, SLOW_READ_MS } from './signs.js';
import { callerOf, demandSeen, withDemand } from './wording.js';

/** The recursor in the error of a forwarded query: `read udp FROM->TO: i/o timeout`, or `dial udp TO: socket: …`. */
export const RECURSOR = /(?:read|write|dial) (?:udp|tcp) (?:\S+->)?(\S+:\d+):/;

/** So many failures in ten seconds are not those of a few slow names. */
const MANY_FAILED = 10;
const MANY_WAITING = 100;

/** Returns the recursor for which the most queries failed or wait. */
function worstRecursor(agent: Loaded, leastFailed = MANY_FAILED): Heard['unanswered'][number] | undefined {
  const logged = lastLines(agent).flatMap(
    ({ text }) => (text.includes('recurse failed') && RECURSOR.exec(text)?.[1]) || [],
  );
  const failed =
    heardOf(agent)?.unanswered ??
    [...groupBy(logged, (one) => one)].map(([recursor, { length }]) => ({ recursor, count: length }));
  return [
    ...failed.filter(({ count }) => count >= leastFailed),
    ...(agent.load.sockets?.waiting ?? []).filter(({ count }) => count >= MANY_WAITING),
  ].sort((a, b) => b.count - a.count)[0];
}

const queriesAt = (c: Case, { datacenter, node }: Loaded) =>
  demandsIn(c, datacenter).filter(({ kind, agent }) => kind === 'dns' && agent.node === node);

/** Returns the cause if an agent's queries are going round now: its recursor is the agent itself, or sends them back. */
export function dnsLoop(c: Case, agent: Loaded): Cause | undefined {
  // Of all the queries that go round, only the last one may fail.
  const { recursor, count = 0 } = worstRecursor(agent, 1) ?? {};
  if (recursor === undefined) return undefined;
  const [address, port] = [addressOf(recursor), Number(parseEndpoint(recursor)?.port)];
  const isLocal = isLoopback(address) || isOnHost(agent, address);
  const programs = (isLocal ? (agent.machine?.listeners ?? []) : []).flatMap(
    (one) => (one.port === port && one.program) || [],
  );
  const isRecursor = (caller: Caller): boolean =>
    isLocal ? programs.includes(caller.program ?? '') : sameAddress(caller.address, address);
  const forwarded = queriesAt(c, agent).filter(({ traits }) => traits.includes('forwarded'));
  const back = forwarded.find(
    ({ caller, weight }) => caller && isRecursor(caller) && (weight >= 1 || count >= MANY_FAILED),
  );
  const isSelf = programs.length > 0 && programs.every((one) => one === 'consul');
  if (back === undefined && !isSelf) return undefined;
  return atAgent(c, agent, {
    code: 'dns-loop',
    // A resolver may also pass on the queries of others while its own upstream is down.
    ...(!isSelf && { likely: true }),
    message:
      isSelf || back?.caller === undefined
        ? msg`${agent.node} forwards DNS queries in a loop: its recursor ${recursor} is the agent itself`
        : msg`${agent.node} forwards DNS queries in a loop: its recursor ${recursor}, ${callerOf(c, agent, back.caller)}, sends them back (${back.what})`,
    evidence: [...forwarded.slice(0, 2).map((one) => demandSeen(c, one)), ...quoted(agent, /recurse failed/)],
  });
}

export function dnsTimeouts(c: Case, agent: Loaded): Cause | undefined {
  const { node, load } = agent;
  const [usage, failing, queries] = [confirmedUsage(load), worstRecursor(agent), queriesAt(c, agent)];
  const found = (message: Cause['message'], more: Partial<Cause>): Cause =>
    withDemand(c, { ...placeOfAgent(agent), code: 'dns-timeouts', message, evidence: [], ...more }, queries);
  if (failing !== undefined)
    return found(msg`the DNS queries that ${node} forwards to its recursor ${failing.recursor} fail`, {
      evidence: [
        saw(agent, msg`${failing.count} forwarded queries got no answer`),
        ...quoted(agent, /all resolvers failed/),
      ],
      next: ifManaged(
        CHANGE_UPSTREAM,
        msg`Check that the recursor answers, and that it does not forward these names back to Consul. Otherwise change recursors in the agent’s configuration.`,
      ),
    });
  if (usage !== undefined && dropsQueries(usage))
    return found(msg`${node} gets more DNS queries than it can answer`, {
      evidence: [
        saw(agent, msg`its host dropped ${usage.droppedQueries} queries in ${durationText(usage.ms)}`),
      ],
    });
  if (!lasts(load, ({ dns }) => isSlow(dns, SLOW_READ_MS))) return undefined;
  return found(msg`${node} takes ${durationText(latestOf(load)?.dns?.meanMs ?? 0)} to answer a DNS query`, {
    evidence: [saw(agent, msg`its metrics show this in two consecutive intervals`)],
  });
}
