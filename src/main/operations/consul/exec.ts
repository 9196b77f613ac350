/** Runs Consul's command line in an agent's container, connected to the caller's streams. */
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import type { Duplex, Readable, Writable } from 'node:stream';
import type Docker from 'dockerode';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { dockerError } from '../../host/docker/errors.js';
import { chunksOf, FrameSplitter } from '../../host/docker/stream.js';
import { pollUntil } from '../../lib/wait.js';
import type { Copies } from './local-files.js';

export interface Streams {
  /** Absent: the command gets no input. */
  readonly stdin?: Readable | undefined;
  readonly stdout: Writable;
  readonly stderr: Writable;
}

export interface ConsulExec extends Streams {
  readonly args: readonly string[];
  readonly copies: Copies;
  /** `host:port` of the HTTP API, as seen from the container. */
  readonly address: string;
  readonly token: string | null;
  /** For errors. */
  readonly host: string;
  readonly signal: AbortSignal;
}

/**
 * An ID that no distribution assigns. The command can neither read nor change the agent's files, and no user of the host but root can read
 * its environment.
 */
const USER = '65533:65533';

/** Prints its process ID, then takes the token from the first line of its input: arguments and `Env` are visible to others on the host. */
const LAUNCHER = `echo $$
IFS= read -r token || exit 1
if [ -n "$token" ]; then unset CONSUL_HTTP_TOKEN_FILE; export CONSUL_HTTP_TOKEN="$token"; fi
exec consul "$@"`;

/**
 * Docker never terminates an exec. This second exec kills the command if its own input closes without a line, on Ctrl-C or a lost
 * connection. `consul lock` needs a few seconds to release its lock, and `consul monitor` of 1.8 ignores SIGTERM.
 */
const WATCHDOG = `read -r _ && exit
kill "$1"
for _ in 1 2 3 4 5 6 7 8; do sleep 1; kill -0 "$1" 2>/dev/null || exit; done
kill -9 "$1"`;

/** Creates a private directory, and removes it when its input closes, which a lost connection also does. */
const DIRECTORY = 'mkdir -m 700 "$1" || exit; echo; read -r _; rm -rf "$1"';
/** Arguments: that directory, and a path in it. */
const RECEIVE = 'cd "$1" && umask 077 && mkdir -p "$(dirname "$2")" && cat > "$2"';

const EXIT_CODE_MS = 10_000;
/** As shells report SIGPIPE. */
const BROKEN_PIPE = 141;

async function start(
  container: Docker.Container,
  script: string,
  args: readonly string[],
  env: readonly string[] = [],
): Promise<{ readonly exec: Docker.Exec; readonly stream: Duplex }> {
  const exec = await container.exec({
    Cmd: ['sh', '-c', script, 'sh', ...args],
    Env: [...env],
    User: USER,
    WorkingDir: '/',
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
  });
  const stream = await exec.start({ hijack: true, stdin: true });
  // A command may exit without reading its input.
  stream.on('error', () => undefined);
  return { exec, stream };
}

/** Yields the command's output, by stream. */
async function* framesOf(stream: Duplex, { host, signal }: ConsulExec) {
  const frames: { readonly name: 'stdout' | 'stderr'; readonly bytes: Buffer }[] = [];
  const splitter = new FrameSplitter((name, bytes) => frames.push({ name, bytes }));
  for await (const chunk of chunksOf(stream, { host, signal })) {
    splitter.take(chunk);
    yield* frames.splice(0);
  }
}

/** Writes, and waits while the reader is behind. @returns false if the reader is gone, as after `| head` */
async function write(output: Writable, bytes: Buffer, signal: AbortSignal): Promise<boolean> {
  const failed = new Promise<boolean>((resolve) => output.write(bytes, (error) => resolve(error != null)));
  const done = new AbortController();
  const cancelled = once(signal, 'abort', { signal: done.signal }).then(
    () => false,
    () => false,
  );
  const broken = await Promise.race([failed, cancelled]);
  done.abort();
  return !broken;
}

