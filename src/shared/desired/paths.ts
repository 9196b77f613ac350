/** Paths on hosts, and placeholders of secrets in templates. */

/** Returns the placeholder of a secret in a template. */
export const secretPlaceholder = (name: string): string => `@@raftyard:${name}@@`;

/** Returns the root-only directory on the host. Only its subdirectory is mounted into the container. */
export const secretRoot = (workdir: string): string => `${workdir}/.secret`;
/** Returns the directory that the container mounts. */
export const secretDirectory = (workdir: string): string => `${secretRoot(workdir)}/agent`;

/** Returns the parent directory of an absolute path on a host. */
export const parent = (path: string): string => path.slice(0, Math.max(path.lastIndexOf('/'), 1));

/** Returns the last part of a path. */
export const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

/** Returns the path of our configuration file for systemd-resolved, named after the document's id. */
export const resolverPath = (id: string): string =>
  `/etc/systemd/resolved.conf.d/raftyard-${id.slice(0, 8)}.conf`;

/** Returns the path of the host state file, which records the host's state before Raftyard and the resources that Raftyard manages. */
export function statePath(workdir: string): string {
  return `${workdir}/.raftyard/state.json`;
}

/** The public file that keeps an older container from starting without its secret file. */
export const secretGuardPath = (workdir: string): string => `${workdir}/config/raftyard-secret-guard.json`;

export const NODE_NAME_FILE = 'raftyard-node.json';

/** The file with the node's name. Some updaters recreate a container without its host name, which would rename the node. */
export const nodeNamePath = (workdir: string): string => `${workdir}/config/${NODE_NAME_FILE}`;
