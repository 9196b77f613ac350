/** Shell code that writes several files in one command. */

import { dirname } from 'node:path/posix';
import { tlsPaths } from '../../../shared/desired/tls.js';
import { RaftyardError } from '../../../shared/errors.js';
import { commandLine } from '../../../shared/shell/quote.js';
import { msg } from '../../../shared/text/index.js';
import { WRITE_FILE } from '../../host/ssh/connection.js';
import { sha256 } from '../../lib/sha256.js';
import type { StepContext } from './context.js';

interface HostFile {
  readonly path: string;
  readonly content: string | Buffer;
  readonly mode: number;
}

/**
 * `put` takes the content in base64, its digest, and the arguments of {@link WRITE_FILE}. Functions and `echo` are part of the shell, so no
 * process has a secret among its arguments.
 */
const FUNCTIONS = `set -e
write_file() { ${WRITE_FILE}
}
put() {
  content=$1 digest=$2; shift 2
  found=$(echo "$content" | base64 -d | (write_file "$@"))
  [ "\${found%% *}" = "$digest" ]
  echo done
}`;

/** Returns a script that ends at the first failure. The shell reads a group to its end first, so a script that was cut off does nothing. */
export const fileScript = (lines: readonly string[]): string => `{\n${FUNCTIONS}\n${lines.join('\n')}\n}\n`;

/** Returns the line that writes a file and prints `done`. @param parent the directory to create */
export function put({ path, content, mode }: HostFile, parent = ''): string {
  const data = Buffer.from(content);
  const args = [path, mode.toString(8), String(data.length), parent];
  return commandLine(['put', data.toString('base64'), sha256(data), ...args]);
}

/** Returns the path of the key if this is an agent's certificate. An agent cannot start while only one of the two is replaced. */
export function keyPathOf(path: string): string | undefined {
  const { certificate, key } = tlsPaths(dirname(path));
  return path === certificate ? key : undefined;
}

/** Like {@link put}, but replaces the files only once all are on the disk, and continues if the connection is lost. */
export function putTogether(files: readonly HostFile[]): string[] {
  const staged = ({ path }: HostFile): string => `${path}.raftyard.new`;
  return [
    "( trap '' HUP INT TERM PIPE",
    commandLine(['trap', commandLine(['rm', '-f', '--', ...files.map(staged)]), 'EXIT']),
    ...files.map(({ path }) => commandLine(['test', '!', '-d', path])),
    ...files.map((file) => put({ ...file, path: staged(file) })),
    ...files.map((file) => commandLine(['mv', '-f', '--', staged(file), file.path])),
    ') >/dev/null',
    'echo done',
  ];
}

/** Runs {@link putTogether}. @throws RaftyardError io */
export async function writeTogether(
  { connection, cutOff }: StepContext,
  files: readonly HostFile[],
): Promise<void> {
  const stdin = fileScript(putTogether(files));
  const { code, stderr } = await connection.exec(['sh', '-s'], { root: true, stdin, signal: cutOff });
  if (code !== 0)
    throw new RaftyardError(
      'io',
      msg`cannot write ${files.map(({ path }) => path)}: ${stderr.trim() || msg`exit code ${code}`}`,
      { host: connection.host.name },
    );
}
