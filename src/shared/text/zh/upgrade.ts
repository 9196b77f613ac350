/** Upgrades of Consul. */
import type { Sentences } from './types.js';

export const upgrade: Sentences = [
  [
    'upgrade Consul through every version that the way needs; writes each into the document',
    '升级 Consul，依次经过所需的每个中间版本，并把版本写进文档',
  ],
  ['The last upgrade, from Consul {0} to {1}, took {2}.', '上次升级（从 Consul {0} 到 {1}）用时 {2}。'],
  ['version to reach, as in 1.18.2', '目标版本，例如 1.18.2'],
  ['only show the way', '只显示升级路径'],
  [
    'ACL tokens from before Consul 1.4 (legacy tokens) no longer work: replace them first',
    'Consul 1.4 之前的 ACL 令牌（legacy token）不再有效：请先更换',
  ],
  ['Service mesh and cluster peering are on by default', '服务网格和集群对等连接默认启用'],
  [
    'Until every server has this version, DNS and health answers may contain failing instances',
    '在所有 server 都升级到此版本之前，DNS 和健康查询的结果可能包含异常的实例',
  ],
  [
    'The KV store refuses keys with invalid characters (disable_kv_key_validation)',
    '键值存储拒绝包含无效字符的键（disable_kv_key_validation）',
  ],
  ['HTTP requests end after 15 minutes', 'HTTP 请求最长 15 分钟'],
  ['{0} cannot get the image: {1}', '{0} 无法获得镜像：{1}'],
  [
    'Every host has to have it before the first agent is stopped. Restore the host, or take its node out of the document.',
    '停止第一个 agent 之前，每台主机都必须有该镜像。请恢复该主机，或从文档中删除其节点。',
  ],
  ['-{0} no longer exists, and is left out', '-{0} 已不存在，会被省略'],
  ['-{0}={1} is no longer accepted, and is left out', '不再接受 -{0}={1}，会被省略'],
  ['-{0} is deprecated: use -{1}', '-{0} 已弃用：请改用 -{1}'],
  ['ACL tokens need one more right: {0}', 'ACL 令牌需要增加一项权限：{0}'],
  ['No longer accepted: {0}', '不再接受：{0}'],
  [
    'Servers that start without data write {0}, which earlier versions do not read',
    '没有数据的 server 启动后写入 {0}，更早的版本无法读取',
  ],
  [
    'Agents also listen on port {0}, which no other program may use',
    'agent 还会监听端口 {0}，其他程序不能占用它',
  ],
  ['Agents no longer listen on port {0}', 'agent 不再监听端口 {0}'],
  ['Known fault: {0}', '已知缺陷：{0}'],
  ['Out of support', '已停止支持'],
  ['Raftyard knows it from its documentation only', 'Raftyard 只从官方文档了解此版本'],
  ['{0} is not a full Consul version', '{0} 不是完整的 Consul 版本号'],
  [
    'Use one as in --to 1.18.2; docs/consul-versions.md lists them.',
    '请使用完整版本号，例如 --to 1.18.2；列表见 docs/consul-versions.md。',
  ],
  [
    'it is unknown which Consul this cluster runs: no agent answers, and {0} does not say it',
    '无法得知此集群运行哪个版本的 Consul：没有 agent 响应，{0} 中也没有版本号',
  ],
  [
    'Start its agents first. The cluster’s status shows what is wrong{0}.',
    '请先启动其 agent。集群状态中会显示问题所在{0}。',
  ],
  [
    'the tag of {0} is not the version of its Consul, so the image of another version is unknown',
    '{0} 的标签不是其中 Consul 的版本号，因此无法得知其他版本的镜像名称',
  ],
  ['Write the new image into the document, and apply it.', '请把新镜像写进文档，然后应用。'],
  ['Consul {0} cannot become {1}: {2}', '不能从 Consul {0} 升级到 {1}：{2}'],
  ['there is no upgrade path', '没有升级路径'],
  ['docs/consul-versions.md lists the versions.', '版本列表见 docs/consul-versions.md。'],
  [
    'It is unknown whether there are ACL tokens from before Consul 1.4, which stop working with {0}: {1}',
    '无法得知是否还有 Consul 1.4 之前的 ACL 令牌（从 {0} 起不再有效）：{1}',
  ],
  [
    'These ACL tokens from before Consul 1.4 stop working with {0}: {1}',
    '以下 Consul 1.4 之前的 ACL 令牌从 {0} 起不再有效：{1}',
  ],
  ['Solve this, and plan again.', '请解决此问题，然后重新生成计划。'],
  [
    'Delete those that nobody uses, and give the others policies; they keep their secrets: consul acl token update -id ID -upgrade-legacy -policy-name POLICY. See https://developer.hashicorp.com/consul/docs/secure/acl/legacy',
    '请删除不再使用的令牌，并为其余令牌指定策略（其密钥保持不变）：consul acl token update -id ID -upgrade-legacy -policy-name POLICY。参见 https://developer.hashicorp.com/consul/docs/secure/acl/legacy',
  ],
  [
    'Left out, because their hosts cannot be reached: {0}. Upgrade again once they are back; until then these clients keep their Consul.',
    '以下 client 的主机无法访问，不参与本次升级：{0}。主机恢复后请再次升级；在此之前，这些 client 保持原来的 Consul 版本。',
  ],
  ['{0} was left out, because {1} cannot be reached', '{0} 未升级，因为无法访问 {1}'],
  ['{0} does not answer', '{0} 没有响应'],
  ['{0} runs Consul {1}', '{0} 运行 Consul {1}'],
  [
    'Raftyard did not create the containers of these agents, so it does not upgrade them: {0}',
    '以下 agent 的容器不是由 Raftyard 创建的，因此不会升级它们：{0}',
  ],
  [
    'Re-create them yourself with the new image, one at a time; or remove one container at a time and apply, so that Raftyard creates its own. Then upgrade again.',
    '请自行用新镜像逐个重新创建；或每次删除一个容器并应用，由 Raftyard 创建自己的容器。然后再次升级。',
  ],
  ['Consul {0} does not run everywhere: {1}', '并非所有 agent 都运行 Consul {0}：{1}'],
  ['Restore these agents; then upgrade again.', '请恢复这些 agent，然后再次升级。'],
  ['Get the images?', '获取镜像？'],
  ['Upgrade to Consul {0}?', '升级到 Consul {0}？'],
  [
    '--image-archive has one image, and this upgrade needs {0}',
    '--image-archive 只包含一个镜像，而此次升级需要 {0} 个',
  ],
  [
    'Upgrade to one stop at a time, or load the images on the hosts first.',
    '请每次升级到一个中间版本，或先在主机上加载这些镜像。',
  ],
  ['Get these images on all hosts, and begin?', '在所有主机上获取这些镜像并开始？'],
  [
    'the upgrade ended at Consul {0}. The same command continues it.',
    '升级在 Consul {0} 处结束。再次运行同一命令即可继续。',
  ],
  ['{0} runs Consul {1}, and {2} says so.', '{0} 现在运行 Consul {1}，{2} 也已写明。'],
  ['{0} runs Consul {1} already.', '{0} 已在运行 Consul {1}。'],
  ['{0}: from Consul {1} to {2}', '{0}：从 Consul {1} 升级到 {2}'],
  [
    'All hosts get the images first. Then agents are re-created one at a time, stop by stop, each after a snapshot.',
    '先在所有主机上获取镜像，然后逐个版本、逐个 agent 重新创建，每个版本之前保存快照。',
  ],
  [
    'There is no way back: an earlier Consul may not read the data. Only a snapshot, restored into a new cluster, leads there.',
    '升级后无法退回：更早的 Consul 可能无法读取数据。只能把快照恢复到新集群中。',
  ],
  [
    '{0} was edited during the upgrade. The next plan includes these edits.',
    '{0} 在升级期间被修改，接下来的计划将包含这些修改。',
  ],
];
