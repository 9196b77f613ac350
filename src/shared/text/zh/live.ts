/** Lookups: DNS and HTTP API results, with explanations. */
import type { Sentences } from './types.js';

export const live: Sentences = [
  ['warning:', '警告:'],
  ['autopilot reports {0} as unhealthy: {1}', 'autopilot 报告 {0} 不健康：{1}'],
  [
    'Try again. If the problem persists, check the server logs.',
    '请重试。如果仍然如此，请查看各 server 的日志。',
  ],
  // Why an instance is not in an answer
  ['it has no tags, and the query is for {0}', '该实例没有标签，而查询的标签是 {0}'],
  ['its tags do not include {0}: {1}', '该实例没有标签 {0}，现有标签：{1}'],
  [
    'its node is not alive in gossip (serfHealth is critical)',
    '所在节点未在 gossip 池中存活（serfHealth 未通过）',
  ],
  [
    'its node is not alive in gossip (serfHealth is critical): {0}',
    '所在节点未在 gossip 池中存活（serfHealth 未通过）：{0}',
  ],
  ['its node is in maintenance', '其节点处于维护模式'],
  ['its node is in maintenance: {0}', '其节点处于维护模式：{0}'],
  ['it is in maintenance', '该实例处于维护模式'],
  ['it is in maintenance: {0}', '该实例处于维护模式：{0}'],
  ['the check {0} of its node is critical', '所在节点的检查 {0} 未通过'],
  ['the check {0} of its node is critical: {1}', '所在节点的检查 {0} 未通过：{1}'],
  ['its check {0} is critical', '检查 {0} 未通过'],
  ['its check {0} is critical: {1}', '检查 {0} 未通过：{1}'],
  ['its check {0} is in warning, which {1} excludes', '检查 {0} 处于警告状态，被 {1} 排除'],
  ['its check {0} is in warning, which {1} excludes: {2}', '检查 {0} 处于警告状态，被 {1} 排除：{2}'],
  [
    'the answer is limited to {0} records (a_record_limit); each query may omit others',
    '应答最多包含 {0} 条记录（a_record_limit），每次查询省略的记录可能不同',
  ],
  [
    'the agent’s DNS token has no permission to read it (acl.tokens.dns in Consul {0} and later, otherwise the default token or the anonymous token)',
    'agent 用于 DNS 的令牌无权读取它（Consul {0} 起为 acl.tokens.dns，否则为默认令牌，再否则为匿名令牌）',
  ],
  ['DNS could not be queried', '无法查询 DNS'],
  [
    'its checks are passing: it has just changed, or the responding server has not received the change yet',
    '检查已通过：可能是状态刚刚变化，或响应的 server 尚未收到变更',
  ],
  // Notes
  ['no instance of {0} is registered in {1}', '{1} 中没有注册 {0} 的实例'],
  ['no node {0} is registered in {1}', '{1} 中没有注册节点 {0}'],
  [
    'DNS answers for node names regardless of health: {0} may not be alive',
    '无论节点是否健康，DNS 都会解析其名称：{0} 不一定存活',
  ],
  [
    'a prepared query has its own rules and may fail over to other datacenters',
    '预定义查询（prepared query）有自己的规则，可能故障转移到其他数据中心',
  ],
  [
    'a UDP query without EDNS gets at most {0} of these {1} records (udp_answer_limit); each query may get others',
    '不带 EDNS 的 UDP 查询最多得到这 {1} 条记录中的 {0} 条（udp_answer_limit）；每次得到的可能不同',
  ],
  [
    'a DNS answer has at most {0} addresses (a_record_limit)',
    'DNS 应答最多给出 {0} 个地址（a_record_limit）',
  ],
  // Names
  ['there is no name to look up', '没有要查询的名称'],
  ['a name has at most 253 characters', '名称最多 253 个字符'],
  ['this is not a valid DNS name', '这不是有效的 DNS 名称'],
  [
    'this name does not specify a service, a node or a prepared query',
    '此名称未指明是服务、节点还是预定义查询',
  ],
  ['only services, nodes and prepared queries can be looked up', '只能查询服务、节点和预定义查询'],
  // Request path
  ['{0} in {1}', '{1} 中的 {0}'],
  ['a server of {0}', '{0} 的某个 server'],
  ['the leader of {0}', '{0} 的 leader'],
  ['{0}, leader of {1}', '{1} 的 leader {0}'],
  ['queried {0}', '查询路径：{0}'],
  ['queried no agent', '没有查询任何 agent'],
  ['{0}. {1}', '{0}。{1}'],
  ['Consul {0} has a known issue: {1}', 'Consul {0} 有已知缺陷：{1}'],
  ['{0} listens on port {1} on a non-loopback address', '{0} 在非回环地址上监听 {1} 端口'],
  [
    'The document restricts the Consul API to the loopback address. Other machines can reach this port unless a firewall blocks it.',
    '文档要求 Consul 的 API 只在回环地址监听。除非防火墙拦截该端口，否则其他机器可以访问它。',
  ],
  [
    'This is the port of the Docker API without TLS. Anyone who can reach it has root access to the host.',
    '这是 Docker API 未启用 TLS 时的端口：能访问该 API 的人即拥有主机的 root 权限。',
  ],
  ['resolved:', '已恢复：'],
  ['the --on-change command failed: {0}', '--on-change 的命令执行失败：{0}'],
  ['not watched', '未监视'],
  ['connecting…', '正在连接…'],
  ['paused on battery', '使用电池，已暂停'],
  ['paused', '已暂停'],
  ['cannot be watched', '无法监视'],
  ['healthy, with warnings', '健康，有警告'],
];
