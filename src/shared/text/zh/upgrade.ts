/** Upgrades of Consul. */
import type { Sentences } from './types.js';

export const upgrade: Sentences = [
  [
    'Upgrade Consul, including required intermediate versions, and update the document at each one',
    '升级 Consul（含必需的中间版本），并逐个版本更新文档',
  ],
  ['The last upgrade, from Consul {0} to {1}, took {2}.', '上次升级（从 Consul {0} 到 {1}）用时 {2}。'],
  ['Target version, such as 1.18.2', '目标版本，例如 1.18.2'],
  ['Show the upgrade path without upgrading', '只显示升级路径，不执行升级'],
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
    'The KV store rejects keys with invalid characters (disable_kv_key_validation)',
    'KV 存储拒绝包含无效字符的键（disable_kv_key_validation）',
  ],
  ['HTTP requests time out after 15 minutes', 'HTTP 请求最长 15 分钟'],
  ['{0} cannot get the image: {1}', '{0} 无法获得镜像：{1}'],
  [
    'Every host must have the image before the first agent is stopped. Restore the host, or remove its node from the document.',
    '停止第一个 agent 之前，每台主机都必须有该镜像。请恢复该主机，或从文档中删除其节点。',
  ],
  ['-{0} no longer exists and is omitted', '-{0} 已不存在，会被省略'],
  ['-{0}={1} is no longer accepted and is omitted', '不再接受 -{0}={1}，会被省略'],
  ['-{0} is deprecated: use -{1}', '-{0} 已弃用：请改用 -{1}'],
  ['ACL tokens need an additional permission: {0}', 'ACL 令牌需要增加一项权限：{0}'],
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
  ['Known issue: {0}', '已知缺陷：{0}'],
  ['Out of support', '已停止支持'],
  [
    'Not tested with Raftyard; support is based on its documentation',
    '未经 Raftyard 测试，仅依据其文档提供支持',
  ],
  ['{0} is not a full Consul version', '{0} 不是完整的 Consul 版本号'],
  [
    'Use a full version, such as --to 1.18.2. See docs/reference/consul-versions.md for the list.',
    '请使用完整版本号，例如 --to 1.18.2；列表见 docs/reference/consul-versions.md。',
  ],
  [
    'cannot determine which Consul version this cluster runs: no agent responds, and {0} does not include one',
    '无法得知此集群运行哪个版本的 Consul：没有 agent 响应，{0} 中也没有版本号',
  ],
  [
    'Start its agents first. The cluster’s status shows what is wrong{0}.',
    '请先启动其 agent。集群状态中会显示问题所在{0}。',
  ],
  [
    'the tag of {0} is not its Consul version, so the image for another version cannot be determined',
    '{0} 的标签不是其中 Consul 的版本号，因此无法得知其他版本的镜像名称',
  ],
  ['Set the new image in the document and apply it.', '请把新镜像写进文档，然后执行变更。'],
  ['cannot upgrade Consul {0} to {1}: {2}', '不能从 Consul {0} 升级到 {1}：{2}'],
  ['there is no upgrade path', '没有升级路径'],
  ['docs/reference/consul-versions.md lists the versions.', '版本列表见 docs/reference/consul-versions.md。'],
  [
    'It is unknown whether there are ACL tokens from before Consul 1.4, which stop working with {0}: {1}',
    '无法得知是否还有 Consul 1.4 之前的 ACL 令牌（从 {0} 起不再有效）：{1}',
  ],
  [
    'These ACL tokens from before Consul 1.4 stop working with {0}: {1}',
    '以下 Consul 1.4 之前的 ACL 令牌从 {0} 起不再有效：{1}',
  ],
  ['Fix this and plan again.', '请解决此问题，然后重新生成计划。'],
  [
    'Delete unused tokens, and attach policies to the others, which keep their secrets: consul acl token update -id ID -upgrade-legacy -policy-name POLICY. See https://developer.hashicorp.com/consul/docs/secure/acl/legacy',
    '请删除不再使用的令牌，并为其余令牌指定策略（其密钥保持不变）：consul acl token update -id ID -upgrade-legacy -policy-name POLICY。参见 https://developer.hashicorp.com/consul/docs/secure/acl/legacy',
  ],
  [
    'Skipped because their hosts are unreachable: {0}. These clients keep their Consul version until you upgrade again.',
    '以下 client 的主机无法访问，已跳过：{0}。主机恢复后请再次升级；在此之前，这些 client 保持原有的 Consul 版本。',
  ],
  ['{0} was skipped because {1} is unreachable', '{0} 未升级，因为无法访问 {1}'],
  ['{0} does not respond', '{0} 没有响应'],
  ['{0} runs Consul {1}', '{0} 运行 Consul {1}'],
  [
    'Raftyard did not create the containers of these agents, so it does not upgrade them: {0}',
    '以下 agent 的容器不是由 Raftyard 创建的，因此不会升级它们：{0}',
  ],
  [
    'Recreate them yourself with the new image, one at a time. Or remove one container at a time and apply, so that Raftyard replaces it. Then upgrade again.',
    '请自行用新镜像逐个重建；或每次删除一个容器并执行变更，由 Raftyard 创建自己的容器。然后再次升级。',
  ],
  ['not all agents run Consul {0}: {1}', '并非所有 agent 都运行 Consul {0}：{1}'],
  ['Restore these agents; then upgrade again.', '请恢复这些 agent，然后再次升级。'],
  ['Fetch the images?', '获取镜像？'],
  ['Upgrade to Consul {0}?', '升级到 Consul {0}？'],
  [
    '--image-archive has one image, and this upgrade needs {0}',
    '--image-archive 只包含一个镜像，而此次升级需要 {0} 个',
  ],
  [
    'Upgrade one version at a time, or load the images on the hosts first.',
    '请每次升级到一个中间版本，或先在主机上加载这些镜像。',
  ],
  ['Fetch these images on all hosts and start the upgrade?', '在所有主机上获取这些镜像并开始升级？'],
  [
    'the upgrade stopped at Consul {0}. Run the same command to continue.',
    '升级停在 Consul {0}。再次运行同一命令即可继续。',
  ],
  ['{0} now runs Consul {1}, and {2} is up to date.', '{0} 现已运行 Consul {1}，{2} 已同步更新。'],
  ['{0} already runs Consul {1}.', '{0} 已在运行 Consul {1}。'],
  ['{0}: from Consul {1} to {2}', '{0}：从 Consul {1} 升级到 {2}'],
  [
    'All hosts fetch the images first. Then, for each version, a snapshot is saved and the agents are recreated one at a time.',
    '先在所有主机上获取镜像，再逐个版本升级：每个版本先保存快照，再逐个重建 agent。',
  ],
  [
    'An upgrade cannot be undone: an earlier Consul may not be able to read the data. To go back, restore a snapshot into a new cluster.',
    '升级无法撤销：旧版 Consul 可能无法读取数据。如需回退，只能将快照恢复到新集群。',
  ],
  [
    '{0} was edited during the upgrade. The next plan includes these edits.',
    '{0} 在升级期间被修改，接下来的计划将包含这些修改。',
  ],
];
