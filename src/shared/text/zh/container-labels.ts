import type { Sentences } from './types.js';

export const containerLabels: Sentences = [
  ['It has no SERVICE_NAME label or variable.', '没有 SERVICE_NAME 标签或环境变量。'],
  ['It is not running.', '容器未运行。'],
  ['It is paused.', '容器已暂停。'],
  ['It received its stop signal.', '容器已收到停止信号。'],
  ['{0} is set.', '已设置 {0}。'],
  [
    'It publishes no ports. Publish one with -p, or with host networking, specify it with SERVICE_<port>_NAME.',
    '容器没有发布端口。请用 -p 发布端口；使用主机网络时，请用 SERVICE_<port>_NAME 指定端口。',
  ],
  [
    "Port {0} is not published. SERVICE_<port>_* takes the container's port, not the host's.",
    '端口 {0} 未发布。SERVICE_<port>_* 中应填写容器端口，而不是主机端口。',
  ],
  [
    'Port {0} is published only on an address that other hosts cannot reach.',
    '端口 {0} 仅发布在其他主机无法访问的地址上。',
  ],
  [
    "Port {0} is not published for the IP version of the node's advertise address.",
    '端口 {0} 未在节点通告地址所用的 IP 版本上发布。',
  ],
  [
    '{0} is refused: labels cannot run commands in the agent. Use a Docker HEALTHCHECK instead.',
    '已拒绝 {0}：标签不能在 agent 中运行命令。请改用 Docker HEALTHCHECK。',
  ],
  [
    '{0} must not be "consul", which is reserved for Consul\'s servers.',
    '{0} 不能是“consul”，该名称保留给 Consul server。',
  ],
  ['{0} must be {1}.', '{0} 必须是{1}。'],
  [
    'The name {0} is not listed in registerContainers.services.',
    '名称 {0} 不在 registerContainers.services 中。',
  ],
  [
    'The name {0} does not resolve in DNS: it has a dot or more than 63 characters.',
    '名称 {0} 含有点号或超过 63 个字符，无法通过 DNS 解析。',
  ],
  [
    'Container {0} already uses the service ID {1}. Give each port its own ID, or none.',
    '容器 {0} 已使用服务 ID {1}。请为每个端口设置不同的 ID，或不设置 ID。',
  ],
  [
    'The ID {0} belongs to a service or check that the registrar did not register. Remove that one, or set another SERVICE_ID.',
    'ID {0} 已被并非由注册器注册的服务或检查占用。请将其移除，或另设 SERVICE_ID。',
  ],
  [
    'It would have more than {0} services. Name only the ports that you need, with SERVICE_<port>_NAME.',
    '该容器的服务将超过 {0} 个。请用 SERVICE_<port>_NAME 只为需要的端口命名。',
  ],
  ['Its tags and metadata exceed {0} KiB.', '标签和元数据超过 {0} KiB。'],
  [
    '{0} appears to contain a credential and was omitted: the catalog is readable without a token.',
    '{0} 似乎包含凭据，已将其略去：服务目录无需令牌即可读取。',
  ],
  [
    '{0} appears to contain a credential and cannot be omitted. Remove the credential: the catalog is readable without a token.',
    '{0} 似乎包含凭据，且无法略去。请移除该凭据：服务目录无需令牌即可读取。',
  ],
  [
    '{0} was omitted: a metadata key has up to 128 letters, digits, dashes and underscores, and does not start with "consul-" or "raftyard-".',
    '已略去 {0}：元数据键最多包含 128 个字母、数字、连字符和下划线，且不能以“consul-”或“raftyard-”开头。',
  ],
  ['{0} was omitted: a metadata value has at most {1} bytes.', '已略去 {0}：元数据值最多 {1} 字节。'],
  ['{0} was omitted: at most {1} labels become metadata.', '已略去 {0}：最多只有 {1} 个标签可作为元数据。'],
  [
    'The traefik.* labels were omitted: {0} refers to a port that is not published to other hosts.',
    '已略去 traefik.* 标签：{0} 指定的端口未向其他主机发布。',
  ],
  ['Docker could not inspect it: {0}', 'Docker 无法读取该容器的信息：{0}'],
  ['Consul refused to register {0}: {1}', 'Consul 拒绝注册 {0}：{1}'],
  ['Consul refused to deregister {0}: {1}', 'Consul 拒绝注销 {0}：{1}'],
  [
    'a name of up to 255 letters, digits, dashes, dots and underscores',
    '由字母、数字、连字符、点号和下划线组成的名称，最多 255 个字符',
  ],
  [
    'an ID of up to 255 letters, digits and the characters _ . : @ + = -',
    '由字母、数字和 _ . : @ + = - 组成的 ID，最多 255 个字符',
  ],
  ['a URL path such as /health', ' URL 路径，例如 /health'],
  ['an HTTP method such as GET', ' HTTP 方法，例如 GET'],
  ['a duration with a unit, such as 10s', '带单位的时长，例如 10s'],
  ['passing, warning or critical', ' passing、warning 或 critical'],
  ['The registrar on {0} has not reported its status.', '{0} 上的注册器尚未报告状态。'],
  ['The registrar on {0} has not synchronized for {1} s.', '{0} 上的注册器已有 {1} 秒未完成同步。'],
  ['The registrar on {0} cannot read its settings: {1}', '{0} 上的注册器无法读取其设置：{1}'],
  ['The registrar on {0} cannot reach Docker: {1}', '{0} 上的注册器无法连接 Docker：{1}'],
  ['The registrar on {0} cannot use its agent: {1}', '{0} 上的注册器无法使用其 agent：{1}'],
  ['Consul rejects the token of the registrar on {0}: {1}', 'Consul 拒绝了 {0} 上注册器的令牌：{1}'],
];
