/**
 * Selects the store of a server's Raft log. Consul uses `raft/raft.db` whenever that exists. Otherwise it uses `raft/wal` if it is configured
 * to (since 1.15), or by default (since 1.20). In any other case it creates an empty `raft.db`, which hides the WAL from then on.
 * Source: `setupRaft` in Consul's agent/consul/server.go
 */
import { quote } from '../shell/quote.js';
import { msg } from '../text/message.js';
import { effectiveConfig } from '../topology/agent-config/keys.js';
import { type ConsulConfig, entriesOf } from '../topology/agent-config/values.js';
import type { Node, Topology } from '../topology/types.js';
import { has } from '../versions/index.js';
import type { DiscoveredSettings } from './discovered.js';
import type { DesiredNode } from './types.js';

/** Paths in the data directory. Each file holds its store's term and vote, and Consul never replaces it. */
export const LOG_FILES = { boltdb: 'raft/raft.db', wal: 'raft/wal/wal-meta.db' } as const;

/** An option overrides every file, and stays with the container if its files change. */
export const WAL_OPTION = '-hcl=raft_logstore { backend = "wal" }';

export const SELECT_WAL = msg`If the server was configured to use the WAL, add raft_logstore: { backend: wal } to its config in the document.`;

/** Returns `raft_logstore.backend` of a configuration. */
export const backendIn = (config: ConsulConfig | undefined): unknown =>
  [...entriesOf(config)].findLast(({ keys }) => keys.join('.') === 'raftlogstore.backend')?.value;

/** Returns whether the document selects the WAL for a node. */
export const selectsWal = (topology: Topology, node: Node): boolean =>
  backendIn(effectiveConfig(topology, node)) === 'wal';

/** Returns whether a server with this `raft_logstore.backend` continues the log in `raft/wal`. */
export const readsWal = (version: string | undefined, backend: unknown): boolean =>
  backend === 'wal'
    ? has(version, 'key', 'raft_logstore')
    : backend !== 'boltdb' && has(version, 'data', 'raft/wal');

/** The same for the command of one of Raftyard's containers. */
export const commandReadsWal = (version: string | undefined, command: readonly string[]): boolean =>
  readsWal(version, command.includes(WAL_OPTION) ? 'wal' : undefined);

/** Returns the option for a server that selects the WAL. It keeps it when the document no longer does. */
export const logStoreOptions = (
  { role, config }: Node,
  version: string | undefined,
  found: DiscoveredSettings | undefined,
): readonly string[] =>
  role === 'server' && (found?.wal === true || backendIn(config) === 'wal') && readsWal(version, 'wal')
    ? [WAL_OPTION]
    : [];

const IGNORED_WAL =
  'This server has its Raft log in raft/wal, and would start with an empty one. Add raft_logstore: { backend: wal } to serverConfig in the document, and export again.';

/**
 * Returns commands for an export, which knows only the document. They end the shell if the data has a WAL that the server would ignore.
 * None if it would read one, or if its Consul has no WAL.
 * @param directory the data directory of an agent without a container
 */
export function refuseIgnoredWal(
  { role, version, container, volume }: DesiredNode,
  directory?: string,
): string[] {
  if (role !== 'server' || !readsWal(version, 'wal') || commandReadsWal(version, container.command))
    return [];
  const inVolume =
    volume &&
    `$(docker volume inspect --format '{{ .Mountpoint }}' ${quote(volume.name)} 2>/dev/null || true)`;
  const data = directory === undefined ? inVolume : quote(directory);
  if (data === undefined) return [];
  return [
    `data=${data}`,
    `if [ -e "$data/${LOG_FILES.wal}" ] && [ ! -e "$data/${LOG_FILES.boltdb}" ]; then`,
    `  echo ${quote(IGNORED_WAL)} >&2`,
    '  exit 1',
    'fi',
  ];
}
