/** Clock and disk checks of a host, for preflight and status. Pure. */
import { type Message, msg } from '../../text/index.js';
import type { ReachableFacts } from '../facts.js';

/** Gossip and Raft tolerate more, but logs and TLS certificates do not. */
const CLOCK_LIMIT_MS = 500;
const DISK_LIMIT = 1024 ** 3;

export type HostVitals = Pick<ReachableFacts, 'clockOffsetMs' | 'latencyMs' | 'diskFreeBytes'>;

interface Finding {
  /** Absent if there is no problem. */
  readonly problem?: Message;
  readonly hint: Message;
}

/** Returns how far a host's clock is from this computer's. */
export function clockOf({
  clockOffsetMs,
  latencyMs,
}: Pick<HostVitals, 'clockOffsetMs' | 'latencyMs'>): Finding & { readonly shown: string } {
  const offset = Math.abs(clockOffsetMs);
  const shown = offset < 10_000 ? `${offset} ms` : `${Math.round(offset / 1000)} s`;
  const hint = msg`Turn on time synchronization (chrony, systemd-timesyncd).`;
  // The clock was read at some point within the round trip: half of it is uncertainty, not offset.
  if (offset - latencyMs / 2 <= CLOCK_LIMIT_MS) return { shown, hint };
  const problem =
    clockOffsetMs < 0
      ? msg`Its clock is ${shown} behind this computer's`
      : msg`Its clock is ${shown} ahead of this computer's`;
  return { shown, hint, problem };
}

/** Returns how much space is left for Docker's data. */
export function diskOf({
  diskFreeBytes,
}: Pick<HostVitals, 'diskFreeBytes'>): Finding & { readonly gib: string } {
  const gib = (diskFreeBytes / DISK_LIMIT).toFixed(1);
  const hint = msg`Free up some space: Raft logs and snapshots grow.`;
  if (diskFreeBytes >= DISK_LIMIT) return { gib, hint };
  return { gib, hint, problem: msg`Only ${gib} GiB free for Docker's data` };
}
