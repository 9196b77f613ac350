/** Derives login errors from the output of `ssh`, whose exit code is 255 for all of them. */
import { type ErrorCode, RaftyardError } from '../../../shared/errors.js';
import { keepCase, type Message, msg, type Text } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import { socketReason } from '../reasons.js';
import { destinationText, notSshError } from '../ssh/dial-errors.js';

interface Row {
  /** OpenSSH is not translated. */
  readonly pattern: RegExp;
  readonly code: ErrorCode;
  /** Equivalent socket error code, which already has a message. */
  readonly socket?: string;
  readonly hint?: Message;
}

/** The first row that fits counts. Source: ssh.c, sshconnect.c, sshconnect2.c, packet.c of OpenSSH 7.4 to 10 */
export const KNOWN_ERRORS: readonly Row[] = [
  {
    pattern: /Too many authentication failures/,
    code: 'auth-failed',
    hint: msg`The host closed the connection after too many key attempts. Specify the key with ssh.identity, or with IdentityFile and IdentitiesOnly in ~/.ssh/config.`,
  },
  {
    pattern: /Permission denied \(/,
    code: 'auth-failed',
    hint: msg`Check the user, key and password. The sshd log on the host shows why the login was rejected.`,
  },
  { pattern: /REMOTE HOST IDENTIFICATION HAS CHANGED/, code: 'host-key-changed' },
  { pattern: /REVOKED HOST KEY/, code: 'host-key-revoked' },
  { pattern: /Host key verification failed|host key is known for/, code: 'host-key-unknown' },
  { pattern: /[Bb]ad configuration option|Bad owner or permissions on/, code: 'host-unreachable' },
  { pattern: /Connection refused/, code: 'host-unreachable', socket: 'ECONNREFUSED' },
  { pattern: /No route to host/, code: 'host-unreachable', socket: 'EHOSTUNREACH' },
  { pattern: /Network is unreachable/, code: 'host-unreachable', socket: 'ENETUNREACH' },
  { pattern: /Could not resolve hostname/, code: 'host-unreachable', socket: 'ENOTFOUND' },
  { pattern: /timed out|Timeout, server/, code: 'timeout' },
  {
    pattern: /Connection (?:closed|reset) by|Connection reset|closed by remote host/,
    code: 'host-unreachable',
    socket: 'ECONNRESET',
  },
];

const KEY_HINT = msg`Compare it with \`ssh-keygen -lf\` on the host. With this client, OpenSSH verifies host keys against its own known_hosts.`;

/** A jump host or ProxyCommand exited; its own output is on standard error. */
const THROUGH = /UNKNOWN port 65535/;

/**
 * Returns the error for a failed login.
 * @param log ssh's log, without debug messages
 * @param stderr output of the programs that ssh runs, and the host's banner
 * @param hello text that the server sent instead of the SSH identification line
 */
export function loginError(
  host: Host,
  log: readonly string[],
  stderr: readonly string[],
  hello = '',
): RaftyardError {
  const own = log.filter((line) => !THROUGH.test(line));
  const lines = own.length > 0 ? own : stderr.length > 0 ? stderr : log;
  const row = KNOWN_ERRORS.find(({ pattern }) => lines.some((line) => pattern.test(line)));
  const line = lines.find((one) => row?.pattern.test(one)) ?? lines.at(-1) ?? '';
  const code = row?.code ?? 'host-unreachable';
  if (hello !== '' && row?.socket === 'ECONNRESET')
    return notSshError(host, destinationText(host), hello, new Error(lines.join('\n')));
  const text: Text = line === '' ? keepCase(msg`ssh exited without output`) : line;
  if (code === 'auth-failed')
    return new RaftyardError(code, msg`${host.ssh.user} could not log in: ${text}`, {
      host: host.name,
      hint: row?.hint,
    });
  const reason = row?.socket === undefined ? text : socketReason({ code: row.socket, message: line });
  const reached = code !== 'host-unreachable' && code !== 'timeout';
  return new RaftyardError(code, msg`${destinationText(host)}: ${reason}`, {
    host: host.name,
    hint: reached ? KEY_HINT : msg`Check the address and the port, and that the host is running.`,
    retryable: !reached && row !== undefined,
    cause: Object.assign(new Error(lines.join('\n')), row?.socket === undefined ? {} : { code: row.socket }),
  });
}
