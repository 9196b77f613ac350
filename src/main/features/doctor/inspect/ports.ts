/** Tests Consul's ports between the agents' hosts. Only addresses of those hosts are contacted. */
import { groupBy } from '../../../../shared/group-by.js';
import {
  AGENT_STOPPED,
  type AgentSettings,
  type Inspection,
  type PortTest,
} from '../../../../shared/live/inspection.js';
import { complete, gapOf, partial, visibleIn } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import { isLoopback, sameAddress } from '../../../../shared/values/index.js';
import { indirectPing, ping, sealed } from '../../../consul/gossip-packets.js';
import { attempt } from '../../../consul/reading.js';
import { octal, sendProbes } from '../../../host/port-probes.js';
import type { Machine } from './machine.js';

/** An agent that answers. */
export interface Peer {
  readonly node: string;
  readonly machine: Machine;
  readonly settings: AgentSettings;
  readonly containerAddress: string | undefined;
  /** Its primary gossip key; null if it has one that cannot be read. */
  readonly key: string | undefined | null;
  /** Sends its API another request. */
  ask(): Promise<unknown>;
}

/** Every agent tests the servers, and so many of the clients that follow it. */
const CLIENTS = 8;

type Probe = Omit<PortTest, 'result'> & { readonly source: Peer; readonly target: Peer };

const udp = (address: string, port: number, packet: Buffer): string =>
  `udp/${address}/${port}=${octal(packet)}`;

const isUsable = (key: Peer['key']): boolean =>
  key === undefined || (key !== null && [16, 24, 32].includes(Buffer.from(key, 'base64').length));

/** A ping has its recipient's key, so that a wrong key is not taken for a blocked port. */
const pingOf = ({ key }: Peer): Buffer => sealed(ping(), key ?? undefined);

const written = ({ protocol, address, port, target }: Probe): string =>
  protocol === 'tcp' ? `tcp/${address}/${port}` : udp(address, port, pingOf(target));

/** Returns where a host reaches the gossip port of its own agent. */
const ownPort = ({ containerAddress, settings, machine }: Peer, packet: Buffer): string => {
  const isLocal = machine.facts.addresses.some((one) => sameAddress(one, settings.advertise));
  return udp(containerAddress ?? (isLocal ? settings.advertise : '127.0.0.1'), settings.ports.lan, packet);
};

function probesBetween(source: Peer, target: Peer, peers: readonly Peer[]): Probe[] {
  const { datacenter, server, ports, advertise, advertiseWan } = target.settings;
  const isLan = datacenter === source.settings.datacenter;
  const address = isLan ? advertise : advertiseWan;
  const isOf = ({ facts }: Machine): boolean => facts.addresses.some((one) => sameAddress(one, address));
  const isFederated =
    server && source.settings.server && peers.some(({ settings }) => settings.joinWan.length > 0);
  // An address that both have, such as that of Docker's bridge, would lead to the source itself.
  if (isLoopback(address) || !isOf(target.machine) || isOf(source.machine) || !(isLan || isFederated))
    return [];
  const common = { source, target, from: source.node, to: target.node, address };
  const tcp = (purpose: Probe['purpose'], port: number): Probe[] =>
    port > 0 ? [{ ...common, purpose, port, protocol: 'tcp' }] : [];
  if (!isLan) return [...tcp('wan', ports.rpc), ...tcp('wan', ports.wan)];
  return [
    ...(server ? tcp('rpc', ports.rpc) : []),
    ...tcp('lan', ports.lan),
    ...(isUsable(target.key)
      ? [{ ...common, purpose: 'lan', port: ports.lan, protocol: 'udp' } as const]
      : []),
  ];
}

