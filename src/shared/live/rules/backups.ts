/** Rules on the age of snapshots. */
import { deepEqual } from 'fast-equals';
import { mapReading, unavailable, visibleIn } from '../../reading.js';
import { isTooOld } from '../../snapshots/index.js';
import { msg, offering, suggest } from '../../text/index.js';
import { problem } from '../problems.js';
import type { HostHealth, Survey } from '../survey.js';
import type { LiveProblem } from '../types.js';
import { type Cluster, eachDatacenter, eachHost, rule } from './rule.js';

const WEEK_MS = 7 * 24 * 3600_000;

const lastDaily = (health: HostHealth | undefined): string | undefined =>
  health?.snapshot?.failed === false ? health.snapshot.at : health?.lastSaved;

/** Returns the time of the last good snapshot on these hosts or on this computer, ISO 8601. */
export const lastSaved = ({ hosts, snapshots }: Pick<Survey, 'hosts' | 'snapshots'>): string | undefined =>
  [
    ...hosts.flatMap(({ health }) => lastDaily(visibleIn(health)) ?? []),
    ...(visibleIn(snapshots) ?? []).map(({ takenAt }) => takenAt),
  ]
    .sort()
    .at(-1);

const withBackups = (cluster: Cluster) =>
  eachDatacenter(cluster).map(({ place }) => ({
    place,
    hosts: eachHost(cluster).filter((host) => host.savesDaily && host.place.datacenter === place.datacenter),
    snapshots: mapReading(cluster.evidence.survey.snapshots, (all) =>
      all.filter(({ datacenter }) => datacenter === place.datacenter),
    ),
  }));

const noneSaved = (datacenter: string) => msg`this computer has saved none of ${datacenter}`;

/** Returns whether a note on what was not checked says only that this computer has no snapshot. */
export const isLackOfSnapshots = ({ message, datacenter }: LiveProblem): boolean =>
  deepEqual(structuredClone(message.values.at(-1)), structuredClone(noneSaved(datacenter)));

/** A cluster that Raftyard does not manage may have backups of its own. */
const noneHere = (datacenter: string, automatic: readonly unknown[] = []) =>
  unavailable(
    {
      cause: 'no-access',
      reason:
        automatic.length === 0
          ? noneSaved(datacenter)
          : msg`this computer has no backup of ${datacenter}; snapshots that were saved automatically before a change do not count`,
    },
    0,
  );

/** Returns whether it is proven that no host has a timer or a snapshot, and that this computer has no backup. */
const hasNoBackups = ({ hosts, snapshots }: ReturnType<typeof withBackups>[number]): boolean =>
  snapshots.state === 'complete' &&
  !snapshots.value.some(({ backup }) => backup) &&
  hosts.every(
    ({ health }) => health.state === 'complete' && health.value.lacksTimer && !health.value.snapshot,
  );

/** Returns the problem of timers that have saved nothing for a week. A snapshot on this computer does not excuse them. */
function stoppedTimers({ hosts, place }: ReturnType<typeof withBackups>[number]): LiveProblem | undefined {
  const ages: number[] = [];
  for (const { health } of hosts) {
    if (health.state !== 'complete') return undefined;
    const since = lastDaily(health.value) ?? health.value.timerSince;
    if (since !== undefined && !health.value.lacksTimer)
      ages.push(health.at + health.value.vitals.clockOffsetMs - Date.parse(since));
  }
  if (ages.length === 0 || Math.min(...ages) <= WEEK_MS) return undefined;
  const found = problem(
    'snapshot-old',
    place,
    msg`the hosts of ${place.datacenter} have saved no daily snapshot for more than a week`,
    msg`Apply the document to restore their timers${suggest('apply')}. If the plan has no changes, run systemctl start --all 'raftyard-snapshot-*' on a server’s host, and read journalctl -u 'raftyard-snapshot-*'.`,
  );
  return { ...found, severity: 'error' };
}

export const BACKUP_RULES = [
  rule({
    subject: msg`backups`,
    codes: ['snapshot-old'],
    over: eachHost,
    needs: ({ savesDaily, health }) => (savesDaily ? { health } : undefined),
    check: ({ health }, { host, place }) => [
      health.snapshot?.failed &&
        problem(
          'snapshot-old',
          place,
          msg`${host} could not save its last daily snapshot`,
          msg`Check the journal: journalctl -u 'raftyard-snapshot-*'.`,
        ),
    ],
  }),
  rule({
    subject: msg`backups`,
    codes: ['snapshot-old', 'no-backups'],
    over: withBackups,
    needs: ({ hosts, snapshots, place }, { evidence }) => {
      if (evidence.hasNoDocument && hosts.length === 0) return undefined;
      // Unreachable hosts may have newer snapshots than this computer.
      const timer = hosts.find(({ health }) => health.state === 'complete') ?? hosts[0];
      return {
        snapshots,
        source:
          timer?.health ??
          (evidence.offers.agents || visibleIn(snapshots)?.some(({ backup }) => backup)
            ? snapshots
            : noneHere(place.datacenter, visibleIn(snapshots))),
      };
    },
    acceptsPartial: true,
    check: (_, scope) => {
      const { hosts, snapshots, place } = scope;
      if (hasNoBackups(scope))
        return [
          problem(
            'no-backups',
            place,
            msg`${place.datacenter} has no backups: its hosts save no daily snapshots, and you have saved none on this computer`,
            hosts.length === 0
              ? offering(
                  msg`Set dailySnapshots: 7 in the document, with ACLs also snapshotToken: true, and apply it${suggest('apply')}. Snapshots that were saved automatically before a change do not count.`,
                  'daily-snapshots',
                )
              : msg`Apply the document to install the timers${suggest('apply')}. If the hosts have no systemd, save snapshots from this computer.`,
          ),
        ];
      const stopped = stoppedTimers(scope);
      if (stopped !== undefined) return [stopped];
      const timers = hosts.flatMap(({ health }) => visibleIn(health) ?? []);
      const last = lastSaved(scope);
      // If the last run failed, which is reported separately, earlier snapshots may exist.
      if (last === undefined && timers.some(({ snapshot }) => snapshot !== undefined)) return [];
      // Before the first snapshot, measure from the latest change of a timer.
      const since =
        last ??
        timers
          .flatMap(({ timerSince = [] }) => timerSince)
          .sort()
          .at(-1);
      return [
        since !== undefined &&
          isTooOld(since, snapshots.at) &&
          problem(
            'snapshot-old',
            place,
            last === undefined
              ? msg`no snapshot of ${place.datacenter} has been saved`
              : msg`the last snapshot of ${place.datacenter} was saved at ${last}`,
            hosts.length === 0
              ? msg`Save one now. If a job on this computer should save them, check why it does not.`
              : msg`Save one now, and check why scheduled snapshots are not running: systemctl list-timers 'raftyard-snapshot-*'.`,
          ),
      ];
    },
  }),
];
