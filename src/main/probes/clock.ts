/** Measures a host's latency and clock offset from the first output lines of a script. */

/** Prints the host's clock. Preflight sends the rest of its script after this answer and prints it again; the faster answer is more accurate. */
export const CLOCK_SCRIPT = 'echo "clock=$(date +%s%N)"\n';

/**
 * Returns host clock minus local clock in milliseconds, measured at the middle of the round trip; null if the answer is not a time.
 *
 * @param answer output of `date +%s%N`; busybox omits the nanoseconds
 */
export function clockOffset(answer: string, sentMs: number, receivedMs: number): number | null {
  const digits = /^\d{9,20}/.exec(answer.trim())?.[0];
  if (digits === undefined) return null;
  const hostMs = digits.length > 12 ? Number(digits) / 1e6 : Number(digits) * 1000 + 500;
  return Math.round(hostMs - (sentMs + receivedMs) / 2);
}

export interface ClockFacts {
  /** Round trip of a short command, in milliseconds. */
  readonly latencyMs: number;
  /** Host clock minus local clock, in milliseconds, measured at the middle of the round trip. */
  readonly clockOffsetMs: number;
}

const NAME = 'clock=';
/** The clock lines come first and are shorter; the rest of the output is not searched. */
const OUTPUT_LENGTH = 4096;

/** Matches requests with the `clock=…` lines that answer them in order; keeps the fastest answer, which is the most accurate. */
export class ClockWatch {
  #sent: { readonly at: number; readonly by: number }[] = [];
  #came = '';
  /** Characters that may still be read. */
  #left = OUTPUT_LENGTH;
  #answers = 0;
  #best: ClockFacts | undefined;

  /** The best measurement; zeros if there was no answer. */
  get best(): ClockFacts {
    return this.#best ?? { latencyMs: 0, clockOffsetMs: 0 };
  }

  /** Resets the measurement when the command is sent or sent again, and records the first request. */
  begin(): void {
    this.#sent = [];
    this.#came = '';
    this.#left = OUTPUT_LENGTH;
    this.#answers = 0;
    this.asked();
  }

  /** Records that another request was sent. */
  asked(): void {
    this.#sent.push({ at: Date.now(), by: performance.now() });
  }

  /** Processes output as it arrives; ignores everything after the clock lines. */
  receive(text: string): void {
    if (this.#left === 0) return;
    const now = performance.now();
    const read = text.slice(0, this.#left);
    this.#left -= read.length;
    this.#came += read;
    for (;;) {
      const sent = this.#sent[this.#answers];
      const end = this.#came.indexOf('\n');
      if (sent === undefined || end < 0) return;
      const line = this.#came.slice(0, end);
      this.#came = this.#came.slice(end + 1);
      this.#answers += 1;
      const took = now - sent.by;
      const offset = line.startsWith(NAME)
        ? clockOffset(line.slice(NAME.length), sent.at, sent.at + took)
        : null;
      const latencyMs = Math.round(took * 10) / 10;
      if (this.#best !== undefined && this.#best.latencyMs <= latencyMs) continue;
      this.#best = { latencyMs, clockOffsetMs: offset ?? 0 };
    }
  }
}
