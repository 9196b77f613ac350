/** Names and paths of a registrar on its host. */

import { GUARD_PIPE } from '../labels/labeled-ports.js';

/**
 * Label whose value is the cluster's ID. A registrar must not have the `raftyard.cluster` label: this and earlier releases treat every
 * container with that label as an agent.
 */
export const REGISTRAR_LABEL = 'raftyard.registrar';

/** Label of a registrar that keeps last answers. Its value is their folder. */
export const LAST_ANSWERS_LABEL = 'raftyard.last-answers';

/** Label of a registrar that was told the hosts of nodes. */
export const HOSTS_LABEL = 'raftyard.hosts';

/** Returns the name of a cluster's registrar container, the same on every host. */
export const registrarName = (clusterId: string): string => `raftyard-registrar-${clusterId.slice(0, 8)}`;

/** Returns the paths of a registrar's files, which are the same on the host and in the container. */
export function registrarPaths(workdir: string) {
  const root = `${workdir}/.raftyard/registrar`;
  return {
    /** Accessible only to root. */
    root,
    /** Mounted read-only. */
    config: `${root}/config`,
    program: `${root}/config/registrar.cjs`,
    settings: `${root}/config/settings.json`,
    /** The only folder that the registrar can write to. */
    state: `${root}/state`,
    status: `${root}/state/status.json`,
    guardPipe: `${root}/state/${GUARD_PIPE}`,
    /** The script of the {@link drainUnit}. */
    drain: `${root}/drain.sh`,
    /** Records which image from an archive was verified against the pinned digest. */
    proven: `${root}/image`,
  };
}

export const redeployPath = (workdir: string): string => `${workdir}/redeploy`;

/** Returns the files that preflight reads. The status file is not among them: it changes all the time. */
export function registrarFiles(workdir: string): readonly string[] {
  const { program, settings, proven, drain } = registrarPaths(workdir);
  return [program, settings, proven, drain];
}

export const UNIT_FOLDER = '/etc/systemd/system';

/** Returns the unit that takes instances out of DNS at shutdown. `link` exists while it is enabled. */
export function drainUnit(clusterId: string) {
  const name = `raftyard-drain-${clusterId.slice(0, 8)}.service`;
  return { name, path: `${UNIT_FOLDER}/${name}`, link: `${UNIT_FOLDER}/multi-user.target.wants/${name}` };
}
