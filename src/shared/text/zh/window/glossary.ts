import type { Sentences } from '../types.js';

export const glossary: Sentences = [
  ['What does “{0}” mean?', '“{0}”是什么意思？'],
  ['Agent', 'Agent'],
  [
    'The Consul process that runs on every machine in the cluster. It serves DNS and HTTP for local services, runs their health checks, and acts as a server or a client.',
    '集群中每台机器上运行的 Consul 进程。它为本地服务提供 DNS 和 HTTP 接口并执行健康检查，以 server 或 client 模式运行。',
  ],
  [
    'Each node on the canvas is one agent, in one container on its host.',
    '画布上的每个节点就是一个 agent，运行在所在主机的容器中。',
  ],
  [
    'An agent that stores the cluster’s state and votes in Raft. Servers handle requests, communicate with other datacenters, and elect a leader among themselves. A datacenter usually has three or five.',
    '保存集群状态并参与 Raft 投票的 agent。server 负责处理请求、与其他数据中心通信，并选出一个 leader。每个数据中心通常有三台或五台。',
  ],
  [
    'A rounded square on the canvas. Three servers tolerate the loss of one.',
    '画布上的圆角方形。三台 server 可容忍一台故障。',
  ],
  [
    'A stateless agent that takes part in LAN gossip, checks local services, and forwards requests to a server. Clients need few resources, and you can run any number of them.',
    '无状态的 agent：参与 LAN gossip，检查本地服务，并把请求转发给 server。占用资源很少，数量不限。',
  ],
  [
    'A circle on the canvas. Losing a client does not affect quorum.',
    '画布上的圆形。client 故障不影响法定人数。',
  ],
  ['LAN gossip', 'LAN gossip'],
  [
    'All agents of a datacenter exchange the list of members, in small messages passed from one agent to the next (port 8301, TCP and UDP). This detects failed agents, and no agent needs a complete list of servers.',
    '数据中心的所有 agent 通过逐个传递的小消息交换成员信息（8301 端口，TCP 和 UDP）。这样能发现失效的 agent，也没有 agent 需要完整的 server 列表。',
  ],
  [
    'The thin lines between servers, with their round-trip times. If UDP is blocked, agents fail and return about every 30 seconds.',
    'server 之间的细线，并标出往返时间。若 UDP 被阻断，会看到 agent 每半分钟左右故障又恢复。',
  ],
  ['WAN gossip', 'WAN gossip'],
  [
    'The servers of all datacenters form a second pool (port 8302). A request can go to any server in another datacenter, which forwards it to its own leader.',
    '所有数据中心的 server 组成第二个 gossip 池（8302 端口）。请求可经由它到达另一数据中心的任一 server，再转交给那里的 leader。',
  ],
  [
    'The thick dashed lines between datacenters. Two datacenters in one topology are joined this way.',
    '数据中心之间的粗虚线。同一拓扑中的两个数据中心就是这样连接的。',
  ],
  [
    'The protocol by which the servers agree on the state. They elect a leader; every write goes through it, and is committed once more than half of the voters have it in their log.',
    'server 之间达成一致的协议。选出一个 leader，所有写入都经过它；当超过半数的投票成员已写入日志时，写入才算成功。',
  ],
  [
    'The crown marks the leader. Log index and applied index show how up to date each server is.',
    '皇冠标记 leader。“Raft 日志”和“已应用”表示每台 server 的进度。',
  ],
  ['bootstrap-expect', 'bootstrap-expect'],
  [
    'The number of servers that must join before the first election. It prevents parts of a new cluster from each electing a leader. It is ignored once the cluster has state.',
    '首次选举前必须加入的 server 数量，用于防止新集群的各部分各自选出 leader。集群已有状态后，此参数不再起作用。',
  ],
  [
    'The flag icon. In the robust style every server has the same number; in the classic style only the flagged server has one.',
    '即旗帜标记。稳健模式下每台 server 都设置相同的数值；经典模式下只有带标记的 server 设置。',
  ],
  ['retry-join', 'retry-join'],
  [
    'Addresses that an agent tries until one of them lets it join the gossip pool. One member is enough: the agent learns about the others through gossip.',
    'agent 反复尝试连接的地址，直到成功加入 gossip 池。只需连上一个成员，其余成员会通过 gossip 发现。',
  ],
  [
    'Every node lists servers other than itself, because joining itself would count as success and end the attempts.',
    '每个节点只列出自己以外的 server，因为加入自己也算成功，会使重试提前结束。',
  ],
  [
    'The IP address that other agents use to reach an agent. On a machine with several networks, it must be reachable by the other members.',
    '其他成员访问该 agent 所用的 IP 地址。机器连接多个网络时，必须选择其他成员能够访问的地址。',
  ],
  [
    'Taken from the host’s address if that is an IP address; otherwise you set it.',
    '主机地址是 IP 时直接采用；否则需要您填写。',
  ],
  ['Quorum', '法定人数（quorum）'],
  [
    'More than half of the voters: 2 of 3, 3 of 5. With fewer there is no leader, and writes are rejected; reads in stale mode still work.',
    '超过半数的投票成员：3 个中的 2 个，5 个中的 3 个。不足时没有 leader，无法写入；stale 模式的读取仍然可用。',
  ],
  [
    'Each datacenter shows how many servers can fail before quorum is lost.',
    '每个数据中心都会显示最多可容忍几台 server 故障。',
  ],
  [
    'A server that counts toward elections and the majority for writes. A new server first catches up as a non-voter, and is promoted after it has been stable for about ten seconds.',
    '参与选举并计入写入多数的 server。新的 server 先以非投票成员身份同步数据，稳定约十秒后成为投票成员。',
  ],
  [
    'Shown live on each card. Consul 0.5.2 does not report it.',
    '实时显示在每张卡片上。Consul 0.5.2 不报告此信息。',
  ],
  ['Raft multiplier', 'Raft 倍数'],
  [
    'Scales the timeouts that servers use to detect a failed leader. 1 is the fastest and is recommended for production, 5 is Consul’s default for small machines, and 10 is the slowest.',
    '按倍数调整 server 判定 leader 故障的超时时间。1 最快，适合生产环境；5 是 Consul 面向小型机器的默认值；10 最慢。',
  ],
  [
    'Written to each server’s configuration. A value that is too low causes unnecessary elections on slow hosts.',
    '写入每台 server 的配置。主机较慢而数值过低时，会引起不必要的选举。',
  ],
  [
    'A group of agents on one fast network, with its own servers, leader and state. Datacenters are connected by WAN gossip and do not replicate each other’s data.',
    '同一高速网络中的一组 agent，拥有独立的 server、leader 和状态。数据中心之间通过 WAN gossip 互联，但不会互相复制数据。',
  ],
  ['An area on the canvas. Drop nodes into it.', '画布上的一个区域，把节点拖入其中即可。'],
  ['Data volume', '数据卷'],
  [
    'Where a server stores its Raft log, its snapshots and its node ID. A server that loses it returns as a new member, and the old one stays in the list as failed.',
    'server 存放 Raft 日志、快照和节点 ID 的位置。丢失数据卷的 server 会作为新成员重新加入，原成员则以故障状态留在列表中。',
  ],
  [
    'A named Docker volume for each node, kept when its container is recreated.',
    '每个节点一个 Docker 命名卷，重建容器时保留。',
  ],
  [
    'Every agent serves DNS: web.service.consul resolves to the healthy instances of the service web, and node1.node.consul to a node. Programs need no client library.',
    '每个 agent 都提供 DNS：web.service.consul 解析到服务 web 的健康实例，node1.node.consul 解析到节点。程序无需引入任何库。',
  ],
  [
    'By default, it listens on port 8600 of each host’s loopback address, which programs do not query. With DNS enabled, containers and hosts send their queries to it.',
    '默认监听每台主机回环地址的 8600 端口，程序不会主动查询该端口。启用 DNS 后，容器和主机会向它发送查询。',
  ],
  ['ACLs', 'ACL'],
  [
    'Rules that determine who may do what. Every request carries a token, and a token has policies; without one almost nothing is allowed. The first token, which has all permissions, is created once when ACLs are turned on.',
    '用于控制访问权限的规则。每个请求都携带令牌，令牌关联策略；没有令牌时几乎所有操作都会被拒绝。启用 ACL 时会创建第一个令牌，它拥有全部权限，且只创建一次。',
  ],
  [
    'This management token stays in your keyring or vault. The live view and the Consul UI use a read-only token, and every agent has its own.',
    '该管理令牌保存在您的密钥环或密钥库中。实时视图和 Consul 界面使用只读令牌，每个 agent 只有自己的令牌。',
  ],
  [
    'Requests from agents to servers, and Raft traffic between servers, use TLS. Certificates from the cluster’s own CA prove which machine is a server of which datacenter; without one, no machine can connect or pose as a server.',
    'agent 到 server 的请求以及 server 之间的 Raft 都走 TLS。集群自有 CA 签发的证书说明哪台机器是哪个数据中心的 server；没有证书就无法接入，也无法冒充 server。',
  ],
  [
    'CA and certificates are created on this computer; the CA’s key never leaves your keyring or vault. An apply renews certificates without a restart.',
    'CA 和证书在本机生成，CA 私钥始终保存在密钥环或密钥库中。执行变更时会续期证书，无需重启。',
  ],
  ['Gossip encryption', 'Gossip 加密'],
  [
    'Every gossip message is encrypted and authenticated with one key (AES-256). Without the key, no one can read the list of members or join. All agents of all datacenters have the same key.',
    '每条 gossip 消息都用同一个密钥（AES-256）加密和认证。没有密钥的人既看不到成员列表，也无法加入。所有数据中心的所有 agent 使用同一个密钥。',
  ],
  [
    'The key is created on this computer and kept in your keyring or vault. On the hosts, only root can read it.',
    '密钥在本机生成，保存在密钥环或密钥库中；在主机上只有 root 能读取。',
  ],
];
