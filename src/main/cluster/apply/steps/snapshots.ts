/** Steps for snapshots of Consul's state: the one before an upgrade, and the hosts' own timers. */
import { BESIDE_SNAPSHOTS, DAILY_SNAPSHOTS } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { saveSnapshot } from '../../operations/snapshot.js';
import { inWords } from '../../sessions/servers.js';
import { type Action, type StepContext, stopIfCancelled } from '../context.js';
import type { StepResult } from '../scheduler.js';
import { must } from './files.js';

/**
 * Saves and verifies a snapshot of a datacenter on this computer. The document kept with it has the image and the ACLs of that moment.
 * @throws RaftyardError with the reason, and how to continue without a snapshot; cancelled
 */
export async function saveRunSnapshot(
  { datacenter, image, acl }: Action<'snapshot'>,
  context: StepContext,
): Promise<StepResult> {
  const { topology, connector, signal, connection, secrets } = context;
  const running = { ...topology, image, secure: { ...topology.secure, acl } };
  try {
    const keys = await secrets?.forSnapshot().catch(() => undefined);
    const saved = await saveSnapshot(
      running,
      { datacenter, keys },
      { connector, signal },
      acl ? secrets : undefined,
    );
    context.output(`${saved.path}\n`);
    return 'done';
  } catch (error) {
    stopIfCancelled(context);
    throw new RaftyardError(
      error instanceof RaftyardError ? error.code : 'internal',
      msg`no snapshot of ${datacenter} could be saved, so no agent was stopped: ${inWords(error)}`,
      {
        host: connection.host.name,
        hint: msg`Solve this, and apply again. To upgrade without a way back, use --no-snapshot.`,
        cause: error,
      },
    );
  }
}

/** Removes what the timer's script has saved, and what Raftyard put beside it; the folder stays if it has other files. */
const REMOVE_ARCHIVES = `cd -- "$1" 2>/dev/null || exit 0
rm -f -- ${DAILY_SNAPSHOTS} .new .*.new ${Object.values(BESIDE_SNAPSHOTS).join(' ')}
cd / && rmdir -- "$1" 2>/dev/null || true`;

/** Starts the timer for daily snapshots as its unit file says, or stops it for good. */
export async function setSnapshotTimer(
  { unit, on, folder, revoke }: Action<'snapshot-timer'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection } = context;
  const timer = `${unit}.timer`;
  if (on) {
    await must(connection, ['systemctl', 'daemon-reload']);
    await must(connection, ['systemctl', 'enable', timer]);
    // A timer that runs already keeps its former time otherwise.
    await must(connection, ['systemctl', 'restart', timer]);
    return 'done';
  }
  // Without its unit file, an interrupted removal has already stopped it.
  const { code } = await connection.exec(['systemctl', 'cat', timer], { root: true });
  if (code === 0) await must(connection, ['systemctl', 'disable', '--now', timer]);
  if (folder !== undefined) await must(connection, ['sh', '-c', REMOVE_ARCHIVES, 'sh', folder]);
  if (revoke === undefined) return 'done';
  // A token that is revoked already is refused, which must not keep a cluster from being destroyed.
  const revoked = await connection.exec(['sh', '-c', revoke], { root: true });
  context.output(revoked.stderr);
  return revoked.code === 0 ? 'done' : 'skipped';
}
