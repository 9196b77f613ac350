/** Credentials that Prometheus needs to scrape a secured cluster. No export contains them. */

import { randomUUID } from 'node:crypto';
import { CA_CERTIFICATE, PROMETHEUS_POLICY, primaryDatacenter } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { scrapeFiles } from '../../../shared/export/prometheus/scrape.js';
import type { ExportedFile } from '../../../shared/export/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import { queryWithManagementToken } from '../../engine/access/management.js';
import { deletionWaiter } from '../../engine/acl/replication.js';
import { RevocationList } from '../../engine/acl/revoked.js';
import { putToken, scrapeToken } from '../../engine/acl/write.js';
import type { ClusterSecrets, KeptSecrets } from '../../engine/secrets/index.js';
import { accessorOf } from '../../engine/secrets/tokens.js';
import { type HostContext, withHosts } from '../../host/with-host.js';

/** Consul stores the token under an accessor ID derived from the cluster ID, so every computer gets the same token. */
async function scrapeSecret(
  api: ConsulApi,
  secrets: ClusterSecrets,
  renew: boolean,
  context: HostContext,
): Promise<string> {
  const { clusterId, topology } = secrets;
  const { name } = PROMETHEUS_POLICY;
  await api.aclPutPolicy(PROMETHEUS_POLICY, (await api.aclPolicies())[name]);
  const found = renew ? null : await api.aclToken(accessorOf(clusterId, name));
  const secret = found?.secret ?? randomUUID();
  const onNote = (note: Message): void => secrets.notify(note);
  await withHosts(topology.hosts, context, (connectionOf) =>
    putToken(api, clusterId, scrapeToken(secret), {
      untilDeleted: deletionWaiter(api, topology, context.signal, onNote),
      revoke: new RevocationList(secrets, connectionOf, { onNote }).revoker(api),
    }),
  );
  return secret;
}

/**
 * Returns the CA certificate if the cluster has TLS, and a token with `agent:read` if it has ACLs. Creates the token if there is none.
 * @param renew revokes the current token first
 * @throws RaftyardError usage if the cluster needs neither; secrets-needed, consul-api, and connection errors
 */
export async function scrapeCredentials(
  topology: Topology,
  context: HostContext,
  secrets: KeptSecrets,
  renew: boolean,
): Promise<readonly ExportedFile[]> {
  const { tls, acl } = topology.secure;
  if (!tls && !acl)
    throw new RaftyardError(
      'usage',
      msg`the document has neither secure.tls nor secure.acl: there is nothing to write`,
    );
  if (secrets == null || (tls && !secrets.has(CA_CERTIFICATE)))
    throw new RaftyardError('secrets-needed', msg`this cluster has no secrets yet`, {
      hint: msg`Apply the document first, or restore its recovery kit.`,
    });
  const files = tls ? [{ path: scrapeFiles(topology).ca, mode: 0o644, content: secrets.trustedCas }] : [];
  if (!acl) return files;
  const token = await queryWithManagementToken(
    topology,
    { datacenter: primaryDatacenter(topology) },
    context,
    secrets,
    ({ api }) => scrapeSecret(api, secrets, renew, context),
  );
  return [...files, { path: scrapeFiles(topology).token, mode: 0o600, content: `${token}\n` }];
}
