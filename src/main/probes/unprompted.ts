/** Runs the scripts of readers that need root only for some files. */
import type { HostConnection } from '../host/types.js';

/** Runs a script with its arguments, and returns its output. */
export type RunScript = (script: string, args: readonly string[]) => Promise<string>;

const TIMEOUT_MS = 10_000;

/** Connections on which sudo was refused. Each further attempt would add a line to the host's security log. */
const withoutSudo = new WeakSet<HostConnection>();

/**
 * Runs a script, and again with sudo if it prints `file=unreadable` and that takes no password: monitoring must not prompt. A connection
 * that uses sudo anyway skips the first run.
 */
export async function runUnprompted(
  connection: HostConnection,
  script: string,
  args: readonly string[],
): Promise<string> {
  const options = { timeoutMs: TIMEOUT_MS };
  const asUser = async () => (await connection.script(script, args, options)).stdout;
  const withSudo = async (): Promise<string | undefined> => {
    const { code, stdout } = await connection.exec(['sudo', '-n', 'sh', '-s', '--', ...args], {
      ...options,
      stdin: script,
    });
    if (code === 0) return stdout;
    const hasRun = stdout !== '';
    if (!hasRun) withoutSudo.add(connection);
    return undefined;
  };
  const triesSudoFirst = connection.usesSudo?.() === true && !withoutSudo.has(connection);
  if (triesSudoFirst) return (await withSudo()) ?? (await asUser());
  const output = await asUser();
  if (!output.includes('file=unreadable') || withoutSudo.has(connection)) return output;
  return (await withSudo()) ?? output;
}

/** @param asRoot uses sudo even if it needs a password; otherwise see {@link runUnprompted} */
export const scriptRunner =
  (connection: HostConnection, asRoot = false): RunScript =>
  async (script, args) =>
    asRoot
      ? (await connection.script(script, args, { root: 'if-possible', timeoutMs: TIMEOUT_MS })).stdout
      : await runUnprompted(connection, script, args);
