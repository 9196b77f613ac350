import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { accessSync, closeSync, constants, existsSync, openSync } from 'node:fs';
import { chmod, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir, release } from 'node:os';
import { join } from 'node:path';
import Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import { keepCase, msg } from '../../shared/text/index.js';
import { inTime, pollUntil } from '../lib/wait.js';
import { withLock } from '../store/file-lock.js';
import { recordForwarding, restoreForwarding, unmountBelow } from './leftovers.js';
import { canProvide, ENGINE_NEEDS, ensurePrograms } from './packages.js';
import { allEngineRunPaths, enginePath, engineRunPath } from './paths.js';
import { which } from './process.js';
import { engineSockets } from './sockets.js';

export interface Engine {
  readonly docker: Docker;
  readonly socket: string;
  /** Started by Raftyard, which stops it with the last range. */
  readonly ours: boolean;
}

/** Milliseconds for a new dockerd to answer, and to write its PID file; and for an old one to exit. */
const START_MS = 60_000;
const PID_FILE_MS = 4_000;
const STOP_MS = 30_000;

const socketIn = (folder: string) => join(folder, 'docker.sock');
const ownSocket = () => socketIn(engineRunPath());
const forwardingNote = () => join(enginePath(), 'ip_forward.before');
const ownPidFile = () => join(engineRunPath(), 'docker.pid');

/** Returns the engine behind a socket; null if it does not answer within three seconds. */
async function answers(socket: string): Promise<Docker | null> {
  // Looking for a named pipe would use up one of its instances.
  if (!socket.startsWith('//./pipe/') && !existsSync(socket)) return null;
  const docker = new Docker({ socketPath: socket });
  const answered = docker.ping().then(() => docker);
  return (await inTime(3_000, answered).catch(() => null)) ?? null;
}

const candidates = (): string[] =>
  engineSockets({ platform: process.platform, env: process.env, home: homedir() });

/** Returns a running engine: the user's own, else the one that Raftyard started; null if neither answers. */
export async function findRunningEngine(): Promise<Engine | null> {
  for (const socket of candidates()) {
    const docker = await answers(socket);
    if (docker !== null) return { docker, socket, ours: false };
  }
  const docker = await answers(ownSocket());
  return docker === null ? null : { docker, socket: ownSocket(), ours: true };
}

/** Returns every engine that answers: at the given sockets, the user's own, and those that Raftyard started for any data directory. */
export async function runningEngines(known: readonly string[]): Promise<Docker[]> {
  const sockets = [...known, ...(await allEngineRunPaths()).map(socketIn)];
  try {
    sockets.push(...candidates());
  } catch {
    // DOCKER_HOST names another computer, which has no practice hosts.
  }
  const engines = await Promise.all([...new Set(sockets)].map(answers));
  return engines.filter((docker) => docker !== null);
}

/** Returns the engine that a range was created in; null if it does not answer. */
export async function openEngine(known: { socket: string; ours: boolean }): Promise<Engine | null> {
  const docker = await answers(known.socket);
  return docker === null ? null : { docker, ...known };
}

