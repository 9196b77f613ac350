#!/usr/bin/env bash
# Makes the resolver load its Corefile once, because an earlier watchdog may have been killed between its change and its signal.

: "${now:?}"

has_reloaded='' next_reload=0

signal_resolver() {
  processes=$(resolver_processes) || return
  # shellcheck disable=SC2086 # A list of numbers.
  kill -USR1 $processes
}

reload_once() {
  [ -z "$has_reloaded" ] && ((now >= next_reload)) || return 0
  next_reload=$((now + 20))
  if if_allowed signal_resolver; then has_reloaded=1; fi
}
