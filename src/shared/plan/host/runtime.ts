/** Plan issues about the hosts' `runtime`. */
import { LOW_PORTS } from '../../desired/discovered.js';
import type { DesiredNode } from '../../desired/types.js';
import { groupBy } from '../../group-by.js';
import { type Message, msg, nameList } from '../../text/index.js';
import { isWithin, parseMount } from '../../topology/runtime.js';
import { phase } from '../draft.js';
import type { Facts } from '../facts.js';
import { existingContainer } from './compare.js';

function conflictOf({ container, volume, workdir, secret, role }: DesiredNode): Message | undefined {
  const { user, tls, mounts = [] } = container.runtime ?? {};
  const paths = mounts.flatMap((mount) => Object.values(parseMount(mount)));
  if (paths.some((path) => isWithin(path, workdir) || isWithin(workdir, path)))
    return msg`runtime.mounts overlaps the working directory ${workdir}`;
  if (user !== undefined && volume === undefined) return msg`runtime.user needs data: volume`;
  if (user !== undefined && user.uid !== 0 && container.env.includes(LOW_PORTS))
    return msg`runtime.user cannot listen on ports below 1024`;
  if (tls === undefined) return undefined;
  if (!secret?.parts.some(({ part }) => part === 'tls')) return msg`runtime.tls needs secure.tls`;
  return role === 'client' && secret.kept?.autoEncrypt !== false
    ? msg`runtime.tls cannot be combined with auto-encrypt`
    : undefined;
}

/** Returns the host's paths that a node's container does not have yet. */
function newMounts(node: DesiredNode, facts: Facts): string[] {
  const found = facts[node.host];
  if (found?.reachable !== true) return [];
  return (node.container.runtime?.mounts ?? [])
    .map((mount) => parseMount(mount).source)
    .filter((path) => !existingContainer(node, found)?.mounts.some(({ source }) => source === path));
}

/** Blocks settings that cannot work, and asks before a container gets access to files of its host. */
export const checkRuntime = phase((builder, { nodes, facts }) => {
  for (const node of nodes) {
    const conflict = conflictOf(node);
    if (conflict !== undefined)
      builder.issue({
        severity: 'blocker',
        code: 'runtime-conflict',
        host: node.host,
        message: msg`${node.node}: ${conflict}`,
      });
  }
  for (const [paths, same] of groupBy(nodes, (node) => newMounts(node, facts).join(':')))
    if (paths !== '')
      builder.issue({
        severity: 'confirm',
        code: 'runtime-mounts',
        scope: same.flatMap(({ node }) => paths.split(':').map((path) => `${node} ${path}`)),
        message: msg`${nameList(same.map(({ node }) => node))} will be able to read these paths of the host: ${paths.split(':')}`,
        hint: msg`They are listed in runtime.mounts, and must stay on the host. Their SELinux labels do not change, so the container runs without SELinux confinement.`,
      });
});
