/** Separates the login shell's own output (a greeting in its profile) from the command's output. */
import { randomBytes } from 'node:crypto';
import type { Duplex } from 'node:stream';

/** Returns a marker unique to one command; letters and digits only, which no shell changes. */
export function newMark(): string {
  return `raftyard${randomBytes(9).toString('hex')}`;
}

/** More output than this without a marker is not a greeting: it is passed through. */
const MAX_BYTES = 1024 * 1024;

/** Discards output up to and including a marker; the rest passes through. */
export class Preface {
  #held: Buffer | null = Buffer.alloc(0);

  constructor(readonly mark: string) {}

  pass(chunk: Buffer): Buffer {
    if (this.#held === null) return chunk;
    const all = Buffer.concat([this.#held, chunk]);
    const at = all.indexOf(this.mark, 0, 'latin1');
    if (at >= 0) {
      this.#held = null;
      return all.subarray(at + this.mark.length);
    }
    if (all.length > MAX_BYTES) {
      this.#held = null;
      return all;
    }
    this.#held = all;
    return Buffer.alloc(0);
  }

  /** true when output is no longer held back. */
  get ended(): boolean {
    return this.#held === null;
  }

  /** Returns the held output if no marker arrived: the shell ran nothing, and this contains its error. */
  rest(): Buffer {
    const held = this.#held ?? Buffer.alloc(0);
    this.#held = null;
    return held;
  }
}

/** Reads a channel up to and including the marker; later output stays in it. Returns false if the channel ends first. */
export function skipPreface(channel: Duplex, mark: string): Promise<boolean> {
  const preface = new Preface(mark);
  return new Promise((resolve) => {
    const done = (): void => {
      channel.removeListener('readable', read);
      channel.removeListener('end', done);
      channel.removeListener('close', done);
      resolve(preface.ended);
    };
    const read = (): void => {
      for (
        let chunk = channel.read() as Buffer | null;
        chunk !== null;
        chunk = channel.read() as Buffer | null
      ) {
        const behind = preface.pass(chunk);
        if (!preface.ended) continue;
        if (behind.length > 0) channel.unshift(behind);
        done();
        return;
      }
    };
    channel.on('readable', read);
    channel.once('end', done);
    channel.once('close', done);
    read();
  });
}
