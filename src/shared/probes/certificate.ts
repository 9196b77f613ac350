/** When a certificate expires soon. An apply renews it from then on at the latest, and status and doctor warn about it. */

/** The longest time before its expiry at which a certificate is renewed. */
export const RENEW_MS = 30 * 86_400_000;
/** Raftyard's certificates are valid from this long before they are issued, for hosts whose clocks are behind. */
export const BACKDATED_MS = 3_600_000;

/** Milliseconds since the epoch. */
export interface Validity {
  readonly validFrom: number;
  readonly validTo: number;
}

/** Returns the time from a certificate's issue to its expiry, in milliseconds. */
export const lifetimeMs = ({ validFrom, validTo }: Validity): number =>
  Math.max(0, validTo - validFrom - BACKDATED_MS);

/** Returns whether a certificate has expired, or has less than a third of its lifetime and less than 30 days left. */
export const expiresSoon = (certificate: Validity, now: number): boolean =>
  certificate.validTo - now < Math.min(lifetimeMs(certificate) / 3, RENEW_MS);
