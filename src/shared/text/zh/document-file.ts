/** The document’s file in the app. */
import type { Sentences } from './types.js';

export const documentFile: Sentences = [
  [
    'The file was not overwritten. Use Save As to keep your version.',
    '文件未被覆盖。如需保留你的版本，请使用“另存为”。',
  ],
  ['{0} was changed by another program, and was not overwritten', '{0} 已被其他程序修改，因此未覆盖'],
  ['{0} changed on disk and was reloaded.', '{0} 已在磁盘上更改，已重新加载。'],
  [
    'The file has errors. Another program may not have finished with it.',
    '文件有错误，其他程序可能尚未处理完。',
  ],
  ['The file now has the ID of another cluster.', '文件中的 ID 已变为另一个集群的 ID。'],
  ['{0} changed on disk', '{0} 已在磁盘上更改'],
  ['changed on disk', '磁盘上已更改'],
  ['Changes in the file', '文件中的更改'],
  ['How the file differs from your version', '文件与你的版本的差异'],
  ['Your unsaved changes', '你未保存的更改'],
  ['These changes cannot be merged automatically.', '这些更改无法自动合并。'],
  [
    'Overwriting discards the changes in the file, and reloading discards yours. Undo brings them back until you close the cluster.',
    '覆盖会丢弃文件中的更改，重新加载会丢弃你的更改。关闭集群前，都可以通过撤销找回。',
  ],
  ['Overwrite the file', '覆盖文件'],
  ['Reload the file', '重新加载文件'],
  ['Merge and save', '合并并保存'],
  ['Too many differences to show line by line.', '差异过多，无法逐行显示。'],
  [
    'The document has errors. Until you fix them, Raftyard reaches the cluster with its last valid version.',
    '文档有错误。修正之前，Raftyard 使用最近一个有效版本访问集群。',
  ],
  [
    '{0} was deleted or moved. This window may have the only copy.',
    '{0} 已被删除或移动，此窗口中的内容可能是唯一的副本。',
  ],
  [
    '{0} changed on disk. This window does not have those changes.',
    '{0} 已在磁盘上更改，此窗口中还没有这些更改。',
  ],
  [
    '{0} changed on disk and has errors, so it was not reloaded.',
    '{0} 已在磁盘上更改，但有错误，因此未重新加载。',
  ],
  [
    '{0} now has the ID of another cluster, so it was not reloaded.',
    '{0} 中的 ID 已变为另一个集群的 ID，因此未重新加载。',
  ],
  ['Compare…', '比较…'],
  ['The document is saved before this plan runs.', '执行此计划前会先保存文档。'],
  [
    'Before this plan runs, you choose where to save the document. You need it to manage the cluster later.',
    '执行此计划前需要选择文档的保存位置。日后管理集群需要这份文档。',
  ],
  ['Remove {0} from the application {1}', '从应用 {1} 中移除 {0}'],
  ['Remove {0} from the jump hosts that all hosts share', '从所有主机共用的跳板机中移除 {0}'],
  ['Remove {0} from the jump hosts of {1}', '从 {1} 的跳板机中移除 {0}'],
  ['Remove the check of {0} that is an alias of {1}', '移除 {0} 中指向 {1} 的别名检查'],
  ['Remove the selection?', '移除所选内容？'],
  ['Remove {0}?', '移除 {0}？'],
  [
    'Other parts of the document refer to it. Raftyard can update them too:',
    '文档的其他部分引用了它，Raftyard 可以一并更新：',
  ],
  ['Remove without updating', '仅移除，不更新'],
  ['Remove and update', '移除并更新'],
];
