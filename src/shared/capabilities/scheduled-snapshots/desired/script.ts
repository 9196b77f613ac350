/** The script that a server's host runs once a day: it saves a snapshot, and prunes the older ones. */

import { API_PORT } from '../../../consul/index.js';
import { ARCHIVE_FUNCTIONS } from '../../../desired/archive-functions.js';
import { BEFORE_LOSS, FOLDER_MARKS, snapshotPaths } from '../../../desired/snapshot-folder.js';
import { REQUEST_LISTENER_CHECK } from '../../../shell/listener.js';
import { quote, SEARCH_PATH } from '../../../shell/quote.js';
import { portOf } from '../../../topology/listen.js';
import type { Node, Topology } from '../../../topology/types.js';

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

const RETRY_SECONDS = 15;

const SAVE = `fail() {
  echo "$1" >&2
  exit 1
}

# Saves a snapshot, and sets $saved to its name. The argument is the number of attempts.
save() {
  attempts=$1
  until take_snapshot > .new && gzip -t < .new && [ -n "$(raft_state .new)" ]; do
    attempts=$((attempts - 1))
    if [ "$attempts" -le 0 ] || [ ! -f "$script" ]; then fail "No snapshot was saved."; fi
    sleep ${RETRY_SECONDS}
  done
  until saved=$(date -u +%Y-%m-%dT%H-%M-%SZ).snap && [ ! -e "$saved" ]; do sleep 1; done
  grep -qsxF "$cluster" ${FOLDER_MARKS.owner} || echo "$cluster" > ${FOLDER_MARKS.owner}
  rm -f ${FOLDER_MARKS.left}
  mv .new "$saved"
}
`;

const PRUNE = `# Succeeds if the data of the first Raft state was lost before the second: the index went back, or no server remained.
is_loss() {
  echo "$1 / $2" | awk '{
    for (i = 2; $i != "/"; i++) before[$i] = 1
    if ($(i + 1) + 0 < $1 + 0) exit 0
    if (i == 2) exit 1
    for (j = i + 2; j <= NF; j++) if ($j in before) exit 1
  }'
}

# Marks the last archive from before each loss. The new archive must confirm the loss, because a wrong clock can mix up the others.
mark_losses() {
  current=$(raft_state "$saved")
  previous=
  for one in $(past_archives | grep -vxF "$saved" || true) "$saved"; do
    state=$(raft_state "$one")
    [ -n "$state" ] || continue
    if [ -n "$previous" ] && is_loss "$previous_state" "$state" && is_loss "$previous_state" "$current"; then
      : >> "$previous${BEFORE_LOSS}"
    fi
    previous=$one
    previous_state=$state
  done
}

# Of more than three marked archives, keeps the oldest and the two newest.
prune_marked() {
  for mark in *.snap${BEFORE_LOSS}; do
    [ -e "\${mark%${BEFORE_LOSS}}" ] || rm -f -- "$mark"
  done
  marked=$(for one in $(past_archives); do [ ! -e "$one${BEFORE_LOSS}" ] || echo "$one"; done)
  for one in $(echo "$marked" | sed '1d;$d' | sed '$d'); do
    rm -f -- "$one" "$one${BEFORE_LOSS}"
  done
}

# Prints the archives that may be pruned, oldest first.
ordinary_archives() {
  for one in $(past_archives); do
    if [ "$one" != "$saved" ] && [ ! -e "$one${BEFORE_LOSS}" ]; then echo "$one"; fi
  done
}

# Deletes archives while there are too many, they are too old, or they fill more than a tenth of the disk.
prune_ordinary() {
  tenth=$(df -Pk . | awk 'NR == 2 { printf "%.0f", $2 / 10 }')
  count=$(ordinary_archives | wc -l)
  for one in $(ordinary_archives); do
    if [ "$count" -ge "$keep" ] || [ "$(du -sk . | cut -f1)" -gt "$tenth" ] ||
      { [ -n "$days" ] && [ -n "$(find "$one" -mmin "+$((days * 1440))")" ]; }; then
      rm -f -- "$one"
      count=$((count - 1))
    fi
  done
}
`;

/** Returns the script of a server's host. @param keep number of archives, including the new one */
export function snapshotScript(
  { id, workdir, secure, snapshotDays }: Topology,
  { container }: Node,
  keep: number,
  httpApi: string | undefined,
): string {
  const { folder, token } = snapshotPaths(id, workdir);
  const address = httpApi === undefined || secure.acl ? '' : ` -http-addr=${httpApi}`;
  const save = `f=$(mktemp) && trap 'rm -f "$f"' EXIT && consul snapshot save${address} "$f" >&2 && cat "$f"`;
  return `#!/bin/sh
# Saves a snapshot of Consul's state. Created by Raftyard; run by systemd once a day.
set -eu
umask 077
${SEARCH_PATH}
cluster=${quote(id)}
folder=${quote(folder)}
container=${quote(container)}
keep=${keep}
days=${snapshotDays ?? "''"}

take_snapshot() (
${secure.acl ? withTokenOf(token, save, httpApi) : `docker exec "$container" sh -c ${quote(save)}`}
)

${ARCHIVE_FUNCTIONS}
${SAVE}
${PRUNE}
case $0 in /*) script=$0 ;; *) script=$PWD/$0 ;; esac
mkdir -p -- "$folder"
cd -- "$folder"
owner=$(folder_owner)
[ "\${owner:-$cluster}" = "$cluster" ] || fail "$folder has the snapshots of another cluster. Move it elsewhere."
trap 'rm -f .new; keep_time' EXIT
trap 'exit 1' HUP INT TERM
: > .new
keep_time
command -v docker > /dev/null || { echo "The docker program is not installed." >&2; exit 127; }
save "\${1:-1}"
mark_losses
# The new archive and the marks must survive a power failure before anything is deleted.
sync -f . 2> /dev/null || sync
prune_marked
prune_ordinary
`;
}
