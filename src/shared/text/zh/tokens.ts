/** Repair and replacement of ACL tokens, and what follows a restore. */
import type { Sentences } from './types.js';

export const tokens: Sentences = [
  ['Node IDs in the catalog', '服务目录中的节点 ID'],
  [
    'apply removes the outdated entries, and the agents register again',
    'apply 会删除过时的条目，各 agent 随后重新注册',
  ],
  [
    'If the snapshot has a different Connect CA, the client agents are restarted to get new certificates.',
    '如果快照中的 Connect CA 不同，将重启 client agent 以获取新证书。',
  ],
  [
    'This archive has no Raftyard .json file next to it, so its Consul version and datacenter are unknown.',
    '此归档旁没有 Raftyard 的 .json 文件，因此无法得知其 Consul 版本和数据中心。',
  ],
  ['Replace all tokens that Raftyard created?', '替换 Raftyard 创建的所有令牌？'],
  [
    '{0} needs a new certificate and could not be restarted: {1}. Run on {2}: docker restart {3}',
    '{0} 需要新证书，但无法重启：{1}。请在 {2} 上运行：docker restart {3}',
  ],
  [
    'could not ask {0} to register its services again: {1}. Check its status{2}.',
    '无法让 {0} 重新注册服务：{1}。请检查其状态{2}。',
  ],
  [
    'The snapshot has a different Connect CA. Restarted to get a new certificate: {0}',
    '快照中的 Connect CA 不同。已重启以获取新证书：{0}',
  ],
  ['Restoring this computer’s tokens', '正在恢复本机保存的令牌'],
  ['Registering the agents again', '正在重新注册各 agent'],
  ['Could not count the keys: {0}', '未能统计键的数量：{0}'],
  ['the snapshot is restored, but the cluster is not ready yet: {0}', '快照已恢复，但集群尚未就绪：{0}'],
  [
    'Apply the document to repair tokens and node IDs, or to see what repairs them{0}.',
    '请执行变更以修复令牌和节点 ID，或查看修复方法{0}。',
  ],
  ['Register {0} in the catalog again', '在服务目录中重新注册 {0}'],
  [
    'the catalog has different node IDs for {0}, so their services and health are not updated',
    '服务目录中 {0} 的节点 ID 不符，其服务和健康状态无法更新',
  ],
  ['the catalog has the agents’ own IDs', '服务目录中的 ID 与各 agent 一致'],
  [
    'The services of these nodes are missing from the catalog until their agents have registered them again.',
    '在 agent 重新注册之前，服务目录中暂时没有这些节点的服务。',
  ],
  ['the management token is lost or exposed', '管理令牌已丢失或泄露'],
  ['tokens that Consul rejects: {0}', 'Consul 拒绝的令牌：{0}'],
  ['tokens still held by a replaced machine: {0}', '被替换的机器仍持有的令牌：{0}'],
  ['tokens without their policy: {0}', '缺少所需策略的令牌：{0}'],
  ['policies that are missing or have different rules: {0}', '缺失或规则不符的策略：{0}'],
  ['the anonymous token lacks the DNS policy', '匿名令牌缺少 DNS 策略'],
  ['Replace all tokens that Raftyard created', '更换 Raftyard 创建的所有令牌'],
  ['Write the ACL token {0}', '写入 ACL 令牌 {0}'],
  ['Write the ACL policy {0}', '写入 ACL 策略 {0}'],
  ['Write the ACL tokens {0}', '写入 ACL 令牌 {0}'],
  ['Write the ACL policies {0}', '写入 ACL 策略 {0}'],
  ['Attach the DNS policy to the anonymous token', '为匿名令牌添加 DNS 策略'],
  ['the previous tokens are valid', '旧令牌仍然有效'],
  ['matching the document and your secret store', '与文档和您的密钥存储一致'],
  [
    'For a few seconds, until it has its new token, an agent cannot update the catalog.',
    '在拿到新令牌之前的几秒内，agent 无法更新服务目录。',
  ],
  ['the agent does not have its current token', 'agent 还没有当前的令牌'],
  [
    'Consul rejects this computer’s management token: the vault, or the recovery kit it was restored from, is outdated',
    'Consul 拒绝了本机的管理令牌：密钥库（或用来恢复它的恢复包）已过时',
  ],
  [
    'the cluster has tokens that this computer does not have ({0}): the vault, or the recovery kit it was restored from, is outdated',
    '集群中有本机没有的令牌（{0}）：密钥库（或用来恢复它的恢复包）已过时',
  ],
  [
    'Get the latest secrets file from your team, or restore a newer recovery kit{0}. If there is none, replace all tokens{1}.',
    '请获取团队最新的机密文件，或导入较新的恢复包{0}。如果没有，请更换所有令牌{1}。',
  ],
  [
    'Every token that Raftyard created is replaced. Agents and snapshot timers get their new ones; other computers and existing recovery kits do not',
    'Raftyard 创建的所有令牌都将更换。各 agent 和快照定时器会得到新令牌，其他电脑和已有的恢复包则不会',
  ],
  [
    'Create a new recovery kit afterwards, and restore it on the other computers. Tokens created by users stay valid: check them with consul acl token list.',
    '完成后请创建新的恢复包，并在其他电脑上导入。用户自行创建的令牌仍然有效，请用 consul acl token list 检查。',
  ],
  [
    'If Prometheus has a token from Raftyard, it cannot scrape {0} until it gets the new one',
    '如果 Prometheus 使用 Raftyard 创建的令牌，它在拿到新令牌之前无法采集 {0}',
  ],
  ['Prometheus cannot scrape {0} until it gets its new token', 'Prometheus 在拿到新令牌之前无法采集 {0}'],
  ['Save the new token for Prometheus afterwards{0}.', '之后请为 Prometheus 保存新令牌{0}。'],
  ['{0} cannot be reached, and will have no valid token', '无法连接 {0}，它将没有有效的令牌'],
  ['Apply again when their hosts are reachable.', '这些主机恢复后请重新执行变更。'],
  ['Revoke the tokens that are no longer used', '吊销不再使用的令牌'],
  ['still valid: {0}', '仍然有效：{0}'],
  ['these agents have not registered again: {0}', '以下 agent 尚未重新注册：{0}'],
];
