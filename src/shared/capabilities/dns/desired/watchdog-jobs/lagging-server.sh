#!/usr/bin/env bash
# Takes this host's Consul server out of the resolver's list while it stays behind the leader. A server with a full disk stores nothing
# more, but keeps answering from its old copy. Asking it last would not do, because the resolver asks the next server after an NXDOMAIN.
#
#    0 s  The leader has the index 140, and this server 93. 140 becomes its goal.
#   20 s  It has not reached the goal, so it is taken out. On a busy cluster, it would have, and would only have got a new goal.
#   later It has reached the index that the leader had at the comparison before, so it is put back.
#
# A server that is cut off from the leader cannot learn the leader's index, so it is taken out after 30 seconds without contact.

# The server's HTTP API, which is empty on a client, and its DNS interface with a query that every working server answers.
: "${api_address?}" "${api_port?}" "${local_agent:?}" "${consul_query:?}"
# How the list of agents begins in the Corefile, with this server and without it. Both have the same length.
: "${corefile:?}" "${with_local:?}" "${without_local:?}" "${now:?}"
# What exists while an operation runs, and how the names of its records begin.
: "${run_lock:?}" "${work_prefix:?}"

allowed_lag=20 allowed_silence=30
# A killed operation leaves its lock behind, which must not turn this job off until the next reboot.
longest_operation=1800
lock_holder='' lock_time=0
next_comparison=0 goal='' goal_time=0 reached='' was_unanswered=''

