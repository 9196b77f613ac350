import type { Sentences } from './types.js';

export const agentConfig: Sentences = [
  ['"{0}" is not a size from 5MB to 100GB, such as 100MB', '“{0}”不是 5MB 到 100GB 之间的大小，例如 100MB'],
  [
    'this would store a secret in the document; use secure.acl and applications for ACL tokens, and put other secrets in your own file in the config directory on the host',
    '这会把机密写进文档；ACL 令牌请使用 secure.acl 和 applications，其他机密请放在主机 config 目录下您自己的文件中',
  ],
  [
    'must not contain {0}, which Raftyard uses for its own placeholders',
    '不能包含 {0}，这是 Raftyard 内部使用的占位符',
  ],
  ['{0} is set by Raftyard; use {1} instead', '{0} 由 Raftyard 设置；请改用 {1}'],
  [
    '{0} cannot be set: Raftyard relies on its value to operate the cluster',
    '不能设置 {0}：Raftyard 管理集群时依赖它的取值',
  ],
  ['{0} is not allowed: {1}', '不允许设置 {0}：{1}'],
  ['the node’s {0}', '节点的 {0}'],
  ['the host’s {0}', '主机的 {0}'],
  ['the datacenter’s name', '数据中心的 name'],
  ['the order of datacenters (the first is the primary)', 'datacenters 的顺序（第一个是主数据中心）'],
  [
    'anyone who can register a service could run commands; use scriptChecks: true instead',
    '任何能注册服务的人都将能执行命令；请改用 scriptChecks: true',
  ],
  ['consul exec would run commands on every agent', 'consul exec 将能在每个 agent 上执行命令'],
  [
    'the agent would serve files from its container, such as its keys, without a token',
    'agent 会在不验证令牌的情况下对外提供容器内的文件，例如密钥',
  ],
  ['it gives an outside service access to the cluster', '它会让外部服务获得集群的访问权限'],
  ['it turns off a protection of the HTTP API', '它会关闭 HTTP API 的一项防护'],
  [
    'Consul does not read dotted keys: write "{0}" as nested mappings',
    'Consul 不识别带点号的键：请把“{0}”写成嵌套的映射',
  ],
  [
    'write "{0}" as in Consul’s documentation, in lower case with underscores',
    '请按 Consul 文档的写法书写“{0}”：小写字母加下划线',
  ],
  [
    'watches and checks with commands run programs or send the cluster’s data elsewhere; to allow them, set scriptChecks: true at the top of the document',
    'watches 和带命令的检查会运行程序或向外发送集群数据；如要允许，请在文档顶层设置 scriptChecks: true',
  ],
  [
    'the classic style does not support configuration files; use robust, or agentOptions',
    '经典模式不支持配置文件；请使用稳健模式（robust）或 agentOptions',
  ],
  ['"{0}" is not an HTTP method such as GET or POST', '“{0}”不是 GET、POST 之类的 HTTP 方法'],
  [
    'a check must have exactly one of http, tcp, udp, grpc, h2ping, ttl, docker, script and alias_service',
    '一个检查必须且只能包含 http、tcp、udp、grpc、h2ping、ttl、docker、script 和 alias_service 中的一个',
  ],
  [
    'an alias check has no interval: it follows the state of another service',
    '别名检查没有 interval：它跟随另一个服务的状态',
  ],
  ['{0} is Consul’s name for {1}; use one of the two', '{0} 是 {1} 在 Consul 中的写法；两者只能保留一个'],
  ['must not be higher than failures_before_critical', '不能大于 failures_before_critical'],
  ['{0} needs Consul {1} or later', '{0} 需要 Consul {1} 或更高版本'],
  [
    'a service with socket_path cannot have a port or address',
    '设置了 socket_path 的服务不能再设置 port 或 address',
  ],
  ['a service can have port or ports, not both', '服务只能设置 port 和 ports 中的一个'],
  ['another check of this node has the id "{0}"', '此节点的另一个检查已使用 id “{0}”'],
  ['the text is larger than 4 MiB', '文本超过 4 MiB'],
  ['the text contains no service definition', '文本中没有服务定义'],
  ['each service definition must be an object with a name', '每个服务定义都必须是带有 name 的对象'],
  ['secrets were omitted: {0}', '已略去以下机密：{0}'],
  ['only services were read; these keys belong in config: {0}', '只读取了服务；以下键应写在 config 中：{0}'],
  ['the text is neither valid JSON nor valid HCL', '文本既不是有效的 JSON，也不是有效的 HCL'],
  [
    'Programs on this host have reached the agent’s connection limit per address. Raise limits.http_max_conns_per_client (default 200): add `config: { limits: { http_max_conns_per_client: 1000 } }` to the document, and apply.',
    '此主机上的程序已达到 agent 对单个地址的连接数上限。请调高 limits.http_max_conns_per_client（默认 200）：在文档中加入 `config: { limits: { http_max_conns_per_client: 1000 } }`，然后执行变更。',
  ],
  [
    'Wait a moment, or raise limits.request_limits under config in the document.',
    '请稍候再试，或在文档的 config 中调高 limits.request_limits。',
  ],
  ['Validate the configuration of {0}', '校验 {0} 的配置'],
  [
    '{0} accepts its options and files; otherwise no agent and no file is changed',
    '{0} 接受其参数和文件；否则不会改动任何 agent 和文件',
  ],
  ['config that needs a restart ({0})', '需要重启才能生效的 config（{0}）'],
  ['config that was edited on the host', '在主机上被手动修改过的 config'],
  ['log limit', '日志大小上限'],
  [
    '{0} in config has no effect on {1}: an agent option or another key of the document sets it',
    'config 中的 {0} 对 {1} 不起作用：它已由 agent 参数或文档中的其他键设置',
  ],
  [
    'Raftyard does not change adopted containers: config applies to {0} only after Raftyard creates the container',
    'Raftyard 不会改动接管的容器：等 Raftyard 创建容器后，config 才会对 {0} 生效',
  ],
  ['The log of {0} has no size limit and can fill the disk', '{0} 的日志没有大小上限，可能占满磁盘'],
  [
    'Set logLimit: {0} in the document; the agents are then recreated one at a time.',
    '请在文档中设置 logLimit: {0}；之后各 agent 会被逐个重建。',
  ],
  ['consul validate did not finish', 'consul validate 未能结束'],
  ['cannot run consul validate in {0}', '无法在 {0} 中运行 consul validate'],
  ['{0} rejects the configuration of {1}: {2}', '{0} 不接受 {1} 的配置：{2}'],
  [
    'No agent was changed. Correct config or services in the document, and apply again.',
    '没有改动任何 agent。请修正文档中的 config 或 services，然后重新执行变更。',
  ],
  ['Reload the configuration of {0}', '重新加载 {0} 的配置'],
  ['the previous configuration is in use', '正在使用之前的配置'],
  ['the document’s configuration is in use; nothing is restarted', '使用文档中的配置；无需重启'],
  ['{0}; the previous configuration was restored', '{0}；已恢复之前的配置'],
  [
    'Correct config or services in the document, and apply again.',
    '请修正文档中的 config 或 services，然后重新执行变更。',
  ],
  [
    '{0}: the classic style does not support config, so the document omits these settings of {1}: {2}',
    '{0}：经典模式不支持 config，因此文档不包含 {1} 的以下设置：{2}',
  ],
  ['{0}: config includes these settings of {1}: {2}', '{0}：config 已包含 {1} 的以下设置：{2}'],
  [
    '{0}: config omits these settings of {1} because they are secrets, run commands or are not allowed there: {2}',
    '{0}：{1} 的以下设置属于机密、会执行命令或不能写在 config 中，因此未导入：{2}',
  ],
  ['{0}: the settings of {1} in {2} could not be read', '{0}：无法读取 {1} 在 {2} 中的设置'],
  ['these config keys: {0}', 'config 中的这些键：{0}'],
];
