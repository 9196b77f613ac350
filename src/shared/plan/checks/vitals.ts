/** Clock and disk checks of a host, for preflight and status. Pure. */
import { isDiskLow } from '../../probes/disk.js';
import { type Message, msg, sizeText } from '../../text/index.js';
import type { ReachableFacts } from '../facts.js';

/** Gossip and Raft tolerate more, but logs and TLS certificates do not. */
const CLOCK_LIMIT_MS = 500;
const GIB = 1024 ** 3;

/** Not `docker system prune`, which also deletes stopped containers, such as an agent that Docker could not restart. */
export const FREE_DOCKER_SPACE = msg`Free up space. Old images and containers’ logs usually take the most: see \`docker system df\`, and delete unused images with \`docker image prune\`.`;

/** No command of Docker works while it is down, and a start on a full disk can damage a server’s data. */
export const FREE_SPACE_THEN_START = msg`Free up space first; containers’ logs are often the largest files. Then start Docker with \`systemctl start docker\`.`;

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
  const gib = (diskFreeBytes / GIB).toFixed(1);
  const hint = FREE_DOCKER_SPACE;
  if (!isDiskLow({ free: diskFreeBytes / 1024 })) return { gib, hint };
  return { gib, hint, problem: msg`Only ${sizeText(diskFreeBytes)} free for Docker's data` };
}
