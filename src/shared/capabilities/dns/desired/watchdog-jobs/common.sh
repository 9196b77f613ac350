#!/usr/bin/env bash
# What all jobs share: the clock, Docker, and the signs that Raftyard is at work.

# The resolver's label and settings.
: "${label:?}" "${corefile:?}"
# Where Raftyard shows that it is changing the resolver or restarting Docker, and what exists while an operation is unfinished.
: "${pause_file:?}" "${lock_file:?}" "${restart_home:?}" "${run_lock:?}" "${work_prefix:?}"

# The seconds since the boot, which the main loop sets.
now=0
# The status of a command that has to wait.
not_now=75

docker() { timeout 30 docker "$@"; }

# Prints the IDs of the containers with a label. On a full disk, Docker's list keeps outdated states, so only `docker inspect` may be
# asked for those.
containers_with() { docker ps -aq --no-trunc --filter "label=$1"; }

# Prints the processes of the resolvers, and fails if none runs. A stopped container has the process ID 0.
resolver_processes() {
  for id in $(containers_with "$label"); do docker inspect --format '{{.State.Pid}}' "$id"; done | grep '^[1-9]'
}

# Runs a command, unless Raftyard is changing the resolver or restarting Docker. A request to a stopped Docker would start it.
if_allowed() (
  flock -n 9 && [ -s "$corefile" ] || exit "$not_now"
  if read -r end 2>/dev/null <"$pause_file" && [ "$now" -lt "$end" ]; then exit "$not_now"; fi
  [ ! -d "$restart_home" ] || flock -ns 8 8<"$restart_home" || exit "$not_now"
  systemctl is-active -q docker.service || exit "$not_now"
  "$@"
  code=$?
  # A process substitution can outlive the command, and would keep the lock. No trap: after a signal, a child may still be at work.
  flock -u 9
  exit "$code"
) 9>>"$lock_file"

# Starts no process.
has_unfinished_work() {
  for path in "$run_lock" "$restart_home" "$work_prefix"*.open; do
    [ ! -e "$path" ] || return 0
  done
  return 1
}
