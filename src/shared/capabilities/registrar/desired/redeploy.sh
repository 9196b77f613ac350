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
  --last             also run the command if no other host has a healthy instance
  --help             show this text

Example: $0 web docker compose up -d --no-deps web

The exit code is 0 if the services pass, 2 for invalid arguments, and otherwise 1.
TEXT
}

warn() { printf 'redeploy: %s\n' "$*" >&2; }

tell() { echo "$*" >&"$raftyard_to"; }

# Renews the lease every second. Its input ends when this program does, also after SIGKILL.
renew() {
  trap '' TERM
  while read -r -t 1 || (($? > 128)); do tell renew || return; done
}

# Docker's own message says whether the container is missing or stopped, or the user may not use Docker.
relay() {
  trap : TERM
  docker exec -i "$raftyard_container" "${raftyard_relay[@]}" "${raftyard_request[@]}"
  echo lost
  while read -r; do :; done
}

# The turn must last as long as the command, so SIGTERM does not end this program meanwhile. Unlike an ignored signal, a trapped one
# is not inherited by the command. The turn also outlasts the reader of its output, such as a canceled job's SSH client.
# A registrar that wants the command's process ID says so after "run".
run_command() {
  trap : TERM PIPE
  (
    [ -z "$raftyard_text" ] || tell started "$BASHPID"
    exec -- "$@" {raftyard_from}<&- {raftyard_to}>&- {raftyard_alive}>&-
  )
  local raftyard_code=$?
  trap - TERM
  tell ended "$raftyard_code"
}

raftyard_request=() raftyard_services='' raftyard_ran=''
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

coproc raftyard_pipes { relay; }
exec {raftyard_from}<&"${raftyard_pipes[0]}" {raftyard_to}>&"${raftyard_pipes[1]}"
exec {raftyard_alive}> >(renew 2>/dev/null)

while read -r -u "$raftyard_from" raftyard_word raftyard_text; do
  case $raftyard_word in
    say) printf 'redeploy: %s\n' "$raftyard_text" ;;
    warn) warn "$raftyard_text" ;;
    ready) tell ready $$ "${HOSTNAME-}" ;;
    run)
      raftyard_ran=yes
      run_command "$@"
      ;;
    exit) exit "$raftyard_text" ;;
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
exit 1
