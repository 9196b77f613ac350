/** Describes the agents' certificates, and tests each against the others' CA files. */
import { X509Certificate } from 'node:crypto';
import { cleanField } from '../../../shared/clean.js';
import { groupBy } from '../../../shared/group-by.js';
import type { AgentCertificates, InspectedCertificate } from '../../../shared/live/inspection.js';
import type { AgentFiles } from '../../features/doctor/inspect/files.js';

type Holder = Pick<AgentFiles, 'ca' | 'certificate'> & { readonly node: string };

/** Extended key usages. https://www.rfc-editor.org/rfc/rfc5280#section-4.2.1.12 */
const USAGES = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' } as const;
const ANY_USAGE = '2.5.29.37.0';
/** A CA file may be a system's whole trust store. */
const MAX_DESCRIBED = 8;

const parsed = (pem: string): X509Certificate[] =>
  pem.split(/(?=-----BEGIN CERTIFICATE)/).flatMap((one) => {
    try {
      return new X509Certificate(one);
    } catch {
      return [];
    }
  });

const described = ({
  subject = '',
  issuer = '',
  validFrom,
  validTo,
}: X509Certificate): InspectedCertificate => ({
  subject: cleanField(/^CN=(.*)$/m.exec(subject)?.[1] ?? subject),
  issuer: cleanField(/^CN=(.*)$/m.exec(issuer)?.[1] ?? issuer),
  validFrom: Date.parse(validFrom),
  validTo: Date.parse(validTo),
});

const signs = (issuer: X509Certificate, one: X509Certificate): boolean =>
  one.fingerprint256 === issuer.fingerprint256 ||
  (one.issuer === issuer.subject && one.verify(issuer.publicKey));

/** Returns a function that describes the files of one of these agents. */
export function certificateReader(holders: readonly Holder[]): (holder: Holder) => AgentCertificates {
  const stores = [...groupBy(holders, ({ ca }) => ca)].map(([pem, users]) => ({
    pem,
    users,
    cas: parsed(pem),
  }));
  return ({ ca, certificate }) => {
    const chain = parsed(certificate);
    const [own] = chain;
    const trusts = (cas: readonly X509Certificate[]): boolean =>
      cas.length === 0 || chain.some((one) => cas.some((issuer) => signs(issuer, one)));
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
