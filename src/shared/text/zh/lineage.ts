/** Lineage and revisions of a cluster. */
import type { Sentences } from './types.js';

export const lineage: Sentences = [
  [
    'Go on although this undoes changes that were applied from another computer; --yes does not cover this',
    '即使会撤销其他电脑执行的变更也继续；--yes 不包含此项确认',
  ],
  [
    'Start this datacenter without data although its former servers cannot be checked; repeatable',
    '即使无法检查原有 server，也以空数据启动此数据中心；可重复指定',
  ],
  [
    'Restore them and apply again. If some are lost, add them back to the document and recover the rest{0}. If all are lost, remove their hosts from the document, start {1} without data{2}, and restore a snapshot{3}.',
    '请恢复它们后重新执行。如果部分已丢失，请将其放回文档，并用剩余的 server 恢复集群{0}；如果一台都不剩，请从文档中删除其主机，以空数据启动 {1}{2}，再恢复快照{3}。',
  ],
  [
    'Make these hosts reachable, and keep them under `hosts` until their data has moved. If they are gone for good, start {0} without data{1} and restore a snapshot.',
    '请恢复与这些主机的连接，并在数据迁移完成前将其保留在 `hosts` 中。如果它们已永久丢失，请以空数据启动 {0}{1}，再恢复快照。',
  ],
  [
    'The new servers of {0} would start without its data: it ran on {1}, and Raftyard cannot confirm that the data is gone',
    '{0} 的新 server 将以空数据启动：该数据中心曾运行在 {1} 上，Raftyard 无法确认那里的数据已不存在',
  ],
  [
    '{0} If this document is a copy for another cluster, give it its own ID{1}.',
    '{0}如果此文档是为另一个集群复制的，请为其生成新的 ID{1}。',
  ],
  [
    '{0} would start as a new, empty datacenter, but it may already run on hosts that cannot be reached: {1}',
    '{0} 将作为全新的空数据中心启动，但它可能已运行在这些无法连接的主机上：{1}',
  ],
  [
    'Make these hosts reachable. If they never had a server of {0}, or are gone for good, start it without data{1}.',
    '请恢复与这些主机的连接。如果它们从未运行过 {0} 的 server，或已永久丢失，请以空数据启动{1}。',
  ],
  [
    'The ID of this document belongs to the cluster {0}, which runs on {1}',
    '此文档的 ID 属于集群 {0}，该集群运行在 {1} 上',
  ],
  [
    'Use a separate vault for each of the two clusters, or rebuild one with its own ID.',
    '请为两个集群分别使用各自的密钥库，或用新的 ID 重建其中一个。',
  ],
  [
    'If the document is a copy, give it its own ID{0}. To move or rebuild {1}, keep its name.',
    '如果此文档是副本，请为其生成新的 ID{0}。如需迁移或重建 {1}，请保留其名称。',
  ],
  [
    'If the document is a copy, give it its own ID{0}. To rebuild that cluster with its keys, start it without data{1}.',
    '如果此文档是副本，请为其生成新的 ID{0}。如需用原有密钥重建该集群，请以空数据启动{1}。',
  ],
  [
    'The ID of this document belongs to a cluster that this computer deployed on other hosts',
    '此文档的 ID 属于本机在其他主机上部署的集群',
  ],
  [
    'The keys and tokens that this computer has for this ID belong to another deployment, {0}',
    '本机为此 ID 保存的密钥和令牌属于另一次部署（{0}）',
  ],
  [
    'Use another vault for this cluster{0}, and restore its recovery kit there if it has one.',
    '请为此集群使用另一个密钥库{0}；如果它有恢复包，请导入到该密钥库。',
  ],
  [
    'This rebuilds {0} with the keys and tokens of its previous deployment',
    '将沿用上一次部署的密钥和令牌重建 {0}',
  ],
  [
    'Another computer has moved the servers to {0}, which the document does not list',
    '其他电脑已将 server 迁移到 {0}，而此文档未列出这些主机',
  ],
  [
    'Get the applied document from one of these hosts with raftyard pull --host.',
    '请用 raftyard pull --host 从其中一台主机获取已执行的文档。',
  ],
  ['removed {0}', '删除了 {0}'],
  ['added {0}', '添加了 {0}'],
  ['set {0} to {1}', '将 {0} 设为 {1}'],
  ['changed {0} from {1} to {2}', '将 {0} 从 {1} 改为 {2}'],
  ['revision {0} by {1} at {2}', '修订版 {0}，由 {1} 于 {2} 执行'],
  ['Merge the applied document into yours{0}.', '请将已执行的文档合并到您的文档中{0}。'],
  ['This computer has no record of the cluster, and cannot read {0}', '本机没有此集群的记录，也无法读取{0}'],
  [
    'This computer has no record of the cluster, and cannot tell whether the document is newer than {0}. They differ in {1}',
    '本机没有此集群的记录，无法判断此文档是否比集群当前的文档（{0}）更新。两者的差异在于 {1}',
  ],
  [
    'The document lacks changes that were applied from another computer: {0}',
    '此文档缺少其他电脑执行的变更：{0}',
  ],
  [
    'This plan undoes changes that were applied from another computer: {0}',
    '此计划会撤销其他电脑执行的变更：{0}',
  ],
  ['{0} To discard these changes instead, overwrite them{1}.', '{0}如果确实要放弃这些变更，请选择覆盖{1}。'],
];
