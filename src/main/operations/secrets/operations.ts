/** Credentials for other tools. */

import { desiredNodes, type SecretFile } from '../../../shared/desired/index.js';
import { filesDuringReplacement } from '../../../shared/desired/next-ca.js';
import type { ExportedFile } from '../../../shared/export/types.js';
import type { Topology } from '../../../shared/topology/types.js';
import { requireTls } from '../../engine/index.js';
import { probeFolder, type Written, writeFolder } from '../../store/folder.js';
import type { ClusterOperations } from '../cluster.js';
import { scrapeCredentials } from './prometheus.js';

export interface Destination {
  readonly out: string;
  /** Overwrite files of the same names. */
  readonly force: boolean;
}

/** The written files, without their content. */
export interface WrittenSecrets extends Written {
  readonly files: readonly Pick<ExportedFile, 'path' | 'mode'>[];
}

export async function writeSecretFiles(
  files: readonly ExportedFile[],
  { out, force }: Destination,
): Promise<WrittenSecrets> {
  const written = await writeFolder(out, files, { force, zip: false });
  return { ...written, files: files.map(({ path, mode }) => ({ path, mode })) };
}

/**
 * Writes a directory of certificates for each host, as consul-start.sh and the playbook expect it. Issues the missing ones.
 * @throws RaftyardError usage without TLS; conflict, io, cancelled
 */
export async function writeCertificates(
  cluster: ClusterOperations,
  topology: Topology,
  destination: Destination,
): Promise<WrittenSecrets> {
  requireTls(topology);
  const secrets = await cluster.secrets.completed(topology);
  // These hosts take no part in rounds, so they get the files that work beside most others.
  const wanted = (own: SecretFile['files']) =>
    secrets.replacingCa ? filesDuringReplacement(own, 'both', true) : own;
  const files = desiredNodes(topology).flatMap(({ host, secret }) =>
    wanted(secret?.files ?? []).map(({ path, template }) => ({
      path: `${host}/${path.slice(path.lastIndexOf('/') + 1)}`,
      mode: 0o600,
      content: secrets.render(template),
    })),
  );
  return await writeSecretFiles(files, destination);
}

/** Writes the files that Prometheus needs for a secured cluster: see {@link scrapeCredentials}. */
export async function writePrometheusFiles(
  cluster: ClusterOperations,
  topology: Topology,
  { renew, out, force }: Destination & { readonly renew: boolean },
  signal?: AbortSignal,
): Promise<WrittenSecrets> {
  // Overwrite the file of a revoked token, and revoke none whose successor cannot be written.
  const destination = { out, force: force || renew };
  await probeFolder(out, destination.force);
  const secrets = await cluster.secrets.of(topology, { create: false });
  const files = await cluster.connections.use(topology, signal, (context) =>
    scrapeCredentials(topology, context, secrets, renew),
  );
  return await writeSecretFiles(files, destination);
}
