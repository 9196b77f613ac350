/**
 * Reads the data directory of an unresponsive server: when it was last seen running, and whether its Raft log has a format that older
 * Consul versions ignore. Consul 1.15.3 and later writes the time once an hour, and refuses to start if it is too old. Source:
 * https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/general#server_rejoin_age_max
 */

import { posix } from 'node:path';
import type Docker from 'dockerode';
import { z } from 'zod';
import { imageFamily } from '../../../shared/consul/index.js';
import { SERVER_METADATA } from '../../../shared/plan/cluster/rejoin-age.js';
import type { ContainerFacts, ReachableFacts } from '../../../shared/plan/facts.js';
import { orNull } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { jsonAs } from '../../lib/json.js';
import { fileIn } from '../container/file-in.js';
import { isVolumeEmpty } from './volume.js';

/** Size limit in bytes; the file contains one number. */
const LIMIT = 16 * 1024;
/** After this time the result is unknown: a slow host must not delay preflight. */
const TIMEOUT_MS = 10_000;

const metadata = z.object({ last_seen_unix: z.number().int().nonnegative() });

/** Returns the time when a server was last seen, in Unix seconds; undefined if the text is not in Consul's format. */
export function lastSeen(text: string): number | undefined {
  return jsonAs(metadata, text)?.last_seen_unix;
}

/** Returns when a container's server was last seen, in Unix seconds; undefined if unknown. Docker reads files of stopped containers too. */
async function lastSeenIn(docker: Docker, { id, image }: ContainerFacts): Promise<number | undefined> {
  const path = `${imageFamily(image).dataDir}/${SERVER_METADATA}`;
  // Absent for clients, earlier Consul versions, and servers that never ran.
  const file = await fileIn(docker, { id, path, limit: LIMIT, timeoutMs: TIMEOUT_MS }).catch(() => null);
  return file instanceof Buffer ? lastSeen(file.toString('utf8')) : undefined;
}

/** Consul uses the WAL only if there is no BoltDB file: https://github.com/hashicorp/consul/blob/main/agent/consul/server.go */
const [WAL, BOLT] = ['wal', 'raft.db'];

/** Returns whether a container has its Raft log in `raft/wal`; checks only the names, since the log is large. @throws Docker's error */
export async function walIn(
  docker: Docker,
  { id, image }: Pick<ContainerFacts, 'id' | 'image'>,
  timeoutMs = TIMEOUT_MS,
): Promise<boolean> {
  const has = async (name: string): Promise<boolean> => {
    const path = `${imageFamily(image).dataDir}/raft/${name}`;
    const abortSignal = AbortSignal.timeout(timeoutMs);
    return (await orNull(docker.getContainer(id).infoArchive({ path, abortSignal }))) !== null;
  };
  return (await has(WAL)) && !(await has(BOLT));
}

/** Containers and volume that preflight found on a host. */
interface Found {
  readonly containers: readonly ContainerFacts[];
  readonly volume?: NonNullable<ReachableFacts['volume']>;
}

/** Reads a volume without a container, as `destroy --keep-data` leaves it, directly on the host, as root if possible. */
async function leftOn(
  connection: Pick<HostConnection, 'exec'>,
  docker: Docker,
  volume: string,
): Promise<{ readonly seen?: number | undefined; readonly wal: boolean; readonly isEmpty?: boolean }> {
  try {
    const { Mountpoint } = await docker.getVolume(volume).inspect();
    const ask = async (...argv: readonly string[]): Promise<string> => {
      const { code, stdout } = await connection.exec(argv, { root: 'if-possible', timeoutMs: TIMEOUT_MS });
      return code === 0 ? stdout : '';
    };
    const [metadataText, names, isEmpty] = await Promise.all([
      ask('head', '-c', String(LIMIT), posix.join(Mountpoint, SERVER_METADATA)),
      ask('ls', '-A', posix.join(Mountpoint, 'raft')),
      isVolumeEmpty((script, args) => ask('sh', '-c', script, 'sh', ...args), docker, volume),
    ]);
    const logs = names.split('\n');
    return { seen: lastSeen(metadataText), wal: logs.includes(WAL) && !logs.includes(BOLT), isEmpty };
  } catch {
    return { wal: false };
  }
}

/**
 * Returns the containers and volume with the time since their server was last seen, and the type of its Raft log.
 * @param now time of the host's clock, which Consul uses, in milliseconds since 1970
 */
export async function withLastSeen(
  connection: Pick<HostConnection, 'exec'>,
  docker: Docker,
  { containers, volume }: Found,
  now: number,
): Promise<Found> {
  const offFor = (seen: number | undefined): { readonly offForS?: number } =>
    seen === undefined ? {} : { offForS: Math.floor(now / 1000) - seen };
  const log = (wal: boolean): { readonly wal?: true } => (wal ? { wal } : {});
  const alone =
    volume !== undefined &&
    !containers.some(({ mounts }) => mounts.some(({ source }) => source === volume.name));
  const [seen, left] = await Promise.all([
    Promise.all(
      containers.map(async (container) => {
        // If the log is unknown now, the check before a new container starts decides.
        const [last, wal] = await Promise.all([
          lastSeenIn(docker, container),
          walIn(docker, container).catch(() => false),
        ]);
        return { ...container, ...offFor(last), ...log(wal) };
      }),
    ),
    alone ? leftOn(connection, docker, volume.name) : undefined,
  ]);
  return {
    containers: seen,
    ...(volume === undefined
      ? {}
      : {
          volume: {
            ...volume,
            ...offFor(left?.seen),
            ...log(left?.wal === true),
            ...(left?.isEmpty && { hasRaftData: false as const }),
          },
        }),
  };
}
