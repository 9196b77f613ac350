import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import { type Message, msg } from '../../shared/text/index.js';
import { outputOf } from '../host/index.js';
import { pollUntil } from '../lib/wait.js';

const EXIT_CODE_MS = 60_000;

export interface InsideResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a program inside a practice host, through the engine that the host runs in (not over SSH). */
export async function execInHost(
  container: Docker.Container,
  argv: readonly string[],
  stdin?: string | Readable,
  signal?: AbortSignal,
): Promise<InsideResult> {
  const exec = await container.exec({
    Cmd: [...argv],
    AttachStdin: stdin !== undefined,
    AttachStdout: true,
    AttachStderr: true,
  });
  const stream = await exec.start({ hijack: true, stdin: stdin !== undefined });
  const reading = outputOf(stream, { signal });
  // Thrown below, after the program has received its input.
  reading.catch(() => undefined);
  if (typeof stdin === 'string') stream.end(stdin);
  // A program that exits early closes its input: its exit code is more useful than the broken pipe.
  else if (stdin !== undefined) await pipeline(stdin, stream).catch(() => undefined);
  const { stdout, stderr } = await reading;
  // The output has ended: the engine reports the exit code shortly after.
  const { ExitCode } = await pollUntil(
    { everyMs: 20, withinMs: EXIT_CODE_MS },
    () => exec.inspect(),
    ({ Running }) => !Running,
  );
  return { code: ExitCode ?? 1, stdout, stderr };
}

/** Like {@link execInHost}, but throws on a non-zero exit code. @throws RaftyardError command-failed */
export async function execInHostOrThrow(
  host: string,
  what: Message,
  container: Docker.Container,
  argv: readonly string[],
  stdin?: string | Readable,
): Promise<string> {
  const { code, stdout, stderr } = await execInHost(container, argv, stdin);
  if (code !== 0) {
    throw new RaftyardError(
      'command-failed',
      msg`${what} failed with exit code ${code}: ${(stderr || stdout).trim().slice(-500)}`,
      { host },
    );
  }
  return stdout;
}
