/** State and actions of nodes. */
import type { Sentences } from '../types.js';

export const nodes: Sentences = [
  ['Transfer leadership', '转移 leader'],
  ['Transfer leadership from {0}', '转移 {0} 的 leader 角色'],
  ['Logs of {0}', '{0} 的日志'],
  ['{0} is now the leader.', '{0} 已成为 leader。'],
  ['{0} is not the leader', '{0} 不是 leader'],
  ['{0} is still the leader', '{0} 仍是 leader'],
  ['Check that the other servers are healthy, then try again.', '请确认其他 server 健康后重试。'],
  [
    'Consul selects another voter as the leader. No agent stops, but writes can pause briefly.',
    'Consul 会选择另一个投票成员作为 leader。不会停止任何 agent，但写入可能短暂停顿。',
  ],
  [
    'The number of voters is unknown. Writes stop if the remaining servers have no quorum.',
    '投票成员数量未知。如果其余 server 达不到法定人数，写入将停止。',
  ],
  ['recommended', '推荐'],
  ['has a known issue: {0}', '存在已知问题：{0}'],
  ['This cluster runs Consul {0}.', '集群当前运行 Consul {0}。'],
  [
    'Raftyard lists no newer version. To use one, change the image in the cluster settings.',
    'Raftyard 的列表中没有更新的版本。如需使用其他版本，请在集群设置中修改镜像。',
  ],
  ['Target version', '目标版本'],
  ['Fix the errors in the document first.', '请先修正文档中的错误。'],
  [
    'Nothing changes until you review the upgrade path and start it.',
    '确认升级路径并开始升级之前，不会有任何变更。',
  ],
  ['Show upgrade path', '查看升级路径'],
  ['The recommended version is {0}.', '推荐版本为 {0}。'],
  ['Query the registry for more versions', '向镜像仓库查询更多版本'],
  ['The list now shows the versions at {0}.', '列表现已显示 {0} 中的版本。'],
  ['starting…', '正在启动…'],
  ['stopping…', '正在停止…'],
  ['restarting…', '正在重启…'],
  ['transferring leadership…', '正在转移 leader…'],
  ['leader · {0}', 'leader · {0}'],
  ['alive, leader', '存活，leader'],
  ['last known state: {0}', '最后已知状态：{0}'],
  ['{0}, unassigned', '{0}，未分配'],
  [
    'IP address or DNS name for SSH. You can also enter user@host:port.',
    'SSH 使用的 IP 地址或域名，也可以输入 user@host:port。',
  ],
  ['{0} check failed: {1}', '{0}检查未通过：{1}'],
  ['unknown version', '版本未知'],
  ['Back up and restore snapshots', '备份与恢复快照'],
  ['Bootstrap{#section}', '引导'],
  ['Details', '详情'],
];
