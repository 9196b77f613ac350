/**
 * Tests a node's new addresses before it moves. The running agents listen on all addresses of their hosts, so they answer at the new ones
 * too. Where no agent listens, a refusal shows that the probe has arrived.
 *
 * Both directions are tested before any agent stops. The firewalls still admit the old addresses then, so the test also reads each ping's
 * source from the log, and fails if the plan stops admitting it.
 */

import PQueue from 'p-queue';
import { RaftyardError } from '../../../../shared/errors.js';
import { groupBy } from '../../../../shared/group-by.js';
import type { AgentPath, ClosedSources } from '../../../../shared/plan/cluster/address-types.js';
import { hostsAtOnce } from '../../../../shared/plan/scale.js';
import { firstOf, type Message, msg, suggest } from '../../../../shared/text/index.js';
import { insideOf } from '../../../../shared/values/index.js';
import { ping, sealed } from '../../../consul/gossip-packets.js';
import { octal, sendProbes } from '../../../host/port-probes.js';
import { sendInNamespaces } from '../../../probes/from-namespace.js';
import { type Action, type StepContext, stopIfCancelled } from '../context.js';
import type { StepResult } from '../scheduler.js';
import {
  keysOn,
  logOn,
  onlyOverUdp,
  type Probe,
  silentOf,
  storedKey,
  unknownNode,
  withoutWorkingGossip,
} from './network-check.js';

/** A datagram may be lost. */
const ATTEMPTS = 3;
const SECONDS = 3;

interface Connection extends Probe {
  /** The host that opens it. */
  readonly from: string;
}

/** What a host's agent answers on the host itself. */
interface Listener {
  readonly key: string | undefined;
  readonly answers: (probe: Probe) => boolean;
}

/** `unknown`: nothing listens there, and a refusal of UDP is often filtered. */
type Result = 'works' | 'blocked' | 'unknown';

const connectionsOf = ({ gossip, server, ...ends }: AgentPath): Connection[] => [
  ...(server ? [8300, gossip] : [gossip]).map((port) => ({ ...ends, port, protocol: 'tcp' as const })),
  { ...ends, port: gossip, protocol: 'udp' },
];

const namesOf = (connections: readonly Connection[]): string[] =>
  connections.map(
    ({ from, host, address, port, protocol }) => `${from} → ${host} (${address}) ${port}/${protocol}`,
  );

/** Runs `work` for the connections of each host at one end. */
async function byHost<T>(
  { topology }: StepContext,
  connections: readonly Connection[],
  end: 'from' | 'host',
  work: (host: string, own: readonly Connection[]) => Promise<readonly T[]>,
): Promise<T[]> {
  const groups = [...groupBy(connections, (one) => one[end])];
  const queue = new PQueue({ concurrency: hostsAtOnce(topology) });
  return (
    await queue.addAll(
      groups.map(
        ([host, own]) =>
          () =>
            work(host, own),
      ),
    )
  ).flat();
}

async function listenerOn(
  context: StepContext,
  host: string,
  probes: readonly Probe[],
  stored: string | undefined,
): Promise<Listener> {
  const connection = await context.connectionOf(host);
  const loopback = ({ address }: Probe): string => (address.includes(':') ? '::1' : '127.0.0.1');
  const nameOf = (probe: Probe): string => `${probe.protocol}/${loopback(probe)}/${probe.port}`;
  const own = [...new Map(probes.map((one) => [nameOf(one), { ...one, address: loopback(one) }])).values()];
  let key = stored;
  let silent = await silentOf(connection, own, sealed(ping(), key));
  // The agent may have another gossip key than the stored one, or none yet.
  if (onlyOverUdp(silent).length > 0) {
    [key] = await keysOn(context, host);
    silent = await silentOf(connection, silent, sealed(ping(), key));
  }
  const closed = new Set(silent.map(nameOf));
  return { key, answers: (probe) => !closed.has(nameOf(probe)) };
}

/** Tries a host's connections to ports on which nothing listens. */
async function tryClosedPorts(
  context: StepContext,
  from: string,
  own: readonly Connection[],
): Promise<[Connection, Result][]> {
  if (own.length === 0) return [];
  const connection = await context.connectionOf(from);
  const outcomes = await sendInNamespaces(
    async (script, args) => (await connection.script(script, args)).stdout,
    new Map(),
    own.map(({ address, port, protocol }) => ({
      host: from,
      address,
      port,
      // A probe with a name is sent over UDP.
      ...(protocol === 'udp' ? { name: 'consul' } : {}),
    })),
    SECONDS,
  );
  return own.map((one, index) => {
    const result = outcomes[index]?.result ?? 'untested';
    if (result === 'untested' || (result === 'silent' && one.protocol === 'udp')) return [one, 'unknown'];
    return [one, result === 'silent' || result === 'unreachable' ? 'blocked' : 'works'];
  });
}

