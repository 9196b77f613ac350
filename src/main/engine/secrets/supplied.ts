/** Certificates that Raftyard did not issue: those of an adopted cluster, and those that the user supplies later. */

import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto';
import type { CertificateSpec, SecretValues } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { KeyPair } from '../../consul/certificates.js';
import { certificatesIn, isTrusted, pemBlocks } from '../../probes/certificates/pem.js';

/** Returns the first private key of a PEM text; undefined if there is none, or it is encrypted. */
export function keyIn(text: string): KeyObject | undefined {
  try {
    return createPrivateKey({ key: pemBlocks(text, 'PRIVATE KEY')[0] ?? '', passphrase: '' });
  } catch {
    return undefined;
  }
}

export const pkcs8 = (key: KeyObject): string => key.export({ type: 'pkcs8', format: 'pem' }).toString();

/** Returns the CA in a bundle that has this key. */
export const signerIn = (bundle: string, key: KeyObject | undefined): X509Certificate | undefined =>
  key &&
  certificatesIn(bundle)
    .filter((one) => one.ca && one.checkPrivateKey(key))
    .toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo))[0];

/** Extended key usages: a server both accepts and opens connections. RFC 5280, section 4.2.1.12. */
const SERVER_USAGES = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];

/**
 * Reads an agent's certificate, with its intermediates, and its key.
 * @param server for a server's certificate that is not in use yet: the name that other agents check, if any does
 * @throws RaftyardError usage with the reason
 */
export function readSupplied(
  text: string,
  ca: string,
  server?: { readonly name: string | undefined },
): KeyPair {
  const refused = (message: Message): RaftyardError => new RaftyardError('usage', message);
  const [chain, key] = [certificatesIn(text), keyIn(text)];
  const [leaf] = chain;
  if (leaf === undefined || key === undefined)
    throw refused(msg`a certificate and its key are required, as PEM files without a passphrase`);
  if (!leaf.checkPrivateKey(key)) throw refused(msg`the key does not match the certificate`);
  if (!isTrusted(chain, certificatesIn(ca)))
    throw refused(msg`the certificate is not signed by a CA that the agents trust`);
  if (Date.parse(leaf.validTo) < Date.now() || Date.parse(leaf.validFrom) > Date.now())
    throw refused(msg`the certificate is valid only from ${leaf.validFrom} to ${leaf.validTo}`);
  if (server?.name !== undefined && leaf.checkHost(server.name, { subject: 'never' }) === undefined)
    throw refused(msg`a server’s certificate must have the DNS name ${server.name}`);
  const usages: readonly string[] = leaf.keyUsage ?? SERVER_USAGES;
  if (server !== undefined && !SERVER_USAGES.every((usage) => usages.includes(usage)))
    throw refused(msg`a server’s certificate must allow both server and client authentication`);
  return { certificate: [...new Set(chain.map(String))].join(''), key: pkcs8(key) };
}

/** Returns the entries of the secret store for a node's supplied certificate. */
export const suppliedValues = (
  names: { readonly certificate: string; readonly key: string; readonly supplied: string },
  { certificate, key }: KeyPair,
): SecretValues => ({ [names.certificate]: certificate, [names.key]: key, [names.supplied]: certificate });

/** Adds the names and addresses of a supplied certificate to its successor, because applications may check them. */
export function withNamesOf<Spec extends CertificateSpec>(spec: Spec, supplied = ''): Spec {
  const entries = certificatesIn(supplied)[0]?.subjectAltName?.split(', ') ?? [];
  const plus = (own: readonly string[], kind: string): string[] => [
    ...new Set([...own, ...entries.flatMap((one) => (one.startsWith(kind) ? one.slice(kind.length) : []))]),
  ];
  return { ...spec, names: plus(spec.names, 'DNS:'), addresses: plus(spec.addresses, 'IP Address:') };
}
