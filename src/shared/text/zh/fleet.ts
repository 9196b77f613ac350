/** Large clusters: networks, limits and progress. */
import type { Sentences } from './types.js';

export const fleet: Sentences = [
  [
    '"{0}" is not a network in CIDR notation, such as 10.0.0.0/24',
    '“{0}”不是 CIDR 格式的网段（如 10.0.0.0/24）',
  ],
  ['"{0}" includes every address: list the networks of the hosts', '“{0}”包含所有地址，请列出主机所在的网段'],
  [
    '"{0}" is not the first address of its network: did you mean {1}?',
    '“{0}”不是网段的起始地址，是否应为 {1}？',
  ],
  ['Allowed networks', '允许的网段'],
  [
    'One per line. Firewalls allow these networks instead of each host, so adding a client changes no other firewall. Recommended above 32 hosts.',
    '每行一个。防火墙按网段放行，不再逐台放行，因此添加 client 时无需变更其他主机的防火墙。超过 32 台主机时建议设置。',
  ],
  [
    'networks changes firewall rules only with firewall: open',
    '只有设置了 firewall: open，networks 才会影响防火墙规则',
  ],
  [
    '{0} is outside networks, so the other hosts would block it: add its network',
    '{0} 不在 networks 范围内，会被其他主机拦截，请添加其所在网段',
  ],
  ['Hosts worked on at once', '并发主机数'],
  [
    'How many hosts are checked or changed at the same time. Lower it for a slow link, registry or jump host.',
    '同时检查或变更的主机数量。网络、镜像仓库或跳板机较慢时请调低。',
  ],
  [
    'the document has {0} hosts, and Raftyard manages at most {1}',
    '文档中有 {0} 台主机，Raftyard 最多管理 {1} 台',
  ],
  [
    'Export an Ansible playbook, and run it from a machine near the hosts.',
    '请导出 Ansible playbook，并在靠近这些主机的机器上运行。',
  ],
  [
    'the document has {0} hosts, and firewall rules for each host are limited to {1}',
    '文档中有 {0} 台主机，逐台放行的防火墙规则最多支持 {1} 台',
  ],
  [
    'Set networks in the document, such as networks: [10.0.0.0/16].',
    '请在文档中设置 networks，例如 networks: [10.0.0.0/16]。',
  ],
  [
    'Test the ports from {0} to the servers and a sample of clients',
    '测试 {0} 到各 server 及部分 client 的端口',
  ],
  [
    '{0} connects to {1} from {2}, which is outside networks',
    '{0} 使用源地址 {2} 连接 {1}，该地址不在 networks 范围内',
  ],
  [
    'Add the network of that address to networks, or change the host’s route.',
    '请将该地址所在网段加入 networks，或修改主机的路由。',
  ],
  [
    'Closing {0} would disconnect members that are not in the document: {1}',
    '取消放行 {0} 会断开文档之外的成员：{1}',
  ],
  [
    'Keep their addresses in networks, or stop these agents first.',
    '请在 networks 中保留这些成员的地址，或先停止这些 agent。',
  ],
  [
    'Each firewall has rules for {0} other hosts, and every new node changes all of them',
    '每台主机的防火墙都要逐一放行其余 {0} 台主机，每添加一个节点都要变更所有防火墙',
  ],
  [
    'Consul’s ports are open to every machine in {0}, and the cluster is not fully secured against them',
    'Consul 的端口将对 {0} 内的所有机器开放，而集群尚未启用全部安全功能',
  ],
  [
    'Turn on gossip encryption, TLS and ACLs, or remove networks to allow only the cluster’s hosts.',
    '请启用 gossip 加密、TLS 和 ACL，或删除 networks，仅放行集群内的主机。',
  ],
  ['the host is outside the limit', '该主机不在限定范围内'],
  [
    'Turning on gossip encryption, TLS or ACLs needs every agent, so it cannot be limited to some hosts',
    '启用 gossip 加密、TLS 或 ACL 需要所有 agent 参与，不能限定主机范围',
  ],
  [
    'A rotation needs every agent, so it cannot be limited to some hosts',
    '轮换需要所有 agent 参与，不能限定主机范围',
  ],
  [
    'The limit leaves out hosts that still run a server: {0}',
    '以下主机仍在运行 server，但不在限定范围内：{0}',
  ],
  [
    'The limit leaves out hosts from which a node is removed: {0}',
    '以下主机上的节点将被移除，但不在限定范围内：{0}',
  ],
  ['Apply without a limit.', '请取消范围限定后再执行变更。'],
  ['Not checked or changed, because of the limit: {0} ({1})', '不在限定范围内，不检查也不变更：{0}（{1}）'],
  [
    'The firewalls of the other clients are not changed, and may block gossip from {0}',
    '其他 client 的防火墙不会变更，可能拦截来自 {0} 的 gossip 流量',
  ],
  [
    'Apply without a limit afterwards, or set networks in the document.',
    '请随后对所有主机执行变更，或在文档中设置 networks。',
  ],
  ['0 changes; hosts outside the limit were not checked.', '0 项变更；未检查限定范围之外的主机。'],
  ['this plan is too large to save: the limit is {0} MiB', '计划过大，无法保存：上限为 {0} MiB'],
  [
    'Apply the document itself, or plan some of the hosts with --limit.',
    '请直接对文档执行变更，或用 --limit 只为部分主机生成计划。',
  ],
  ['Check and change only the servers and these hosts', '仅检查和变更 server 及这些主机'],
  ['only an apply can be limited to some hosts', '只有执行变更时才能限定主机范围'],
  ['… and {0} more rules', '……另有 {0} 条规则'],
  ['{0} of {1} hosts done', '已完成 {0}/{1} 台主机'],
  ['{0} failed{#hosts}', '{0} 台失败'],
  ['{0} of {1} steps', '{0}/{1} 个步骤'],
  ['about {0} left', '预计还需 {0}'],
  [
    'All servers of {0} are new and would start an empty cluster, but the limit leaves out hosts that may have its data: {1}',
    '{0} 的 server 都是新的，将启动一个空集群，但限定范围之外的主机上可能存有它的数据：{1}',
  ],
  [
    '{0} is moving from {1} to {2}, which is outside the limit',
    '{0} 要从 {1} 迁移到 {2}，但后者不在限定范围内',
  ],
  ['Add {0} to the limit.', '请将 {0} 加入限定范围。'],
  ['{0} is moving from {1} to {2}, which is unreachable', '{0} 要从 {1} 迁移到 {2}，但后者无法连接'],
  ['Restore {0}, or put the node back on {1} in the document.', '请恢复 {0}，或在文档中将该节点放回 {1}。'],
  ['Test the ports from {0} to {1}', '测试从 {0} 到 {1} 的端口'],
  ['the output of the host’s checks is too large to read', '主机检查的输出过大，无法读取'],
  [
    'the host’s state file is too large to read: the limit is {0} MiB',
    '主机的状态文件过大，无法读取：上限为 {0} MiB',
  ],
];
