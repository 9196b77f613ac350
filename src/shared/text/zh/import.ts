/** What import finds on hosts, and what its document does not carry. */
import type { Sentences } from './types.js';

export const importing: Sentences = [
  // Refusals
  ['no container with a running Consul agent', '没有运行 Consul agent 的容器'],
  [
    'Start it first, or leave this host out. Agents that run without Docker cannot be imported.',
    '请先启动它，或不包括这台主机。不在 Docker 中运行的 agent 无法导入。',
  ],
  ['several Consul agents are running here: {0}', '这里运行着多个 Consul agent：{0}'],
  [
    'Raftyard manages one agent on each machine: leave this host out. Keep them running: without its servers a cluster loses its quorum. To watch them, write a document with an entry for each under hosts, with its httpApi.',
    'Raftyard 在每台机器上只管理一个 agent：请不包括这台主机。请让它们继续运行：失去 server 的集群会失去法定人数。如果要查看它们，请编写一份文档，在 hosts 下为每个 agent 写一项，并写明它的 httpApi。',
  ],
  [
    '{0} and {1} are one machine: Raftyard shows several agents there, and changes none of them',
    '{0} 和 {1} 是同一台机器：Raftyard 会显示那里的多个 agent，但不会更改它们',
  ],
  ['Run one agent on each machine.', '请在每台机器上只运行一个 agent。'],
  [
    '{0} and {1} are in two clusters, although both are in a datacenter named {2}',
    '{0} 和 {1} 属于两个不同的集群，尽管它们的数据中心都名为 {2}',
  ],
  ['Import each cluster into its own document.', '请把每个集群导入各自的文档。'],
  ['the HTTP API of {0} answers over HTTPS only, at {1}', '{0} 的 HTTP API 只通过 HTTPS 应答，地址是 {1}'],
  [
    'Raftyard asks over HTTP, through SSH: let the agent answer on the loopback (ports.http: 8500, addresses.http: 127.0.0.1), and import again.',
    'Raftyard 通过 SSH 以 HTTP 查询：请让 agent 在回环地址应答（ports.http: 8500、addresses.http: 127.0.0.1），然后重新导入。',
  ],
  ['the HTTP API of {0} answers only inside its container', '{0} 的 HTTP API 只在其容器内应答'],
  ['the HTTP API of {0} answers only at {1}', '{0} 的 HTTP API 只在 {1} 应答'],
  [
    'Status and the live view ask at the host’s loopback or at the address that the agent advertises. Let it answer there (in a container with its own network: -client=0.0.0.0, published with -p 127.0.0.1:8500:8500), and import again.',
    '状态和实时视图在主机的回环地址或 agent 通告的地址上查询。请让它在那里应答（容器使用自己的网络时：-client=0.0.0.0，并用 -p 127.0.0.1:8500:8500 发布端口），然后重新导入。',
  ],
  // Command line
  ['the document is not valid yet: {0}', '文档还不是有效的：{0}'],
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
    '{0}: the data of {1} is lost with its container: no volume or directory keeps it',
    '{0}：{1} 的数据会随容器一起丢失：没有卷或目录保存它',
  ],
  ['{0}: the data of {1} is in {2}', '{0}：{1} 的数据在 {2}'],
  [
    '{0}: {1} does not use the host’s network; other agents know {2} as {3}',
    '{0}：{1} 使用自己的网络，而不是主机网络；其他 agent 所知的 {2} 的地址是 {3}',
  ],
  [
    '{0}: {1} belongs to {2}, which may re-create it under another name: import it again then',
    '{0}：{1} 由 {2} 管理，可能会以其他名称重新创建：届时请重新导入',
  ],
  [
    '{0}: {1} was started with --rm and is removed when it stops',
    '{0}：{1} 是用 --rm 启动的，停止后会被删除',
  ],
  [
    '{0}: the document does not carry what {1} was started with: {2}',
    '{0}：文档不包含 {1} 启动时的以下选项：{2}',
  ],
  // Agents
  [
    '{0}: the agent does not say how it runs ({1}); the document has what its container was started with',
    '{0}：agent 没有说明自己的运行方式（{1}）；文档采用容器启动时的设置',
  ],
  [
    '{0}: {1} uses the ports {2} instead of Consul’s own; the document has no key for them',
    '{0}：{1} 使用端口 {2}，而不是 Consul 的默认端口；文档中没有对应的键',
  ],
  [
    '{0}: the HTTP API of {1} answers at {2}, which the document contains',
    '{0}：{1} 的 HTTP API 在 {2} 应答，文档中已写明',
  ],
  // The document, and plans for adopted containers
  [
    '"{0}" is not an IP address with a port such as 192.0.2.11:8500',
    '“{0}” 不是带端口的 IP 地址，例如 192.0.2.11:8500',
  ],
  [
    '"{0}" is neither an address of this host nor its loopback',
    '“{0}” 既不是这台主机的地址，也不是它的回环地址',
  ],
  [
    '{0} is for agents that Raftyard adopted as they are, and secure is not: remove one of the two',
    '{0} 用于 Raftyard 原样接管的 agent，而 secure 不适用于它们：请删除其中一个',
  ],
  [
    'The adopted container of {0} is gone, and a new one would lack what it was started with: {1}',
    '{0} 被接管的容器已不存在，而新容器会缺少它启动时的以下选项：{1}',
  ],
  [
    'Start it again as it was. If the node can do without this, remove {0} on the host.',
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
    'Start it again as it was: without a leader, a new server cannot get the data from others. If the cluster may begin empty, remove {0} on the host.',
    '请按原样重新启动它：没有 leader 时，新的 server 无法从其他 server 获取数据。如果集群可以从空数据开始，请删除主机上的 {0}。',
  ],
  [
    '{0} could not join {1}: its agents require {2}, which Raftyard does not have',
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
    'The document says that the HTTP API of {0} answers at {1}, as that of an adopted agent; one that Raftyard starts answers at port 8500 of the loopback',
    '文档写明 {0} 的 HTTP API 在 {1} 应答，这是被接管的 agent 的设置；由 Raftyard 启动的 agent 在回环地址的 8500 端口应答',
  ],
  ['Remove httpApi from the host in the document.', '请从文档中该主机下删除 httpApi。'],
  [
    '{0} keeps running {1}: its container was adopted and is not changed, although the document contains {2}',
    '{0} 继续运行 {1}：它的容器是被接管的，会保持原样，尽管文档中写的是 {2}',
  ],
  [
    'To change the image, re-create the container yourself, or remove it and let Raftyard create one.',
    '要更换镜像，请自行重新创建容器，或删除它并让 Raftyard 创建新的。',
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
    'import again with an ACL token that may read: --token env:NAME, file:PATH or prompt on the command line, the checkbox below the hosts in the app',
    '请用有读取权限的 ACL 令牌重新导入：命令行使用 --token env:NAME、file:PATH 或 prompt，应用中使用主机下方的选项',
  ],
  ['ACL token of the cluster', '集群的 ACL 令牌'],
  [
    '--token takes no token, but where it is: env:NAME, file:PATH or prompt',
    '--token 不接受令牌本身，而是它的位置：env:NAME、file:PATH 或 prompt',
  ],
  [
    'ACL token, if the cluster has ACLs: env:NAME, file:PATH or prompt; the document keeps the reference',
    'ACL 令牌（如果集群启用了 ACL）：env:NAME、file:PATH 或 prompt；文档中只保存引用',
  ],
  [
    '{0} also has {1}, whose hosts were not given: add them, or the document lacks these nodes',
    '{0} 还有 {1}，但没有给出它们的主机：请加上这些主机，否则文档会缺少这些节点',
  ],
  [
    'the datacenters {0} are not joined over WAN gossip, and Raftyard joins those of one document when it next starts an agent: import them separately if they are to stay apart',
    '数据中心 {0} 没有通过 WAN gossip 连接，而 Raftyard 下次启动 agent 时会连接同一文档中的数据中心：如果它们应保持独立，请分别导入',
  ],
  [
    'the servers of {0} expect to be {1}, and {2} were found',
    '{0} 的 server 预期共有 {1} 台，而找到了 {2} 台',
  ],
  [
    'the document turns on metrics for Prometheus; these agents have none until they are re-created: {0}',
    '文档开启了 Prometheus 指标；以下 agent 要在重新创建后才会提供：{0}',
  ],
];
