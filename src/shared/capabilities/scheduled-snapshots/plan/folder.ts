/** Protects the archives that a host already has. */

import { BEFORE_LOSS, snapshotPaths } from '../../../desired/snapshot-folder.js';
import type { PlanBuilder } from '../../../plan/builder.js';
import { type Draft, nodeWorkOf } from '../../../plan/draft.js';
import { ownFolder } from '../../../plan/lost-data/facts.js';
import type { PlanIssue } from '../../../plan/types.js';
import { commandLine } from '../../../shell/quote.js';
import { msg, offering } from '../../../text/index.js';
import type { OnHost } from '../../contract/plan.js';

/** Returns the conflict of a host whose timer would save into the folder of another cluster. */
export function foreignFolder({ node, facts }: OnHost): PlanIssue | null {
  const { snapshots: found, systemd } = facts;
  if (node.snapshots === undefined || !systemd || found === undefined || found.unread) return null;
  if (ownFolder(node.clusterId, facts) !== undefined) return null;
  const { folder } = snapshotPaths(node.clusterId, node.workdir);
  return {
    severity: 'conflict',
    code: 'foreign-file',
    host: node.host,
    message:
      found.owner === undefined
        ? msg`${folder} has snapshots of an unknown cluster`
        : msg`${folder} has the snapshots of another cluster`,
    hint: offering(
      msg`Move that directory elsewhere, or choose another working directory in the document.`,
      'workdir',
    ),
  };
}

/** Marks the newest archives of a datacenter that starts without data, before any timer can save its empty state. */
export function addSparing(builder: PlanBuilder, draft: Draft): readonly string[] {
  for (const { node, facts } of nodeWorkOf(draft)) {
    const own = draft.emptied.has(node.datacenter) ? ownFolder(node.clusterId, facts) : undefined;
    const newest = own?.archives[0];
    if (newest === undefined || newest.beforeLoss) continue;
    // Servers that restarted by themselves may have saved their empty state already.
    const lost = draft.lost.find(({ datacenter }) => datacenter === node.datacenter);
    if (lost?.loss === 'restarted' && newest.index <= (facts.agent?.lastIndex ?? 0)) continue;
    const { folder } = snapshotPaths(node.clusterId, node.workdir);
    const path = `${folder}/${newest.file}`;
    builder.lane(node).add(
      { kind: 'snapshot-spare', folder, file: newest.file },
      {
        title: msg`Keep the snapshot ${newest.file} on ${node.host}`,
        before: msg`later snapshots would replace it`,
        after: msg`kept as the last snapshot from before the loss`,
        risk: 'none',
        needsRoot: true,
        commands: [commandLine(['touch', `${path}${BEFORE_LOSS}`])],
      },
    );
  }
  return [];
}
