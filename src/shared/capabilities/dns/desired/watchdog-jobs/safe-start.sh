#!/usr/bin/env bash
# The safeguards of every start of an agent or a registrar. A failed read starts nothing.

# The agents that stay stopped, each with its ID and the time of its start.
: "${kept_file:?}"

# A start on a full disk can empty a server's server_metadata.json, on which its next start fails.
least_bytes=$((10 * 1024 * 1024)) least_inodes=100

# inspect_run ID: sets $name, $status, $started, $finished, $policy and $has_failed, and $kept to the agents that stay stopped.
inspect_run() {
  local state='{{.State.Status}} {{.State.StartedAt}} {{.State.FinishedAt}}'
  about=$(docker inspect --format "{{.Name}} $state {{.HostConfig.RestartPolicy.Name}} {{if .State.Error}}failed{{end}}" "$1") || return
  kept=$(cat "$kept_file") || return
  # shellcheck disable=SC2034 # For the callers.
  read -r name status started finished policy has_failed < <(echo "${about#/}")
}

# is_meant_to_run ID: follows inspect_run. An apply or a recovery turns the restart policy off before it stops an agent.
is_meant_to_run() { [ "$status $policy" = 'exited always' ] && [[ $kept != *"$1 $started"* ]]; }

is_host_up() {
  case $(systemctl is-system-running) in running | degraded | starting) ;; *) return 1 ;; esac
}

# find_data ID: sets $data to an agent's data directory, or $problem to why that forbids its start. Every agent that has run has a
# directory named serf.
find_data() {
  local mounts folder
  mounts=$(docker inspect --format '{{range .Mounts}}{{println .Source}}{{end}}' "$1") || return
  problem='its data cannot be found'
  while IFS= read -r folder; do
    if [ -e "$folder/raft/peers.json" ]; then
      problem='it has a raft/peers.json'
      break
    fi
    [ ! -d "$folder/serf" ] || data=$folder problem=''
  done < <(printf '%s\n' "$mounts")
}

# has_room PATH...: counts what a user other than root may use. A file system without a fixed number of inodes reports a total of 0.
has_room() {
  local path free blocks block_size inodes all_inodes
  for path; do
    free=$(stat -f -c '%a %S %d %c' -- "$path") || return
    read -r blocks block_size inodes all_inodes < <(echo "$free")
    ((blocks * block_size >= least_bytes && (all_inodes == 0 || inodes >= least_inodes))) || return
  done
}

# start_safely agent|registrar ID REASON: follows inspect_run. Fails if it should be called again soon.
start_safely() {
  local hostname_file data='' problem=''
  [ "$1" != agent ] || find_data "$2" || return
  if [ -n "$problem" ]; then
    log "The agent $name stays stopped, because $problem."
    echo "$2 $started" >>"$kept_file"
    return
  fi
  # This file is in Docker's own folder for the container.
  hostname_file=$(docker inspect --format '{{.HostnamePath}}' "$2") || return
  has_room "${hostname_file%/*}" ${data:+"$data"} && is_host_up && ! has_unfinished_work || return
  log "Starting the $1 $name, $3."
  # After a refusal, the next attempt can wait.
  docker start "$2" >/dev/null || :
}
