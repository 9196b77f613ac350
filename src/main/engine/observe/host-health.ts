/** Reads a host's clock, disks, usage, listeners and records with one script. */

import { API_PORT } from '../../../shared/consul/index.js';
import { snapshotPaths } from '../../../shared/desired/index.js';
import { statePath } from '../../../shared/desired/paths.js';
import { RaftyardError } from '../../../shared/errors.js';
import { type HostHealth, workSummary } from '../../../shared/live/survey.js';
import type { HostState, ListenerFacts } from '../../../shared/plan/facts.js';
import { hasMovedServers, lastRestore, recordedDatacenter } from '../../../shared/plan/lost-data/record.js';
import type { WorkSummary } from '../../../shared/plan/open-work/rules.js';
import { hasPublicAddress } from '../../../shared/probes/host-addresses.js';
import { type FolderFacts, isFolderOf, timeOfArchive } from '../../../shared/probes/snapshot-folder.js';
import { complete, type Reading, visibleIn } from '../../../shared/reading.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { msg } from '../../../shared/text/index.js';
import { portOf } from '../../../shared/topology/listen.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { addressOf, isLoopback, isUnspecified, sameAddress } from '../../../shared/values/index.js';
import { LINES_FUNCTION, type Sections, sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import { CLOCK_SCRIPT, clockOffset } from '../../probes/clock.js';
import { DISKS_SCRIPT, disksOf, dockerDiskScript, dockerFreeBytes } from '../../probes/disks.js';
import { ADDRESSES_SCRIPT, LISTENERS_SCRIPT, parseAddresses, parseListeners } from '../../probes/network.js';
import { newestArchive, parseSnapshotFolder, snapshotFolderScript } from '../../probes/snapshot-folder.js';
import { parseUsage, usageScript } from '../../probes/usage.js';
import { directoryOf } from '../state/adoption-record.js';
import { type Identity, PRINT_STATE, parseStateFile } from '../state/state-file.js';
import { parseWork, printWork, readWork } from '../state/work-files.js';
import { isInDocker } from './observer.js';

/**
 * Prints the clock, the disks, the state file if the user may read it, the result and time of the last daily snapshot, the listening
 * sockets, the addresses and the usage. Arguments: the state file, the snapshot unit, the snapshot directory, those of {@link DISKS_SCRIPT}, and the directory of the
 * adoption record.
 */
const SCRIPT = `${CLOCK_SCRIPT}${SEARCH_PATH}
${LINES_FUNCTION}state=$1
[ ! -r "$state" ] || ${PRINT_STATE}
${dockerDiskScript()}
result=$(systemctl show -p Result "$2.service" 2>/dev/null | sed -n 's/^Result=//p')
[ "\${result:-success}" = success ] || stat -c 'snapshot-failed=%Z' -- "$3" 2>/dev/null
# Only root can read the folder; the timer's script gives it the time of the newest archive.
[ -r "$3" ] || stat -c 'snapshot-folder=%Y' -- "$3" 2>/dev/null
${snapshotFolderScript('"$3"')}(${LISTENERS_SCRIPT})
${ADDRESSES_SCRIPT}
${usageScript()}shift 3
${DISKS_SCRIPT}[ ! -d "$4" ] || echo adopted=yes
`;

const TIMEOUT_MS = 10_000;
/** Our record has at most 256 KiB. */
const MAX_BYTES = 512 * 1024;

/** Docker's API without TLS. https://docs.docker.com/engine/daemon/remote-access/ */
const DOCKER_PORT = 2375;

interface HealthOptions {
  /** Old snapshots remain on hosts that no longer save any. */
  readonly savesDaily: boolean;
  /** That of an unmanaged agent. */
  readonly dataDir?: Reading<string | undefined> | undefined;
  readonly signal?: AbortSignal;
  /** Runs the script as root if the login user may use sudo. */
  readonly asRoot?: boolean | undefined;
  /** Receives the host's record of the cluster, if it has one. */
  readonly onIdentity?: (identity: Identity) => void;
}

const summaryOf = (record: WorkSummary): WorkSummary => workSummary.parse(record);

/** Reads only the records of unfinished changes, which a hung disk or systemd must not hide. @throws errors of the connection */
export async function readWorkAlone(
  connection: HostConnection,
  { id }: Topology,
  signal: AbortSignal,
): Promise<WorkSummary[]> {
  return (await readWork(connection, id, { timeoutMs: TIMEOUT_MS, signal })).map(summaryOf);
}

/** Returns the times of the last daily snapshot, and of a failure. systemd forgets a failure at a reboot. @param now by the host's clock */
function lastRuns(all: Sections, now: number): Pick<HostHealth, 'snapshot' | 'lastSaved'> {
  const timeIn = (section: string, latest: number): string | undefined => {
    const at = Number(all.get(section)?.[0]) * 1000;
    return at > 0 && at <= latest ? new Date(at).toISOString() : undefined;
  };
  const newest = newestArchive(all);
  const saved = newest === undefined ? timeIn('snapshot-folder', now + TIMEOUT_MS) : timeOfArchive(newest);
  const failed = all.has('snapshot-failed')
    ? (timeIn('snapshot-failed', now) ?? new Date().toISOString())
    : undefined;
  if (failed !== undefined)
    return { snapshot: { at: failed, failed: true }, ...defined({ lastSaved: saved }) };
  return saved === undefined ? {} : { snapshot: { at: saved, failed: false } };
}

/** Returns the folder of daily snapshots, unless it is known to be another cluster's. */
function ownFolderIn(
  all: Sections,
  clusterId: string,
  state: HostState | undefined,
): FolderFacts | undefined {
  const found = parseSnapshotFolder(all);
  const mayBeOwn = found !== undefined && (found.unread || isFolderOf(found, clusterId, state));
  return mayBeOwn ? found : undefined;
}

/** @throws RaftyardError command-failed, and errors of the connection */
export async function readHostHealth(
  connection: HostConnection,
  topology: Topology,
  { savesDaily: saves, dataDir = complete(undefined), signal, asRoot, onIdentity }: HealthOptions,
): Promise<HostHealth> {
  const own = connection.host;
  const { id, workdir } = topology;
  const { unit, folder } = snapshotPaths(id, workdir);
  const args = [
    statePath(workdir),
    unit,
    folder,
    workdir,
    `raftyard-${id.slice(0, 8)}-`,
    visibleIn(dataDir) ?? '',
    directoryOf(id),
  ];
  let sent = Date.now();
  const { stdout } = await connection.script(SCRIPT + printWork(id), args, {
    timeoutMs: TIMEOUT_MS,
    maxBytes: MAX_BYTES,
    signal,
    // The command is sent again after a prompt for the sudo password.
    ...(asRoot && {
      root: 'if-possible',
      onSend: () => {
        sent = Date.now();
      },
    }),
  });
  const received = Date.now();
  const all = sections(stdout);
  const offset = clockOffset(all.get('clock')?.[0] ?? '', sent, received);
  const { state, runs, identity } = parseStateFile(all.get('state')?.[0]);
  if (state?.clusterId === id) onIdentity?.(identity);
  if (offset === null || !all.has('df'))
    throw new RaftyardError('command-failed', msg`the host’s response cannot be read`);
  const isListed = [...(own.listen?.http ?? []), ...(own.listen?.https ?? [])].some(
    (place) => portOf(place) === API_PORT && !isLoopback(addressOf(place)),
  );
  const hidden = topology.api !== 'exposed' && own.httpApi === undefined && !isListed;
  // With `api: containers` the API also listens on Docker's bridge, whose address is not known here.
  const isForContainers = ({ port, address }: ListenerFacts): boolean =>
    topology.api === 'containers' &&
    port === API_PORT &&
    address !== '*' &&
    !isUnspecified(address) &&
    !sameAddress(address, own.advertise);
  const listeners = parseListeners(all);
  const isPublic = hasPublicAddress(own, { addresses: parseAddresses(all), listeners }, topology.hosts);
  const outward = listeners.filter(
    (listener) => listener.protocol === 'tcp' && !isLoopback(listener.address) && !isForContainers(listener),
  );
  const open = [...(hidden ? [API_PORT] : []), DOCKER_PORT].filter((wanted) =>
    outward.some(({ port }) => port === wanted),
  );
  const record = { state, runs, lineage: identity.lineage };
  return {
    open,
    ...(isPublic && { isPublic }),
    ...(all.has('adopted') && { adopted: true }),
    ...(state?.clusterId === id && state.adopting && { adopting: true }),
    ...(all.has('work') && { work: parseWork(all).map(summaryOf) }),
    disks: disksOf(all, isInDocker(own), dataDir),
    vitals: { clockOffsetMs: offset, latencyMs: received - sent, diskFreeBytes: dockerFreeBytes(all) },
    usage: parseUsage(all),
    gone: state?.clusterId === id ? (state.gone ?? []) : [],
    ...(saves &&
      state?.clusterId === id &&
      (state.snapshots === true ? { timerSince: state.updated } : { lacksTimer: true })),
    ...(saves && lastRuns(all, received + offset)),
    ...defined({
      folder: ownFolderIn(all, id, state),
      datacenter: recordedDatacenter(topology, own, record),
      lineage: state?.clusterId === id ? identity.lineage?.id : undefined,
      restoredAt: lastRestore(runs),
      changedAt: runs
        .flatMap(({ end }) => end?.at ?? [])
        .sort()
        .at(-1),
      serversMoved: hasMovedServers(topology, identity.lineage) || undefined,
    }),
  };
}
