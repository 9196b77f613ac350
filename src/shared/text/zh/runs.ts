/** Applying a plan: steps, locks, waiting for servers, and the summary. */
import type { Sentences } from './types.js';

export const runs: Sentences = [
  // Summary
  ['failed at “{0}”', '在“{0}”失败'],
  ['stopped before “{0}”', '在“{0}”之前停止'],
  ['nothing to change', '无需改动'],
  ['1 change made', '完成 1 项改动'],
  ['{0} changes made', '完成 {0} 项改动'],
  ['unreachable; nothing was changed there', '无法访问；该主机没有改动'],
  ['not changed: {0}', '未改动：{0}'],
  ['Not begun because of this:', '因此没有开始：'],
  [
    'What was done is kept. Once the cause is removed, run this again: it continues from there.',
    '已完成的内容会保留。解决问题后重新执行，即可从中断处继续。',
  ],
  ['not started, because “{0}” failed', '未启动，因为“{0}”失败'],
  ['the hosts have changed since the plan was created', '生成计划之后主机有了变化'],
  // Locks
  ['cannot acquire the lock {0}: {1}', '无法取得锁 {0}：{1}'],
  ['this host is locked by another run', '另一次运行锁定了这台主机'],
  ['{0} has been changing this host since {1}', '{0} 自 {1} 起正在修改这台主机'],
  [
    'Wait until that run has finished. If it no longer exists, remove its lock{0}.',
    '请等待该任务结束。如果它已不存在，请解除锁定{0}。',
  ],
  // Whether a server can be stopped, and whether it has recovered
  ['waiting: {0}', '等待：{0}'],
  ['{0} is not stopped, because the cluster needs it: {1}', '没有停止 {0}，因为集群需要它：{1}'],
  ['Restore the other servers first; then apply again.', '请先恢复其他 server，然后再次应用。'],
  ['{0} knows no leader', '{0} 不知道 leader'],
  ['{0} runs Consul {1}, but the plan expects {2}', '{0} 运行的是 Consul {1}，而计划要求 {2}'],
  [
    'Check which version of Consul the image contains, and use that version in the document. The old container is kept, and nothing else was changed.',
    '请检查镜像中的 Consul 版本，并在文档中使用该版本。旧容器已保留，其他部分没有改动。',
  ],
  ['{0} is at index {1} of the Raft log, and was at {2} before', '{0} 的 Raft 日志索引为 {1}，之前为 {2}'],
  ['{0} is not a voter', '{0} 不是投票者'],
  ['{0} is not healthy yet', '{0} 尚未恢复健康'],
  ['{0} was restarted and has not recovered: {1}', '{0} 已重新启动，但尚未恢复：{1}'],
  [
    'Check its log. Nothing else in the cluster was changed; apply again when it is healthy.',
    '请查看它的日志。集群的其他部分没有改动；等它恢复健康后再次应用。',
  ],
  [
    '{0} has recovered, but not all other servers are healthy: {1}',
    '{0} 已恢复，但其他 server 并非全部健康：{1}',
  ],
  ['no server is known to be a voter', '没有已知的投票者'],
  [
    '{0} of {1} voters would remain healthy, and quorum needs {2}',
    '{1} 个投票者中仍健康的将有 {0} 个，而 quorum 需要 {2} 个',
  ],
  [
    '{0} of {1} voters would remain healthy, and quorum needs {2}; not healthy: {3}',
    '{1} 个投票者中仍健康的将有 {0} 个，而 quorum 需要 {2} 个；不健康：{3}',
  ],
  ['not healthy: {0}', '不健康：{0}'],
  ['the servers do not agree on a leader', '各 server 认可的 leader 不一致'],
  ['{0}; {1}', '{0}；{1}'],
  // Quorum, members, ports
  ['{0}: knows no leader', '{0}：不知道 leader'],
  ['{0}: sees the leader at {1}', '{0}：认为 leader 在 {1}'],
  ['no server answers', '没有 server 响应'],
  ['{0} is not a voter yet', '{0} 还不是投票者'],
  ['{0} is not alive in the LAN gossip pool', '{0} 在 LAN gossip 池中不是 alive'],
  ['{0} of {1} servers see a leader', '{1} 个 server 中有 {0} 个知道 leader'],
  ['no quorum in {0}: {1}', '{0} 没有 quorum：{1}'],
  [
    'Check the results of the network checks and `docker logs` of the servers; then apply again.',
    '请查看网络检查的结果和各 server 的 `docker logs`，然后再次应用。',
  ],
  ['not alive in the LAN gossip pool: {0}', '在 LAN gossip 池中不是 alive：{0}'],
  [
    'Check the results of the network checks and `docker logs` of these agents; then apply again.',
    '请查看网络检查的结果和这些 agent 的 `docker logs`，然后再次应用。',
  ],
  ['not alive in the WAN gossip pool: {0}', '在 WAN gossip 池中不是 alive：{0}'],
  ['the datacenters cannot reach each other: {0}', '数据中心之间无法互相访问：{0}'],
  [
    'Open 8300/tcp, 8302/tcp and 8302/udp between the servers of the datacenters.',
    '请在各数据中心的 server 之间开放 8300/tcp、8302/tcp 和 8302/udp。',
  ],
  ['no answer: {0}', '没有响应：{0}'],
  [
    'Open these ports between the hosts; the usual cause is a security group of the cloud provider.',
    '请在主机之间开放这些端口；常见原因是云服务商的安全组。',
  ],
  ['{0} could not be joined yet; its agent was not started', '尚未加入 {0}；它的 agent 没有启动'],
  ['{0} could not be joined yet; -retry-join continues to try', '尚未加入 {0}；-retry-join 会继续尝试'],
  // Containers
  ['{0} does not keep running (exit code {1})', '{0} 无法保持运行（退出码 {1}）'],
  ['{0} does not keep running (exit code {1}): {2}', '{0} 无法保持运行（退出码 {1}）：{2}'],
  ['See `docker logs {0}` on the host.', '请在主机上查看 `docker logs {0}`。'],
  [
    '{0} does not start: it was stopped for longer than server_rejoin_age_max ({1})',
    '{0} 无法启动：停止的时间超过了 server_rejoin_age_max（{1}）',
  ],
  [
    'Plan again: the plan shows how long it was stopped, and what to do.',
    '请重新生成计划：计划会说明它停止了多久，以及如何处理。',
  ],
  ['there is no Docker socket at {0}', '{0} 处没有 Docker 套接字'],
  [
    'Docker checks need it; use http, tcp or ttl checks on this host.',
    'docker 检查需要它；在这台主机上请使用 http、tcp 或 ttl 检查。',
  ],
  ['a container named {0} was created since the plan', '生成计划之后出现了名为 {0} 的容器'],
  ['cannot start {0}', '无法启动 {0}'],
  ['cannot restart {0}', '无法重启 {0}'],
  ['cannot stop {0}', '无法停止 {0}'],
  ['cannot remove {0}', '无法删除 {0}'],
  ['cannot inspect {0}', '无法查看 {0}'],
  ['cannot re-create {0}', '无法重新创建 {0}'],
  [
    '{0} is kept, because its replacement is not healthy: {1}',
    '{0} 已保留，因为替代它的容器尚未恢复健康：{1}',
  ],
  ['it is still running', '它仍在运行'],
  [
    'it is not rolled back, because the newer Consul may have changed the data; the old container is kept as {0}',
    '没有回滚，因为新版 Consul 可能已修改数据；旧容器保留为 {0}',
  ],
  [
    'Fix the problem that its log shows and apply again. An older Consul may ignore this data without an error: to downgrade, restore a snapshot.',
    '请按日志排除问题后再次应用。旧版 Consul 可能会忽略这些数据而不报错：要降级，请恢复快照。',
  ],
  ['the old container is running again', '旧容器已恢复运行'],
  ['the old container could not be started again: {0}', '旧容器未能重新启动：{0}'],
  [
    'Apply again when Docker answers: the plan continues from what it finds.',
    '请在 Docker 恢复响应后再次应用：计划会从当时的状态继续。',
  ],
  ['the journal {0} cannot be written', '无法写入日志 {0}'],
  [
    'the old container is running again, with the new files, because the old ones could not be restored',
    '旧容器已恢复运行，但使用的是新文件，因为旧文件无法恢复',
  ],
  ['cannot remove the volume {0}', '无法删除数据卷 {0}'],
  ['{0} has no data on a volume or in a directory', '{0} 没有位于卷或目录中的数据'],
  ['cannot remove {0}: {1}', '无法删除 {0}：{1}'],
  // Images
  ['{0} cannot be read here as an archive of `docker save`', '{0} 无法作为 `docker save` 的文件读取'],
  ['{0} contains no image with that name', '{0} 中没有该名称的镜像'],
  [
    'neither the archive nor Docker on this computer confirms that {0} contains the image',
    '无法证明 {0} 中就是该镜像：文件本身和本机的 Docker 都不能证明',
  ],
  ['the image {0} is not available: {1}', '镜像 {0} 不可用：{1}'],
  [
    'Check the name; if {0} requires a login, set pull.user and pull.password in the document.',
    '请检查名称；若 {0} 需要登录，请在文档中设置 pull.user 和 pull.password。',
  ],
  [
    'Check the name, and the password of {0} at {1}: Raftyard asks for it again.',
    '请检查名称，以及 {0} 在 {1} 的密码：Raftyard 会再次询问。',
  ],
  [
    'Check the name and whether the host can reach the registry, or load a saved image{0}.',
    '请检查镜像名称以及主机能否访问镜像仓库，或加载已保存的镜像{0}。',
  ],
  ['{0} of {1}', '{0} / {1}'],
  ['Docker does not confirm that the pulled image is {0}', 'Docker 没有确认所拉取的镜像是 {0}'],
  ['Docker does not have the image after loading the archive', '加载归档之后 Docker 中没有该镜像'],
  ['no image archive was given', '没有提供镜像文件'],
  ['Select a file that `docker save` wrote{0}.', '请选择由 `docker save` 生成的文件{0}。'],
  ['Check the free disk space of {0} on the host.', '请检查主机上 {0} 的剩余空间。'],
  // DNS and the engine
  [
    'Correct the file by hand, then plan again; nothing was changed.',
    '请手工修正该文件，然后重新计划；没有任何改动。',
  ],
  [
    'Docker did not start with the changed {0}, and was started with the previous one: {1}',
    'Docker 在 {0} 更改后未能启动，已用原来的文件启动：{1}',
  ],
  [
    'Docker did not start with the changed {0}, nor with the previous one, which was restored: {1}',
    'Docker 在 {0} 更改后未能启动，恢复原来的文件后也未能启动：{1}',
  ],
  ['{0} has changed since the plan was created', '生成计划之后，{0} 已被更改'],
  ['Docker would not accept the changed {0}: {1}', 'Docker 不会接受更改后的 {0}：{1}'],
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
    'Check the log of the agent: it shows whether the agent could listen there. Docker was not changed.',
    '请查看 agent 的日志：其中会说明能否在该地址监听。Docker 未作改动。',
  ],
  ["Docker's firewall chains are still missing", 'Docker 的防火墙规则链仍然缺失'],
  [
    'Restart Docker manually (systemctl restart docker) and check iptables -t nat -S DOCKER.',
    '请手工重启 Docker（systemctl restart docker），并查看 iptables -t nat -S DOCKER。',
  ],
  // Keys, tokens, services
  [
    'Restore the recovery kit of this cluster{0}, or create a new management token{1}.',
    '请导入该集群的恢复包{0}，或创建新的管理令牌{1}。',
  ],
  ['the leader does not run on a host of the document', 'leader 不在文档中的主机上运行'],
  ['cannot write the reset file in {0}', '无法在 {0} 中写入重置文件'],
  ['Consul does not know its new management token yet', 'Consul 还不认识新的管理令牌'],
  [
    'the management token of this cluster was created before, and this computer does not have it',
    '此集群的管理令牌早已生成，而本机没有保存它',
  ],
  ['the servers have no leader', '服务器没有领导者'],
  ['Consul does not allow a new management token yet', 'Consul 还不允许生成新的管理令牌'],
  ['{0} has its token, but has not registered itself yet', '{0} 已有令牌，但尚未注册自己'],
  ['Check the agent’s log.', '请查看 agent 的日志。'],
  [
    'the configuration of autopilot is being changed by another client at the same time',
    'autopilot 的配置同时被其他客户端修改',
  ],
  ['Find out what else changes it, and apply again.', '请查明还有谁在修改它，然后再次应用。'],

  ['cannot inspect {0}, and {1} was not written', '无法查看 {0}，没有写入 {1}'],
  ['LAN pool of {0}', '{0} 的 LAN 池'],
  ['WAN pool', 'WAN 池'],
  ['not every agent has the new key yet: {0}', '还有 agent 没有新密钥：{0}'],
  [
    'The old key is still in use; restore every agent and change the key again.',
    '旧密钥仍在使用；请让所有 agent 恢复后再次更换密钥。',
  ],
  ['not every agent uses the new key yet: {0}', '还有 agent 未改用新密钥：{0}'],
  [
    'Both keys are kept; restore every agent and change the key again.',
    '两个密钥都已保留；请让所有 agent 恢复后再次更换密钥。',
  ],
  ['not registered as in the document: {0}', '未按文档注册：{0}'],
  ['still registered: {0}', '仍在注册：{0}'],
  ['services of {0}: {1}', '{0} 的服务：{1}'],
  [
    'Check the agent’s log. A service that was registered with the same id over the HTTP API has to be deregistered first.',
    '请查看 agent 的日志。若有人通过 HTTP API 以相同的 id 注册了服务，需先将其注销。',
  ],
  ['{0} has been changing this host since {1} ({2})', '{0} 自 {1} 起正在更改此主机（{2}）'],
  ['services of {0} are not back yet: {1}', '{0} 上的服务尚未恢复：{1}'],
  ['the ACLs of the primary datacenter have not been replicated yet', '主数据中心的 ACL 尚未复制过来'],
];