/** Tries each connection until it works, and returns the last results with the agents that listened. */
async function tryAll(context: StepContext, all: readonly Connection[]) {
  const stored = (await storedKey(context)) ?? undefined;
  const results = new Map<Connection, Result>();
  /** The gossip key of each connection whose agent listens. */
  const keys = new Map<Connection, string | undefined>();
  let left = all;
  for (let made = 0; made < ATTEMPTS && left.length > 0; made++) {
    stopIfCancelled(context);
    // Asked each time, because an agent that has lost its address may keep restarting.
    await byHost(context, left, 'host', async (host, own) => {
      const { key, answers } = await listenerOn(context, host, own, stored);
      for (const one of own)
        if (answers(one)) keys.set(one, key);
        else keys.delete(one);
      return [];
    });
    const tried = await byHost(context, left, 'from', async (from, own) => {
      const connection = await context.connectionOf(from);
      const heard = own.filter((one) => keys.has(one));
      const found = await Promise.all([
        tryClosedPorts(
          context,
          from,
          own.filter((one) => !keys.has(one)),
        ),
        ...[...groupBy(heard, (one) => keys.get(one))].map(async ([key, some]) => {
          const silent = await silentOf(connection, some, sealed(ping(), key));
          return some.map((one): [Connection, Result] => [one, silent.includes(one) ? 'blocked' : 'works']);
        }),
      ]);
      return found.flat();
    });
    for (const [one, result] of tried) results.set(one, result);
    left = left.filter((one) => results.get(one) !== 'works');
  }
  return { results, keys };
}

/** Returns the address from which an agent has logged a ping for this node. Source: `handlePing` in memberlist's net.go. */
export function sourceIn(log: string, node: string): string | undefined {
  const [, ipv6, ipv4] =
    new RegExp(`${node}'? from=(?:\\[([0-9a-f:.]+)[^\\]]*\\]|([\\d.]+)):\\d`).exec(log) ?? [];
  return ipv6 ?? ipv4;
}

/** Returns the addresses from which the agents receive datagrams, as far as their logs show it. A gateway may have changed them. */
async function sourcesOf(
  context: StepContext,
  datagrams: readonly Connection[],
  keys: ReadonlyMap<Connection, string | undefined>,
): Promise<ReadonlyMap<Connection, string>> {
  const nodes = new Map(datagrams.map((one) => [one, unknownNode()]));
  await byHost(context, datagrams, 'from', async (from, own) => {
    const ports = own.map(
      (one) => `udp/${one.address}/${one.port}=${octal(sealed(ping(nodes.get(one)), keys.get(one)))}`,
    );
    return [await sendProbes(await context.connectionOf(from), ping(), ports)];
  });
  const found = await byHost(context, datagrams, 'host', async (host, own) => {
    const log = await logOn(context, host, own.length).catch(() => '');
    return own.flatMap((one) => {
      const source = sourceIn(log, nodes.get(one) ?? '');
      return source === undefined ? [] : [[one, source] as const];
    });
  });
  return new Map(found);
}

/** Returns whether a host admits a source only until the plan closes its obsolete rules. */
export const isClosedLater = (closing: readonly ClosedSources[], host: string, source: string): boolean =>
  closing.some((one) => one.host === host && insideOf(one.closed)(source) && !insideOf(one.kept)(source));

/** @throws RaftyardError blocked, with the new address and the connections that fail */
export async function checkAddress(
  { addresses, paths, closing }: Action<'address-check'>,
  context: StepContext,
): Promise<StepResult> {
  const { name: here } = context.connection.host;
  const failure = (reason: Message, advice: Message): RaftyardError =>
    new RaftyardError('blocked', msg`${here} cannot move to ${addresses}: ${reason}`, {
      host: here,
      hint: msg`No agent was changed. ${advice} Then apply again${suggest('apply')}.`,
      retryable: true,
    });
  const all = paths.flatMap(connectionsOf);
  const { results, keys } = await tryAll(context, all);
  const silent = all.filter((one) => results.get(one) === 'blocked');
  const closers = new Set(closing.map(({ host }) => host));
  const datagrams = all.filter(
    (one) => one.protocol === 'udp' && keys.has(one) && (closers.has(one.host) || silent.includes(one)),
  );
  const sources = await sourcesOf(context, datagrams, keys);
  // An answer is lost if it comes from another address of the host, although gossip accepts it.
  const unlogged = datagrams.filter((one) => silent.includes(one) && !sources.has(one));
  const lost = await byHost(context, unlogged, 'from', async (from, own) => {
    const sender = { ...context, connection: await context.connectionOf(from) };
    const left = await withoutWorkingGossip(sender, own, own[0] && keys.get(own[0]));
    return own.filter((one) => left.includes(one));
  });
  const blocked = silent.filter((one) => !datagrams.includes(one) || lost.includes(one));
  if (blocked.length > 0)
    throw failure(
      msg`no response: ${firstOf(namesOf(blocked))}`,
      msg`Correct the address in the document, or open these ports between the hosts, also in a cloud security group.`,
    );
  const cutOff = [...sources].flatMap(([{ from, host }, source]) =>
    isClosedLater(closing, host, source) ? `${from} (${source}) → ${host}` : [],
  );
  if (cutOff.length > 0)
    throw failure(
      msg`this traffic comes from addresses that the plan stops admitting: ${firstOf(cutOff)}`,
      msg`Route it from the new address, or set networks in the document, and include the addresses that it comes from.`,
    );
  const unknown = all.filter((one) => results.get(one) === 'unknown');
  if (unknown.length > 0)
    context.apply.notes?.push(
      msg`These ports could not be tested before the move, because no agent answered on them: ${firstOf(namesOf(unknown))}`,
    );
  return 'done';
}
