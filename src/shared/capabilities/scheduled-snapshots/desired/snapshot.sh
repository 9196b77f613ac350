#!/bin/sh
# Saves a snapshot of Consul's state, and prunes the older ones. systemd runs it once a day.
#
#   consul-snapshot.sh [ATTEMPTS]

# What to keep: a number of archives, and optionally only those of so many days.
: "${cluster:?}" "${folder:?}" "${keep:?}" "${days?}"
# How to ask Consul. With ACLs, $token_file is set, and $listener_check is a script that proves who has the port.
: "${container:?}" "${http_address?}" "${token_file?}" "${port:?}" "${listener_check?}"
# The files that say what the archives are.
: "${owner_file:?}" "${left_file:?}" "${before_loss:?}"

set -eu
umask 077
retry_seconds=15

# Runs in the container, and prints the archive. Its arguments are options for Consul.
# shellcheck disable=SC2016
print_snapshot='f=$(mktemp) && trap "rm -f \"\$f\"" EXIT && consul snapshot save "$@" "$f" >&2 && cat "$f"'

# The token is passed on standard input. If the agent exits after the check, so does the command: they share a PID namespace.
take_with_token() {
  if ! sh -c "$listener_check" sh "$port" "$(docker inspect -f '{{.State.Pid}}' "$container")"; then
    warn "Port $port does not belong to $container: the token is not sent."
    return 1
  fi
  docker exec -i -u 0 -e "CONSUL_HTTP_ADDR=127.0.0.1:$port" "$container" \
    sh -c "read -r CONSUL_HTTP_TOKEN && export CONSUL_HTTP_TOKEN && $print_snapshot" <"$token_file"
}

take_snapshot() (
  if [ -n "$token_file" ]; then
    take_with_token
  else
    docker exec "$container" sh -c "$print_snapshot" sh ${http_address:+"-http-addr=$http_address"}
  fi
)

enter_own_folder() {
  mkdir -p -- "$folder"
  cd -- "$folder"
  owner=$(folder_owner)
  [ "${owner:-$cluster}" = "$cluster" ] || fail "$folder has the snapshots of another cluster. Move it elsewhere."
}

# save ATTEMPTS: saves a snapshot, and sets $saved to its name. It gives up early if this program has been removed.
save() {
  attempts=$1
  until take_snapshot >.new && gzip -t <.new && [ -n "$(raft_state .new)" ]; do
    attempts=$((attempts - 1))
    if [ "$attempts" -le 0 ] || [ ! -f "$script" ]; then fail 'No snapshot was saved.'; fi
    sleep "$retry_seconds"
  done
  until saved=$(date -u +%Y-%m-%dT%H-%M-%SZ).snap && [ ! -e "$saved" ]; do sleep 1; done
  grep -qsxF "$cluster" "$owner_file" || write_file "$owner_file" echo "$cluster"
  rm -f "$left_file"
  move_into_place .new "$saved"
}

# Succeeds if the data of the first Raft state was lost before the second: the index went back, or no server remained.
## Replacing all servers between two snapshots therefore spares one archive needlessly.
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
      : >>"$previous$before_loss"
    fi
    previous=$one
    previous_state=$state
  done
}

# Of more than three marked archives, keeps the oldest and the two newest.
prune_marked() {
  for mark in *.snap"$before_loss"; do
    [ -e "${mark%"$before_loss"}" ] || rm -f -- "$mark"
  done
  marked=$(for one in $(past_archives); do [ ! -e "$one$before_loss" ] || echo "$one"; done)
  for one in $(echo "$marked" | sed '1d;$d' | sed '$d'); do
    rm -f -- "$one" "$one$before_loss"
  done
}

# Prints the archives that may be pruned, oldest first.
ordinary_archives() {
  for one in $(past_archives); do
    if [ "$one" != "$saved" ] && [ ! -e "$one$before_loss" ]; then echo "$one"; fi
  done
}

is_too_old() { [ -n "$days" ] && [ -n "$(find "$1" -mmin "+$((days * 1440))")" ]; }

# Deletes archives while there are too many, they are too old, or they fill more than a tenth of the disk.
prune_ordinary() {
  tenth=$(df -Pk . | awk 'NR == 2 { printf "%.0f", $2 / 10 }')
  count=$(ordinary_archives | wc -l)
  for one in $(ordinary_archives); do
    if [ "$count" -ge "$keep" ] || [ "$(du -sk . | cut -f1)" -gt "$tenth" ] || is_too_old "$one"; then
      rm -f -- "$one"
      count=$((count - 1))
    fi
  done
}

case $0 in /*) script=$0 ;; *) script=$PWD/$0 ;; esac
enter_own_folder
trap 'rm -f .new; keep_time' EXIT
trap 'exit 1' HUP INT TERM
: >.new
keep_time
if ! command -v docker >/dev/null; then
  warn 'The docker program is not installed.'
  exit 127
fi
save "${1:-1}"
mark_losses
# The marks must survive a power failure before anything is deleted.
sync -f . 2>/dev/null || sync
prune_marked
prune_ordinary
