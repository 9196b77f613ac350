/** The commands consul, token, logs and restart. */
import type { Sentences } from './types.js';

export const daily: Sentences = [
  [
    'Until it expires, this token can read, change and delete everything in {0}, including other tokens.',
    '在过期之前，此令牌可以读取、修改和删除 {0} 中的所有内容，包括其他令牌。',
  ],
  ['Add the node to the document and apply it.', '请将节点添加到文档中并执行变更。'],
  [
    'Remove the node from the document and apply it, or use raftyard restart. Both check the quorum first.',
    '请从文档中移除该节点并执行变更，或使用 raftyard restart。两者都会先检查法定人数。',
  ],
  [
    'Use raftyard snapshot restore, which keeps the cluster’s tokens valid.',
    '请使用 raftyard snapshot restore，它会让集群的令牌保持有效。',
  ],
  ['-{0} is not passed on to Consul', '-{0} 不会传给 Consul'],
  [
    'Raftyard supplies the address and the token. Select the agent with --node.',
    '地址和令牌由 Raftyard 提供。请用 --node 选择 agent。',
  ],
  ['Raftyard does not run consul {0}', 'Raftyard 不会运行 consul {0}'],
  ['expiring tokens require Consul 1.5 or later', '带有效期的令牌需要 Consul 1.5 或更高版本'],
  ['a token’s lifetime must be between 1m and 24h', '令牌的有效期必须在 1m 到 24h 之间'],
  ['Include a unit, such as 15m or 8h.', '请带上单位，例如 15m 或 8h。'],
  [
    'Raftyard does not manage ACLs in {0}, so it cannot create a token',
    'Raftyard 未管理 {0} 的 ACL，因此无法创建令牌',
  ],
  ['Without ACLs, Consul needs no token.', '未启用 ACL 时，Consul 不需要令牌。'],
  ['Create the management token {0}, valid until {1}', '创建管理令牌 {0}，有效期至 {1}'],
  ['the connection was lost while consul was running', 'consul 运行期间连接中断'],
  ['cannot run consul: {0}', '无法运行 consul：{0}'],
  ['cannot run consul', '无法运行 consul'],
  ['agent {0} is not running', 'agent {0} 未在运行'],
  [
    'Start it with raftyard restart, or select another with --node.',
    '请用 raftyard restart 启动它，或用 --node 选择其他节点。',
  ],
  ['this host has not received the cluster’s tokens', '此主机尚未获得集群的令牌'],
  ['Apply the document first.', '请先执行变更。'],
  ['{0} does not accept the new token', '{0} 不接受新令牌'],
  ['{0} is not a read-only command', '{0} 不是只读命令'],
  ['Add --write before the -- to run it.', '如需运行，请在 -- 之前加上 --write。'],
  ['This runs {0} with write access.', '此操作将以写权限运行 {0}。'],
  ['Run {0} on {1}', '在 {1} 上运行 {0}'],
  ['The command’s token could not be revoked. It expires at {0}.', '未能吊销该命令的令牌。它将于 {0} 过期。'],
  [
    'Run the Consul CLI against the cluster; read-only without --write',
    '对集群运行 Consul 自带的命令行；不加 --write 时为只读',
  ],
  [
    'Arguments for consul, after --. The command runs in the agent’s container, so paths refer to that container. Pass local files on standard input, as in "kv import - < keys.json"',
    '传给 consul 的参数，写在 -- 之后。命令在 agent 的容器中运行，因此文件名指的是容器内而不是本机的文件：请通过标准输入传入文件，例如 "kv import - < keys.json"',
  ],
  ['Allow changes using a temporary token; recorded in the history', '允许修改，使用临时令牌；会记入历史'],
  [
    'Use a server in this datacenter (default: the first datacenter)',
    '使用此数据中心的 server（默认：第一个数据中心）',
  ],
  ['Create and print a temporary management token', '创建并输出临时管理令牌'],
  ['Token lifetime, from 1m to 24h', '有效期，1m 到 24h'],
  ['Print the logs of one agent or all agents', '输出一个或所有 agent 的日志'],
  ['Node name (default: all nodes)', '节点（默认：所有节点）'],
  ['Follow the log output, including across agent restarts', '持续输出新的日志，agent 重启后也会继续'],
  ['Number of recent lines to show per node', '每个节点输出的历史行数'],
  [
    'Restart a node’s agent when quorum allows, and wait for it to recover',
    '在不影响法定人数时重启节点的 agent，并等待其恢复',
  ],
  ['Restart a server even if the cluster would lose quorum', '即使集群会失去法定人数，也重启该 server'],
  ['use either --node or --datacenter', '--node 和 --datacenter 只能使用其中一个'],
  ['Create and print it?', '创建并输出该令牌？'],
  ['The token expires at {0}. Its accessor ID is {1}.', '令牌将于 {0} 过期，其 accessor ID 为 {1}。'],
  ['cannot read the log of {0}: {1}', '无法读取 {0} 的日志：{1}'],
  ['{0} has restarted and is back in the cluster.', '{0} 已重启并重新加入集群。'],
];
