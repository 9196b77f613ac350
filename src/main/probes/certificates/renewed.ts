/** Reads the certificate that another program renews, as the agent sees it and as it serves it. */

import { RaftyardError } from '../../../shared/errors.js';
import type { RenewedCertificate } from '../../../shared/live/survey.js';
import { msg } from '../../../shared/text/index.js';
import { portOf } from '../../../shared/topology/listen.js';
import type { HostRuntime } from '../../../shared/topology/runtime.js';
import type { Node } from '../../../shared/topology/types.js';
import { isDue } from '../../consul/certificates.js';
import { runInContainer } from '../../consul/exec-http.js';
import { presentedCertificate } from '../../consul/security.js';
import { dockerError } from '../../host/docker/errors.js';
import { sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import { bundleExpiry, CERTIFICATES_FUNCTION, certificatesIn } from './pem.js';

/** Arguments: key, certificate and optionally the CA. Never prints a private key. */
const READ = `for file do [ -f "$file" ] && (: <"$file") || echo "unreadable=$file"; done
${CERTIFICATES_FUNCTION}certificates certificate "$2"
certificates ca "$3"
echo end=`;

/** @throws RaftyardError docker-failed, command-failed */
export async function readRenewed(
  connection: HostConnection,
  { container, role }: Node,
  { key, certificate: path, ca }: NonNullable<HostRuntime['tls']>,
  signal: AbortSignal,
): Promise<RenewedCertificate> {
  const [port] = (connection.host.listen?.https ?? []).map(portOf);
  const argv = ['sh', '-c', READ, 'sh', key, path, ...(ca === undefined ? [] : [ca])];
  const [{ stdout }, served] = await Promise.all([
    runInContainer(connection, container, argv, signal).catch((error: unknown) => {
      throw dockerError(connection.host.name, msg`cannot read ${path}`, error);
    }),
    role === 'server' || port !== undefined ? presentedCertificate(connection, port) : null,
  ]);
  const all = sections(stdout);
  if (!all.has('end')) throw new RaftyardError('command-failed', msg`cannot read ${path}`);
  const pem = (name: string): string => (all.get(name) ?? []).join('\n');
  const [stored] = certificatesIn(pem('certificate'));
  const inUse = served ?? stored;
  return {
    path,
    unreadable: [...new Set([key, path, ca ?? ''])].filter(
      (file) => all.get('unreadable')?.includes(file) || (file === path && stored === undefined),
    ),
    inUse: inUse && { ends: new Date(inUse.validTo).toISOString(), due: isDue(inUse, Date.now()) },
    outdated: stored !== undefined && stored.fingerprint256 !== inUse?.fingerprint256,
    caEnds: bundleExpiry(pem('ca')),
  };
}