function isForbidden(socket: string): boolean {
  try {
    accessSync(socket, constants.R_OK | constants.W_OK);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
}

/** Returns why Raftyard cannot start an engine of its own when none responds; null if it can. */
export async function ownEngineProblem(): Promise<RaftyardError | null> {
  if (process.platform !== 'linux')
    return new RaftyardError('blocked', msg`practice hosts need Docker Engine, and none is running`, {
      hint: msg`Install and start Docker Desktop, then run this again.`,
    });
  if (process.getuid?.() === 0) {
    if (await canProvide(ENGINE_NEEDS)) return null;
    return new RaftyardError('blocked', msg`practice hosts need Docker Engine, and none is running`, {
      hint: msg`Install and start Docker Engine, then try again.`,
    });
  }
  const forbidden = candidates().find(isForbidden);
  if (forbidden !== undefined)
    return new RaftyardError('blocked', msg`you have no permission to use Docker (${forbidden})`, {
      hint: msg`Join the group docker (sudo usermod -aG docker $USER), and log in again.`,
    });
  return new RaftyardError('blocked', msg`Docker Engine is not running, and only root can start it`, {
    hint:
      (await which('dockerd')) === null
        ? msg`Install and start Docker Engine, then try again.`
        : msg`Start Docker (sudo systemctl start docker) and join the group docker, or run this as root.`,
  });
}

/** What practice hosts depend on in an engine. */
export interface EngineKind {
  readonly cgroupVersion: '1' | '2';
  /** It runs in a virtual machine, as with Docker Desktop: kernel and network are not this computer's. */
  readonly virtual: boolean;
  readonly memoryBytes: number;
}

/** Returns the kind of an engine. @throws RaftyardError blocked if it runs Windows containers */
export async function requireLinuxEngine(docker: Docker): Promise<EngineKind> {
  const info = (await docker.info()) as Partial<Record<string, unknown>>;
  if (info['OSType'] === 'windows')
    throw new RaftyardError('blocked', msg`Docker runs Windows containers, and practice hosts need Linux`, {
      hint: msg`Switch Docker Desktop to Linux containers.`,
    });
  return {
    cgroupVersion: info['CgroupVersion'] === '2' ? '2' : '1',
    // In WSL 2, Docker Desktop has the same kernel as this computer, but a network of its own.
    virtual: info['KernelVersion'] !== release() || info['OperatingSystem'] === 'Docker Desktop',
    memoryBytes: Number(info['MemTotal']),
  };
}

/**
 * Returns an engine to use: the one that the range was created in, a running one, or Raftyard's own, started if necessary.
 * @throws RaftyardError blocked, docker-not-running
 */
export async function ensureEngine(
  known: { socket: string; ours: boolean } | null,
  options: { signal?: AbortSignal | undefined; onDetail?: (detail: string) => void } = {},
): Promise<Engine> {
  if (known !== null) {
    const engine = await openEngine(known);
    if (engine !== null) return engine;
    if (!known.ours) {
      throw new RaftyardError(
        'docker-not-running',
        msg`the Docker Engine of this range does not respond: ${known.socket}`,
        {
          hint: msg`Start Docker, then run this again.`,
          retryable: true,
        },
      );
    }
  }
  const running = known === null ? await findRunningEngine() : null;
  if (running !== null) return running;
  const problem = await ownEngineProblem();
  if (problem !== null) throw problem;
  await ensurePrograms(ENGINE_NEEDS, msg`a practice range`, {
    signal: options.signal,
    ...(options.onDetail === undefined ? {} : { onLine: options.onDetail }),
  });
  return withEngineLock(() => startOwn(options.signal), options.signal);
}

async function alive(pidFile: string): Promise<number | null> {
  const pid = Number((await readFile(pidFile, 'utf8').catch(() => '')).trim());
  if (!Number.isInteger(pid) || pid <= 1) return null;
  const command = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
  return command.includes('dockerd') ? pid : null;
}

/** Stops the containerd left by a killed dockerd: a new dockerd would adopt it although it is exiting. */
async function endStaleContainerd(): Promise<void> {
  const file = join(engineRunPath(), 'exec', 'containerd', 'containerd.pid');
  const pid = Number((await readFile(file, 'utf8').catch(() => '')).trim());
  const running = async () =>
    (await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')).includes(engineRunPath());
  if (Number.isInteger(pid) && pid > 1 && (await running())) {
    process.kill(pid, 'SIGTERM');
    const left = await pollUntil({ everyMs: 100, withinMs: 5_000 }, running, (still) => !still);
    if (left) process.kill(pid, 'SIGKILL');
  }
  await rm(file, { force: true });
}

async function startOwn(signal: AbortSignal | undefined): Promise<Engine> {
  const socket = ownSocket();
  const again = await answers(socket);
  if (again !== null) return { docker: again, socket, ours: true };
  const program = await which('dockerd');
  if (program === null)
    throw new RaftyardError('internal', keepCase(msg`dockerd is still missing after installation`));
  await mkdir(enginePath(), { recursive: true });
  await mkdir(engineRunPath(), { recursive: true });
  await chmod(engineRunPath(), 0o700);
  await recordForwarding(forwardingNote());
  const log = join(enginePath(), 'dockerd.log');
  // A separate configuration: the system's daemon.json may conflict with the options set here.
  const config = join(enginePath(), 'daemon.json');
  await writeFile(config, '{}\n');
  if ((await alive(ownPidFile())) === null) {
    await rm(ownPidFile(), { force: true });
    await endStaleContainerd();
    const out = openSync(log, 'w', 0o600);
    const child = spawn(
      program,
      [
        `--config-file=${config}`,
        `--data-root=${join(enginePath(), 'data')}`,
        `--exec-root=${join(engineRunPath(), 'exec')}`,
        `--pidfile=${ownPidFile()}`,
        `--host=unix://${socket}`,
        // Ranges have their own networks; docker0 would only conflict with another engine's.
        '--bridge=none',
        // See openBridge: another engine's chains remain unchanged.
        '--iptables=false',
        '--ip6tables=false',
      ],
      {
        detached: true,
        stdio: ['ignore', out, out],
        cwd: '/',
        env: { ...process.env, PATH: `${process.env['PATH'] ?? ''}:/usr/local/sbin:/usr/sbin:/sbin` },
      },
    );
    closeSync(out);
    child.unref();
    await once(child, 'spawn');
  }
  const began = performance.now();
  const docker = await pollUntil(
    { everyMs: 200, withinMs: START_MS, signal },
    async () => {
      const found = await answers(socket);
      if (found !== null) return found;
      const ended = performance.now() - began > PID_FILE_MS && (await alive(ownPidFile())) === null;
      return ended ? 'ended' : null;
    },
    (found) => found !== null,
  );
  if (docker !== null && docker !== 'ended') return { docker, socket, ours: true };
  const tail = (await readFile(log, 'utf8').catch(() => '')).trim().split('\n').slice(-4).join('\n');
  throw new RaftyardError('docker-not-running', msg`Docker Engine did not start:\n${tail}`, {
    hint: msg`The full log is in ${log}.`,
  });
}

/** Runs `work` while Raftyard's own engine is not being started or stopped. */
export function withEngineLock<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  return withLock(`${enginePath()}.lock`, work, { signal });
}

/** Stops Raftyard's own engine and deletes its data, unless `inUse` (called under the lock) returns true. */
export async function stopOwnEngine(inUse: () => Promise<boolean>): Promise<void> {
  await withEngineLock(async () => {
    if (await inUse()) return;
    const pid = await alive(ownPidFile());
    if (pid !== null) {
      process.kill(pid, 'SIGTERM');
      const left = await pollUntil(
        { everyMs: 200, withinMs: STOP_MS },
        () => alive(ownPidFile()),
        (now) => now !== pid,
      );
      if (left === pid) {
        throw new RaftyardError(
          'docker-failed',
          msg`the Docker Engine for practice ranges did not stop (process ${pid})`,
          {
            hint: msg`See ${join(enginePath(), 'dockerd.log')}.`,
            retryable: true,
          },
        );
      }
    }
    await restoreForwarding(forwardingNote());
    for (const folder of [enginePath(), engineRunPath()]) await unmountBelow(folder);
    await rm(enginePath(), { recursive: true, force: true });
    await rm(engineRunPath(), { recursive: true, force: true });
  });
}
