#!/usr/bin/env bash
# Makes the resolver follow the host's DNS servers. On a full disk, the new Corefile has to wait.
## It keeps the last servers if the host names no usable one, because the list can be empty while a network reconnects.

: "${corefile:?}" "${own_name:?}" "${source_comment:?}" "${uplink_file:?}" "${resolved_file:?}" "${now:?}"

next_reading=0 compared=''

# Succeeds if the resolver should get other upstream servers, and sets $text to its new Corefile.
is_outdated() {
  IFS= read -r -d '' text <"$corefile"
  [[ $text != *"${source_comment}fixed"* ]] || return
  local own="([0-9.]+) $own_name"
  local follows="($source_comment(host|stub)[[:space:]]+forward [.] )([^{]+) [{]"
  [[ $text =~ $own ]] && bridge=${BASH_REMATCH[1]} && [[ $text =~ $follows ]] || return
  servers=$(host_servers "${BASH_REMATCH[2]}" "$bridge" "$resolved_file")
  [ -n "$servers" ] && [ "$servers" != "${BASH_REMATCH[3]}" ] || return
  text=${text%%"${BASH_REMATCH[0]}"*}"${BASH_REMATCH[1]}$servers {"${text#*"${BASH_REMATCH[0]}"}
}

pass_on_servers() {
  is_outdated || return 0
  processes=$(resolver_processes) || return
  log "The host's DNS servers are now $servers."
  # shellcheck disable=SC2086 # A list of numbers.
  reload "$corefile" "$text" $processes >/dev/null
}

# Reads the host's lists every 4 seconds. It compares the servers when one of them changes, and every 20 seconds.
follow_host_servers() {
  ((now >= next_reading)) || return 0
  next_reading=$((now + 4))
  local listed='' uplinks=''
  {
    IFS= read -r -d '' listed </etc/resolv.conf
    IFS= read -r -d '' uplinks <"$uplink_file"
  } 2>/dev/null
  local inputs=$((now / 20))$listed$uplinks
  [ "$inputs" != "$compared" ] || return 0
  compared=$inputs
  if [ -s "$corefile" ] && is_outdated; then if_allowed pass_on_servers; fi
}
