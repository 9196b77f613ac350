/** Copies of servers' data directories, for plans that delete data of which Consul provides no snapshot. */
import { imageFamily } from '../consul/index.js';
import { commandLine } from '../shell/quote.js';
import { type Message, msg } from '../text/index.js';
import type { PlanBuilder } from './builder.js';
import type { Facts } from './facts.js';
import type { FoundServer } from './server-data.js';
import type { DataBackupAction } from './snapshot-source.js';

/** Returns the action that copies a server's data directory, or the reason that it cannot be copied. */
export function backupOf(
  { host, node, container }: FoundServer,
  datacenter: string,
  facts: Facts,
): DataBackupAction | Message {
  const found = facts[host];
  if (found?.reachable !== true || found.root === 'none') return msg`the login user on ${host} is not root`;
  const action = { kind: 'data-backup', datacenter, server: node } as const;
  if (container === undefined) return { ...action, data: { volume: found.volume?.name ?? '' } };
  if (container.running && found.docker?.noProgram === true)
    return msg`${host} has no docker command with which to pause ${container.name}`;
  const mountedAt = imageFamily(container.image).dataDir;
  return container.mounts.some(({ target }) => target === mountedAt)
    ? { ...action, data: { container: container.id, mountedAt } }
    : msg`${container.name} does not store its data in a volume or directory`;
}

/**
 * Adds the step that copies a server's data directory to this computer, and returns its ID.
 * @param why the reason that there is no snapshot
 */
export function addBackup(
  builder: PlanBuilder,
  { host, node, container }: FoundServer,
  action: DataBackupAction,
  why: Message,
  needs: readonly string[],
): string {
  const paused = container?.running === true ? container.name : undefined;
  const docker = (command: string): string[] =>
    paused === undefined ? [] : [commandLine(['docker', command, paused])];
  return builder.add(host, action, {
    node,
    title: msg`Copy the data directory of ${node} from ${host} to this computer`,
    before: msg`no snapshot is possible: ${why}`,
    after: msg`saved and verified; if that fails, nothing is changed`,
    risk: paused === undefined ? 'none' : 'low',
    ...(paused === undefined ? {} : { note: msg`The server is paused while its host reads the files.` }),
    needsRoot: true,
    commands: [...docker('pause'), 'tar -cf FILE -C DATA_DIRECTORY .', ...docker('unpause')],
    needs,
  });
}
