/** Commands and terminals on practice hosts. They go through this computer's engine, and so cannot reach any other host. */
import type Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { dockerError } from '../host/docker/errors.js';
import { openEngine } from './engine.js';
import { execInHost } from './exec.js';
import { readState } from './state.js';

/** A root shell on a practice host. */
export interface HostTerminal {
  write(keys: string): void;
  resize(columns: number, rows: number): void;
  close(): void;
}

export interface RangeConsole {
  /** Runs a script with bash as root, up to its first failure, and for a minute at most. @throws RaftyardError usage, docker-failed, cancelled */
  run(
    host: string,
    script: string,
    signal?: AbortSignal,
  ): Promise<{ readonly code: number; readonly output: string }>;
  /** @param onData gets null when the shell has ended @throws RaftyardError usage, docker-failed */
  terminal(host: string, onData: (data: Buffer | null) => void): Promise<HostTerminal>;
}

async function shellIn(
  container: Docker.Container,
  onData: (data: Buffer | null) => void,
): Promise<HostTerminal> {
  const exec = await container.exec({
    Cmd: ['bash', '--login'],
    Env: ['TERM=xterm-256color', 'LANG=C.UTF-8'],
    WorkingDir: '/root',
    Tty: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
  });
  const stream = await exec.start({ hijack: true, stdin: true, Tty: true });
  stream.on('data', (data: Buffer) => {
    onData(data);
    // Throttle to about 500 kB per second, so that endless output cannot flood the app.
    stream.pause();
    setTimeout(() => stream.resume(), data.length / 500);
  });
  stream
    .on('error', () => undefined)
    .on('end', () => stream.destroy())
    .on('close', () => onData(null));
  return {
    write: (keys) => void stream.write(keys),
    resize: (w, h) => void exec.resize({ w, h }).catch(() => undefined),
    close: () => void stream.destroy(),
  };
}

/** Returns the console of a running range. @throws RaftyardError usage if there is none of this name */
export async function rangeConsole(name: string): Promise<RangeConsole> {
  const state = readState(name);
  const engine = state?.engine == null ? null : await openEngine(state.engine);
  if (state === null || engine === null)
    throw new RaftyardError('usage', msg`there is no practice range named ${name}`);
  const onHost = async <T>(host: string, work: (container: Docker.Container) => Promise<T>): Promise<T> => {
    const found = state.hosts.find((one) => one.name === host);
    if (found === undefined) throw new RaftyardError('usage', msg`${host} is not a practice host`);
    return await work(engine.docker.getContainer(found.container)).catch((error: unknown) => {
      throw dockerError(host, msg`cannot start a shell`, error);
    });
  };
  return {
    run: (host, script, signal) =>
      onHost(host, async (container) => {
        const { code, stdout } = await execInHost(
          container,
          ['timeout', '60', 'bash', '-ec', `exec 2>&1; ${script}`],
          undefined,
          signal,
        );
        return { code, output: stdout.replaceAll('\r', '').trim() };
      }),
    terminal: (host, onData) => onHost(host, (container) => shellIn(container, onData)),
  };
}
