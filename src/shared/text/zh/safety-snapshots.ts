/** Snapshots that are saved before data is deleted. */
import type { Sentences } from './types.js';

export const safetySnapshots: Sentences = [
  [
    'save no snapshot before servers are upgraded or their data is deleted',
    '升级 server 或删除其数据之前不保存快照',
  ],
  // Plans
  ['First: {0}.', '首先：{0}。'],
  ['Save a snapshot of the diverged data of {0} on this computer', '将 {0} 已分叉的数据保存为本机快照'],
  ['may contain writes that {0} does not have', '可能含有 {0} 中没有的写入'],
  ['only on the servers', '仅在 server 上'],
  ['saved and verified; if that fails, nothing is changed', '已保存并校验；如果失败，不做任何更改'],
  ['No snapshot of {0} can be saved first: {1}', '无法先保存 {0} 的快照：{1}'],
  ['No snapshot of the diverged data of {0} can be saved first: {1}', '无法先保存 {0} 已分叉数据的快照：{1}'],
  ['no server with that data answers', '持有这些数据的 server 均无响应'],
  ['this computer has no management token, or its vault is locked', '本机没有管理令牌，或密钥库尚未解锁'],
  [
    'To save one, unlock the vault with the cluster’s keys: --vault, --vault-passphrase-file.',
    '要保存快照，请解锁存有集群密钥的密钥库：--vault、--vault-passphrase-file。',
  ],
  ['Consul does not accept the management token', 'Consul 不接受管理令牌'],
  ['this version of Consul has no snapshots', '此版本的 Consul 不支持快照'],
  ['it cannot be requested through a server of the primary datacenter', '无法通过主数据中心的 server 获取'],
  ['the SSH server does not allow TCP forwarding', 'SSH 服务不允许 TCP 转发'],
  [
    'To save one, run consul snapshot save on a server’s host first.',
    '要保存快照，请先在某个 server 的主机上运行 consul snapshot save。',
  ],
  [
    'the server has had no leader since its start, and has not loaded its data',
    '该 server 启动后一直没有 leader，尚未加载数据',
  ],
  [
    'The vault is needed only for the snapshot. To go on without one, use --no-snapshot.',
    '只有保存快照才需要密钥库。如不保存快照，请使用 --no-snapshot。',
  ],
  [
    'contains the client’s node ID and the services registered through its API',
    '含有该 client 的节点 ID，以及通过其 API 注册的服务',
  ],
  ['contains the data of a former agent', '含有原先某个 agent 的数据'],
  // Runs
  [
    'Nothing was deleted. Fix this and run the command again, or use --no-snapshot to go on without a snapshot.',
    '没有删除任何内容。请解决此问题后重新运行命令，或使用 --no-snapshot 跳过快照。',
  ],
  [
    'A snapshot of {0} is saved in {1}. To restore it, run: raftyard snapshot restore FILE {2}',
    '{0} 的快照已保存在 {1}。要恢复它，请运行：raftyard snapshot restore FILE {2}',
  ],
  [
    'A snapshot of {0} is saved in {1}. To restore it, create {2} again with raftyard apply FILE, then run: raftyard snapshot restore FILE {3}',
    '{0} 的快照已保存在 {1}。要恢复它，请先用 raftyard apply FILE 重新创建 {2}，然后运行：raftyard snapshot restore FILE {3}',
  ],
  [
    'The diverged data of {0} is saved in {1}. Restoring it would replace the current data of {2}: to read it, apply a separate cluster with a datacenter of that name, and run: raftyard snapshot restore OTHER-FILE {3}',
    '{0} 已分叉的数据保存在 {1}。恢复它会覆盖 {2} 的现有数据：如需查看，请另建一个含同名数据中心的集群，然后运行：raftyard snapshot restore OTHER-FILE {3}',
  ],
  // Hosts that return
  ['Clears {0}, the old host of {1}.', '清理 {0}（{1} 原先的主机）。'],
  [
    'Clears {0}, the old host of {1}, and deletes the data there: this cannot be undone.',
    '清理 {0}（{1} 原先的主机）并删除其上的数据：此操作无法撤销。',
  ],
  [
    '{0} now belongs on {1}: only what it left on {2} is removed',
    '{0} 现在位于 {1}：只移除它留在 {2} 上的内容',
  ],
  [
    'raftyard recover deletes its old data. Then apply again.',
    'raftyard recover 会删除它的旧数据，之后请再次应用。',
  ],
  ['raftyard apply stops it and removes it from {0}.', 'raftyard apply 会停止它，并将它从 {0} 上移除。'],
  [
    'the leader was lost directly after a change of servers, and Raft takes no snapshot in that state',
    'server 变更后立即失去了 leader，Raft 在这种状态下无法生成快照',
  ],
];
