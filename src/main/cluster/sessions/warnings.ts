/** Early warnings from hosts and agents, and servers that must not run. Checked once by `status`, and periodically by the live view. */

import { API_PORT, isEnterprise } from '../../../shared/consul/index.js';
import { dailyKept, snapshotPaths } from '../../../shared/desired/index.js';
import {
  type LiveProblem,
  mergedMembers,
  type ObservedDatacenter,
  type ObservedMember,
  problem,
} from '../../../shared/live/index.js';
import { oncePerVersion } from '../../../shared/live/version-warnings.js';
import { clockOf, diskOf, type HostVitals } from '../../../shared/plan/checks/vitals.js';
import { hasReturned, WIPE_HINT } from '../../../shared/plan/cluster/returned.js';
import type { GoneServer, ListenerFacts } from '../../../shared/plan/facts.js';
import { statePath } from '../../../shared/plan/host/steps.js';
import { isTooOld, type StoredSnapshot } from '../../../shared/snapshots/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { isLoopback, isUnspecified, sameAddress } from '../../../shared/values/index.js';
import { isOutOfSupport } from '../../../shared/versions/index.js';
import type { AutopilotHealth } from '../../consul/client.js';
import { sections } from '../../host/firewall/sections.js';
import type { HostConnection } from '../../host/types.js';
import { clockOffset, parseDisk, parseListeners } from '../preflight/parse.js';
import { HOST_HEALTH_SCRIPT } from '../preflight/script.js';
import { parseState } from '../state-file.js';
import { DISKS_SCRIPT, type FullDisk, fullDiskProblem, parseFullDisks } from './full-disks.js';

const SCRIPT = `(\n${HOST_HEALTH_SCRIPT})\nshift 3\n${DISKS_SCRIPT}`;

const TIMEOUT_MS = 10_000;
/** Our record has at most 256 KiB. */
const MAX_BYTES = 512 * 1024;

/** Docker's API without TLS. https://docs.docker.com/engine/daemon/remote-access/ */
const DOCKER_PORT = 2375;

/** Health conditions that a host reports about itself. */
export interface HostHealth {
  readonly host: string;
  /** null if its answer cannot be read. */
  readonly vitals: HostVitals | null;
  /** Absent if no disk is full. */
  readonly full?: readonly FullDisk[];
  /** Servers declared lost in a recovery, as recorded on this host. */
  readonly gone: readonly GoneServer[];
  /** The last run of the timer that saves daily snapshots; absent if there was none. */
  readonly snapshot?: { readonly at: string; readonly failed: boolean };
  /** When this host's state file was last changed, if it records the timer. */
  readonly timerSince?: string;
  /** TCP ports that should listen only on loopback but do not; absent if there are none. */
  readonly open?: readonly number[];
}

/** When a snapshot of a datacenter was saved on this computer. */
type SavedAt = Pick<StoredSnapshot, 'datacenter' | 'takenAt'>;

