/** Look-ups: what DNS and the HTTP API answer, and why. */
import type { Sentences } from './types.js';

export const live: Sentences = [
  ['warning:', '警告:'],
  ['autopilot calls {0} unhealthy: {1}', 'autopilot 认为 {0} 不健康：{1}'],
  [
    'Try again. If it stays so, read the logs of the servers.',
    '请重试。如果仍然如此，请查看各 server 的日志。',
  ],
  // Why an instance is not in an answer
  ['it has no tags, and the query is for {0}', '它没有标签，而查询的标签是 {0}'],
  ['it has other tags than {0}: {1}', '它没有标签 {0}，其标签为：{1}'],
  [
    'its node is not alive in gossip (serfHealth is critical)',
    '其节点在 gossip 中不是 alive（serfHealth 为 critical）',
  ],
  [
    'its node is not alive in gossip (serfHealth is critical): {0}',
    '其节点在 gossip 中不是 alive（serfHealth 为 critical）：{0}',
  ],
  ['its node is in maintenance', '其节点处于维护模式'],
  ['its node is in maintenance: {0}', '其节点处于维护模式：{0}'],
  ['it is in maintenance', '它处于维护模式'],
  ['it is in maintenance: {0}', '它处于维护模式：{0}'],
  ['the check {0} of its node is critical', '其节点的检查 {0} 状态为 critical'],
  ['the check {0} of its node is critical: {1}', '其节点的检查 {0} 状态为 critical：{1}'],
  ['its check {0} is critical', '其检查 {0} 状态为 critical'],
  ['its check {0} is critical: {1}', '其检查 {0} 状态为 critical：{1}'],
  ['its check {0} is in warning, which {1} excludes', '其检查 {0} 状态为 warning，{1} 会将其排除'],
  ['its check {0} is in warning, which {1} excludes: {2}', '其检查 {0} 状态为 warning，{1} 会将其排除：{2}'],
  [
    'the answer is limited to {0} records (a_record_limit); each query may omit others',
    '应答最多 {0} 条记录（a_record_limit）；每次查询省去的可能不同',
  ],
  [
    'the token that the agent uses for DNS may not read it (acl.tokens.dns from Consul {0} on, else the default token, else the anonymous one)',
    'agent 用于 DNS 的令牌无权读取它（Consul {0} 起为 acl.tokens.dns，否则为默认令牌，再否则为匿名令牌）',
  ],
  ['DNS could not be queried', '无法查询 DNS'],
  [
    'its checks are good: it has just changed, or the server that answered has not received the change yet',
    '其检查正常：它刚刚变化，或应答的 server 尚未收到这一变化',
  ],
  // Notes
  ['no instance of {0} is registered in {1}', '{1} 中没有注册 {0} 的实例'],
  ['no node {0} is registered in {1}', '{1} 中没有注册节点 {0}'],
  [
    'DNS answers for node names regardless of health: {0} may not be alive',
    '无论节点是否健康，DNS 都会应答其名称：{0} 不一定是 alive',
  ],
  [
    'a prepared query has rules of its own, and may fail over to other datacenters',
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
    'this name does not say whether it is a service, a node or a prepared query',
    '此名称没有说明它是服务、节点还是预定义查询',
  ],
  ['only services, nodes and prepared queries can be looked up', '只能查询服务、节点和预定义查询'],
  // Which way a request went
  ['{0} in {1}', '{1} 中的 {0}'],
  ['a server of {0}', '{0} 的某个 server'],
  ['the leader of {0}', '{0} 的 leader'],
  ['{0}, leader of {1}', '{1} 的 leader {0}'],
  ['queried {0}', '查询路径：{0}'],
  ['queried no agent', '没有查询任何 agent'],
  ['{0}. {1}', '{0}。{1}'],
  ['Consul {0} has a known fault: {1}', 'Consul {0} 有已知缺陷：{1}'],
  ['{0} listens on port {1} beyond its loopback', '{0} 在回环地址之外监听 {1} 端口'],
  [
    'The document keeps Consul’s API on the loopback. Unless a firewall blocks the port, other machines reach it.',
    '文档要求 Consul 的 API 只在回环地址监听。除非防火墙拦截该端口，否则其他机器可以访问它。',
  ],
  [
    'This is the port of Docker’s API without TLS: whoever reaches that is root on the host.',
    '这是 Docker API 未启用 TLS 时的端口：能访问该 API 的人即拥有主机的 root 权限。',
  ],
  ['resolved:', '已恢复：'],
  ['the command of --on-change failed: {0}', '--on-change 的命令执行失败：{0}'],
  ['not watched', '未监视'],
  ['connecting …', '正在连接…'],
  ['paused on battery', '使用电池，已暂停'],
  ['paused', '已暂停'],
  ['cannot be watched', '无法监视'],
  ['healthy, with warnings', '健康，有警告'],
];
