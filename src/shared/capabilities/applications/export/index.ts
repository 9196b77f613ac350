/** Applications in exports. */

import { code } from '../../../export/text.js';
import { msg } from '../../../text/message.js';
import type { Topology } from '../../../topology/types.js';
import type { ExportPart } from '../../contract/export.js';
import { applicationPolicy, applicationRules } from '../desired/acl.js';
import { envDirectory } from '../desired/env.js';
import { envFileSetup } from './setup.js';

/** Returns the README's notes on applications, with the rules of their policies. */
function applicationNotes({ applications = [], secure, workdir }: Topology): readonly string[] {
  const names = applications.map(({ name }) => code(name)).join(', ');
  const directory = code(envDirectory(workdir));
  const policies = applications.map(
    (application) => `# ${applicationPolicy(application.name)}\n${applicationRules(application)}`,
  );
  return [
    `These files do not set up access for ${names}. Once the cluster is running, ${code('raftyard apply')} ${secure.acl ? 'creates their policies and tokens, and ' : ''}writes their env files to ${directory}; ${code('raftyard app env')} prints one.`,
    `这些文件不会为 ${names} 配置访问权限。集群运行后，${code('raftyard apply')} 会${secure.acl ? '创建策略和令牌，并' : ''}把环境变量文件写入 ${directory}；${code('raftyard app env')} 可输出其内容。`,
    ...(secure.acl
      ? ['Their policies / 策略内容：', ['```hcl', policies.join('\n\n'), '```'].join('\n')]
      : []),
  ];
}

export const applicationsExport: ExportPart = {
  omissions: (topology, setup) =>
    setup || !topology.applications?.length
      ? []
      : [{ what: msg`the applications’ env files`, readme: applicationNotes(topology) }],
  setup: envFileSetup,
  files: null,
  beforeStart: null,
  afterStart: null,
  ansible: null,
};
