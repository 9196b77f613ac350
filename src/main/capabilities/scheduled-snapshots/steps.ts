/** Starts or removes a host's snapshot timer. */

import { BESIDE_SNAPSHOTS, DAILY_SNAPSHOTS, snapshotPaths } from '../../../shared/desired/snapshot-folder.js';
import type { Step } from '../../../shared/plan/types.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { Action, StepContext } from '../../engine/apply/context.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { runAsRoot } from '../../engine/apply/steps/files.js';
import type { ConnectionOf } from '../../host/with-host.js';

/** Removes the timer's snapshots and their companion files; the directory stays if it has other files. */
const REMOVE_ARCHIVES = `cd -- "$1" 2>/dev/null || exit 0
rm -f -- ${DAILY_SNAPSHOTS} .new .*.new ${Object.values(BESIDE_SNAPSHOTS).join(' ')}
cd / && rmdir -- "$1" 2>/dev/null || true`;

/** Starts the daily snapshot timer from its unit file, or stops and disables it. */
export async function setSnapshotTimer(
  { unit, on, folder, revoke }: Action<'snapshot-timer'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection } = context;
  const timer = `${unit}.timer`;
  if (on) {
    await runAsRoot(connection, ['systemctl', 'daemon-reload']);
    await runAsRoot(connection, ['systemctl', 'enable', timer]);
    // Restart it, or a running timer would keep its old schedule.
    await runAsRoot(connection, ['systemctl', 'restart', timer]);
    return 'done';
  }
  // Without its unit file, an interrupted removal has already stopped it.
  const { code } = await connection.exec(['systemctl', 'cat', timer], { root: true });
  if (code === 0) await runAsRoot(connection, ['systemctl', 'disable', '--now', timer]);
  if (folder !== undefined) await runAsRoot(connection, ['sh', '-c', REMOVE_ARCHIVES, 'sh', folder]);
  if (revoke === undefined) return 'done';
  // An already revoked token is rejected, which must not block destroying the cluster.
  const revoked = await connection.exec(['sh', '-c', revoke], { root: true });
  context.output(revoked.stderr);
  return revoked.code === 0 ? 'done' : 'skipped';
}

/** After the timeout, the unit keeps trying, and `status` reports it if it fails. */
const SAVE_FIRST = `for one in "$1"/${DAILY_SNAPSHOTS}; do [ ! -f "$one" ] || exit 0; done
timeout 10 systemctl start "$2.service"`;

/** Runs the timers that an apply has started, on hosts that have no snapshot yet. Only at its end does Consul have all tokens and services. */
export async function saveFirstSnapshots(
  { id, workdir }: Topology,
  done: readonly Step[],
  connectionOf: ConnectionOf,
): Promise<void> {
  const { folder, unit } = snapshotPaths(id, workdir);
  await Promise.allSettled(
    done
      .filter(({ action }) => action.kind === 'snapshot-timer' && action.on)
      .map(async ({ host }) =>
        runAsRoot(await connectionOf(host), ['sh', '-c', SAVE_FIRST, 'sh', folder, unit]),
      ),
  );
}
