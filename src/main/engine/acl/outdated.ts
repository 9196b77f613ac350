/** Errors for a secret store that is older than the cluster's tokens. */

import { RaftyardError } from '../../../shared/errors.js';
import { OUTDATED_STORE } from '../../../shared/plan/security/token-state.js';
import { complete, type Reading, unavailable } from '../../../shared/reading.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import { gapFrom } from '../../consul/reading.js';
import { consulSays } from '../../consul/refusals.js';
import type { HostConnection } from '../../host/types.js';
import { retry } from '../../lib/wait.js';
import { isTokenless } from '../../probes/tokenless.js';

/** Before Consul 1.11, a restarted server looks up no token until it has noticed that the leader uses the new ACL system. */
export const LEGACY_MODE = { everyMs: 250, withinMs: 60_000, isTransient: consulSays(/in legacy mode/) };

/**
 * Returns the accessor ID of the management token that `api` uses.
 * @throws RaftyardError secrets-needed if Consul rejects it; consul-api, and connection errors
 */
export async function acceptedManagement(api: ConsulApi): Promise<string> {
  const self = await retry(LEGACY_MODE, () => api.aclSelf());
  if (self !== null) return self.accessor;
  throw new RaftyardError('secrets-needed', OUTDATED_STORE.management, { hint: OUTDATED_STORE.hint });
}

/** Like {@link acceptedManagement}, for a snapshot: servers can stay in legacy mode while another one is down, and still provide it. */
export const managementAccessor = (api: ConsulApi): Promise<Reading<string>> =>
  acceptedManagement(api).then(complete, (error: unknown) =>
    LEGACY_MODE.isTransient(error) ? unavailable(gapFrom(error)) : Promise.reject(error),
  );

/** Servers without their data reject every token, and a reset would hide that. @throws RaftyardError secrets-needed if they have none */
export async function refuseTokenless(
  connection: HostConnection,
  topology: Topology,
  container: string | undefined,
): Promise<void> {
  // A failed read must not replace the token's own error, which a restore can work around.
  if (await isTokenless(connection, topology, { container }).catch(() => false))
    throw new RaftyardError(
      'secrets-needed',
      msg`the servers have no ACL tokens: they may have lost their data`,
      {
        hint: msg`Check the state of the cluster${suggest('status')}.`,
      },
    );
}
