/** Problems that keep applications from using a cluster. */
import type { Sentences } from './types.js';

export const health: Sentences = [
  ["Consul's response to {0} has more than {1} values", 'Consul 对 {0} 的响应包含的值超过 {1} 个'],
  [
    'the health checks of {0} cannot be read, so their state is unknown',
    '无法读取 {0} 的健康检查，因此其状态未知',
  ],
  ['the services of {0} cannot be read', '无法读取 {0} 的服务'],
  [
    '{0} cannot update its services and checks: its node ID is {1}, but the catalog has {2}',
    '{0} 无法更新服务和检查：其节点 ID 是 {1}，而服务目录中记录的是 {2}',
  ],
  [
    'Apply the document to remove the outdated entry from the catalog{0}.',
    '请执行变更，从服务目录中移除过期的条目{0}。',
  ],
  ['whether Consul accepts the ACL tokens: {0}', 'Consul 是否接受各 ACL 令牌：{0}'],
  [
    "ACL tokens, Raft voters, autopilot and encryption settings: this computer does not have the cluster's tokens",
    'ACL 令牌、Raft 投票成员、autopilot 和加密设置：本机没有该集群的令牌',
  ],
  ["cannot confirm that {0} has the cluster's secrets", '无法确认 {0} 持有该集群的密钥'],
  ["Consul rejects this computer's management token", 'Consul 拒绝本机的管理令牌'],
  [
    'Reset the ACL tokens{0}. If someone else has reset them, get their secrets file or restore their recovery kit instead{1}.',
    '请重置 ACL 令牌{0}。如果已有他人重置过，请改为获取对方的机密文件，或导入对方的恢复包{1}。',
  ],
  ['Apply the document to create the missing tokens{0}.', '请执行变更以创建缺少的令牌{0}。'],
  ["Consul rejects Raftyard's token {0}", 'Consul 拒绝 Raftyard 的令牌 {0}'],
  [
    '{0} cannot update its services and checks: Consul rejects its agent token',
    '{0} 无法更新自己的服务和检查：Consul 拒绝它的 agent 令牌',
  ],
  ['the node IDs in the catalog of {0}: {1}', '{0} 服务目录中的节点 ID：{1}'],
  [
    "the CA certificate on {0} expired at {1}: the agents reject each other's TLS connections",
    '{0} 上的 CA 证书已于 {1} 过期：各 agent 会拒绝彼此的 TLS 连接',
  ],
  ['Plan the document to see how to replace the CA{0}.', '请生成计划，查看如何更换 CA{0}。'],
  [
    '{0} serves a certificate that expired at {1}: other agents reject its TLS connections',
    '{0} 正在使用的证书已于 {1} 过期：其他 agent 会拒绝它的 TLS 连接',
  ],
  [
    'the certificate file of {0} expired at {1}: other agents reject it once the agent has loaded it',
    '{0} 的证书文件已于 {1} 过期：agent 加载它之后，会被其他 agent 拒绝',
  ],
  ['Apply the document to install a valid certificate{0}.', '请执行变更以安装有效证书{0}。'],
  [
    'the former server {0} is still running on {1}, outside the cluster: applications that reach it get stale data',
    '原 server {0} 仍在 {1} 上运行，但不在集群中：访问它的应用会读到过时的数据',
  ],
  [
    'Apply the document to remove the former server from this host{0}.',
    '请执行变更，从该主机移除原来的 server{0}。',
  ],
  ['Apply the document{0}, or correct it.', '请执行变更{0}，或更正文档。'],
  [
    '{0} runs in datacenter {1}, but the document has it in {2}',
    '{0} 运行在数据中心 {1}，而文档中它属于 {2}',
  ],
  [
    'A datacenter cannot be renamed. Restore its original name in the document, and apply it{0}.',
    '数据中心不能重命名。请在文档中恢复原名后执行变更{0}。',
  ],
  ['{0} runs as a server, but is a client in the document', '{0} 正以 server 运行，而文档中它是 client'],
  ['{0} runs as a client, but is a server in the document', '{0} 正以 client 运行，而文档中它是 server'],
  [
    '{0} has the address {1} in the cluster, but {2} in the document',
    '集群中 {0} 的地址是 {1}，而文档中是 {2}',
  ],
  ['{0} reports no leader, although {1} is the leader', '{1} 是 leader，但 {0} 报告没有 leader'],
  ['Apply the document to create the container{0}.', '请执行变更以创建容器{0}。'],
  ['not checked:', '未检查:'],
];
