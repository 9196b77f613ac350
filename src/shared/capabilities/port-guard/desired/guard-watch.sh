# Watches the rules, and sets them again when they have changed.
## Building the rules to compare them starts dozens of processes. So a round first asks whether the kernel has reported any change, and
## then whether the listed rules differ from the last good listing. An idle round starts only sleep.
: "${watch_seconds:?}" "${events_file:?}"

## Every so many rounds, the rules are listed although nothing was reported.
QUIET_ROUNDS=15

## Sets $tables and $programs to where the rules are. Fails if some are missing.
locate_rules() {
  tables='' programs=''
  for each in api private labeled; do
    use $each || continue
    found=$(filter_of $each) || return 1
    if [ "$found" = nft ]; then tables="$tables ${family?}/${table?}"; else programs=$(each_program echo); fi
  done
}

## Sets $listing. Some versions of nft cannot list two tables in one call.
list_rules() {
  listing=
  for each in $tables; do listing=$listing$(exec nft -nn list table "${each%/*}" "${each#*/}" 2>/dev/null); done
  for program in $programs; do listing=$listing$(exec "$program" -w -t mangle -S 2>/dev/null); done
}

## Prints a line for every change of nftables, where iptables keeps its rules too, unless it is the legacy one.
## xtables-monitor is preferred, because nft keeps a copy of every set in memory.
report_changes() {
  if command -v xtables-monitor >/dev/null && command -v stdbuf >/dev/null; then exec stdbuf -oL xtables-monitor --event; fi
  exec nft monitor
}

## Succeeds if report_changes would report every change of the rules.
can_monitor() {
  [ -z "$programs" ] || case $(iptables -V) in *nf_tables*) ;; *) return 1 ;; esac
  { command -v xtables-monitor && command -v stdbuf; } >/dev/null || command -v nft >/dev/null
}

## Succeeds if the kernel has reported no change since the last round.
is_quiet() {
  [ -n "$is_monitored" ] || return 1
  if [ -z "$monitor" ] || ! kill -0 "$monitor" 2>/dev/null; then
    ## SELinux lets the monitor write to an inherited pipe, but not to this file. cat ends with the monitor.
    report_changes 2>/dev/null | cat >>"$events_file" 2>/dev/null &
    ## The next round lists the rules too, because a change may precede the monitor's start.
    monitor=$! quiet=$QUIET_ROUNDS
    return 1
  fi
  quiet=$((quiet + 1))
  [ ! -s "$events_file" ] && [ $quiet -lt $QUIET_ROUNDS ] && return 0
  quiet=0
  return 1
}

## A listing counts as good only if it is the same before and after a complete check.
check_rules() {
  good=
  if ! locate_rules; then
    log 'Setting the rules again.'
    guard_set
    return
  fi
  list_rules
  before=$listing
  guard_is_set && list_rules && [ "$listing" = "$before" ] && good=$listing
  if can_monitor; then is_monitored=yes; else is_monitored=; fi
}

## keep_rules PROCESS...: these keep the second copy and the labeled ports.
keep_rules() {
  good='' monitor='' is_monitored=''
  while sleep "$watch_seconds"; do
    announce_round "$@"
    has_routes || add_routes
    if bridges_changed; then good=; fi
    if [ -n "$good" ] && is_quiet; then continue; fi
    ## What is reported from here on is left for the next round.
    true >"$events_file"
    if [ -n "$good" ] && list_rules && [ "$listing" = "$good" ]; then continue; fi
    check_rules
  done
}

## Tries again every minute where no table can be held. Starting Python is slow, and it has the library only beside firewalld.
keep_second_copy() {
  can_hold && hold "$watch_seconds"
  while :; do
    if { command -v nft || command -v firewall-cmd; } >/dev/null && can_hold && hold "$watch_seconds"; then continue; fi
    await_minute
  done
}
