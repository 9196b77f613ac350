/** Opens a channel to a host through a jump host. */
import type { Duplex } from 'node:stream';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import { pause } from '../../lib/wait.js';
import type { HostConnection } from '../types.js';
import { isUnexplained, UNEXPLAINED_HINT } from './channel-errors.js';
import { destinationText } from './dial-errors.js';

interface Limits {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Returns the error for the target host if the jump host reports why it cannot connect. */
function explain(error: unknown, via: string, target: Host): unknown {
  if (!(error instanceof RaftyardError) || !(error.cause instanceof Error) || !('reason' in error.cause))
    return error;
  const host = target.name;
  const place = destinationText(target, via);
  const hint = (text: Message): { host: string; hint: Message; cause: Error } => ({
    host,
    hint: text,
    cause: error,
  });
  if (isUnexplained(error.cause))
    return new RaftyardError('host-unreachable', msg`${place}: ${via} cannot connect, and gives no reason`, {
      ...hint(UNEXPLAINED_HINT),
      retryable: true,
    });
  if (error.code === 'forwarding-refused')
    return new RaftyardError(
      'forwarding-refused',
      msg`${place}: ${via} does not forward the connection`,
      hint(msg`Allow it in sshd_config on ${via} (AllowTcpForwarding, PermitOpen).`),
    );
  // `(SSH) Channel open failure: Connection refused`: the end is the reason that sshd gives.
  const reason = error.cause.message.replace(/^.*Channel open failure: */, '') || msg`connection refused`;
  return new RaftyardError('host-unreachable', msg`${place}: ${reason}`, {
    ...hint(msg`Check the address and the port, and that the host is running.`),
    retryable: true,
  });
}

/**
 * Opens a channel from a jump host to a host's address, with a timeout: the jump host itself would wait for minutes.
 * @throws RaftyardError host-unreachable, timeout, forwarding-refused, cancelled; connection-lost if it concerns the jump host
 */
export async function openThrough(
  gate: HostConnection,
  via: string,
  target: Host,
  { timeoutMs, signal }: Limits,
): Promise<Duplex> {
  const { address, name: host, ssh } = target;
  const over = new AbortController();
  const late = pause(timeoutMs, {
    signal: AbortSignal.any([over.signal, ...(signal === undefined ? [] : [signal])]),
    host,
  }).then(() => {
    throw new RaftyardError('timeout', msg`${destinationText(target, via)}: no response`, {
      host,
      retryable: true,
    });
  });
  // Whether a host leads to others is its administrator's decision.
  const opening = gate.forward(address, ssh.port, { relay: false });
  try {
    return await Promise.race([opening, late]);
  } catch (error) {
    // Destroy the channel if it opens after the timeout.
    opening.then((channel) => channel.destroy()).catch(() => undefined);
    throw explain(error, via, target);
  } finally {
    over.abort();
    late.catch(() => undefined);
  }
}
