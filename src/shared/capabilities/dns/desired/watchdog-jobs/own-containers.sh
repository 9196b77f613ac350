#!/usr/bin/env bash
# Notices when the agent, the registrar or the resolver ends or starts, and calls lower_oom_score or start_failed. Asking Docker costs more
# than a minute of all other work, so it does that only after a sign of a change.

: "${agent_label:?}" "${registrar_label:?}" "${label:?}" "${now:?}"

# What the last look found: the processes and kinds of those that run, the IDs of the others, and Docker's folder for all containers.
own_processes='' running_kinds='' stopped_ids='' containers_folder=''
next_glance=0 next_look=0 seen_records=''

# describe KIND LABEL: prints a line for each container.
describe() {
  ids=$(containers_with "$2") || return
  local state='{{.State.Status}} {{.State.Pid}} {{if .State.Error}}failed{{else}}fine{{end}}'
  # shellcheck disable=SC2086 # A list of IDs.
  [ -z "$ids" ] || docker inspect --format "$1 {{.Id}} $state {{.HostnamePath}}" $ids
}

describe_own() { describe agent "$agent_label" && describe registrar "$registrar_label" && describe resolver "$label"; }

has_process_ended() {
  for process in $own_processes; do
    [ -e "/proc/$process" ] || return 0
  done
  return 1
}

# While one of the three does not run, sets $records to a text that changes when Docker creates any container, or changes a stopped one
# of ours.
read_records() {
  records=''
  [[ $running_kinds != *agent*registrar*resolver* && -n $containers_folder ]] || return 0
  local all=("$containers_folder"/*) id record
  records=${all[*]}
  for id in $stopped_ids; do
    record=''
    IFS= read -r -d '' record 2>/dev/null <"$containers_folder/$id/config.v2.json"
    records+=$record
  done
}

# Fails if it must be repeated even without a sign, which Docker cannot write to a full disk.
look_at_own() {
  local described kind id status process outcome hostname_file is_settled=1
  described=$(if_allowed describe_own) && [ -n "$described" ] || return
  own_processes='' running_kinds='' stopped_ids=''
  while read -r -u 5 kind id status process outcome hostname_file; do
    [ -z "$hostname_file" ] || containers_folder=${hostname_file%/*/*}
    if [ "$process" != 0 ]; then
      own_processes+=" $process" running_kinds+=" $kind"
      lower_oom_score "$id" "$process"
      continue
    fi
    stopped_ids+=" $id"
    if [ "$status" = restarting ]; then
      is_settled=''
    elif [ "$outcome" = failed ] && [ "$kind" != resolver ]; then
      if_allowed start_failed "$kind" "$id" || is_settled=''
    fi
  done 5< <(printf '%s\n' "$described")
  [ -n "$is_settled" ]
}

# Checks for a sign every 10 seconds, which starts no process. $next_look is empty while only a sign leads to another look.
follow_own_containers() {
  ((now >= next_glance)) || return 0
  next_glance=$((now + 10))
  read_records
  if has_process_ended || [ "$records" != "$seen_records" ] || { [ -n "$next_look" ] && ((now >= next_look)); }; then
    seen_records=$records next_look=''
    look_at_own || next_look=$((now + 30))
  fi
}
