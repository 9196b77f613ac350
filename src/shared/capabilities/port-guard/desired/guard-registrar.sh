# Follows the registrar's list of labeled ports, and the programs of the host that take one of them.
## The process that holds the second copy of the rules does this, because no other can change that copy. It reads one pipe, which has the
## registrar's lines and an empty line for each round. So it reacts at once, and starts no process while it is idle.
##
##   registrar ──▶ $registrar_pipe ──▶ cat ──▶ descriptor 3 ──▶ next_round
##   keep_rules ──▶ an empty line ─────────────────┘
: "${labeled:?}" "${kept_ports?}" "${registrar_pipe:?}" "${state_file:?}"

## The sockets are read about once a minute. While a program could take a port that has just become free, they are read in every round, for
## about ten minutes. A program's socket may look like that of the proxy before it, so the owners are also read every ten minutes.
SOCKET_ROUNDS=15 VACANT_ROUNDS=150 OWNER_ROUNDS=150
round=0 vacancies=''

open_pipes() {
  has_labeled_ports || return 0
  rm -f "$state_file.pipe"
  mkfifo -m 600 "$state_file.pipe" || fail "Cannot create $state_file.pipe."
  exec 3<>"$state_file.pipe"
  rm -f "$state_file.pipe"
  ## This tells a plan which script is running. An interrupted apply may have set the rules, and left the earlier service.
  cksum <"$0" >"$state_file.script"
  relay_pid=
  ## The guard precedes the registrar. It creates the folder only now, so that it does not bring back one that a plan removes.
  [ -n "$kept_ports" ] || (umask 077 && mkdir -p "${registrar_pipe%/*}")
  keep_relay
}

## A new pipe makes the registrar repeat its list. On a full disk, the old pipe may have to do.
## The registrar can write to the folder, so no link there may be followed. mv would follow one to a directory, and BusyBox's has no option
## against that. mkfifo -m may set the mode by name afterwards.
keep_relay() {
  [ -z "$kept_ports" ] && [ -d "${registrar_pipe%/*}" ] || return 0
  # shellcheck disable=SC3013
  if [ -n "$relay_pid" ] && [ "$registrar_pipe" -ef /dev/fd/4 ] && kill -0 "$relay_pid" 2>/dev/null; then return 0; fi
  [ -z "$relay_pid" ] || kill "$relay_pid" 2>/dev/null
  relay_pid=
  rm -f "$registrar_pipe.new"
  (umask 077 && mkfifo "$registrar_pipe.new") && ln -fnT "$registrar_pipe.new" "$registrar_pipe"
  rm -f "$registrar_pipe.new"
  [ -p "$registrar_pipe" ] && ! [ -L "$registrar_pipe" ] || return 0
  exec 4<>"$registrar_pipe"
  cat <&4 >&3 &
  relay_pid=$!
}

## announce_round PROCESS: wakes the process that follows the registrar. If that has ended, systemd starts the service again.
announce_round() {
  has_labeled_ports || return 0
  kill -0 "$1" 2>/dev/null || fail 'The process that follows the registrar has ended.'
  keep_relay
  echo >&3
}

is_vacant() { case ${sockets?} in *":${1%/*} "*) return 1 ;; esac; }

has_vacant_port() {
  for port in $wanted; do
    if is_vacant "$port"; then return 0; fi
  done
  return 1
}

docker_runs() { systemctl -q is-active docker.service snap.docker.dockerd.service; }

## Without a registrar, a port is released once nothing has listened on it for about ten minutes. $vacancies has words such as 5432/tcp=7,
## with the round in which that began. The count starts again with the service, and if Docker is down, whose containers may return.
release_vacant_ports() {
  earlier=$vacancies vacancies='' staying=''
  for port in $wanted; do
    if is_vacant "$port"; then
      since=$round
      for vacancy in $earlier; do [ "${vacancy%=*}" != "$port" ] || since=${vacancy#*=}; done
      if [ $((round - since)) -ge $VACANT_ROUNDS ]; then
        if docker_runs; then continue; fi
        since=$round
      fi
      vacancies="$vacancies $port=$since"
    fi
    staying=$staying${staying:+ }$port
  done
  wanted=$staying
}

## Finding the owners of sockets reads all processes, so that is done only if the sockets have changed, or it is due.
read_sockets() {
  last_sockets=$sockets sockets='' unread_rounds=0
  if [ -n "$wanted" ] && ! sockets=$(wanted_sockets -lntu 2>/dev/null); then
    taken=$wanted vacancies=''
    return
  fi
  [ -z "$kept_ports" ] || release_vacant_ports
  if [ "$sockets" = "$last_sockets" ]; then
    [ "$owners_due" -gt 0 ] || { find_taken && owners_due=$OWNER_ROUNDS; }
    return 0
  fi
  find_taken
  if has_vacant_port; then eager_rounds=$VACANT_ROUNDS; elif [ "$eager_rounds" -gt 2 ]; then eager_rounds=0; fi
}

replace_state() { save_state && write_labeled_rules >&2 && store_ports; }

## Docker opens a port some 25 ms after it has created the container. The second copy comes first, because its process is already running.
change_rules() {
  printf 'flush chain inet %s %s; ' "${labeled}_held" input "${labeled}_held" forward
  port_nft_rules "add rule inet ${labeled}_held %s; "
  echo
  with_state replace_state
}

## A process that held the copy may have ended in the middle of a change, so the first round sets the rules in any case.
begin_following() {
  has_labeled_ports || return 0
  recall_state
  sockets=unread applied='' unread_rounds=0 eager_rounds=2 owners_due=$OWNER_ROUNDS
}

## next_round SECONDS: waits for the next round or the registrar's next line. Prints the commands that update the second copy.
next_round() {
  if ! has_labeled_ports; then
    sleep "$1"
    return
  fi
  read -r message <&3 || return 1
  if [ -z "$message" ]; then
    round=$((round + 1)) unread_rounds=$((unread_rounds + 1)) owners_due=$((owners_due - 1))
    [ "$eager_rounds" -gt 0 ] || [ $unread_rounds -ge $SOCKET_ROUNDS ] || return 0
    [ "$eager_rounds" = 0 ] || eager_rounds=$((eager_rounds - 1))
  elif parse_ports "$message"; then
    wanted=${parsed?}
    ## The registrar also writes when a container stops, whose proxy may outlive it for a moment.
    [ "$eager_rounds" -gt 2 ] || eager_rounds=2
    owners_due=2
  else
    warn 'The registrar has sent something other than ports.'
    return 0
  fi
  read_sockets
  [ "$applied" = "$wanted, $taken" ] || { change_rules && applied="$wanted, $taken"; }
  return 0
}

## Waits for about a minute, in which no second copy is held.
follow_without_copy() {
  if ! has_labeled_ports; then
    sleep 60
    return
  fi
  for _ in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15; do next_round 0; done >/dev/null
}
