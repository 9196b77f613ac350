/** Prints permanent lines, with a few live lines below that are redrawn in place. */

import { clean } from '../../../shared/clean.js';
import type { Text } from '../../../shared/text/index.js';
import type { Output } from '../io.js';
import type { Style } from './style.js';

/** Indents continuation lines, so that no text can imitate a line of our own. */
const indented = (text: string): string => text.replaceAll('\n', '\n    ');

export class Screen {
  #live: readonly string[] = [];
  #drawn = 0;
  #paused = 0;

  constructor(
    readonly output: Output,
    /** Whether live lines are supported. */
    readonly live: boolean,
    readonly style: Style,
  ) {}

  /** Prints a line. A message is translated; a string is printed unchanged, including colors. */
  line(text: Text = ''): void {
    this.#erase();
    this.output.write(`${indented(typeof text === 'string' ? text : this.style.say(text))}\n`);
    this.#draw();
  }

  /** Prints a line of untrusted text. */
  foreign(text: string): void {
    this.line(clean(text));
  }

  /** Replaces the live lines; there must be fewer than the terminal has rows. */
  setLive(lines: readonly string[]): void {
    if (!this.live) return;
    this.#erase();
    this.#live = lines;
    this.#draw();
  }

  /** Hides the live lines during a prompt. */
  async aside<T>(work: () => Promise<T>): Promise<T> {
    this.#erase();
    this.#paused += 1;
    try {
      return await work();
    } finally {
      this.#paused -= 1;
      this.#draw();
    }
  }

  #erase(): void {
    // Line by line: tmux copies the screen to its history when everything below the first row is erased at once.
    if (this.#drawn > 0) this.output.write(`\r\x1b[2K${'\x1b[A\x1b[2K'.repeat(this.#drawn)}`);
    this.#drawn = 0;
  }

  #draw(): void {
    if (this.#paused > 0 || this.#live.length === 0) return;
    // Without automatic wrapping, a line takes one row even where characters are wider than expected, as in some East Asian terminals.
    this.output.write(`\x1b[?7l${this.#live.join('\n')}\x1b[?7h\n`);
    this.#drawn = this.#live.length;
  }
}
