/** Where an old agent's files are on its host. */
import { posix } from 'node:path';
import type Docker from 'dockerode';
import type { AgentOption } from '../../../shared/consul/index.js';
import { isWithin } from '../../../shared/topology/runtime.js';

type Info = Pick<Docker.ContainerInspectInfo, 'Mounts'>;

/** The official entrypoint always passes it to the agent. */
const IMAGE_CONFIG = '/consul/config';

/** Returns the host's path of a file that a container has from a mount. */
export function mountedPath({ Mounts }: Info, path: string): string | undefined {
  const [mount] = (Mounts ?? [])
    .filter(({ Destination }) => isWithin(path, Destination))
    .sort((a, b) => b.Destination.length - a.Destination.length);
  return mount?.Source.startsWith('/') ? mount.Source + path.slice(mount.Destination.length) : undefined;
}

/** Returns the host's files and directories from which an agent reads its configuration. */
export function configPlaces(options: readonly AgentOption[], cwd: string, container?: Info): string[] {
  const named = options.flatMap(({ name, value }) =>
    value !== undefined && ['config-dir', 'config-file'].includes(name) ? posix.resolve('/', cwd, value) : [],
  );
  if (container === undefined) return [...new Set(named)];
  const inner = [IMAGE_CONFIG, ...named];
  const single = (container.Mounts ?? [])
    .map(({ Destination }) => Destination)
    .filter((path) => inner.includes(posix.dirname(path)) && /\.(json|hcl)$/.test(path));
  return [...new Set([...inner, ...single].flatMap((path) => mountedPath(container, path) ?? []))].sort();
}
