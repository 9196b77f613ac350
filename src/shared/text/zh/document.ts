/** The topology document: validation errors and warnings. */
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
];
