# The rules of the ports that labeled containers publish.
## The values are lists, separated by spaces:
##   web_ports, public_ports, spared_ports   the ports and ranges that no label closes
##   private_networks, labeled_admitted      who may connect
##   shared_network                          a provider's network that is left out of the private ones
##   labeled_bridges                         Docker's bridges that have a name of their own
##   tunnel_prefixes, labeled_tunnels        how the names of tunnels begin, and the further ones
## These change while the guard runs:
##   wanted   the registrar's list, whose words guard-list.ts in the registrar's folder "labels" explains
##   taken    the wanted ports on which a program of the host listens, such as 2222/tcp; also swarm:9090/tcp for a port of Swarm's ingress,
##            proxy:32768/tcp for one of Docker's proxy in a range, open:32768/tcp for one that Docker has chosen for an unlabeled
##            container or that the user translates, each word new: that Docker's answer has superseded, and stopped while Docker is down
: "${web_ports:?}" "${public_ports?}" "${spared_ports?}" "${private_networks:?}" "${labeled_admitted?}" "${labeled_bridges?}" "${openings?}"
: "${shared_network?}" "${tunnel_prefixes:?}" "${labeled_tunnels?}"

wanted='' taken=''

## Docker translates most packets for a published port, which then pass forward. Its proxy relays the others: those of IPv6 for a container
## without it, those of a connection that the kernel saw before Docker's rules, and all of them after a firewall has flushed those rules.
## Only the chain input can affect a program of the host, so it leaves out the ports that are taken. An FTP server takes ports faster than
## that, so once Docker runs, input closes a range for IPv4 only where a proxy listens. Swarm's ingress is translated too, so both chains
## leave out its ports.
##
##   for this host ──▶ input ────────────────────────────────────────────▶ sources ──▶ drop
##                                                                          ▲   ▲
##   routed ─────────▶ forward ── to a published port ──────────────────────┘   │
##                        └────── to a range, or an own address ──▶ bridges ────┘

## The rules of a private port that admits outside machines decide alone.
list_open() {
  public=
  for range in $web_ports $public_ports; do public=$public,$range && open=$public; done
  for range in $spared_ports $openings; do open=$open,${range%=*}; done
}

## sort_ports PROTOCOL: sets a list for each part of the rules, separated by commas.
sort_ports() {
  closed='' ranges='' unlabeled='' of_programs='' of_swarm='' of_proxies=''
  for word in $wanted; do
    range=${word%/*}
    case $word in
      [0-9]*/"$1" | now:*/"$1") closed=$closed,${range#*:} ;;
      any:*/"$1") ranges=$ranges,${range#*:} ;;
      open:*/"$1" | new:*/"$1") is_among "$word" "$taken" || unlabeled=$unlabeled,${range#*:} ;;
    esac
  done
  for word in $taken; do
    range=${word%/*}
    case $word in
      [0-9]*/"$1") of_programs=$of_programs,$range ;;
      swarm:*/"$1") of_swarm=$of_swarm,${range#*:} ;;
      proxy:*/"$1") of_proxies=$of_proxies,${range#*:} ;;
      open:*/"$1") unlabeled=$unlabeled,${range#*:} ;;
    esac
  done
}

## The rules of input and forward. They start no process, because a container is about to start.
## Only replies pass unseen, so a stranger's open connection ends. A range stops only new ones, because its ports may be anybody's.
port_rules() {
  list_open
  case $taken in *stopped*) only_ipv6= ;; *) only_ipv6=ipv6 ;; esac
  for chain in input forward; do rule $chain reply accept && rule $chain state=related accept; done
  for protocol in tcp udp; do
    sort_ports $protocol
    [ -n "$closed$ranges" ] || continue
    rule input "$protocol=$open$of_programs" accept
    rule input "$protocol=$closed" sources
    rule input "$protocol=$unlabeled" accept
    rule input state=new "$protocol=$of_proxies" sources
    rule input $only_ipv6 state=new "$protocol=$ranges" sources
    rule forward "published-$protocol=$open$of_swarm" accept
    rule forward "published-$protocol=$closed" sources
    rule forward "published-$protocol=$unlabeled" accept
    rule forward state=new "published-$protocol=$ranges" bridges
  done
}

## via_rules ,PORTS VERDICT: prints rules for the ports at the containers' public addresses to which these ports of the host lead.
via_rules() {
  for word in $wanted; do
    case $word in via:*) outer=${word%%=*} inner=${word#*=} ;; *) continue ;; esac
    outer=${outer#via:} inner=${inner%=*}
    offset=$((${inner%/*} - ${outer%-*})) rest=$1,
    while rest=${rest#*,} && range=${rest%%,*} && [ -n "$range" ]; do
      low=$((${range%-*} > ${outer%-*} ? ${range%-*} : ${outer%-*})) high=$((${range#*-} < ${outer#*-} ? ${range#*-} : ${outer#*-}))
      [ $low -gt $high ] || rule forward "to=${word##*=}" "${inner#*/}=$((low + offset))-$((high + offset))" "$2"
    done
  done
}

## A neighbor may have a route to a container's own address. Docker assigns that at each start, so all private ones are closed in advance.
## A public one may be where visitors connect, so only those of labeled containers are, except the ports that the host offers too, and the
## public ones to which no closed port leads. No neighbor is in a tunnel, but a gateway may send its visitors through one.
route_rules() {
  rule forward translated accept
  via_rules "$open" accept
  via_rules ,1-65535 bridges
  for word in $wanted; do
    case $word in at:*) ;; *) continue ;; esac
    for protocol in tcp udp; do rule forward "to=${word#at:}" "$protocol=$public" accept; done
    rule forward "to=${word#at:}" bridges
  done
  for prefix in $tunnel_prefixes; do rule forward "in=$prefix*" accept; done
  for name in $labeled_tunnels; do rule forward "in=$name" accept; done
  for network in $private_networks $shared_network; do rule forward "to=$network" bridges; done
}

labeled_rules() {
  port_rules
  [ -z "$wanted" ] || route_rules
  interface_rules bridges out "$labeled_bridges" sources return
  source_rules "$labeled_bridges" "$private_networks $labeled_admitted"
}
