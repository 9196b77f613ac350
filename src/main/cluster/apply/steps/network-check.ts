import { createCipheriv, randomBytes } from 'node:crypto';
import { GOSSIP_KEY } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import type { HostConnection } from '../../../host/types.js';
import { inTime } from '../../../lib/wait.js';
import { type Action, agentOf, pollInStep, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

/** How long to retry: an agent may have just started. */
const DEADLINE_MS = 10_000;
const PAUSE_MS = 700;
/** Gossip tolerates lost datagrams, so a few of them must not fail the check. */
const ATTEMPTS = 6;
const CONNECT_MS = 3000;
/** Limit for one UDP probe, including the start of its shell on a busy host. */
const PROBE_MS = 60_000;
/** How long to wait for an agent to listen. */
const START_MS = 60_000;

/**
 * A gossip `ping` (message type 0, MessagePack {SeqNo: 1, Node: ""}) that every agent answers with an `ack` (type 2), so a response
 * verifies both directions. Source: hashicorp/memberlist's message types, as documented in its `net.go`.
 */
const PING = Buffer.from('\0\x82\xa5SeqNo\x01\xa4Node\xa0', 'latin1');

/**
 * Returns the ping encrypted with a gossip key: version 1, a nonce, then AES-GCM over the message.
 * Source: hashicorp/memberlist, `security.go`.
 */
export function encryptedPing(key: string): Buffer {
  const secret = Buffer.from(key, 'base64');
  const nonce = randomBytes(12);
  const cipher = createCipheriv(`aes-${secret.length * 8}-gcm` as 'aes-256-gcm', secret, nonce);
  const sealed = Buffer.concat([cipher.update(PING), cipher.final()]);
  return Buffer.concat([Buffer.from([1]), nonce, sealed, cipher.getAuthTag()]);
}

/**
 * $1 address, $2 the packet for printf, $3 port. Prints `udp=open`, `udp=silent`, or `udp=untested` if the host lacks the means. Any answer
 * comes from an agent; agents silently drop packets that are not a valid ping of their pool.
 *
 * Under sshd, bash reads ~/.bashrc unless it has --norc. Its printf flushes at each line feed, which would split an encrypted packet, so dd
 * collects the bytes into one datagram. A bash without /dev/udp cannot open the loopback's either.
 */
export const UDP_PING = `
unset BASH_ENV ENV
for program in bash timeout dd wc; do command -v "$program" >/dev/null 2>&1 || { echo udp=untested; exit 0; }; done
timeout 5 true >/dev/null 2>&1 || { echo udp=untested; exit 0; }
exec bash --norc -c '(exec 3<>"/dev/udp/127.0.0.1/$2") 2>/dev/null || { echo udp=untested; exit 0; }
exec 3<>"/dev/udp/$0/$2" || { echo udp=silent; exit 0; }
printf "$1" | dd obs=1400 >&3 2>/dev/null
size=$(timeout 2 dd bs=65535 count=1 <&3 2>/dev/null | wc -c)
[ "$size" -gt 0 ] && echo udp=open || echo udp=silent' "$1" "$2" "$3"`;

/** Returns bytes in the octal notation of the shell's `printf`. */
const octal = (packet: Buffer): string =>
  [...packet].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');

async function tcpOpen(connection: HostConnection, address: string, port: number): Promise<boolean> {
  const dialled = connection.forward(address, port).then(
    (channel) => {
      channel.on('error', () => undefined);
      channel.destroy();
      return true;
    },
    (error: unknown) => {
      // Without forwarding the port cannot be tested; the quorum step verifies it instead.
      if (error instanceof RaftyardError && error.code === 'forwarding-refused') return true;
      return false;
    },
  );
  return (await inTime(CONNECT_MS, dialled)) === true;
}

/** Returns whether a ping definitely got no response; a failed probe or any other output is inconclusive. */
async function udpSilent(connection: HostConnection, address: string, packet: Buffer): Promise<boolean> {
  const { stdout } = await connection.script(UDP_PING, [address, octal(packet), '8301'], {
    timeoutMs: PROBE_MS,
  });
  return stdout.trimEnd().endsWith('udp=silent');
}

/**
 * Repeats an attempt until it succeeds, or has failed both for {@link DEADLINE_MS} and {@link ATTEMPTS} times, since attempts are slow on a
 * busy host.
 */
async function repeat(context: StepContext, attempt: () => Promise<boolean>): Promise<boolean> {
  const deadline = performance.now() + DEADLINE_MS;
  let made = 0;
  return await pollInStep(
    context,
    { everyMs: PAUSE_MS, withinMs: ATTEMPTS * PROBE_MS },
    attempt,
    (open) => open || (++made >= ATTEMPTS && performance.now() > deadline),
  );
}

/** Waits until a peer's agent listens: one that has just started may still be restoring its data or waiting for its certificate. */
async function waitUntilListening(context: StepContext, host: string, address: string): Promise<void> {
  const node = [...context.nodes.values()].find((place) => place.host === host);
  const peer = await context.connectionOf(host).catch(() => null);
  if (node === undefined || peer === null) return;
  await pollInStep(
    context,
    { everyMs: PAUSE_MS, withinMs: START_MS },
    async () => context.apply.absent.has(node.name) || (await tcpOpen(peer, address, 8301)),
    (listens) => listens,
  );
}

/**
 * Returns a function that creates a ping for this cluster's agents; null if their gossip key is unknown. UDP is not tested then, since
 * silence would be inconclusive.
 */
async function pingOf(context: StepContext): Promise<(() => Buffer) | null> {
  const { secrets } = context;
  const key = secrets?.has(GOSSIP_KEY) === true ? secrets.value(GOSSIP_KEY) : undefined;
  const encrypted = await agentOf(context)
    .self()
    .then(
      ({ gossip }) => gossip?.encrypted === true,
      () => key !== undefined,
    );
  if (!encrypted) return () => PING;
  return key === undefined ? null : () => encryptedPing(key);
}

/** Tests each port on each peer, and reports the blocked directions. @throws RaftyardError blocked */
export async function checkNetwork(
  action: Action<'network-check'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection } = context;
  const here = connection.host.name;
  const packet = await pingOf(context);
  const checks = action.peers.map(async ({ host, address, server }): Promise<readonly string[]> => {
    const probes = [
      ...(server ? [8300, 8301] : [8301]).map((port) => ({
        port: `${port}/tcp`,
        open: () => tcpOpen(connection, address, port),
      })),
      {
        port: '8301/udp',
        open: async () => packet === null || !(await udpSilent(connection, address, packet())),
      },
    ];
    let started: Promise<void> | undefined;
    const closed = await Promise.all(
      probes.map(async ({ port, open }) => {
        if (await open()) return [];
        started ??= waitUntilListening(context, host, address);
        await started;
        return (await repeat(context, open)) ? [] : [`${here} → ${host} (${address}) ${port}`];
      }),
    );
    return closed.flat();
  });
  const blocked = (await Promise.all(checks)).flat();
  if (blocked.length === 0) return 'done';
  throw new RaftyardError('blocked', msg`no response: ${blocked}`, {
    host: here,
    hint: msg`Open these ports between the hosts. A cloud security group is the usual cause.`,
    retryable: true,
  });
}
