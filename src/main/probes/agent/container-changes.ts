/** Copies files that were written into a container, and are therefore not in its image, to another container of that image. */

import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { cleanField } from '../../../shared/clean.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { isWithin } from '../../../shared/topology/runtime.js';
import { orNull } from '../../host/docker/errors.js';
import { tarOf } from '../../host/docker/tar.js';
import type { HostConnection } from '../../host/types.js';
import { mountAt } from '../container/mounts.js';

/** Docker's kind of change for a deleted file. */
const DELETED = 2;
/** Go's `fs.ModeDir`, the highest bit of a mode. */
const DIRECTORY = 2 ** 31;
/** Files up to this size pass through this computer, which also works on a host without the `docker` program. */
const SMALL_BYTES = 1024 * 1024;
const COPY_MS = 120_000;

/** Arguments: source and destination. Prints something if the first command of the pipe fails. */
const COPY_ON_HOST = `${SEARCH_PATH}
{ { docker cp "$1" - </dev/null || echo failed >&3; } | docker cp - "$2" >&2; } 3>&1`;

interface PathStat {
  readonly size: number;
  readonly mode: number;
  readonly mtime: string;
  /** The path that a symbolic link leads to; empty for other files. */
  readonly linkTarget?: string;
}

/** Describes a path in a container, which need not run. @returns null if the path does not exist @throws Docker's errors */
export async function statIn(container: Docker.Container, path: string): Promise<PathStat | null> {
  const response: IncomingMessage | null = await orNull(container.infoArchive({ path }));
  if (response === null) return null;
  const encoded = String(response.resume().headers['x-docker-container-path-stat']);
  return JSON.parse(Buffer.from(encoded, 'base64').toString('utf8')) as PathStat;
}

const isProgram = (path: string): boolean => path.endsWith('bin/consul');

const isSameFile = (one: PathStat, other: PathStat | null): boolean =>
  one.size === other?.size && one.mode === other.mode && one.mtime === other.mtime;

/**
 * Copies the changed Consul program, and the changed files below `paths`.
 * @param info describes `from`
 * @returns why a file could not be copied; undefined if all were
 * @throws Docker's errors, and errors of the connection
 */
export async function copyChanges(
  connection: HostConnection,
  { from, to }: { readonly from: Docker.Container; readonly to: Docker.Container },
  info: Docker.ContainerInspectInfo,
  paths: readonly string[],
): Promise<Message | undefined> {
  // Without changes Docker answers `null`, which dockerode returns as bytes.
  const answer: unknown = await from.changes();
  const changes: readonly { readonly Path: string; readonly Kind: number }[] = Array.isArray(answer)
    ? answer
    : [];
  for (const { Path, Kind } of changes) {
    if (Kind === DELETED || !(isProgram(Path) || paths.some((path) => isWithin(Path, path)))) continue;
    const isMounted = mountAt(info.Mounts, Path) !== undefined;
    if (isMounted || changes.some((other) => other.Path.startsWith(`${Path}/`))) continue;
    const stat = await statIn(from, Path);
    // With CONSUL_ALLOW_PRIVILEGED_PORTS, the official entrypoint runs setcap on the program, and Docker lists that as a change.
    if (stat === null || (isProgram(Path) && isSameFile(stat, await statIn(to, Path)))) continue;
    const path = posix.dirname(Path);
    if (path !== '/') await to.putArchive(await tarOf([], [path.slice(1)]), { path: '/' });
    if (stat.size <= SMALL_BYTES && stat.mode < DIRECTORY) {
      await to.putArchive(await from.getArchive({ path: Path }), { path });
      continue;
    }
    const { code, stdout, stderr } = await connection.script(
      COPY_ON_HOST,
      [`${from.id}:${Path}`, `${to.id}:${path}`],
      { root: 'if-possible', timeoutMs: COPY_MS },
    );
    if (code !== 0 || stdout !== '')
      return msg`${cleanField(Path, 200)} could not be copied for the validation: ${cleanField(stderr.trim(), 400)}`;
  }
  return undefined;
}
