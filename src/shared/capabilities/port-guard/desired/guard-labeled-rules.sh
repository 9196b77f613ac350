# The rules of the ports that labeled containers publish. Their table or first chain is named $labeled.
## The other values are lists, separated by spaces:
##   web_ports, public_ports, spared_ports   the ports and ranges that no label closes
##   private_networks, labeled_admitted      who may connect
##   labeled_bridges                         Docker's bridges that have a name of their own
## These change while the guard runs:
##   wanted   the ports that the registrar has named, such as 5432/tcp
##   taken    those of them on which a program of the host listens, and also swarm:9090/tcp for a port of Swarm's ingress
: "${labeled:?}" "${web_ports:?}" "${public_ports?}" "${spared_ports?}" "${private_networks:?}" "${labeled_admitted?}"
: "${labeled_bridges?}" "${openings?}"

wanted='' taken=''

## Docker translates most packets for a published port, which then pass forward. Its proxy relays the others: those of IPv6 for a container
## without it, and all of them after a firewall has flushed Docker's rules. Only the chain input can affect a program of the host, so it
## leaves out the ports that are taken. Swarm's ingress is translated too, so both chains leave out its ports.
##
##   translated ──▶ forward ──▶ sources ──▶ drop
##                                 ▲
##   for this host ──▶ input ──────┘

## is_among WORD LIST
is_among() { case " $2 " in *" $1 "*) return 0 ;; *) return 1 ;; esac; }

## stays_open NUMBER: the rules of a private port that admits outside machines decide alone.
stays_open() {
  for range in $web_ports $public_ports $spared_ports $openings; do
    range=${range%=*}
    if [ "$1" -ge "${range%-*}" ] && [ "$1" -le "${range#*-}" ]; then return 0; fi
  done
  return 1
}

## closed_numbers CHAIN PROTOCOL SEPARATOR: sets $numbers to the ports that input or forward closes.
closed_numbers() {
  numbers=
  for port in $wanted; do
    if [ "${port#*/}" != "$2" ] || stays_open "${port%/*}"; then continue; fi
    if [ "$1" = input ] && is_among "$port" "$taken"; then continue; fi
    if is_among "swarm:$port" "$taken"; then continue; fi
    numbers=$numbers${numbers:+$3}${port%/*}
  done
}

## port_nft_rules FORMAT: prints each rule of input and forward with its chain. It starts no process, because a container is about to start.
# shellcheck disable=SC2059
port_nft_rules() {
  printf "$1" 'input ct state established,related accept' 'forward ct state established,related accept'
  for protocol in tcp udp; do
    closed_numbers input $protocol ', '
    [ -z "$numbers" ] || printf "$1" "input $protocol dport { $numbers } jump sources"
    closed_numbers forward $protocol ', '
    [ -z "$numbers" ] || printf "$1" "forward ct status dnat meta l4proto $protocol ct original proto-dst { $numbers } jump sources"
  done
}

## Prints the chain and the text of each rule.
labeled_nft_rules() {
  port_nft_rules '%s\n'
  for source in $private_networks $labeled_admitted; do
    nft_family "$source"
    echo "sources ${family:?} saddr $source accept"
  done
  interface_rules '*' "$labeled_bridges" 'sources iifname "%s" accept' 'sources iifname "%s" drop'
  echo 'sources drop'
}

labeled_forward=${labeled}_f labeled_sources=${labeled}_s

## labeled_iptables_rules PROGRAM: prints the same rules for iptables or ip6tables.
labeled_iptables_rules() {
  for chain in "$labeled" "$labeled_forward"; do echo "$chain -m conntrack --ctstate RELATED,ESTABLISHED -j RETURN"; done
  for protocol in tcp udp; do
    closed_numbers input $protocol ' '
    for number in $numbers; do echo "$labeled -p $protocol --dport $number -j $labeled_sources"; done
    closed_numbers forward $protocol ' '
    for number in $numbers; do
      echo "$labeled_forward -p $protocol -m conntrack --ctstate DNAT --ctorigdstport $number -j $labeled_sources"
    done
  done
  for source in $private_networks $labeled_admitted; do
    if handles "$1" "$source"; then echo "$labeled_sources -s $source -j RETURN"; fi
  done
  interface_rules + "$labeled_bridges" "$labeled_sources -i %s -j RETURN" "$labeled_sources -i %s -j DROP"
  echo "$labeled_sources -j DROP"
}
