#!/bin/sh
# Starts the agent that has the current data if an adoption, or the way back from one, is interrupted.
#
# The stage in record.json says whose data is current: the old agent's ("original") or the volume's ("copied"). The file $watched names the
# run, and says whether the old agent is "valid", "invalid" or "damaged". While the run renews $lease, this program only waits.
## It never starts an old agent whose configuration failed validation. Once it has acted, the host refuses further scripts from the same run,
## which may only have been slow.
# shellcheck disable=SC2317 # Some functions are called by their names.

: "${home:?}" "${watched:?}" "${lease:?}" "${lease_seconds:?}"
# Our container, its volume, and the file with the options that create it again.
: "${cluster_label:?}" "${cluster:?}" "${container?}" "${volume_name:?}" "${saved_container:?}"
# The old agent: its data, and its form, which is container, unit or process.
: "${data:?}" "${form:?}" "${old_pid?}" "${old_id?}" "${old_name?}" "${retired_name?}" "${old_policy?}"

# step FUNCTION ARGUMENT...: runs one of the steps that Raftyard also runs. It gets a new shell, because `set -e` has no effect in a condition.
step() { sh "$0" step "$@"; }

# The record. Only the indentation tells its own keys from those of a service's metadata.

at_stage() { grep -q "^  \"stage\": \"$1\"" record.json; }

sole_log() { sed -n '/^  "sole": {/,/^  }/p' record.json; }

sole_log_has() { sole_log | grep -qF "$1"; }

has_lost_log() { sole_log_has '"damaged": '; }

# After a copy, a sole server's log is no longer the one in the volume.
set_stage() {
  if has_lost_log; then drop=; else drop='/^  "sole": {/,/^  }/d'; fi
  write_file record.json sed -e "s/^  \"stage\": .*/  \"stage\": \"$1\",/" -e "$drop" record.json
}

# Our container.

container_state() { docker inspect -f '{{.State.Status}} {{.State.StartedAt}}' "$1" | grep '^running'; }

own() { docker ps -aq --filter "label=$cluster_label=$cluster" --filter "name=^/?$container\$" "$@"; }

own_state() { container_state "$(own)"; }

remove_own() { id=$(own) && { [ -z "$id" ] || docker rm -fv "$id"; }; }

find_volume() { volume=$(docker volume inspect -f '{{.Mountpoint}}' "$volume_name"); }

volume_has_log() { ! sole_log_has '"file": ' || sole_log_has "\"file\": \"$(step identify_log "$volume")\""; }

# The docker program cannot create a container from the Engine API's options. The engine cancels a request whose sender has gone.
create_own() {
  {
    printf 'POST /containers/create?name=%s HTTP/1.0\r\nContent-Type: application/json\r\n' "$container"
    printf 'Content-Length: %s\r\n\r\n' "$(($(wc -c <"$saved_container")))"
    cat "$saved_container"
    for _ in $(seq 60); do [ -n "$(own)" ] || sleep 1; done
  } | docker system dial-stdio
}

# The old agent.

# Fails unless it runs. For a container, it prints something else after each restart.
old_state() {
  case $form in
    container) container_state "$old_id" ;;
    unit) step unit_runs ;;
    process) step process_runs ;;
  esac
}

start_old() {
  case $form in
    container)
      # Docker refuses to give a container the name that it has.
      docker rename "$old_id" "$old_name"
      docker update --restart "$old_policy" "$old_id"
      docker start "$old_id"
      ;;
    unit) step start_unit ;;
    process) step start_process ;;
  esac
}

stop_old() {
  case $form in
    container) docker update --restart no "$old_id" && docker stop -t 0 "$old_id" && { docker rename "$old_id" "$retired_name" || :; } ;;
    unit) step stop_unit KILL ;;
    process) step stop_process "$old_pid" KILL ;;
  esac
}

unit_step() { [ "$form" != unit ] || step "$1"; }

# The decisions.

# keeps_running STATE: succeeds if an agent runs for 20 seconds. On a busy host, one that cannot start takes many seconds to exit.
keeps_running() {
  first=$($1) || return
  for _ in 1 2 3 4; do
    sleep 5
    now=$($1) && [ "$now" = "$first" ] || return
  done
}

# stays STATE START: gives an agent three attempts to keep running. At boot, its address may be missing at first.
stays() {
  for _ in 1 2 3; do
    $2
    keeps_running "$1" && return 0
    sleep 2
  done
  return 1
}

run_own() {
  log 'Starting the container.'
  [ -n "$(own)" ] || create_own
  docker update --restart always "$(own)"
  docker start "$(own)" && unit_step activate_stand_in
}

# One that was never started may not have been checked, and one that is stopped was on its way out.
keep_own() { [ -n "$(own --filter status=running --filter status=restarting)" ] && stays own_state : && run_own; }

# Makes the volume current. The data of a damaged old agent must not replace the volume's.
leave_old() {
  find_volume && stop_old && step unblock_bolt "$data" &&
    { [ "$old" = damaged ] || step copy_data "$data" "$volume" ''; } &&
    unit_step retire_unit && set_stage copied
}

run_old() {
  log 'Starting the old agent.'
  step block_bolt "$data" || return
  if stays old_state start_old; then
    unit_step release_unit
  elif [ -s "$saved_container" ] && ! has_lost_log; then
    leave_old && run_own
  else
    # There is no other agent, so this one is left to its own restart policy.
    unit_step release_unit
    start_old
    unit_step release_unit
  fi
}

# The container has lost the log of a sole server. Its data is kept apart, and the old agent starts on its own.
abandon_volume() {
  kept=$data/$(sole_log | grep -o 'raftyard-damaged-[0-9TZ]*' | tail -n 1)
  [ "$old" = valid ] && remove_own && step keep_copy "$volume" "$kept" && set_stage original
}

return_data() { [ "$old" = valid ] && volume_has_log && remove_own && step copy_data "$volume" "$data" '' && set_stage original; }

take_over() {
  if at_stage original; then
    case $old in
      valid) run_old ;;
      damaged) leave_old && run_own ;;
    esac
  elif at_stage copied && find_volume; then
    if has_lost_log; then
      abandon_volume && run_old
    elif ! keep_own; then
      if return_data; then run_old; else run_own; fi
    fi
  fi
}

run_is_alive() { renewed=$(stat -c %Y "$lease" 2>/dev/null) && [ $(($(date +%s) - renewed)) -le "$lease_seconds" ]; }

awaits_docker() { { [ "$form" = container ] || at_stage copied; } && command -v docker >/dev/null && ! docker version >/dev/null 2>&1; }

# Returns with the lock once the run is gone. Exits if the run has ended the watch.
await_silence() {
  while :; do
    while [ -e "$watched" ] && run_is_alive; do sleep 0.5; done
    while [ -e "$watched" ] && awaits_docker; do sleep 1; done
    flock 9 || exit 1
    [ -e "$watched" ] || exit 0
    run_is_alive || return 0
    flock -u 9
  done
}

if [ "${1:-}" = step ]; then
  shift
  set -eu
  "$@"
  exit
fi

cd "$home" && exec 9<. || exit 1
await_silence
read -r _ old <"$watched"
# From now on, the host refuses the run's scripts.
write_file "$watched" echo "none $old" || exit 1
take_over
dismiss
