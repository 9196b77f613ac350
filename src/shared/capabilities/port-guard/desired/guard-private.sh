# The rules of the private ports. Their table or chain is named $private. The other values are lists, separated by spaces.
: "${private:?}" "${consul_ports?}" "${user_ports?}" "${admitted?}" "${named_bridges?}" "${dhcpv6_port?}"
: "${lookalikes_file:?}"

has_private_ports() { [ -n "$consul_ports$user_ports" ]; }

private_interfaces() {
  for name in $named_bridges; do echo "accept $name"; done
  interfaces
}

# Prints the chain and the text of each rule. The chain prerouting sees a published port before Docker translates it. The chain forward
# stops a neighbor that has a route to a container's own address, where the host's port is unknown.
# A DHCPv6 request goes to a multicast address, so its reply counts as a new connection, and needs a rule of its own.
private_nft_rules() {
  echo 'prerouting ct state established,related accept'
  echo 'prerouting fib daddr type != { local, broadcast, multicast, anycast } accept'
  [ -z "$dhcpv6_port" ] || echo "prerouting ip6 daddr fe80::/10 udp dport $dhcpv6_port accept"
  for ports in $consul_ports $user_ports; do printf 'prerouting %s dport %s jump sources\n' tcp "$ports" udp "$ports"; done
  if [ -n "$user_ports" ]; then
    printf 'forward ct %s accept\n' 'state established,related' 'status dnat'
    private_interfaces | sed 's/+$/*/; s/^drop \(.*\)/forward oifname "\1" accept/; s/^accept \(.*\)/forward oifname "\1" jump sources/'
  fi
  for source in $admitted; do
    case $source in *:*) echo "sources ip6 saddr $source accept" ;; *) echo "sources ip saddr $source accept" ;; esac
  done
  private_interfaces | sed 's/+$/*/; s/^\([a-z]*\) \(.*\)/sources iifname "\2" \1/'
  echo 'sources drop'
}

# private_iptables_rules PROGRAM: prints the same rules for iptables or ip6tables.
private_iptables_rules() {
  echo "$private -m conntrack --ctstate RELATED,ESTABLISHED -j RETURN"
  case $1 in
    iptables) echo "$private -m addrtype ! --dst-type LOCAL,BROADCAST,MULTICAST -j RETURN" ;;
    ip6tables)
      echo "$private ! -d ff00::/8 -m addrtype ! --dst-type LOCAL -j RETURN"
      [ -z "$dhcpv6_port" ] || echo "$private -d fe80::/10 -p udp --dport $dhcpv6_port -j RETURN"
      ;;
  esac
  for ports in $consul_ports $user_ports; do
    for protocol in tcp udp; do echo "$private -p $protocol --dport ${ports%-*}:${ports#*-} -j ${private}_s"; done
  done
  if [ -n "$user_ports" ]; then
    echo "${private}_f -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j RETURN"
    private_interfaces | sed "s/^drop \(.*\)/${private}_f -o \1 -j RETURN/; s/^accept \(.*\)/${private}_f -o \1 -j ${private}_s/"
  fi
  for source in $admitted; do
    case $1/$source in ip6tables/*:* | iptables/*.*) echo "${private}_s -s $source -j RETURN" ;; esac
  done
  private_interfaces | sed "s/^drop \(.*\)/${private}_s -i \1 -j DROP/; s/^accept \(.*\)/${private}_s -i \1 -j RETURN/"
  echo "${private}_s -j DROP"
}

# Versions of nft and iptables print a rule differently, so each rule has the checksum of all rules as its comment.
checksum_of() { printf '%s\n' "$1" | cksum | sed 's/[^0-9].*//; s/^/raftyard-/'; }

# are_listed RULES LISTED: succeeds if the listed rules are these, and no others.
are_listed() {
  count=$(($(printf '%s\n' "$1" | wc -l)))
  [ $(($(printf '%s\n' "$2" | wc -l))) = $count ] && [ "$(printf '%s\n' "$2" | grep -cw "$(checksum_of "$1")")" = $count ]
}

# private_nft_table NAME FLAGS: prints the commands that create the table.
private_nft_table() {
  rules=$(private_nft_rules)
  echo "add table inet $1 { $2 }"
  echo "add chain inet $1 sources"
  for hook in prerouting forward; do echo "add chain inet $1 $hook { type filter hook $hook priority -150; policy accept; }"; done
  printf '%s\n' "$rules" | sed "s/.*/add rule inet $1 & comment \"$(checksum_of "$rules")\"/"
}

private_nft_is_set() {
  listed=$(nft -nn list table inet "$private" 2>/dev/null) || return 1
  are_listed "$(private_nft_rules)" "$(printf '%s\n' "$listed" | grep -vE '^[[:space:]]*(table |chain |type |[}]|$)')"
}

# One transaction replaces the table.
private_nft_set() {
  command -v nft >/dev/null || return 1
  printf '%s\n' "add table inet $private" "delete table inet $private" "$(private_nft_table "$private" '')" | nft -f -
}

private_nft_remove() {
  if nft list table inet "$private" >/dev/null 2>&1; then nft delete table inet "$private"; fi
}

# each_family FUNCTION: calls it with iptables, and with ip6tables if the host has IPv6.
each_family() { "$1" iptables && { [ ! -e /proc/net/if_inet6 ] || "$1" ip6tables; }; }

private_iptables_is_set() {
  listed=$("$1" -w -t mangle -S 2>/dev/null) || return 1
  [ "$(printf '%s\n' "$listed" | grep -cx -e "-A PREROUTING -j $private" -e "-A FORWARD -j ${private}_f")" -ge 2 ] &&
    are_listed "$(private_iptables_rules "$1")" "$(printf '%s\n' "$listed" | grep -E "^-A $private(_f|_s)? ")"
}

private_iptables_set() {
  rules=$(private_iptables_rules "$1")
  marked=$(printf '%s\n' "$rules" | sed "s/^/-A /; s/ -j / -m comment --comment $(checksum_of "$rules")&/")
  restore_mangle "$1" "$(printf ':%s - [0:0]\n' "$private" "${private}_f" "${private}_s")" "$marked" || return 1
  for jump in "PREROUTING/$private" "FORWARD/${private}_f"; do
    "$1" -w -t mangle -C "${jump%/*}" -j "${jump#*/}" 2>/dev/null || "$1" -w -t mangle -I "${jump%/*}" -j "${jump#*/}" || return 1
  done
}

private_iptables_remove() {
  "$1" -w -t mangle -S "${private}_s" >/dev/null 2>&1 || return 0
  while "$1" -w -t mangle -D PREROUTING -j "$private" 2>/dev/null; do :; done
  while "$1" -w -t mangle -D FORWARD -j "${private}_f" 2>/dev/null; do :; done
  restore_mangle "$1" "$(printf ':%s - [0:0]\n' "$private" "${private}_f" "${private}_s")" \
    "$(printf -- '-X %s\n' "$private" "${private}_f" "${private}_s")"
}

private_is_set() { private_nft_is_set || each_family private_iptables_is_set; }

# Earlier rules in the other packet filter are removed, because they would not admit a new host.
private_set() {
  if private_is_set; then
    return 0
  elif private_nft_set; then
    each_family private_iptables_remove
  else
    each_family private_iptables_set && private_nft_remove || return 1
    # A table outlasts the removal of the package that has nft.
    command -v nft >/dev/null || echo "delete table inet $private" | nft_lines >/dev/null 2>&1 || true
  fi
}

private_remove() { private_nft_remove && each_family private_iptables_remove; }

guard_remove() { api_remove && private_remove && rm -f "$lookalikes_file"; }
