/** The root-only directory of daily snapshots on a host: archives, and the metadata needed to restore them elsewhere. */

import { ARCHIVE_FUNCTIONS } from '../../../shared/desired/archive-functions.js';
import {
  BEFORE_LOSS,
  BESIDE_SNAPSHOTS,
  FOLDER_CONTENT,
  FOLDER_MARKS,
  snapshotPaths,
  UNFINISHED_FILES,
} from '../../../shared/desired/snapshot-folder.js';
import { RaftyardError } from '../../../shared/errors.js';
import { isArchiveName, timeOfArchive } from '../../../shared/probes/snapshot-folder.js';
import { LIBRARY } from '../../../shared/shell/program.js';
import { quote } from '../../../shared/shell/quote.js';
import type { StoredSnapshot } from '../../../shared/snapshots/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { MAX_SNAPSHOT_BYTES } from '../../consul/snapshot.js';
import { sections } from '../../host/script-sections.js';
import type { ExecOptions, HostConnection } from '../../host/types.js';
import { CHANGEABLE } from '../../probes/changeable-path.js';
import { type ClusterRecord, parseClusterRecord } from '../../store/snapshots/index.js';

const { record: RECORD, kit: KIT, versions: VERSIONS } = BESIDE_SNAPSHOTS;

/** Prints the folder's owner, each archive with its size and Raft index, and the files beside them. */
const LIST = `[ -e "$1" ] || exit 0
cd -- "$1" || exit 1
${ARCHIVE_FUNCTIONS}
echo "owner=$(folder_owner)"
past_archives | tail -n 1 | sed 's/^/newest=/'
for one in $(all_archives); do
  state=$(raft_state "$one")
  index=\${state%% *}
  echo "archive=$one $(($(wc -c < "$one"))) \${index:-0}"
  [ ! -e "$one${BEFORE_LOSS}" ] || echo "before-loss=$one"
done
[ ! -f ${VERSIONS} ] || tail -n 100 ${VERSIONS} | sed 's/^/version=/'
for one in ${RECORD} ${KIT}; do
  [ ! -f "$one" ] || echo "$one=$(head -c 1048576 "$one" | base64 | tr -d '\\n')"
done
exit 0
`;

/** Begins a script that changes a folder. Arguments: the folder, and the ID of the cluster that must own it. */
const IN_OWN_FOLDER = `set -eu
umask 077
[ -e "$1" ] || exit 0
cd -- "$1"
${ARCHIVE_FUNCTIONS}
owner=$(folder_owner)
[ "\${owner:-$2}" = "$2" ] || { echo "it has the snapshots of another cluster" >&2; exit 1; }
`;

const DELETE = `${IN_OWN_FOLDER}rm -f -- "$3" "$3${BEFORE_LOSS}"
keep_time
`;

const SPARE = `${IN_OWN_FOLDER}[ -f "$3" ] || { echo "$3 no longer exists" >&2; exit 1; }
: >> "$3${BEFORE_LOSS}"
keep_time
sync -f . 2>/dev/null || sync
`;

const LEAVE = `${IN_OWN_FOLDER}[ -n "$(all_archives)" ] || exit 0
grep -qsxF "$2" ${FOLDER_MARKS.owner} || echo "$2" > ${FOLDER_MARKS.owner}
: >> ${FOLDER_MARKS.left}
keep_time
`;

/** The folder itself stays if it has other files. */
const REMOVE = `${IN_OWN_FOLDER}rm -f -- ${UNFINISHED_FILES} ${FOLDER_CONTENT.join(' ')}
cd /
rmdir -- "$1" 2>/dev/null || true
`;

/**
 * Writes files to the timer's snapshot directory, unless another user could redirect root's writes. Arguments: the directory, the
 * cluster's ID, the Consul version, and the timer's script.
 */
const put = (files: Readonly<Record<string, string>>): string => `set -eu
[ -f "$4" ] || exit 0
${CHANGEABLE}open=$(changeable "$1")
[ -z "$open" ] || { echo "other users can change $open" >&2; exit 1; }
umask 077
mkdir -p -- "$1"
${IN_OWN_FOLDER}${LIBRARY}
${Object.entries(files)
  .map(([name, content]) => `write_file ${name} printf %s ${quote(content)}`)
  .join('\n')}
last=$(tail -n 1 ${VERSIONS} 2>/dev/null || true)
[ "\${last#* }" = "$3" ] || echo "$(date -u +%Y-%m-%dT%H:%M:%S.000Z) $3" >> ${VERSIONS}
keep_time
`;

/** A block is sent as base64, and must arrive within one command's timeout even on a slow connection. */
const BLOCK_BYTES = 4 * 1024 * 1024;
const BLOCK_MS = 10 * 60_000;

/** An archive in the folder of a host. */
export type HostArchive = Pick<
  StoredSnapshot,
  'takenAt' | 'consul' | 'index' | 'size' | 'path' | 'beforeLoss'
> & {
  readonly file: string;
};

