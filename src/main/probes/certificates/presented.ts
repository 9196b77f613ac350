/** Reads the certificate that a server presents, which may be older than the one in its files. */

import type { DesiredNode } from '../../../shared/desired/types.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type { ContainerFacts, ReachableFacts } from '../../../shared/plan/facts.js';
import { msg } from '../../../shared/text/index.js';
import { httpsPortOf, presentedCertificate } from '../../consul/security.js';
import type { HostConnection } from '../../host/types.js';
import { sha256 } from '../../lib/sha256.js';

/** Returns the certificate of a running server with TLS; empty for other agents. Needs no token or leader. @throws RaftyardError consul-api */
export async function certificateOn(
  connection: HostConnection,
  nodes: readonly DesiredNode[],
  containers: readonly ContainerFacts[],
): Promise<Pick<ReachableFacts, 'certificate'>> {
  const serves = nodes.some(({ role, secret }) => role === 'server' && (secret?.files.length ?? 0) > 0);
  if (!serves || !containers.some(({ running }) => running)) return {};
  // A busy host can miss the deadline of a handshake.
  const presented = (await presentedCertificate(connection)) ?? (await presentedCertificate(connection));
  if (presented === null) {
    const refused = await connection.forward('127.0.0.1', httpsPortOf(connection)).then(
      (channel) => void channel.destroy(),
      (error: unknown) => toEnvelope(error).code === 'forwarding-refused',
    );
    // Such a host never shows the certificate, so only its files can be compared.
    if (refused) return {};
    throw new RaftyardError('consul-api', msg`the HTTPS port presents no certificate`);
  }
  const ends = new Date(presented.validTo);
  return {
    certificate: {
      sha256: sha256(Buffer.from(presented.toString())),
      ends: ends.toISOString(),
      expired: ends.getTime() < Date.now(),
    },
  };
}
