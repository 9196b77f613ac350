/** Export notes on the registrar. */
import type { Topology } from '../../../topology/types.js';
import type { ExportPart } from '../../contract/export.js';

/** Returns the README's note that the registrar is left out; none if the document has none. */
export const registrarNotes = ({ registerContainers }: Topology): readonly string[] =>
  registerContainers === undefined
    ? []
    : [
        'The registrar (`registerContainers`) is not included, so labeled containers are not registered as services. `raftyard apply` adds it to a cluster that was started from these files. 导出内容不包含注册器（`registerContainers`），带标签的容器不会注册为服务；可用 `raftyard apply` 为由这些文件启动的集群添加注册器。',
      ];

export const registrarExport: ExportPart = {
  omissions: registrarNotes,
  files: null,
  beforeStart: null,
  afterStart: null,
  ansible: null,
};
