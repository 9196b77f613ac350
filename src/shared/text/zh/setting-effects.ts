/** The effects of changing a setting on a running cluster. */
import type { Sentences } from './types.js';

export const settingEffects: Sentences = [
  ['A change reloads the agents without a restart.', '修改后 agent 会重新加载配置，无需重启。'],
  ['A change restarts the affected agents in turn.', '修改后会依次重启受影响的 agent。'],
  ['A change restarts the agents in turn, and moves the data.', '修改后会依次重启 agent，并迁移数据。'],
  ['It cannot be changed on a running cluster.', '集群运行后不能修改此项。'],
  ['data volume', '数据卷'],
  [
    '{0} would start without its data, which is in the volume {1}',
    '{0} 的数据在数据卷 {1} 中，但它启动时不会使用这些数据',
  ],
  [
    'Set data: volume and apply; you can change it afterwards. If the data is not needed, remove it: {0}.',
    '请设置 data: volume 并执行变更，之后可以再修改。如果不再需要这些数据，请将其删除：{0}。',
  ],
  [
    '{0} has an earlier copy of the data of {1}, and is deleted when the agent is healthy',
    '{0} 中是 {1} 数据的旧副本，agent 恢复健康后会将其删除',
  ],
  [
    'The data of {0} is copied to an anonymous volume while its agent is stopped; {1} is deleted when the agent is healthy again',
    '{0} 的数据会在 agent 停止期间复制到匿名卷；agent 恢复健康后删除 {1}',
  ],
  [
    'The data of {0} is copied to {1} while its agent is stopped; the previous volume is deleted when the agent is healthy again',
    '{0} 的数据会在 agent 停止期间复制到 {1}；agent 恢复健康后删除原数据卷',
  ],
  [
    '{0} already exists. Any earlier data in it is not used, and is kept there in a directory named {1}',
    '{0} 已存在。其中的旧数据不会被使用，而是保留在卷内名为 {1} 的目录中',
  ],
  ['The move between {0} and {1} is not finished', '{0} 与 {1} 之间的迁移尚未完成'],
  ['Set workdir to {0} and apply, then change it again.', '请先将 workdir 设为 {0} 并执行变更，然后再修改。'],
  [
    '{0} cannot move to {1}: one is inside a directory that Raftyard manages in the other',
    '无法将 {0} 迁移到 {1}：其中一个位于另一个中由 Raftyard 管理的子目录内',
  ],
  ['Choose another working directory in the document.', '请在文档中选择其他工作目录。'],
  ['{0} cannot move to {1} while a datacenter has no leader', '有数据中心没有 leader，无法将 {0} 迁移到 {1}'],
  ['Set workdir to {0} until the cluster is healthy.', '在集群恢复健康之前，请将 workdir 设为 {0}。'],
  ['Copy Raftyard’s files from {0} to {1}', '将 Raftyard 的文件从 {0} 复制到 {1}'],
  ['the working directory is {0}', '工作目录为 {0}'],
  [
    '{0} has the state, the configuration, the secrets, the env files and the daily snapshots',
    '状态、配置、密钥、env 文件和每日快照都在 {0} 中',
  ],
  [
    'Files that Raftyard did not create stay in {0}; those in its config directory are also copied.',
    '不是 Raftyard 创建的文件会留在 {0}；其中 config 目录下的文件也会复制过去。',
  ],
  ['set workdir to {0} again', '将 workdir 改回 {0}'],
  ['Remove Raftyard’s files from {0}', '从 {0} 删除 Raftyard 的文件'],
  ['the previous working directory', '原工作目录'],
  ['the files are only in {0}', '这些文件只存在于 {0}'],
  ['The env files of {0} move from {1} to {2}', '{0} 的 env 文件将从 {1} 迁移到 {2}'],
  [
    'These applications must use the new path before they are next started or recreated. Their tokens stay the same.',
    '这些应用在下次启动或重建之前必须改用新路径。它们的令牌保持不变。',
  ],
  ['Raftyard’s files stay in {0} for now', 'Raftyard 的文件暂时留在 {0}'],
  ['Apply again when the cluster has a leader.', '请在集群有 leader 后再次执行变更。'],
  [
    'This host has files of the cluster in {0}, but the document’s working directory is {1}',
    '集群在此主机上的文件位于 {0}，而文档中的工作目录是 {1}',
  ],
  [
    'Apply the document to finish the move, then destroy the cluster.',
    '请先执行变更以完成迁移，再销毁集群。',
  ],
  ['Set workdir to {0}, then destroy the cluster.', '请将 workdir 设为 {0}，再销毁集群。'],
  ['cannot move {0} to {1}: {2}', '无法将 {0} 迁移到 {1}：{2}'],
  [
    'Fix this and apply again. The plan continues from the current state.',
    '请解决此问题后再次执行变更，计划会从当前状态继续。',
  ],
  ['{0} no longer has the state of this cluster', '{0} 中已没有此集群的状态'],
  ['the container {0} still uses {1}', '容器 {0} 仍在使用 {1}'],
];
