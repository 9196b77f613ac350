/** Sends the labeled ports to the host's guard. A pipe needs no room on the disk, and wakes the guard at once. */
import { closeSync, constants, openSync, statSync, writeSync } from 'node:fs';

/** `absent`: the host has no guard. `failed`: its guard is not reading right now. */
export type Delivery = 'sent' | 'absent' | 'failed';

const lineOf = (words: readonly string[]): string => `ports ${words.join(' ')} end\n`;

/** Returns what tells a pipe from an earlier one at its path; undefined if there is none. A guard that starts creates a new pipe. */
function identityOf(path: string): string | undefined {
  const pipe = statSync(path, { throwIfNoEntry: false });
  return pipe?.isFIFO() === true ? [pipe.ino, pipe.birthtimeMs].join() : undefined;
}

export class GuardPipe {
  /** The last delivery, unless one has failed since. */
  #last: { readonly pipe: string; readonly news: string } | undefined;
  /** The pipe has the beginning of a line, which the next one must not continue. */
  #isCut = false;

  /** Makes the next list count as new. */
  forget(): void {
    this.#last = undefined;
  }

  /**
   * Sends the ports, unless this pipe has had them.
   * @param held those that containers hold now. They are not sent, but a change makes the guard look for programs that take a port
   */
  send(path: string, ports: readonly string[], held: readonly string[]): Delivery {
    return this.#deliver(path, lineOf(ports), held);
  }

  /** Sends words that the guard adds to its list at once. Returns whether it has them, and all earlier ones. */
  sendFirst(path: string, words: readonly string[]): boolean {
    const before = this.#last?.pipe;
    return this.#deliver(path, `first ${lineOf(words)}`, []) === 'sent' && this.#last?.pipe === before;
  }

  #deliver(path: string, line: string, held: readonly string[]): Delivery {
    const last = this.#last;
    this.#last = undefined;
    try {
      const pipe = identityOf(path);
      if (pipe === undefined) return 'absent';
      const news = [line, held].join();
      if (pipe !== last?.pipe || news !== last.news) {
        const text = `${this.#isCut ? '\n' : ''}${line}`;
        this.#isCut = write(path, text) < text.length;
        if (this.#isCut) return 'failed';
      }
      this.#last = { pipe, news };
      return 'sent';
    } catch {
      return 'failed';
    }
  }
}

/** Returns the number of bytes written. @throws if the pipe has no reader, or is full */
function write(path: string, line: string): number {
  const file = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
  try {
    return writeSync(file, line);
  } finally {
    closeSync(file);
  }
}
