/** The systemd unit that lets the registrar take its instances out of DNS before the host or Docker stops them. */

import type { DesiredFile, DesiredNode } from '../../../desired/types.js';
import { quote, SEARCH_PATH } from '../../../shell/quote.js';
import { unitQuote } from '../../../shell/systemd.js';
import { drainUnit, registrarName, registrarPaths, UNIT_FOLDER } from './paths.js';

type Commands = readonly (readonly [string, ...string[]])[];

const script = (container: string, statusFile: string): string => `#!/bin/sh
# Takes this host's containers out of DNS before they stop. Created by Raftyard; run by systemd.
${SEARCH_PATH}
status=${quote(statusFile)}
if [ "$(systemctl is-system-running)" != stopping ]; then
  # The containers keep running if only this unit stops, or if Docker has live-restore.
  systemctl -q is-active docker.service || exit 0
  systemctl list-jobs --no-legend docker.service | grep -Eq 'stop|restart' || exit 0
  [ "$(docker info -f '{{.LiveRestoreEnabled}}')" = false ] || exit 0
fi
pid=$(docker container inspect -f '{{.State.Pid}}' ${quote(container)}) || exit 0
[ "$pid" -gt 0 ] || exit 0
# After "docker kill", with any signal, Docker might not restart the registrar.
kill -USR2 "$pid" || exit 0
timeout 10 sh -c 'until grep -qs "$@"; do sleep 0.1; done' sh '"drained":' "$status" ||
  echo 'The registrar did not confirm that its instances have left DNS.' >&2
# Clients that have just looked up an instance can finish their requests.
grep -qs '"drained":0' "$status" || sleep 2
`;

/** Units stop in the reverse order of their start, so this one stops before Docker, and before units that stop containers themselves. */
const unit = (scriptPath: string): string => `# Created by Raftyard.
[Unit]
Description=Take containers out of Consul's DNS before they stop
After=docker.service network-online.target multi-user.target
PartOf=docker.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
ExecStop=-/bin/sh ${unitQuote(scriptPath)}
TimeoutStopSec=20

[Install]
WantedBy=docker.service multi-user.target
`;

/** Returns the unit's files, for a host that has a registrar and systemd. */
export function drainFiles({
  clusterId,
  workdir,
}: Pick<DesiredNode, 'clusterId' | 'workdir'>): readonly DesiredFile[] {
  const { drain, status } = registrarPaths(workdir);
  return [
    { path: drain, mode: 0o644, content: script(registrarName(clusterId), status) },
    { path: drainUnit(clusterId).path, mode: 0o644, content: unit(drain) },
  ];
}

/** Returns the commands that load and start the unit. They do not wait for it, because the host may still be booting. */
export const enableDrain = (name: string): Commands => [['systemctl', 'enable', '--now', '--no-block', name]];

/** Returns the commands that remove the unit. */
export const removeDrain = (name: string): Commands => [
  ['systemctl', 'disable', '--now', name],
  ['rm', '-f', `${UNIT_FOLDER}/${name}`],
];
