#!/usr/bin/env bash
# Starts an agent or a registrar that Docker failed to restart, as on a full disk. Docker itself tries only once.

: "${stops_file:?}"

# start_failed agent|registrar ID: fails if it must be called again.
start_failed() {
  local has_failed
  inspect_run "$2" || return
  [ -n "$has_failed" ] && is_meant_to_run "$2" || return 0
  # Whoever has stopped all containers may be copying their volumes.
  [ ! -s "$stops_file" ] || return
  start_safely "$1" "$2" 'which Docker failed to restart'
  # Only the next look shows whether it runs.
  return 1
}
