/** Restarts a Docker Engine with its containers, as announced by a plan or needed for a repair. */

import type { Abortable } from 'node:events';
import { cleanField } from '../../../shared/clean.js';
import { RESTART_FAILURES, RESTART_FUNCTION, RESTART_HOME } from '../../../shared/desired/engine-restart.js';
import { RaftyardError } from '../../../shared/errors.js';
import { temporaryContainers } from '../../../shared/plan/host/engine-restart.js';
import { joinReasons, msg } from '../../../shared/text/index.js';
import type { ExecResult, HostConnection } from '../types.js';

/** A container's stop timeout has no upper limit. */
const RESTART_MS = 24 * 3_600_000;

/** A file that changes with a restart of the engine. */
export interface FileChange {
  readonly path: string;
  /** null removes the file. */
  readonly content: string | Buffer | null;
  /** For a new file; default 0o600. */
  readonly mode?: number;
}

/** The signal ends only the wait: the restart goes on. */
export interface RestartOptions extends Abortable {
  /** They are restored if the engine does not start with them. */
  readonly files?: readonly FileChange[];
  /** The container of a client that must not leave its cluster. */
  readonly client?: string | undefined;
}

function failureOf(host: string, { code, stdout, stderr }: ExecResult, path = ''): RaftyardError {
  const details = (failure: keyof typeof RESTART_FAILURES, most = 300): string | undefined => {
    const start = `${RESTART_FAILURES[failure]}: `;
    const line = stdout.split('\n').find((one) => one.startsWith(start));
    return line && cleanField(line.slice(start.length), most);
  };
  const [unchanged, rejected, down] = [details('unchanged'), details('rejected'), details('down')];
  const temporary = details('temporary', stdout.length)?.split(' ');
  const stopped = details('stopped', stdout.length)?.split(' ');
  const obstacle = temporary && temporaryContainers(temporary);
  const reasons = [
    obstacle?.message,
    unchanged === undefined ? undefined : msg`Docker was not restarted: ${unchanged}`,
    rejected === undefined
      ? undefined
      : msg`Docker did not start with the modified ${path} and was restarted with the previous file: ${rejected}`,
    down === undefined
      ? undefined
      : path === ''
        ? msg`Docker did not restart: ${down}`
        : msg`Docker did not start with the modified ${path}, or after the previous file was restored: ${down}`,
    stopped && msg`these containers ran before the restart of Docker, and do not run now: ${stopped}`,
  ].filter((reason) => reason !== undefined);
  return new RaftyardError(
    obstacle && !stopped ? 'blocked' : 'docker-failed',
    joinReasons(reasons) ||
      msg`the restart of Docker ended without a result: ${cleanField(stderr, 300) || msg`exit code ${code}`}`,
    {
      host,
      hint: stopped
        ? msg`See \`docker logs\` for the reason, and start each of them with \`docker start\`. Then run this command again.`
        : (obstacle?.hint ?? msg`See \`journalctl -u docker\` on the host.`),
    },
  );
}

async function run(connection: HostConnection, args: readonly string[], { signal, files }: RestartOptions) {
  const result = await connection.script(`${RESTART_FUNCTION}\nrestart_docker "$@"\n`, args, {
    root: true,
    timeoutMs: RESTART_MS,
    signal,
  });
  if (result.code === 0) return;
  // The error names the stopped containers, so the next run need not.
  if (result.code === 3)
    await connection.exec(['rm', '-rf', RESTART_HOME], { root: true }).catch(() => undefined);
  throw failureOf(connection.host.name, result, files?.[0]?.path);
}

/** Uploads the new contents. @returns the sources and targets, as the script takes them */
async function upload(connection: HostConnection, files: readonly FileChange[]): Promise<string[]> {
  const pairs = await Promise.all(
    files.map(async ({ path, content, mode = 0o600 }, index) => {
      if (content === null) return ['', path];
      const source = `${RESTART_HOME}/new.${index}`;
      await connection.writeFile(source, content, mode, { parents: true });
      return [source, path];
    }),
  );
  return pairs.flat();
}

/** Changes all of the files or none, without a restart. @throws RaftyardError docker-failed */
export async function changeFiles(connection: HostConnection, files: readonly FileChange[]): Promise<void> {
  await run(connection, ['write', ...(await upload(connection, files))], { files });
}

/**
 * Restarts the engine, and the containers that ran.
 * @throws RaftyardError blocked if that would delete a container; docker-failed, also if a container does not run afterwards
 */
export async function restartEngine(connection: HostConnection, options: RestartOptions = {}): Promise<void> {
  const { files = [], client = '' } = options;
  await run(connection, ['restart', client, ...(await upload(connection, files))], options);
}

/** Starts the containers that an earlier restart left stopped. @throws RaftyardError docker-failed */
export async function resumeRestart(connection: HostConnection, options: Abortable = {}): Promise<void> {
  await run(connection, ['resume'], options);
}
