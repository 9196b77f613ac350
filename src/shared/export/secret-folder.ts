/** The folder of secrets that belongs to an export, with a placeholder for each secret. */
import { baseName, GOSSIP_KEY, secretPlaceholder } from '../desired/index.js';
import type { DesiredNode } from '../desired/types.js';
import type { ExportInput } from './nodes.js';
import { CLUSTER_FOLDER, KEY_FILE, OWNER_FILE, TLS_FOLDER, TOKENS_FILE } from './secret-names.js';
import { clusterTokens } from './setup/cluster-script.js';
import { hostTokens } from './setup/host-secrets.js';
import type { ExportedFile } from './types.js';

const file = (path: string, content: string): ExportedFile => ({ path, mode: 0o600, content });

/** It also marks a folder as one that Raftyard may overwrite. */
export const IGNORE_ALL = file('.gitignore', '# Secrets of a Consul cluster. Written by Raftyard.\n*\n');

const tokenFiles = (names: readonly string[]): ExportedFile[] =>
  names.length === 0
    ? []
    : [file(TOKENS_FILE, names.map((name) => `${name} ${secretPlaceholder(name)}\n`).join(''))];

/** Returns the files with a host's secrets, by their paths in its folder. */
export const hostSecretFiles = (input: ExportInput, node: DesiredNode): ExportedFile[] => [
  ...(input.topology.secure.gossip ? [file(KEY_FILE, `${secretPlaceholder(GOSSIP_KEY)}\n`)] : []),
  ...(node.secret?.files ?? []).map(({ path, template }) =>
    file(`${TLS_FOLDER}/${baseName(path)}`, template),
  ),
  ...(input.setup ? tokenFiles(hostTokens(input, node)) : []),
];

/** Returns all files of the folder. @param now milliseconds since 1970 */
export function secretFolder(input: ExportInput, now: number): ExportedFile[] {
  const { topology, nodes, setup } = input;
  const folder = (owner: string, files: readonly ExportedFile[]): ExportedFile[] =>
    [file(OWNER_FILE, `${topology.id} ${owner} ${Math.floor(now / 1000)}\n`), ...files].map(
      ({ path, content }) => file(`${owner}/${path}`, content),
    );
  return [
    IGNORE_ALL,
    ...nodes.flatMap((node) => folder(node.host, hostSecretFiles(input, node))),
    ...(setup && topology.secure.acl ? folder(CLUSTER_FOLDER, tokenFiles(clusterTokens(topology))) : []),
  ];
}
