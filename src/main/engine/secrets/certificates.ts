/** Which certificates a cluster needs, which of the stored ones are still valid, and the entries that replace the others. */

import { imageFamily } from '../../../shared/consul/index.js';
import {
  CA_CERTIFICATE,
  CA_KEY,
  certificateOf,
  type SecretValues,
  tlsAgents,
} from '../../../shared/desired/index.js';
import { SUPPLIED_PREFIX, suppliedCertificate } from '../../../shared/desired/kept-security.js';
import { CA_CERTIFICATE_NEXT } from '../../../shared/desired/next-ca.js';
import { CERTIFICATE_PREFIX, type TlsAgent } from '../../../shared/desired/tls.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { CertificateDates } from '../../../shared/plan/security/certificate-dates.js';
import { RENEW_MS } from '../../../shared/probes/certificate.js';
import { msg } from '../../../shared/text/index.js';
import { certificateLifetimeMs } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import {
  type CertificateOrder,
  expiryOf,
  isDue,
  isMadeByRaftyard,
  renewalReason,
} from '../../consul/certificates.js';
import { sha256 } from '../../lib/sha256.js';
import { certificatesIn, isTrusted } from '../../probes/certificates/pem.js';
import { keyIn, readSupplied, signerIn, suppliedValues, withNamesOf } from './supplied.js';

/** Returns the CA that counts among the trusted ones: the one whose key is stored, else the last to expire. */
export function caOf({ [CA_CERTIFICATE]: trusted, [CA_KEY]: key = '' }: SecretValues): string | undefined {
  const all = certificatesIn(trusted ?? '').toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  return trusted === undefined || all.length < 2 ? trusted : String(signerIn(trusted, keyIn(key)) ?? all[0]);
}

/** Returns the CAs that may have signed a server's certificate: two during a replacement. */
export const trustedCas = (values: SecretValues): string | undefined =>
  values[CA_CERTIFICATE]?.concat(values[CA_CERTIFICATE_NEXT] ?? '');

interface Needed extends CertificateOrder {
  readonly agent: TlsAgent;
  /** Store name of the node's supplied certificate. */
  readonly supplied: string;
}

const agentsOf = (topology: Topology): readonly TlsAgent[] =>
  topology.secure.tls ? tlsAgents(topology, () => imageFamily(topology.image)) : [];

/** Returns the certificates that the document needs; none without TLS. */
export function certificatesFor(topology: Topology): readonly Needed[] {
  const lifetimeMs = certificateLifetimeMs(topology);
  const renewsEarly = topology.longCertificates === true;
  return agentsOf(topology).flatMap((agent) => {
    const spec = certificateOf(agent);
    return spec === undefined
      ? []
      : { ...spec, lifetimeMs, renewsEarly, agent, supplied: suppliedCertificate(agent.role, agent.node) };
  });
}

/** Returns a node's certificate with its intermediates if it was supplied; none if Raftyard issued it. */
const suppliedChain = ({ certificate, supplied }: Needed, values: SecretValues) =>
  values[supplied] === values[certificate] ? certificatesIn(values[supplied] ?? '') : [];

/** Returns the needed certificates that are missing, about to expire, or no longer right for their node; none if the CA has no key. */
export function certificatesToMake(topology: Topology, values: SecretValues): readonly Needed[] {
  const ca = caOf(values);
  if (ca !== undefined && values[CA_KEY] === undefined) return [];
  return certificatesFor(topology).filter((spec) => {
    const chain = suppliedChain(spec, values);
    if (chain[0] !== undefined)
      return isDue(chain[0], Date.now()) || !isTrusted(chain, certificatesIn(values[CA_CERTIFICATE] ?? ''));
    const pair = { certificate: values[spec.certificate] ?? '', key: values[spec.key] ?? '' };
    return renewalReason(pair, spec, ca ?? '', Date.now()) !== null;
  });
}

/** Returns the entries of a missing CA, and of {@link certificatesToMake}. */
export async function newCertificates(topology: Topology, values: SecretValues): Promise<SecretValues> {
  // Loaded on demand: most runs do not need it.
  const { makeCa, makeCertificate } = await import('./ca.js');
  const there = caOf(values);
  const ca =
    there === undefined ? await makeCa(topology.name) : { certificate: there, key: values[CA_KEY] ?? '' };
  const made: Record<string, string> =
    there === undefined ? { [CA_CERTIFICATE]: ca.certificate, [CA_KEY]: ca.key } : {};
  for (const spec of certificatesToMake(topology, { ...values, ...made })) {
    const { certificate, key } = await makeCertificate(withNamesOf(spec, values[spec.supplied]), ca);
    Object.assign(made, { [spec.certificate]: certificate, [spec.key]: key });
  }
  return made;
}

