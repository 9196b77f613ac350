#!/bin/sh
# Restarts Docker with its containers. restart_docker runs it detached in $home, and describes its arguments.
# Its errors go to the file "log", and the file "ran" records the containers that must run in the end.
# shellcheck disable=SC2013,SC2016,SC2046,SC2086 # Names of containers are single words, and awk gets its $ in single quotes.

# The format for "docker inspect", and the program that orders its output.
: "${home:?}" "${fields:?}" "${order_awk:?}"
# The lines that report a failure.
: "${failure_temporary:?}" "${failure_unchanged:?}" "${failure_rejected:?}" "${failure_down:?}" "${failure_stopped:?}"

set -f
umask 022
failed=0
# "no" once a container that has finished its work must stay stopped.
repeats=yes

# report LINE DETAIL...
report() {
  failed=1
  line=$1
  shift
  log "$line: $*"
}

report_unchanged() { report "$failure_unchanged" "$(tail -n 1 log)"; }

is_live() { [ "$(docker info -f '{{.LiveRestoreEnabled}}')" = true ]; }

# Sets $found to the fields of all containers. One can disappear between the two commands.
inspect_all() {
  for _ in 1 2 3; do
    found=
    if ids=$(docker ps -aq) && { [ -z "$ids" ] || found=$(docker container inspect -f "$fields" $ids); }; then return 0; fi
    case $(systemctl is-active docker.service) in inactive | failed) return 0 ;; esac
  done
  report_unchanged
  return 1
}

# Fails if a restart would delete a container. Docker 20.10 does so even with live-restore.
check_containers() {
  inspect_all || return
  temporary=$(log "$found" | awk -F '|' '$4 == "true" && $3 ~ /^(running|paused|restarting)$/ { print substr($2, 2) }')
  [ -n "$temporary" ] || return 0
  report "$failure_temporary" $temporary
  return 1
}

# Prints the record with the containers that run now. They are known by name, because a systemd unit may recreate them.
# shellcheck disable=SC2317 # write_file calls it.
merged_record() {
  now=$(log "$found" | awk -F '|' "$order_awk") || return
  { [ ! -e ran ] || cat ran; log "$now"; } | awk 'NF && !seen[$2]++' | sort -s -n -k 1,1
}

record() {
  check_containers || return
  write_file ran merged_record && return
  report_unchanged
  return 1
}

# recorded CONDITION: prints the names in the record that meet a condition of awk.
recorded() { awk "$1 { print \$2 }" ran; }