# read_index PATH: sets $reply to an answer, and $index to Raft's index of the last change behind it. It needs no token, and starts no process.
read_index() {
  reply=''
  printf 'GET %s HTTP/1.0\r\n\r\n' "$1" >&3 || return
  read -r -t 2 -N 4096 -u 3 reply
  [[ $reply == 'HTTP/1.'?' 200 '*'X-Consul-Index: '* ]] || return
  index=${reply#*X-Consul-Index: }
  index=${index%%$'\r'*}
  [[ $index == [1-9]* && $index != *[!0-9]* ]]
} 2>/dev/null 3<>"/dev/tcp/$api_address/$api_port"

# read_indexes leader|stale: sets $indexes to those of the services and of the checks, as the leader or this server has them. The filter
# matches no node, which keeps the answers empty.
read_indexes() {
  local query="$1&node-meta=raftyard-watchdog:none"
  read_index "/v1/catalog/services?$query" || return
  indexes=$index
  read_index "/v1/health/state/critical?$query" || return
  indexes+=" $index"
}

# has_reached INDEXES GOAL
has_reached() { ((${1% *} >= ${2% *} && ${1#* } >= ${2#* })); }

# ask_agent ADDRESS:PORT COMMAND...: sends a DNS query, and lets a command read the reply.
ask_agent() {
  local address=${1%:*}
  {
    # shellcheck disable=SC2059 # The format has the bytes of the query.
    printf "$consul_query" >&3 && "${@:2}" <&3
  } 3<>"/dev/udp/${address//[][]/}/${1##*:}"
} 2>/dev/null

# The fourth byte of a reply ends in its code, and 0 is success.
is_success() { [[ $(timeout 2 dd bs=4 count=1 | od -An -tx1) == ' '??' '??' '??' '?0 ]]; }

# Reads the Corefile in $text.
does_other_server_answer() {
  local others=${text//"$without_local"/"$with_local"} server
  others=${others#*"$with_local"}
  local -a list
  read -r -a list < <(echo "${others%%\{*}")
  for server in "${list[@]}"; do
    if ask_agent "$server" is_success; then return 0; fi
  done
  return 1
}

# Connections to a hung agent pile up until the next one blocks, and bash cannot limit that wait.
may_connect() { [ -z "$was_unanswered" ] || ask_agent "$local_agent" read -r -t 2 -n 1 _; }

# Sets $progress by the milliseconds since the server has heard from a leader: https://developer.hashicorp.com/consul/api-docs/features/consistency
judge_contact() {
  may_connect && read_indexes stale || return
  was_unanswered=''
  local contact='X-Consul-Last[Cc]ontact: ([1-9][0-9]{0,14})'
  [[ $reply =~ $contact ]] || return
  if ((BASH_REMATCH[1] >= allowed_silence * 1000)); then progress=cut-off; else progress=undecided; fi
}

# Sets $progress to current, behind, cut-off, undecided or unknown.
compare_with_leader() {
  local earlier_goal=$goal of_leader
  progress=unknown goal=''
  may_connect || return
  was_unanswered=1
  read_indexes leader || { judge_contact; return; }
  of_leader=$indexes
  [ "$of_leader" = "$reached" ] || read_indexes stale || return
  was_unanswered=''
  if has_reached "$indexes" "$of_leader"; then
    progress=current reached=$of_leader
  elif [ -z "$earlier_goal" ]; then
    progress=undecided goal=$of_leader goal_time=$now
  elif has_reached "$indexes" "$earlier_goal"; then
    progress=current
  elif ((now - goal_time < allowed_lag)); then
    progress=undecided goal=$earlier_goal
  else
    progress=behind goal=$of_leader goal_time=$now
  fi
}

# change_list FROM TO MESSAGE: overwrites the Corefile in place, which needs no free block or inode. Like `reload`, it ignores signals.
change_list() {
  processes=$(resolver_processes) || return
  IFS= read -r -d '' text <"$corefile"
  [[ $text == *"$1"* ]] || return
  trap '' HUP INT PIPE TERM
  printf %s "${text//"$1"/"$2"}" 1<>"$corefile" || return
  # shellcheck disable=SC2086 # A list of numbers.
  kill -USR1 $processes
  log "$3"
}

is_operation_running() {
  [ -e "$run_lock" ] || { lock_holder=''; return 1; }
  local holder=''
  read -r holder 2>/dev/null <"$run_lock/holder"
  [ "$lock_holder" = "held by $holder" ] || lock_holder="held by $holder" lock_time=$now
  ((now - lock_time < longest_operation))
}

# Until a recovery or a restore is finished, the servers' indexes are not comparable. A record that cannot be read may be one of theirs.
may_be_rewriting_data() {
  local path record operation='"operation":"([a-z-]+)"'
  for path in "$work_prefix"*.open; do
    [ -e "$path" ] || continue
    record=''
    read -r record 2>/dev/null <"$path"
    [[ $record =~ $operation ]] || return 0
    case ${BASH_REMATCH[1]} in recovery | restore) return 0 ;; esac
  done
  return 1
}

# Starts no process.
must_wait() { is_operation_running || may_be_rewriting_data; }

# take_out REASON ADVICE
take_out() {
  ! must_wait || return
  change_list "$with_local" "$without_local" "The Consul server on this host $1, so the resolver asks only the other servers. $2"
}

put_back() { change_list "$without_local" "$with_local" "The resolver asks the Consul server on this host again, because $1."; }

# Compares every 20 seconds, and every 4 while the server is behind, losing contact, or taken out.
follow_local_server() {
  [ -n "$api_address" ] && ((now >= next_comparison)) || return 0
  next_comparison=$((now + 20))
  IFS= read -r -d '' text 2>/dev/null <"$corefile"
  if [[ $text == *"$without_local"* ]]; then
    next_comparison=$((now + 4)) reached=''
    compare_with_leader
    if [ "$progress" = current ] && ! must_wait; then
      if_allowed put_back 'it has caught up'
    elif ! does_other_server_answer; then
      # Old answers are better than none, even during an operation.
      if_allowed put_back 'no other server answers'
    fi
  elif [[ $text == *"$with_local"[0-9[]* ]] && ! must_wait; then
    compare_with_leader
    case $progress in undecided | behind) next_comparison=$((now + 4)) ;; esac
    if [ "$progress" = behind ] && does_other_server_answer; then
      if_allowed take_out 'stays behind the leader' 'Check whether the disk is full.'
    elif [ "$progress" = cut-off ] && does_other_server_answer; then
      if_allowed take_out 'has no contact with a leader' 'Check that the servers reach each other on TCP port 8300.'
    fi
  else
    goal=''
  fi
}
