# Watches the rules, and sets them again when they have changed.
## Building the rules to compare them starts dozens of processes. So a round first asks whether the kernel has reported any change, and
## then whether the listed rules differ from the last good listing. An idle round starts only sleep.
: "${watch_seconds:?}" "${guard:?}" "${private:?}" "${labeled:?}" "${guards_api?}" "${events_file:?}"

## Every so many rounds, the rules are listed although nothing was reported.
QUIET_ROUNDS=15

## Sets $tables and $programs to where the rules are. Fails if some are missing.
locate_rules() {
  tables='' programs=''
  if [ -n "$guards_api" ]; then
    if nft_is_set; then tables=ip/$guard; elif iptables_is_set; then programs=iptables; else return 1; fi
  fi
  if has_labeled_ports; then
    filter=$(labeled_filter) || return 1
    if [ "$filter" = nft ]; then tables="$tables inet/$labeled"; else programs=$(each_family echo); fi
  fi
  has_private_ports || return 0
  if private_nft_is_set; then
    tables="$tables inet/$private"
  else
    each_family private_iptables_is_set && programs=$(each_family echo)
  fi
}

## Sets $listing. Some versions of nft cannot list two tables in one call.
list_rules() {
  listing=
  for table in $tables; do listing=$listing$(exec nft -nn list table "${table%/*}" "${table#*/}" 2>/dev/null); done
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

## keep_rules PROCESS: the process keeps the second copy.
keep_rules() {
  good='' monitor='' is_monitored=''
  while sleep "$watch_seconds"; do
    announce_round "$1"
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
  begin_following
  while :; do
    if { command -v nft || command -v firewall-cmd; } >/dev/null && can_hold; then
      hold "$watch_seconds"
      has_held=$?
      begin_following
      [ $has_held != 0 ] || continue
    fi
    follow_without_copy
  done
}
