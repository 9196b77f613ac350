/** Plans: steps and blockers of a single host. */
import type { Sentences } from './types.js';

export const planHosts: Sentences = [
  // compare
  ['name {0} → {1}', '名称 {0} → {1}'],
  ['image {0} → {1}', '镜像 {0} → {1}'],
  ['host name {0} → {1}', '主机名 {0} → {1}'],
  ['network {0} → host', '网络 {0} → host'],
  ['restart policy {0} → always', '重启策略 {0} → always'],
  ['environment', '环境变量'],
  ['mounts', '挂载'],
  ['configuration file', '配置文件'],
  ['agent options', 'agent 选项'],
  // image
  ['no reason given', '未说明原因'],
  ['Load {0} from this computer', '从本机加载 {0}'],
  [
    '{0} does not exist: Docker Hub’s official image consul ended with Consul 1.15',
    '{0} 不存在：Docker Hub 的官方镜像 consul 止于 Consul 1.15',
  ],
  [
    'Use its successor, as in {0}, or load a saved image{1}.',
    '请改用其后继镜像（如 {0}），或加载已保存的镜像{1}。',
  ],
  ['Pull {0}', '拉取 {0}'],
  ['the image {0} could not be verified as {1}', '无法验证镜像 {0} 就是 {1}'],
  ['the image is pinned, and {0}', '镜像已固定摘要，而{0}'],
  [
    'Create the archive on this computer{0}, let the hosts pull the image, or remove the digest from the document.',
    '请在本机创建归档{0}、让主机自行拉取镜像，或从文档中删除摘要。',
  ],
  [
    '{0}: Docker could not query the registry for {1}, and the pull may fail: {2}',
    '{0}：Docker 无法向镜像仓库查询 {1}，拉取可能失败：{2}',
  ],
  [
    'Pull it once on this computer and send it over SSH, or load a saved image{0}.',
    '请在本机拉取一次并通过 SSH 发送，或加载已保存的镜像{0}。',
  ],
  [
    '{0} is a different image, or could not be verified as the pinned one',
    '{0} 是另一个镜像，或无法验证它就是固定的镜像',
  ],
  ['the image is not on the host', '镜像不在主机上'],
  [
    'Layers that the host already has are not sent again if its Docker Engine supports that.',
    '若引擎支持，主机已有的层不会再传送。',
  ],
  [
    'Logs in as {0} at {1}: the password is sent with this request only, and is not stored on the host.',
    '以 {0} 的身份登录 {1}：密码只随本次请求发送，不会保存在主机上。',
  ],
  // issues
  ['{0} is refused: {1}', '拒绝 {0}：{1}'],
  ['{0} is not root and cannot use sudo', '{0} 既不是 root，也不能使用 sudo'],
  [
    'Allow the user to use sudo, or log in as root: the working directory and the firewall require it.',
    '请给该用户 sudo 权限，或以 root 登录：工作目录和防火墙需要它。',
  ],
  [
    '{0} can use Docker, but is not root and cannot use sudo',
    '{0} 可以使用 Docker，但既不是 root，也不能使用 sudo',
  ],
  [
    'That is enough to check the hosts, watch the cluster, and start and stop nodes. For steps marked as root, allow the user to use sudo, or log in as root.',
    '这足以检查主机、监视集群以及启动和停止节点。标有 root 的步骤需要更多权限：请允许该用户使用 sudo，或以 root 登录。',
  ],
  ['See `docker info` on the host.', '请在主机上查看 `docker info`。'],
  ['cannot read the response from the agent of {0}: {1}', '无法读取 {0} 的 agent 的响应：{1}'],
  [
    'Check that Consul is what responds at that address, and which version it is.',
    '请确认该地址上运行的是 Consul，并检查其版本。',
  ],
  [
    '{0} runs in an adopted container, which Raftyard does not change, so it cannot get a gossip key',
    '{0} 运行在接管的容器中，Raftyard 不会更改该容器，因此无法为它设置 gossip 密钥',
  ],
  [
    'Turn secure.gossip off, or remove the container so that Raftyard creates its own.',
    '请关闭 secure.gossip，或删除该容器，由 Raftyard 创建自己的容器。',
  ],
  [
    '{0} would not start: with secure.tls, Consul {1} and later refuse -grpc-port={2} without -grpc-tls-port',
    '{0} 将无法启动：启用 secure.tls 时，Consul {1} 及以后的版本不接受没有 -grpc-tls-port 的 -grpc-port={2}',
  ],
  [
    'Add -grpc-tls-port=8503 to its agent options, or remove -grpc-port.',
    '请在它的 agent 选项中加入 -grpc-tls-port=8503，或去掉 -grpc-port。',
  ],
  [
    'A container named {0} ({1}) already exists and was not created by Raftyard',
    '已有名为 {0} 的容器（{1}），不是由 Raftyard 创建',
  ],
  [
    'A volume named {0} already exists and does not belong to this cluster',
    '已有名为 {0} 的数据卷，不属于本集群',
  ],
  ['{0} already exists and was not created by Raftyard', '{0} 已存在，不是由 Raftyard 创建'],
  [
    'Move it elsewhere, or choose another working directory in the document.',
    '请将其移走，或在文档中选择其他工作目录。',
  ],
  [
    '{0} was edited manually after Raftyard wrote it; the edit would be lost',
    'Raftyard 写入 {0} 之后有人手动修改过；修改会丢失',
  ],
  ['Stop {0}, or choose another host.', '请停止 {0}，或选择其他主机。'],
  ['Probably the container {0}: stop it or adopt it.', '很可能是容器 {0}：请停止或接管它。'],
  ['Port {0}/{1} is in use by {2}', '端口 {0}/{1} 已被 {2} 占用'],
  ['{0} on this host belongs to the Raftyard cluster {1}', '此主机上的 {0} 属于 Raftyard 集群 {1}'],
  [
    '{0}: the version of {1} is unknown, so the new Consul may not be able to read the data',
    '{0}：不知道 {1} 的版本，因此新的 Consul 可能无法读取数据',
  ],
  [
    'the data of {0} has a different location and format than {1} expects',
    '{0} 的数据位置和格式都与 {1} 所需的不同',
  ],
  [
    'Upgrade through the intermediate versions{0}, or create a new cluster and move the data (export and import).',
    '请经由中间版本逐步升级{0}，或新建集群并迁移数据（导出后导入）。',
  ],
  [
    '{0} would lose its data: Consul {1} or later created it, and Consul {2} would start with an empty Raft log, without an error',
    '{0} 会丢失数据：这些数据由 Consul {1} 或更高版本创建，而 Consul {2} 会从空的 Raft 日志开始，且不会报错',
  ],
  [
    'Use Consul {0} or later in the document. To downgrade, remove the volume {1} yourself, and restore a snapshot that the older Consul created.',
    '请在文档中使用 Consul {0} 或更高版本。要降级，请自行删除卷 {1}，然后恢复由旧版 Consul 生成的快照。',
  ],
  // node
  ['Adopt the running container {0}', '接管正在运行的容器 {0}'],
  [
    '{0} belongs to this cluster, but not to any node in the document; destroy removes it',
    '{0} 属于本集群，但不属于文档中的任何节点；销毁时会删除',
  ],
  [
    '{0}: the bootstrap flags differ from the document; this has no effect until the container is next recreated',
    '{0}：引导参数与文档不同；下次重建容器时生效，在那之前没有影响',
  ],
  [
    'The data of {0} is not on a volume: its new container starts without it, and gets a new node ID',
    '{0} 的数据不在数据卷中：新容器启动时没有这些数据，并会得到新的节点 ID',
  ],
  [
    'The data of {0} is on an anonymous volume, and is deleted with its container',
    '{0} 的数据位于匿名卷中，会随容器一起删除',
  ],
  ['not managed by Raftyard', '未由 Raftyard 管理'],
  [
    'recorded as part of this cluster; container and volume are not changed',
    '记录为本集群的一部分；容器和数据卷不变',
  ],
  ['destroy does not change an adopted container', '销毁时不会更改接管的容器'],
  // services
  ['Reload the services of {0}', '让 {0} 重新读取其服务定义'],
  ['Check the services of {0} in the catalog', '在服务目录中检查 {0} 的服务'],
  [
    'contains this node’s services and the agent token used to register them',
    '包含本节点的服务，以及用于注册它们的 agent 令牌',
  ],
  ['the previous services are registered', '注册的是原来的服务'],
  ['the document’s services are registered; nothing is restarted', '注册文档中的服务；无需重启'],
  ['deregistered: {0}', '已注销：{0}'],
  ['registered: {0}', '已注册：{0}'],
  [
    '{0} runs in an adopted container, which Raftyard does not change: its services are not registered',
    '{0} 运行在接管的容器中，Raftyard 不会更改该容器：它的服务不会被注册',
  ],
  [
    'Remove the container so that Raftyard creates its own, or remove the services from the document.',
    '请删除该容器，由 Raftyard 创建自己的容器；或从文档中去掉这些服务。',
  ],
  [
    'The Docker socket is mounted into {0} for a docker check: anyone who controls Consul there has root access to the host.',
    '为 docker 检查，Docker 套接字会挂载到 {0} 中：控制那里 Consul 的人就拥有主机的 root 权限。',
  ],
  [
    'The docker checks of {0} may not have access to Docker: this depends on the entrypoint of {1}, which is not on the host yet',
    '{0} 的 docker 检查可能无法访问 Docker：这取决于 {1} 的入口点（entrypoint），而主机上还没有该镜像',
  ],
  ['Load the image on the hosts first, and plan again.', '请先在主机上加载该镜像，然后重新生成计划。'],
  [
    'SELinux denies containers access to the Docker socket: the docker checks of {0} will stay critical',
    'SELinux 禁止容器访问 Docker 套接字：{0} 的 docker 检查将始终无法通过',
  ],
  ['Use an http, tcp or ttl check on this host.', '在此主机上请使用 http、tcp 或 ttl 检查。'],
  // steps
  ['Record the current state', '记录当前状态'],
  [
    'Another user can change {0}, and could redirect what root writes to {1}',
    '其他用户可以更改 {0}，从而把 root 写入 {1} 的内容引到别处',
  ],
  [
    'Choose a working directory that only root can change, or correct the owner and mode of {0}.',
    '请选择只有 root 能更改的工作目录，或修正 {0} 的所有者和权限。',
  ],
  [
    'Another user can change {0}: the files in {1} are kept, along with the firewall rules, DNS settings and daily snapshots recorded there',
    '其他用户可以更改 {0}：{1} 中的文件会保留，其中记录的防火墙规则、DNS 设置和每日快照也会保留',
  ],
  [
    'Correct the owner and mode of {0}, check the files, then try again.',
    '请修正 {0} 的所有者和权限，检查这些文件，然后重新运行。',
  ],
  ['{0} is outside {1} and is not removed', '{0} 不在 {1} 之下，不会被删除'],
  ['Add {0} to {1}', '在 {1} 中添加 {0}'],
  ['1 rule', '1 条规则'],
  ['{0} rules', '{0} 条规则'],
  ['Remove {0} from {1}: no longer needed', '从 {1} 中删除 {0}：已不再需要'],
  [
    '{0} keeps {1} that Raftyard added, because the cluster needs them; destroy removes them',
    '{0} 会保留 Raftyard 添加的 {1}，因为集群需要它们；销毁集群时会删除',
  ],
  ['Stop and disable {0}', '停止并禁用 {0}'],
  ['Create the working directory {0}', '创建工作目录 {0}'],
  ['Write {0}', '写入 {0}'],
  ['Create the data volume {0}', '创建数据卷 {0}'],
  ['nothing recorded', '尚无记录'],
  ['{0} stopped by an earlier apply', '{0} 已被先前的 apply 停止'],
  ['{0} running and started at boot', '{0} 运行中，随系统启动'],
  ['the ports are closed', '端口未开放'],
  [
    'No service loads the rules at boot: apply again after the host restarts.',
    '此主机开机时不会加载规则：主机重启后请重新执行变更。',
  ],
  ['{0} is running', '{0} 正在运行'],
  ['{0} starts at boot', '{0} 随系统启动'],
  [
    '{0} stopped; every port of this host is reachable from its networks',
    '{0} 停止；主机的每个端口都可从其网络访问',
  ],
  [
    'No port of this host is protected afterwards; opening only the needed ports is safer.',
    '之后此主机的任何端口都不受保护；只开放所需端口更安全。',
  ],
  ['destroy starts {0} again', '销毁时会重新启动 {0}'],
  [
    "starting or stopping firewalld can flush Docker's chains",
    '启动或停止 firewalld 可能清除 Docker 的规则链',
  ],
  [
    'If they are missing, Docker Engine is restarted; its containers start again according to their restart policies.',
    '若规则链丢失，会重启 Docker Engine；容器按各自的重启策略重新启动。',
  ],
  [
    'If they are missing, Docker Engine is restarted, which also restarts {0}.',
    '若规则链丢失，会重启 Docker Engine，{0} 也会随之重启。',
  ],
  ['destroy removes it if it is empty', '销毁时若为空则删除'],
  ['edited manually', '之后被手动修改过'],
  ['an earlier version', '较早的版本'],
  ['{0}, mode {1}', '{0}，权限 {1}'],
  ['destroy removes it, unless the data is kept', '除非保留数据，否则销毁时会删除'],
  // versions
  [
    '{0}: cannot determine the Consul version in {1} from its tag, an agent or the image; Raftyard uses the options of the newest version, which an older one may reject',
    '{0}：无法从标签、agent 或镜像得知 {1} 中 Consul 的版本；Raftyard 使用最新版本的选项，较早的版本可能不接受',
  ],
  [
    'Include a version in the tag (even with a digest, as in {0}@sha256:…), or load the image on the hosts first so that Raftyard can read the version from it.',
    '请在标签中写明版本（带摘要时也写，例如 {0}@sha256:…），或先在主机上加载该镜像：Raftyard 会从中读取版本。',
  ],
  [
    'cannot determine the Consul version in {0} on {1}, and the TLS configuration depends on it',
    '在 {1} 上无法得知 {0} 中 Consul 的版本，而 TLS 的配置取决于版本',
  ],
  [
    'docs/reference/consul-versions.md lists the patches to avoid.',
    '应避开的补丁版本见 docs/reference/consul-versions.md。',
  ],
  ['Consul {0} is no longer supported and receives no fixes', 'Consul {0} 已停止支持，不再修复缺陷'],
  [
    'Raftyard has not been tested with Consul {0}; support is based on its documentation only',
    'Raftyard 未在 Consul {0} 上测试过，仅依据其文档提供支持',
  ],
  [
    'Consul {0} is upgraded to {1}, which cannot be undone: an earlier Consul may not be able to read the data',
    'Consul 将从 {0} 升级到 {1}，升级后无法退回：更早的 Consul 可能无法读取数据',
  ],
  [
    'A snapshot is saved before the first agent is stopped. A guided upgrade also shows what changes in each version{0}.',
    '停止第一个 agent 之前会先保存快照。升级向导还会列出每个版本的变化{0}。',
  ],
  [
    'No snapshot is saved first. A guided upgrade shows what changes in each version{0}.',
    '不会预先保存快照。升级向导会列出每个版本的变化{0}。',
  ],
  ['Save a snapshot of {0} on this computer', '在本机保存 {0} 的快照'],
  ['{0} runs, and a newer Consul may change the data', '正在运行 {0}，更新的 Consul 可能会改变数据'],
  [
    'saved, verified and listed with the cluster’s snapshots{0}',
    '已保存并通过校验，可在集群的快照列表中查看{0}',
  ],
  [
    'no snapshot of {0} could be saved, so no agent was stopped: {1}',
    '无法保存 {0} 的快照，因此没有停止任何 agent：{1}',
  ],
  [
    'Fix this and apply again. To upgrade with no means of rolling back, skip the snapshot{0}.',
    '请解决此问题后重新执行。也可以跳过快照{0}，但升级后将无法回退。',
  ],
  [
    '{0} is not a full version and changes with each Consul release: hosts that pull it on different days run different versions, and a later pull is an unplanned upgrade',
    '{0} 没有写明完整版本，会随 Consul 的发布而变化：在不同日期拉取的主机会运行不同的版本，之后的一次拉取就是计划中没有显示的升级',
  ],
  [
    'Use a full version in the tag, as in {0}, or pin the current image{1}.',
    '请在标签中写明完整版本（如 {0}），或固定当前镜像{1}。',
  ],
];
