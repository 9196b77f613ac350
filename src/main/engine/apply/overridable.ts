import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';

/** Rethrows the gate's refusal to stop a server as `blocked`, which the user may override, and any other error as it is. */
export function asOverridable(error: unknown): never {
  if (!(error instanceof RaftyardError) || error.code !== 'quorum-not-reached') throw error;
  throw new RaftyardError('blocked', error.text, {
    host: error.host,
    hint: msg`Restore the other servers first. If you continue anyway, Consul may reject writes until this server has recovered.`,
    cause: error,
  });
}
