/** Recovery of a cluster that has lost its quorum. */
import type { Sentences } from './types.js';

export const recover: Sentences = [
  [
    'Recover from the permanent loss of most servers; keeps a copy of the remaining servers’ data',
    '在多数 server 永久丢失后恢复集群；会保留其余 server 的数据副本',
  ],
  [
    'Servers that are permanently lost; in a terminal, Raftyard prompts for each. --yes does not cover this',
    '已永久丢失的 server；在终端中会逐台询问。--yes 不能代替此项确认',
  ],
  // Questions
  [
    'Cannot reach {0}. If the outage is temporary, wait: servers that return together would elect a second leader, and the data would diverge.',
    '无法访问 {0}。如果只是暂时中断，请等待：这些 server 同时恢复后会选出第二个 leader，导致数据分叉。',
  ],
  ['If {0} is permanently lost, type its name:', '如果 {0} 已永久丢失，请输入其名称：'],
  ['Recover the cluster with this plan?', '按此计划恢复集群？'],
  [
    'Data copies, which you can delete after verifying the cluster: {0}',
    '数据副本（确认一切正常后请自行删除）：{0}',
  ],
  ['Nothing was deleted. Data copies made so far: {0}', '没有删除任何数据。已创建的数据副本：{0}'],
  // Blockers
  [
    'every datacenter has a leader, or never had one: there is nothing to recover',
    '每个数据中心都有 leader，或从未有过：没有需要恢复的',
  ],
  [
    '{0} was declared permanently lost, but its container could start again',
    '{0} 被指定为永久丢失，但其容器仍可能启动',
  ],
  ['Disable it: run {0} && {1} on its host.', '请将其关闭：在其主机上运行 {0} && {1}。'],
  ['no reachable server of {0} has its data', '{0} 中能连接的 server 都没有数据'],
  ['Restore a snapshot into a new cluster.', '请把快照恢复到新集群。'],
  [
    '{0} does not need recovery: {1} of its {2} servers have their data, and electing a leader needs {3}',
    '{0} 无需故障恢复：{2} 台 server 中有 {1} 台数据完好，而选出 leader 需要 {3} 台',
  ],
  [
    'Apply the document to start stopped agents{0}. If a server can no longer start, stop its container and confirm that it is gone{1}.',
    '执行变更可启动已停止的 agent{0}。如果某台 server 已无法启动，请停止其容器并确认它已丢失{1}。',
  ],
  ['no server of {0} responds, so its voters are unknown', '{0} 没有 server 响应，投票成员未知'],
  [
    'Apply the document to start the stopped agents{0}, then try again.',
    '请执行变更以启动已停止的 agent{0}，然后重试。',
  ],
  [
    'Consul {0} on {1} is too old: recovery requires Consul {2} or later',
    '{1} 的 Consul {0} 太旧：需要 Consul {2} 或更高版本',
  ],
  [
    'Raftyard neither created nor adopted the container of {0}',
    '{0} 的容器既不是由 Raftyard 创建，也未被接管',
  ],
  ['Adopt it first{0}.', '请先接管它{0}。'],
  ['the node ID of {0} cannot be read', '无法读取 {0} 的节点 ID'],
  ['{0} is unreachable and has not been declared permanently lost', '无法访问 {0}，且尚未确认其已永久丢失'],
  [
    'If it is lost, use {0}. If the outage is temporary, wait: servers that return together would elect a second leader.',
    '如确已丢失，请使用 {0}。如果只是暂时中断，请等待：这些 server 同时恢复后会选出第二个 leader。',
  ],
  // The plan
  [
    '{0} continues with {1}, without {2}. Data that only the missing servers had is lost. If they start again with their old data, they can elect their own leader: never start them until they are wiped',
    '{0} 将由 {1} 继续运行，不再包括 {2}。只存在于后者的数据会丢失。如果它们带着旧数据再次启动，可能自行选出 leader：清除数据之前切勿启动它们',
  ],
  ['{0} has the longest Raft log (last index {1})', '{0} 的 Raft 日志最长（最后索引 {1}）'],
  [
    'The node IDs of {0} are unknown: Raftyard cannot warn if they return with their old data',
    '{0} 的节点 ID 未知：如果它们带着旧数据重新上线，Raftyard 无法发出警告',
  ],
  ['Stop {0}', '停止 {0}'],
  ['running, without a leader', '运行中，没有 leader'],
  [
    'stopped until all remaining servers have the new peer list',
    '已停止，直到其余所有 server 都有新的 server 列表',
  ],
  ['Write the new peer list on {0}', '在 {0} 上写入新的 server 列表'],
  ['its Raft configuration has {0} servers', '其 Raft 配置有 {0} 台 server'],
  [
    '{0}/raft/peers.json lists {1}; {2}/{3} is kept as a copy of the Raft data',
    '{0}/raft/peers.json 列出 {1}；{2}/{3} 是 Raft 数据的副本，会保留',
  ],
  [
    'Consul reads the list at its next start, and deletes it.',
    'Consul 在下次启动时读取该列表，然后将其删除。',
  ],
  [
    'stop all servers, and replace the raft directories with the copies',
    '停止所有 server，并用副本替换 raft',
  ],
  ['Check that {0} has its data', '检查 {0} 的数据是否完好'],
  ['the leader’s Raft log reaches index {0}', 'leader 的 Raft 日志达到索引 {0}'],
  // Servers that return
  [
    '{0} was declared permanently lost in the recovery of {1}, but is back with its old data: with other such servers, it can elect a second leader',
    '{0} 在 {1} 的故障恢复中被认定为永久丢失，现在又带着旧数据上线：多台这样的 server 可能选出第二个 leader',
  ],
  ['Its anonymous volumes are deleted with it.', '其匿名卷会一并删除。'],
  ['Its container and its data are deleted.', '其容器和数据会被删除。'],
  [
    'Raftyard did not create {0}: stop it, and delete raft, serf and node-id in its data directory yourself.',
    '{0} 不是由 Raftyard 创建的：请停止它，并自行删除其数据目录中的 raft、serf 和 node-id。',
  ],
  // Steps
  ['{0} has a leader again, at {1}', '{0} 已重新选出 leader：{1}'],
  ['{0} was started by someone else in the meantime', '{0} 在此期间被他人启动'],
  ['Its data was not changed. Plan again.', '其数据没有改动。请重新生成计划。'],
  ['cannot prepare the data of {0}: {1}', '无法准备 {0} 的数据：{1}'],
  [
    'Its Raft data is unchanged. Apply the document to start the servers again as they were{0}.',
    '其 Raft 数据未被修改。执行变更即可按原样重新启动 server{0}。',
  ],
  [
    'the leader of {0} has a Raft log up to index {1}, but one server was at {2} before',
    '{0} 的 leader 的 Raft 日志只到索引 {1}，而此前某个 server 有 {2}',
  ],
  [
    'The copies of the Raft data are kept next to the raft directory in each server’s data directory.',
    'Raft 数据的副本保留在各 server 的数据目录中，与 raft 目录同级。',
  ],
];
