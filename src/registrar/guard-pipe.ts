/** Sends the labeled ports to the host's guard. A pipe needs no room on the disk, and wakes the guard at once. */
import { closeSync, constants, openSync, statSync, writeSync } from 'node:fs';

/** `absent`: the host has no guard. `failed`: its guard is not reading right now. */
export type Delivery = 'sent' | 'absent' | 'failed';

const lineOf = (words: readonly string[]): string => `ports ${words.join(' ')} end\n`;

export class GuardPipe {
  #last: string | undefined;
  /** The pipe has the beginning of a line, which the next one must not continue. */
  #isCut = false;

  /** Makes the next list count as new. */
  forget(): void {
    this.#last = undefined;
  }

  /**
   * Sends the ports, unless this pipe has had them. A guard that starts creates a new pipe.
   * @param held those that containers hold now. They are not sent, but a change makes the guard look for programs that take a port
   */
  send(path: string, ports: readonly string[], held: readonly string[]): Delivery {
    return this.#deliver(path, lineOf(ports), held);
  }

  /** Sends words that the guard adds to its list at once. The next list replaces them. */
  sendFirst(path: string, words: readonly string[]): Delivery {
    return this.#deliver(path, `first ${lineOf(words)}`, []);
  }

  #deliver(path: string, line: string, held: readonly string[]): Delivery {
    try {
      const pipe = statSync(path, { throwIfNoEntry: false });
      if (pipe?.isFIFO() !== true) return 'absent';
      const news = [pipe.ino, pipe.birthtimeMs, line, held].join();
      if (news === this.#last) return 'sent';
      this.#last = undefined;
      const text = `${this.#isCut ? '\n' : ''}${line}`;
      this.#isCut = write(path, text) < text.length;
      if (this.#isCut) return 'failed';
      this.#last = news;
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
