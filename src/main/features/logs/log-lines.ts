/** Splits an agent's log into lines. */
import { clean } from '../../../shared/clean.js';
import { withoutTokens } from '../../../shared/consul/log-tokens.js';
import type { LogLine } from '../../../shared/ipc/types.js';
import { FrameSplitter, LineSplitter } from '../../host/docker/stream.js';

/** Longer lines are cut, because the app would have to render them. */
export const LONGEST = 16 * 1024;

/** `2026-11-23T05:00:00.123456789Z text`, the format of Docker's `timestamps` option. */
const STAMPED = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)) ?(.*)$/s;

/** Splits Docker's log stream into lines; a container with a TTY sends plain output without frames. */
export class LogSplitter {
  readonly #lines = { stdout: new LineSplitter(2 * LONGEST), stderr: new LineSplitter(2 * LONGEST) };
  readonly #frames = new FrameSplitter((stream, bytes) =>
    this.#emit(stream, this.#lines[stream].take(bytes)),
  );

  constructor(
    readonly terminal: boolean,
    readonly onLine: (line: LogLine) => void,
  ) {}

  take(bytes: Buffer): void {
    if (this.terminal) this.#emit('stdout', this.#lines.stdout.take(bytes));
    else this.#frames.take(bytes);
  }

  /** Emits the remaining output that has no line feed. */
  end(): void {
    for (const stream of ['stdout', 'stderr'] as const) this.#emit(stream, this.#lines[stream].end());
  }

  #emit(stream: LogLine['stream'], lines: readonly string[]): void {
    for (const whole of lines) {
      const [, at = '', text = whole] = STAMPED.exec(whole) ?? [];
      this.onLine({ stream, at, text: withoutTokens(clean(text)).slice(0, LONGEST) });
    }
  }
}
