/** Recovery of a cluster that has lost its quorum. */
import type { Sentences } from './types.js';

export const recover: Sentences = [
  [
    'let the remaining servers continue after most servers were lost for good; keeps a copy of their data',
    '多数 server 永久丢失后，让其余 server 继续运行；保留其数据的副本',
  ],
  [
    'servers that are gone for good; on a terminal, Raftyard asks for each. --yes does not cover this',
    '已永久丢失的 server；在终端上 Raftyard 会逐个询问。--yes 不包括此项',
  ],
  // Questions
  [
    '{0} cannot be asked. If they only cannot be reached, wait for them: servers that return together would elect a second leader, and the data would diverge.',
    '无法查询 {0}。如果只是暂时连不上，请等待：它们一起回来时会选出第二个 leader，数据将产生分歧。',
  ],
  ['If {0} is gone for good, type its name:', '如果 {0} 已永久丢失，请输入其名称：'],
  ['Recover the cluster like this?', '按此恢复集群？'],
  [
    'Copies of the data, for you to delete once all is well: {0}',
    '数据副本（确认一切正常后请自行删除）：{0}',
  ],
  [
    'Nothing was deleted. Copies of the data, as far as they were made: {0}',
    '没有删除任何数据。已创建的数据副本：{0}',
  ],
  // What prevents it
  [
    'every datacenter has a leader, or never had one: there is nothing to recover',
    '每个数据中心都有 leader，或从未有过：没有需要恢复的',
  ],
  [
    '{0} was named as gone for good, but its container could start again',
    '{0} 被指定为永久丢失，但其容器仍可能启动',
  ],
  ['Switch it off: run {0} && {1} on its host.', '请将其关闭：在其主机上运行 {0} && {1}。'],
  ['no server of {0} that can be reached has its data', '{0} 中能连接的 server 都没有数据'],
  ['Restore a snapshot into a new cluster.', '请把快照恢复到新集群。'],
  [
    '{0} does not need this: {1} of its {2} servers have their data, and a leader needs {3}',
    '{0} 不需要这样恢复：{2} 个 server 中有 {1} 个数据完好，而选出 leader 需要 {3} 个',
  ],
  [
    'Apply the document to start stopped agents{0}. If a server can no longer start, stop its container and confirm that it is gone{1}.',
    '执行变更可启动已停止的 agent{0}。如果某台 server 已无法启动，请停止其容器并确认它已丢失{1}。',
  ],
  ['no server of {0} answers, so its voters are unknown', '{0} 没有 server 响应，因此不知道其投票者'],
  [
    'Apply the document to start the stopped agents{0}, then try again.',
    '请执行变更以启动已停止的 agent{0}，然后重试。',
  ],
  [
    'Consul {0} of {1} is too old: this needs Consul {2} or later',
    '{1} 的 Consul {0} 太旧：需要 Consul {2} 或更高版本',
  ],
  [
    'Raftyard neither created nor adopted the container of {0}',
    '{0} 的容器既不是由 Raftyard 创建，也未被接管',
  ],
  ['Adopt it first{0}.', '请先接管它{0}。'],
  ['the node ID of {0} cannot be read', '无法读取 {0} 的节点 ID'],
  [
    '{0} cannot be asked, and nobody has said that it is gone for good',
    '无法查询 {0}，而且没有人确认它已永久丢失',
  ],
  [
    'If it is: {0}. If it only cannot be reached, wait for it: servers that return together would elect a second leader.',
    '如果确已丢失：{0}。如果只是暂时连不上，请等待：一起回来的 server 会选出第二个 leader。',
  ],
  // The plan
  [
    '{0} continues with {1}, without {2}. What only those had is lost. If they start again with their old data, they can elect a leader of their own: never start them before they are wiped',
    '{0} 将由 {1} 继续运行，不再包括 {2}。只存在于后者的数据会丢失。如果它们带着旧数据再次启动，可能自行选出 leader：清除数据之前切勿启动它们',
  ],
  ['{0} has the longest Raft log (last index {1})', '{0} 的 Raft 日志最长（最后索引 {1}）'],
  [
    'The node IDs of {0} are unknown: Raftyard cannot warn if they return with their old data',
    '不知道 {0} 的节点 ID：它们带着旧数据回来时，Raftyard 无法发出警告',
  ],
  ['Stop {0}', '停止 {0}'],
  ['running, without a leader', '运行中，没有 leader'],
  [
    'stopped, until all remaining servers have the new list of servers',
    '已停止，直到其余所有 server 都有新的 server 列表',
  ],
  ['Give {0} the new list of servers', '把新的 server 列表交给 {0}'],
  ['its Raft configuration has {0} servers', '其 Raft 配置有 {0} 个 server'],
  [
    '{0}/raft/peers.json lists {1}; {2}/{3} is a copy of the Raft data, which stays',
    '{0}/raft/peers.json 列出 {1}；{2}/{3} 是 Raft 数据的副本，会保留',
  ],
  [
    'Consul reads the list at its next start, and deletes it.',
    'Consul 在下次启动时读取该列表，然后将其删除。',
  ],
  ['stop all servers, and put the copies back in place of raft', '停止所有 server，并用副本替换 raft'],
  ['Check that {0} has its data', '检查 {0} 的数据是否完好'],
  ['the leader’s Raft log reaches index {0}', 'leader 的 Raft 日志达到索引 {0}'],
  // Servers that return
  [
    '{0} was given up for good by the recovery of {1}, and is back with its old data: together with others like it, it can elect a second leader',
    '{0} 在 {1} 的恢复中被视为永久丢失，现在带着旧数据回来了：它与其他同类 server 一起可能选出第二个 leader',
  ],
  ['Its anonymous volumes are deleted with it.', '其匿名卷会一并删除。'],
  ['Its container and its data are deleted.', '其容器和数据会被删除。'],
  [
    'Raftyard did not create {0}: stop it, and delete raft, serf and node-id in its data directory yourself.',
    '{0} 不是由 Raftyard 创建的：请停止它，并自行删除其数据目录中的 raft、serf 和 node-id。',
  ],
  // Steps
  ['{0} has a leader again, at {1}', '{0} 又有了 leader：{1}'],
  ['{0} was started by someone else in the meantime', '{0} 在此期间被他人启动'],
  ['Nothing was changed in its data. Plan again.', '其数据没有改动。请重新计划。'],
  ['cannot prepare the data of {0}: {1}', '无法准备 {0} 的数据：{1}'],
  [
    'Its Raft data is unchanged. Apply the document to start the servers again as they were{0}.',
    '其 Raft 数据未被修改。执行变更即可按原样重新启动 server{0}。',
  ],
  [
    'the leader of {0} has a Raft log up to index {1}, and one server had {2} before',
    '{0} 的 leader 的 Raft 日志只到索引 {1}，而此前某个 server 有 {2}',
  ],
  [
    'The copies of the Raft data are kept beside raft, in the data directory of each server.',
    'Raft 数据的副本保留在各 server 数据目录中 raft 的旁边。',
  ],
];
