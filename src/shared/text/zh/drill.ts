/** The twin of a cluster on practice hosts, and the restore drill. */
import type { Sentences } from './types.js';

export const drill: Sentences = [
  // --help
  [
    'restore a snapshot on practice hosts, and compare what came back; exit code 1 if anything is missing',
    '在练习主机上恢复快照，并比较恢复出的内容；有缺失时退出码为 1',
  ],
  ['snapshot to restore (default: the latest one)', '要恢复的快照（默认为最近的一个）'],
  // Twin
  ['isolating the host', '隔离主机'],
  ['the memory of Raftyard', 'Raftyard 的内存'],
  ['the twin has no valid document', '孪生集群没有有效的文档'],
  ['Creating the cluster', '正在创建集群'],
  // Drill
  ['this computer has no snapshot of {0}', '本机没有 {0} 的快照'],
  ['Save one first: raftyard snapshot save {0}', '请先保存一个：raftyard snapshot save {0}'],
  [
    'Restoring {0} on practice hosts, which are removed afterwards with everything on them.',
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
  ['not drilled: {0}', '未演练：{0}'],
  [
    'health checks: agents run them beside the services; here they keep the state that they had',
    '健康检查：由服务所在主机的 agent 运行；在这里它们保持快照中的状态',
  ],
  [
    'peerings: the other clusters cannot be reached from here',
    '集群对等连接（peering）：从这里无法访问其他集群',
  ],
  ['the CA of the service mesh: {0} cannot be reached from here', '服务网格的 CA：从这里无法访问 {0}'],
  ['Everything that was compared came back.', '比较过的内容已全部恢复。'],
  [
    'Raftyard cannot read everything in this snapshot: what came back was not compared.',
    'Raftyard 无法读取这个快照的全部内容：没有比较恢复出的内容。',
  ],
  ['Not everything came back.', '有内容没有恢复。'],
  ['restored in a drill {0}', '{0}在演练中恢复过'],
  ['incomplete in a drill {0}', '{0}在演练中未完全恢复'],
  [
    'run the plan on a twin of the cluster first; exit code 1 if it does not end well',
    '先在孪生集群上执行计划；未顺利结束时退出码为 1',
  ],
  ['The rehearsal ended well, after {0}.', '预演顺利结束，用时 {0}。'],
  ['The rehearsal did not end well.', '预演未能顺利结束。'],
  ['Longest pause of writes: {0}; of reads: {1}.', '写入最长暂停 {0}，读取最长暂停 {1}。'],
  ['Acknowledged writes that were lost: {0} of {1}.', '{1} 次已确认的写入中丢失了 {0} 次。'],
  [
    'All connections were cut once, as “{0}” began; a second run went on from there.',
    '在“{0}”开始时切断过一次全部连接，第二次运行从该处继续。',
  ],
  ['In the end, the twin was as the document says.', '结束时，孪生集群与文档一致。'],
  ['In the end, this was still to do: {0}', '结束时仍有未完成的步骤：{0}'],
  [
    'no twin can be made: on {0}, the agent does not answer or was not started by Raftyard',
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
    'an upgrade is rehearsed with both versions, and this computer cannot get {0}',
    '预演升级需要新旧两个版本，而本机无法获取 {0}',
  ],
  ['Select their programs or image archives as files{0}.', '请以文件形式选择它们的程序或镜像归档{0}。'],
  ['{0}, which this computer cannot get: the twin ran {1}', '{0}（本机无法获取）：孪生集群运行的是 {1}'],
  ['the cluster’s data: there is no snapshot', '集群的数据：没有快照'],
  ['the cluster’s data: {0}', '集群的数据：{0}'],
  ['data that is newer than the snapshot of {0}', '比 {0} 的快照更新的数据'],
  ['this plan changes nothing that a twin has', '此计划更改的内容在孪生集群中都不存在'],
  ['these steps of the plan: {0}', '计划中的这些步骤：{0}'],
  [
    'the plan without these steps, which only the twin needed: {0}',
    '不含以下步骤的计划（只有孪生集群需要它们）：{0}',
  ],
  [
    'only a plan of apply that has changes and nothing in its way can be rehearsed',
    '只有包含更改且未被阻止的应用计划才能预演',
  ],
  ['not rehearsed: {0}', '未预演：{0}'],
  ['In the end, Consul did not take both writes and reads.', '结束时，Consul 无法正常读写。'],
  [
    'the cluster’s data, which an image of another repository does not get',
    '集群的数据：不会交给来自其他仓库的镜像',
  ],
  ['the change of the image: the twin ran {0} before and after', '镜像的更换：孪生集群前后运行的都是 {0}'],
  ['agent options that name addresses', '指定地址的 agent 选项'],
  [
    'the present configuration file, which could not be rebuilt: the twin began with the settings of the document',
    '当前的配置文件（无法重建）：孪生集群从文档中的设置开始',
  ],
];
