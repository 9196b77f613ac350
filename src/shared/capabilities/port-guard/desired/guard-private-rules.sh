# The rules of the private ports, for nftables and for iptables. Their table or first chain is named $private.
## The other values are lists, separated by spaces:
##   consul_ports, user_ports   ports such as 5432, and ranges such as 6000-6099
##   admitted                   the addresses and networks of the cluster
##   openings                   PORT=SOURCE: an outside address or network that may connect to this port or range
##   also_at                    further addresses of the other members, which are not admitted
##   named_bridges              Docker's bridges that have a name of their own
##   dns_address                the address of Docker's bridge, if containers query Consul's names there
##   ethernet_prefixes          how the names of Ethernet interfaces begin
##   outer_interfaces           the further interfaces that lead to other machines
: "${private:?}" "${consul_ports?}" "${user_ports?}" "${admitted?}" "${openings?}" "${also_at?}" "${named_bridges?}"
: "${dns_address?}" "${ethernet_prefixes:?}" "${outer_interfaces?}" "${dhcpv6_port:?}"

## A packet passes these chains:
##
##   for this host ──▶ prerouting ───────────────▶ ports ──▶ sources ──▶ drop
##                                                   ▲          ▲
##   routed ─────────▶ forward ── to a member ──▶ relay         │
##                        └────── to a container's own address ─┘

nft_family() { case $1 in *:*) family=ip6 ;; *) family=ip ;; esac; }

## dns_rules WILDCARD FORMAT: prints the rules that keep a neighbor with a route to the bridge's address from Consul's names. The format of
## printf gets the protocol, the address and the interface. They name the outer interfaces, not the bridges: containers resolve all names
## there, also those on a bridge that these rules do not know yet.
# shellcheck disable=SC2059
dns_rules() {
  [ -n "$consul_ports" ] && [ -n "$dns_address" ] || return 0
  for protocol in tcp udp; do
    for prefix in $ethernet_prefixes; do printf -- "$2\n" "$protocol" "$dns_address" "$prefix$1"; done
    for name in $outer_interfaces; do printf -- "$2\n" "$protocol" "$dns_address" "$name"; done
  done
}

## Prints the chain and the text of each rule.
private_nft_rules() {
  ## This chain sees a published port before Docker translates it. Replies and open connections pass.
  echo 'prerouting ct state established,related accept'
  ## A packet for another machine or for a container's own address is left to the chain forward.
  echo 'prerouting fib daddr type != { local, broadcast, multicast, anycast } accept'
  ## A DHCPv6 request goes to a multicast address, so its reply counts as a new connection.
  echo "prerouting ip6 daddr fe80::/10 udp dport $dhcpv6_port accept"
  dns_rules '*' 'prerouting %s dport 53 ip daddr %s iifname "%s" jump sources'
  echo 'prerouting jump ports'

  echo 'forward ct state established,related accept'
  ## If this host masquerades, a member takes a routed packet for one of this host's. So it is judged here, while it has its true source.
  for target in $admitted $also_at; do
    nft_family "$target"
    echo "forward $family daddr $target jump relay"
  done
  if [ -n "$user_ports" ]; then
    ## A packet for a published port has been judged in prerouting.
    echo 'forward ct status dnat accept'
    ## A neighbor may have a route to a container's own address. That packet does not show the host's port, so any port counts as private.
    interface_rules '*' "$named_bridges" 'forward oifname "%s" jump sources' 'forward oifname "%s" accept'
  fi

  ## An admitted network may include the addresses of this host's containers, which are no members.
  interface_rules '*' "$named_bridges" 'relay oifname "%s" return' 'relay oifname "%s" jump ports'
  echo 'relay jump ports'

  ## An outside machine reaches only its own port.
  for opening in $openings; do
    nft_family "$opening"
    for protocol in tcp udp; do echo "ports $family saddr ${opening#*=} $protocol dport ${opening%=*} accept"; done
  done
  for ports in $consul_ports $user_ports; do
    for protocol in tcp udp; do echo "ports $protocol dport $ports jump sources"; done
  done

  ## The cluster, this host and its containers reach every private port, and nobody else does.
  for source in $admitted; do
    nft_family "$source"
    echo "sources $family saddr $source accept"
  done
  interface_rules '*' "$named_bridges" 'sources iifname "%s" accept' 'sources iifname "%s" drop'
  echo 'sources drop'
}

## handles PROGRAM TEXT: succeeds if the text has an address of the family of iptables or ip6tables.
handles() { case $1/$2 in ip6tables/*:* | iptables/*.*) return 0 ;; *) return 1 ;; esac; }

## iptables_match PROTOCOL PORTS
iptables_match() { match="-p $1 --dport ${2%-*}:${2#*-}"; }

## The name of a chain may have only 28 characters.
forward=${private}_f relay=${private}_r ports_chain=${private}_p sources=${private}_s

## private_iptables_rules PROGRAM: prints the same rules in the same order, for iptables or ip6tables.
## They return instead of accepting, so that the host's own rules in the table mangle still apply.
private_iptables_rules() {
  echo "$private -m conntrack --ctstate RELATED,ESTABLISHED -j RETURN"
  if [ "$1" = iptables ]; then
    echo "$private -m addrtype ! --dst-type LOCAL,BROADCAST,MULTICAST -j RETURN"
    dns_rules + "$private -p %s -d %s -i %s --dport 53 -j $sources"
  else
    echo "$private ! -d ff00::/8 -m addrtype ! --dst-type LOCAL -j RETURN"
    echo "$private -d fe80::/10 -p udp --dport $dhcpv6_port -j RETURN"
  fi
  echo "$private -j $ports_chain"

  echo "$forward -m conntrack --ctstate RELATED,ESTABLISHED -j RETURN"
  for target in $admitted $also_at; do
    if handles "$1" "$target"; then echo "$forward -d $target -j $relay"; fi
  done
  if [ -n "$user_ports" ]; then
    echo "$forward -m conntrack --ctstate DNAT -j RETURN"
    interface_rules + "$named_bridges" "$forward -o %s -j $sources" "$forward -o %s -j RETURN"
  fi

  interface_rules + "$named_bridges" "$relay -o %s -j RETURN" "$relay -o %s -j $ports_chain"
  echo "$relay -j $ports_chain"

  for opening in $openings; do
    handles "$1" "$opening" || continue
    for protocol in tcp udp; do
      iptables_match $protocol "${opening%=*}"
      echo "$ports_chain -s ${opening#*=} $match -j RETURN"
    done
  done
  for ports in $consul_ports $user_ports; do
    for protocol in tcp udp; do
      iptables_match $protocol "$ports"
      echo "$ports_chain $match -j $sources"
    done
  done

  for source in $admitted; do
    if handles "$1" "$source"; then echo "$sources -s $source -j RETURN"; fi
  done
  interface_rules + "$named_bridges" "$sources -i %s -j RETURN" "$sources -i %s -j DROP"
  echo "$sources -j DROP"
}
