/** Daily snapshots on the servers' hosts, saved by a systemd timer: they need neither Raftyard nor Consul Enterprise. */

import type { ImageFamily } from '../../../consul/index.js';
import { API_PORT } from '../../../consul/index.js';
import { secretPlaceholder } from '../../../desired/paths.js';
import { releasedText } from '../../../desired/released-text.js';
import { DAILY_SNAPSHOTS, dailyKept, snapshotPaths } from '../../../desired/snapshot-folder.js';
import type { DesiredSnapshots } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import { REQUEST_LISTENER_CHECK } from '../../../shell/listener.js';
import { quote, SEARCH_PATH } from '../../../shell/quote.js';
import { unitQuote } from '../../../shell/systemd.js';
import { httpApiOf, portOf } from '../../../topology/listen.js';
import type { Host, Node, Topology } from '../../../topology/types.js';
import { has } from '../../../versions/index.js';
import { snapshotToken } from './acl.js';

const MINUTES_A_DAY = 1440;

/**
 * Returns a command that runs a script in the container `$container` with the token from a file, after verifying that this container owns
 * the API port. The token is passed on standard input. If the agent exits after the check, so does the script: they share a PID namespace.
 */
export function withTokenOf(file: string, inside: string, httpApi?: string): string {
  const port = httpApi === undefined ? API_PORT : portOf(httpApi);
  const reading = `read -r CONSUL_HTTP_TOKEN && export CONSUL_HTTP_TOKEN CONSUL_HTTP_ADDR=127.0.0.1:${port} && ${inside}`;
  return `sh -c ${quote(REQUEST_LISTENER_CHECK)} sh ${port} "$(docker inspect -f '{{.State.Pid}}' "$container")" ||
  { echo "Port ${port} does not belong to $container: the token is not sent." >&2; exit 1; }
docker exec -i -u 0 "$container" sh -c ${quote(reading)} < ${quote(file)}`;
}

/** Attempts per timer run: after a boot, it can take minutes until the container runs and a leader is elected. */
const ATTEMPTS = 40;
const RETRY_SECONDS = 15;

/** Returns the lines that save the output of a command as an archive, as Raftyard's first release with timers wrote them. */
const savedOnce = (command: string): string => `trap 'rm -f -- "$new"' EXIT
${command} > "$new"
gzip -t < "$new"`;

/**
 * Like {@link savedOnce}, with retries. A failure preserves the folder's modification time, from which non-root users read the time of the
 * last snapshot.
 */
const savedWithRetries = (command: string): string => `${SEARCH_PATH}
keep_time() {
  latest=$(find "$folder" -maxdepth 1 -name '${DAILY_SNAPSHOTS}' | sort | tail -n 1)
  if [ -n "$latest" ]; then touch -c -r "$latest" "$folder"; else TZ=UTC0 touch -c -t 197001010000 "$folder"; fi
}
trap 'rm -f -- "$new"; keep_time' EXIT
trap 'exit 1' HUP INT TERM
: > "$new"
keep_time
command -v docker > /dev/null || { echo "The docker program is not installed." >&2; exit 127; }
save() (
${command}
)
attempts=\${1:-1}
until save > "$new" && gzip -t < "$new"; do
  attempts=$((attempts - 1))
  [ "$attempts" -gt 0 ] && [ -f "$0" ] || exit 1
  sleep ${RETRY_SECONDS}
done`;

const script = (
  saved: (command: string) => string,
  topology: Topology,
  { container }: Node,
  keep: number,
  httpApi: string | undefined,
): string => {
  const { id, workdir, secure, snapshotDays } = topology;
  const { folder, token } = snapshotPaths(id, workdir);
  const address = httpApi === undefined || secure.acl ? '' : ` -http-addr=${httpApi}`;
  const save = `f=$(mktemp) && trap 'rm -f "$f"' EXIT && consul snapshot save${address} "$f" >&2 && cat "$f"`;
  const byAge =
    snapshotDays === undefined
      ? ''
      : `find "$folder" -maxdepth 1 -name '${DAILY_SNAPSHOTS}' -mmin +${snapshotDays * MINUTES_A_DAY} -exec rm -f -- {} +\n`;
  return `#!/bin/sh
# Saves a snapshot of Consul's state. Created by Raftyard; run by systemd once a day.
set -eu
umask 077
folder=${quote(folder)}
container=${quote(container)}
keep=${keep}
mkdir -p -- "$folder"
new=$folder/.new
${saved(secure.acl ? withTokenOf(token, save, httpApi) : `docker exec "$container" sh -c ${quote(save)}`)}
mv -- "$new" "$folder/$(date -u +%Y-%m-%dT%H-%M-%SZ).snap"

# Prune only the snapshots that this script saved, and always keep the newest.
saved() { find "$folder" -maxdepth 1 -name '${DAILY_SNAPSHOTS}' | sort; }
size() { du -sk -- "$folder" | cut -f1; }
tenth=$(df -Pk -- "$folder" | awk 'NR == 2 { print int($2 / 10) }')
while [ "$(saved | wc -l)" -gt 1 ] && { [ "$(saved | wc -l)" -gt "$keep" ] || [ "$(size)" -gt "$tenth" ]; }; do
  rm -f -- "$(saved | head -n 1)"
done
${byAge}`;
};

/**
 * Returns the daily snapshots of a node; undefined if it has none. Each server has a minute of its own, so that copies of different times
 * are on different machines.
 */
export function desiredSnapshots(
  topology: Topology,
  node: Node,
  host: Host,
  { version }: ImageFamily,
): DesiredSnapshots | undefined {
  const httpApi = httpApiOf(host);
  const keep = dailyKept(topology, node);
  if (keep === undefined || !has(version, 'command', 'consul snapshot')) return undefined;
  const places = snapshotPaths(topology.id, topology.workdir);
  const minute = Number.parseInt(sha256Hex(`${topology.id}/${node.name}`).slice(0, 8), 16) % MINUTES_A_DAY;
  const two = (value: number): string => String(value).padStart(2, '0');
  const at = `${two(Math.floor(minute / 60))}:${two(minute % 60)}`;
  return {
    keep,
    at,
    ...(topology.secure.acl ? { token: `${secretPlaceholder(snapshotToken(node.name))}\n` } : {}),
    released: {
      [places.script]: releasedText(script(savedOnce, topology, node, keep, httpApi)),
      [places.service]: `[Unit]
Description=Snapshot of Consul's state (Raftyard)

[Service]
Type=oneshot
ExecStart=/bin/sh ${unitQuote(places.script)}
`,
    },
    files: [
      {
        path: places.script,
        mode: 0o755,
        content: script(savedWithRetries, topology, node, keep, httpApi),
      },
      {
        path: places.service,
        mode: 0o644,
        content: `[Unit]
Description=Snapshot of Consul's state (Raftyard)
After=docker.service snap.docker.dockerd.service

[Service]
Type=oneshot
ExecStart=/bin/sh ${unitQuote(places.script)} ${ATTEMPTS}
`,
      },
      {
        path: places.timer,
        mode: 0o644,
        content: `[Unit]
Description=Daily snapshot of Consul's state (Raftyard)

[Timer]
OnCalendar=*-*-* ${at}:00
Persistent=true

[Install]
WantedBy=timers.target
`,
      },
    ],
  };
}

/** Returns the files that preflight has to read for {@link timerNeed}. */
export function timerFiles(clusterId: string, workdir: string): readonly string[] {
  const { script, service, timer, link, token } = snapshotPaths(clusterId, workdir);
  return [script, service, timer, link, token];
}
