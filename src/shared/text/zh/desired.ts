/** Versions of Consul, the desired state of hosts, and exports. */
import type { Sentences } from './types.js';

export const desired: Sentences = [
  // Patches to avoid
  [
    'its agents remove their own services from the catalog once servers run 1.11 or later',
    'server 升级到 1.11 或更高版本后，此版本的 agent 会从服务目录中移除自己的服务',
  ],
  ['Consul’s release notes recommend skipping it', 'Consul 的版本说明建议跳过它'],
  [
    'a server cannot read data from an older version that contains mesh proxies',
    '若旧版本的数据中有网格代理，server 将无法读取',
  ],
  [
    'with auto-encrypt, it requires TLS from Envoy proxies that do not use it',
    '启用 auto-encrypt 时，它会要求没有使用 TLS 的 Envoy 代理使用 TLS',
  ],
  [
    'Nomad cannot detect its version and places no jobs there',
    'Nomad 无法识别其版本，不会在那里部署任何任务',
  ],
  [
    'consul connect envoy requires TLS where gRPC does not use it',
    'consul connect envoy 会在没有使用 TLS 的 gRPC 上要求 TLS',
  ],
  ['mesh services lose their certificates after 72 hours', '网格中的服务会在 72 小时后失去证书'],
  [
    'after a snapshot is restored, Envoy proxies get wrong addresses',
    '恢复快照后，Envoy 代理会得到错误的地址',
  ],
  ['terminating gateways fail', '终止网关（terminating gateway）会失败'],
  ['DNS returns wrong answers for SRV records and tags', 'DNS 对 SRV 记录和标签给出错误的结果'],
  [
    'HTTP responses are cut off after 30 seconds, including blocking queries',
    'HTTP 响应会在 30 秒后被切断，阻塞查询也不例外',
  ],
  [
    'an open issue reports connections that end with i/o deadline errors',
    '有尚未解决的问题报告：连接因 i/o deadline 错误而中断',
  ],
  // Upgrades
  [
    'Consul does not support downgrades: {0} may not be able to read the Raft data that {1} wrote',
    'Consul 不支持降级：{0} 可能无法读取 {1} 写入的 Raft 数据',
  ],
  [
    'Consul {0} stores its Raft data in a format that later versions do not read; export the data and create a new cluster',
    'Consul {0} 的 Raft 数据格式无法被后续版本读取；请导出数据并新建集群',
  ],
  ['there is no known upgrade path from Consul {0} to {1}', '没有从 Consul {0} 到 {1} 的已知升级路径'],
  [
    'Consul Enterprise supports upgrades to 2.0 from {0} and later; upgrade through {1}',
    'Consul Enterprise 从 {0} 起才能升级到 2.0；请依次经过 {1}',
  ],
  [
    'Consul documents no upgrade path from {0} to {1}; export the data and create a new cluster, or upgrade to 0.8.5 first',
    'Consul 的文档没有从 {0} 到 {1} 的升级路径；请导出数据并新建集群，或先升级到 0.8.5',
  ],
  [
    'Consul supports upgrading at most two releases at a time; upgrade through the intermediate releases, two at a time',
    'Consul 一次最多跨两个版本升级；请逐步经过中间的版本，每次两个',
  ],
  [
    'Consul supports upgrading at most two releases at a time; upgrade through {0}',
    'Consul 一次最多跨两个版本升级；请依次升级到 {0}',
  ],
  ['{0}, then {1}', '{0}，再到 {1}'],
  // Desired state
  [
    'node {0} is on the host {1}, which is not listed under hosts',
    '节点 {0} 位于主机 {1}，但 hosts 列表中没有它',
  ],
  ['{0} and {1} are both on the host {2}', '{0} 和 {1} 都在主机 {2} 上'],
  ['Docker cannot mount "{0}": the path contains a colon', 'Docker 无法挂载“{0}”：路径中含有冒号'],
  ['"{0}" is not an image reference', '“{0}”不是镜像引用'],
  ["the cluster's secret {0} is not available", '缺少此集群的密钥 {0}'],
  [
    'Unlock the store that holds it, or restore it from its recovery kit.',
    '请解锁保存它的密钥存储，或从恢复包恢复。',
  ],
  // Files of the Docker Engine
  ['it is not valid JSON', '不是有效的 JSON'],
  ['it is not valid JSON (line {0})', '不是有效的 JSON（第 {0} 行）'],
  ['it does not contain a JSON object', '其中不是 JSON 对象'],
  [
    'its DOCKER_OPTS contains quotes or other special shell characters',
    '其中的 DOCKER_OPTS 含有引号或 shell 的其他特殊字符',
  ],
  ['its dns or dns-search is not a list of strings', '其中的 dns 或 dns-search 不是字符串列表'],
  // Exports
  ['"{0}" is not a valid directory name', '“{0}”不能作为目录名称'],
  [
    'Name hosts with letters, digits, dots, dashes and underscores.',
    '主机名称请使用字母、数字、点、短横线和下划线。',
  ],
  ['"{0}" is not inside the working directory {1}', '“{0}”不在工作目录 {1} 之内'],
  ['{0} has no start script', '{0} 没有启动脚本'],
  ['Ansible cannot use the jump host "{0}"', 'Ansible 无法使用跳板机“{0}”'],
  ['Ansible cannot use the path "{0}"', 'Ansible 无法使用路径“{0}”'],
  ['Use a working directory without a dollar sign.', '请使用不含美元符号的工作目录。'],
];
