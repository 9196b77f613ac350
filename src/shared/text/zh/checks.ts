/** Preflight findings. */
import type { Sentences } from './types.js';

export const checks: Sentences = [
  ['{0} was adopted and is {1}', '{0} 已被接管，状态为{1}'],
  ['{0} is not present and will be sent from this computer', '{0} 不存在，将从本机发送'],
  // dns
  [
    'Consul answers DNS queries on {0}:{1}; {2} resolves other names',
    'Consul 在 {0}:{1} 应答 DNS 查询；其他名称由 {2} 解析',
  ],
  // firewall
  ['No firewall on the host', '主机上没有防火墙'],
  ['{0} is installed but not running', '{0} 已安装但未运行'],
  ['{0} is running and will not be changed', '{0} 正在运行，不会更改'],
  [
    'Open 8300/tcp, 8301/tcp and 8301/udp between the hosts yourself.',
    '请自行在主机之间开放 8300/tcp、8301/tcp 和 8301/udp。',
  ],
  [
    "Stopping {0} removes Docker's firewall rules, which {1} need; they are restored afterwards",
    '停止 {0} 会清除 {1} 所需的 Docker 防火墙规则；之后会恢复',
  ],
  ['{0} is running: only the required ports are opened', '{0} 正在运行：只开放所需的端口'],
  [
    '{0} is running (zone {1}): only the required ports are opened',
    '{0} 正在运行（区域 {1}）：只开放所需的端口',
  ],
  ['{0} is running and will be stopped and disabled', '{0} 正在运行，将被停止并禁用'],
  ['{0} is running (zone {1}) and will be stopped and disabled', '{0} 正在运行（区域 {1}），将被停止并禁用'],
  [
    "{0} rules filter incoming traffic; removing them would also remove Docker's rules, so they are kept",
    '{0} 规则过滤传入流量；删除它们会连同 Docker 的规则一起清除，因此予以保留',
  ],
  [
    'Choose the firewall mode `open`, or open the ports yourself.',
    '请选择防火墙模式 `open`，或自行开放端口。',
  ],
  [
    '{0} rules filter incoming traffic, and no service loads them at boot: the required ports stay open only until the host restarts',
    '{0} 规则过滤传入流量，但开机时没有服务加载它们：所需端口只开放到主机下次重启',
  ],
  [
    'The packages iptables-persistent (Debian) or iptables-services (Red Hat) load the rules again after a restart.',
    '软件包 iptables-persistent（Debian）或 iptables-services（Red Hat）会在重启后重新加载规则。',
  ],
  [
    'Enable nftables.service, which loads /etc/nftables.conf or /etc/sysconfig/nftables.conf.',
    '请启用 nftables.service，它会加载 /etc/nftables.conf 或 /etc/sysconfig/nftables.conf。',
  ],
  [
    '{0} rules filter incoming traffic ({1}): only the required ports are opened',
    '{0} 规则过滤传入流量（{1}）：只开放所需端口',
  ],
  // index
  ['{0} is present and matches the pinned digest', '{0} 已存在，且与固定的摘要一致'],
  [
    '{0} is present and matches the pinned digest (Consul {1})',
    '{0} 已存在，且与固定的摘要一致（Consul {1}）',
  ],
  ['{0} belongs to this cluster and is {1}', '{0} 属于本集群，{1}'],
  ['{0} ({1}) as {2}, {3} ms', '{0}（{1}），用户 {2}，{3} ms'],
  ['no systemd', '没有 systemd'],
  [
    '{0}, SELinux enforcing: mounts are relabeled for containers (:Z)',
    '{0}，SELinux 强制模式：挂载会为容器重新打标签（:Z）',
  ],
  ['permissive', '宽容模式'],
  ['disabled', '未启用'],
  ['{0}, SELinux {1}', '{0}，SELinux {1}'],
  ["Its clock is {0} behind this computer's", '主机时钟比本机慢 {0}'],
  ["Its clock is {0} ahead of this computer's", '主机时钟比本机快 {0}'],
  [
    'Turn on time synchronization (chrony, systemd-timesyncd).',
    '请开启时间同步（chrony、systemd-timesyncd）。',
  ],
  ["Clock within {0} of this computer's", '时钟与本机相差不超过 {0}'],
  ['logged in as root', '以 root 登录'],
  ['sudo without password', '免密码 sudo'],
  ['sudo with password', '需要密码的 sudo'],
  ['Docker cannot be used', '无法使用 Docker'],
  [
    '`docker` on this host is Podman, not Docker Engine',
    '此主机上的 `docker` 是 Podman，而不是 Docker Engine',
  ],
  [
    'Install Docker Engine, or choose another host. Podman’s Docker API cannot change restart policies, which safe upgrades require.',
    '请安装 Docker Engine，或选择其他主机。Podman 的 Docker API 不能更改重启策略，而安全升级需要这一点。',
  ],
  [
    'Docker runs in rootless mode: its containers cannot use the real host network',
    'Docker 以 rootless 模式运行：容器无法使用真正的主机网络',
  ],
  ['Use a system-wide Docker Engine.', '请使用系统级的 Docker Engine。'],
  [
    '{0}, installed from snap: it can access only parts of the file system',
    '{0}，通过 snap 安装：只能访问部分文件系统',
  ],
  [
    'Prefer the distribution’s or Docker’s own package; a working directory outside /home may not be visible.',
    '建议使用发行版或 Docker 官方的软件包；/home 之外的工作目录可能不可见。',
  ],
  [
    'The `docker` CLI is not installed: consul-start.sh needs it, apply does not',
    '未安装 `docker` 命令：apply 不需要，但 consul-start.sh 需要',
  ],
  [
    'To run start scripts, install it: on Debian 13 and later, `apt-get install docker-cli`.',
    '要运行启动脚本，请先安装它：在 Debian 13 及更高版本上执行 `apt-get install docker-cli`。',
  ],
  [
    'Docker maps users (userns-remap); Consul’s container runs with --userns=host, which the host network requires',
    'Docker 启用了用户映射（userns-remap）；Consul 容器以 --userns=host 运行，这是使用 host 网络的前提',
  ],
  ['Docker does not start at boot', 'Docker 不会随系统启动'],
  ['Cannot determine whether Docker starts at boot', '无法判断 Docker 是否随系统启动'],
  ['Docker starts at boot', 'Docker 随系统启动'],
  ['{0} is present', '{0} 已存在'],
  ['{0} is present (Consul {1})', '{0} 已存在（Consul {1}）'],
  [
    '{0} is present, but cannot be verified as the pinned image; it will be pulled or loaded again',
    '{0} 已存在，但无法验证它就是固定的镜像；将重新拉取或加载',
  ],
  [
    'Docker {0} can no longer pull {1} (image manifest schema 1)',
    'Docker {0} 已无法拉取 {1}（镜像清单为 schema 1）',
  ],
  [
    'Use a current image such as hashicorp/consul, or load a saved image{0}.',
    '请使用 hashicorp/consul 等较新的镜像，或加载已保存的镜像{0}。',
  ],
  ['{0} is not present, and this host cannot pull it: {1}', '{0} 不在主机上，且主机无法拉取：{1}'],
  ['the registry refused the request', '镜像仓库拒绝了请求'],

  ['{0} is not present and will be pulled', '{0} 不在主机上，将会拉取'],
  ['{0} is not present and will be pulled from {1}', '{0} 不在主机上，将会从 {1} 拉取'],
  ['another program', '其他程序'],
  ['{0} is in use by {1}', '{0} 已被 {1} 占用'],
  ['{0} are in use by {1}', '{0} 已被 {1} 占用'],
  [
    'Stop it, adopt it if it is a Consul container, or choose another host.',
    '请停止它；若是 Consul 容器也可接管它；或选择其他主机。',
  ],
  ["Consul's ports are free", 'Consul 的端口空闲'],
  ["Consul's ports are used by this cluster's container", 'Consul 的端口由本集群的容器使用'],
  [
    'The advertise address {0} is not on any interface of the host (NAT?)',
    '通告地址 {0} 不在主机的任何网络接口上（NAT？）',
  ],
  [
    'Set `advertise` to an address that the other hosts can reach: {0}.',
    '请将 `advertise` 设为其他主机能访问的地址：{0}。',
  ],
  [
    'The host has several private addresses ({0}) and advertises {1}',
    '主机有多个内网地址（{0}），通告的是 {1}',
  ],
  ['Set `advertise` if the cluster should use another one.', '若集群应使用其他地址，请设置 `advertise`。'],
  ['Advertises {0}', '通告 {0}'],
  [
    'Connects to {0} from {1}, not from {2}: firewall rules allow both',
    '连接 {0} 时使用 {1} 而不是 {2}：防火墙规则对两者都放行',
  ],
  ["Only {0} GiB free for Docker's data", 'Docker 数据所在分区仅剩 {0} GiB'],
  ['Free up some space: Raft logs and snapshots grow.', '请腾出空间：Raft 日志和快照会增长。'],
  ['{0} GiB free', '可用 {0} GiB'],
  ['{0} is not a directory', '{0} 不是目录'],
  ['Move it elsewhere, or choose another working directory.', '请将其移走，或选择其他工作目录。'],
  ['{0} belongs to the Raftyard cluster {1}', '{0} 属于 Raftyard 集群 {1}'],
  ['Use another working directory, or destroy that cluster first.', '请使用其他工作目录，或先销毁那个集群。'],
  ['{0} has belonged to this cluster since {1}', '{0} 自 {1} 起属于本集群'],
  ['Not created by Raftyard: {0}', '不是由 Raftyard 创建：{0}'],
  ['{0} exists', '{0} 已存在'],
  ['{0} will be created', '将创建 {0}'],
  ['stopped', '已停止'],
  ['{0} belongs to this cluster and keeps restarting', '{0} 属于本集群，正在反复重启'],
  [
    'A container named {0} ({1}, {2}) already exists and does not belong to this cluster',
    '已有名为 {0} 的容器（{1}，{2}），它不属于本集群',
  ],
  [
    'Adopt it{0}, give the node another container name, or remove it yourself.',
    '请接管它{0}、为节点指定其他容器名称，或自行删除它。',
  ],
  ['Another Consul container: {0} ({1}, {2})', '另一个 Consul 容器：{0}（{1}，{2}）'],
  ['A volume named {0} does not belong to this cluster', '名为 {0} 的数据卷不属于本集群'],
  ['Rename or remove it yourself.', '请自行改名或删除。'],
  ['The data volume {0} exists: its data is kept', '数据卷 {0} 已存在：其中的数据会保留'],
];
