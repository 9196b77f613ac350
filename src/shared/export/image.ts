/** README section on where the image comes from; empty if every engine pulls it by its own name. */
import { REGISTRY_PASSWORD } from '../desired/index.js';
import type { DesiredNode } from '../desired/types.js';
import { commandLine } from '../shell/quote.js';
import { registryOf } from '../values/index.js';
import { code, plainText } from './text.js';

const isPlain = ({ image, container }: DesiredNode): boolean =>
  image.from === container.image && image.user === undefined;

const where = ({ image, container }: DesiredNode): string =>
  image.digest === undefined
    ? `The image is pulled from ${code(registryOf(image.from))} and tagged ${code(container.image)} on every host. 镜像来自 ${code(registryOf(image.from))}。`
    : `The image is pinned to the digest ${code(image.digest)}. Every host pulls it from ${code(registryOf(image.from))} and runs it as ${code(container.image)}. 镜像已按摘要固定。`;

/**
 * Returns the section on the image.
 * @param script whether consul-start.sh pulls the image, run manually or by the playbook; otherwise each README lists the pull commands
 */
export function imageSection(
  nodes: readonly DesiredNode[],
  { script }: { readonly script: boolean } = { script: true },
): string[] {
  const [node] = nodes;
  if (node === undefined || isPlain(node)) return [];
  return [
    '## Image (镜像)',
    where(node),
    ...(node.image.user === undefined || !script
      ? []
      : [
          `The registry requires a password for ${plainText(node.image.user)}, which is not included in this export. Set ${code(REGISTRY_PASSWORD)} for the first run (it is not stored), or use ${code('docker login')} on each host. 首次运行时用环境变量 ${code(REGISTRY_PASSWORD)} 提供镜像仓库密码。`,
        ]),
  ];
}

/** Returns commands that pull and tag the image, for formats that pull only the container's own reference. */
export function imageCommands(node: DesiredNode): string[] {
  if (isPlain(node)) return [];
  const { from, user } = node.image;
  const registry = registryOf(from);
  return [
    ...(user === undefined ? [] : [commandLine(['docker', 'login', '--username', user, registry])]),
    commandLine(['docker', 'pull', from]),
    ...(from === node.container.image ? [] : [commandLine(['docker', 'tag', from, node.container.image])]),
    ...(user === undefined ? [] : [commandLine(['docker', 'logout', registry])]),
  ];
}
