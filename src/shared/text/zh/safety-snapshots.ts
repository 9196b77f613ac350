/** Snapshots that are saved before data is deleted. */
import type { Sentences } from './types.js';

export const safetySnapshots: Sentences = [
  [
    'Skip the snapshot before upgrading servers or deleting their data',
    '升级 server 或删除其数据之前不保存快照',
  ],
  // Plans
  ['First: {0}.', '首先：{0}。'],
  ['Save a snapshot of the diverged data of {0} on this computer', '将 {0} 已分叉的数据保存为本机快照'],
  ['may contain writes that {0} does not have', '可能含有 {0} 中没有的写入'],
  ['only on the servers', '仅在 server 上'],
  ['saved and verified; if that fails, nothing is changed', '已保存并校验；如果失败，不做任何更改'],
  ['Cannot save a snapshot of {0} first: {1}', '无法先保存 {0} 的快照：{1}'],
  ['Cannot save a snapshot of the diverged data of {0} first: {1}', '无法先保存 {0} 已分叉数据的快照：{1}'],
  ['no server with that data responds', '持有这些数据的 server 均无响应'],
  ['this computer has no management token, or its vault is locked', '本机没有管理令牌，或密钥库尚未解锁'],
  [
    'To save one, unlock the vault with the cluster’s keys{0}.',
    '如需保存快照，请解锁存有集群密钥的密钥库{0}。',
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
    'the server has had no leader since it started, and has not loaded its data',
    '该 server 启动后一直没有 leader，尚未加载数据',
  ],
  [
    'The vault is needed only for the snapshot. You can continue without a snapshot{0}.',
    '只有保存快照才需要密钥库。也可以不保存快照直接继续{0}。',
  ],
  [
    'contains the client’s node ID and the services registered through its API',
    '含有该 client 的节点 ID，以及通过其 API 注册的服务',
  ],
  ['contains the data of a former agent', '含有原先某个 agent 的数据'],
  // Runs
  [
    'Nothing was deleted. Fix this and try again, or continue without a snapshot{0}.',
    '未删除任何数据。请解决此问题后重试，或不保存快照直接继续{0}。',
  ],
  [
    'A snapshot of {0} is saved in {1}. You can restore it at any time{2}.',
    '{0} 的快照已保存到 {1}，可随时恢复{2}。',
  ],
  [
    'A snapshot of {0} is saved in {1}. To get the data back, create {2} again{3}, then restore the snapshot{4}.',
    '{0} 的快照已保存到 {1}。如需找回数据，请重建 {2}{3}，再恢复该快照{4}。',
  ],
  [
    'The diverged data of {0} is saved in {1}. Restoring it would replace the current data of {2}. To read it, apply a separate cluster with a datacenter of that name, and restore it there{3}.',
    '{0} 的分叉数据已保存到 {1}。恢复它会覆盖 {2} 的当前数据。如需查看，请另建一个含同名数据中心的集群，并在其中恢复{3}。',
  ],
  // Hosts that return
  ['Cleans up {0}, the old host of {1}.', '清理 {0}（{1} 原先的主机）。'],
  [
    'Cleans up {0}, the old host of {1}, and deletes the data there: this cannot be undone.',
    '清理 {0}（{1} 原先的主机）并删除其上的数据：此操作无法撤销。',
  ],
  [
    '{0} has moved to {1}: only its leftovers on {2} are removed',
    '{0} 现在位于 {1}：只移除它留在 {2} 上的内容',
  ],
  [
    'Run a recovery to delete its old data{0}. Then apply again.',
    '请执行故障恢复以删除其旧数据{0}，然后重新执行变更。',
  ],
  ['Apply the document to stop it and remove it from {0}{1}.', '请执行变更以停止它，并将其从 {0} 移除{1}。'],
  [
    'the leader was lost right after a membership change, and Raft cannot take a snapshot in that state',
    'server 变更后立即失去了 leader，Raft 在这种状态下无法生成快照',
  ],
];
