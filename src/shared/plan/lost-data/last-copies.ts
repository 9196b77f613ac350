/** Makes the steps that delete a folder of daily snapshots download its last copies first. */

import type { FolderArchive } from '../../probes/snapshot-folder.js';
import { msg } from '../../text/index.js';
import { stepWith, type Written } from '../builder.js';
import type { Facts } from '../facts.js';
import type { FoundServer } from '../server-data.js';
import type { PlanIssue } from '../types.js';

/** Returns whether a server has the data of an archive, or later data of the same cluster. */
const continues = ({ agent, returned }: FoundServer, { index, servers }: FolderArchive): boolean =>
  agent !== undefined && !returned && servers.includes(agent.nodeId ?? '') && (agent.lastIndex ?? 0) >= index;

/** @param surviving the servers whose data stays, or is saved as a snapshot */
export function withLastCopies(written: Written, facts: Facts, surviving: readonly FoundServer[]): Written {
  const issues: PlanIssue[] = [];
  const steps = written.steps.map((step) => {
    const { action, host } = step;
    if (action.kind !== 'snapshot-timer' || action.folder === undefined) return step;
    const found = facts[host];
    const archives = (found?.reachable === true && found.snapshots?.archives) || [];
    const [newest] = archives;
    const hasCopy = newest !== undefined && surviving.some((server) => continues(server, newest));
    const files = archives.filter((one) => one.beforeLoss || !hasCopy).map(({ file }) => file);
    if (files.length > 0)
      issues.push({
        severity: 'note',
        code: 'last-copy',
        host,
        message: msg`These snapshots may be the last copy of their data, and are downloaded and verified first: ${files}`,
        hint: msg`If that fails, ${action.folder} stays on the host.`,
      });
    return stepWith(step, { action: { ...action, download: hasCopy ? 'before-loss' : 'newest' } });
  });
  return { ...written, steps, issues: [...written.issues, ...issues] };
}
