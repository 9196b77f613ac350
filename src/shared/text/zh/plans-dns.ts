/** Plans: DNS for containers and hosts. */
import type { Sentences } from './types.js';

export const planDns: Sentences = [
  // issues
  [
    'Install and start systemd-resolved, or turn dns.hosts off.',
    '请安装并启动 systemd-resolved，或关闭 dns.hosts。',
  ],
  [
    'Link /etc/resolv.conf to /run/systemd/resolve/stub-resolv.conf, or turn dns.hosts off.',
    '请将 /etc/resolv.conf 链接到 /run/systemd/resolve/stub-resolv.conf，或关闭 dns.hosts。',
  ],
  [
    'Set these servers on the link (netplan, NetworkManager, systemd-networkd) and not in resolved.conf, or turn dns.hosts off.',
    '请在网络连接上（netplan、NetworkManager、systemd-networkd）而不是 resolved.conf 中设置这些服务器，或关闭 dns.hosts。',
  ],
  [
    'Turn dns.containers on, which makes Consul listen on port 53, or turn dns.hosts off.',
    '请启用 dns.containers（Consul 将监听 53 端口），或关闭 dns.hosts。',
  ],
  [
    'Set `bind-interfaces` and `except-interface={0}` in dnsmasq and restart it, or stop it.',
    '请为 dnsmasq 设置 `bind-interfaces` 和 `except-interface={0}` 并重启它，或停止它。',
  ],
  [
    'List unbound’s addresses with `interface:`, excluding that of {0}, and restart it. Or stop it.',
    '请用 `interface:` 列出 unbound 监听的地址（不含 {0} 的地址）并重启它，或停止它。',
  ],
  [
    'Set `listen-on` in named to exclude the address of {0}, and restart it. Or stop it.',
    '请将 named 的 `listen-on` 设为不含 {0} 地址的列表并重启它，或停止它。',
  ],
  [
    'Remove DNSStubListenerExtra for this address from resolved.conf, and restart systemd-resolved.',
    '请从 resolved.conf 中去掉针对该地址的 DNSStubListenerExtra，并重启 systemd-resolved。',
  ],
  [
    'Configure {0} not to use that address, or turn dns off in the document.',
    '请让 {0} 不再占用该地址，或在文档中关闭 dns。',
  ],
  [
    "Consul's DNS needs port {0}, and {1} uses {2}:{3}/{4}",
    'Consul 的 DNS 需要监听端口 {0}，而 {1} 已占用 {2}:{3}/{4}',
  ],
  [
    "Consul's DNS needs port {0}, but Red Hat (UBI) images do not allow Consul to listen on ports below 1024",
    'Consul 的 DNS 需要监听端口 {0}，而面向 Red Hat 的镜像（UBI）不允许 Consul 监听 1024 以下的端口',
  ],
  [
    'Use the same version without ubi in its tag, or turn dns.containers off.',
    '请使用同一版本中标签不带 ubi 的镜像，或关闭 dns.containers。',
  ],
  [
    'Docker was installed from snap, which configures and restarts it; daemon.json in /etc has no effect',
    '这里的 Docker 来自 snap，由 snap 配置和重启；/etc 中的 daemon.json 不起作用',
  ],
  ['without systemd, Raftyard cannot restart Docker Engine', '没有 systemd，Raftyard 无法重启 Docker Engine'],
  [
    'Use the distribution’s or Docker’s own package, or turn dns.containers off.',
    '请使用发行版或 Docker 官方的软件包，或关闭 dns.containers。',
  ],
  [
    'Docker has no default bridge with an IPv4 address for containers to reach Consul on',
    'Docker 没有带 IPv4 地址的默认网桥，容器无法通过它访问 Consul',
  ],
  [
    'Remove `"bridge": "none"` from daemon.json, or turn dns.containers off.',
    '请从 daemon.json 中去掉 `"bridge": "none"`，或关闭 dns.containers。',
  ],
  [
    'the Docker Engine service sets --dns or --dns-search, and dockerd does not start if daemon.json sets them too',
    'Docker Engine 的服务已设置 --dns 或 --dns-search，若 daemon.json 中也有同样的设置，dockerd 将无法启动',
  ],
  [
    'Move these options from the service to daemon.json and restart Docker, then plan again.',
    '请将这些选项从服务移到 daemon.json 并重启 Docker，然后重新生成计划。',
  ],
  [
    'systemd-resolved is not running on this host, and it is required to forward a single domain to Consul',
    '此主机没有运行 systemd-resolved，而只有它能把单个域名转发给 Consul',
  ],
  [
    'programs on this host do not use systemd-resolved: /etc/resolv.conf lists other servers',
    '此主机上的程序不使用 systemd-resolved：/etc/resolv.conf 指向其他服务器',
  ],
  [
    'systemd-resolved sends all queries to {0}, including those for .consul',
    'systemd-resolved 把所有查询都发往 {0}，包括 .consul',
  ],
  [
    'systemd {0} can query DNS servers on port 53 only, but Consul listens on port {1}',
    'systemd {0} 只能查询 53 端口的 DNS 服务器，而 Consul 监听的是 {1} 端口',
  ],
  ['name resolution on this host was not checked', '尚未检查此主机的名称解析'],
  ['Check the hosts again.', '请重新检查主机。'],
  [
    '{0} runs in an adopted container, which Raftyard does not change, so its DNS address cannot be set',
    '{0} 运行在接管的容器中，Raftyard 不会更改该容器，因此无法设置其 DNS 地址',
  ],
  [
    'Turn dns off, or remove the container so that Raftyard creates its own.',
    '请关闭 dns，或删除该容器，由 Raftyard 创建自己的容器。',
  ],
  [
    'this host has no upstream DNS server for other names: it lists only loopback addresses, or none',
    '此主机没有可解析其他域名的上游 DNS 服务器：未配置，或只有回环地址',
  ],
  ['Set the servers in dns.upstream.', '请在 dns.upstream 中设置服务器。'],
  [
    'Docker Engine is restarted; live-restore keeps all containers running.',
    'Docker Engine 会重启；live-restore 使所有容器保持运行。',
  ],
  ['Docker Engine is restarted, which also restarts {0}.', 'Docker Engine 会重启，{0} 也会随之重启。'],
  [
    'Docker Engine is restarted, which also restarts {0}; the restart policy would leave {1} stopped, so Raftyard starts each one again.',
    'Docker Engine 会重启，{0} 也会随之重启；{1} 按其重启策略不会自动启动，由 Raftyard 重新启动。',
  ],
  [
    'This host now uses the DNS servers {0}, while its containers and Consul still use {1} for other names',
    '此主机现在使用 DNS 服务器 {0}，而它的容器和 Consul 仍用 {1} 解析其他名称',
  ],
  [
    'Containers get their DNS settings at startup: running containers use Consul after their next restart.',
    '容器在启动时获得 DNS 设置：正在运行的容器从下次启动起使用 Consul。',
  ],
  // steps
  ["Allow containers to reach Consul's DNS through {0}", '在 {0} 中允许容器访问 Consul 的 DNS'],
  ['Remove {0} for DNS from {1}', '从 {1} 中删除用于 DNS 的 {0}'],
  [
    'Set Consul as the DNS server for containers on {0}, and restart Docker',
    '将 Consul 设为 {0} 上容器的 DNS 服务器，并重启 Docker',
  ],
  ['Restore Docker’s DNS settings on {0}, and restart it', '恢复 {0} 上 Docker 的 DNS 设置，并重启 Docker'],
  ['Restore name resolution on {0}', '恢复 {0} 原来的名称解析'],
  ['Resolve .consul with Consul on {0}', '在 {0} 上通过 Consul 解析 .consul'],
  ["Query Consul's DNS on {0}", '检查 {0} 上 Consul 的 DNS'],
  ['Record the resources that Raftyard manages', '记录此后由 Raftyard 管理的内容'],
  ['no DNS settings: containers use the host’s', '没有 DNS 设置：容器使用主机的设置'],
  ['dns {0}; search {1}', 'dns {0}；search {1}'],
  ['port 53 is closed to containers', '53 端口对容器关闭'],
  ['destroy removes exactly these rules', '销毁时只删除这些规则'],
  ['destroy restores the previous settings', '销毁时恢复原有设置'],
  ['restored to its original state; later changes by others are kept', '恢复原状；他人此后的修改会保留'],
  ['systemd-resolved forwards .consul to Consul', 'systemd-resolved 把 .consul 转发给 Consul'],
  ['{0} is deleted', '{0} 已删除'],
  ['systemd-resolved sends all queries to other servers', 'systemd-resolved 把所有查询都发往其他服务器'],
  ['not used yet', '尚未使用'],
  ['{0}:{1} resolves {2}', '{0}:{1} 能解析 {2}'],
  ['recorded earlier', '先前已有记录'],
  ['{0} records the previous state and what Raftyard creates', '{0} 记录之前的状态和 Raftyard 创建的内容'],
];
