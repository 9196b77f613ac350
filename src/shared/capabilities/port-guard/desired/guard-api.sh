# The rules of the API. Their table or chain is named $guard, and $bridge is Docker's default bridge.
: "${guard:?}" "${bridge?}" "${gateway_bridge:?}" "${api_port:?}" "${lookalikes_file:?}"

# Docker names the bridge of a network br- and twelve hexadecimal digits. Prints the other interfaces that begin alike, such as br-ex.
present_lookalikes() {
  for path in /sys/class/net/br-[0-9a-f]*; do
    name=${path##*/}
    [ -e "$path" ] || continue
    case ${#name}:${name#br-} in 15:*[!0-9a-f]*) ;; 15:*) continue ;; esac
    echo "$name"
  done
}

# At boot, the rules are set before the network manager creates these interfaces again.
former_lookalikes() { grep -sx 'br-[0-9a-f][A-Za-z0-9_.-]\{0,11\}' "$lookalikes_file" || true; }

# Prints a verdict and an interface on each line; + stands for any ending. Packet filters match only prefixes, so the lookalikes are
# dropped by name first.
interfaces() {
  { present_lookalikes && former_lookalikes; } | sort -u | grep -vxF -e "$bridge" | sed 's/^/drop /'
  printf 'accept %s\n' lo "$bridge" "$gateway_bridge"
  printf 'accept br-%s+\n' 0 1 2 3 4 5 6 7 8 9 a b c d e f
}

nft_rules() {
  interfaces | sed 's/+$/*/; s/^\([a-z]*\) \(.*\)/iifname "\2" \1/'
  echo drop
}

nft_is_set() {
  listed=$(nft -nn list table ip "$guard" 2>/dev/null) || return 1
  found=$(echo "$listed" | sed -n 's/^[[:space:]]*//; /^tcp /p; /^iifname /p; /^drop$/p' | sort)
  [ "$found" = "$({ echo "tcp dport $api_port jump sources" && nft_rules; } | sort)" ]
}

# One transaction replaces the table.
nft_set() {
  nft -f - <<RULES
table ip $guard
delete table ip $guard
table ip $guard {
chain sources {
$(nft_rules)
}
chain input {
type filter hook input priority -10; policy accept;
tcp dport $api_port jump sources
}
}
RULES
}

mangle() { iptables -w -t mangle "$@"; }

# with_jump COMMAND...: appends the rule that leads to the guard's chain.
with_jump() { "$@" INPUT -p tcp -m tcp --dport "$api_port" -j "$guard"; }

iptables_rules() {
  interfaces | sed "s/^accept \(.*\)/-A $guard -i \1 -j RETURN/; s/^drop \(.*\)/-A $guard -i \1 -j DROP/"
  echo "-A $guard -j DROP"
}

iptables_is_set() {
  listed=$(mangle -S 2>/dev/null) || return 1
  found=$(echo "$listed" | grep -e "^-A $guard " -e " -j $guard\$")
  [ "$found" = "$(with_jump echo -A && iptables_rules)" ]
}

# restore_mangle PROGRAM LINES...: changes the table mangle of iptables or ip6tables in one transaction.
restore_mangle() {
  program=$1-restore
  shift
  changes=$(printf '%s\n' '*mangle' "$@" COMMIT)
  # Before 1.6.2, iptables-restore cannot wait for the lock.
  printf '%s\n' "$changes" | "$program" -w -n 2>/dev/null || printf '%s\n' "$changes" | "$program" -n
}

iptables_set() {
  restore_mangle iptables ":$guard - [0:0]" "$(iptables_rules)" || return 1
  with_jump mangle -C 2>/dev/null || with_jump mangle -I
}

api_is_set() { nft_is_set || iptables_is_set; }

api_set() { api_is_set || { command -v nft >/dev/null && nft_set; } || iptables_set; }

api_remove() {
  if nft list table ip "$guard" >/dev/null 2>&1; then nft delete table ip "$guard" || return 1; fi
  mangle -S "$guard" >/dev/null 2>&1 || return 0
  while with_jump mangle -D 2>/dev/null; do :; done
  mangle -F "$guard" && mangle -X "$guard"
}
