/** Scheduled snapshots in exports. */

import { FOLDER_MARKS, savesDaily, snapshotPaths } from '../../../desired/snapshot-folder.js';
import type { DesiredNode } from '../../../desired/types.js';
import { raftSnapshot } from '../../../export/setup/cluster-script.js';
import { tokenWord, withSecrets } from '../../../export/setup/secret-reader.js';
import { HAS_SYSTEMD, putFile, putWord } from '../../../export/setup/shell.js';
import type { Omission } from '../../../export/types.js';
import { commandLine, quote } from '../../../shell/quote.js';
import { msg } from '../../../text/message.js';
import type { ExportPart, SetupPart } from '../../contract/export.js';
import { snapshotToken } from '../desired/acl.js';

function timerSetup({ snapshots, clusterId, workdir, node }: DesiredNode): SetupPart {
  if (snapshots === undefined) return {};
  const { unit, token, script, folder } = snapshotPaths(clusterId, workdir);
  return {
    tokens: [snapshotToken(node)],
    join: [
      // No other token on this host may take a snapshot.
      ...(snapshots.token === undefined ? [] : [raftSnapshot(tokenWord(snapshotToken(node)))]),
      '# Daily snapshots',
      `if ${HAS_SYSTEMD}; then`,
      ...(snapshots.token === undefined ? [] : [putWord(token, 0o600, withSecrets(snapshots.token))]),
      ...snapshots.files.map(putFile),
      commandLine(['systemctl', 'enable', '-q', `${unit}.timer`]),
      commandLine(['systemctl', 'restart', `${unit}.timer`]),
      `${commandLine(['grep', '-qsxF', clusterId, `${folder}/${FOLDER_MARKS.owner}`])} || sh ${quote(script)} 3 || fail 'The first snapshot cannot be saved.'`,
      `say ${quote(`Daily snapshots are in ${folder}. They give full access to the cluster.`)}`,
      'else',
      "say 'This host has no systemd, so it saves no daily snapshots.'",
      'fi',
    ],
  };
}

const LEFT_OUT: Omission = {
  what: msg`daily snapshots`,
  readme: [
    'Daily snapshots are not included. Schedule `consul snapshot save` yourself. 导出内容不包含每日快照，请自行定时运行 `consul snapshot save`。',
  ],
};

export const scheduledSnapshotsExport: ExportPart = {
  omissions: (topology, setup) => (!setup && savesDaily(topology) ? [LEFT_OUT] : []),
  setup: (_input, node) => timerSetup(node),
  files: null,
  beforeStart: null,
  afterStart: null,
  ansible: null,
};
