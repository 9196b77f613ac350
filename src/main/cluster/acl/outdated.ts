/** Errors for a secret store that is older than the cluster's tokens. */

import { RaftyardError } from '../../../shared/errors.js';
import { OUTDATED_STORE } from '../../../shared/plan/security/token-state.js';
import type { ConsulApi } from '../../consul/client.js';
import { retry } from '../../lib/wait.js';

/**
 * Returns the accessor ID of the management token that `api` uses.
 * @throws RaftyardError secrets-needed if Consul rejects it; consul-api, and connection errors
 */
export async function acceptedManagement(api: ConsulApi): Promise<string> {
  // Before Consul 1.11, a restarted server looks up no token until it has noticed that the leader uses the new ACL system.
  const isTransient = (error: unknown): boolean =>
    error instanceof RaftyardError && error.message.includes('in legacy mode');
  const self = await retry({ everyMs: 250, withinMs: 60_000, isTransient }, () => api.aclSelf());
  if (self !== null) return self.accessor;
  throw new RaftyardError('secrets-needed', OUTDATED_STORE.management, { hint: OUTDATED_STORE.hint });
}
