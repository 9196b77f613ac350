/** Which certificates a cluster needs, and which of the stored ones are still valid. Pure. */
import { imageFamily } from '../../../shared/consul/index.js';
import {
  CA_CERTIFICATE,
  CA_KEY,
  certificateOf,
  type SecretValues,
  tlsAgents,
} from '../../../shared/desired/index.js';
import { CERTIFICATE_PREFIX } from '../../../shared/desired/tls.js';
import type { CertificateDates } from '../../../shared/plan/security/certificate-dates.js';
import { certificateLifetimeMs } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import {
  type CertificateOrder,
  expiryOf,
  type KeyPair,
  RENEW_MS,
  renewalReason,
} from '../../consul/certificates.js';

/** Returns the stored CA with its key; null if there is none. */
export function caOf({ [CA_CERTIFICATE]: certificate, [CA_KEY]: key }: SecretValues): KeyPair | null {
  return certificate === undefined || key === undefined ? null : { certificate, key };
}

/** Returns the certificates that the document needs; none without TLS. */
export function certificatesFor(topology: Topology): readonly CertificateOrder[] {
  if (!topology.secure.tls) return [];
  const agents = tlsAgents(topology, () => imageFamily(topology.image));
  const lifetimeMs = certificateLifetimeMs(topology);
  return agents.flatMap((agent) => certificateOf(agent) ?? []).map((spec) => ({ ...spec, lifetimeMs }));
}

/**
 * Returns the needed certificates that are missing, about to expire, or no longer right for their node.
 * @param ca the certificate of the CA that signs them
 */
export const certificatesToMake = (
  topology: Topology,
  values: SecretValues,
  ca: string,
): readonly CertificateOrder[] =>
  certificatesFor(topology).filter((spec) => {
    const pair = { certificate: values[spec.certificate] ?? '', key: values[spec.key] ?? '' };
    return renewalReason(pair, spec, ca, Date.now()) !== null;
  });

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
    const ends = expiryOf(values[certificate] ?? '');
    return ends === undefined ? [] : [{ node, ends }];
  });
}

/** Returns whether a CA may be replaced: it has expired, or will within the longest renewal window. */
export const replacesCa = ({ certificate }: KeyPair): boolean =>
  Date.parse(expiryOf(certificate) ?? '') - Date.now() < RENEW_MS;

/** Returns the expiry dates for a plan. */
export function certificatesForPlan(values: SecretValues): CertificateDates {
  const nodes = new Map(
    Object.entries(values).flatMap(([name, value]) => {
      const ends = name.startsWith(CERTIFICATE_PREFIX) ? expiryOf(value) : undefined;
      return ends === undefined ? [] : [[name.slice(CERTIFICATE_PREFIX.length), ends] as const];
    }),
  );
  const ca = caOf(values);
  const ends = ca !== null && replacesCa(ca) ? expiryOf(ca.certificate) : undefined;
  return ends === undefined ? { nodes } : { nodes, ca: { ends, expired: Date.parse(ends) < Date.now() } };
}
