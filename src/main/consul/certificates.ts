/** Checks certificates with Node's own OpenSSL, so that read-only commands do not load the library that creates them. */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { CertificateSpec } from '../../shared/desired/index.js';
import { BACKDATED_MS, expiresSoon, lifetimeMs, type Validity } from '../../shared/probes/certificate.js';

/** Certificates state their dates in whole seconds. */
const ROUNDING_MS = 2000;

/** The start of the name, and the lifetime, of a CA that Raftyard creates. */
export const CA_NAME = 'Consul CA of ';
export const CA_LIFETIME_MS = 3650 * 86_400_000;

export interface KeyPair {
  /** PEM. */
  readonly certificate: string;
  /** PEM, PKCS #8, unencrypted. */
  readonly key: string;
}

/** A certificate to issue, with its lifetime. */
export interface CertificateOrder extends CertificateSpec {
  readonly lifetimeMs: number;
  /** Whether it is renewed after half its life, rather than shortly before it expires. */
  readonly renewsEarly?: boolean;
}

/** Reason to renew a certificate: its key, issuer, expiry, lifetime or names, or the certificate cannot be parsed. */
export type Renewal = 'key' | 'issuer' | 'expiry' | 'lifetime' | 'names' | 'unreadable';

export const validityOf = ({ validFrom, validTo }: X509Certificate): Validity => ({
  validFrom: Date.parse(validFrom),
  validTo: Date.parse(validTo),
});

/**
 * Returns whether Raftyard created a CA, also if only its certificate is left. A user's CA may have the same name and number of days, but is
 * not backdated as well.
 */
export const isMadeByRaftyard = (ca: X509Certificate): boolean =>
  ca.subject.startsWith(`CN=${CA_NAME}`) &&
  Math.abs(lifetimeMs(validityOf(ca)) - CA_LIFETIME_MS) <= ROUNDING_MS;

/** Returns whether a certificate is within its renewal window, or has expired. @param now milliseconds since 1970 */
export const isDue = (certificate: X509Certificate, now: number): boolean =>
  expiresSoon(validityOf(certificate), now);

/**
 * Returns why a certificate must be renewed; null if it is still valid.
 * @param now milliseconds since 1970
 */
export function renewalReason(
  pair: KeyPair,
  spec: CertificateOrder,
  ca: string,
  now: number,
): Renewal | null {
  try {
    const certificate = new X509Certificate(pair.certificate);
    const issuer = new X509Certificate(ca);
    if (!certificate.checkPrivateKey(createPrivateKey(pair.key))) return 'key';
    if (!certificate.checkIssued(issuer) || !certificate.verify(issuer.publicKey)) return 'issuer';
    // No certificate outlives its CA, so a new one would not last longer than one that ends with it.
    const extendable = Date.parse(certificate.validTo) < Date.parse(issuer.validTo);
    const validity = validityOf(certificate);
    const isPastHalf = validity.validTo - now < lifetimeMs(validity) / 2;
    if (extendable && (spec.renewsEarly ? isPastHalf : isDue(certificate, now))) return 'expiry';
    const excess = lifetimeMs(validity) - spec.lifetimeMs;
    // A certificate that was issued in the first hour of its CA may be backdated less.
    if (excess > ROUNDING_MS || (extendable && excess < -BACKDATED_MS - ROUNDING_MS)) return 'lifetime';
    const lacks =
      spec.names.some((name) => certificate.checkHost(name) === undefined) ||
      spec.addresses.some((address) => certificate.checkIP(address) === undefined);
    return lacks ? 'names' : null;
  } catch {
    return 'unreadable';
  }
}

/** Returns a certificate's expiry date (ISO 8601); undefined if it cannot be parsed. */
export function expiryOf(certificate: string): string | undefined {
  try {
    return new Date(new X509Certificate(certificate).validTo).toISOString();
  } catch {
    return undefined;
  }
}
