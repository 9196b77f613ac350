/** Certificates for incidents, including those that `consul tls` refuses to make. */
// @peculiar/x509 needs reflect-metadata to be imported first.
import 'reflect-metadata';
import { KeyObject, randomBytes, webcrypto } from 'node:crypto';
import * as x509 from '@peculiar/x509';

const DAY_MS = 86_400_000;
const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

export interface Issued {
  readonly subject: string;
  readonly certificate: string;
  readonly key: string;
  readonly signingKey: webcrypto.CryptoKey;
}

/** The start and end of validity, in days from now. */
type Days = readonly [number, number];

export interface Order {
  readonly name: string;
  readonly days?: Days;
  readonly usages?: readonly ('serverAuth' | 'clientAuth')[];
}

async function create(name: string, days: Days, extensions: x509.Extension[], ca?: Issued): Promise<Issued> {
  const { publicKey, privateKey } = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const subject = `CN=${name}`;
  const made = await x509.X509CertificateGenerator.create(
    {
      serialNumber: `01${randomBytes(8).toString('hex')}`,
      subject,
      issuer: ca?.subject ?? subject,
      notBefore: new Date(Date.now() + days[0] * DAY_MS),
      notAfter: new Date(Date.now() + days[1] * DAY_MS),
      signingKey: ca?.signingKey ?? privateKey,
      signingAlgorithm: ALGORITHM,
      publicKey,
      extensions,
    },
    webcrypto as never,
  );
  const key = KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }).toString();
  return { subject, certificate: made.toString('pem'), key, signingKey: privateKey };
}

export const newAuthority = (
  days: Days = [-400, 1400],
  name = `Consul Agent CA ${randomBytes(4).readUInt32BE()}`,
): Promise<Issued> =>
  create(name, days, [
    new x509.BasicConstraintsExtension(true, undefined, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.digitalSignature, true),
  ]);

export const issue = (
  ca: Issued,
  { name, days = [-1, 364], usages = ['serverAuth', 'clientAuth'] }: Order,
): Promise<Issued> =>
  create(
    name,
    days,
    [
      new x509.SubjectAlternativeNameExtension([
        { type: 'dns', value: name },
        { type: 'dns', value: 'localhost' },
        { type: 'ip', value: '127.0.0.1' },
      ]),
      new x509.ExtendedKeyUsageExtension(usages.map((usage) => x509.ExtendedKeyUsage[usage])),
    ],
    ca,
  );
