import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import type { HostConnection } from '../../../host/types.js';
import { sha256 } from '../../../lib/sha256.js';
import { writeState } from '../../state/state-file.js';
import type { Action, StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

/** Runs a command as root, and throws if it fails. @throws RaftyardError command-failed */
export async function runAsRoot(
  connection: HostConnection,
  argv: readonly [string, ...string[]],
): Promise<void> {
  const result = await connection.exec(argv, { root: true });
  if (result.code === 0) return;
  throw new RaftyardError(
    'command-failed',
    msg`${argv[0]}: ${result.stderr.trim() || msg`exit code ${result.code}`}`,
    {
      host: connection.host.name,
    },
  );
}

/** Arguments: the directories. Existing ones keep their mode: a working directory may be closed to other users on purpose. */
export const CREATE_DIRECTORIES = 'umask 022; exec mkdir -p -- "$@"';

/** Creates the directories that do not exist, with mode 755, and their parents. @throws RaftyardError command-failed */
export const createDirectories = (connection: HostConnection, ...paths: readonly string[]): Promise<void> =>
  runAsRoot(connection, ['sh', '-c', CREATE_DIRECTORIES, 'sh', ...paths]);

/** Creates the working directory on the host. @throws RaftyardError command-failed */
export async function writeDirectory(
  action: Action<'directory'>,
  { connection }: StepContext,
): Promise<StepResult> {
  await createDirectories(connection, action.path);
  return 'done';
}

/** Writes a file on the host, with its parent directories. */
export async function writeFileStep(
  action: Action<'file'>,
  { connection, cutOff }: StepContext,
): Promise<StepResult> {
  await connection.writeFile(action.path, action.content, action.mode, { parents: true, signal: cutOff });
  return 'done';
}

/** Writes the host's state file, with its directory. */
export async function writeRecord(
  { statePath, state }: Action<'record' | 'lost-marks-remove'>,
  { connection, run, cutOff }: StepContext,
): Promise<StepResult> {
  await writeState(connection, statePath, state, run, cutOff);
  return 'done';
}

/** Removes a file only if it is unchanged since we wrote it, and a directory only if it is empty. */
export async function removeFile(
  action: Action<'file-remove'>,
  { connection }: StepContext,
): Promise<StepResult> {
  if (action.directory) {
    const result = await connection.exec(['rmdir', action.path], { root: true });
    return result.code === 0 ? 'done' : 'skipped';
  }
  if (action.sha256 !== undefined) {
    const content = await connection.readFile(action.path);
    if (content === null || sha256(content) !== action.sha256) return 'skipped';
  }
  await runAsRoot(connection, ['rm', '-f', action.path]);
  return 'done';
}
