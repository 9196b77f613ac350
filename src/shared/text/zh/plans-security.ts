/** Plans: encryption, certificates, ACLs and keys. */
import type { Sentences } from './types.js';

export const planSecurity: Sentences = [
  // acl
  ['Create a new management token', '生成新的管理令牌'],
  ['Create the management token', '生成管理令牌'],
  ['Create {0} policies and {1} tokens', '生成 {0} 个策略和 {1} 个令牌'],
  ['Set the agent token of {0}', '设置 {0} 的 agent 令牌'],
  ['ACLs without a management token', 'ACL 已启用，但还没有管理令牌'],
  ['the management token is stored in your secret store only', '管理令牌只保存在您的密钥存储中'],
  [
    'If Consul’s response is lost, the token can be created once more.',
    '如果 Consul 的响应丢失，可以再次创建此令牌。',
  ],
  [
    'Management tokens that Raftyard created earlier are revoked; tokens created by users are kept.',
    'Raftyard 以前创建的管理令牌会被吊销；用户自行创建的令牌会保留。',
  ],
  ['absent, or different', '不存在，或内容不同'],
  [
    'Anonymous requests can read only nodes and services, which DNS requires.',
    '匿名请求只能读取节点和服务，这是 DNS 所需要的。',
  ],
  ['contains the agent’s token for its next start', '保存 agent 的令牌，供下次启动使用'],
  ['it registers itself in the catalog; nothing is restarted', 'agent 自行注册到服务目录；无需重启'],
  // asked
  [
    'the gossip key cannot be rotated until the agents use all of the document’s security settings',
    'agent 采用文档中的全部安全设置后，才能轮换 gossip 密钥',
  ],
  ['Apply the document first, then rotate the key.', '请先执行变更，然后再轮换密钥。'],
  [
    'the management token cannot be replaced until the agents use all of the document’s security settings',
    'agent 采用文档中的全部安全设置后，才能更换管理令牌',
  ],
  [
    'Apply the document first. If a lost token prevents that, set the security options being enabled back to false, reset the ACLs, then enable them again.',
    '请先执行变更。如果因令牌丢失而无法执行，请先把正在启用的安全选项改回 false，重置 ACL 后再重新启用。',
  ],
  [
    'this requires the leader of the primary datacenter, and none is reachable',
    '此操作需要主数据中心的 leader，而目前没有可以访问的 leader',
  ],
  ['Restore the servers, then plan again.', '请先恢复 server，然后重新生成计划。'],
  // roll-out
  ['Restart {0} {1} (round {2} of {3})', '重启 {0} {1}（第 {2} 轮，共 {3} 轮）'],
  ['unencrypted', '未加密'],
  ['accepts encrypted traffic, still sends unencrypted traffic', '接受加密流量，仍发送未加密流量'],
  ['sends encrypted traffic, still accepts unencrypted traffic', '发送加密流量，仍接受未加密流量'],
  ['sends and accepts encrypted traffic only', '只收发加密流量'],
  ['ACLs are off', 'ACL 未启用'],
  ['ACLs are on, and still allow everything', 'ACL 已启用，仍允许一切操作'],
  ['has its token, still allows everything', '已有自己的令牌，仍允许一切操作'],
  ['denies requests that no token allows', '拒绝没有令牌许可的操作'],
  ['unencrypted, without ACLs', '不加密，未启用 ACL'],
  ['accepts encrypted traffic and tokens, requires neither yet', '接受加密流量和令牌，但都还不要求'],
  [
    'sends encrypted traffic and has its token, still accepts unencrypted traffic and allows everything',
    '发送加密流量并有自己的令牌，仍接受未加密流量并允许一切操作',
  ],
  [
    'accepts encrypted traffic only, and denies requests that no token allows',
    '只接受加密流量，并拒绝没有令牌许可的操作',
  ],
  // rotation
  ['Install the new gossip key on every agent', '在所有 agent 上安装新的 gossip 密钥'],
  ['Make the new gossip key the primary key', '将新的 gossip 密钥设为主密钥'],
  ['Remove the old gossip key from every agent', '从所有 agent 中删除旧的 gossip 密钥'],
  ['Store only the new gossip key', '只保留新的 gossip 密钥'],
  ['one', '一个'],
  ['one key', '一个密钥'],
  ['every agent accepts both keys', '所有 agent 同时接受新旧密钥'],
  ['the old key is used', '使用旧密钥'],
  ['the new key is used', '使用新密钥'],
  [
    'contains the new key, for an agent that starts without its data',
    '保存新密钥，供没有数据的 agent 启动时使用',
  ],
  ['the new key only', '只有新密钥'],
  ['two keys in your secret store', '密钥存储中有两个密钥'],
  // secrets
  ['Reload the certificates of {0}', '让 {0} 重新读取证书'],
  [
    'gossip is encrypted in this cluster, but the document turns encryption off: agents store the key with their data, and could not communicate with agents that have none',
    '此集群的 gossip 已加密，而文档要求不加密：agent 的密钥与数据保存在一起，无法与没有密钥的 agent 通信',
  ],
  [
    'Set secure.gossip to true again. To run without encryption, destroy the cluster and create it again.',
    '请把 secure.gossip 改回 true。若要不加密，请销毁集群后重新创建。',
  ],
  [
    'the agents of this cluster use TLS, and the document turns it off: those that are restarted first could not communicate with the others',
    '此集群的 agent 使用 TLS 通信，而文档将其关闭：先重启的 agent 将无法与其他 agent 通信',
  ],
  [
    'Set secure.tls to true again. To run without TLS, destroy the cluster and create it again.',
    '请把 secure.tls 改回 true。若要不使用 TLS，请销毁集群后重新创建。',
  ],
  [
    'this cluster requires ACL tokens, and the document turns ACLs off: anyone who can reach it would then have full access',
    '此集群要求 ACL 令牌，而文档关闭了 ACL：那样任何能访问它的人都拥有全部权限',
  ],
  [
    'Set secure.acl to true again. To run without ACLs, destroy the cluster and create it again.',
    '请把 secure.acl 改回 true。若要不使用 ACL，请销毁集群后重新创建。',
  ],
  ['this host has a cluster token, and this computer has none', '此主机上有集群的令牌，而本机没有'],
  [
    'Restore the recovery kit of this cluster{0}, or create new tokens{1}.',
    '请导入该集群的恢复包{0}，或创建新令牌{1}。',
  ],
  [
    'this host has the cluster’s gossip key, and this computer does not',
    '此主机上有集群的 gossip 密钥，而本机没有',
  ],
  [
    'Restore the recovery kit of this cluster, or use the computer on which it was created.',
    '请导入此集群的恢复包，或使用当初创建它的电脑。',
  ],
  [
    'this host has a certificate from the cluster’s CA, and this computer does not have that CA',
    '此主机有集群 CA 的证书，而本机没有该 CA',
  ],
  [
    'the agent on this host trusts a different CA than the one stored for this cluster; certificates from the stored CA would disconnect it',
    '此主机上的 agent 信任的 CA 与为此集群保存的不同；换用后者的证书会使它与集群断开',
  ],
  [
    'the document requires a secured cluster, and no secret store is selected for its keys',
    '文档要求安全的集群，但还没有选择保存密钥的位置',
  ],
  [
    'Choose a vault file with a passphrase, or use the app on a computer with a keyring.',
    '请使用带口令的密钥库文件，或在有密钥环的电脑上使用桌面应用。',
  ],
  [
    '{0} has not restarted since its file was written: the interrupted round is repeated',
    '{0} 自其文件写入后没有重启：被中断的那一轮将重新进行',
  ],
  [
    'all agents must be running when encryption is turned on, and {0} does not respond',
    '启用加密时所有 agent 都必须在运行，而 {0} 没有响应',
  ],
  [
    'all agents must be running when the gossip key is rotated, and {0} does not respond',
    '轮换 gossip 密钥时所有 agent 都必须在运行，而 {0} 没有响应',
  ],
  [
    'Restore it, or remove it from the document; then plan again.',
    '请让它恢复，或从文档中移除；然后重新生成计划。',
  ],
  ['{0}: the certificate’s private key, readable by root only', '{0}：证书的私钥，只有 root 能读取'],
  ['{0}: a certificate', '{0}：证书'],
  [
    '{0}, which contains the gossip key and is readable by root only',
    '{0}，其中包含 gossip 密钥，只有 root 能读取',
  ],
  ['{0}, which contains the paths of the certificates', '{0}，其中包含证书的路径'],
  ['absent, or with different content', '不存在，或内容不同'],
  ['the previous certificate is still in use', '仍在使用旧证书'],
  ['new connections use the new certificate; nothing is restarted', '新连接使用新证书；无需重启'],
  // Hosts that are new to a cluster's secrets
  ['{0} would receive the keys of this cluster for the first time', '{0} 将首次获得该集群的密钥'],
  [
    'Apply without --yes and confirm, or use --allow-secret-references if these hosts are yours.',
    '请去掉 --yes 后执行并确认；如确认这些主机可信，也可使用 --allow-secret-references。',
  ],
  [
    'Confirm only if the host is yours: with these keys it can join the cluster and read its data.',
    '仅当该主机属于您时才确认：有了这些密钥，它就能加入集群并读取其数据。',
  ],
  ['sending the cluster keys to this host was not confirmed', '尚未确认向此主机发送集群密钥'],
  ['Plan again and review the notes for this host.', '请重新生成计划，并查看其中关于该主机的说明。'],
  [
    '{0} left the cluster, and may still have its gossip key and a certificate',
    '{0} 已离开集群，但可能仍持有集群的 gossip 密钥和证书',
  ],
  [
    'this host has a different gossip key than this computer: the local secret store, or the recovery kit it was restored from, is outdated',
    '此主机的 gossip 密钥与本机的不同：本机的密钥存储或恢复它所用的恢复包已过期',
  ],
  [
    'Get the latest secrets file from your team, restore a newer recovery kit{0}, or use the computer that last rotated the key.',
    '请获取团队最新的机密文件、导入较新的恢复包{0}，或使用最近一次轮换密钥的那台电脑。',
  ],
  [
    'Existing recovery kits become outdated when the gossip key is rotated',
    '轮换 gossip 密钥后，现有的恢复包都将过期',
  ],
  ['Create a new one afterwards, and delete the others.', '请在更换后创建新的恢复包，并删除旧的。'],
  [
    'the recovery kit is outdated: the gossip key has changed since it was created, and this computer has the newer one',
    '恢复包已过期：创建之后 gossip 密钥已轮换，本机的密钥更新',
  ],
  ['Create a new kit, and delete this one.', '请创建新的恢复包，并删除这一个。'],
  ['these tokens no longer have any permissions', '这些令牌不再有任何权限'],
];
