/** Import findings, and settings that the imported document cannot represent. */
import type { Sentences } from './types.js';

export const importing: Sentences = [
  // Refusals
  ['no container with a running Consul agent', '没有运行 Consul agent 的容器'],
  [
    'Start it first, or leave this host out. Agents that run without Docker cannot be imported.',
    '请先启动 agent，或排除此主机。不在 Docker 中运行的 agent 无法导入。',
  ],
  ['several Consul agents are running on this host: {0}', '此主机上运行着多个 Consul agent：{0}'],
  [
    'Raftyard manages one agent per machine, so leave this host out. Keep the agents running: a cluster loses quorum without its servers. To watch them, write a document with one entry per agent under hosts, each with its httpApi.',
    'Raftyard 在每台机器上只管理一个 agent，请排除此主机。不要停止这些 agent，否则集群可能失去法定人数。如需监视，请编写文档，在 hosts 下为每个 agent 各写一项并填写 httpApi。',
  ],
  [
    '{0} and {1} are the same machine: Raftyard can show several agents on one machine, but does not change them',
    '{0} 和 {1} 是同一台机器：Raftyard 会显示那里的多个 agent，但不会更改它们',
  ],
  ['Run one agent on each machine.', '请在每台机器上只运行一个 agent。'],
  [
    '{0} and {1} belong to different clusters, although both are in a datacenter named {2}',
    '{0} 和 {1} 属于两个不同的集群，尽管它们的数据中心都名为 {2}',
  ],
  ['Import each cluster into its own document.', '请把每个集群导入各自的文档。'],
  ['the HTTP API of {0} accepts only HTTPS, at {1}', '{0} 的 HTTP API 只接受 HTTPS，地址为 {1}'],
  [
    'Raftyard uses HTTP through SSH. Make the agent listen on the loopback address (ports.http: 8500, addresses.http: 127.0.0.1), then import again.',
    'Raftyard 通过 SSH 使用 HTTP 访问。请让 agent 监听回环地址（ports.http: 8500、addresses.http: 127.0.0.1），然后重新导入。',
  ],
  ['the HTTP API of {0} is reachable only inside its container', '{0} 的 HTTP API 只能在其容器内访问'],
  ['the HTTP API of {0} is reachable only at {1}', '{0} 的 HTTP API 只能通过 {1} 访问'],
  [
    'Status and the live view connect to the host’s loopback address or the agent’s advertise address. Make the API listen there (for a container with its own network: -client=0.0.0.0, published with -p 127.0.0.1:8500:8500), then import again.',
    '状态查询和实时视图通过主机的回环地址或 agent 的通告地址连接。请让 API 监听该地址（容器使用独立网络时：-client=0.0.0.0，并用 -p 127.0.0.1:8500:8500 发布端口），然后重新导入。',
  ],
  // Command line
  ['the document is not valid yet: {0}', '文档尚未通过校验：{0}'],
  [
    'Wrote {0}. Correct it, and check it with: raftyard validate {1}',
    '已写入 {0}。请更正后用以下命令检查：raftyard validate {1}',
  ],
  // Containers
  [
    'the hosts run different images ({0}); the document uses {1}',
    '各主机运行的镜像不同（{0}）；文档使用 {1}',
  ],
  ['{0}: {1} ({2}), server', '{0}：{1}（{2}），server'],
  ['{0}: {1} ({2}), client', '{0}：{1}（{2}），client'],
  [
    '{0}: the data of {1} is not in a volume or directory and is lost with its container',
    '{0}：{1} 的数据不在数据卷或目录中，会随容器一起丢失',
  ],
  ['{0}: the data of {1} is in {2}', '{0}：{1} 的数据在 {2}'],
  [
    '{0}: {1} does not use the host network; other agents reach {2} at {3}',
    '{0}：{1} 未使用主机网络；其他 agent 通过 {3} 访问 {2}',
  ],
  [
    '{0}: {1} is managed by {2}, which may recreate it under another name; if so, import it again',
    '{0}：{1} 由 {2} 管理，可能会以其他名称重建：届时请重新导入',
  ],
  [
    '{0}: {1} was started with --rm and is removed when it stops',
    '{0}：{1} 是用 --rm 启动的，停止后会被删除',
  ],
  ['{0}: the document omits these start options of {1}: {2}', '{0}：文档不包含 {1} 启动时的以下选项：{2}'],
  // Agents
  [
    '{0}: cannot read the agent’s runtime configuration ({1}); the document uses its container’s start options',
    '{0}：无法读取 agent 的运行配置（{1}）；文档采用容器的启动选项',
  ],
  [
    '{0}: {1} uses the non-default ports {2}; the document has no key for them',
    '{0}：{1} 使用端口 {2}，而不是 Consul 的默认端口；文档中没有对应的键',
  ],
  [
    '{0}: the HTTP API of {1} listens on {2}, which is recorded in the document',
    '{0}：{1} 的 HTTP API 监听 {2}，已写入文档',
  ],
  // The document, and plans for adopted containers
  [
    '"{0}" is not an IP address with a port such as 192.0.2.11:8500',
    '“{0}”不是带端口的 IP 地址，例如 192.0.2.11:8500',
  ],
  [
    '"{0}" is neither an address of this host nor a loopback address',
    '“{0}”既不是此主机的地址，也不是它的回环地址',
  ],
  [
    '{0} is only for adopted agents, which do not support secure: remove one of the two',
    '{0} 用于 Raftyard 原样接管的 agent，而 secure 不适用于它们：请删除其中一个',
  ],
  [
    'The adopted container of {0} is gone, and a new one would lack these start options: {1}',
    '{0} 被接管的容器已不存在，而新容器会缺少它启动时的以下选项：{1}',
  ],
  [
    'Start it again as it was. If the node does not need these options, remove {0} on the host.',
    '请按原样重新启动它。如果该节点不需要这些选项，请删除主机上的 {0}。',
  ],
  [
    'The adopted container of {0} is gone, and a new one does not use its data in {1}',
    '{0} 被接管的容器已不存在，而新容器不使用它在 {1} 中的数据',
  ],
  [
    'The new agent gets the cluster’s data from the servers. To keep the node ID and the services registered with the agent, start the container again as it was.',
    '新的 agent 会从 server 获取集群的数据。要保留节点 ID 和在该 agent 注册的服务，请按原样重新启动容器。',
  ],
  [
    'Start it again as it was: without a leader, a new server cannot get the data from the others. To start with an empty cluster instead, remove {0} on the host.',
    '请按原样重新启动它：没有 leader 时，新的 server 无法从其他 server 获取数据。如果集群可以从空数据开始，请删除主机上的 {0}。',
  ],
  [
    '{0} would be unable to join {1}: its agents require {2}, which Raftyard does not have',
    '{0} 无法加入 {1}：它的 agent 要求{2}，而 Raftyard 没有',
  ],
  ['a gossip key', 'gossip 密钥'],
  ['a certificate', '证书'],
  ['an ACL token', 'ACL 令牌'],
  [
    'Start this agent yourself, configured like the others, and adopt it.',
    '请自行启动这个 agent，配置与其他 agent 相同，然后接管它。',
  ],
  [
    'The document sets the HTTP API of {0} to {1}, which applies only to adopted agents; agents that Raftyard starts listen on loopback port 8500',
    '文档将 {0} 的 HTTP API 设为 {1}，这只适用于接管的 agent；由 Raftyard 启动的 agent 监听回环地址的 8500 端口',
  ],
  ['Remove httpApi from the host in the document.', '请从文档中该主机下删除 httpApi。'],
  [
    '{0} keeps running {1}: its container was adopted and is not changed, although the document specifies {2}',
    '{0} 继续运行 {1}：它的容器是被接管的，会保持原样，尽管文档中写的是 {2}',
  ],
  [
    'To change the image, recreate the container yourself, or remove it and let Raftyard create one.',
    '要更换镜像，请自行重建容器，或删除它并让 Raftyard 创建新的。',
  ],
  // The cluster
  [
    'gossip is encrypted, and Raftyard does not have the key: containers that it creates cannot join',
    'gossip 已加密，而 Raftyard 没有密钥：由它创建的容器无法加入',
  ],
  [
    'the agents use TLS, and Raftyard does not have their CA: containers that it creates get no certificate',
    'agent 使用 TLS，而 Raftyard 没有它们的 CA：由它创建的容器得不到证书',
  ],
  [
    'ACLs are on: containers that Raftyard creates have no token and cannot register',
    'ACL 已启用：由 Raftyard 创建的容器没有令牌，无法注册',
  ],
  [
    'import again with an ACL token that has read access: use --token env:NAME, file:PATH or prompt on the command line, or the checkbox below the hosts in the app',
    '请用有读取权限的 ACL 令牌重新导入：在命令行中使用 --token env:NAME、file:PATH 或 prompt，或在桌面应用中勾选主机下方的选项',
  ],
  ['Cluster ACL token', '集群的 ACL 令牌'],
  [
    '--token takes a reference, not the token itself: env:NAME, file:PATH or prompt',
    '--token 的值应为引用而非令牌本身：env:NAME、file:PATH 或 prompt',
  ],
  [
    'ACL token, if ACLs are enabled: env:NAME, file:PATH or prompt; the document stores only the reference',
    'ACL 令牌（如果集群启用了 ACL）：env:NAME、file:PATH 或 prompt；文档中只保存引用',
  ],
  [
    '{0} also has {1}, whose hosts were not specified: add them, or the document will omit these nodes',
    '{0} 中还有 {1}，但未指定其主机：请添加这些主机，否则文档中将缺少这些节点',
  ],
  [
    'the datacenters {0} are not joined over WAN gossip, but Raftyard joins the datacenters of a document the next time it starts an agent: import them separately to keep them apart',
    '数据中心 {0} 没有通过 WAN gossip 连接，而 Raftyard 下次启动 agent 时会连接同一文档中的数据中心：如果它们应保持独立，请分别导入',
  ],
  ['{0} expects {1} servers, but {2} were found', '{0} 预期有 {1} 台 server，实际找到 {2} 台'],
  [
    'the document enables Prometheus metrics; these agents serve none until they are recreated: {0}',
    '文档开启了 Prometheus 指标；以下 agent 要在重建后才会提供：{0}',
  ],
];
