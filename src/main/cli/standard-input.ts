/** Opens standard input for every command that reads data from it. */
import { createReadStream, fstatSync, type Stats } from 'node:fs';
import type { Readable } from 'node:stream';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';

function inputStats(): Stats | undefined {
  try {
    return fstatSync(0);
  } catch {
    return undefined;
  }
}

/**
 * Returns the real input of the process. `process.stdin` can be an empty substitute: Node's for a directory, and on Windows always
 * Electron's, which has no descriptor. Source: https://github.com/electron/electron/blob/main/lib/common/init.ts
 * @param optional returns that substitute instead of refusing, for a command that may not read it at all
 * @throws RaftyardError usage
 */
export function standardInput(optional = false): Readable {
  const stats = inputStats();
  if (stats?.isDirectory() !== true) {
    if (process.stdin.fd === 0) return process.stdin;
    // A windowed program may get the null device in place of its console, so only pipes and files are read.
    if (stats?.isCharacterDevice() === false) return createReadStream('', { fd: 0, autoClose: false });
  }
  if (optional) return process.stdin;
  throw new RaftyardError('usage', msg`cannot read standard input`, {
    hint: msg`Pipe the input into the command, or name a file instead.`,
  });
}
