# Sets, checks and removes the rules of the labeled ports, and remembers these ports.
## $ports_file outlasts a reboot. $state_file is in memory, so it is current even if the disk is full. It is also the lock between the
## guard's processes. Without a registrar, $kept_ports stands for its list.
: "${labeled:?}" "${closes_labeled?}" "${kept_ports?}" "${ports_file:?}" "${state_file:?}" "${registrar_pipe?}"
: "${labeled_forward:?}" "${labeled_sources:?}"

has_labeled_ports() { [ -n "$closes_labeled" ]; }

is_port() {
  case $1 in */tcp | */udp) ;; *) return 1 ;; esac
  case ${1%/*} in '' | 0* | *[!0-9]* | ??????*) return 1 ;; esac
  [ "${1%/*}" -le 65535 ]
}

## parse_ports LINE: sets $parsed to the ports of a line such as "ports 5432/tcp 53/udp end". Fails if the line is cut off, or has anything
## else in it.
parse_ports() {
  case $1 in *[!a-z0-9/\ ]*) return 1 ;; 'ports '*' end') ;; *) return 1 ;; esac
  words=${1#ports } parsed=
  for word in ${words% end}; do
    is_port "$word" || return 1
    is_among "$word" "$parsed" || parsed=$parsed${parsed:+ }$word
  done
}

## Prints the listening sockets that have a wanted port, with these options of ss.
wanted_sockets() {
  filter=
  for port in $wanted; do filter="$filter${filter:+ or }sport = :${port%/*}"; done
  exec ss "$1" "$filter"
}

nat_rules() { "$1" -w -t nat -S 2>/dev/null; }

## Prints the ports that other machines could reach, and that no container publishes. A port of Swarm's ingress also gets "swarm:PORT".
## dockerd listens for itself, for the ingress, and for containers if it has no proxy. Only its rules tell which, so without them the port
## counts as a container's. The registrar cannot tell, because it may start after the container.
ports_of_programs() {
  owners=$(wanted_sockets -lntup) || return 1
  {
    case $owners in *'"dockerd"'*) each_family nat_rules ;; esac
    printf '%s\n' "$owners"
  } | awk '
    $1 == "-N" && $2 == "DOCKER" { has_rules = 1 }
    $1 == "-A" && / -j DNAT / {
      for (i = 3; i < NF; i++) option[$i] = $(i + 1)
      translates[$2, option["--dport"] "/" option["-p"]] = 1
    }
    $1 ~ /^(tcp|udp)$/ && $5 !~ /^\[?(::ffff:)?127\.|^\[?::1\]?:[0-9]+$/ && !/"docker-proxy"/ {
      of_dockerd = /"dockerd"/
      sub(/.*:/, "", $5)
      port = $5 "/" $1
      if (of_dockerd && (!has_rules || translates["DOCKER", port])) next
      printf "%s ", port
      if (of_dockerd && translates["DOCKER-INGRESS", port]) printf "swarm:%s ", port
    }'
}

## Sets $taken. If the sockets cannot be read, any port may be a program's.
## ss reads the processes before the sockets, so a proxy that starts meanwhile has no owner, like a socket of the kernel. It reads twice.
find_taken() {
  taken=
  [ -n "$wanted" ] || return 0
  before=$(ports_of_programs) || before=$wanted
  [ -n "$before" ] || return 0
  after=$(ports_of_programs) || after=$wanted
  for port in $wanted; do
    for word in "$port" "swarm:$port"; do
      if is_among "$word" "$before" && is_among "$word" "$after"; then taken=$taken${taken:+ }$word; fi
    done
  done
}

## Sets $record to the first line of both files. It names the kept ports too, so that it can say which of them are released.
make_record() { record="ports $wanted end${kept_ports:+ of $kept_ports}"; }

## parse_record LINE: sets $parsed. Fails if the line is not that of the kept ports.
parse_record() { parse_ports "${1%% of *}" && { [ -z "$kept_ports" ] || [ "${1#* of }" = "$kept_ports" ]; }; }

## Sets $wanted and $taken. Fails if the state is missing, as after a reboot.
load_state() {
  { read -r line && read -r taken; } 2>/dev/null <"$state_file" && parse_record "$line" || return 1
  wanted=$parsed
}

save_state() { make_record && printf '%s\n' "$record" "$taken" 1<>"$state_file"; }

## Sets $parsed to the ports from before the reboot.
stored_ports() { read -r line 2>/dev/null <"$ports_file" && parse_record "$line"; }

## On a full disk, the file is overwritten in place, which needs no new block. Only its first line counts.
store_ports() {
  make_record
  if stored_ports && [ "$line" = "$record" ]; then return 0; fi
  write_file "$ports_file" echo "$record" 2>/dev/null ||
    { echo "$record" 1<>"$ports_file" && flush "$ports_file"; } || warn "Cannot write $ports_file."
}

## with_state COMMAND...: runs it while no other process changes the state or the rules.
with_state() (
  umask 077
  exec 9>>"$state_file"
  flock 9
  "$@"
)

## labeled_nft_table NAME FLAGS: prints the commands that create the table.
labeled_nft_table() {
  echo "add table inet $1 { $2 }"
  echo "add chain inet $1 sources"
  for hook in input forward; do
    echo "add chain inet $1 $hook { type filter hook $hook priority -150; policy accept; }"
  done
  marked_nft_rules "$1" "$(labeled_nft_rules)"
}

labeled_nft_is_set() {
  listed=$(nft -nn list table inet "$labeled" 2>/dev/null) || return 1
  are_listed "$(labeled_nft_rules)" "$(nft_rules_in "$listed")"
}

labeled_nft_set() {
  command -v nft >/dev/null || return 1
  printf '%s\n' "add table inet $labeled" "delete table inet $labeled" "$(labeled_nft_table "$labeled" '')" | nft -f -
}

labeled_nft_remove() {
  if nft list table inet "$labeled" >/dev/null 2>&1; then nft delete table inet "$labeled"; fi
}

labeled_iptables_is_set() {
  listed=$("$1" -w -t mangle -S 2>/dev/null) || return 1
  [ "$(printf '%s\n' "$listed" | grep -cx -e "-A INPUT -j $labeled" -e "-A FORWARD -j $labeled_forward")" -ge 2 ] &&
    are_listed "$(labeled_iptables_rules "$1")" "$(printf '%s\n' "$listed" | grep -E "^-A $labeled(_[fs])? ")"
}

# shellcheck disable=SC2059
each_labeled_chain() { printf -- "$1\n" "$labeled" "$labeled_forward" "$labeled_sources"; }

labeled_iptables_set() {
  restore_mangle "$1" "$(each_labeled_chain ':%s - [0:0]')" "$(marked_rules "$(labeled_iptables_rules "$1")")" &&
    add_jumps "$1" "INPUT/$labeled" "FORWARD/$labeled_forward"
}

labeled_iptables_remove() {
  "$1" -w -t mangle -S "$labeled_sources" >/dev/null 2>&1 || return 0
  while "$1" -w -t mangle -D INPUT -j "$labeled" 2>/dev/null; do :; done
  while "$1" -w -t mangle -D FORWARD -j "$labeled_forward" 2>/dev/null; do :; done
  restore_mangle "$1" "$(each_labeled_chain ':%s - [0:0]')" "$(each_labeled_chain '-X %s')"
}

## Prints the packet filter that has the rules of the present state. Fails if none has.
labeled_filter() (
  [ -r "$state_file" ] || exit 1
  exec 9<"$state_file"
  flock 9
  load_state || exit 1
  if labeled_nft_is_set; then echo nft; else each_family labeled_iptables_is_set && echo iptables; fi
)

labeled_is_set() { labeled_filter >/dev/null; }

## Earlier rules in the other packet filter are removed, because they would keep a port closed.
write_labeled_rules() {
  if labeled_nft_set; then
    each_family labeled_iptables_remove
  else
    each_family labeled_iptables_set && labeled_nft_remove || return 1
    command -v nft >/dev/null || ! command -v firewall-cmd >/dev/null || echo "delete table inet $labeled" | nft_lines >/dev/null 2>&1 || true
  fi
}

## Sets $wanted and $taken, after a reboot from the stored ports.
recall_state() {
  load_state && return 0
  if stored_ports; then wanted=$parsed; else wanted=$kept_ports; fi
  find_taken
}

restore_labeled_rules() { recall_state && save_state && write_labeled_rules && store_ports; }

labeled_set() { labeled_is_set || with_state restore_labeled_rules; }

labeled_remove() {
  labeled_nft_remove && each_family labeled_iptables_remove && rm -f "$ports_file" "$state_file" "$state_file.script" || return 1
  [ -p "$registrar_pipe" ] || return 0
  rm -f "$registrar_pipe"
  ## The two folders are empty if no registrar has run.
  rmdir "${registrar_pipe%/*}" "${registrar_pipe%/*/*}" 2>/dev/null || true
}
