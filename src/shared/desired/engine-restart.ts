/**
 * The script that restarts a host's Docker Engine with its containers. Plans and exports restart Docker in no other way.
 *
 * It runs detached, and also writes Docker's new settings, so that it can restore the old ones without Raftyard if Docker rejects them.
 *
 * It stops the agent first, because quorum has just been checked, and the resolver last, because applications may need DNS to shut down.
 *
 * Many programs exit if a dependency is missing, so it orders the containers by shared namespaces, links, borrowed volumes and Compose's
 * `depends_on`, and otherwise by age.
 */

import { functionsText, programText } from '../shell/program.js';
import { SYSTEMD_LIST } from '../shell/systemd.js';
import type { Topology } from '../topology/types.js';
import RESTART from './engine-restart.sh?raw';
import LAUNCH from './engine-restart-launch.sh?raw';
import ORDER_AWK from './engine-restart-order.awk?raw';
import { CLUSTER_LABEL } from './labels.js';

/** Returns whether Docker must keep running on a busy host. Only a written `dns.restartDocker` allows a restart. */
export const sparesBusyHosts = ({ dns }: Topology): boolean => dns?.restartDocker !== true;

/** Exists, and is locked, while a restart runs. It stays if containers remain stopped and nobody has been told yet. */
export const RESTART_HOME = '/var/lib/raftyard-docker-restart';

/** The containers that ran, one on each line, with the name in the second field. engine-restart-order.awk describes the others. */
export const RESTART_RECORD = `${RESTART_HOME}/ran`;

/** The lines that the script prints for its failures. Each is followed by a colon and the details. */
export const RESTART_FAILURES = {
  temporary: 'Docker was not restarted, because that would delete these containers, which have --rm',
  unchanged: 'Docker was not restarted, and nothing was changed',
  rejected: 'Docker did not start with the new settings, and has its previous ones again',
  down: 'Docker does not start; see journalctl -u docker',
  stopped: 'These containers ran before the restart of Docker, and do not run now',
} as const;

const label = (name: string): string => `index .Config.Labels "${name}"`;

/** Labels, names of networks and aliases of links can contain any character. `urlquery` keeps each within its word, field and line. */
const FIELDS = [
  '{{.ID}}',
  '{{.Name}}',
  '{{.State.Status}}',
  '{{.HostConfig.AutoRemove}}',
  `{{if ${label(CLUSTER_LABEL)}}}agent{{else if ${label('raftyard.resolver')}}}resolver{{else if ${label('raftyard.registrar')}}}registrar` +
    // An orchestrator replaces its containers by others.
    `{{else if or (${label('com.docker.swarm.task.id')}) (${label('io.kubernetes.pod.uid')}) (${label('com.hashicorp.nomad.alloc_id')})}}task{{else}}app{{end}}`,
  '{{urlquery .HostConfig.NetworkMode}} {{urlquery .HostConfig.PidMode}} {{urlquery .HostConfig.IpcMode}}',
  '{{range .HostConfig.Links}}{{urlquery .}} {{end}}{{range .HostConfig.VolumesFrom}}{{urlquery .}} {{end}}{{range .NetworkSettings.Networks}}{{range .Links}}{{urlquery .}} {{end}}{{end}}',
  ...['project', 'service', 'depends_on'].map(
    (key) => `{{urlquery (${label(`com.docker.compose.${key}`)})}}`,
  ),
];

const RESTART_PROGRAM = programText(
  RESTART,
  {
    home: RESTART_HOME,
    ...Object.fromEntries(Object.entries(RESTART_FAILURES).map(([name, line]) => [`failure_${name}`, line])),
    fields: FIELDS.join('|'),
    order_awk: ORDER_AWK,
  },
  [SYSTEMD_LIST],
);

/** Defines `restart_docker`. It exits with 3 if containers remain stopped; the caller removes {@link RESTART_HOME} once it has said so. */
export const RESTART_FUNCTION = functionsText(
  { restart_home: RESTART_HOME, restart_program: RESTART_PROGRAM },
  LAUNCH,
);

/** For exported scripts: defines `restart_or_fail`, which takes the arguments of `restart_docker`. */
export const RESTART_OR_FAIL = `${RESTART_FUNCTION}
restart_or_fail() {
  restart_docker "$@" >&2 || {
    # If the message cannot be printed, the next run reports these containers.
    if [ $? = 3 ] && echo 'See docker logs for the reason, and start each of them with docker start.' >&2; then rm -rf ${RESTART_HOME}; fi
    exit 1
  }
}`;
