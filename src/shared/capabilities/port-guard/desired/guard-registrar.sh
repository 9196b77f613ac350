# Follows the registrar's list of labeled ports, and the programs of the host that take one of them.
## The relay overwrites one file with each list, and wakes two processes, which therefore see only the newest. One changes the second copy
## at once, also for words that come ahead of their list. The other does the slow work. Each gets an empty line for each round, and starts
## no process while it is idle.
##
##   registrar ──▶ $registrar_pipe ──▶ relay ──┬──▶ descriptor 3 ──▶ update_copy
##   keep_rules ──▶ an empty line ─────────────┴──▶ descriptor 5 ──▶ keep_ports
: "${kept_ports?}" "${registrar_pipe:?}" "${state_file:?}" "${ALL_PORTS:?}"

## The sockets are read about once a minute. While a program could take a port that has just become free, they are read in every round, for
## about ten minutes, and always beside a closed range. A program's socket may look like that of the proxy before it, so the owners are also
## read every ten minutes.
SOCKET_ROUNDS=15 VACANT_ROUNDS=150 OWNER_ROUNDS=150
round=0 vacancies=''

open_pipes() {
  has_labeled_ports || return 0
  rm -f "$state_file.3" "$state_file.5"
  mkfifo -m 600 "$state_file.3" "$state_file.5" || fail "Cannot create $state_file.3."
  exec 3<>"$state_file.3" 5<>"$state_file.5"
  rm -f "$state_file.3" "$state_file.5"
  recall_state
  (umask 077 && announce_taken && announce_list "$wanted")
  ## This tells a plan which script is running. An interrupted apply may have set the rules, and left the earlier service.
  cksum <"$0" >"$state_file.script"
  relay_pid=
  ## The guard precedes the registrar. It creates the folder only now, so that it does not bring back one that a plan removes.
  [ -n "$kept_ports" ] || (umask 077 && mkdir -p "${registrar_pipe%/*}")
  keep_relay
}

## The files are overwritten in place, which needs no new memory.
announce_list() { list=$1 && printf '%s\n' "$list" 1<>"$state_file.list" && echo news >&3 && echo news >&5; }

announce_taken() { printf '%s\n' "$taken" 1<>"$state_file.taken" && echo news >&3; }

## The file gets the words too, or news that precede their list would open the ports again.
announce_first() { list=$list${list:+ }$1 && printf '%s\n' "$list" 1<>"$state_file.list"; echo "first $1" >&3; }

## A long list takes longer than a container's start. So the registrar sends new ports first, and the list when no more of them come.
relay() {
  read -r list <"$state_file.list"
  while read -r message; do
    ## Most lists only say that a container has started or stopped, and parsing a long one would delay a new port.
    if [ "$message" = "ports $list end" ]; then announce_list "$list"; continue; fi
    parse_ports "${message#first }" || { warn 'The registrar has sent something other than ports.'; continue; }
    case $message in first*) announce_first "${parsed?}" ;; *) announce_list "$parsed" ;; esac
  done
}

## read_twice FILE: sets $first to its first line. Fails if it is being overwritten, in which case a list follows.
read_twice() { read -r first <"$1" && read -r line <"$1" && [ "$first" = "$line" ]; }

## Sets $wanted and $taken for the second copy.
load_newest() { has_labeled_ports && read_twice "$state_file.taken" && taken=$first && read_twice "$state_file.list" && wanted=$first; }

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
  relay <&4 &
  relay_pid=$!
}

## announce_round PROCESS PROCESS: wakes them. If one has ended, systemd starts the service again.
announce_round() {
  has_labeled_ports || return 0
  { kill -0 "$1" && kill -0 "$2"; } 2>/dev/null || fail 'A process that follows the registrar has ended.'
  keep_relay
  echo >&3
  echo >&5
}

## await_news SECONDS: waits for the next round, or until the second copy may be outdated.
await_news() { if has_labeled_ports; then read -r message <&3; else sleep "$1"; fi; }

## Waits for about a minute, in which no second copy is held. So new ports are left to the slow work.
await_minute() {
  has_labeled_ports || { sleep 60; return; }
  waited=0
  while [ $waited -lt 15 ] && read -r message <&3; do
    case $message in '') waited=$((waited + 1)) ;; first*) echo news >&5 ;; esac
  done
}

is_vacant() { case ${sockets?} in *" $1 "*) return 1 ;; esac; }

has_vacant_port() { for port in $wanted; do case $port in [0-9]*) if is_vacant "$port"; then return 0; fi ;; esac done && return 1; }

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
  [ "$wanted" = "$staying" ] || announce_list "$staying"
  wanted=$staying
}

## Finding the owners of sockets reads all processes, so that is done only if the sockets have changed, or it is due.
read_sockets() {
  last_sockets=$sockets sockets='' unread_rounds=0
  if [ -n "$wanted" ] && ! sockets=$(wanted_sockets -lntu 2>/dev/null); then
    taken=$ALL_PORTS sockets=unread vacancies=''
    return
  fi
  if is_stopped; then sockets="$sockets stopped"; fi
  [ -z "$kept_ports" ] || release_vacant_ports
  if [ "$sockets" = "$last_sockets" ]; then
    [ "$owners_due" -gt 0 ] || { find_taken && owners_due=$OWNER_ROUNDS; }
    return 0
  fi
  find_taken
  owners_due=2
  if has_vacant_port; then eager_rounds=$VACANT_ROUNDS; elif [ "$eager_rounds" -gt 2 ]; then eager_rounds=0; fi
}

apply_state() {
  [ "$applied" != "$wanted, $taken" ] || return 0
  [ "${applied#*, }" = "$taken" ] || announce_taken
  if with_state replace_state; then applied="$wanted, $taken"; else applied='failed, failed'; fi
}

## The registrar may end between new words and their list.
has_unread_words() { read -r line <"$state_file.list" && [ "$line" != "$wanted" ]; }

## A process before this one may have ended in the middle of a change, so the first news set the rules in any case.
keep_ports() {
  sockets=unread applied='' unread_rounds=0 eager_rounds=2 owners_due=$OWNER_ROUNDS
  while read -r message <&5; do
    if [ -z "$message" ] && ! has_unread_words; then
      round=$((round + 1)) unread_rounds=$((unread_rounds + 1)) owners_due=$((owners_due - 1))
      case $wanted in *any:*) ;; *) [ "$eager_rounds" -gt 0 ] || [ $unread_rounds -ge $SOCKET_ROUNDS ] || continue ;; esac
      [ "$eager_rounds" = 0 ] || eager_rounds=$((eager_rounds - 1))
    elif read_twice "$state_file.list"; then
      [ "$wanted" = "$first" ] || sockets=unread
      wanted=$first
      ## The registrar also writes when a container stops, whose proxy may outlive it for a moment.
      [ "$eager_rounds" -gt 2 ] || eager_rounds=2
      owners_due=2
      ## A host without a second copy has closed nothing so far.
      apply_state
    fi
    read_sockets
    apply_state
  done
}
