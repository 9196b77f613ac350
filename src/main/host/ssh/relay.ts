/** Reaches a TCP port through a command's input and output, where sshd forwards none. */
import type { Duplex } from 'node:stream';
import { oneLine } from '../../../shared/clean.js';
import { RaftyardError } from '../../../shared/errors.js';
import { commandLine } from '../../../shared/shell/quote.js';
import { keepCase, msg } from '../../../shared/text/index.js';
import { endpoint } from '../../../shared/values/index.js';
import { inTime } from '../../lib/wait.js';
import type { SshClient } from './client.js';
import { loginShellSafe } from './exec.js';
import { newMark, skipPreface } from './marker-stream.js';
import { sessionsOf } from './sessions.js';

/**
 * $1 address, $2 port, $3 a marker that is printed once the connection is open: only then can its listener be verified. Ends when either
 * side closes. Input that the peer no longer accepts is discarded, so that its response still arrives.
 */
const RELAY = `exec 4<&0 3<>"/dev/tcp/$1/$2" || exit
printf %s "$3"
{ cat <&4 >&3 || cat <&4; kill $$; } >/dev/null 2>&1 &
exec cat <&3`;

const CONNECT_MS = 30_000;
const MAX_ERROR_LENGTH = 4096;

export const isForwardingRefused = (error: unknown): boolean =>
  error instanceof RaftyardError && error.code === 'forwarding-refused';

/** @param stderr of a relay that ended without a connection */
function relayError(host: string, place: string, stderr: string): RaftyardError {
  const reason = /: connect: (.+)/.exec(stderr)?.[1];
  if (reason === undefined)
    return new RaftyardError(
      'forwarding-refused',
      keepCase(
        msg`sshd does not allow TCP forwarding, and bash cannot relay the connection: ${oneLine(stderr) || msg`no response`}`,
      ),
      { host, hint: msg`Allow TCP forwarding in sshd_config (AllowTcpForwarding yes), or install bash.` },
    );
  return new RaftyardError(
    'connection-lost',
    reason === 'Connection refused'
      ? msg`${place} refused the connection`
      : msg`${place}: ${oneLine(reason)}`,
    { host, retryable: true },
  );
}

/**
 * Connects from the host to an address, as the login user. The connection takes one of sshd's sessions until it is closed.
 * @throws RaftyardError connection-lost; forwarding-refused if the host has no suitable bash
 */
export async function openRelay(
  client: SshClient,
  host: string,
  address: string,
  port: number,
): Promise<Duplex> {
  const [started, connected] = [newMark(), newMark()];
  const argv = [
    'env',
    'LC_ALL=C',
    'bash',
    '--norc',
    '-c',
    RELAY,
    'raftyard-relay',
    address,
    String(port),
    connected,
  ];
  const session = await sessionsOf(client).start(host, loginShellSafe(commandLine(argv), started), 'relay');
  const { channel } = session;
  let stderr = '';
  channel.stderr.on('data', (chunk: Buffer) => {
    stderr = (stderr + chunk.toString('utf8')).slice(-MAX_ERROR_LENGTH);
  });
  const closed = new Promise<false>((resolve) => channel.once('close', () => resolve(false)));
  const opened = skipPreface(channel, connected).then(async (found) => found || (await closed));
  if ((await inTime(CONNECT_MS, opened)) === true) return channel;
  channel.destroy();
  const place = endpoint(address, port);
  if (session.exit !== undefined) throw relayError(host, place, stderr.split(started).at(-1) ?? '');
  throw new RaftyardError('connection-lost', msg`${place}: no response`, { host, retryable: true });
}
