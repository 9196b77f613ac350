import type { Sentences } from './types.js';

export const containerApi: Sentences = [
  [
    'api: containers needs Consul {0} or later, which can listen on two addresses; use a later image, or api: loopback',
    'api: containers 需要 Consul {0} 或更高版本，才能同时监听两个地址；请使用更新的镜像，或改用 api: loopback',
  ],
  [
    'without ACLs, every container on these hosts controls the cluster; turn on secure.acl, or use api: loopback',
    '未启用 ACL 时，这些主机上的任何容器都能控制集群；请启用 secure.acl，或改用 api: loopback',
  ],
  [
    'The API is open to every container on these hosts: without ACLs, each of them controls the cluster.',
    'API 对这些主机上的所有容器开放：未启用 ACL，任何一个容器都能控制集群。',
  ],
  [
    'api: containers without ACLs: every container on the hosts controls the cluster',
    'api: containers 且未启用 ACL：主机上的任何容器都能控制集群',
  ],
  [
    'Until ACLs are enforced at the end of this run, every container on these hosts can use the API without a token.',
    'ACL 在本次执行结束时才生效；在此之前，这些主机上的任何容器无需令牌即可使用 API。',
  ],
  [
    '{0} listens on {1}:{2}, and api: containers reserves that port for the agent',
    '{0} 正在监听 {1}:{2}，而 api: containers 需要把该端口留给 agent',
  ],
  ['Move it to another port, or use api: loopback.', '请让它改用其他端口，或改用 api: loopback。'],
  [
    'Docker’s default bridge {0} is also the host’s network: other machines on it can reach the API',
    'Docker 的默认网桥 {0} 同时也是主机所在的网络：该网络中的其他机器能够访问 API',
  ],
  [
    'Give Docker a bridge of its own, or use api: loopback.',
    '请为 Docker 配置独立的网桥，或改用 api: loopback。',
  ],
  [
    'Cannot set a drop rule because neither nft nor iptables works on this host: a machine that routes {0} to this host can reach the API',
    '此主机上 nft 和 iptables 均不可用，无法设置拦截规则：把 {0} 路由到此主机的机器能够访问 API',
  ],
  [
    'Install nftables or iptables, or use api: loopback.',
    '请安装 nftables 或 iptables，或改用 api: loopback。',
  ],
  [
    'Without systemd, the drop rule is lost at a reboot: a machine that routes {0} to this host can then reach the API',
    '没有 systemd，拦截规则会在重启后丢失：届时把 {0} 路由到此主机的机器能够访问 API',
  ],
  ['Run {0} at boot, before Docker starts.', '请在开机时、Docker 启动之前运行 {0}。'],
  [
    'With firewall: leave, containers reach the API only if {0} accepts port {1} from Docker’s bridges',
    '设置为 firewall: leave 时，只有 {0} 放行来自 Docker 网桥的 {1} 端口流量，容器才能访问 API',
  ],
  ['Add these rules: {0}', '可添加以下规则：{0}'],
  ['{0} does not listen on {1}:{2}: containers cannot reach it', '{0} 没有监听 {1}:{2}：容器无法访问它'],
  [
    'The agent reads the bridge’s address when it starts. Restart it.',
    'agent 只在启动时读取网桥地址，请重启它。',
  ],
  [
    '{0} runs in an adopted container, which is not changed: api: containers does not set its listen address or block other machines',
    '{0} 运行在接管的容器中，该容器不会被更改：api: containers 既不设置它的监听地址，也不拦截其他机器',
  ],
  [
    'Remove `"bridge": "none"` from daemon.json, or use api: loopback.',
    '请从 daemon.json 中删除 `"bridge": "none"`，或改用 api: loopback。',
  ],
  ['Block API access from other machines on {0}', '阻止其他机器访问 {0} 上的 API'],
  ['the drop rule for port {0} may not persist', '{0} 端口的拦截规则可能无法保持'],
  ['the drop rule for port {0} is missing or incomplete', '{0} 端口的拦截规则缺失或不完整'],
  ['port {0} accepts connections from this host and its containers only', '{0} 端口只接受本机及其容器的连接'],
  ['Remove the drop rule for the API from {0}', '从 {0} 移除 API 的拦截规则'],
  ['Check the API for containers on {0}', '检查 {0} 上供容器使用的 API'],
  ['{0} responds', '{0} 有响应'],
  ['cannot set the drop rule for the API: {0}', '无法设置 API 的拦截规则：{0}'],
  [
    'Check that nft or iptables works on the host, or use api: loopback.',
    '请确认主机上的 nft 或 iptables 可用，或改用 api: loopback。',
  ],
  ['the API does not respond on {0}: {1}', 'API 在 {0} 上没有响应：{1}'],
  ['Check the agent log for the addresses it listens on.', 'agent 的日志中列出了它监听的地址。'],
];
