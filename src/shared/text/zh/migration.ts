/** Servers that move to other hosts, and nodes that are renamed. */
import type { Sentences } from './types.js';

export const migration: Sentences = [
  [
    'The new servers of {0} would start without its data: the old servers on {1} have no leader or do not respond',
    '{0} 的新 server 将无法获得数据：{1} 上的旧 server 没有 leader 或没有响应',
  ],
  [
    'The new servers of {0} cannot replicate its data: its leader is on a host that is unreachable or not in the document',
    '{0} 的新 server 无法接管数据：leader 所在的主机无法连接或不在文档中',
  ],
  [
    'Keep the hosts of the old servers in `hosts`, without a node, until the migration is done.',
    '迁移完成前，请在 `hosts` 中保留旧 server 的主机，但不要为其分配节点。',
  ],
  ['the image', '镜像'],
  ['the security settings', '安全设置'],
  [
    '{0} would be the only server of {1}, and would have to leave before its replacement can join',
    '{0} 将是 {1} 唯一的 server，而它必须先退出，接替它的 server 才能加入',
  ],
  [
    'Node names must be unique in gossip. Give the server a temporary name on its new host and apply. The data moves with it.',
    'gossip 不允许节点重名。请在新主机上为该 server 使用一个临时名称后执行，数据会随之迁移。',
  ],
  [
    'A host runs one agent. Rename the server and move it to another host together, or add a second server first.',
    '每台主机只能运行一个 agent。请在改名的同时更换主机，或先添加第二台 server。',
  ],
  [
    'The document replaces all servers of {0} and also changes {1}',
    '文档替换了 {0} 的全部 server，同时还修改了{1}',
  ],
  ['Apply the two changes separately.', '请分两次执行这两项变更。'],
  [
    'The document has {0} in {1}, but the data on the hosts belongs to {2}: Consul cannot rename a datacenter or move a server to another one',
    '文档中 {0} 属于 {1}，但主机上的数据属于 {2}：Consul 不支持重命名数据中心，也不能把 server 移到其他数据中心',
  ],
  [
    'Use {0} again. To move a server, remove it, apply, and add it to the other datacenter.',
    '请改回 {0}。如需移动 server，请先删除并执行，再把它添加到另一个数据中心。',
  ],
  [
    'The server rejoins under its new name and replicates the data from the others.',
    '该 server 将以新名称重新加入，并从其他 server 同步数据。',
  ],
  [
    'Services that applications registered through this agent must be registered again.',
    '应用通过此 agent 注册的服务需要重新注册。',
  ],
  ['server addresses', 'server 地址'],
  [
    'This host has the container {0} of {1}, but the document assigns it {2}',
    '此主机上有 {1} 的容器 {0}，但文档为它分配的是 {2}',
  ],
  [
    'If the host is a clone, remove the cloned agent: {0}. A node can be renamed while its datacenter has a leader. To assign its host to another node, move or remove it first.',
    '如果此主机是克隆出来的，请删除复制来的 agent：{0}。数据中心有 leader 时才能重命名节点；如需把主机交给其他节点，请先移动或删除原节点。',
  ],
  [
    'the remaining servers are not in its Raft cluster and do not have its data',
    '其余 server 不在其 Raft 集群中，没有相应的数据',
  ],
  ['Temporarily rename {0} to {1}', '将 {0} 临时改名为 {1}'],
  ['Rename {0} to {1} and keep its data', '将 {0} 改名为 {1}，并保留数据'],
  ['the only server of {0}', '{0} 唯一的 server'],
  ['the name {0} is free for the new server', '新 server 可以使用名称 {0}'],
  ['the leader of {0} under its new name', '以新名称担任 {0} 的 leader'],
  [
    '{0} has no leader for a few seconds while the server restarts.',
    'server 重启期间，{0} 会有几秒钟没有 leader。',
  ],
  ['Stop {0} and copy its data to {1}', '停止 {0} 并将其数据复制到 {1}'],
  ['the data is in {0}', '数据在 {0} 中'],
  ['both volumes have the data', '两个数据卷中都有数据'],
  ['{0} has no leader until the new container runs.', '新容器运行之前，{0} 没有 leader。'],
  ['the catalog still has {0}', '服务目录中仍有 {0}'],
  ['Check its log, and apply again.', '请查看其日志，然后重新执行。'],
  ['{0} did not become leader as {1}: {2}', '{0} 未能以名称 {1} 成为 leader：{2}'],
  ['Its data is unchanged. Check its log, and apply again.', '其数据未改动。请查看其日志，然后重新执行。'],
  ['cannot copy the data of {0}: {1}', '无法复制 {0} 的数据：{1}'],
  ['The server is running again, and its data is unchanged.', 'server 已恢复运行，数据未改动。'],
  [
    'The document no longer has a node on {0}: its containers and files are removed; data volumes are kept',
    '文档中 {0} 上已没有节点：那里的容器和文件会被删除；数据卷保留',
  ],
  [
    'The document no longer has a node on {0}: its containers, files and data are removed',
    '文档中 {0} 上已没有节点：那里的容器、文件和数据会被删除',
  ],
];
