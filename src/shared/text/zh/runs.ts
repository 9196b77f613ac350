/** Applying a plan: steps, locks, waiting for servers, and the summary. */
import type { Sentences } from './types.js';

export const runs: Sentences = [
  // Summary
  ['failed at “{0}”', '在“{0}”失败'],
  ['stopped before “{0}”', '在“{0}”之前停止'],
  ['nothing to change', '无需变更'],
  ['1 change made', '已完成 1 项变更'],
  ['{0} changes made', '已完成 {0} 项变更'],
  ['unreachable; nothing was changed there', '无法访问；未做变更'],
  ['not changed: {0}', '未变更：{0}'],
  ['Not started as a result:', '因此未开始的步骤：'],
  [
    'Completed steps are kept. Fix the cause and run this again to continue.',
    '已完成的内容会保留。解决问题后重新执行，即可从中断处继续。',
  ],
  ['not started, because “{0}” failed', '未启动，因为“{0}”失败'],
  ['the hosts have changed since the plan was created', '生成计划之后主机有了变化'],
  // Locks
  ['cannot acquire the lock {0}: {1}', '无法取得锁 {0}：{1}'],
  ['this host is locked by another run', '此主机已被另一次执行锁定'],
  ['{0} has been changing this host since {1}', '{0} 自 {1} 起正在更改此主机'],
  [
    'Wait until that run has finished. If it no longer exists, remove its lock{0}.',
    '请等待该次执行结束。如果它已不存在，请解除锁定{0}。',
  ],
  // Whether a server can be stopped, and whether it has recovered
  ['waiting: {0}', '等待：{0}'],
  ['{0} was not stopped because the cluster needs it: {1}', '集群仍需要 {0}，因此未停止：{1}'],
  ['Restore the other servers first; then apply again.', '请先恢复其他 server，然后重新执行变更。'],
  ['{0} reports no leader', '{0} 报告没有 leader'],
  ['{0} runs Consul {1}, but the plan expects {2}', '{0} 运行的是 Consul {1}，而计划要求 {2}'],
  [
    'Check which version of Consul the image contains, and use that version in the document. The old container is kept, and nothing else was changed.',
    '请检查镜像中的 Consul 版本，并在文档中使用该版本。旧容器已保留，其他部分没有改动。',
  ],
  ['{0} is at Raft index {1}, but was at {2} before', '{0} 的 Raft 日志索引为 {1}，之前为 {2}'],
  ['{0} is not a voter', '{0} 不是投票成员'],
  ['{0} is not healthy yet', '{0} 尚未恢复健康'],
  ['{0} was restarted and has not recovered: {1}', '{0} 已重新启动，但尚未恢复：{1}'],
  [
    'Check its log. Nothing else in the cluster was changed; apply again when it is healthy.',
    '请查看其日志。集群的其他部分未受影响，待其恢复健康后重新执行变更。',
  ],
  [
    '{0} has recovered, but not all other servers are healthy: {1}',
    '{0} 已恢复，但其他 server 并非全部健康：{1}',
  ],
  ['no known voters', '没有已知的投票成员'],
  [
    '{0} of {1} voters would remain healthy, and quorum needs {2}',
    '{1} 个投票成员中将只有 {0} 个健康，而法定人数为 {2}',
  ],
  [
    '{0} of {1} voters would remain healthy, and quorum needs {2}; unhealthy: {3}',
    '{1} 个投票成员中将只有 {0} 个健康，而法定人数为 {2}；不健康：{3}',
  ],
  ['unhealthy: {0}', '不健康：{0}'],
  ['the servers do not agree on a leader', '各 server 认可的 leader 不一致'],
  ['{0}; {1}', '{0}；{1}'],
  // Quorum, members, ports
  ['{0}: reports no leader', '{0}：报告没有 leader'],
  ['{0}: reports the leader at {1}', '{0}：报告 leader 位于 {1}'],
  ['no server responds', '没有 server 响应'],
  ['{0} is not a voter yet', '{0} 还不是投票成员'],
  ['{0} is not alive in the LAN gossip pool', '{0} 未在 LAN gossip 池中存活'],
  ['{0} of {1} servers see a leader', '{1} 台 server 中有 {0} 台报告有 leader'],
  ['no quorum in {0}: {1}', '{0} 未达到法定人数：{1}'],
  [
    'Review the network checks and `docker logs` for the servers, then apply again.',
    '请查看网络检查的结果和各 server 的 `docker logs`，然后重新执行变更。',
  ],
  ['not alive in the LAN gossip pool: {0}', '未在 LAN gossip 池中存活：{0}'],
  [
    'Review the network checks and `docker logs` for these agents, then apply again.',
    '请查看网络检查的结果和这些 agent 的 `docker logs`，然后重新执行变更。',
  ],
  ['not alive in the WAN gossip pool: {0}', '未在 WAN gossip 池中存活：{0}'],
  ['the datacenters cannot reach each other: {0}', '数据中心之间无法互相访问：{0}'],
  [
    'Open 8300/tcp, 8302/tcp and 8302/udp between the servers of the datacenters.',
    '请在各数据中心的 server 之间开放 8300/tcp、8302/tcp 和 8302/udp。',
  ],
  ['no response: {0}', '没有响应：{0}'],
  [
    'Open these ports between the hosts. A cloud security group is the usual cause.',
    '请在主机之间开放这些端口；常见原因是云服务商的安全组。',
  ],
  ['could not join {0} yet; its agent was not started', '尚未加入 {0}：其 agent 未启动'],
  ['could not join {0} yet; -retry-join keeps trying', '尚未加入 {0}；-retry-join 会继续尝试'],
  // Containers
  ['{0} exited after starting (exit code {1})', '{0} 启动后退出（退出码 {1}）'],
  ['{0} exited after starting (exit code {1}): {2}', '{0} 启动后退出（退出码 {1}）：{2}'],
  ['See `docker logs {0}` on the host.', '请在主机上查看 `docker logs {0}`。'],
  [
    '{0} cannot start: it was stopped for longer than server_rejoin_age_max ({1})',
    '{0} 无法启动：停止的时间超过了 server_rejoin_age_max（{1}）',
  ],
  [
    'Plan again to see how long it was stopped and what to do.',
    '请重新生成计划：计划会说明它停止了多久，以及如何处理。',
  ],
  ['there is no Docker socket at {0}', '{0} 处没有 Docker 套接字'],
  [
    'Docker checks need it; use http, tcp or ttl checks on this host.',
    'docker 检查需要它；在此主机上请使用 http、tcp 或 ttl 检查。',
  ],
  ['a container named {0} was created after the plan', '生成计划之后出现了名为 {0} 的容器'],
  ['cannot start {0}', '无法启动 {0}'],
  ['cannot restart {0}', '无法重启 {0}'],
  ['cannot stop {0}', '无法停止 {0}'],
  ['cannot remove {0}', '无法删除 {0}'],
  ['cannot inspect {0}', '无法查看 {0}'],
  ['cannot recreate {0}', '无法重建 {0}'],
  [
    '{0} is kept, because its replacement is not healthy: {1}',
    '{0} 已保留，因为替代它的容器尚未恢复健康：{1}',
  ],
  ['it is still running', '它仍在运行'],
  [
    'it was not rolled back because the newer Consul may have changed the data; the old container is kept as {0}',
    '没有回滚，因为新版 Consul 可能已修改数据；旧容器保留为 {0}',
  ],
  [
    'Fix the problem shown in its log, then apply again. An older Consul may silently ignore this data: to downgrade, restore a snapshot.',
    '请按日志排除问题后重新执行变更。旧版 Consul 可能会忽略这些数据而不报错：要降级，请恢复快照。',
  ],
  ['the old container is running again', '旧容器已恢复运行'],
  ['the old container could not be started again: {0}', '旧容器未能重新启动：{0}'],
  [
    'Apply again when Docker responds. The plan continues from the current state.',
    '请在 Docker 恢复响应后重新执行变更：计划会从当时的状态继续。',
  ],
  ['cannot write the journal {0}', '无法写入日志 {0}'],
  [
    'the old container is running again, with the new files, because the old ones could not be restored',
    '旧容器已恢复运行，但使用的是新文件，因为旧文件无法恢复',
  ],
  ['cannot remove the volume {0}', '无法删除数据卷 {0}'],
  ['{0} does not store its data in a volume or directory', '{0} 的数据不在数据卷或目录中'],
  ['cannot remove {0}: {1}', '无法删除 {0}：{1}'],
  // Images
  ['cannot read {0} as a `docker save` archive', '无法将 {0} 作为 `docker save` 归档读取'],
  ['{0} contains no image with that name', '{0} 中没有该名称的镜像'],
  [
    'cannot verify that {0} contains the image, either from the archive or with Docker on this computer',
    '无法验证 {0} 是否包含该镜像：归档本身和本机的 Docker 均无法确认',
  ],
  ['the image {0} is not available: {1}', '镜像 {0} 不可用：{1}'],
  [
    'Check the name; if {0} requires a login, set pull.user and pull.password in the document.',
    '请检查名称；若 {0} 需要登录，请在文档中设置 pull.user 和 pull.password。',
  ],
  [
    'Check the name and the password for {0} at {1}. Raftyard will prompt for it again.',
    '请检查名称，以及 {0} 在 {1} 的密码：Raftyard 会再次询问。',
  ],
  [
    'Check the name and whether the host can reach the registry, or load a saved image{0}.',
    '请检查镜像名称以及主机能否访问镜像仓库，或加载已保存的镜像{0}。',
  ],
  ['{0} of {1}', '{0} / {1}'],
  ['cannot verify that the pulled image is {0}', '无法验证拉取的镜像是否为 {0}'],
  ['Docker does not have the image after loading the archive', '加载归档之后 Docker 中没有该镜像'],
  ['no image archive was specified', '未指定镜像归档'],
  ['Select a `docker save` archive{0}.', '请选择 `docker save` 归档{0}。'],
  ['Check the free disk space in {0} on the host.', '请检查主机上 {0} 的剩余空间。'],
  // DNS and the engine
  [
    'Correct the file manually, then plan again; nothing was changed.',
    '请手动修正该文件，然后重新生成计划；没有任何改动。',
  ],
  [
    'Docker did not start with the modified {0} and was restarted with the previous file: {1}',
    'Docker 在 {0} 更改后未能启动，已用原来的文件启动：{1}',
  ],
  [
    'Docker did not start with the modified {0}, or after the previous file was restored: {1}',
    'Docker 在 {0} 更改后未能启动，恢复原来的文件后也未能启动：{1}',
  ],
  ['{0} has changed since the plan was created', '生成计划之后，{0} 已被更改'],
  ['Docker would reject the modified {0}: {1}', 'Docker 不会接受更改后的 {0}：{1}'],
  [
    'systemd-resolved cannot resolve consul.service.consul; its configuration was restored',
    'systemd-resolved 无法解析 consul.service.consul；其配置已恢复',
  ],
  [
    'See `resolvectl status` and `resolvectl query consul.service.consul`.',
    '请查看 `resolvectl status` 和 `resolvectl query consul.service.consul`。',
  ],
  ['{0} without an address', '{0}，没有地址'],
  ['{0} with addresses', '{0}，有地址'],
  ["Consul's DNS on {0}:{1} does not resolve {2}: {3}", 'Consul 在 {0}:{1} 的 DNS 无法解析 {2}：{3}'],
  [
    'Check the agent log to see whether the agent could listen on that address. Docker was not changed.',
    '请查看 agent 的日志：其中会说明能否在该地址监听。Docker 未作改动。',
  ],
  ["Docker's firewall chains are still missing", 'Docker 的防火墙规则链仍然缺失'],
  [
    'Restart Docker manually (systemctl restart docker) and check iptables -t nat -S DOCKER.',
    '请手动重启 Docker（systemctl restart docker），并查看 iptables -t nat -S DOCKER。',
  ],
  // Keys, tokens, services
  [
    'Restore the recovery kit of this cluster{0}, or create a new management token{1}.',
    '请导入该集群的恢复包{0}，或创建新的管理令牌{1}。',
  ],
  ['the leader is not on any host in the document', 'leader 不在文档中的主机上运行'],
  ['cannot write the reset file in {0}', '无法在 {0} 中写入重置文件'],
  ['Consul does not accept the new management token yet', '新的管理令牌尚未在 Consul 中生效'],
  [
    'the cluster already has a management token, but this computer does not have it',
    '此集群已有管理令牌，但本机没有保存',
  ],
  ['the servers have no leader', '各 server 没有 leader'],
  ['Consul does not allow a new management token yet', 'Consul 还不允许生成新的管理令牌'],
  ['{0} has its token, but has not registered itself yet', '{0} 已获得令牌，但尚未完成注册'],
  ['Check the agent’s log.', '请查看 agent 的日志。'],
  [
    'another client is changing the autopilot configuration at the same time',
    'autopilot 的配置同时被其他客户端修改',
  ],
  ['Find out what else is changing it, then apply again.', '请查明是谁在修改该配置，然后重新执行变更。'],

  ['cannot inspect {0}, and {1} was not written', '无法查看 {0}，没有写入 {1}'],
  ['LAN pool of {0}', '{0} 的 LAN 池'],
  ['WAN pool', 'WAN 池'],
  ['not every agent has the new key yet: {0}', '还有 agent 没有新密钥：{0}'],
  [
    'The old key is still in use. Restore all agents, then rotate the key again.',
    '旧密钥仍在使用；请让所有 agent 恢复后再次轮换密钥。',
  ],
  ['not every agent uses the new key yet: {0}', '还有 agent 未改用新密钥：{0}'],
  [
    'Both keys are kept. Restore all agents, then rotate the key again.',
    '两个密钥都已保留；请让所有 agent 恢复后再次轮换密钥。',
  ],
  ['not registered as defined in the document: {0}', '未按文档注册：{0}'],
  ['still registered: {0}', '仍处于注册状态：{0}'],
  ['services of {0}: {1}', '{0} 的服务：{1}'],
  [
    'Check the agent’s log. A service that was registered with the same id over the HTTP API has to be deregistered first.',
    '请查看 agent 的日志。若有人通过 HTTP API 以相同的 id 注册了服务，需先将其注销。',
  ],
  ['{0} has been changing this host since {1} ({2})', '{0} 自 {1} 起正在更改此主机（{2}）'],
  ['services on {0} have not recovered yet: {1}', '{0} 上的服务尚未恢复：{1}'],
  ['ACLs have not been replicated from the primary datacenter yet', '主数据中心的 ACL 尚未复制过来'],
];