/** Reads a host's health data with one script, as the login user. @throws RaftyardError of the connection */
export async function readHostHealth(
  host: string,
  connection: HostConnection,
  topology: Topology,
  signal?: AbortSignal,
): Promise<HostHealth> {
  const { id, workdir } = topology;
  const { unit, folder } = snapshotPaths(id, workdir);
  const args = [statePath(workdir), unit, folder, workdir, `raftyard-${id.slice(0, 8)}-`];
  const sent = Date.now();
  const { stdout } = await connection.script(SCRIPT, args, {
    timeoutMs: TIMEOUT_MS,
    maxBytes: MAX_BYTES,
    ...(signal === undefined ? {} : { signal }),
  });
  const received = Date.now();
  const all = sections(stdout);
  const offset = clockOffset(all.get('clock')?.[0] ?? '', sent, received);
  const disk = all.get('df')?.[0];
  const state = parseState(all.get('state')?.[0]);
  const saved = Number(all.get('snapshots')?.[0]);
  // Old snapshots remain on hosts that no longer save any.
  const saves = topology.datacenters.some(({ nodes }) =>
    nodes.some((node) => node.host === host && dailyKept(topology, node) !== undefined),
  );
  const own = topology.hosts.find(({ name }) => name === host);
  const hidden = topology.api !== 'exposed' && own !== undefined && own.httpApi === undefined;
  // With `api: containers` the API also listens on Docker's bridge, whose address is not known here.
  const isForContainers = ({ port, address }: ListenerFacts): boolean =>
    topology.api === 'containers' &&
    port === API_PORT &&
    address !== '*' &&
    !isUnspecified(address) &&
    !sameAddress(address, own?.advertise ?? '');
  const outward = parseListeners(all).filter(
    (listener) => listener.protocol === 'tcp' && !isLoopback(listener.address) && !isForContainers(listener),
  );
  const open = [...(hidden ? [API_PORT] : []), DOCKER_PORT].filter((wanted) =>
    outward.some(({ port }) => port === wanted),
  );
  // An agent outside Docker uses none of these directories.
  const full = (own?.unmanaged?.form ?? 'container') === 'container' ? parseFullDisks(all) : [];
  return {
    host,
    ...(full.length === 0 ? {} : { full }),
    ...(open.length === 0 ? {} : { open }),
    vitals:
      offset === null || disk === undefined
        ? null
        : { clockOffsetMs: offset, latencyMs: received - sent, diskFreeBytes: parseDisk(disk) },
    gone: state?.clusterId === id ? (state.gone ?? []) : [],
    ...(saves && state?.clusterId === id && state.snapshots === true ? { timerSince: state.updated } : {}),
    ...(!saves || !(saved > 0)
      ? {}
      : {
          snapshot: {
            at: new Date(saved * 1000).toISOString(),
            failed: (all.get('snapshot') ?? ['success'])[0] !== 'success',
          },
        }),
  };
}

function hostProblems(
  datacenter: string,
  { host, vitals, snapshot, open = [], full = [] }: HostHealth,
): readonly LiveProblem[] {
  const place = { datacenter, host };
  const clock = vitals === null ? undefined : clockOf(vitals);
  const disk = vitals === null || full.some(({ holds }) => holds === 'data') ? undefined : diskOf(vitals);
  return [
    ...full.map((one) => fullDiskProblem(datacenter, host, one)),
    ...(clock?.problem === undefined
      ? []
      : [problem('clock-apart', place, msg`${host}: ${clock.problem}`, clock.hint)]),
    ...(disk?.problem === undefined
      ? []
      : [problem('disk-filling', place, msg`${host}: ${disk.problem}`, disk.hint)]),
    ...open.map((port) =>
      problem(
        'port-open',
        place,
        msg`${host} listens on port ${port} on a non-loopback address`,
        port === API_PORT
          ? msg`The document restricts the Consul API to the loopback address. Other machines can reach this port unless a firewall blocks it.`
          : msg`This is the port of the Docker API without TLS. Anyone who can reach it has root access to the host.`,
      ),
    ),
    ...(snapshot?.failed === true
      ? [
          problem(
            'snapshot-old',
            place,
            msg`${host} could not save its last daily snapshot`,
            msg`Check the journal: journalctl -u 'raftyard-snapshot-*'.`,
          ),
        ]
      : []),
  ];
}

/** Returns the time of the last good snapshot, ISO 8601. */
export const lastSaved = (hostHealth: readonly HostHealth[], saved: readonly SavedAt[]): string | undefined =>
  [
    ...hostHealth.flatMap(({ snapshot }) => (snapshot?.failed === false ? [snapshot.at] : [])),
    ...saved.map(({ takenAt }) => takenAt),
  ]
    .sort()
    .at(-1);

