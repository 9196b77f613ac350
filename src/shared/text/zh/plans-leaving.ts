/** Plans: nodes that leave the cluster, move to another host, or become clients. */
import type { Sentences } from './types.js';

export const planLeaving: Sentences = [
  // issues
  [
    '{0} is moving to another host, but is still a cluster member at {1}, on a host that is unreachable or not in the document',
    '{0} 要换到另一台主机，但集群中仍有位于 {1} 的同名成员，而那台主机无法访问，或不在文档中',
  ],
  [
    '{0} ({1}) is no longer in the document, but is still a cluster member, on a host that is unreachable or not in the document',
    '{0}（{1}）已不在文档中，但仍是集群成员，而它的主机无法访问，或不在文档中',
  ],
  [
    'Keep its host in `hosts` without a node, so that the plan can remove it from the cluster. Or run this on that host: {0}. Then plan again.',
    '请在 `hosts` 中保留它的主机，但不在上面放置节点：计划会让它离开集群。也可以在那台主机上自行执行：{0}。然后重新生成计划。',
  ],
  [
    'The document no longer has a node on {0}: {1} will leave the cluster, and the containers and files there are removed; data volumes are kept',
    '文档中 {0} 上已没有节点：{1} 将离开集群，那里的容器和文件会被删除；数据卷保留',
  ],
  [
    'The document no longer has a node on {0}: {1} will leave the cluster, and the containers, files and data there are removed',
    '文档中 {0} 上已没有节点：{1} 将离开集群，那里的容器、文件和数据会被删除',
  ],
  ['You can keep the data volumes{0}.', '可以选择保留数据卷{0}。'],
  [
    '{0} ({1}) has failed, and its host is unreachable or not in the document: the other servers remove it from the cluster, and its host is not cleaned up',
    '{0}（{1}）已故障，且其主机无法访问或不在文档中：其他 server 会将其移出集群，但不会清理该主机',
  ],
  [
    'Confirm only if that machine is permanently lost or its container has been removed. An agent that starts there again would try to rejoin.',
    '只有在那台机器不会再启动，或其容器已删除时才应同意：如果 agent 在那里再次启动，它会尝试重新加入集群。',
  ],
  [
    '{0} is no longer in the document: its KV store, catalog and configuration are lost with its last server',
    '文档中已没有 {0}：最后一台 server 离开后，其 KV 存储、服务目录和配置都会丢失',
  ],
  [
    '{0} is no longer in the document, and it is the primary datacenter: the others get their ACL tokens from it',
    '{0} 已不在文档中，但它是主数据中心：其他数据中心从它那里获取 ACL 令牌',
  ],
  [
    'Add it back to the document. To retire it, move its data and services to a new cluster.',
    '请将其加回文档。如需停用，请先把数据和服务迁移到新集群。',
  ],
  [
    '{0} would lose quorum: {1} of the {2} remaining servers are alive, and it needs {3}',
    '{0} 会失去法定人数：剩余的 {2} 台 server 中有 {1} 台存活，而至少需要 {3} 台',
  ],
  ['1 server', '1 台 server'],
  ['{0} servers', '{0} 台 server'],
  ['1 failure', '1 个故障'],
  ['{0} failures', '{0} 个故障'],
  [
    'Restore them first, or remove the failed servers from the document instead.',
    '请先恢复它们，或改为从文档中移除已故障的 server。',
  ],
  ['{0} will have {1} and tolerate {2} instead of {3}', '变更后 {0} 有 {1}，可容忍 {2}（原为 {3} 个）'],
  [
    '{0} has no leader, or none of its agents responds: {1} cannot leave the cluster now',
    '{0} 没有 leader，或其 agent 都不响应：{1} 现在无法离开集群',
  ],
  [
    'Restore its servers, then apply again. If they need a server that was removed from the document, add it back.',
    '请先恢复 server，然后重新执行变更。如果还需要已从文档中移除的 server，请将其加回文档。',
  ],
  // steps
  ['Remove {0} ({1}) from the cluster', '将 {0}（{1}）移出集群'],
  ['Remove {0} from the cluster', '将 {0} 移出集群'],
  ['Move {0}: remove its agent on {1} from the cluster', '迁移 {0}：将 {1} 上的 agent 移出集群'],
  [
    'Replace {0}: remove its failed agent ({1}) from the cluster',
    '替换 {0}：将它已故障的 agent（{1}）移出集群',
  ],
  ['failed, but still a member', '已故障，但仍是成员'],
  ['a member, at {0}', '集群成员，位于 {0}'],
  ['neither in the gossip pool nor in Raft', '既不在 gossip 池中，也不在 Raft 中'],
  ['not in the gossip pool', '不在 gossip 池中'],
  [
    'One server at a time, and only while the others keep quorum without it.',
    '每次一台 server，并且只在其余 server 仍能保持法定人数时进行。',
  ],
  ['This frees its name for the new agent.', '之后新的 agent 就可以使用这个名称。'],
  ['Remove {0} from Raft', '将 {0} 移出 Raft'],
  ['a server', '是 server'],
  ['stopped; it rejoins as a client', '已停止；随后作为 client 重新加入'],
  // run
  [
    '{0} cannot leave because the cluster would lose quorum: {1}',
    '{0} 不能离开，否则集群会失去法定人数：{1}',
  ],
  ['no other server is a voter', '没有其他 server 是投票成员'],
  [
    '{0} of the {1} remaining voters are healthy, and quorum needs {2}; unhealthy: {3}',
    '其余 {1} 个投票成员中有 {0} 个健康，而法定人数为 {2}；不健康：{3}',
  ],
  ['cannot list its members', '无法列出成员'],
  ['{0} is {1} in the gossip pool', '{0} 在 gossip 池中的状态是 {1}'],
  ['Raft still lists {0}', 'Raft 中仍有 {0}'],
  ['{0} had failed but is alive again', '{0} 曾经故障，现已恢复'],
  ['{0} has not left the cluster: {1}', '{0} 尚未离开集群：{1}'],
  [
    'Nothing else was removed from it. Check the server logs, then apply again.',
    '未删除该节点的其他内容。请查看 server 日志，然后重新执行变更。',
  ],
];