stop() { [ $# = 0 ] || docker stop "$@" >&2; }

# Each container gets its own stop timeout. Left to Docker, all of them would have to stop within the timeout of its unit.
stop_all() {
  [ -z "$client" ] || docker kill "$client" >&2
  stop $(recorded '$4 == "agent" || $4 == "registrar"')
  for depth in $(awk '$4 == "app" || $4 == "resolver" { print $1 }' ran | sort -nru); do
    for name in $(recorded "\$1 == $depth && \$3 == \"paused\""); do docker unpause "$name" >&2; done
    stop $(recorded "\$1 == $depth")
  done
}

# replace SOURCE TARGET: an empty SOURCE removes the target. A link stays, and a new file gets the owner and mode of its source.
replace() {
  [ -n "$1" ] || { rm -f "$2"; return; }
  mkdir -p "${2%/*}" && real=$(readlink -f "$2") || return
  [ ! -e "$real" ] || { write_file "$real" cat "$1"; return; }
  cp -p "$1" "$real.new" && move_into_place "$real.new" "$real" && return
  rm -f "$real.new"
  return 1
}

# Takes pairs of a source and a target, and counts in $changed those that it has replaced.
replace_all() {
  changed=0
  while [ $# -gt 0 ]; do
    rm -f "was.$changed"
    { [ ! -e "$2" ] || cp -p "$2" "was.$changed"; } && replace "$1" "$2" || return
    changed=$((changed + 1))
    shift 2
  done
}

restore_files() {
  index=0
  while [ "$index" -lt "$changed" ]; do
    if [ -e "was.$index" ]; then replace "was.$index" "$2"; else replace '' "$2"; fi
    index=$((index + 1))
    shift 2
  done
}

# Changes all files or none.
change_files() {
  replace_all "$@" && return
  report_unchanged
  restore_files "$@"
  return 1
}

restart_engine() {
  # Resets systemd's limit of three starts per minute.
  systemctl reset-failed docker.service docker.socket
  timeout 600 systemctl restart docker.service
}

# Restarts Docker with the changed files, or else with the previous ones. If Docker stays down, the record stays for the next run.
restart_with() {
  change_files "$@" || return
  restart_engine && return
  reason=$(tail -n 2 log)
  restore_files "$@"
  if [ $# = 0 ] || ! restart_engine; then
    report "$failure_down" $reason
    exit 1
  fi
  report "$failure_rejected" $reason
}

# A service that is attached to its container ends with it, and systemd would then not restart it with Docker.
dependent_units() {
  for unit in $(systemd_list RequiredBy,BoundBy,ConsistsOf docker.service | grep '\.service$'); do
    if systemctl -q is-active "$unit"; then log "$unit"; fi
  done
}

# restart CLIENT [SOURCE TARGET]...
restart() {
  client=$1
  shift
  record || return
  units=$(dependent_units)
  if is_live; then repeats=no; else stop_all; fi
  # Stopping can take minutes, in which other containers may have been started.
  if record; then restart_with "$@"; fi
  [ "$repeats" = yes ] || is_live || repeats=yes
  [ -z "$units" ] || timeout 300 systemctl start $units
}

# Waits for up to two minutes while the health check of one of these containers is starting.
await_health() {
  limit=$(($(date +%s) + 120))
  while [ $# -gt 0 ] && [ "$(date +%s)" -lt "$limit" ] &&
    docker container inspect -f '{{if and .State.Running .State.Health}}{{.State.Health.Status}}{{end}}' "$@" | grep -q starting; do
    sleep 1
  done
}

# Starts the containers in the order of the record.
start_all() {
  started=' '
  while read -r _ name was _ shares healthy; do
    case $(docker container inspect -f '{{.State.Status}} {{.State.ExitCode}}' "$name"):$repeats in
      '':* | paused* | 'exited 0:no') continue ;;
      running* | restarting*)
        # It would stay in the namespace of a process that has ended.
        case $started in *" $shares "*) docker restart "$name" ;; *) [ "$mode" = restart ] || continue ;; esac
        ;;
      *)
        await_health $healthy
        docker start "$name" && started="$started$name "
        ;;
    esac
    [ "$was" != paused ] || docker pause "$name"
  done <ran >&2
}

states() {
  docker container inspect -f '{{.Name}} {{.State.Status}} {{.State.ExitCode}} {{.State.StartedAt}}' $(recorded 1)
}

# fallen SECONDS: prints the containers that do not run. An application must stay up for so long.
fallen() {
  before=$(states)
  after=$before
  if [ -n "$(recorded '$4 == "app"')" ]; then
    sleep "$1"
    after=$(states)
  fi
  while read -r _ name was kind _; do
    state=$(log "$after" | grep -F "/$name ")
    case "$was $kind ${state#* }" in
      restarting*) ;;
      *' app running'* | *' app paused'*) case $before in *"$state"*) ;; *) log "$name" ;; esac ;;
      *' app '*) log "$name" ;;
      *' running'* | *' paused'* | *' restarting'*) ;;
      *) log "$name" ;;
    esac
  done <ran
}

# An application that fails may have needed another one without declaring that, so it is tried again.
start_and_watch() {
  for seconds in 5 5 15; do
    start_all
    repeats=no
    down=$(fallen "$seconds")
    [ -n "$down" ] || return 0
  done
  report "$failure_stopped" $down
  exit 3
}

mode=$1
shift
case $mode in
  check) check_containers ;;
  write) change_files "$@" ;;
  restart) restart "$@" ;;
esac
if [ -s ran ]; then start_and_watch; fi
rm -rf "$home"
exit "$failed"
