/** Says why sshd did not open a channel. */
import { RaftyardError } from '../../../shared/errors.js';
import { keepCase, msg } from '../../../shared/text/index.js';

/** The reasons of RFC 4254, section 5.1. */
const PROHIBITED = 1;
const CONNECT_FAILED = 2;
const UNKNOWN_TYPE = 3;

const reasonOf = (error: unknown): unknown =>
  error instanceof Error && 'reason' in error ? error.reason : undefined;

/**
 * Returns whether sshd could not even begin to connect, for which its only text is `open failed`. SELinux causes this where it confines sshd
 * (fedora-selinux/selinux-policy#3384), and the login's own programs can then still connect. A missing route looks the same.
 */
export const isUnexplained = (error: unknown): boolean =>
  reasonOf(error) === CONNECT_FAILED && error instanceof Error && error.message.endsWith(': open failed');

export const UNEXPLAINED_HINT = msg`SELinux may deny sshd this connection; check with \`ausearch -m avc -ts recent\` on the host that forwards it. Otherwise, check that host’s route to the address.`;

/**
 * Returns the error for a channel that did not open: `forwarding-refused` if another way may work, else `connection-lost`.
 * @param place address and port that the host was asked to connect to
 */
export function channelError(host: string, cause: unknown, place?: string): RaftyardError {
  if (place !== undefined && isUnexplained(cause))
    return new RaftyardError(
      'forwarding-refused',
      keepCase(msg`sshd cannot connect to ${place}, and gives no reason`),
      {
        host,
        hint: UNEXPLAINED_HINT,
        cause,
      },
    );
  const message = cause instanceof Error ? cause.message : String(cause);
  const refused = reasonOf(cause) === PROHIBITED || reasonOf(cause) === UNKNOWN_TYPE;
  return new RaftyardError(
    refused ? 'forwarding-refused' : 'connection-lost',
    // SSH itself works: this is the error for an agent that is not running.
    place !== undefined && message.endsWith('Connection refused')
      ? msg`${place} refused the connection`
      : msg`cannot open an SSH channel: ${message}`,
    { host, retryable: !refused, cause },
  );
}
