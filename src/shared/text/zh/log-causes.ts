/** Why agents do not start or join (src/shared/consul/log-causes.ts). */
import type { Sentences } from './types.js';

export const logCauses: Sentences = [
  [
    "Change the node's agent options in the document, and apply again.",
    '请在文档中修改该节点的 agent 选项，然后重新执行变更。',
  ],
  [
    "Apply again to give every agent the cluster's gossip key. For unmanaged agents, set it in `encrypt`.",
    '请重新执行变更，所有 agent 都会得到集群的 gossip 密钥。不由 Raftyard 管理的 agent 需要在 `encrypt` 中设置它。',
  ],
  [
    '{0} cannot start: this version of Consul has no option {1}',
    '{0} 无法启动：此版本的 Consul 没有选项 {1}',
  ],
  [
    '{0} cannot start: this version of Consul has no configuration key {1}',
    '{0} 无法启动：此版本的 Consul 没有配置项 {1}',
  ],
  [
    "Remove the key from the agent's configuration files, or use a version that has it.",
    '请从 agent 的配置文件中删除该配置项，或使用支持它的版本。',
  ],
  ['{0} cannot start: its configuration file {1} is not valid: {2}', '{0} 无法启动：配置文件 {1} 无效：{2}'],
  [
    '{0} cannot start: it cannot read its configuration file {1}: {2}',
    '{0} 无法启动：无法读取配置文件 {1}：{2}',
  ],
  [
    'Correct or remove the file on the host. The next apply restores files that Raftyard manages.',
    '请在主机上更正或删除该文件；Raftyard 写入的文件会在下次 apply 时恢复。',
  ],
  [
    '{0} cannot start: this version of Consul does not support Raft protocol {1}',
    '{0} 无法启动：此版本的 Consul 不支持 Raft 协议 {1}',
  ],
  ["Remove -raft-protocol from the node's agent options.", '请从该节点的 agent 选项中删除 -raft-protocol。'],
  ['{0} cannot start: its gossip key is not valid', '{0} 无法启动：gossip 密钥无效'],
  [
    '{0} cannot start: it advertises an address that no other agent can reach (0.0.0.0 or ::)',
    '{0} 无法启动：其他 agent 无法访问其通告地址（0.0.0.0 或 ::）',
  ],
  ["Set the host's own address in the document.", '请在文档中填写主机自己的地址。'],
  [
    "{0} cannot start: it cannot determine which of the host's addresses to use",
    '{0} 无法启动：无法确定使用主机的哪个地址',
  ],
  ['{0} cannot start: its host does not have the address of {1}', '{0} 无法启动：主机上没有 {1} 中的地址'],
  [
    'Compare the address in the document with `ip address` on the host.',
    '请将文档中的地址与主机上 `ip address` 的输出进行比较。',
  ],
  ['{0} cannot start: another program listens on {1}', '{0} 无法启动：另一个程序正在监听 {1}'],
  [
    'Run `ss -lntup` on the host to find the program. Stop it, or use another port for Consul.',
    '在主机上运行 `ss -lntup` 可以看到是哪个程序。请停止它，或为 Consul 换一个端口。',
  ],
  ['{0} cannot start: it has no permission to listen on {1}', '{0} 无法启动：没有权限监听 {1}'],
  [
    "Ports below 1024 need CONSUL_ALLOW_PRIVILEGED_PORTS in the container's environment.",
    '低于 1024 的端口需要在容器的环境变量中设置 CONSUL_ALLOW_PRIVILEGED_PORTS。',
  ],
  [
    '{0} cannot start: both -bootstrap and -bootstrap-expect are set',
    '{0} 无法启动：同时设置了 -bootstrap 和 -bootstrap-expect',
  ],
  [
    '{0} cannot start: only a server can have -bootstrap or -bootstrap-expect',
    '{0} 无法启动：只有 server 才能使用 -bootstrap 或 -bootstrap-expect',
  ],
  ['{0} cannot start: its data directory {1} is a file', '{0} 无法启动：数据目录 {1} 是一个文件'],
  [
    'Choose another data location, or remove the file from the host.',
    '请为数据选择其他位置，或从主机上删除该文件。',
  ],
  ["{0} cannot write its data: the host's disk is full", '{0} 无法写入数据：主机的磁盘已满'],
  [
    'Free up space on the host (check with `df -h` and `docker system df`), then restart the agent.',
    '请释放主机的磁盘空间（可用 `df -h` 和 `docker system df` 查看占用），然后重启 agent。',
  ],
  ['{0} cannot start: it cannot read its certificate: {1}', '{0} 无法启动：无法读取证书：{1}'],
  [
    'Apply again to rewrite the certificates that Raftyard issues.',
    '请重新执行变更：由 Raftyard 签发的证书会重新写入。',
  ],
  ['{0} cannot start: it has no permission to read or write {1}', '{0} 无法启动：没有权限读写 {1}'],
  [
    'In Consul images the agent runs as user 100. Make it the owner of the files, for example with `chown -R 100`.',
    'Consul 镜像中的 agent 以用户 100 运行。请将文件属主改为该用户，例如 `chown -R 100`。',
  ],
  [
    'another agent tries to join {0} with a different gossip key, or one of the two has none',
    '另一个 agent 尝试加入 {0}，但两者的 gossip 密钥不同，或其中一个没有密钥',
  ],
  ['{0} tries to join {1}, but belongs to datacenter {2}', '{0} 尝试加入 {1}，但它属于数据中心 {2}'],
  [
    "Give both the same datacenter, or remove the address of one from the other's retry_join.",
    '请为两者设置相同的数据中心，或从 retry_join 中删除对方的地址。',
  ],
  [
    '{0} cannot join {1}: both have the same node ID, as on cloned machines',
    '{0} 无法加入 {1}：两者的节点 ID 相同，常见于克隆的机器',
  ],
  [
    "Delete the node-id file from the new agent's data directory, then restart it.",
    '请删除新 agent 数据目录中的 node-id 文件，然后重启它。',
  ],
  ['the agent at {0} has the same node name as {1}', '{0} 上的 agent 与 {1} 的节点名相同'],
  ['Give each agent its own node name.', '请为每个 agent 设置不同的节点名。'],
  [
    '{0} expects a different number of servers than another server (-bootstrap-expect)',
    '{0} 等待的 server 数量与另一台 server 不同（-bootstrap-expect）',
  ],
  [
    'Set the same -bootstrap-expect on all servers. The next apply does this.',
    '请为所有 server 设置相同的 -bootstrap-expect；下次 apply 会自动完成。',
  ],
  [
    'the servers do not register {0}: it has no ACL token with node:write',
    'server 没有注册 {0}：它没有带 node:write 权限的 ACL 令牌',
  ],
  ['Apply again to give every agent its own token.', '请重新执行变更：每个 agent 都会得到自己的令牌。'],
];
