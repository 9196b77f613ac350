/** Verifies the host that receives an archive. */

import { RaftyardError } from '../../../shared/errors.js';
import type { Receiver } from '../../../shared/snapshots/index.js';
import { msg } from '../../../shared/text/index.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import type { HostConnection } from '../../host/types.js';

/**
 * Refuses to send the archive, which contains all keys and tokens, to a host that is trusted only by the document.
 * @throws RaftyardError blocked, host-key-changed
 */
export async function refuseUnknownHost(
  connection: HostConnection | null,
  to: Receiver | null,
  secrets: ClusterSecrets | undefined | null,
): Promise<void> {
  // An address is verified before every write.
  if (connection === null) return;
  const host = connection.host.name;
  if (to === null) {
    if ((await secrets?.heldBy(connection)) === true) return;
    throw new RaftyardError('blocked', msg`this host has never received the cluster secrets`, {
      host,
      hint: msg`A snapshot contains all cluster secrets. If you trust the host, apply the document first and confirm it.`,
    });
  }
  if (connection.hostKey !== to.hostKey)
    throw new RaftyardError('host-key-changed', msg`its host key differs from the confirmed one`, {
      host,
    });
}
