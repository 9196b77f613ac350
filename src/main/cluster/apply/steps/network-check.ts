import { createCipheriv, randomBytes } from 'node:crypto';
import { GOSSIP_KEY } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import type { HostConnection } from '../../../host/types.js';
import { inTime } from '../../../lib/wait.js';
import { keysIn } from '../../preflight/keyring.js';
import { type Action, agentOf, pollInStep, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

/** How long to retry: an agent may have just started. */
const DEADLINE_MS = 10_000;
const PAUSE_MS = 700;
/** Gossip tolerates lost datagrams, so a few of them must not fail the check. */
const ATTEMPTS = 6;
const CONNECT_MS = 3000;
/** Limit for one round of probes, including the start of its shell on a busy host. */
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
 * Probes ports in parallel. $1 the UDP packet for printf, then each port as `tcp/ADDRESS/PORT` or `udp/ADDRESS/PORT`. Prints those that
 * answer within three seconds and then `tested`, or `untested` if the host lacks the means. Any UDP answer comes from an agent; agents
 * silently drop packets that are not a valid ping of their pool.
 *
 * Under sshd, bash reads ~/.bashrc unless it has --norc. Its printf flushes at each line feed, which would split an encrypted packet, so dd
 * collects the bytes into one datagram. A bash without /dev/udp cannot open the loopback's either.
 */
export const PORT_PROBES = `
unset BASH_ENV ENV
for program in bash dd sleep; do command -v "$program" >/dev/null 2>&1 || { echo untested; exit 0; }; done
LC_ALL=C exec bash --norc -c 'exec 2>/dev/null
(exec 3<>/dev/udp/127.0.0.1/8301) || { echo untested; exit 0; }
probes=
for port; do
  (
    exec 3<>"/dev/$port" || exit
    case $port in udp/*) printf "$0" | dd obs=1400 >&3; read -r -d "" -n 1 -t 3 <&3 || exit ;; esac
    echo "$port"
  ) &
  probes="$probes $!"
done
(sleep 3; kill $probes) >/dev/null </dev/null &
watchdog=$!
wait $probes
kill $watchdog
echo tested' "$@"`;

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

interface Probe {
  readonly host: string;
  readonly address: string;
  readonly port: number;
  readonly protocol: 'tcp' | 'udp';
}

/** Returns the probes that get no response, after one round trip. A UDP probe that cannot be run is inconclusive, and passes. */
async function silentOf(
  connection: HostConnection,
  probes: readonly Probe[],
  packet: Buffer,
): Promise<readonly Probe[]> {
  const nameOf = ({ protocol, address, port }: Probe): string => `${protocol}/${address}/${port}`;
  const { stdout } = await connection.script(PORT_PROBES, [octal(packet), ...probes.map(nameOf)], {
    timeoutMs: PROBE_MS,
  });
  const lines = new Set(stdout.split('\n'));
  if (lines.has('tested')) return probes.filter((probe) => !lines.has(nameOf(probe)));
  const open = await Promise.all(
    probes.map(
      async ({ protocol, address, port }) => protocol === 'udp' || (await tcpOpen(connection, address, port)),
    ),
  );
  return probes.filter((_, index) => open[index] !== true);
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

/** Returns a ping with the primary key of the step's agent, which `consul keyring` may have changed; null if that key is unknown. */
async function ownPingOf({ connection, nodes, step, topology }: StepContext): Promise<(() => Buffer) | null> {
  const id = nodes.get(step.node ?? '')?.container;
  if (id === undefined || !topology.secure.gossip) return null;
  const [key = ''] = (await keysIn(connection, { id, image: topology.image }, 'local')) ?? [];
  return [16, 24, 32].includes(Buffer.from(key, 'base64').length) ? () => encryptedPing(key) : null;
}

/** Tests each port on each peer, and reports the blocked directions. @throws RaftyardError blocked */
export async function checkNetwork(
  action: Action<'network-check'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection } = context;
  const here = connection.host.name;
  let packet = await pingOf(context);
  const probes = action.peers.flatMap(({ host, address, server }): Probe[] => [
    ...(server ? [8300, 8301] : [8301]).map((port) => ({ host, address, port, protocol: 'tcp' as const })),
    ...(packet === null ? [] : [{ host, address, port: 8301, protocol: 'udp' as const }]),
  ]);
  const probe = (some: readonly Probe[]) => silentOf(connection, some, packet?.() ?? PING);
  let silent = await probe(probes);
  if (silent.length === 0) return 'done';
  packet = (await ownPingOf(context)) ?? packet;
  const peers = new Map(silent.map(({ host, address }) => [host, address]));
  await Promise.all([...peers].map(([host, address]) => waitUntilListening(context, host, address)));
  // Attempts are slow on a busy host, so both the time and their number must be exceeded.
  const deadline = performance.now() + DEADLINE_MS;
  let made = 0;
  await pollInStep(
    context,
    { everyMs: PAUSE_MS, withinMs: ATTEMPTS * PROBE_MS },
    async () => {
      silent = await probe(silent);
      return silent.length;
    },
    (left) => left === 0 || (++made >= ATTEMPTS && performance.now() > deadline),
  );
  const blocked = silent.map(
    ({ host, address, port, protocol }) => `${here} → ${host} (${address}) ${port}/${protocol}`,
  );
  if (blocked.length === 0) return 'done';
  throw new RaftyardError('blocked', msg`no response: ${blocked}`, {
    host: here,
    hint: msg`Open these ports between the hosts. A cloud security group is the usual cause.`,
    retryable: true,
  });
}
