# Sets, checks and removes the rules of the private ports.
: "${private:?}" "${forward:?}" "${relay:?}" "${ports_chain:?}" "${sources:?}" "${consul_ports?}" "${user_ports?}"
: "${lookalikes_file:?}" "${events_file:?}" "${stamp_file:?}"

has_private_ports() { [ -n "$consul_ports$user_ports" ]; }

## Versions of nft and iptables print a rule differently, so each rule has the checksum of all rules as its comment.
checksum_of() {
  sum=$(printf '%s\n' "$1" | cksum)
  echo "raftyard-${sum%%[!0-9]*}"
}

## are_listed RULES LISTED: succeeds if the listed rules are these, and no others.
are_listed() {
  count=$(($(printf '%s\n' "$1" | wc -l)))
  [ $(($(printf '%s\n' "$2" | wc -l))) = $count ] && [ "$(printf '%s\n' "$2" | grep -cw "$(checksum_of "$1")")" = $count ]
}

## marked_nft_rules TABLE RULES: prints the commands that add the rules.
marked_nft_rules() {
  mark=$(checksum_of "$2")
  printf '%s\n' "$2" | while read -r rule; do printf 'add rule inet %s %s comment "%s"\n' "$1" "$rule" "$mark"; done
}

## private_nft_table NAME FLAGS: prints the commands that create the table.
private_nft_table() {
  echo "add table inet $1 { $2 }"
  for chain in sources ports relay; do echo "add chain inet $1 $chain"; done
  ## This priority follows connection tracking, and precedes the translation of published ports.
  for hook in prerouting forward; do
    echo "add chain inet $1 $hook { type filter hook $hook priority -150; policy accept; }"
  done
  marked_nft_rules "$1" "$(private_nft_rules)"
}

private_nft_is_set() {
  listed=$(nft -nn list table inet "$private" 2>/dev/null) || return 1
  are_listed "$(private_nft_rules)" "$(nft_rules_in "$listed")"
}

## One transaction replaces the table.
private_nft_set() {
  command -v nft >/dev/null || return 1
  printf '%s\n' "add table inet $private" "delete table inet $private" "$(private_nft_table "$private" '')" | nft -f -
}

private_nft_remove() {
  if nft list table inet "$private" >/dev/null 2>&1; then nft delete table inet "$private"; fi
}

## each_family FUNCTION: calls it with iptables, and with ip6tables if the host has IPv6.
each_family() { "$1" iptables && { [ ! -e /proc/net/if_inet6 ] || "$1" ip6tables; }; }

private_iptables_is_set() {
  listed=$("$1" -w -t mangle -S 2>/dev/null) || return 1
  [ "$(printf '%s\n' "$listed" | grep -cx -e "-A PREROUTING -j $private" -e "-A FORWARD -j $forward")" -ge 2 ] &&
    are_listed "$(private_iptables_rules "$1")" "$(printf '%s\n' "$listed" | grep -E "^-A $private(_[frps])? ")"
}

## each_chain FORMAT: prints a line for each chain of iptables.
# shellcheck disable=SC2059
each_chain() { printf -- "$1\n" "$private" "$forward" "$relay" "$ports_chain" "$sources"; }

## marked_rules RULES: prints them as iptables-restore reads them.
marked_rules() {
  mark=$(checksum_of "$1")
  printf '%s\n' "$1" | while read -r rule; do
    printf -- '-A %s -m comment --comment %s -j %s\n' "${rule% -j *}" "$mark" "${rule##* -j }"
  done
}

## add_jumps PROGRAM HOOK/CHAIN...: adds the rules that lead to these chains, unless they exist.
add_jumps() {
  program=$1
  shift
  for jump do
    "$program" -w -t mangle -C "${jump%/*}" -j "${jump#*/}" 2>/dev/null || "$program" -w -t mangle -I "${jump%/*}" -j "${jump#*/}" || return 1
  done
}

## Naming a chain creates or empties it, in the same transaction that adds its rules.
private_iptables_set() {
  restore_mangle "$1" "$(each_chain ':%s - [0:0]')" "$(marked_rules "$(private_iptables_rules "$1")")" &&
    add_jumps "$1" "PREROUTING/$private" "FORWARD/$forward"
}

private_iptables_remove() {
  "$1" -w -t mangle -S "$sources" >/dev/null 2>&1 || return 0
  while "$1" -w -t mangle -D PREROUTING -j "$private" 2>/dev/null; do :; done
  while "$1" -w -t mangle -D FORWARD -j "$forward" 2>/dev/null; do :; done
  restore_mangle "$1" "$(each_chain ':%s - [0:0]')" "$(each_chain '-X %s')"
}

private_is_set() { private_nft_is_set || each_family private_iptables_is_set; }

## Earlier rules in the other packet filter are removed, because they would not admit a new host.
private_set() {
  if private_is_set; then
    return 0
  elif private_nft_set; then
    each_family private_iptables_remove
  else
    each_family private_iptables_set && private_nft_remove || return 1
    ## A table outlasts the removal of the package that has nft.
    command -v nft >/dev/null || echo "delete table inet $private" | nft_lines >/dev/null 2>&1 || true
  fi
}

private_remove() { private_nft_remove && each_family private_iptables_remove; }

guard_remove() { api_remove && private_remove && labeled_remove && rm -f "$lookalikes_file" "$events_file" "$stamp_file"; }
