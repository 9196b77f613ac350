/** The layout of the formats that have a directory for each host. */

import type { DesiredNode } from '../desired/types.js';
import { capabilityFiles, capabilitySections, setupParts } from './capabilities.js';
import { below, type ExportInput, folder, onDemand } from './nodes.js';
import { firewallSection, nodeLine } from './readme.js';
import { setupOnHost } from './setup/readme.js';
import { page, plainText } from './text.js';
import type { ExportedFile } from './types.js';

/**
 * Returns the top-level README, and each host's files and README.
 * @param startOf the text of a host's README below its heading “Start”, in an export without the set-up scripts
 */
export const hostFolders = (
  input: ExportInput,
  overview: string,
  filesOf: (node: DesiredNode) => ExportedFile[],
  startOf: (node: DesiredNode) => string[],
  servicesOf: (node: DesiredNode) => string[],
): ExportedFile[] => [
  { path: 'README.md', mode: 0o644, content: overview },
  ...input.nodes.flatMap((node, index, nodes) => {
    const directory = folder(node.host);
    const readme = (): string =>
      page([
        `# ${plainText(node.host)}: Consul ${node.role} ${plainText(node.node)}`,
        `${nodeLine(node)} Start order: ${index + 1} of ${nodes.length}.`,
        `该主机运行集群 ${plainText(node.clusterName)} 的 ${node.role} 节点，启动顺序为第 ${index + 1} 台（共 ${nodes.length} 台）。`,
        ...(input.setup
          ? [
              '## Steps (步骤)',
              ...setupOnHost(input, node),
              ...servicesOf(node),
              ...setupParts(input, node).flatMap((part) => part.readme?.() ?? []),
            ]
          : [
              ...capabilitySections(node, 'beforeStart'),
              '## Start (启动)',
              ...startOf(node),
              ...firewallSection(node),
              ...servicesOf(node),
              ...capabilitySections(node, 'afterStart'),
            ]),
      ]);
    return below(directory, [...filesOf(node), ...capabilityFiles(node), onDemand('README.md', readme)]);
  }),
];
