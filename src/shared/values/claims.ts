/**
 * A claim is a host's place in the queue of a redeploy. A registrar's token may write nothing but its node's services, so a claim is an
 * instance of the service itself, which a critical check keeps out of DNS. Registrars of different releases read each other's claims:
 * never change these names.
 */

/** The notes of a claim's check are one of these. */
export type ClaimPhase = 'waiting' | 'turn' | 'failed';

/** @param run 16 hexadecimal digits */
export const claimId = (run: string, index: number): string => `raftyard-redeploy-${run}-${index}`;

export const isClaimId = (id: string): boolean => /^raftyard-redeploy-[0-9a-f]{16}-\d+$/i.test(id);

/** Returns the real instances of a list. */
export const withoutClaims = <T extends { readonly id: string }>(all: readonly T[]): T[] =>
  all.filter(({ id }) => !isClaimId(id));
