#!/usr/bin/env bash
# Replaces this host's containers of a service without losing a request. The registrar decides; this program runs the command.

# The command inherits the caller's environment, so every variable here has a prefix that no caller exports.
: "${raftyard_container:?}" "${raftyard_relay[@]:?}"

usage() {
  cat <<TEXT
Usage: $0 [OPTIONS] SERVICE[,SERVICE...] COMMAND [ARGUMENT...]

Takes this host's instances of the services out of DNS, waits, runs the command, and returns
when the services pass their health checks here again. Hosts that start together take turns.

  --wait SECONDS     time for cached DNS answers and running requests (default 10)
  --timeout SECONDS  time for the new instances to pass, or for a command ahead (default 120)
  --start-first      the command adds containers; the old ones serve until those pass, and are then
                     removed. It needs no other host, but runs two copies at once: not for a database
  --last             also run the command if no other host has a healthy instance, or the name seems wrong
  --help             show this text

On several hosts: $0 web docker compose up -d --no-deps web
On one host:      $0 --start-first web docker compose up -d --no-deps --no-recreate --scale web=2 web

The exit code is 0 if the services pass, 2 for invalid arguments, and otherwise 1.
TEXT
}

warn() { printf 'redeploy: %s\n' "$*" >&2; }

tell() { echo "$*" >&"$raftyard_to"; }

# Renews the lease every second. Its input ends when this program does, also after SIGKILL.
renew() {
  trap '' HUP TERM
  while read -r -t 1 || (($? > 128)); do tell renew || return; done
}

# Docker's own message says whether the container is missing or stopped, or the user may not use Docker.
relay() {
  trap '' HUP
  trap : TERM
  docker exec -i "$raftyard_container" "${raftyard_relay[@]}" "${raftyard_request[@]}"
  echo lost
  while read -r; do :; done
}

# Reads the reports of copy_to_terminal, and empties that function's input while one write has been blocked for five seconds.
discard_while_blocked() {
  while read -r raftyard_report; do
    [ "$raftyard_report" = writing ] || continue
    read -r -t 5 && continue
    cat <&"$raftyard_input" >/dev/null &
    read -r
    kill -KILL %%
  done
}

# A write to a lost terminal can block instead of failing, as it does under sudo-rs. So another process watches each write.
## One read of dd returns what is there, also an unfinished line. The dot keeps the final line breaks. A terminal that has hung up
## no longer counts as one, which ends the loop.
copy_to_terminal() {
  local LC_ALL=C
  exec {raftyard_input}<&0
  exec {raftyard_reports}> >(discard_while_blocked)
  while [ -t 1 ] && raftyard_part=$(dd bs=16384 count=1 && echo .) && [ "$raftyard_part" != . ]; do
    echo writing >&"$raftyard_reports"
    printf %s "${raftyard_part%.}"
    echo written >&"$raftyard_reports"
  done
}

# Copies its input, and discards the rest once nobody reads the copy. Only the end of the input stops it, so that a command can still
# print while it handles a signal. It holds nothing else open, because a background child of the command can keep it alive.
## Unlike `tee -p`, this also works with BusyBox and with coreutils before 8.24.
pass_on() {
  trap '' INT QUIT TERM
  exec 2>/dev/null {raftyard_from}<&- {raftyard_to}>&- {raftyard_alive}>&-
  if [ -t 1 ]; then copy_to_terminal; else cat; fi
  cat >/dev/null
}

is_open() { [ -e "/dev/fd/$1" ]; }

# Sends all further output through pass_on. Ignoring SIGPIPE would not do: a Go program such as docker still dies of it. Streams with one
# destination share a reader, which keeps their order.
protect_output() {
  local raftyard_shared=''
  [ ! /dev/fd/1 -ef /dev/fd/2 ] || raftyard_shared=yes
  if is_open 1; then exec > >(pass_on) && raftyard_readers[1]=$!; fi
  is_open 2 || return 0
  if [ -n "$raftyard_shared" ]; then exec 2>&1; else exec 2> >(exec >&2 && pass_on) && raftyard_readers[2]=$!; fi
}

# Waits until a reader has passed on what is in its pipe. `read -t 0` consumes nothing, and fails only if the pipe is empty and still has
# a writer, which is a background child. The limit is for a child that never stops printing; the reader goes on after it.
await_reader() {
  local raftyard_pid=$1 raftyard_pipe=$2 raftyard_round
  for ((raftyard_round = 0; raftyard_round < 100; raftyard_round++)); do
    sleep 0.1
    kill -0 "$raftyard_pid" && read -r -t 0 -u "$raftyard_pipe" || return
  done
}

# Exits when the output is complete, because the caller may print next, or end every process that is left.
finish() {
  local raftyard_stream raftyard_end raftyard_ends=()
  for raftyard_stream in "${!raftyard_readers[@]}"; do
    ## Linux lets the writer of a pipe open it for reading.
    [ -r "/dev/fd/$raftyard_stream" ] || continue
    exec {raftyard_end}<"/dev/fd/$raftyard_stream" && raftyard_ends[raftyard_stream]=$raftyard_end
  done
  exec >/dev/null 2>&1
  for raftyard_stream in "${!raftyard_readers[@]}"; do
    await_reader "${raftyard_readers[raftyard_stream]}" "${raftyard_ends[raftyard_stream]}"
  done
  exit "$1"
}

