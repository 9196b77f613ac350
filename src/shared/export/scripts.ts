/** Exports the start scripts that the app leaves on the hosts, to run manually. */

import type { DesiredNode } from '../desired/types.js';
import { containerApiFiles, containerApiSection } from '../features/container-api/export.js';
import { commandLine, quote } from '../shell/quote.js';
import { dnsFiles, dnsSection } from './dns.js';
import { imageSection } from './image.js';
import { type ExportInput, filesOf, folder, onDemand } from './nodes.js';
import {
  checkSection,
  firewallSection,
  membersInContainer,
  orderSection,
  type StartPosition,
  startPositionLines,
} from './readme.js';
import { keySection, scriptKey } from './secrets.js';
import { reloadInContainer, servicesSection } from './services.js';
import { code, page, plainText, shellBlock } from './text.js';
import type { ExportedFile } from './types.js';

/** Returns README.md of a host's folder. */
function hostReadme(node: DesiredNode, place: StartPosition): string {
  const script = filesOf(node).script.path;
  return page([
    `# ${plainText(node.host)}: Consul ${node.role} ${plainText(node.node)}`,
    ...startPositionLines(node, place),
    ...containerApiSection(node),
    '## Start (启动)',
    'As root on this host, with consul-start.sh from this folder in the current directory:',
    '以 root 身份在本机执行(当前目录中有本文件夹的 consul-start.sh):',
    shellBlock([
      commandLine(['mkdir', '-p', node.workdir]),
      commandLine(['cp', 'consul-start.sh', script]),
      commandLine(['chmod', '+x', script]),
      `${scriptKey(node)}${quote(script)}`,
    ]),
    ...(node.secret === undefined
      ? []
      : [
          'The key is needed only once: the script stores it where only root can read it. 密钥只在首次执行时需要。',
        ]),
    `The script can be run again. It replaces only a container of this cluster; another container named ${code(node.container.name)} makes it stop with a message, unless you use ${code('--replace')}.`,
    '脚本可以重复执行;若已有不属于本集群的同名容器,脚本会停止并提示,除非加上 `--replace`。',
    ...(node.role === 'server'
      ? [
          'It replaces no server that runs while another one is down. 若有其他 server 已停止,脚本不会替换正在运行的 server。',
        ]
      : []),
    ...firewallSection(node),
    ...servicesSection(node, node.services?.path ?? '', [], reloadInContainer(node)),
    ...dnsSection(node),
  ]);
}

function overview(input: ExportInput): string {
  const { topology, nodes } = input;
  return page([
    `# ${plainText(topology.name)}: start scripts`,
    'One folder for each host, written by Raftyard. Each contains `consul-start.sh` and a README with the commands for that host, including those for the firewall.',
    '每台主机一个文件夹,内含 `consul-start.sh` 和说明(包括防火墙命令)。',
    ...imageSection(nodes),
    ...keySection(nodes),
    ...input.notes,
    ...orderSection(topology.bootstrap, nodes),
    ...checkSection(input, membersInContainer),
  ]);
}

/** Returns a folder for each host with its start script and a README, and a README above them with the start order. */
export function scriptFiles(input: ExportInput): ExportedFile[] {
  const { nodes } = input;
  return [
    { path: 'README.md', mode: 0o644, content: overview(input) },
    ...nodes.flatMap((node, index) => {
      const directory = folder(node.host);
      const { script } = filesOf(node);
      const readme = (): string => hostReadme(node, { turn: index + 1, of: nodes.length });
      return [
        { path: `${directory}/consul-start.sh`, mode: script.mode, content: script.content },
        ...[...dnsFiles(node), ...containerApiFiles(node)].map((file) => ({
          ...file,
          path: `${directory}/${file.path}`,
        })),
        onDemand(`${directory}/README.md`, readme),
      ];
    }),
  ];
}
