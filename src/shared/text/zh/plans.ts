/** Plans: agents, datacenters, and the cluster as a whole. */
import type { Sentences } from './types.js';

export const plans: Sentences = [
  [
    'cannot confirm that every server of {0} supports MinQuorum, which requires Consul {1}',
    '无法确定 {0} 的每台 server 都支持 MinQuorum（自 Consul {1} 起）',
  ],
  ['Upgrade Consul first.', '请先升级 Consul。'],
  ['no server of {0} reports the current MinQuorum', '{0} 没有 server 报告当前的 MinQuorum'],
  [
    'Check that the cluster has a leader, and that this computer has its tokens{0}; then plan again.',
    '请确认集群有 leader，且本机存有其令牌{0}，然后重新生成计划。',
  ],
  // autopilot
  [
    '{0} has {1} servers, but autopilot may remove failed ones until {2} are left (MinQuorum)',
    '{0} 有 {1} 台 server，但 autopilot 可能不断移除故障的 server，直到只剩 {2} 台（MinQuorum）',
  ],
  [
    'Set MinQuorum to the number of servers, now and in every later apply{0}.',
    '请将 MinQuorum 设为 server 的数量，此后每次执行都会保持一致{0}。',
  ],
  ['Set autopilot’s MinQuorum to {0} in {1}', '把 {1} 的 autopilot 的 MinQuorum 设为 {0}'],
  ['MinQuorum 0, the default', 'MinQuorum 0，Consul 的默认值'],
  ['MinQuorum {0}', 'MinQuorum {0}'],
  [
    'MinQuorum {0}: failed servers stay members; the rest of autopilot’s configuration is unchanged',
    'MinQuorum {0}：故障的 server 仍是成员；autopilot 的其余配置不变',
  ],
  // datacenter
  ['{0} is unreachable: {1}; nothing is changed there', '无法访问 {0}：{1}；不会变更该主机'],
  ['no host information', '没有主机信息'],
  // in-turn
  ['Recreate {0} {1}', '重建 {0} {1}'],
  ['{0} or {1}', '{0} 或 {1}'],
  [
    'One agent at a time: servers first with the leader last, then clients. A server is stopped only if the others are healthy, up to date and have quorum without it. The next one waits until it has recovered.',
    '逐个处理 agent：先 server（leader 最后），再 client。只有其余 server 健康、数据已同步且满足法定人数时，才会停止一台 server；待其恢复后再处理下一台。',
  ],
  [
    'Clients follow the servers in batches of clientsAtOnce. Each batch waits until the previous one has recovered.',
    'client 在 server 之后处理，每批 clientsAtOnce 个；等它们恢复后才处理下一批。',
  ],
  [
    'One server at a time, with no leader to confirm that stopping it is safe. You requested this by entering the cluster name.',
    '逐台处理 server，但没有 leader 可确认停止是否安全。您已通过输入集群名称确认此操作。',
  ],
  [
    '{0} has one server: it accepts no writes while {1} is stopped',
    '{0} 只有一台 server：{1} 停止期间无法写入',
  ],
  [
    '{0} has two servers: it accepts no writes while {1} is stopped',
    '{0} 只有两台 server：{1} 停止期间无法写入',
  ],
  // life
  [
    '{0} has no leader, or none of its agents responds, so Raftyard only starts agents there. Remaining: recreate {1}',
    '{0} 没有 leader，或其 agent 都没有响应，因此 Raftyard 只会启动 agent。尚待完成：重建 {1}',
  ],
  [
    'Restore its servers, then apply again. If they cannot recover without this change, confirm with the cluster name: {0} recreates them one at a time, without checking that they are safe to stop.',
    '请先恢复 server，然后重新执行变更。如果必须先做此变更才能恢复，请用集群名称确认：{0} 会逐台重建，但不检查停止是否安全。',
  ],
  [
    '{0} has no leader, or none of its agents responds, so Raftyard only starts agents there. Remaining: change the keys of all agents',
    '{0} 没有 leader，或其 agent 都没有响应，因此 Raftyard 只会启动 agent。尚待完成：更换所有 agent 的密钥',
  ],
  ['Restore its servers, and apply again.', '请先恢复其 server，然后重新执行变更。'],
  // old-containers
  [
    'It is left over from an interrupted update, and is removed only after its replacement is healthy.',
    '这是重建中断后遗留的容器，待替代容器恢复健康后才会删除。',
  ],
  // rejoin-age
  [
    'To rejoin it with fresh data, run docker rm -f -v {0}{1} on its host and apply again. Only if no other server has newer data, increase serverRejoinAgeMax in the document.',
    '如需以全新的数据重新加入，请在其主机上运行 docker rm -f -v {0}{1}，然后重新执行变更。只有确认其他 server 没有更新的数据时，才可在文档中调大 serverRejoinAgeMax。',
  ],
  ['{0} hours', '{0} 小时'],
  ['{0} days', '{0} 天'],
  [
    'serverRejoinAgeMax is ignored: the image’s Consul version is unknown, and versions before 1.15.3 would not start with it',
    '已忽略 serverRejoinAgeMax：镜像的 Consul 版本未知，而 1.15.3 之前的版本设置此项后无法启动',
  ],
  [
    'serverRejoinAgeMax is ignored: Consul {0} does not support it and would not start with it',
    '已忽略 serverRejoinAgeMax：Consul {0} 不支持此项，设置后无法启动',
  ],
  [
    '{0} was stopped for {1} while other servers were or may have been running: its data is older than theirs, and Consul refuses to start it after {2} hours (server_rejoin_age_max)',
    '{0} 已停止 {1}，期间其他 server 可能仍在运行：其数据已落后，停止超过 {2} 小时后 Consul 会拒绝启动（server_rejoin_age_max）',
  ],
  [
    '{0} was stopped for {1}, and Consul refuses to start servers after {2} hours (server_rejoin_age_max): {3}. Raftyard starts them anyway, with their existing data: confirm that no other server of this cluster runs elsewhere or was replaced in the meantime',
    '{0} 已停止 {1}，而 Consul 拒绝启动停止超过 {2} 小时的 server（server_rejoin_age_max）：{3}。Raftyard 仍会以现有数据启动它们：请确认此集群没有其他 server 在别处运行，期间也没有被替换',
  ],
  ['Allow {0} to start after {1}', '允许 {0} 在离线 {1} 后启动'],
  ['Consul refuses to start it: stopped for more than {0} hours', 'Consul 拒绝启动它：停止超过 {0} 小时'],
  [
    'server_metadata.json is deleted from its data; Consul creates it again when it starts',
    '其数据中的 server_metadata.json 被删除；Consul 启动时会重新写入',
  ],
  [
    'The other data is not changed. This is safe if all servers were stopped at the same time.',
    '其他数据不变。如果所有 server 是同时停止的，这样做是安全的。',
  ],
  // steps
  ['bootstrap flags', '引导参数'],
  ['Start {0} {1} (container {2})', '启动 {0} {1}（容器 {2}）'],
  ['Start {0} again', '重新启动 {0}'],
  ['Remove the container {0}', '删除容器 {0}'],
  ['Wait for quorum in {0}', '等待 {0} 达到法定人数'],
  ['Wait for {0} in {1}', '等待 {1} 中的 {0}'],
  ['Wait for {0} agents in {1}', '等待 {1} 中的 {0} 个 agent'],
  ['Join the cluster as soon as the agent responds', 'agent 响应后立即加入集群'],
  ['Join {0} to the other datacenters', '将 {0} 与其他数据中心互联'],
  ['Test the ports from {0} to every other node', '测试从 {0} 到其他各节点的端口'],
  ['no container', '没有容器'],
  ['{0} running {1}', '{0} 运行 {1}'],
  ['destroy removes it', '销毁时会删除'],
  ['absent', '不存在'],
  ['checked with Consul', '由 Consul 确认'],
  ['alive in the LAN gossip pool: {0}', '在 LAN gossip 池中存活：{0}'],
  ['agents not joined', 'agent 尚未加入集群'],
  ['one LAN gossip pool: {0}', '同一个 LAN gossip 池：{0}'],
  ['Joins immediately instead of waiting for -retry-join.', '立即加入，无需等待 -retry-join 重试。'],
  ['datacenters not joined', '数据中心尚未互联'],
  ['one WAN gossip pool: {0}', '同一个 WAN gossip 池：{0}'],
  ['Joins immediately instead of waiting for -retry-join-wan.', '立即加入，无需等待 -retry-join-wan 重试。'],
  ['untested', '未测试'],
  ['8300/tcp, 8301/tcp and 8301/udp are reachable', '8300/tcp、8301/tcp 和 8301/udp 均可访问'],
  // destroy
  ['Remove the data volume {0}', '删除数据卷 {0}'],
  ['{0} agents ({1})', '{0} 个 agent（{1}）'],
  ['Starts {0}.', '启动 {0}。'],
  ['Restarts {0}.', '重启 {0}。'],
  ['Stops {0}.', '停止 {0}。'],
  ['Restarts Docker, with all its containers, on {0}.', '在 {0} 上重启 Docker 及其所有容器。'],
  ['Turns the firewall off on {0}.', '关闭 {0} 上的防火墙。'],
  ['Deletes the data of {0}: this cannot be undone.', '删除 {0} 的数据：无法撤销。'],
  ['Deletes the daily snapshots on {0}: this cannot be undone.', '删除 {0} 上的每日快照：无法撤销。'],
  ['The Consul upgrade cannot be undone.', 'Consul 的升级无法撤销。'],
  ['The last run took {0}.', '上次用时 {0}。'],
  ['Remove {0} added by Raftyard from {1}', '从 {1} 中删除 Raftyard 添加的 {0}'],
  [
    "Check Docker's firewall chains, and restore them if they were flushed",
    '检查 Docker 的防火墙规则链，如被清空则恢复',
  ],
  ['Remove {0}', '删除 {0}'],
  ['{0} is unreachable: {1}; nothing is removed there', '无法访问 {0}：{1}；不会删除该主机上的内容'],
  ['Run destroy again when the host is reachable.', '主机恢复后请再次执行销毁。'],
  ['The data volume {0} is kept', '数据卷 {0} 会保留'],
  ['contains the Raft state, the KV store and the catalog', '存有 Raft 状态、KV 存储和服务目录'],
  ['permanently deleted', '永久删除'],
  ['restored to its original state', '恢复原状'],
  [
    '{0} was changed after Raftyard stopped it, and is left as is',
    'Raftyard 停止 {0} 之后有人改动过它；保持现状',
  ],
  ['stopped and disabled by Raftyard', '由 Raftyard 停止并禁用'],
  ["starting firewalld can flush Docker's chains", '启动 firewalld 可能清除 Docker 的规则链'],
  ['no container on this host publishes ports', '此主机上没有容器发布端口'],
  ['published ports work again for {0}', '{0} 发布的端口恢复可用'],
  ['running, starts at boot, as before', '运行中，随系统启动，与之前相同'],
  ['running, does not start at boot, as before', '运行中，不随系统启动，与之前相同'],
  ['stopped, starts at boot, as before', '已停止，随系统启动，与之前相同'],
  ['stopped, does not start at boot, as before', '已停止，不随系统启动，与之前相同'],
  ['a directory managed by Raftyard', '由 Raftyard 管理的目录'],
  ['a file managed by Raftyard', '由 Raftyard 管理的文件'],
  ['deleted if it is empty', '为空时删除'],
  [
    '{0} was edited manually after Raftyard wrote it, and is kept',
    'Raftyard 写入 {0} 之后有人手动修改过；会保留',
  ],
  // document-issues
  ['{0} and {1}', '{0} 和 {1}'],
  [
    'Port {0} is open to everyone who can reach the hosts: without ACLs, they control the cluster.',
    '任何能访问主机的人都能访问 {0} 端口；未启用 ACL 时即可控制集群。',
  ],
  [
    'Port {0} is open to everyone who can reach the hosts: their tokens determine what they can do.',
    '任何能访问主机的人都能访问 {0} 端口，其权限由令牌决定。',
  ],
  [
    'Port {0} is open to everyone who can reach the hosts: without TLS, tokens are sent unencrypted.',
    '任何能访问主机的人都能访问 {0} 端口：没有 TLS 时，令牌以明文传输。',
  ],
  [
    'The servers’ {0} are exposed along with the API unless a host firewall blocks them: DNS, and gRPC in Consul {1} and later',
    '除非被主机防火墙拦截，否则 server 的 {0} 会随 API 一起开放：DNS，以及 Consul {1} 起的 gRPC',
  ],
  [
    'The firewall of every host is stopped and disabled; no port is protected afterwards.',
    '每台主机的防火墙都会停止并禁用；之后没有任何端口受保护。',
  ],
  [
    'The Raft state is on an anonymous volume, and is lost if a container is removed or replaced without Raftyard.',
    'Raft 状态放在匿名卷上，不通过 Raftyard 删除或替换容器时会丢失。',
  ],
  [
    '-{0} is ignored: Consul {1} does not support it and would not start with it',
    '已忽略 -{0}：Consul {1} 不支持该选项，设置后无法启动',
  ],
  [
    '{0} is ignored: Consul {1} accepts only {2} and would not start with it',
    '已忽略 {0}：Consul {1} 只接受 {2}，否则无法启动',
  ],
  // plan
  [
    'During the run, the lock {0} prevents other changes on each changed host; it is removed at the end.',
    '执行期间，每台有变更的主机上都有 {0}，防止他人同时修改；结束后会删除。',
  ],
  [
    'Cannot read the autopilot settings in {0}; they are left unchanged',
    '无法读取 {0} 的 autopilot 设置，因此保持不变',
  ],
  [
    'This requires a leader, the cluster’s tokens if ACLs are enabled, and Consul {0} or later.',
    '这需要有 leader、集群的令牌（如果启用了 ACL），以及 Consul {0} 或更高版本。',
  ],
  ['Update the autopilot settings in {0}', '更改 {0} 的 autopilot 设置'],
  ['Consul’s defaults', 'Consul 的默认值'],
  [
    'prometheus is ignored: Consul {0} does not support it and would not start with it',
    '已忽略 prometheus：Consul {0} 不支持此项，设置后无法启动',
  ],
  [
    'an adopted container is not changed: it serves Prometheus metrics only if its own configuration enables them, and alerts on gauges fire only if it sets disable_hostname = true',
    '已接管的容器不会被改动：只有它自己的配置开启了 Prometheus 指标，才会提供这些指标；还须设置 disable_hostname = true，基于 gauge 的告警才会触发',
  ],
];
