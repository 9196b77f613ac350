/** Records a restore in the history of the cluster. */
import { msg } from '../../../shared/text/index.js';
import { utcText } from '../../../shared/text/locale.js';
import { nodeLocations } from '../../engine/agents/servers.js';
import { OperationRecord } from '../../engine/runner/recorded.js';
import type { restoreSnapshot } from './restore.js';

/** Returns a restore that is recorded on the datacenter's servers once the snapshot is being sent; until then nothing has changed. */
export function recordedRestore(restore: typeof restoreSnapshot): typeof restoreSnapshot {
  return async (topology, planned, context, secrets, options) => {
    const { datacenter, record: saved } = planned;
    const title =
      saved === null
        ? msg`Restore a snapshot into ${datacenter}`
        : msg`Restore the snapshot of ${utcText(saved.takenAt)} into ${datacenter}`;
    const record = new OperationRecord(topology, context, 'restore', title);
    const servers = nodeLocations(topology).filter(
      (one) => one.datacenter === datacenter && one.role === 'server',
    );
    let sent = false;
    let result: 'done' | 'failed' = 'failed';
    try {
      const restored = await restore(topology, planned, context, secrets, {
        ...options,
        onSend: (before) => {
          sent = true;
          record.begin();
          options.onSend?.(before);
        },
      });
      result = 'done';
      return restored;
    } finally {
      if (sent)
        await record.endOn(
          result,
          servers.map(({ host }) => host),
        );
    }
  };
}
