/** This computer: its files, secret stores and SSH client, and requests from the window. */
import type { Sentences } from './types.js';

export const thisComputer: Sentences = [
  // Files of this computer
  ['permission denied', '权限不足'],
  ['no such file', '文件不存在'],
  ['the disk is full', '磁盘已满'],
  ['the file system is read-only', '文件系统是只读的'],
  ['a part of the path is not a directory', '路径中有一部分不是目录'],
  ['it is a directory', '这是一个目录'],
  ['{0} already exists and is not a directory', '{0} 已存在，且不是目录'],
  ['Choose another --out.', '请用 --out 选择其他位置。'],
  ['{0} already exists', '{0} 已存在'],
  [
    'Choose another --out, or use --force to overwrite existing files.',
    '请用 --out 选择其他位置，或用 --force 覆盖同名文件。',
  ],
  ['{0} does not end in .raftyard, .yaml or .yml', '{0} 的扩展名不是 .raftyard、.yaml 或 .yml'],
  ['If it is a topology document, rename it.', '如果这是拓扑文档，请重命名。'],
  ['cannot read {0}: it is not a file', '无法读取 {0}：不是文件'],
  ['{0} is too large for a topology document', '{0} 过大，不是有效的拓扑文档'],
  ['{0} is not UTF-8 text', '{0} 不是 UTF-8 文本'],
  ['Save it as UTF-8.', '请另存为 UTF-8 编码。'],
  // ~/.ssh/config
  ['{0} is ignored: Include is nested too deeply', '已忽略 {0}：Include 嵌套过深'],
  ['{0} is ignored: it is too large', '已忽略 {0}：文件过大'],
  ['{0} is ignored: it cannot be read', '已忽略 {0}：无法读取'],
  ['{0} line {1}', '{0} 第 {1} 行'],
  ['cannot parse {0} ({1}): its block is ignored', '无法解析 {0}（{1}）：已忽略其所在的配置块'],
  [
    '{0}: Match {1} is ignored, because Raftyard does not evaluate it',
    '{0}：已忽略 Match {1}，因为 Raftyard 不会对其求值',
  ],
  ['no keyword', '没有关键字'],
  ['no value', '没有值'],
  ['more than one value', '有多个值'],
  ['unclosed quote', '引号没有闭合'],
  ['{0} has no value', '{0} 没有值'],
  ['`all` must be alone', '`all` 必须单独使用'],
  ['{0} is not a port', '{0} 不是端口号'],
  ['{0} is not a host', '{0} 不是主机'],
  ['neither `yes` nor `no`', '既不是 `yes` 也不是 `no`'],
  [
    'Settings for {0} may be missing: {1}. This computer’s ssh uses them (ssh.client: openssh).',
    '{0} 的设置可能不完整：{1}。本机的 ssh 会使用它们（ssh.client: openssh）。',
  ],
  ['{0} is ignored: Raftyard does not support it', '已忽略 {0}：Raftyard 不支持它'],
  [
    'ProxyCommand is ignored: Raftyard supports ProxyJump only',
    '已忽略 ProxyCommand：Raftyard 只支持 ProxyJump',
  ],
  // Where secrets are kept
  ['this computer’s keyring', '本机的密钥环'],
  ['this computer’s keyring cannot decrypt the stored secrets', '本机的密钥环无法解密已保存的内容'],
  [
    'Unlock the keyring. If it was recreated, restore the cluster’s recovery kit.',
    '请解锁密钥环；若密钥环已重建，请导入集群的恢复包。',
  ],
  ['cannot open {0} with this passphrase', '用此口令无法打开 {0}'],
  [
    'Try again. If the passphrase is correct, the file was modified: use a backup or a recovery kit.',
    '请重试；若口令无误，则文件已被改动：请使用它的备份或恢复包。',
  ],
  ['{0} is not a Raftyard vault, or is damaged', '{0} 不是 Raftyard 的密钥库，或已损坏'],
  ['{0} is damaged', '{0} 已损坏'],
  [
    '{0} is the version before the last change: copy it over {1}, or use a recovery kit.',
    '{0} 是上次更改之前的内容：请用它覆盖 {1}，或使用恢复包。',
  ],
  ['Use a backup of {0}, or a recovery kit.', '请使用 {0} 的备份，或使用恢复包。'],
  [
    'a passphrase needs at least {0} characters; a few words are easy to remember',
    '口令至少需要 {0} 个字符；可以用几个单词组成，便于记忆',
  ],
  ['{0} already exists and is not overwritten', '{0} 已存在，不会覆盖'],
  ['no passphrase was entered', '没有输入口令'],
  ['this cluster has no keys yet', '此集群还没有密钥'],
  ['Keys are created when the cluster is applied.', '密钥会在首次部署集群时创建。'],
  ['{0} does not use TLS', '{0} 没有启用 TLS'],
  ['Set secure.tls to true in the document first.', '请先在文档中将 secure.tls 设为 true。'],
  ['this computer already has different keys for this cluster', '本机已保存此集群的另一组密钥'],
  // This computer's ssh
  [
    '{0} is on a security key, which only this computer’s ssh can use (ssh.client: openssh).',
    '{0} 在安全密钥上，只有本机的 ssh 能使用（ssh.client: openssh）。',
  ],
  ['ssh connection sharing failed: {0}', 'ssh 连接复用失败：{0}'],
  ['Raftyard needs OpenSSH 7.4 or later on this computer.', 'Raftyard 需要本机装有 OpenSSH 7.4 或更高版本。'],
  ['this host’s host key is unknown, so no keys are sent to it', '此主机的主机密钥未知，不会向其发送密钥'],
  ['Allow this connection method, now and in the future?', '允许以此方式连接，且以后不再询问？'],
  [
    'SSH client for hosts that do not set their own: built-in, or this computer’s ssh with its full configuration',
    '主机未单独设置时使用的 SSH 客户端：内置客户端，或本机的 ssh（使用其完整配置）',
  ],
  [
    'Raftyard will connect to these hosts with this computer’s ssh, whose configuration can run programs:',
    '将使用本机的 ssh 连接以下主机，ssh 配置可能会运行其他程序：',
  ],
  [
    'The document “{0}” connects to its hosts with this computer’s ssh, whose configuration can run programs:',
    '文档“{0}”要求使用本机的 ssh 连接主机，ssh 配置可能会运行其他程序：',
  ],
  ['  through this computer’s ssh', '  通过本机的 ssh'],
  [
    'Compare it with `ssh-keygen -lf` on the host. With this client, OpenSSH verifies host keys against its own known_hosts.',
    '请与主机上 `ssh-keygen -lf` 的结果核对。以这种方式连接时，主机密钥由 OpenSSH 用它自己的 known_hosts 检查。',
  ],
  ['ssh exited without output', 'ssh 已退出，没有任何输出'],
  [
    'Use the built-in client for this host (ssh.client: builtin).',
    '请对此主机使用内置客户端（ssh.client: builtin）。',
  ],
  [
    'OpenSSH for Windows does not support connection sharing (ControlMaster), so Raftyard cannot use it',
    'Windows 版 OpenSSH 不支持连接复用（ControlMaster），Raftyard 无法使用',
  ],
  [
    'the address {0} is not passed to ssh because a shell could interpret it',
    '地址 {0} 可能被 shell 解析，因此不会传给 ssh',
  ],
  [
    'the user {0} is not passed to ssh because a shell could interpret it',
    '用户名 {0} 可能被 shell 解析，因此不会传给 ssh',
  ],
  ['ssh is not installed on this computer', '本机未安装 ssh'],
  [
    'Install the OpenSSH client, or use the built-in client (ssh.client: builtin).',
    '请安装 OpenSSH 客户端，或使用内置客户端（ssh.client: builtin）。',
  ],
  [
    'the document uses this computer’s ssh to connect, which needs confirmation',
    '文档要用本机的 ssh 连接，这需要确认',
  ],
  [
    'Confirm once, in a terminal or in the app, or select OpenSSH yourself{0}.',
    '请在终端或桌面应用中确认一次，或自行选择 OpenSSH{0}。',
  ],
  // Requests from the app
  ['the document is invalid', '文档无效'],
  ['See the problems panel.', '请查看问题面板。'],
  ['no host was specified', '未指定主机'],
  ['no cluster is being watched', '没有正在监视的集群'],
  ['the task {0} is already running', '任务 {0} 已在运行'],
  ['this plan is no longer available', '此计划已不可用'],
  ['Plan again, review the plan, and apply it.', '请重新生成计划，确认后再执行。'],
  ['no host was reachable, so the architecture is unknown', '所有主机都无法访问，无法确定架构'],
  ['the hosts have different architectures: {0}', '主机的架构不同：{0}'],
  [
    'Let each host pull the image itself, or load it on them manually.',
    '请让每台主机自行拉取镜像，或手动加载。',
  ],
  ['this page is not allowed to send requests', '此页面无权请求'],
  ['the request has an unexpected format', '请求的格式不符合预期'],
  ['Docker Engine has started, but does not respond', 'Docker Engine 已启动，但没有响应'],
  [
    'The host may be overloaded. Try again, or see `journalctl -u docker`.',
    '主机可能负载过高。请重试，或查看 `journalctl -u docker`。',
  ],
];
