/** The topology document: validation errors, warnings and edit errors. */
import type { Sentences } from './types.js';

export const document: Sentences = [
  ['"{0}"', '“{0}”'],
  ['{0} (did you mean "{1}"?)', '{0}（是否指“{1}”？）'],
  ['1 more finding is not shown', '另有 1 项未显示'],
  ['{0} more findings are not shown', '另有 {0} 项未显示'],
  // YAML
  ['wrong indentation', '缩进不正确'],
  ['a tab is used for indentation; use spaces', '此处用制表符缩进；请使用空格'],
  [
    'a character is missing here: a quote, a bracket, a comma, or a space after : or before #',
    '此处缺少字符：引号、括号、逗号，或 : 之后、# 之前的空格',
  ],
  [
    'a nested value is on the same line as its key; put it on the next line and indent it',
    '嵌套的值与键在同一行；请另起一行并缩进',
  ],
  ['indented items inside [ ] or { }', '[ ] 或 { } 内出现了缩进的条目'],
  ['a key spans several lines, or a : is missing', '键跨越多行，或缺少 :'],
  [
    'an unknown escape sequence in double quotes; write a backslash twice',
    '双引号文本中有未知的转义；反斜杠应写两次',
  ],
  [
    'the file contains more than one YAML document; a topology is a single one',
    '文件中有多个 YAML 文档；一个拓扑只有一个文档',
  ],
  ['unexpected text', '此处有不应出现的内容'],
  ['this is not valid YAML', '此处不是有效的 YAML'],
  ['YAML tags and directives are not allowed in a topology', '拓扑中不能使用 YAML 标签和指令'],
  [
    'YAML aliases (*name) are not allowed in a topology; write out the value',
    '拓扑中不能使用 YAML 别名（*name）；请直接写出值',
  ],
  ['the document is larger than 4 MiB', '文档超过 4 MiB'],
  ['the document is nested too deeply', '文档嵌套层次过深'],
  ['a key must be a plain word', '键必须是普通的单词'],
  ['duplicate key "{0}"', '键“{0}”重复'],
  // Shape
  ['the document is empty; a topology begins with raftyard: {0}', '文档为空；拓扑以 raftyard: {0} 开头'],
  [
    'the document must be a mapping (key: value); a topology begins with raftyard: {0}',
    '文档必须是映射（键: 值）；拓扑以 raftyard: {0} 开头',
  ],
  [
    'this document has version {0}, and this version of Raftyard reads version {1} only: update Raftyard',
    '此文档的版本为 {0}，当前 Raftyard 只能读取版本 {1}；请更新 Raftyard',
  ],
  ['the version must be the number {0}', '版本必须是数字 {0}'],
  ['the version must be the number {0}, not {1}', '版本必须是数字 {0}，而不是 {1}'],
  ['unknown key "{0}"', '未知的键“{0}”'],
  ['{0} is missing', '缺少 {0}'],
  ['this entry is empty', '此条目为空'],
  ['is not valid here', '此处无效'],
  ['must not be empty', '不能为空'],
  ['must not be longer than {0} characters', '不能超过 {0} 个字符'],
  ['the cluster has no datacenter yet', '集群还没有数据中心'],
  ['this datacenter has no server yet', '此数据中心还没有 server'],
  ['the cluster has no host yet', '集群还没有主机'],
  ['must have at least one entry', '至少需要一个条目'],
  ['must not have more than {0} entries', '条目不能超过 {0} 个'],
  ['must be one of: {0}', '只能是以下之一：{0}'],
  ['must be text', '必须是文本'],
  ['must be text; put it in quotes', '必须是文本；请加引号'],
  ['must be a number', '必须是数字'],
  ['must be an integer', '必须是整数'],
  ['must be true or false', '必须是 true 或 false'],
  ['must be a list (lines that begin with -)', '必须是列表（以 - 开头的行）'],
  ['must be a mapping (key: value)', '必须是映射（键: 值）'],
  ['must be at least {0}', '不能小于 {0}'],
  ['must be at most {0}', '不能大于 {0}'],
  [
    'contains a line break, a control character or an invisible character',
    '包含换行符、控制字符或不可见字符',
  ],
  // Names and addresses
  [
    '"{0}" is not a valid cluster name: begin with a letter or digit, at most 64 characters',
    '“{0}”不能作为集群名称：以字母或数字开头，最多 64 个字符',
  ],
  [
    '"{0}" is not a UUID such as 7d1f0c3e-58a4-4c1b-9d6e-2f3a4b5c6d7e',
    '“{0}”不是 UUID，例如 7d1f0c3e-58a4-4c1b-9d6e-2f3a4b5c6d7e',
  ],
  [
    'Consul does not accept the datacenter name "{0}": use lowercase letters, digits, - and _, at most 64 characters',
    'Consul 不接受数据中心名称“{0}”：只能用小写字母、数字、- 和 _，最多 64 个字符',
  ],
  [
    'DNS cannot look up a node named "{0}": use letters, digits and inner dashes, at most 63 characters',
    '无法通过 DNS 查到名为“{0}”的节点：只能用字母、数字和中间的短横线，最多 63 个字符',
  ],
  [
    '"{0}" is not a valid node name: use letters, digits and inner dashes, at most 63 characters',
    '“{0}”不能作为节点名称：只能用字母、数字和中间的短横线，最多 63 个字符',
  ],
  [
    '"{0}" is not a valid host name: use letters, digits and inner dots, dashes and underscores, at most 63 characters',
    '“{0}”不能作为主机名称：只能用字母、数字以及中间的点、短横线和下划线，最多 63 个字符',
  ],
  [
    'Docker does not accept the container name "{0}": begin with a letter or digit, followed by letters, digits, _ . -',
    'Docker 不接受容器名称“{0}”：以字母或数字开头，其后可用字母、数字、_ . -',
  ],
  ['"{0}" is neither an IP address nor a host name', '“{0}”既不是 IP 地址，也不是主机名'],
  ['"{0}" is not the address of a single host', '“{0}”不是单台主机的地址'],
  [
    '"{0}" is not an IP address; Consul advertises an IP address',
    '“{0}”不是 IP 地址；Consul 通告的是 IP 地址',
  ],
  ['"{0}" is a wildcard address and cannot be advertised', '“{0}”是通配地址，不能用作通告地址'],
  ['"{0}" is not a valid user name', '“{0}”不是有效的用户名'],
  [
    'identity must be the path of a key file, not the key itself',
    'identity 必须填写密钥文件的路径，而不是密钥本身',
  ],
  [
    'a secret must be a reference (env:NAME, file:PATH or prompt), never the value itself',
    '机密必须写成引用（env:NAME、file:PATH 或 prompt），不能直接写值',
  ],
  [
    'a host key must be in known_hosts format: ssh-ed25519 AAAA…',
    '主机密钥的写法与 known_hosts 相同：ssh-ed25519 AAAA…',
  ],
  // The cluster
  ['"{0}" is not an image reference such as {1}', '“{0}”不是镜像引用，例如 {1}'],
  ['"{0}" is not an absolute path such as /opt/consul', '“{0}”不是绝对路径，例如 /opt/consul'],
  [
    '"{0}" is a system directory; use a separate one such as /opt/consul',
    '“{0}”是系统目录；请使用专用目录，例如 /opt/consul',
  ],
  [
    '"{0}" must not contain //, /./ or /../, and must not end with /',
    '“{0}”中不能有 //、/./、/../，末尾也不能有 /',
  ],
  ['"{0}" may contain only letters, digits and . _ - @ + =', '“{0}”只能包含字母、数字和 . _ - @ + ='],
  [
    '"{0}" is not a number of hours from 6h to 87600h, such as 720h',
    '“{0}”不是 6h 到 87600h 之间的小时数，例如 720h',
  ],
  [
    '"{0}" is neither a number such as 3 nor a percentage such as 20%',
    '“{0}”既不是数量（如 3），也不是比例（如 20%）',
  ],
  [
    'an agent option begins with - and has its value after =, as in -log-level=debug',
    'agent 选项以 - 开头，值写在 = 之后，例如 -log-level=debug',
  ],
  ['-atlas-token would write a token into the document', '-atlas-token 会把令牌写入文档'],
  ['-encrypt would write the gossip key into the document', '-encrypt 会把 gossip 密钥写入文档'],
  ['-{0} is set by Raftyard from the document', '-{0} 由 Raftyard 根据文档设置'],
  [
    'a registry address must not include a user; set user and password as separate keys',
    '镜像仓库地址中不写用户；请用单独的键 user 和 password',
  ],
  [
    '"{0}" must be written without https://, as in registry.example:5000',
    '“{0}”不能带 https://，例如 registry.example:5000',
  ],
  [
    '"{0}" is not a registry such as registry.example:5000 or registry.example/hub',
    '“{0}”不是镜像仓库地址，例如 registry.example:5000 或 registry.example/hub',
  ],
  ['"{0}" is not a valid user name for a registry', '“{0}”不是有效的镜像仓库用户名'],
  [
    'a registry needs a password for the user: add password: prompt, env:NAME or file:PATH',
    '镜像仓库的用户需要密码：请加上 password: prompt、env:NAME 或 file:PATH',
  ],
  ['password requires user: add user', '设置 password 时必须同时设置 user'],
  [
    'the classic style does not support configuration files, which keys require; use robust',
    '经典模式不支持配置文件，无法存放密钥；请使用稳健模式（robust）',
  ],
  ['a secured cluster needs Consul {0} or later', '启用安全功能需要 Consul {0} 或更高版本'],
  [
    'If the image tag is not the Consul version, load the image on the hosts first so that Raftyard can read the version from it.',
    '如果镜像的标签不是 Consul 的版本号，请先在主机上加载该镜像：Raftyard 会从中读取版本。',
  ],
  // Across fields
  ['another datacenter is already named "{0}"', '已有名为“{0}”的数据中心'],
  ['another node is already named "{0}"', '已有名为“{0}”的节点'],
  ['another host is already named "{0}"', '已有名为“{0}”的主机'],
  [
    '"{0}" already runs {1}: two agents cannot use the same ports',
    '“{0}”上已运行{1}：两个 agent 不能使用相同的端口',
  ],
  ['another node', '另一个节点'],
  ['another host', '另一台主机'],
  ['"{0}" already has a container named "{1}"', '“{0}”上已有名为“{1}”的容器'],
  ['the host "{0}" is not listed under hosts', '主机“{0}”不在 hosts 列表中'],
  ['the jump host "{0}" is not listed under hosts', '跳板机“{0}”不在 hosts 列表中'],
  ['"{0}" cannot be its own jump host', '“{0}”不能作为自己的跳板机'],
  ['"{0}" is already one of these jump hosts', '“{0}”已是其中的一台跳板机'],
  ['the jump hosts of "{0}" form a loop', '“{0}”的跳板机形成了环路'],
  ['no node runs on "{0}"', '没有节点在“{0}”上运行'],
  [
    'a client cannot bootstrap the cluster; set bootstrap on a server',
    'client 不能引导集群；请在 server 上设置 bootstrap',
  ],
  ['datacenter "{0}" has no server', '数据中心“{0}”没有 server'],
  [
    'datacenter "{0}" already has a bootstrap server; two of them would each elect a leader',
    '数据中心“{0}”已有引导 server；两个会各自选出 leader',
  ],
  [
    'the classic style needs one server in "{0}" with bootstrap: true',
    '经典模式下，“{0}”需要一个带有 bootstrap: true 的 server',
  ],
  [
    '"{0}" has 1 server: the cluster stops if it fails; with 3 it tolerates one failure',
    '“{0}”只有 1 台 server，一旦故障集群即停止；3 台可容忍 1 台故障',
  ],
  [
    '"{0}" has 2 servers: the cluster stops if one fails; with 3 it tolerates one failure',
    '“{0}”只有 2 台 server，任一台故障集群即停止；3 台可容忍 1 台故障',
  ],
  [
    '"{0}" has {1} servers, which tolerate no more failures than {2}; use an odd number',
    '“{0}”有 {1} 台 server，容错能力与 {2} 台相同；请使用奇数台',
  ],
  [
    '"{0}" has {1} servers: each write waits for {2} of them; 3 or 5 are enough',
    '“{0}”有 {1} 台 server，每次写入都要等待其中 {2} 台；3 台或 5 台即可',
  ],
  ['{0} has the same address and port', '{0}的地址和端口与此相同'],
  [
    'the address of "{0}" is a host name: set advertise to its IP address in the cluster',
    '“{0}”的地址是主机名：请将通告地址（advertise）设为其在集群中的 IP 地址',
  ],
  [
    '"{0}" is a loopback address: other nodes cannot reach it; set advertise',
    '“{0}”是回环地址，其他节点无法访问；请设置 advertise',
  ],
  [
    '"{0}" is a loopback address: servers of other datacenters cannot reach it',
    '“{0}”是回环地址，其他数据中心的 server 无法访问',
  ],
  ['{0} advertises the same address', '{0}通告了相同的地址'],
  [
    'some nodes advertise IPv4 and some IPv6: they cannot reach each other',
    '部分节点通告 IPv4，部分通告 IPv6：它们无法互相访问',
  ],
  // Risks
  [
    'the classic style depends on the boot order: after a power failure the cluster may start without a leader; the robust style works in any order',
    '经典模式依赖启动顺序，断电重启后集群可能没有 leader；稳健模式没有这个问题',
  ],
  [
    'anyone who can reach port 8500 controls the cluster; with loopback, the API is accessible over SSH only',
    '任何能访问 8500 端口的人都能控制集群；loopback 使 API 只能经由 SSH 访问',
  ],
  [
    'disable stops the whole firewall of every host; open opens only the ports that Consul needs',
    'disable 会停止每台主机的整个防火墙；open 只开放 Consul 所需的端口',
  ],
  ['the data is lost with the container; use volume to keep it', '数据会随容器一起丢失；volume 会保留数据'],
  [
    'progrium/consul is Consul 0.5.2 from 2015, and Docker Engine 28 and later cannot pull it; use its successor, hashicorp/consul',
    'progrium/consul 是 2015 年的 Consul 0.5.2，Docker Engine 28 及更高版本无法拉取；请使用后继者 hashicorp/consul',
  ],
  [
    'the entrypoint of bitnami/consul is configured with variables and does not accept the agent arguments that Raftyard passes; use hashicorp/consul, as in {0}',
    'bitnami/consul 的入口脚本通过环境变量配置，不接受 Raftyard 传入的 agent 参数；请使用 hashicorp/consul，例如 {0}',
  ],
  [
    'Docker Hub’s official image consul ended with 1.15 and no longer has the tag latest; use hashicorp/consul, as in {0}',
    'Docker Hub 的官方镜像 consul 止于 1.15，也不再有 latest 标签；请使用 hashicorp/consul，例如 {0}',
  ],
  [
    'without a version tag, hosts may run different versions; specify a version, as in {0}',
    '没有版本标签时，各主机可能运行不同版本；请写明版本，例如 {0}',
  ],
  // DNS
  ['"{0}" is not the IP address of a DNS server', '“{0}”不是 DNS 服务器的 IP 地址'],
  [
    '"{0}" is a loopback address: in a container it is the container itself',
    '“{0}”是回环地址：在容器中它指向容器自己',
  ],
  ['"{0}" is not the address of a single server', '“{0}”不是单台服务器的地址'],
  ['"{0}" is not a search domain such as service.consul', '“{0}”不是搜索域，例如 service.consul'],
  [
    'neither containers nor hosts query Consul for names: turn on dns.containers, dns.hosts, or both',
    '容器和主机都不向 Consul 查询名称：请打开 dns.containers、dns.hosts，或两者',
  ],
  [
    'listening on Docker’s bridge address requires Consul {0} or later; use a later image',
    'Consul 从 {0} 版本起才能在 Docker 网桥的地址上监听；请使用更新的镜像',
  ],
  [
    'in the classic style, progrium/consul has its API and its DNS on one address, and containers cannot reach loopback; use robust, or a later image',
    '经典模式下，progrium/consul 的 API 和 DNS 使用同一地址，而容器无法访问回环地址；请使用 robust，或更新的镜像',
  ],
  [
    'for a docker check, Consul runs without root in this image and cannot listen on port 53; use another check, or turn dns.containers off',
    '为了 docker 检查，此镜像中的 Consul 以非 root 运行，无法监听 53 端口；请改用其他检查，或关闭 dns.containers',
  ],
  [
    'progrium/consul answers DNS queries on every address; without a firewall, anyone can use it to resolve any name on the internet',
    'progrium/consul 在所有地址上应答 DNS 查询；没有防火墙时，任何人都能用它解析互联网上的任何名称',
  ],
  [
    '"{0}" would change the address that Consul’s DNS listens on; remove it, or turn dns off',
    '“{0}”会改变 Consul DNS 的监听地址；请删除此选项，或关闭 dns',
  ],
  // Editing
  ['the document cannot be edited: {0}', '无法编辑文档：{0}'],
  ['{0} (line {1}, column {2})', '{0}（第 {1} 行，第 {2} 列）'],
  ['it cannot be read', '无法读取'],
  ['it is not a mapping', '不是映射'],
  ['there is no list at {0}', '{0} 处没有列表'],
  ['the whole document cannot be replaced', '不能替换整个文档'],
  ['there is nothing at {0} that can be changed', '{0} 处没有可以修改的内容'],
  ['the document has no host "{0}"', '文档中没有主机“{0}”'],
  ['the document has no such datacenter', '文档中没有这个数据中心'],
  ['the document has no such node', '文档中没有这个节点'],
  ['the node is not a mapping and cannot be moved', '该节点不是映射，无法移动'],
  ['"{0}" is not a duration from {1} to {2}', '“{0}”不是 {1} 到 {2} 之间的时长'],
  [
    '"{0}" is not a valid label: use words of letters and digits',
    '“{0}”不是有效的标签：请使用由文字和数字组成的词',
  ],
  ['the document has too many keys and values', '文档中的键和值过多'],
  ['a topology has at most {0} datacenters and {1} nodes', '一个拓扑最多有 {0} 个数据中心和 {1} 个节点'],
  ['Current value in {0}: {1}.', '{0} 当前为：{1}。'],
  ['{0} · cluster', '{0} · 集群'],
  ['{0} daily snapshots', '{0} 份每日快照'],
  ['1 daily snapshot', '1 份每日快照'],
  [
    'Sets server_rejoin_age_max in hours (Consul {0} and later). A server that was stopped for longer refuses to start because its data is outdated. Changing this restarts the servers.',
    'server_rejoin_age_max，自 Consul {0} 起，以小时计：离线更久的 server 因数据陈旧而拒绝启动。改动会重启 server。',
  ],
  ['No', '否'],
  ['Yes', '是'],
  [
    'MinQuorum is the minimum number of servers that autopilot keeps in Raft.',
    'MinQuorum 是 autopilot 在 Raft 中至少保留的 server 数量。',
  ],
  ['Custom settings', '自定义设置'],
  ['hosts', '主机'],
  ['containers', '容器'],
  ['Default', '默认'],
  ['Off', '关闭'],
  [
    'A new server becomes a voter after it has been healthy for this long.',
    '新 server 持续健康达到此时间后才参与投票。',
  ],
  ['Stabilization time', '稳定时间'],
  [
    'A server is unhealthy if it trails the leader by more entries than this.',
    '落后 leader 超过此条数的 server 视为不健康。',
  ],
  ['Maximum trailing log entries', '最多落后的日志条数'],
  [
    'A server is unhealthy if it has no contact with the leader for longer than this.',
    '与 leader 失联超过此时间的 server 视为不健康。',
  ],
  ['Last contact threshold', '最长失联时间'],
  ['Removes failed servers from Raft.', '把故障的 server 从 Raft 中移除。'],
  ['Remove dead servers', '移除故障的 server'],
  ['Keep Consul’s value', '沿用 Consul 的设置'],
  [
    'With service.consul, a container finds web.service.consul by the short name web.',
    '使用 service.consul 时，容器用短名称 web 即可找到 web.service.consul。',
  ],
  ['Search domains', '搜索域'],
  [
    'IP addresses, one per line. Consul forwards other names to them, and containers use them when Consul is down.',
    'IP 地址，每行一个。Consul 会把其他域名转发给这些服务器；Consul 不可用时，容器也会直接使用它们。',
  ],
  ['DNS servers for other names', '解析其他域名的 DNS 服务器'],
  ['each host’s current servers', '各主机当前使用的服务器'],
  ['The hosts themselves cannot resolve .consul.', '主机自身无法解析 .consul。'],
  [
    'systemd-resolved on every host forwards .consul names to Consul; other names are resolved as before. Requires systemd-resolved.',
    '每台主机的 systemd-resolved 会把 .consul 域名转发给 Consul，其他域名照常解析。主机必须运行 systemd-resolved。',
  ],
  ['DNS for the hosts', '主机使用 Consul DNS'],
  [
    'Containers use the host’s DNS servers, which cannot resolve .consul names.',
    '容器使用主机的 DNS，无法解析 .consul 域名。',
  ],
  [
    'Every container on these hosts can resolve services by name, such as web.service.consul. Consul listens on port 53 of Docker’s bridge. Docker Engine and its containers are restarted once on each host, one host at a time. Containers that keep running use Consul after their next restart.',
    '这些主机上的所有容器都能按名称解析服务，例如 web.service.consul。Consul 监听 Docker 网桥的 53 端口。各主机的 Docker Engine 及其容器会逐台重启一次；未重启的容器在下次启动后使用 Consul。',
  ],
  ['DNS for containers', '容器使用 Consul DNS'],
  [
    'Stored on each server’s host, readable only by root. Anyone who has it can create a token with full permissions.',
    '存放在每台 server 的主机上，仅 root 可读。得到它的人可以创建拥有全部权限的令牌。',
  ],
  ['Allow a token for snapshots', '允许存放快照令牌'],
  [
    'The latest snapshot is always kept. Set to 0 to limit by count only.',
    '最新的一个始终保留。0 表示只按数量保留。',
  ],
  ['Days to keep a daily snapshot', '每日快照的保留天数'],
  [
    'With ACLs, no snapshots are saved until you allow a token on the servers’ hosts.',
    '启用 ACL 时，只有允许在 server 的主机上存放令牌后才会保存。',
  ],
  [
    'A systemd timer on each server’s host saves Consul’s state once a day. Set to 0 to disable.',
    '每台 server 的主机上有一个 systemd 定时器，每天保存一次 Consul 的状态。0 表示不保存。',
  ],
  ['Daily snapshots to keep on each server', '每台 server 保留的每日快照数'],
  ['Maximum server downtime', 'server 最长离线时间'],
  [
    'Sets disable_update_check. Otherwise each agent contacts HashiCorp to check for new versions and known issues, which fails on isolated networks. Changing this restarts the agents.',
    '即 disable_update_check。不禁用时，每个 agent 都会向 HashiCorp 查询新版本和已知缺陷，在内网环境中会失败。修改后会重启 agent。',
  ],
  ['Disable update checks', '禁用更新检查'],
  [
    'Agents also serve their metrics in Prometheus format. Changing this restarts them one at a time and opens no port. The Export page has the Prometheus and Grafana configuration.',
    'agent 同时以 Prometheus 格式提供指标。更改此项会依次重启 agent，不会开放任何端口。Prometheus 和 Grafana 的配置可在“导出”中获取。',
  ],
  ['Metrics for Prometheus', 'Prometheus 指标'],
  ['For every node, one per line.', '对所有节点生效，每行一个。'],
  [
    'Tolerates slow hosts; detects a failed leader later. 5 is Consul’s default.',
    '可容忍较慢的主机，但发现 leader 故障较晚。5 是 Consul 的默认值。',
  ],
  ['Balances fast detection and tolerance of slow hosts.', '兼顾检测速度和对慢速主机的容忍度。'],
  [
    'Detects a failed leader fastest; requires reliable hosts. Recommended for production.',
    '发现 leader 故障最快，要求主机稳定。推荐用于生产环境。',
  ],
  [
    'Not set in the classic style, which uses Consul’s default of 5.',
    '经典模式下不会下发，使用 Consul 的默认值 5。',
  ],
  ['Holds the start script and configuration on every host.', '每台主机上存放启动脚本和配置的目录。'],
  ['Working directory', '工作目录'],
  [
    'Lost with the container: the server rejoins as a new member.',
    '随容器一起丢失，server 会作为新成员重新加入。',
  ],
  ['Anonymous volume', '匿名卷'],
  [
    'Keeps the Raft state and node ID when the container is recreated.',
    '重建容器后仍然保留：Raft 状态和节点 ID 不变。',
  ],
  ['Named volume', '命名卷'],
  [
    'Raftyard changes nothing. Gossip needs 8301 (TCP and UDP), and servers need 8300 too.',
    '不做任何更改。gossip 需要 8301 的 TCP 和 UDP，server 还需要 8300。',
  ],
  ['firewall unchanged', '防火墙不变'],
  ['Do not change', '不改动'],
  [
    'Stops the firewall on every host, which opens all other ports too.',
    '停止每台主机的防火墙，其他端口也会全部开放。',
  ],
  ['firewall off', '防火墙关闭'],
  ['Stop and disable', '停止并禁用'],
  [
    'Opens only the ports that each role needs, and only to the cluster’s other addresses. Destroy removes the rules.',
    '按角色只开放所需端口，且仅对集群的其他地址开放。销毁时会还原。',
  ],
  ['cluster only', '仅限集群主机'],
  ['Open required ports', '只开放所需端口'],
  [
    'Anyone who can reach port 8500 controls the cluster, and through its checks the hosts.',
    '任何能访问 8500 端口的人都能控制集群，并可通过健康检查控制主机。',
  ],
  [
    'Everyone can reach the port; their tokens determine what they can do. With TLS it is 8501, and plain 8500 is not exposed.',
    '端口对所有人开放；能做什么由令牌决定。启用 TLS 时开放 8501，8500 不对外开放。',
  ],
  ['API exposed', 'API 对外开放'],
  ['On all addresses', '所有地址'],
  [
    'Port 8500 is not reachable from the network; Raftyard and the Consul UI reach it over SSH.',
    '8500 端口不对外开放；Raftyard 和 Consul 界面通过 SSH 访问。',
  ],
  ['API over SSH', 'API 仅经 SSH'],
  ['On the loopback address only', '仅回环地址'],
  ['HTTP API', 'HTTP API'],
  [
    'One server waits for the others, which join it. After a power failure, the boot order matters.',
    '由一台 server 等待其他 server 加入。断电之后，启动顺序会有影响。',
  ],
  [
    'Every server gets the same flags and joins the others: any boot order works.',
    '所有 server 参数相同并互相加入，可按任意顺序启动。',
  ],
  [
    'Clusters labeled “production” ask you to type their name before risky changes.',
    '设为 production 后，执行有风险的变更前需输入集群名称。',
  ],
  ['Label', '标签'],
  [
    'How many clients in a datacenter restart at the same time, for example for a new image. Enter a number (3) or a percentage (20%). Servers always restart first, one at a time.',
    '更换镜像等变更需要重启 agent 时，每个数据中心同时重启的 client 数，可填数量（3）或比例（20%）。server 始终先于 client 逐台重启。',
  ],
  ['Clients updated at once', '同时更新的 client 数'],
];
