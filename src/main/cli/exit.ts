/** Exit codes and errors of commands. */
import { type ErrorCode, RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import type { Finding } from '../../shared/topology/types.js';

/** Exit codes; 64 and 65 as in sysexits(3), 130 as shells report SIGINT. */
export const EXIT = { good: 0, failed: 1, changes: 2, usage: 64, invalid: 65, cancelled: 130 } as const;

export function exitCodeOf(code: ErrorCode): number {
  if (code === 'usage') return EXIT.usage;
  if (code === 'invalid-topology') return EXIT.invalid;
  return code === 'cancelled' ? EXIT.cancelled : EXIT.failed;
}

/** A document with errors, which are printed one by one. */
export class InvalidTopology extends RaftyardError {
  constructor(
    readonly file: string,
    readonly findings: readonly Finding[],
  ) {
    super('invalid-topology', msg`${file} is not a valid topology document`, {
      hint: msg`See the lines above for details.`,
    });
  }
}

export const declined = (): RaftyardError => new RaftyardError('cancelled', msg`nothing was changed`);
