/** README section on services: where they are defined, and how the agent reloads them. */
import type { DesiredNode } from '../desired/types.js';
import { commandLine } from '../shell/quote.js';
import { code, shellBlock } from './text.js';

/** Returns `docker exec CONTAINER consul reload`. */
export const reloadInContainer = ({ container }: DesiredNode): string[] => [
  'docker',
  'exec',
  container.name,
  'consul',
  'reload',
];

/**
 * Returns the section on a node's services; empty if it has none.
 * @param file path that the agent reads
 * @param change commands that update that file
 * @param reload command that makes the agent read it
 */
export function servicesSection(
  node: DesiredNode,
  file: string,
  change: readonly string[],
  reload: readonly string[],
): string[] {
  if (node.services?.file === undefined) return [];
  const names = [...new Set(node.services.registered.map(({ name }) => code(name)))].join(', ');
  return [
    '## Services (服务)',
    `The agent registers ${names} and runs the health checks defined in ${code(file)}. After you edit that file, reload the agent. No restart is needed:`,
    `服务及其健康检查写在 ${code(file)} 中；修改后执行以下命令重新加载，无需重启：`,
    shellBlock([...change, commandLine(reload)]),
  ];
}