# A failed write means that the caller has gone, for whom no release should begin.
stop_unless_begun() { [ -n "$raftyard_ran" ] || exit 1; }

# Reads the command's process ID, and then passes on the signals that this program's whole process group gets, such as that of Ctrl-C.
pass_signals() {
  trap 'kill -INT -- "-$raftyard_group"' INT
  trap 'kill -QUIT -- "-$raftyard_group"' QUIT
  trap 'kill -TERM -- "-$raftyard_group"' TERM
  read -r raftyard_group || return
  ## Some versions of bash run a trap only when `read` has returned.
  while read -r -t 0.2 || (($? > 128)); do :; done
}

# Becomes the command, in a session of its own. Ignoring SIGHUP is not enough, because docker and Node.js listen for it again.
## The inner bash runs a script without "#!", which setsid would refuse or give to sh.
become_command() {
  # shellcheck disable=SC2016
  ! type -P setsid >/dev/null || set -- setsid "$BASH" -c 'exec -- "$@"' redeploy "$@"
  exec -- "$@" {raftyard_from}<&- {raftyard_to}>&- {raftyard_alive}>&-
}

# A release that has begun must finish, or the old container may stay stopped. So the command and the turn outlast the caller's terminal
# or SSH client. The turn must last as long as the command, so SIGTERM does not end this program meanwhile. Unlike an ignored signal, a
# trapped one is not inherited by the command. A registrar that wants the command's process ID says so after "run".
run_command() {
  ## The readers inherit this, so no signal can end them before they have set their own traps.
  trap '' HUP TERM
  protect_output
  trap : TERM PIPE
  exec {raftyard_signals}> >(pass_signals 2>/dev/null)
  ## In the background, the command would ignore SIGINT, and a shell script could not undo that.
  (
    echo "$BASHPID" >&"$raftyard_signals"
    [ -z "$raftyard_text" ] || tell started "$BASHPID"
    exec {raftyard_signals}>&-
    become_command "$@"
  )
  local raftyard_code=$?
  exec {raftyard_signals}>&-
  trap - TERM
  tell ended "$raftyard_code"
}

# Stops and removes containers, but never their volumes. It outlasts this program, because Compose would start a stopped one again.
remove_containers() {
  local raftyard_ids
  read -r -a raftyard_ids <<<"$1"
  # shellcheck disable=SC2016
  (become_command "$BASH" -c 'docker stop -- "$@" && docker rm -- "$@"' redeploy "${raftyard_ids[@]}") </dev/null >/dev/null
}

raftyard_request=() raftyard_services='' raftyard_ran='' raftyard_readers=()
while (($#)); do
  case $1 in
    -h | --help) usage && exit ;;
    --) if [ -n "$raftyard_services" ]; then shift && break; fi ;;
    --wait | --timeout) raftyard_request+=("$1=${2-}") && shift ;;
    -*) raftyard_request+=("$1") ;;
    *)
      [ -z "$raftyard_services" ] || break
      raftyard_services=yes raftyard_request+=("$1")
      ;;
  esac
  shift
done
(($#)) || { warn 'Name the services, and then the command.' && usage >&2 && exit 2; }
type -P -- "$1" >/dev/null || { warn "$1 is not a program. Name the services first, and then the command." && exit 2; }

# Ctrl-Z would stop the lease and the readers, but not the command.
trap '' TSTP
## With job control, which an exported SHELLOPTS turns on, setsid would fork and return at once.
set +m

coproc raftyard_pipes { relay; }
exec {raftyard_from}<&"${raftyard_pipes[0]}"- {raftyard_to}>&"${raftyard_pipes[1]}"-
exec {raftyard_alive}> >(renew 2>/dev/null)

while read -r -u "$raftyard_from" raftyard_word raftyard_text; do
  case $raftyard_word in
    say) printf 'redeploy: %s\n' "$raftyard_text" || stop_unless_begun ;;
    warn) warn "$raftyard_text" || stop_unless_begun ;;
    ready) tell ready $$ "${HOSTNAME-}" ;;
    run)
      raftyard_ran=yes
      run_command "$@"
      ;;
    log) docker logs --tail 20 -- "$raftyard_text" </dev/null >&2 ;;
    remove) remove_containers "$raftyard_text" ;;
    exit) finish "$raftyard_text" ;;
    lost) break ;;
    *) warn "$raftyard_word $raftyard_text" ;;
  esac
done

if [ -n "$raftyard_ran" ]; then
  warn 'The command has run, but the connection to the registrar ended meanwhile, so the result is unknown. "raftyard status FILE" shows it.'
else
  warn "The registrar ($raftyard_container) cannot be reached, so the command was not run."
  warn 'Check that you may use Docker. If the registrar is stopped, "raftyard apply FILE" starts it; until then, the command can only run by itself.'
fi
finish 1
