/**
 * Tests each direction through the tunnel. One host sends packets of the full size, and the other's WireGuard counts the bytes that it has
 * decrypted. Unlike a ping, that needs no further program, and no host's firewall or setting hides the result.
 */

import { tunnelLayout } from '../../../shared/capabilities/tunnel/desired/files.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { TunnelEnd } from '../../../shared/plan/capability-data/tunnel.js';
import { firstOf, type Message, msg, nameList, suggest } from '../../../shared/text/index.js';
import { type TunnelSettings, tunnelOf } from '../../../shared/topology/tunnel.js';
import { addressOf, parseEndpoint } from '../../../shared/values/index.js';
import { type Handler, type StepContext, stopIfCancelled } from '../../engine/apply/context.js';
import { configure, runOn } from './steps.js';

/** Half of them must arrive, which is far more than the agents exchange in that time. */
const PACKETS = 100;
/** A handshake that was lost is repeated after five seconds. */
const ATTEMPTS = 6;
const IP_AND_UDP_HEADERS = 28;

/**
 * Arguments: address, port, bytes. It sends at about 1 Mbit/s, which the cheapest servers have. The packets go to WireGuard's own port, which
 * ignores them. The small ones show whether the path is open at all. `dd` writes each in one piece, and wg-quick needs bash anyway.
 */
const SEND = `for _ in $(seq ${PACKETS / 10}); do
  bash -c '{ echo; dd if=/dev/zero bs="$3" count=10; } >"/dev/udp/$1/$2"' bash "$@" 2>/dev/null || true
  sleep 0.1
done`;

/** Prints the column of `wg show` for the peer that has the address $1. */
const ofPeer = (name: string, part: string): string[] => [
  `peer=$(wg show ${name} allowed-ips | grep -wF "$1/32" | cut -f 1)`,
  `wg show ${name} ${part} | grep -F "\${peer:-none}" | cut -f 2`,
];

type Result = 'passes' | 'silent' | 'only-small';

export interface Direction {
  readonly from: TunnelEnd;
  readonly to: TunnelEnd;
}

async function sendOnce({ from, to }: Direction, { port, mtu }: TunnelSettings, context: StepContext) {
  const { name } = tunnelLayout(context.topology.id);
  const [sender, receiver] = await Promise.all([
    context.connectionOf(from.host),
    context.connectionOf(to.host),
  ]);
  const received = async (): Promise<number> =>
    Number(await runOn(receiver, context, ofPeer(name, 'transfer'), from.address));
  const before = await received();
  const size = String(mtu - IP_AND_UDP_HEADERS);
  const lines = [SEND, ...ofPeer(name, 'latest-handshakes')];
  const handshake = Number(await runOn(sender, context, lines, to.address, String(port), size));
  const arrived = (await received()) - before;
  if (arrived >= (PACKETS * mtu) / 2) return 'passes';
  return handshake > 0 && arrived > 0 ? 'only-small' : 'silent';
}

async function test(direction: Direction, settings: TunnelSettings, context: StepContext): Promise<Result> {
  let result: Result = 'silent';
  for (let made = 0; made < ATTEMPTS && result !== 'passes'; made++) {
    stopIfCancelled(context);
    result = await sendOnce(direction, settings, context);
  }
  return result;
}

const pairsOf = (directions: readonly Direction[]): string[] =>
  [...new Set(directions.map(({ from, to }) => [from.host, to.host].sort().join(' ↔ ')))].sort();

function securityGroupRule(silent: readonly Direction[], { port }: TunnelSettings): Message {
  const ends = [...new Set(silent.flatMap(({ from, to }) => [from, to]))].sort((a, b) =>
    a.host < b.host ? -1 : 1,
  );
  const ports = [...new Set(ends.map(({ endpoint }) => `${parseEndpoint(endpoint)?.port ?? port}/udp`))];
  const sources = ends.map(({ endpoint }) => addressOf(endpoint));
  return msg`In the security groups of ${nameList(ends.map(({ host }) => host))}, admit ${ports} from ${sources}.`;
}

/** Returns the error for the directions that failed. */
export function pairFailure(
  silent: readonly Direction[],
  onlySmall: readonly Direction[],
  settings: TunnelSettings,
): RaftyardError {
  const [message, advice] =
    silent.length > 0
      ? [msg`no traffic passes the tunnel: ${firstOf(pairsOf(silent))}`, securityGroupRule(silent, settings)]
      : [
          msg`packets of ${settings.mtu} bytes are lost in the tunnel: ${firstOf(pairsOf(onlySmall))}`,
          msg`Set a smaller size in the document, such as \`${`tunnel: { mtu: ${Math.max(576, settings.mtu - 200)} }`}\`.`,
        ];
  return new RaftyardError('blocked', message, {
    hint: msg`${advice} Then apply again${suggest('apply')}.`,
    retryable: true,
  });
}

type Rounds = readonly (readonly Direction[])[];

/** @throws RaftyardError blocked, with the pairs that fail and what helps */
export async function testInRounds(rounds: Rounds, context: StepContext): Promise<void> {
  const settings = tunnelOf(context.topology);
  if (settings === undefined) return;
  const byResult: Record<Result, Direction[]> = { passes: [], silent: [], 'only-small': [] };
  for (const [round, directions] of rounds.entries()) {
    context.progress(round / rounds.length);
    const results = await Promise.all(directions.map((one) => test(one, settings, context)));
    for (const [index, one] of directions.entries()) byResult[results[index] ?? 'silent'].push(one);
  }
  const { silent, 'only-small': onlySmall } = byResult;
  if (silent.length + onlySmall.length > 0) throw pairFailure(silent, onlySmall, settings);
}

/** Returns every direction between the hosts. In each round, every host sends to one other host, and receives from one. */
export const roundsOf = (ends: readonly TunnelEnd[]): Rounds =>
  ends
    .slice(1)
    .map((_, round) =>
      ends.map((from, index) => ({ from, to: ends[(index + round + 1) % ends.length] ?? from })),
    );

export const testPairs: Handler<'tunnel-check'> = async ({ ends, former }, context) => {
  try {
    await testInRounds(roundsOf(ends), context);
    return 'done';
  } catch (error) {
    if (former === undefined) throw error;
    await Promise.all(
      Object.entries(former).map(async ([host, config]) =>
        configure(await context.connectionOf(host), config, true, context),
      ),
    );
    if (!(error instanceof RaftyardError) || error.code !== 'blocked') throw error;
    throw new RaftyardError('blocked', error.text, {
      hint: msg`The hosts have their former port and MTU back. ${error.hint ?? ''}`,
      retryable: true,
    });
  }
};
