/** Explains why a connection failed, in terms that system administrators know. */
import { type Message, msg, type Text } from '../../shared/text/index.js';

const PLAIN: Readonly<Record<string, Message>> = {
  ECONNREFUSED: msg`connection refused`,
  EHOSTUNREACH: msg`no route to the host`,
  ENETUNREACH: msg`the network is unreachable`,
  ENOTFOUND: msg`the host name cannot be resolved`,
  ETIMEDOUT: msg`no response`,
  ECONNRESET: msg`the connection was closed by the remote host`,
};

/** Returns the meaning of a socket error, or its own message if the code is unknown. */
export const socketReason = ({
  code,
  message,
}: {
  readonly code?: unknown;
  readonly message: string;
}): Text => (typeof code === 'string' ? PLAIN[code] : undefined) ?? message;
