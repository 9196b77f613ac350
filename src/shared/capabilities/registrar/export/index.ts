/** The registrar in exports. */
import type { Omission } from '../../../export/types.js';
import { msg } from '../../../text/message.js';
import type { ExportPart } from '../../contract/export.js';
import { registrarSetup } from './setup.js';

const LEFT_OUT: Omission = {
  what: msg`the registrar`,
  readme: [
    'The registrar (`registerContainers`) is not included, so labeled containers are not registered as services. `raftyard apply` adds it to a cluster that was started from these files. 导出内容不包含注册器（`registerContainers`），带标签的容器不会注册为服务；可用 `raftyard apply` 为由这些文件启动的集群添加注册器。',
  ],
};

export const registrarExport: ExportPart = {
  omissions: ({ registerContainers }, setup) => (setup || registerContainers === undefined ? [] : [LEFT_OUT]),
  setup: registrarSetup,
  files: null,
  beforeStart: null,
  afterStart: null,
  ansible: null,
};
