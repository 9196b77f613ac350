/** Runs a host's package manager. `name` is what it installs, for messages. */
import { cleanField } from '../../../../shared/clean.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { SEARCH_PATH } from '../../../../shared/shell/quote.js';
import { type Message, msg, type Text } from '../../../../shared/text/index.js';
import type { ExecResult } from '../../../host/types.js';
import { pollUntil } from '../../../lib/wait.js';
import { type StepContext, stopIfCancelled } from '../context.js';

export type Context = Pick<StepContext, 'connection' | 'signal' | 'cutOff' | 'progress' | 'output'>;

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
export async function run(context: Context, name: string, command: readonly string[]): Promise<ExecResult> {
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
  throw new RaftyardError('command-failed', msg`cannot install ${name}: ${reasonOf(last)}`, {
    host: context.connection.host.name,
    hint: msg`Another package manager is still running on the host. Try again when it has finished.`,
    retryable: true,
  });
}

/** Returns the end of a failed command's output. */
export function reasonOf({ code, stdout, stderr }: ExecResult): Text {
  const lines = (stderr.trim() || stdout.trim()).split('\n').slice(-3);
  return cleanField(lines.join(' '), 600) || msg`exit code ${code}`;
}

export async function runOrThrow(
  context: Context,
  name: string,
  command: readonly string[],
  hint: Message,
): Promise<void> {
  const result = await run(context, name, command);
  if (result.code === 0) return;
  throw new RaftyardError('command-failed', msg`cannot install ${name}: ${reasonOf(result)}`, {
    host: context.connection.host.name,
    hint: /No match for argument: kernel-/.test(result.stdout + result.stderr)
      ? msg`The package sources no longer have modules for the running kernel. Update the kernel, reboot the host, and try again.`
      : hint,
  });
}

/** Updates the package lists. Returns the hint for a later failure to install: an error here may concern an unrelated source. */
export async function refreshLists(
  context: Context,
  name: string,
  refresh: readonly string[] | undefined,
): Promise<Message> {
  const result = refresh && (await run(context, name, refresh));
  // apt only warns of a source that it cannot reach.
  return result === undefined || (result.code === 0 && !result.stderr.includes('Failed to fetch'))
    ? msg`Check that the host can reach its package sources, then try again.`
    : msg`The package lists could not be updated first: ${reasonOf(result)}`;
}
