/** Former secrets, the shared secrets file and outdated recovery kits. */
import type { Sentences } from './types.js';

export const sharedSecrets: Sentences = [
  // Passphrases
  [
    'Shell command that prints the vault passphrase, such as that of a password manager',
    '输出密钥库口令的 shell 命令，例如密码管理器的命令',
  ],
  [
    'Check that --vault-passphrase-command prints the passphrase on its first line.',
    '请确认 --vault-passphrase-command 在第一行输出口令。',
  ],
  ['the passphrase command printed too much', '口令命令的输出过长'],
  ['cannot run the passphrase command', '无法运行口令命令'],
  ['the passphrase command failed with status {0}', '口令命令执行失败，状态为 {0}'],
  ['the passphrase command printed no passphrase', '口令命令没有输出口令'],
  [
    'Use --vault-passphrase-file, --vault-passphrase-fd or --vault-passphrase-command.',
    '请指定 --vault-passphrase-file、--vault-passphrase-fd 或 --vault-passphrase-command。',
  ],
  ['Use --new-passphrase-file.', '请指定 --new-passphrase-file。'],
  ['Unlock the secrets file', '解锁机密文件'],
  ['Set a passphrase for the secrets file', '为机密文件设置口令'],
  [
    'This file contains the cluster’s keys. Enter the passphrase that your team uses for it.',
    '此文件包含集群的密钥。请输入团队为它设置的口令。',
  ],
  [
    'Anyone with this file and its passphrase controls the cluster. Choose a long passphrase, and keep it out of the repository.',
    '任何人只要拿到此文件和口令，就能控制集群。请使用较长的口令，且不要把它放进仓库。',
  ],

  // Former values
  ['the record of this cluster’s former secrets is damaged', '此集群的旧机密记录已损坏'],
  [
    'Servers reject the current management token and accept a former one, which Raftyard uses instead. If that one was exposed, reset the tokens{0}.',
    '有 server 拒绝当前的管理令牌，但接受一个旧令牌，Raftyard 已改用该令牌。如果它曾经泄露，请重置令牌{0}。',
  ],
  [
    'The replaced keys are kept as former values. If the cluster still uses them, Raftyard returns to them.',
    '被替换的密钥会作为旧值保留。如果集群仍在使用它们，Raftyard 会改回使用这些密钥。',
  ],

  // The secrets file
  ['Secrets file', '机密文件'],
  ['Create secrets file…', '创建机密文件…'],
  ['share team git keys{#synonyms}', '共享 团队 git 密钥'],
  [
    'Keep a cluster’s keys in an encrypted file beside its document, for a team',
    '把集群的密钥保存到文档旁的加密文件中，供团队共用',
  ],
  [
    'Keeps the keys in an encrypted file beside the document, so that a team can share them in git.',
    '把密钥保存到文档旁的加密文件中，便于团队通过 git 共用。',
  ],
  [
    'File containing the passphrase of the new secrets file; must be readable only by you',
    '包含新机密文件口令的文件，必须只有你本人可读',
  ],
  [
    'Saved {0} of {1} to {2}. From now on, Raftyard uses this file and its passphrase for this document.',
    '已将 {1} 的 {0}保存到 {2}。此后 Raftyard 处理该文档时都会使用此文件及其口令。',
  ],
  ['The keys are in {0}. Commit it whenever it changes.', '密钥保存在 {0} 中。每次变化后请提交该文件。'],
  ['{0} has changed. Commit it with the document.', '{0} 已更新，请与文档一起提交。'],
  [
    'save the document first: the secrets file is created beside it',
    '请先保存文档：机密文件会创建在文档旁边',
  ],
  ['there is no secrets file beside this document', '此文档旁没有机密文件'],
  ['{0} is not a regular file', '{0} 不是普通文件'],
  ['{0} is not the secrets file of this cluster', '{0} 不是此集群的机密文件'],
  [
    'If it was copied with the document of another cluster, move it away.',
    '如果它是随其他集群的文档一起复制来的，请将其移走。',
  ],
  [
    'Topology document whose secrets file gets the keys, if it has one',
    '拓扑文档；如果它有机密文件，密钥会导入该文件',
  ],
  [
    'A secrets file beside the document takes precedence over these keys. To restore them into it, add --into FILE.',
    '文档旁的机密文件优先于这些密钥。如需导入该文件，请加上 --into FILE。',
  ],

  // Merging
  [
    'Merge diverged versions of a secrets file, such as after a git conflict',
    '合并机密文件的不同版本，例如在 git 冲突之后',
  ],
  ['Another version of the secrets file, or a recovery kit', '机密文件的另一个版本，或恢复包'],
  ['Merge versions', '合并版本'],
  ['Merge another file…', '合并其他文件…'],
  ['Merge needed', '需要合并'],
  ['The secrets file has diverged.', '机密文件的版本出现了分歧。'],
  ['{0} has a merge conflict', '{0} 存在合并冲突'],
  [
    'Merge both versions{0}. Do not choose one: each may have keys that the cluster uses.',
    '请合并两个版本{0}，不要只保留其一：两者都可能包含集群正在使用的密钥。',
  ],
  [
    '{0} has a merge conflict, or lacks changes that were made on this computer.',
    '{0} 存在合并冲突，或缺少在本机所做的变更。',
  ],
  [
    '{0} lacks changes that were made on this computer. Add them{1}, and commit the file.',
    '{0} 缺少在本机所做的变更。请补入这些变更{1}，然后提交该文件。',
  ],
  ['{0} has no keys of this cluster', '{0} 中没有此集群的密钥'],
  [
    'these secrets belong to two different deployments of the document, so they are not merged',
    '这些机密属于同一文档的两次不同部署，因此不予合并',
  ],
  [
    'Keep the version of the cluster that you use, and store the other one under another name.',
    '请保留正在使用的集群所对应的版本，并将另一个版本改名保存。',
  ],
  ['Merged into {0}.', '已合并到 {0}。'],
  ['{0} already has every value.', '{0} 已包含所有的值。'],
  [
    'Both versions changed {0}. The later value is current, and the other one is kept as a former value.',
    '两个版本都修改了 {0}。较晚的值成为当前值，另一个作为旧值保留。',
  ],

  // Outdated recovery kits
  ['the ACL tokens were reset', 'ACL 令牌已重置'],
  ['ACLs were enabled', '已启用 ACL'],
  ['there are new tokens for {0} and {1} more', '{0} 及另外 {1} 项有了新令牌'],
  ['there are new tokens for {0}', '{0} 有了新令牌'],
  ['the gossip key has changed', 'gossip 密钥已更换'],
  ['the CA has changed', 'CA 已更换'],
  ['the recovery kit is outdated: {0}', '恢复包已过时：{0}'],
  ['the recovery kit exported on {0} is outdated: {1}', '{0} 导出的恢复包已过时：{1}'],
  ['The recovery kit is outdated: {0}.', '恢复包已过时：{0}。'],
  ['Export a new recovery kit{0}.', '请重新导出恢复包{0}。'],
  ['Up to date{#kit}', '已是最新'],
  ['It has the current keys.', '其中包含当前的密钥。'],
  ['Exported on {0}.', '导出于 {0}。'],
  ['Outdated{#kit}', '已过时'],
  ['Since the export, {0}.', '导出之后，{0}。'],
  ['Since the export, {0} ({1}).', '导出之后，{0}（{1}）。'],
  [
    'The file beside the document serves as a kit, once it is committed.',
    '文档旁的机密文件提交后，即可充当恢复包。',
  ],
];
