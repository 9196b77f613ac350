/** Changes made with Consul’s own tools, or from another computer. */
import type { Sentences } from './types.js';

export const outsideChanges: Sentences = [
  ['repairing the gossip keyring…', '正在修复 gossip 密钥环…'],
  // gossip keyrings
  ['Gossip keys that Raftyard did not install', '并非由 Raftyard 安装的 gossip 密钥'],
  [
    'apply returns to the stored key and removes the others, without a restart',
    '应用后会恢复使用已保存的密钥并删除其他密钥，无需重启',
  ],
  ['{0} accepts a gossip key that is not in its configuration', '{0} 接受一个不在其配置中的 gossip 密钥'],
  [
    '{0} encrypts gossip with a key that is not in its configuration: new nodes cannot join',
    '{0} 加密 gossip 所用的密钥不在其配置中：新节点无法加入',
  ],
  [
    'The keyring was changed with consul keyring, or a rotation is unfinished. Apply the document to repair it{0}.',
    '有人用 consul keyring 修改了密钥环，或者某次轮换尚未完成。请应用文档来修复{0}。',
  ],
  ['the primary gossip key of {0} was not installed by Raftyard', '{0} 的 gossip 主密钥并非由 Raftyard 安装'],
  [
    'a gossip key that Raftyard did not install is accepted by {0}',
    '{0} 接受一个并非由 Raftyard 安装的 gossip 密钥',
  ],
  ['Reset the gossip keyrings to the stored key', '将 gossip 密钥环恢复为已保存的密钥'],
  [
    'every agent has only the key in your secret store; nothing is restarted',
    '所有 agent 只保留您的密钥存储中的密钥；无需重启',
  ],
  [
    'A gossip key that Raftyard did not install is removed from every agent. Agents outside the document that depend on it are cut off',
    '将从所有 agent 中删除一个并非由 Raftyard 安装的 gossip 密钥。不在文档中且依赖该密钥的 agent 会与集群断开',
  ],
  [
    '{0} gossip keys that Raftyard did not install are removed from every agent. Agents outside the document that depend on them are cut off',
    '将从所有 agent 中删除 {0} 个并非由 Raftyard 安装的 gossip 密钥。不在文档中且依赖这些密钥的 agent 会与集群断开',
  ],
  [
    'If the stored key was replaced because it leaked, rotate the key{0}. If someone else has an unfinished rotation, let them finish it first.',
    '如果是因为已保存的密钥泄露才更换的，请轮换密钥{0}。如果别人的轮换尚未完成，请先等对方完成。',
  ],
  [
    'a gossip key that Raftyard did not install is accepted by {0}, and cannot be removed yet',
    '{0} 接受一个并非由 Raftyard 安装的 gossip 密钥，目前还无法删除',
  ],
  [
    'Bring back {0}, which may depend on that key, or remove them from the document. Apply again before you add nodes.',
    '{0} 可能依赖该密钥，请先恢复这些节点，或将其从文档中移除。添加节点之前，请再应用一次。',
  ],
  [
    'Apply again when the servers have a leader and use all of the document’s security settings.',
    '请等服务器选出 leader 并启用文档中的全部安全设置后，再应用一次。',
  ],
  ['not every agent has the stored gossip key yet: {0}', '还有 agent 没有获得已保存的 gossip 密钥：{0}'],
  [
    'No key was removed. Restore all agents, then apply again.',
    '没有删除任何密钥。请恢复所有 agent，然后重新应用。',
  ],
  // tokens
  ['Access that the document does not grant', '文档未授予的访问权限'],
  ['apply deregisters these instances and revokes these tokens', '应用后会注销这些实例并吊销这些令牌'],
  [
    'add what is still in use to the document, or get a newer document',
    '把仍在使用的内容加入文档，或获取更新的文档',
  ],
  [
    'The new token also gets the policies, roles and identities that were added to the previous one.',
    '添加到旧令牌上的策略、角色和身份也会授予新令牌。',
  ],
  [
    'Tokens that another computer created are revoked, and whatever uses them loses its access: {0}',
    '将吊销由另一台电脑创建的令牌，使用这些令牌的程序会失去访问权限：{0}',
  ],
  [
    'Your secret store does not have them. Check that your document has your colleagues’ changes.',
    '您的密钥存储中没有这些令牌。请确认您的文档已包含同事所做的修改。',
  ],
  [
    'The new tokens do not get any policies, roles or identities that were added to the old ones',
    '如果旧令牌上添加过策略、角色或身份，新令牌不会继承它们',
  ],
  [
    'The new tokens do not get the policies, roles and identities that were added to the old ones: {0}',
    '新令牌不会继承添加到旧令牌上的这些策略、角色和身份：{0}',
  ],
  [
    'Attach those that you trust again with consul acl token update.',
    '请用 consul acl token update 重新添加其中可信的部分。',
  ],
];
