/** Adapts the channels of the ssh2 library. It has no options for this, so private members are used. Other channels are left as they are. */
import type { Duplex } from 'node:stream';
import { CLOSED_BY_HOST } from './client.js';

interface Ssh2Channel extends Duplex {
  /** The part of a write that waits for the peer to read. */
  _chunk: Buffer | undefined;
  readonly incoming: { state: string };
  close(): void;
}

const isSsh2Channel = (channel: Duplex): channel is Ssh2Channel => '_chunk' in channel;

/**
 * Makes `close` and `destroy` take effect at once; `end` still sends everything. ssh2 delays the close until the peer has read all input.
 * But Raftyard closes a channel with unsent input only to give up, and a canceled restore must not continue. A peer that never reads would
 * also keep one of sshd's few sessions.
 */
export function closeWithoutDelay(channel: Duplex): void {
  if (!isSsh2Channel(channel)) return;
  const close = channel.close.bind(channel);
  channel.close = () => {
    channel._chunk = undefined;
    close();
  };
}

/**
 * Keeps a channel open when both directions have ended: Node then destroys it, which ssh2 turns into a close. `autoDestroy` stays on,
 * because without it a write after the server's close would be an error that keeps the remaining output from being read.
 */
export function stayOpenAfterEnd(channel: Duplex): void {
  if (!isSsh2Channel(channel)) return;
  const destroy = channel.destroy.bind(channel);
  channel.destroy = () => (streamsEnded(channel) ? channel : destroy());
}

/** Makes a channel emit {@link CLOSED_BY_HOST}. ssh2's own `close` never comes if the channel was given up with unread output. */
export function reportCloseByHost(channel: Duplex): void {
  if (!isSsh2Channel(channel)) return;
  let { state } = channel.incoming;
  Object.defineProperty(channel.incoming, 'state', {
    get: () => state,
    set(next: string) {
      state = next;
      if (next === 'closed') channel.emit(CLOSED_BY_HOST);
    },
  });
}

export const streamsEnded = (channel: Duplex): boolean => channel.readableEnded && channel.writableFinished;