export interface SnapshotFolder {
  /** Oldest first. None if the folder is another cluster's. */
  readonly archives: readonly HostArchive[];
  /** Name of the newest archive that is not dated in the future, by the host's clock. */
  readonly newest: string | undefined;
  /** null if no apply has put it there. */
  readonly record: ClusterRecord | null;
  /** The encrypted recovery kit; null if there is none. */
  readonly kit: string | null;
}

const folderOf = ({ id, workdir }: Topology): string => snapshotPaths(id, workdir).folder;

/** Runs a script in the folder. @throws RaftyardError io, and connection errors */
async function run(
  connection: HostConnection,
  script: string,
  [folder, ...more]: readonly [string, ...string[]],
  options: Pick<ExecOptions, 'root' | 'signal'>,
): Promise<string> {
  const { code, stdout, stderr } = await connection.script(script, [folder, ...more], options);
  if (code === 0) return stdout;
  throw new RaftyardError('io', msg`${folder}: ${stderr.trim() || msg`exit code ${code}`}`, {
    host: connection.host.name,
  });
}

/** Returns the contents of a host's snapshot directory. @throws RaftyardError io if this user cannot read it, and connection errors */
export async function readFolder(
  connection: HostConnection,
  topology: Topology,
  signal?: AbortSignal,
): Promise<SnapshotFolder> {
  const folder = folderOf(topology);
  const options = { root: 'if-possible', signal } as const;
  const found = sections(await run(connection, LIST, [folder], options));
  const [owner = ''] = found.get('owner') ?? [];
  if (owner !== '' && owner !== topology.id)
    return { archives: [], newest: undefined, record: null, kit: null };
  const text = (name: string): string | null => {
    const [base64] = found.get(name) ?? [];
    return base64 === undefined ? null : Buffer.from(base64, 'base64').toString('utf8');
  };
  const versions = (found.get('version') ?? []).map((line) => line.split(' '));
  const archives = (found.get('archive') ?? []).flatMap((line): HostArchive[] => {
    // Reject implausibly long numbers.
    const [, file = '', size, index] =
      /^(20[\d-]{8}T[\d-]{8}Z\.snap) (\d{1,15}) (\d{1,15})$/.exec(line) ?? [];
    if (!isArchiveName(file)) return [];
    const takenAt = timeOfArchive(file);
    const consul = versions.findLast(([since = '']) => since <= takenAt)?.[1] ?? '';
    const archive = {
      file,
      takenAt,
      consul,
      index: Number(index),
      size: Number(size),
      path: `${folder}/${file}`,
    };
    return [found.get('before-loss')?.includes(file) ? { ...archive, beforeLoss: true } : archive];
  });
  return {
    archives,
    newest: found.get('newest')?.[0],
    record: parseClusterRecord(text(RECORD)),
    kit: text(KIT),
  };
}

/**
 * Returns the content of an archive, which the host may cut short: verify it.
 * @throws RaftyardError sudo-denied, cancelled, and connection errors
 */
export async function* archiveContent(
  connection: HostConnection,
  { path, size }: Pick<HostArchive, 'path' | 'size'>,
  signal?: AbortSignal,
): AsyncGenerator<Buffer> {
  const block = `dd if="$1" bs=${BLOCK_BYTES} skip="$2" count=1 2>/dev/null | base64`;
  // Cap the size that the host reports, so that it cannot fill this computer's disk or cause endless requests.
  const end = Math.min(size, MAX_SNAPSHOT_BYTES);
  for (let at = 0; at * BLOCK_BYTES < end; at += 1) {
    const { stdout } = await connection.exec(['sh', '-c', block, 'sh', path, String(at)], {
      root: true,
      timeoutMs: BLOCK_MS,
      maxBytes: 2 * BLOCK_BYTES,
      signal,
    });
    if (stdout === '') return;
    yield Buffer.from(stdout, 'base64');
  }
}

/** Returns a function that runs a script in a cluster's own folder. It throws RaftyardError io, sudo-denied, and connection errors. */
const changing =
  <Names extends readonly string[]>(script: string) =>
  async (connection: HostConnection, topology: Topology, ...names: Names): Promise<void> => {
    await run(connection, script, [folderOf(topology), topology.id, ...names], { root: true });
  };

export const deleteArchive = changing<[file: string]>(DELETE);
/** Marks an archive as the last one from before a loss of data. */
export const spareArchive = changing<[file: string]>(SPARE);
/** Records that the archives stay, although the cluster is removed from the host. */
export const leaveFolder = changing<[]>(LEAVE);
/** Deletes all archives, and the files beside them. */
export const removeFolder = changing<[]>(REMOVE);

/**
 * Writes the restore metadata next to the archives, if the host has a timer. An earlier recovery kit stays if there is no new one.
 * @param consul version that runs now
 * @throws RaftyardError io, sudo-denied, and connection errors
 */
export async function putBeside(
  connection: HostConnection,
  topology: Topology,
  consul: string,
  record: ClusterRecord,
  kit: string | undefined,
): Promise<void> {
  const files = {
    [RECORD]: `${JSON.stringify(record, null, 2)}\n`,
    ...(kit === undefined ? {} : { [KIT]: kit }),
  };
  const { folder, script } = snapshotPaths(topology.id, topology.workdir);
  await run(connection, put(files), [folder, topology.id, consul, script], { root: true });
}
