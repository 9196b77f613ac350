/** The root-only directory of daily snapshots on a host: archives, and the metadata needed to restore them elsewhere. */
import { BESIDE_SNAPSHOTS, DAILY_SNAPSHOTS, snapshotPaths } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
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

/** Prints name, size and Raft index of each archive, whose beginning has the index, and the files beside them. */
const LIST = `[ -e "$1" ] || exit 0
cd -- "$1" || exit 1
for one in ${DAILY_SNAPSHOTS}; do
  [ -f "$one" ] && [ ! -L "$one" ] || continue
  index=$(gzip -dc < "$one" 2>/dev/null | head -c 4096 | tr -cd '[:print:]' | sed -n 's/.*"Index":\\([0-9]*\\).*/\\1/p')
  echo "archive=$one $(wc -c < "$one") \${index:-0}"
done
[ ! -f ${VERSIONS} ] || tail -n 100 ${VERSIONS} | sed 's/^/version=/'
for one in ${RECORD} ${KIT}; do
  [ ! -f "$one" ] || echo "$one=$(head -c 1048576 "$one" | base64 | tr -d '\\n')"
done
exit 0
`;

/** Sets the directory's modification time to that of its latest archive. Non-root users read the time of the last snapshot from it. */
const KEEP_TIME = `latest=$(ls -1 | grep '^20.*\\.snap$' | tail -n 1)
if [ -n "$latest" ]; then touch -r "$latest" .; else TZ=UTC0 touch -t 197001010000 .; fi
`;

const DELETE = `set -e
cd -- "$1"
rm -f -- "$2"
${KEEP_TIME}`;

/**
 * Writes files to the timer's snapshot directory, unless another user could redirect root's writes. Arguments: the directory, the Consul
 * version, and the timer's script.
 */
const put = (files: Readonly<Record<string, string>>): string => `set -eu
[ -f "$3" ] || exit 0
${CHANGEABLE}open=$(changeable "$1")
[ -z "$open" ] || { echo "other users can change $open" >&2; exit 1; }
umask 077
mkdir -p -- "$1"
cd -- "$1"
put() { printf %s "$2" > ".$1.new"; mv -f -- ".$1.new" "$1"; }
${Object.entries(files)
  .map(([name, content]) => `put ${name} ${quote(content)}`)
  .join('\n')}
last=$(tail -n 1 ${VERSIONS} 2>/dev/null || true)
[ "\${last#* }" = "$2" ] || echo "$(date -u +%Y-%m-%dT%H:%M:%S.000Z) $2" >> ${VERSIONS}
${KEEP_TIME}`;

/** A block is sent as base64, and must arrive within one command's timeout even on a slow connection. */
const BLOCK_BYTES = 4 * 1024 * 1024;
const BLOCK_MS = 10 * 60_000;

/** An archive in the folder of a host. */
export type HostArchive = Pick<StoredSnapshot, 'takenAt' | 'consul' | 'index' | 'size' | 'path'> & {
  readonly file: string;
};

export interface SnapshotFolder {
  readonly archives: readonly HostArchive[];
  /** null if no apply has put it there. */
  readonly record: ClusterRecord | null;
  /** The encrypted recovery kit; null if there is none. */
  readonly kit: string | null;
}

const folderOf = ({ id, workdir }: Topology): string => snapshotPaths(id, workdir).folder;

/** Returns the time of an archive, parsed from its name. */
const timeOf = (file: string): string =>
  file.replace(/^(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d)Z\.snap$/, '$1:$2:$3.000Z');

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
  const text = (name: string): string | null => {
    const [base64] = found.get(name) ?? [];
    return base64 === undefined ? null : Buffer.from(base64, 'base64').toString('utf8');
  };
  const versions = (found.get('version') ?? []).map((line) => line.split(' '));
  const archives = (found.get('archive') ?? []).flatMap((line): HostArchive[] => {
    // Reject implausibly long numbers.
    const [, file = '', size, index] =
      /^(20[\d-]{8}T[\d-]{8}Z\.snap) (\d{1,15}) (\d{1,15})$/.exec(line) ?? [];
    const takenAt = timeOf(file);
    if (Number.isNaN(Date.parse(takenAt))) return [];
    const consul = versions.findLast(([since = '']) => since <= takenAt)?.[1] ?? '';
    return [{ file, takenAt, consul, index: Number(index), size: Number(size), path: `${folder}/${file}` }];
  });
  return { archives, record: parseClusterRecord(text(RECORD)), kit: text(KIT) };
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

/** Deletes an archive. @throws RaftyardError io, sudo-denied, and connection errors */
export async function deleteArchive(
  connection: HostConnection,
  topology: Topology,
  file: string,
): Promise<void> {
  await run(connection, DELETE, [folderOf(topology), file], { root: true });
}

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
  await run(connection, put(files), [folder, consul, script], { root: true });
}
