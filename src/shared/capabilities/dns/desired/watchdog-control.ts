/** POSIX shell code that installs, pauses and removes the resolver's watchdog. It runs as root, with `set -e`, and can be repeated. */

import { keptStoppedPath } from '../../../desired/lock-paths.js';
import { parent } from '../../../desired/paths.js';
import type { DesiredFile } from '../../../desired/types.js';
import { quote } from '../../../shell/quote.js';
import { preparedPath, replaceFile } from '../../../shell/write-file.js';
import { resolverName, resolverPaths } from './resolver.js';

/** Longer than a replacement of the resolver takes. A killed run leaves the watchdog paused for at most this long. */
const PAUSE_SECONDS = 90;

export function watchdogPaths(clusterId: string) {
  const unit = `${resolverName(clusterId)}.service`;
  return {
    unit,
    script: `${resolverPaths(clusterId).root}/watchdog.sh`,
    service: `/etc/systemd/system/${unit}`,
    link: `/etc/systemd/system/docker.service.wants/${unit}`,
    /** Contains the uptime at which the pause ends. */
    pause: `/run/${resolverName(clusterId)}.pause`,
    /** Only root can open it, so no other user can hold it. */
    lock: `/run/${resolverName(clusterId)}.flock`,
    /** Lists the times at which the resolver was stopped, while containers that stopped with it may wait for their start. */
    stops: `/run/${resolverName(clusterId)}.stops`,
    kept: keptStoppedPath(clusterId),
  };
}

/** Returns the files that show an installed watchdog. */
export function installedPaths(clusterId: string): readonly string[] {
  const { script, service, link } = watchdogPaths(clusterId);
  return [script, service, link];
}

/** A condition: the host has all that the watchdog needs. */
export const CAN_WATCH =
  '{ [ -d /run/systemd/system ] && command -v bash && command -v flock && command -v docker && systemctl is-active docker.service; } >/dev/null 2>&1';

/** Waits until the watchdog has finished what it is doing, and holds it off until this shell ends. */
export function holdWatchdog(clusterId: string): string {
  const { lock } = watchdogPaths(clusterId);
  return `if [ -e ${lock} ]; then exec 9<${lock}; flock -w 45 9; fi`;
}

/** Keeps the watchdog from acting until {@link resumeWatchdog}, or until the pause expires. */
export const pauseWatchdog = (clusterId: string): string => `(
  IFS=. read -r now _ </proc/uptime
  echo "$((now + ${PAUSE_SECONDS}))" >${watchdogPaths(clusterId).pause}
  ${holdWatchdog(clusterId)}
)`;

export const resumeWatchdog = (clusterId: string): string => `rm -f ${watchdogPaths(clusterId).pause}`;

/** Docker would finish a request of a stopped watchdog, so that request is awaited. */
function stop(clusterId: string): string {
  const { unit, service } = watchdogPaths(clusterId);
  return `if [ -s ${service} ] || systemctl is-active -q ${unit} 2>/dev/null; then (${holdWatchdog(clusterId)}; systemctl stop ${unit}); fi`;
}

/** It stops the unit first, so that an interruption cannot leave the previous script running beside the new files. */
export const installWatchdog = (clusterId: string, files: readonly DesiredFile[]): string =>
  [
    stop(clusterId),
    ...files.flatMap(({ path, mode, content }) => replaceFile(`printf %s ${quote(content)}`, path, mode)),
    `systemctl enable -q --now ${watchdogPaths(clusterId).unit}`,
    `sync ${files.map(({ path }) => path).join(' ')}`,
  ].join('\n');

export function removeWatchdog(clusterId: string): string {
  const { script, service, link, pause, lock, stops, kept } = watchdogPaths(clusterId);
  return `${stop(clusterId)}
if [ -L ${link} ]; then rm ${link}; rmdir ${parent(link)} 2>/dev/null || true; fi
if [ -e ${service} ]; then rm ${service}; systemctl daemon-reload; fi
rm -f ${script} ${preparedPath(script)} ${preparedPath(service)} ${pause} ${lock} ${stops} ${kept}`;
}
