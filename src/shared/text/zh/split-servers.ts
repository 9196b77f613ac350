/** Two sets of servers in one datacenter, data copies and reverted migrations. */
import type { Sentences } from './types.js';

export const splitServers: Sentences = [
  ['the login user on {0} is not root', '{0} 上的登录用户没有 root 权限'],
  ['{0} has no docker command with which to pause {1}', '{0} 上没有 docker 命令，无法暂停 {1}'],
  ['Copy the data directory of {0} from {1} to this computer', '将 {0} 的数据目录从 {1} 复制到本机'],
  ['no snapshot is possible: {0}', '无法保存快照：{0}'],
  ['The server is paused while its host reads the files.', '主机读取文件期间，该 server 会暂停。'],
  ['{0} in the copy differs from the file on the host', '副本中的 {0} 与主机上的文件不一致'],
  [
    'The plan would delete data that only {0} on {1} may have. No snapshot is possible: {2}. Its data directory cannot be copied: {3}',
    '此计划将删除的数据可能只存在于 {1} 上的 {0}。无法保存快照：{2}。也无法复制其数据目录：{3}',
  ],
  [
    'Fix either cause, or keep the data volumes{0}. If you do not need this data, continue without a snapshot{1}.',
    '请排除其中任一原因，或保留数据卷{0}。如果不需要这些数据，可以不保存快照继续{1}。',
  ],
  [
    'The data directory of {0} on {1} is saved in {2}. To turn it into a snapshot that you can restore, run {3} in that folder, on a computer that has Consul and runs no agent.',
    '{1} 上 {0} 的数据目录已保存到 {2}。如需将其转换为可恢复的快照，请在装有 Consul 且未运行 agent 的电脑上，于该文件夹中运行 {3}。',
  ],
  [
    '{0} has two sets of servers with different data. This plan removes {1}, and keeps {2}',
    '{0} 中有两组数据不同的 server。此计划将移除 {1}，保留 {2}',
  ],
  [
    '{0} has two sets of servers with different data: {1}, and {2}',
    '{0} 中有两组数据不同的 server：一组是 {1}，另一组是 {2}',
  ],
  [
    'Compare their age and number of keys first{0}. Their data is not merged. To keep the other set instead, put the servers on its hosts in the document.',
    '请先比较两组的创建时间和键数量{0}。两组数据不会合并。如果要保留另一组，请在文档中将 server 放到该组所在的主机上。',
  ],
  ['The removals on {0} do not affect {1} on {2}', '{0} 上的移除操作不影响 {2} 上的 {1}'],
  ['in the document', '在文档中'],
  ['not in the document', '不在文档中'],
  ['1 key', '1 个键'],
  ['{0} keys', '{0} 个键'],
  ['age unknown', '创建时间未知'],
  ['data since {0}', '数据始于 {0}'],
  ['number of keys unknown: {0}', '键数量未知：{0}'],
  ['{0} ({1}, {2}, {3})', '{0}（{1}，{2}，{3}）'],
  ['{0} has {1} sets of servers with different data: {2}', '{0} 中有 {1} 组数据不同的 server：{2}'],
  [
    'Their data is not merged. Do not apply or destroy until you know which set your applications need, and the document has the servers on the hosts of that set.',
    '各组数据不会合并。请先确定应用需要哪一组，并在文档中将 server 放到该组所在的主机上；在此之前，不要执行变更或销毁集群。',
  ],
  ['Raftyard cannot tell which set your applications need.', 'Raftyard 无法判断应用需要哪一组。'],
  [
    'the running servers of {0} are not those of the document: {1}',
    '{0} 中正在运行的 server 与文档不符：{1}',
  ],
  [
    'Put them back in the document, or review the plan that moves their data to the document’s servers{0}.',
    '请将它们加回文档，或查看将其数据迁移到文档中 server 的计划{0}。',
  ],
  [
    'only servers of the primary datacenter receive the management token',
    '管理令牌只会发送给主数据中心的 server',
  ],
  [
    'Its agent left the cluster for a move that the document takes back. A new container replaces it.',
    '其 agent 已因迁移退出集群，而文档撤回了这次迁移。该容器将由新容器取代。',
  ],
  ['it has a temporary name from an interrupted move', '迁移中断后仍在使用临时名称'],
  [
    'The document may be outdated: use the one that was last applied. To remove that agent anyway, give this host’s node its name in the document.',
    '文档可能已过时，请使用最近一次执行的文档。如果仍要移除该 agent，请在文档中将此主机上的节点改为它的名称。',
  ],
  [
    'The hosts name other agents of this cluster at {0}, which the document does not list: those agents and their data are not removed',
    '主机上的信息显示，此集群在 {0} 还有其他 agent，但文档未列出这些主机：这些 agent 及其数据不会被移除',
  ],
  [
    'The document may be outdated. To destroy the whole cluster, use a document that lists all of its hosts.',
    '文档可能已过时。如需销毁整个集群，请使用列出其全部主机的文档。',
  ],
];
