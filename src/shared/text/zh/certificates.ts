/** Certificate lifetimes and renewal. */
import type { Sentences } from './types.js';

export const certificates: Sentences = [
  ['this has no effect without secure.tls', '未启用 secure.tls 时，此项不起作用'],
  [
    'certificates expire after {0}, and only apply renews them: unless you apply during the last third of that time, the agents can no longer connect to the servers',
    '证书在 {0} 后过期，且只有 apply 会续期：如果在有效期的最后三分之一内没有执行变更，agent 将无法再连接 server',
  ],
  [
    '-{0} is not a known consul agent option; an agent does not start with an unknown option',
    '-{0} 不是 consul agent 的已知选项；带有未知选项的 agent 无法启动',
  ],
  [
    'The new container and its log were removed. Correct the cause in the document, such as an agent option, and apply again.',
    '新容器及其日志已被删除。请在文档中修正原因（例如某个 agent 选项），然后重新执行变更。',
  ],
  [
    'the certificate of {0} stays valid for up to {1} after it was issued',
    '{0} 的证书自签发起最长 {1} 内仍然有效',
  ],
  [
    'the certificate of {0} stays valid for up to 72 hours after its last renewal',
    '{0} 的证书在最近一次续期后最长 72 小时内仍然有效',
  ],
  ['the certificate of {0} is valid until {1}', '{0} 的证书有效期至 {1}'],
  [
    'the CA of this cluster expired at {0}: it cannot issue valid certificates',
    '此集群的 CA 已于 {0} 过期，无法再签发有效的证书',
  ],
  [
    'the CA of this cluster expires at {0}, along with all its certificates',
    '此集群的 CA 将于 {0} 过期，所有证书也将随之过期',
  ],
  [
    'Create a new CA, import it{0}, and apply. See “Replace the CA” in the guide.',
    '请创建新的 CA 并导入{0}，然后执行变更。参见指南中的“更换 CA”。',
  ],
  [
    'Rotate the gossip key{0}. Certificates cannot be revoked: {1}.',
    '请轮换 gossip 密钥{0}。证书无法吊销：{1}。',
  ],
  ['Rotate the gossip key{0}.', '请轮换 gossip 密钥{0}。'],
  [
    'Run destroy again when the host is reachable. Until then, {0}.',
    '请在主机可以连接后再次销毁。在此之前，{0}。',
  ],
  ['the network check', '网络检查'],
  ['the membership check', '成员检查'],
  ['the federation check', '数据中心互联检查'],
  ['Repeat {0}, and record that it passed', '重新执行{0}，并记录其已通过'],
  ['{0} failed in an earlier run', '{0}在上次执行时未通过'],
  ['its certificate expired at {0}', '其证书已于 {0} 过期'],
  ['Restart {0} unless it reconnects by itself', '重启 {0}（若其未自行重新连接）'],
  ['Restart {0} with its new certificates', '使用新证书重启 {0}'],
  ['it cannot connect to the servers', '无法连接 server'],
  ['connected, with a valid certificate', '已连接，证书有效'],
  ['{0} has not loaded its new certificate: {1}', '{0} 尚未加载新证书：{1}'],
];
