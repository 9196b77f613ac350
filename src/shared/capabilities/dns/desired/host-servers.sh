# Finds the host's DNS servers where no plan is made.
: "${servers_awk:?}" "${inner_address:?}" "${uplink_file:?}" "${dnsmasq_files:?}" "${max_upstream:?}"

# host_servers SOURCE BRIDGE FILE: prints the servers on one line.
# SOURCE is host or stub, BRIDGE is the resolver's address, and FILE is our file for systemd-resolved.
host_servers() {
  {
    grep -Hs -e '^nameserver' -e '^DNS=' "$3" /etc/resolv.conf "$uplink_file" || true
    # shellcheck disable=SC2086 # A list of paths without spaces.
    grep -rhs '^server=[0-9]' $dnsmasq_files || true
  } | awk -v source="$1" -v bridge="$2" -v inner="$inner_address" -v uplink_file="$uplink_file" -v most="$max_upstream" "$servers_awk"
}