/** Returns a warning for each datacenter whose last good snapshot, on any host or on this computer, is older than its schedule allows. */
function snapshotProblems(
  topology: Topology,
  hostHealth: readonly HostHealth[],
  saved: readonly SavedAt[],
): readonly LiveProblem[] {
  return topology.datacenters.flatMap(({ name, nodes }) => {
    const daily = new Set(
      nodes.flatMap((node) => (dailyKept(topology, node) === undefined ? [] : [node.host])),
    );
    const own = hostHealth.filter(({ host }) => daily.has(host));
    // Unreachable hosts may have newer snapshots than this computer.
    if (own.length === 0) return [];
    const last = lastSaved(
      own,
      saved.filter(({ datacenter }) => datacenter === name),
    );
    // If the last run failed, which is reported separately, earlier snapshots may exist.
    if (last === undefined && own.some(({ snapshot }) => snapshot !== undefined)) return [];
    // Before the first snapshot, measure from the latest change of a timer.
    const since =
      last ??
      own
        .flatMap(({ timerSince = [] }) => timerSince)
        .toSorted()
        .at(-1);
    if (since === undefined || !isTooOld(since, Date.now())) return [];
    return [
      problem(
        'snapshot-old',
        { datacenter: name },
        last === undefined
          ? msg`no snapshot of ${name} has been saved`
          : msg`the last snapshot of ${name} was saved at ${last}`,
        msg`Save one now, and check why scheduled snapshots are not running: systemctl list-timers 'raftyard-snapshot-*'.`,
      ),
    ];
  });
}

/** Returns a warning if autopilot reports the datacenter as unhealthy: a server may run and respond, yet add no failure tolerance. */
export function autopilotProblems(
  datacenter: string,
  health: AutopilotHealth | null,
): readonly LiveProblem[] {
  const unhealthy = (health?.servers ?? []).filter(({ healthy }) => !healthy).map(({ name }) => name);
  // A new leader reports the datacenter as unhealthy until it has checked the servers.
  if (health === null || health.healthy || unhealthy.length === 0) return [];
  return [
    problem(
      'autopilot-unhealthy',
      { datacenter },
      msg`autopilot reports ${datacenter} as unhealthy: ${unhealthy}`,
    ),
  ];
}

/** Returns a warning for each version that runs and receives no fixes. Some Enterprise releases are supported for longer. */
export function versionProblems(
  image: string,
  datacenter: string,
  members: readonly ObservedMember[],
): readonly LiveProblem[] {
  const versions = new Set(members.flatMap(({ status, version }) => (status === 'alive' ? [version] : [])));
  return [...versions]
    .filter((version) => isOutOfSupport(version) === true && !isEnterprise(image, version))
    .map((version) =>
      problem(
        'version-unsupported',
        { datacenter },
        msg`Consul ${version} is no longer supported and receives no fixes`,
      ),
    );
}

/**
 * Returns the problems found on hosts and agents: warnings, and servers that were declared lost but run again with their old data.
 * @param datacenters with the health that autopilot reports; null if it is not known
 * @param saved the snapshots on this computer
 */
export function hostAndAgentProblems(
  topology: Topology,
  hostHealth: readonly HostHealth[],
  datacenters: readonly { readonly seen: ObservedDatacenter; readonly health: AutopilotHealth | null }[],
  saved: readonly SavedAt[],
): readonly LiveProblem[] {
  const gone = new Map(hostHealth.flatMap((one) => one.gone.map((server) => [server.id, server])));
  const datacenterOf = (host: string): string =>
    topology.datacenters.find(({ nodes }) => nodes.some((node) => node.host === host))?.name ?? '';
  return [
    ...datacenters.flatMap(({ seen: { name, servers } }) =>
      servers.flatMap(({ node, id, answering }) => {
        const back = answering === true ? gone.get(id ?? '') : undefined;
        return back === undefined
          ? []
          : [problem('returned', { datacenter: name, node }, hasReturned(back), WIPE_HINT)];
      }),
    ),
    ...datacenters.flatMap(({ seen, health }) => autopilotProblems(seen.name, health)),
    ...oncePerVersion(
      // Members are not queried again from every server, so one server's list can predate an upgrade.
      datacenters.flatMap(({ seen }) =>
        versionProblems(topology.image, seen.name, mergedMembers(seen) ?? []),
      ),
    ),
    ...hostHealth.flatMap((one) => hostProblems(datacenterOf(one.host), one)),
    ...snapshotProblems(topology, hostHealth, saved),
  ];
}
