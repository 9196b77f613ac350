/** Services of the document and their checks. */
import type { Sentences } from './types.js';

export const services: Sentences = [
  [
    '"{0}" is not a valid service name: use letters, digits and inner . _ / -, at most 128 characters',
    '“{0}”不能作为服务名称：只能使用字母、数字和中间的 . _ / -，最多 128 个字符',
  ],
  [
    '"{0}" is registered by the servers themselves; use another name',
    '“{0}”由 server 自行注册；请换一个名称',
  ],
  [
    'DNS cannot look up "{0}": use letters, digits and inner dashes, at most 63 characters',
    '无法通过 DNS 查到“{0}”：只能用字母、数字和中间的短横线，最多 63 个字符',
  ],
  [
    'another service of this node has the id "{0}"; each service needs its own id',
    '本节点的另一个服务已使用 id “{0}”；每个服务需要不同的 id',
  ],
  ['"{0}" is not an address that clients can connect to', '“{0}”不是客户端可以连接的地址'],
  ['the tag "{0}" is already listed', '标签“{0}”已经存在'],
  [
    'the key contains a line break, a control character or an invisible character',
    '键中包含换行符、控制字符或不可见字符',
  ],
  [
    'Consul does not accept the key "{0}": use letters, digits, _ and -, and do not begin with consul-',
    'Consul 不接受键“{0}”：只能使用字母、数字、_ 和 -，且不能以 consul- 开头',
  ],
  ['meta needs Consul {0} or later', 'meta 需要 Consul {0} 或更高版本'],
  [
    'the classic style does not support configuration files, which services require; use robust',
    '经典模式不支持配置文件，无法定义服务；请使用稳健模式（robust）',
  ],
  // Checks
  [
    'a ttl check has no interval: the service reports its state',
    'ttl 检查没有 interval：由服务上报自己的状态',
  ],
  ['a ttl check has no timeout: the service reports its state', 'ttl 检查没有 timeout：由服务上报自己的状态'],
  ['a {0} check needs an interval, such as interval: 10s', '{0} 检查需要 interval，例如 interval: 10s'],
  [
    'command is for docker checks only; put the command of a script check in script',
    'command 只用于 docker 检查；script 检查的命令写在 script 中',
  ],
  [
    "a docker check needs a command, such as command: [/bin/sh, -c, 'exit 0']",
    "docker 检查需要 command，例如 command: [/bin/sh, -c, 'exit 0']",
  ],
  [
    '"{0}" is not a URL such as http://127.0.0.1:80/health',
    '“{0}”不是有效的 URL，例如 http://127.0.0.1:80/health',
  ],
  [
    'a URL must not contain a user or password: they would be stored in the document',
    'URL 中不能有用户名或密码：它们会被写进文档',
  ],
  ['"{0}" is not an address with a port such as 127.0.0.1:80', '“{0}”不是带端口的地址，例如 127.0.0.1:80'],
  ['"{0}" is neither the name nor the id of a container', '“{0}”既不是容器名称，也不是容器 id'],
  ['"{0}" is not a duration such as 10s, 1m30s or 500ms', '“{0}”不是有效的时长，例如 10s、1m30s 或 500ms'],
  ['Consul runs a check at most once a second; it uses 1s instead', 'Consul 每秒最多检查一次，会按 1s 处理'],
  [
    'with a ttl of "{0}", a single late report makes the service critical; 30s is usual',
    'ttl 为“{0}”时，一次上报延迟就会导致检查不通过；通常设为 30s',
  ],
  [
    'script checks run commands inside Consul’s container, and anyone who can change this document or the files on the host can change these commands; to allow script checks, set scriptChecks: true at the top of the document',
    'script 检查会在 Consul 的容器中运行命令，能修改本文档或主机上文件的人就能修改这些命令；如确需使用，请在文档顶层写 scriptChecks: true',
  ],
  [
    'docker checks need the Docker socket inside Consul’s container, and access to the socket is root access to the host; to allow docker checks, set scriptChecks: true at the top of the document',
    'docker 检查需要把 Docker 套接字放进 Consul 的容器，而能访问它就等于拥有主机的 root 权限；如确需使用，请在文档顶层写 scriptChecks: true',
  ],
  [
    'for this check, the Docker socket is mounted into Consul’s container: anyone who controls Consul there has root access to the host',
    '为此检查，Docker 套接字会挂载到 Consul 的容器中：控制那里 Consul 的人就拥有主机的 root 权限',
  ],
  ['{0} checks need Consul {1} or later', '{0} 检查需要 Consul {1} 或更高版本'],
  [
    '{0} checks need Consul {1} or later; earlier versions accept them from anyone who can reach the HTTP API',
    '{0} 检查需要 Consul {1} 或更高版本；更早的版本会接受任何能访问 HTTP API 的人提交的此类检查',
  ],
  ['no check runs a command; remove scriptChecks', '没有任何检查会运行命令；请去掉 scriptChecks'],
];
