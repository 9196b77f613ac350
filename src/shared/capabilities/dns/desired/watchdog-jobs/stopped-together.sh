#!/usr/bin/env bash
# Starts the agent and the registrar if they were stopped together with the resolver, once a labeled container runs again. Times are
# Docker's, in nanoseconds. A failed read starts nothing.
## Docker does not record who stopped a container, but nobody who means only the agent stops the resolver too.

# The labels of the two containers, and the program that finds labeled containers.
: "${agent_label:?}" "${registrar_label:?}" "${labeled_awk:?}" "${reads_variables:?}"
# The times at which the resolver was stopped.
: "${stops_file:?}" "${now:?}"

next_listing=0 examined=''
second=1000000000
# By default, Docker kills a container 10 seconds after it was told to stop.
stopping_time=$((12 * second))

time_of() { [ -n "$1" ] && date -d "$1" +%s%N; }

# note_stop ID STATUS STARTED FINISHED: records when the resolver was stopped. It may still be waiting for its last queries, so the time of
# the signal counts too. That alone would not do, because Docker keeps only its latest events.
note_stop() {
  docker events --since "$3" --until 0s --filter "container=$1" --filter event=kill --format '{{.TimeNano}}'
  [ "$2" != exited ] || time_of "$4"
} >>"$stops_file"

# shared_stop STARTED FINISHED: prints the stop of the resolver that also ended this run of a container, if there is one. A server can exit
# just before the resolver. A client first leaves the cluster, until Docker kills it after 10 seconds.
shared_stop() {
  from=$(time_of "$1") && to=$(time_of "$2") || return
  for stop in $stops; do
    if [ "$from" -lt "$stop" ] && [ "$to" -ge $((stop - 2 * second)) ] && [ "$to" -le $((stop + stopping_time)) ]; then
      echo "$stop"
      return
    fi
  done
}

# labeled_starts ID...: prints the first and the latest start of the labeled containers among these, or nothing.
labeled_starts() {
  [ $# -gt 0 ] || return 0
  settings=$(docker inspect --format '{{.State.StartedAt}} {{json .Config.Labels}} {{json .Config.Env}}' "$@") || return
  printf '%s\n' "$settings" | awk -v variables="$reads_variables" "$labeled_awk"
}

# Sets $running to the IDs of the running containers, and $first_start and $latest_start to those of the labeled ones, or to 0.
read_applications() {
  first_start=0 latest_start=0
  running=$(docker ps -q --no-trunc --filter status=running) || return
  # shellcheck disable=SC2086 # A list of IDs.
  starts=$(labeled_starts $running) || return
  [ -z "$starts" ] || { first_start=$(time_of "${starts% *}") && latest_start=$(time_of "${starts#* }"); }
}

# spared_by STOP: prints "yes" if a labeled container has run since before a stop, and was not told to stop too. One that was can take
# minutes to exit.
spared_by() {
  signaled=$(docker events --since $(($1 / second - 2)) --until 0s --filter event=kill --format '{{.Actor.ID}}') || return
  unsignaled=
  for id in $running; do
    case $signaled in *"$id"*) ;; *) unsignaled="$unsignaled $id" ;; esac
  done
  # shellcheck disable=SC2086 # A list of IDs.
  starts=$(labeled_starts $unsignaled) || return
  [ -n "$starts" ] || return 0
  from=$(time_of "${starts% *}") || return
  [ "$from" -ge "$1" ] || echo yes
}

# Forgets each stop that a labeled container has outlived: whoever spared the applications meant to stop only Consul. Sets $is_undecided
# while a container may yet outlive one.
forget_outlived() {
  remaining='' has_forgotten=''
  for stop in $stops; do
    is_outlived=
    if [ "$first_start" -gt 0 ] && [ "$first_start" -lt "$stop" ]; then
      if [ "$began" -gt $((stop + stopping_time)) ]; then is_outlived=$(spared_by "$stop") || return; else is_undecided=1; fi
    fi
    if [ -n "$is_outlived" ]; then has_forgotten=1; else remaining="$remaining $stop"; fi
  done
  stops=$remaining
  [ -n "$has_forgotten" ] || return 0
  log 'A labeled container has outlived the stop of the resolver, so whatever was stopped with the resolver stays stopped.'
  for stop in $stops; do echo "$stop"; done >"$stops_file"
}

# start_if_due agent|registrar ID: sets $is_waiting if the container may be started later.
start_if_due() {
  local started finished
  inspect_run "$2" || return
  is_meant_to_run "$2" || return 0
  stopped=$(shared_stop "$started" "$finished") || return
  [ -n "$stopped" ] || return 0
  is_waiting=1
  [ "$latest_start" -gt "$stopped" ] || return 0
  start_safely "$1" "$2" 'which was stopped together with the resolver, because a labeled container runs again'
}

start_each() {
  ids=$(containers_with "$2") || return
  for id in $ids; do start_if_due "$1" "$id" || return; done
}

# Forgets the stops once nothing waits, and nothing can still be stopping. Fails if it must be called again soon.
start_stopped() {
  is_waiting='' is_undecided=''
  began=$(date +%s%N) && stops=$(cat "$stops_file") || return
  read_applications && forget_outlived || return
  start_each agent "$agent_label" && start_each registrar "$registrar_label" || return
  [ -z "$is_undecided" ] || return
  for stop in $stops; do
    [ "$began" -gt $((stop + 30 * second)) ] || return 0
  done
  [ -n "$is_waiting" ] || rm -f "$stops_file"
}

examine_stop_at_once() { next_listing=0 examined=''; }

# After a stop of the resolver, lists the running containers every 10 seconds. It looks closer when they change, and once a minute.
follow_stop() {
  [ -s "$stops_file" ] && ((now >= next_listing)) && ! has_unfinished_work || return 0
  next_listing=$((now + 10))
  local listing
  listing="$((now / 60)) $(if_allowed docker ps -q)" || return
  [ "$listing" = "$examined" ] || { if_allowed start_stopped && examined=$listing; }
}
