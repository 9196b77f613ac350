/** History of runs and operations. */
import type { Sentences } from './types.js';

export const history: Sentences = [
  ['Enable maintenance mode on {0}', '为 {0} 开启维护模式'],
  ['Disable maintenance mode on {0}', '为 {0} 关闭维护模式'],
  ['Enable maintenance mode for {0} on {1}', '为 {1} 上的 {0} 开启维护模式'],
  ['Disable maintenance mode for {0} on {1}', '为 {1} 上的 {0} 关闭维护模式'],
  ['Restore a snapshot into {0}', '将快照恢复到 {0}'],
  ['Restore the snapshot of {0} into {1}', '将 {0} 的快照恢复到 {1}'],
  ['Start agent {0}', '启动 agent {0}'],
  ['Stop agent {0}', '停止 agent {0}'],
  ['Restart agent {0}', '重启 agent {0}'],
  ['This applies changes to {0}.', '此操作将变更 {0}。'],
  ['This destroys {0}.', '此操作将销毁 {0}。'],
  ['This recovers {0} from the loss of servers.', '此操作将对丢失了 server 的 {0} 执行故障恢复。'],
  ['This upgrades Consul in {0}.', '此操作将升级 {0} 的 Consul。'],
  ['This copies images to the hosts of {0}.', '此操作将把镜像分发到 {0} 的各台主机。'],
  ['This rotates the gossip key of {0}.', '此操作将轮换 {0} 的 gossip 密钥。'],
  ['This resets the ACL tokens of {0}.', '此操作将重置 {0} 的 ACL 令牌。'],
  ['This deletes a snapshot from its host.', '此操作将从主机上删除一个快照。'],
  ['This deletes from the KV store: {0}', '此操作将从 KV 存储中删除：{0}'],
  ['The connection test passed', '连接测试已通过'],
  ['Preparing Docker Engine', '正在准备 Docker Engine'],
  ['the server is the leader', '该 server 已成为 leader'],
  [
    'all {0} servers are voters and agree on the leader',
    '全部 {0} 台 server 都有投票权，且认同同一个 leader',
  ],
  [
    '{0} ({1}, host key {2}) receives the keys of this cluster for the first time',
    '{0}（{1}，主机密钥 {2}）将首次获得该集群的密钥',
  ],
];