/** Returns the entries for a certificate and key that the user supplies. @throws RaftyardError usage with the reason */
export function suppliedEntries(
  topology: Topology,
  values: SecretValues,
  node: string,
  pem: string,
): SecretValues {
  const needed = certificatesFor(topology);
  const spec = needed.find((one) => one.node === node);
  const renewed = agentsOf(topology).find((agent) => agent.node === node)?.renewed;
  if (renewed !== undefined)
    throw new RaftyardError(
      'usage',
      msg`${node} reads its certificate from ${renewed.certificate} on its host`,
      {
        hint: msg`Replace that file and reload the agent, or remove runtime.tls from the document first.`,
      },
    );
  if (spec === undefined)
    throw new RaftyardError('usage', msg`the document has no node ${node} that needs a certificate`, {
      hint: msg`Add the node first. Clients with auto-encrypt get their certificates from the servers.`,
    });
  const isChecked = agentsOf(topology).some(({ kept }) => kept?.verifyServerHostname !== false);
  const server = spec.agent.role === 'server' ? { name: isChecked ? spec.name : undefined } : undefined;
  return suppliedValues(spec, readSupplied(pem, values[CA_CERTIFICATE] ?? '', server));
}

/**
 * Returns the CA and certificate name that authenticate a server; null without TLS. Also null if certificates were supplied: HTTPS may then
 * be on another port, have other names, or require a client certificate.
 */
export function serverIdentityOf(topology: Topology, values: SecretValues, node: string) {
  const spec = certificatesFor(topology).find((one) => one.node === node);
  const ca = trustedCas(values);
  if (spec === undefined || ca === undefined || spec.agent.kept?.verifyIncomingHttps) return null;
  return Object.keys(values).some((name) => name.startsWith(SUPPLIED_PREFIX))
    ? null
    : { ca, name: spec.name };
}

/** Returns when the CA (`node` is null) and the agents' certificates expire (ISO 8601); empty if there are none. */
export function expiriesOf(
  topology: Topology,
  values: SecretValues,
): readonly { readonly node: string | null; readonly ends: string }[] {
  const named = [
    { node: null, certificate: CA_CERTIFICATE },
    ...certificatesFor(topology).map(({ node, certificate }) => ({ node, certificate })),
  ];
  return named.flatMap(({ node, certificate }) => {
    const ends = expiryOf((node === null ? caOf(values) : values[certificate]) ?? '');
    return ends === undefined ? [] : [{ node, ends }];
  });
}

/** Returns whether a CA has expired, or will within the longest renewal window. */
export const endsSoon = (certificate: string): boolean =>
  Date.parse(expiryOf(certificate) ?? '') - Date.now() < RENEW_MS;

/** Returns the expiry dates for a plan. */
export function certificatesForPlan(topology: Topology, values: SecretValues): CertificateDates {
  const nodes = new Map(
    Object.entries(values).flatMap(([name, value]) => {
      const ends = name.startsWith(CERTIFICATE_PREFIX) ? expiryOf(value) : undefined;
      return ends === undefined ? [] : [[name.slice(CERTIFICATE_PREFIX.length), ends] as const];
    }),
  );
  const supplied = new Map(
    certificatesFor(topology).flatMap((spec) =>
      suppliedChain(spec, values)
        .slice(0, 1)
        .map(
          (leaf) =>
            [spec.node, { sha256: sha256(Buffer.from(String(leaf))), due: isDue(leaf, Date.now()) }] as const,
        ),
    ),
  );
  const ca = caOf(values);
  const ends = ca !== undefined && endsSoon(ca) ? expiryOf(ca) : undefined;
  return {
    nodes,
    ...(ca !== undefined && values[CA_KEY] === undefined && { cannotIssue: true }),
    ...(!certificatesIn(values[CA_CERTIFICATE] ?? '').every(isMadeByRaftyard) && { ownCa: true }),
    ...(supplied.size > 0 && { supplied }),
    ...(ends !== undefined && { ca: { ends, expired: Date.parse(ends) < Date.now() } }),
  };
}
