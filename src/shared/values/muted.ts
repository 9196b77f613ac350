/** Matches risks against the document's `mute`. */

const PLACES = ['datacenter', 'node', 'host', 'service'] as const;

type Placed = { readonly code?: string; readonly instance?: string } & {
  readonly [Key in (typeof PLACES)[number]]?: string | undefined;
};

/** Returns whether one of a document's mutes names a risk, and no other place than the risk's. */
export const isMuted = (mutes: readonly Placed[] | undefined, risk: Placed): boolean =>
  (mutes ?? []).some(
    (mute) =>
      mute.code === risk.code &&
      mute.instance === undefined &&
      PLACES.every((key) => mute[key] === undefined || mute[key] === risk[key]),
  );
