/** The step that installs Docker Engine. It runs exactly the commands that its plan shows. */
import { cleanField } from '../../../shared/clean.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { DockerInstallAction } from '../../../shared/plan/operation-data/install-docker.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { type Message, msg, type Text } from '../../../shared/text/index.js';
import { type StepContext, stopIfCancelled } from '../../engine/apply/context.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { runAsRoot } from '../../engine/apply/steps/files.js';
import { ENGINE_SCRIPT } from '../../engine/preflight/installer.js';
import type { ExecResult } from '../../host/types.js';
import { pollUntil } from '../../lib/wait.js';

type Context = Pick<StepContext, 'connection' | 'signal' | 'cutOff' | 'progress' | 'output'>;

/** A slow mirror needs minutes for some 100 MB. */
const COMMAND_MS = 30 * 60_000;

/** A package manager that is stopped halfway leaves the host damaged, so it ignores a lost connection. */
const RUN = `${SEARCH_PATH}; LC_ALL=C; export LC_ALL; trap '' HUP PIPE; exec "$@" </dev/null`;

function runOnce(context: Context, command: readonly string[]): Promise<ExecResult> {
  stopIfCancelled(context);
  return context.connection.exec(['sh', '-c', RUN, 'sh', ...command], {
    root: true,
    signal: context.cutOff,
    timeoutMs: COMMAND_MS,
    onOutput: (text) => context.output(text),
  });
}

/** apt's own timeout covers only dpkg's locks, not those of its package lists and downloads. */
const APT_LOCK = { everyMs: 2_000, withinMs: 5 * 60_000 };
const isLocked = ({ code, stderr }: ExecResult): boolean =>
  code !== 0 && /^E: Could not get lock /m.test(stderr);

/** Runs a command, and repeats it while another program has one of apt's locks. @throws RaftyardError command-failed if it keeps it */
async function run(context: Context, command: readonly string[]): Promise<ExecResult> {
  const last = await pollUntil(
    { ...APT_LOCK, signal: context.signal },
    async () => {
      const result = await runOnce(context, command);
      if (isLocked(result)) context.progress(undefined, msg`waiting for another package manager to finish`);
      return result;
    },
    (result) => !isLocked(result),
  );
  if (!isLocked(last)) return last;
  throw new RaftyardError('command-failed', msg`cannot install Docker: ${reasonOf(last)}`, {
    host: context.connection.host.name,
    hint: msg`Another package manager is still running on the host. Try again when it has finished.`,
    retryable: true,
  });
}

/** Returns the end of a failed command's output. */
function reasonOf({ code, stdout, stderr }: ExecResult): Text {
  const lines = (stderr.trim() || stdout.trim()).split('\n').slice(-3);
  return cleanField(lines.join(' '), 600) || msg`exit code ${code}`;
}

async function runOrThrow(context: Context, command: readonly string[], hint: Message): Promise<void> {
  const result = await run(context, command);
  if (result.code === 0) return;
  throw new RaftyardError('command-failed', msg`cannot install Docker: ${reasonOf(result)}`, {
    host: context.connection.host.name,
    hint: /No match for argument: kernel-/.test(result.stdout + result.stderr)
      ? msg`The package sources no longer have modules for the running kernel. Update the kernel, reboot the host, and try again.`
      : hint,
  });
}

/** Updates the package lists. Returns the hint for a later failure to install: an error here may concern an unrelated source. */
async function refreshLists(context: Context, { refresh }: DockerInstallAction): Promise<Message> {
  const result = refresh && (await run(context, refresh));
  // apt only warns of a source that it cannot reach.
  return result === undefined || (result.code === 0 && !result.stderr.includes('Failed to fetch'))
    ? msg`Check that the host can reach its package sources, then try again.`
    : msg`The package lists could not be updated first: ${reasonOf(result)}`;
}

/** Adds Docker's repository. If it is not verified, its files are removed: they would make every later update of the host fail. */
async function addRepository(
  context: Context,
  { url, prepare, files, verify }: NonNullable<DockerInstallAction['repository']>,
  hint: Message,
): Promise<void> {
  const { connection, cutOff } = context;
  if (prepare !== undefined) await runOrThrow(context, prepare, hint);
  try {
    for (const { path, content } of files)
      await connection.writeFile(path, content, 0o644, { parents: true, signal: cutOff });
    const result = await run(context, verify);
    if (result.code !== 0)
      throw new RaftyardError(
        'command-failed',
        msg`${url} is unreachable or not signed with Docker’s key: ${reasonOf(result)}`,
        {
          host: connection.host.name,
          hint: msg`Nothing was installed from it. Set installDocker.mirror to an unmodified mirror of download.docker.com, or use the distribution’s package.`,
        },
      );
  } catch (error) {
    await runAsRoot(connection, ['rm', '-f', ...files.map(({ path }) => path)]).catch(() => undefined);
    throw error;
  }
}

/**
 * Installs and starts Docker Engine, unless the host has got an engine since it was inspected.
 * @throws RaftyardError command-failed, docker-not-running, cancelled
 */
export async function installDocker(action: DockerInstallAction, context: Context): Promise<StepResult> {
  const { connection, progress } = context;
  const engine = await connection.script(`${SEARCH_PATH}\n${ENGINE_SCRIPT}`, [], { root: true });
  if (engine.stdout.trim() !== '') return 'skipped';
  progress(undefined, msg`updating the package lists`);
  const hint = await refreshLists(context, action);
  if (action.repository !== undefined) await addRepository(context, action.repository, hint);
  progress(undefined, msg`downloading and installing the packages`);
  await runOrThrow(context, action.install, hint);
  await runOrThrow(context, action.start, msg`See \`journalctl -u docker\` on the host.`);
  await connection.docker();
  return 'done';
}
