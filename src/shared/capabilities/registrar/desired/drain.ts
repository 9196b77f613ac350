/** The systemd unit that lets the registrar take its instances out of DNS before the host or Docker stops them. */

import type { DesiredFile, DesiredNode } from '../../../desired/types.js';
import { programText } from '../../../shell/program.js';
import { unitQuote } from '../../../shell/systemd.js';
import DRAIN from './drain.sh?raw';
import { drainUnit, registrarName, registrarPaths, UNIT_FOLDER } from './paths.js';

type Commands = readonly (readonly [string, ...string[]])[];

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
    {
      path: drain,
      mode: 0o644,
      content: programText(DRAIN, { container: registrarName(clusterId), status_file: status }),
    },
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
