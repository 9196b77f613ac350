/** Describes the agents' certificates, and tests each against the others' CA files. */

import type { X509Certificate } from 'node:crypto';
import { cleanField } from '../../../shared/clean.js';
import { groupBy } from '../../../shared/group-by.js';
import type { AgentCertificates, InspectedCertificate } from '../../../shared/live/inspection.js';
import { validityOf } from '../../consul/certificates.js';
import { authoritiesIn, certificatesIn, isTrusted } from './pem.js';

/** A node with the PEM text of its files. */
type Holder = Readonly<Record<'node' | 'ca' | 'certificate', string>>;

/** Extended key usages. https://www.rfc-editor.org/rfc/rfc5280#section-4.2.1.12 */
const USAGES = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' } as const;
const ANY_USAGE = '2.5.29.37.0';
/** A CA file may be a system's whole trust store. */
const MAX_DESCRIBED = 8;

const commonName = (name = ''): string => cleanField(/^CN=(.*)$/m.exec(name)?.[1] ?? name);

const described = (certificate: X509Certificate): InspectedCertificate => ({
  subject: commonName(certificate.subject),
  issuer: commonName(certificate.issuer),
  ...validityOf(certificate),
});

/** Returns a function that describes the files of one of these agents. */
export function certificateReader(holders: readonly Holder[]): (holder: Holder) => AgentCertificates {
  const stores = [...groupBy(holders, ({ ca }) => ca)].map(([pem, users]) => ({
    pem,
    users,
    cas: authoritiesIn(pem),
  }));
  return ({ ca, certificate }) => {
    const chain = certificatesIn(certificate);
    const [own] = chain;
    const trusts = (cas: readonly X509Certificate[]): boolean =>
      cas.length === 0 ||
      cas.some((one) => one.fingerprint256 === own?.fingerprint256) ||
      isTrusted(chain, cas);
    const usages: readonly string[] = own?.keyUsage ?? [ANY_USAGE];
    return {
      authorities: (stores.find(({ pem }) => pem === ca)?.cas ?? [])
        .map(described)
        .sort((a, b) => b.validTo - a.validTo)
        .slice(0, MAX_DESCRIBED),
      own: own && {
        ...described(own),
        names: (own.subjectAltName?.split(', ') ?? []).flatMap((name) => /^DNS:(.*)/.exec(name)?.[1] ?? []),
        unusableAs: (['server', 'client'] as const).find(
          (role) => !usages.includes(ANY_USAGE) && !usages.includes(USAGES[role]),
        ),
        distrustedBy: stores.flatMap(({ cas, users }) => (trusts(cas) ? [] : users.map(({ node }) => node))),
      },
    };
  };
}
