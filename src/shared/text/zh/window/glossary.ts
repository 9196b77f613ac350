import type { Sentences } from '../types.js';

export const glossary: Sentences = [
  ['What does “{0}” mean?', '“{0}”是什么意思？'],
  ['Agent', 'Agent'],
  [
    'The Consul process that runs on every machine of the cluster. It answers DNS and HTTP for the services beside it, runs their health checks, and works as a server or as a client.',
    '集群中每台机器上运行的 Consul 进程。它为身边的服务提供 DNS 和 HTTP 接口并执行健康检查，以 server 或 client 模式工作。',
  ],
  [
    'Each node of the picture is one agent, in one container on its host.',
    '图中每个节点就是一个 agent，运行在其主机的一个容器里。',
  ],
  [
    'An agent that keeps the cluster’s state and votes in Raft. Servers answer requests, speak with other datacenters, and elect one leader among themselves. Three or five in each datacenter are usual.',
    '保存集群状态并参与 Raft 投票的 agent。它们响应请求、与其他数据中心通信，并从中选出一个 leader。每个数据中心通常有三个或五个。',
  ],
  [
    'A rounded square on the canvas. Three survive the loss of one.',
    '画布上的圆角方形。三个 server 可承受失去一个。',
  ],
  [
    'An agent without state of its own: it takes part in LAN gossip, checks what runs beside it, and passes every request on to a server. It needs few resources, and there may be any number.',
    '自身不保存状态的 agent：参与 LAN gossip，检查身边的服务，把所有请求转发给 server。占用资源很少，数量不限。',
  ],
  ['A circle on the canvas. Its loss costs no votes.', '画布上的圆形。失去它不影响投票。'],
  ['LAN gossip', 'LAN gossip'],
  [
    'All agents of a datacenter exchange the list of members, in small messages passed from one agent to the next (port 8301, TCP and UDP). This detects failed agents, and no agent needs a complete list of servers.',
    '数据中心的所有 agent 通过逐个传递的小消息交换成员信息（8301 端口，TCP 和 UDP）。这样能发现失效的 agent，也没有 agent 需要完整的 server 列表。',
  ],
  [
    'The thin lines between servers, with their round-trip time. UDP that is blocked shows as agents that fail and come back every half minute.',
    'server 之间的细线，并标出往返时间。若 UDP 被阻断，会看到 agent 每半分钟左右故障又恢复。',
  ],
  ['WAN gossip', 'WAN gossip'],
  [
    'The servers of all datacenters form a second pool (port 8302). Through it a request can go to any server of another datacenter, which hands it to its own leader.',
    '所有数据中心的 server 组成第二个 gossip 池（8302 端口）。请求可经由它到达另一数据中心的任一 server，再转交给那里的 leader。',
  ],
  [
    'The thick dashed lines between datacenters. Two datacenters in one topology are joined this way.',
    '数据中心之间的粗虚线。同一拓扑中的两个数据中心就是这样连接的。',
  ],
  [
    'The protocol by which the servers agree on the state. They elect a leader; every write goes through it, and is committed once more than half of the voters have it in their log.',
    'server 之间达成一致的协议。选出一个 leader，所有写入都经过它；当超过半数的投票者已写入日志时，写入才算成功。',
  ],
  [
    'The crown marks the leader. Log index and applied index show how up to date each server is.',
    '皇冠标记 leader。“Raft 日志”和“已应用”表示每个 server 的进度。',
  ],
  ['bootstrap-expect', 'bootstrap-expect'],
  [
    'How many servers must have joined before the first election. It prevents the parts of a new cluster from each electing a leader. Once there is state, it is ignored.',
    '首次选举之前必须有多少个 server 加入。它防止新集群的各部分各自选出 leader。有了状态之后就不再使用。',
  ],
  [
    'The flag. In the robust style every server carries the same number; in the classic style only the flagged one does.',
    '即旗帜标记。健壮方式下每个 server 都带同一个数字；经典方式下只有被标记的那个带有。',
  ],
  ['retry-join', 'retry-join'],
  [
    'Addresses that an agent tries until one of them lets it join the gossip pool. One member is enough: the agent learns about the others through gossip.',
    'agent 反复尝试加入的地址，直到其中一个让它进入 gossip 池。只要联系上一个成员即可，其余成员通过 gossip 得知。',
  ],
  [
    'Every node lists servers other than itself, because joining itself would count as success and end the attempts.',
    '每个节点只列出自己以外的 server，因为加入自己也算成功，会使重试提前结束。',
  ],
  [
    'The IP address at which the others reach an agent. On a machine with several networks it must be one that the other members can reach.',
    'agent 告知其他成员用来访问自己的 IP 地址。在有多个网络的机器上，它必须是其他成员能够到达的那一个。',
  ],
  [
    'Taken from the host’s address if that is an IP address; otherwise you set it.',
    '主机地址是 IP 时直接采用；否则需要您填写。',
  ],
  ['Quorum', '法定人数（quorum）'],
  [
    'More than half of the voters: 2 of 3, 3 of 5. With fewer there is no leader, and writes are rejected; reads in stale mode still work.',
    '超过半数的投票者：3 个中的 2 个，5 个中的 3 个。不足时没有 leader，无法写入；stale 模式的读取仍然可用。',
  ],
  [
    'The datacenter says how many servers may fail before that happens.',
    '数据中心的说明会指出在此之前可以失去多少个 server。',
  ],
  [
    'A server that counts in elections and in the majority for writes. A new server first catches up as a non-voter and is promoted after some ten seconds of being stable.',
    '在选举和写入多数中计数的 server。新的 server 先以非投票者身份追上进度，稳定约十秒后才成为投票者。',
  ],
  [
    'Shown live on each card. Consul 0.5.2 does not report it.',
    '实时显示在每张卡片上。Consul 0.5.2 无法提供，因此不作断言。',
  ],
  ['Raft multiplier', 'Raft 倍数'],
  [
    'Multiplies the timeouts after which servers notice that the leader has failed. 1 is the fastest and meant for production, 5 is Consul’s default for small machines, 10 the slowest.',
    '成倍延长 server 判断 leader 失效的超时时间。1 最快，适合生产环境；5 是 Consul 面向小型机器的默认值；10 最宽容。',
  ],
  [
    'Written to each server’s configuration. A value that is too low causes unnecessary elections on slow hosts.',
    '写入每个 server 的配置。主机较慢而数值过低时，会引起不必要的选举。',
  ],
  [
    'A group of agents on one fast network, with its own servers, leader and state. Datacenters are connected by WAN gossip and do not replicate each other’s data.',
    '同一高速网络中的一组 agent，拥有自己的 server、leader 和状态。数据中心之间通过 WAN gossip 相识，但不会互相复制数据。',
  ],
  ['An area on the canvas. Drop nodes into it.', '画布上的一个区域，把节点拖入其中即可。'],
  ['Data volume', '数据卷'],
  [
    'Where a server stores its Raft log, its snapshots and its node ID. A server that loses it returns as a new member, and the old one stays in the list as failed.',
    'server 存放 Raft 日志、快照和节点 ID 的地方。丢失数据卷的 server 会以陌生身份回来，旧身份则作为故障成员留在列表中。',
  ],
  [
    'A named Docker volume for each node, kept when its container is re-created.',
    '每个节点一个 Docker 命名卷，重建容器时保留。',
  ],
  [
    'Every agent answers DNS: web.service.consul gives the addresses of the healthy instances of the service web, node1.node.consul that of a node. Programs need no library for it.',
    '每个 agent 都能应答 DNS：web.service.consul 给出服务 web 的健康实例的地址，node1.node.consul 给出节点的地址。程序无需任何库。',
  ],
  [
    'By default it answers on port 8600 of each host’s loopback address, where no program looks for it. If DNS is turned on, containers and hosts send their queries to it.',
    '默认在每台主机回环地址的 8600 端口应答，没有程序会到那里查询。启用 DNS 后，容器和主机会向它查询。',
  ],
  ['ACLs', 'ACL'],
  [
    'Rules that determine who may do what. Every request carries a token, and a token has policies; without one almost nothing is allowed. The first token, which has all permissions, is created once when ACLs are turned on.',
    '规定谁可以做什么。每个请求都带有令牌，令牌对应策略；没有令牌几乎什么都不允许。第一个令牌可以做任何事，在启用 ACL 时只生成一次。',
  ],
  [
    'This management token stays in your keyring or vault. The live view and the Consul UI use a read-only token, and every agent has its own.',
    '该管理令牌保存在你的密钥环或密钥库中。实时视图和 Consul 界面使用只读令牌，每个 agent 只有自己的令牌。',
  ],
  [
    'Requests from agents to servers, and Raft traffic between servers, use TLS. Certificates from the cluster’s own CA prove which machine is a server of which datacenter; without one, no machine can connect or pose as a server.',
    'agent 到 server 的请求以及 server 之间的 Raft 都走 TLS。集群自有 CA 签发的证书说明哪台机器是哪个数据中心的 server；没有证书就无法接入，也无法冒充 server。',
  ],
  [
    'CA and certificates are created on this computer; the CA’s key never leaves your keyring or vault. An apply renews certificates without a restart.',
    'CA 和证书在本机生成；CA 的私钥从不离开密钥环或密钥库。应用时会自动换新证书，无需重启。',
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