async function exitCodeOf(exec: Docker.Exec, { host }: ConsulExec): Promise<number> {
  const { Running, ExitCode } = await pollUntil(
    { everyMs: 20, withinMs: EXIT_CODE_MS },
    () => exec.inspect(),
    (state) => !state.Running,
  );
  if (!Running && ExitCode !== null) return ExitCode;
  throw new RaftyardError('connection-lost', msg`the connection was lost while consul was running`, { host });
}

async function run(container: Docker.Container, call: ConsulExec): Promise<number> {
  const { args, address, token, stdin, signal, host } = call;
  const { exec, stream } = await start(container, LAUNCHER, args, [`CONSUL_HTTP_ADDR=${address}`]);
  let watchdog: Duplex | undefined;
  let greeting = '';
  try {
    for await (const { name, bytes } of framesOf(stream, call)) {
      if (watchdog !== undefined || name === 'stderr') {
        if (await write(call[name], bytes, signal)) continue;
        return BROKEN_PIPE;
      }
      // Nothing follows the process ID until the token is sent.
      greeting += bytes.toString();
      if (/^\d{0,10}$/.test(greeting)) continue;
      if (!/^\d+\n$/.test(greeting))
        throw new RaftyardError('docker-failed', msg`cannot run consul: ${greeting.trim().slice(0, 300)}`, {
          host,
        });
      watchdog = (await start(container, WATCHDOG, [greeting.trim()])).stream.resume();
      stream.write(`${token ?? ''}\n`);
      if (stdin === undefined) stream.end();
      else stdin.pipe(stream);
    }
    const code = await exitCodeOf(exec, call);
    watchdog?.write('\n');
    return code;
  } finally {
    stdin?.unpipe(stream);
    watchdog?.end();
  }
}

const copyFailed = ({ host }: ConsulExec, why: string): RaftyardError =>
  new RaftyardError(
    'docker-failed',
    msg`cannot copy files into the agent’s container: ${why.trim().slice(0, 300)}`,
    {
      host,
      hint: msg`Pass the file on standard input instead, with - in its place.`,
    },
  );

async function copy(container: Docker.Container, call: ConsulExec, from: string, to: string): Promise<void> {
  const { exec, stream } = await start(container, RECEIVE, [call.copies.directory, to]);
  let errors = '';
  const source = createReadStream(from).on('error', ({ message }) => {
    errors += message;
    stream.end();
  });
  source.pipe(stream);
  try {
    for await (const { bytes } of framesOf(stream, call)) errors += bytes.toString();
  } finally {
    source.destroy();
  }
  if ((await exitCodeOf(exec, call)) !== 0 || errors !== '') throw copyFailed(call, errors);
}

async function runWithCopies(container: Docker.Container, call: ConsulExec): Promise<number> {
  const { stream } = await start(container, DIRECTORY, [call.copies.directory]);
  const output = framesOf(stream, call);
  try {
    const { value: ready } = await output.next();
    if (ready?.name !== 'stdout') throw copyFailed(call, ready?.bytes.toString() ?? '');
    for (const { from, to } of call.copies.files) await copy(container, call, from, to);
    return await run(container, call);
  } finally {
    stream.end();
    // Its output ends once the directory is gone.
    await output.next().catch(() => undefined);
  }
}

/**
 * Runs `consul` with these arguments. The command ends when the signal aborts or the connection is lost.
 * @returns its exit code
 * @throws RaftyardError cancelled, docker-failed, connection-lost
 */
export async function execConsul(container: Docker.Container, call: ConsulExec): Promise<number> {
  try {
    return await (call.copies.files.length === 0 ? run : runWithCopies)(container, call);
  } catch (error) {
    throw dockerError(call.host, msg`cannot run consul`, error);
  }
}
