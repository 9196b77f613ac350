# Starts the agent and the registrar if they were stopped together with the resolver, once a labeled container runs again. Times are
# Docker's, in nanoseconds. A failed read starts nothing.

# The labels of the two containers, and the program that finds labeled containers.
: "${agent_label:?}" "${registrar_label:?}" "${labeled_awk:?}" "${reads_variables:?}"
# The times at which the resolver was stopped, and the agents that stay stopped, each with its ID and the time of its start.
: "${stops_file:?}" "${kept_file:?}"
# What exists while an operation of Raftyard is unfinished.
: "${run_lock:?}" "${work_prefix:?}" "${restart_home:?}"

second=1000000000

time_of() { [ -n "$1" ] && date -d "$1" +%s%N; }

# note_stop ID STATUS STARTED FINISHED: records when the resolver was stopped. It may still be waiting for its last queries, so the time of
# the signal counts too. That alone would not do, because Docker keeps only its latest events.
note_stop() {
  docker events --since "$3" --until 0s --filter "container=$1" --filter event=kill --format '{{.TimeNano}}'
  [ "$2" != exited ] || time_of "$4"
} >>"$stops_file"

# Starts no process.
has_unfinished_work() {
  for path in "$run_lock" "$restart_home" "$work_prefix"*.open; do
    [ ! -e "$path" ] || return 0
  done
  return 1
}

is_host_up() {
  case $(systemctl is-system-running) in running | degraded | starting) ;; *) return 1 ;; esac
}

# shared_stop STARTED FINISHED: prints the stop of the resolver that also ended this run of a container, if there is one. A server can exit
# just before the resolver. A client first leaves the cluster, until Docker kills it after 10 seconds.
shared_stop() {
  from=$(time_of "$1") && to=$(time_of "$2") || return
  for stop in $stops; do
    if [ "$from" -lt "$stop" ] && [ "$to" -ge $((stop - 2 * second)) ] && [ "$to" -le $((stop + 12 * second)) ]; then
      echo "$stop"
      return
    fi
  done
}

# Prints the latest start of a labeled container that runs, or 0.
latest_application() {
  running=$(docker ps -q --filter status=running) || return
  # shellcheck disable=SC2086 # A list of IDs.
  [ -z "$running" ] || running=$(docker inspect --format '{{.State.StartedAt}} {{json .Config.Labels}} {{json .Config.Env}}' $running) || return
  latest=$(printf '%s\n' "$running" | awk -v variables="$reads_variables" "$labeled_awk") || return
  if [ -n "$latest" ]; then time_of "$latest"; else echo 0; fi
}

# Prints why an agent's data forbids its start, if it does. Every agent that has run has a directory named serf.
data_problem() {
  mounts=$(docker inspect --format '{{range .Mounts}}{{println .Source}}{{end}}' "$1") || return
  problem='its data cannot be found'
  while IFS= read -r folder; do
    if [ -e "$folder/raft/peers.json" ]; then
      problem='it has a raft/peers.json'
      break
    fi
    [ ! -d "$folder/serf" ] || problem=
  done <<END
$mounts
END
  echo "$problem"
}

# start_if_due agent|registrar ID: sets $is_waiting if the container may be started later.
start_if_due() {
  about=$(docker inspect --format '{{.Name}} {{.State.Status}} {{.State.StartedAt}} {{.State.FinishedAt}} {{.HostConfig.RestartPolicy.Name}}' "$2") || return
  read -r name status started finished policy <<END
${about#/}
END
  # An apply or a recovery turns the restart policy off before it stops an agent.
  [ "$status $policy" = 'exited always' ] || return 0
  case $kept in *"$2 $started"*) return 0 ;; esac
  stopped=$(shared_stop "$started" "$finished") || return
  [ -n "$stopped" ] || return 0
  is_waiting=1
  [ -n "$application" ] || application=$(latest_application) || return
  [ "$application" -gt "$stopped" ] || return 0
  if [ "$1" = agent ]; then
    problem=$(data_problem "$2") || return
    if [ -n "$problem" ]; then
      log "The agent $name stays stopped, because $problem."
      echo "$2 $started" >>"$kept_file"
      return
    fi
  fi
  is_host_up && ! has_unfinished_work || return
  log "Starting the $1 $name, which was stopped together with the resolver, because a labeled container runs again."
  # After a refusal, the next attempt can wait for a minute.
  docker start "$2" >/dev/null || :
}

start_each() {
  ids=$(docker ps -aq --no-trunc --filter "label=$2" --filter status=exited) || return
  for id in $ids; do start_if_due "$1" "$id" || return; done
}

# Forgets the stops once nothing waits, and nothing can still be stopping.
start_stopped() {
  is_waiting='' application=''
  began=$(date +%s%N) && stops=$(cat "$stops_file") && kept=$(cat "$kept_file") || return
  start_each agent "$agent_label" && start_each registrar "$registrar_label" || return
  for stop in $stops; do
    [ "$began" -gt $((stop + 30 * second)) ] || return 0
  done
  [ -n "$is_waiting" ] || rm -f "$stops_file"
}
