/** Plans: nodes that leave the cluster, move to another host, or become clients. */
import type { Sentences } from './types.js';

export const planLeaving: Sentences = [
  // issues
  [
    '{0} is to run on another host, and the cluster still has it as a member at {1}, on a host that cannot be reached or is not in the document',
    '{0} 要换到另一台主机，但集群中仍有位于 {1} 的同名成员，而那台主机无法访问，或不在文档中',
  ],
  [
    '{0} ({1}) is no longer in the document, and the cluster still has it as a member, on a host that cannot be reached or is not in the document',
    '{0}（{1}）已不在文档中，但仍是集群成员，而它的主机无法访问，或不在文档中',
  ],
  [
    'Keep its host in `hosts`, without a node: the plan then makes it leave. Or make it leave there yourself: {0}. Then plan again.',
    '请在 `hosts` 中保留它的主机，但不在上面放置节点：计划会让它离开集群。也可以在那台主机上自行执行：{0}。然后重新生成计划。',
  ],
  [
    'The document has no node on {0} any more: {1} will leave the cluster, and containers and files there are removed; data volumes stay',
    '文档中 {0} 上已没有节点：{1} 将离开集群，那里的容器和文件会被删除；数据卷保留',
  ],
  [
    'The document has no node on {0} any more: {1} will leave the cluster, and containers, files and data there are removed',
    '文档中 {0} 上已没有节点：{1} 将离开集群，那里的容器、文件和数据会被删除',
  ],
  ['You can keep the data volumes{0}.', '可以选择保留数据卷{0}。'],
  [
    '{0} ({1}) is dead, and its host cannot be reached or is not in the document: the other servers remove it, and what is on that host stays there',
    '{0}（{1}）已失效，而它的主机无法访问，或不在文档中：其他 server 会将它移出集群，那台主机上的内容保持不变',
  ],
  [
    'Agree only if that machine is gone for good, or its container is removed: an agent that starts there again would try to join.',
    '只有在那台机器不会再启动，或其容器已删除时才应同意：如果 agent 在那里再次启动，它会尝试重新加入集群。',
  ],
  [
    'The document no longer has {0}: with its last server, its KV store, catalog and configuration are gone',
    '文档中已没有 {0}：最后一个 server 离开后，它的 KV 存储、目录和配置都会丢失',
  ],
  [
    '{0} is no longer in the document, and it is the primary datacenter: the others get their ACL tokens from it',
    '{0} 已不在文档中，但它是主数据中心：其他数据中心从它那里获取 ACL 令牌',
  ],
  [
    'Put it back into the document. To give it up, move data and services to a new cluster.',
    '请把它放回文档。如要停用它，请将数据和服务迁移到新的集群。',
  ],
  [
    '{0} would lose its quorum: {1} of the {2} servers that stay are alive, and it needs {3}',
    '{0} 会失去 quorum：保留的 {2} 个 server 中有 {1} 个存活，而至少需要 {3} 个',
  ],
  ['1 server', '1 个 server'],
  ['{0} servers', '{0} 个 server'],
  ['1 failure', '1 个故障'],
  ['{0} failures', '{0} 个故障'],
  [
    'Restore them first, or take the dead ones out of the document instead.',
    '请先恢复它们，或改为从文档中移除已失效的 server。',
  ],
  ['{0} has {1} after this, and tolerates {2} instead of {3}', '此后 {0} 有 {1}，能容忍 {2}，此前为 {3} 个'],
  [
    '{0} has no leader, or none of its agents answers: {1} cannot leave the cluster now',
    '{0} 没有 leader，或其 agent 都不应答：{1} 现在无法离开集群',
  ],
  [
    'Bring its servers back, and apply again. If they need a server that was taken out of the document, put it back.',
    '请先恢复它的 server，然后再次应用。如果它们还需要已从文档中移除的 server，请把它放回文档。',
  ],
  // steps
  ['Remove {0} ({1}) from the cluster', '将 {0}（{1}）移出集群'],
  ['Let {0} leave the cluster', '让 {0} 离开集群'],
  ['Move {0}: let its agent on {1} leave', '移动 {0}：让它在 {1} 上的 agent 离开集群'],
  [
    'Replace {0}: remove its dead agent ({1}) from the cluster',
    '替换 {0}：将它已失效的 agent（{1}）移出集群',
  ],
  ['dead, and still a member', '已失效，但仍是成员'],
  ['a member, at {0}', '集群成员，位于 {0}'],
  ['neither in the gossip pool nor in Raft', '既不在 gossip 池中，也不在 Raft 中'],
  ['not in the gossip pool', '不在 gossip 池中'],
  [
    'One server at a time, and only while the others hold quorum without it.',
    '每次一个 server，并且只在其余 server 仍能保持 quorum 时进行。',
  ],
  ['Its name is free for the new agent then.', '之后新的 agent 就可以使用这个名称。'],
  ['Take {0} out of Raft', '将 {0} 移出 Raft'],
  ['a server', '是 server'],
  ['stopped; it joins again as a client', '已停止；随后作为 client 重新加入'],
  // run
  [
    '{0} does not leave, because the cluster would lose its quorum: {1}',
    '{0} 不会离开，因为集群会失去 quorum：{1}',
  ],
  ['no other server is a voter', '没有其他 server 是投票者'],
  [
    '{0} of the {1} remaining voters are healthy, and quorum needs {2}; not healthy: {3}',
    '其余 {1} 个投票者中有 {0} 个健康，而 quorum 需要 {2} 个；不健康：{3}',
  ],
  ['it does not list its members', '它没有列出成员'],
  ['{0} is {1} in the gossip pool', '{0} 在 gossip 池中的状态是 {1}'],
  ['Raft still lists {0}', 'Raft 中仍有 {0}'],
  ['{0} was dead, and is alive again', '{0} 曾经失效，现在又恢复了'],
  ['{0} has not left the cluster: {1}', '{0} 尚未离开集群：{1}'],
  [
    'Nothing else was taken from it. Check the servers’ logs, and apply again.',
    '没有再对它做其他改动。请查看各 server 的日志，然后再次应用。',
  ],
];
