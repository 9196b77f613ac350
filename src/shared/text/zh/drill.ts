/** Twin clusters on practice hosts, and the restore drill. */
import type { Sentences } from './types.js';

export const drill: Sentences = [
  // --help
  [
    'Restore a snapshot on practice hosts and verify the data; exit code 1 if anything is missing',
    '在练习主机上恢复快照并核对数据；有缺失时退出码为 1',
  ],
  ['Snapshot to restore (default: the latest)', '要恢复的快照（默认为最近的一个）'],
  // Twin
  ['isolating the host', '隔离主机'],
  ['Raftyard’s memory', 'Raftyard 的内存'],
  ['the twin has no valid document', '孪生集群没有有效的文档'],
  ['Creating the cluster', '正在创建集群'],
  // Drill
  ['this computer has no snapshot of {0}', '本机没有 {0} 的快照'],
  ['Save one first: raftyard snapshot save {0}', '请先保存一个：raftyard snapshot save {0}'],
  [
    'Restoring {0} on practice hosts. The hosts and their data are removed afterwards.',
    '将在练习主机上恢复 {0}；之后会移除这些主机及其上的全部内容。',
  ],
  ['Select the cluster’s version of Consul for the drill{0}.', '请为演练选择与集群相同版本的 Consul{0}。'],
  // Report
  [
    'Restored with Consul {0} on practice hosts (servers: {1}).',
    '已在练习主机上用 Consul {0} 恢复（server 数量：{1}）。',
  ],
  ['service instances', '服务实例'],
  ['keys', '键'],
  ['sessions', '会话'],
  ['ACL tokens', 'ACL 令牌'],
  ['ACL policies and roles', 'ACL 策略和角色'],
  ['auth methods and binding rules', '认证方法和绑定规则'],
  ['configuration entries and intentions', '配置条目和 intention'],
  ['prepared queries', '预定义查询（prepared query）'],
  ['not covered by the drill: {0}', '未演练：{0}'],
  [
    'health checks: agents run them next to the services, so in a drill they keep their saved state',
    '健康检查：由服务所在主机的 agent 运行，演练中保持快照里的状态',
  ],
  [
    'peerings: the other clusters are not reachable in a drill',
    '集群对等连接（peering）：演练中无法访问其他集群',
  ],
  ['the service mesh CA: {0} is not reachable in a drill', '服务网格的 CA：演练中无法访问 {0}'],
  ['All compared data was restored.', '比较过的内容已全部恢复。'],
  [
    'Raftyard cannot read all of this snapshot, so the restored data was not compared.',
    'Raftyard 无法读取此快照的全部内容，因此未核对恢复的数据。',
  ],
  ['Some data was not restored.', '部分数据未能恢复。'],
  ['restored in a drill {0}', '{0}在演练中恢复过'],
  ['incomplete in a drill {0}', '{0}在演练中未完全恢复'],
  [
    'Rehearse the plan on a twin of the cluster; exit code 1 if the rehearsal fails',
    '在孪生集群上预演计划；预演失败时退出码为 1',
  ],
  ['The rehearsal succeeded in {0}.', '预演成功，用时 {0}。'],
  ['The rehearsal failed.', '预演失败。'],
  ['Longest write pause: {0}; longest read pause: {1}.', '写入最长暂停 {0}，读取最长暂停 {1}。'],
  ['Acknowledged writes lost: {0} of {1}.', '{1} 次已确认的写入中丢失了 {0} 次。'],
  [
    'All connections were cut once, at the start of “{0}”; a second run continued from there.',
    '在“{0}”开始时切断了全部连接，第二次执行从该处继续。',
  ],
  ['At the end, the twin matched the document.', '结束时，孪生集群与文档一致。'],
  ['At the end, these steps were still pending: {0}', '结束时仍有未完成的步骤：{0}'],
  [
    'cannot create a twin: on {0}, the agent does not respond or was not started by Raftyard',
    '无法创建孪生集群：{0} 上的 agent 没有响应，或不是由 Raftyard 启动的',
  ],
  [
    'the real hosts: their disks, networks, firewalls and load, and whether they can get the image',
    '真实主机：其磁盘、网络、防火墙和负载，以及能否获取镜像',
  ],
  ['WAN gossip, and the other datacenters: {0}', 'WAN gossip 和其他数据中心：{0}'],
  ['the clients on {0}', '{0} 上的 client'],
  ['services, their checks, and DNS', '服务及其检查，以及 DNS'],
  [
    'rehearsing an upgrade requires both versions, and this computer cannot get {0}',
    '预演升级需要新旧两个版本，而本机无法获取 {0}',
  ],
  ['Select both versions as binaries or image archives{0}.', '请选择两个版本的可执行文件或镜像归档{0}。'],
  ['{0}, which this computer cannot get: the twin ran {1}', '{0}（本机无法获取）：孪生集群运行的是 {1}'],
  ['the cluster’s data: there is no snapshot', '集群的数据：没有快照'],
  ['the cluster’s data: {0}', '集群的数据：{0}'],
  ['data that is newer than the snapshot of {0}', '比 {0} 的快照更新的数据'],
  ['none of this plan’s changes apply to a twin', '此计划的变更都不适用于孪生集群'],
  ['these plan steps: {0}', '计划中的这些步骤：{0}'],
  [
    'the plan without these steps, which only the twin needed: {0}',
    '不含以下步骤的计划（只有孪生集群需要它们）：{0}',
  ],
  [
    'rehearsal requires an apply plan with changes and no blockers',
    '只能预演有变更且没有阻断项的 apply 计划',
  ],
  ['not rehearsed: {0}', '未预演：{0}'],
  ['At the end, Consul was not serving both writes and reads.', '结束时，Consul 无法正常读写。'],
  [
    'the cluster’s data, which is not given to an image from another repository',
    '集群的数据：不会交给来自其他仓库的镜像',
  ],
  ['the image change: the twin ran {0} before and after', '镜像变更：孪生集群前后运行的都是 {0}'],
  ['agent options that contain addresses', '指定地址的 agent 选项'],
  [
    'the current configuration file, which could not be reconstructed: the twin started with the document’s settings',
    '当前的配置文件（无法重建）：孪生集群从文档中的设置开始',
  ],
];