/** Returns the probes of one agent's host that get no answer; undefined if the host cannot run them. */
async function testFrom(source: Peer, probes: readonly Probe[]) {
  const { connection } = source.machine;
  const run = async (ports: readonly string[]) => await sendProbes(connection, ping(), ports);
  const first = new Map(probes.map((probe) => [probe, written(probe)]));
  const control = isUsable(source.key) ? [ownPort(source, pingOf(source))] : [];
  const answered = await run([...first.values(), ...control]);
  if (!answered.has('tested')) return undefined;
  // A datagram may be lost, or a firewall may admit only Consul's own ports, so the agent is also asked to ping its peer.
  const again = [...first].flatMap(([probe, port]) => {
    if (answered.has(port)) return [];
    const relay = () =>
      ownPort(source, sealed(indirectPing(probe.address, probe.port), source.key ?? undefined));
    return { probe, port, relay: probe.protocol === 'udp' && control.length > 0 ? [relay()] : [] };
  });
  const second =
    again.length === 0 ? answered : await run(again.flatMap(({ port, relay }) => [port, ...relay]));
  const results = new Map<Probe, PortTest['result']>();
  for (const { probe, port, relay } of again)
    if (!second.has(port))
      results.set(probe, relay.some((one) => second.has(one)) ? 'agents-only' : 'blocked');
  return { results, answersPing: control.some((port) => answered.has(port)) };
}

/**
 * Returns whether an agent's ports were silent because it stopped after it was first asked. One that is slow, or refuses the request, still runs.
 * @param again a silent probe to repeat if the agent answers, because it may have been restarted
 */
async function wasStopped(peer: Peer, again: Probe | undefined): Promise<boolean> {
  const gap = gapOf(await attempt(peer.ask()));
  if (gap?.cause === 'failed' && gap.answer === undefined) return gap.code !== 'timeout';
  if (again === undefined) return false;
  const answered = await attempt(sendProbes(again.source.machine.connection, ping(), [written(again)]));
  return visibleIn(answered)?.has(written(again)) === true;
}

/** @throws RaftyardError cancelled */
export async function testPorts(peers: readonly Peer[]): Promise<Inspection['ports']> {
  const probes = peers.flatMap((source, index) => {
    const others = [...peers.slice(index + 1), ...peers.slice(0, index)];
    const clients = others.filter(
      ({ settings }) => !settings.server && settings.datacenter === source.settings.datacenter,
    );
    return [...others.filter(({ settings }) => settings.server), ...clients.slice(0, CLIENTS)].flatMap(
      (target) => probesBetween(source, target, peers),
    );
  });
  const bySource = groupBy(probes, ({ source }) => source);
  const involved = peers.filter((peer) => bySource.has(peer) || probes.some(({ target }) => target === peer));
  const tested = new Map(
    await Promise.all(
      involved.map(
        async (peer) => [peer, visibleIn(await attempt(testFrom(peer, bySource.get(peer) ?? [])))] as const,
      ),
    ),
  );
  const silent = probes.filter((probe) => tested.get(probe.source)?.results.has(probe));
  const verdicts = [...groupBy(silent, ({ target }) => target)].map(async ([peer, own]) => {
    const again = tested.get(peer)?.answersPing ? undefined : own.find(({ protocol }) => protocol === 'tcp');
    return (await wasStopped(peer, again)) ? [peer.node] : [];
  });
  const stopped = (await Promise.all(verdicts)).flat();
  const untested = new Set<string>();
  const tests = probes.flatMap((probe): PortTest[] => {
    const { source, target, ...test } = probe;
    if (stopped.includes(test.to) || stopped.includes(test.from)) return [];
    const result = tested.get(source)?.results.get(probe) ?? 'open';
    // The silence of an agent that does not even answer its own host says nothing about the network.
    const isVoid = result !== 'open' && test.protocol === 'udp' && !tested.get(target)?.answersPing;
    if (tested.get(source) !== undefined && !isVoid) return [{ ...test, result }];
    untested.add(isVoid ? test.to : test.from);
    return [];
  });
  if (stopped.length > 0)
    return partial(tests, {
      cause: 'failed',
      code: AGENT_STOPPED,
      reason: msg`${stopped} stopped while the ports were tested`,
    });
  return untested.size === 0
    ? complete(tests)
    : partial(tests, { cause: 'failed', reason: msg`some ports of ${[...untested]} could not be tested` });
}
