# The two packet filters. Each kind of rules is written once, as calls of "rule", and these functions translate, set, check and remove it.
## They work on the kind that "use" has chosen. $filter is nft, iptables or ip6tables.
: "${kind=}" "${table=}" "${family=}" "${priority=}" "${hooks=}" "${chains=}" "${main_chain=}"

## rule CHAIN MATCH... VERDICT: prints a rule for $filter, and starts no process. The verdict is accept, return, drop or a chain. Matches:
##   from=, to=                       an address or a network
##   in=, out=                        an interface, whose name may end with *
##   tcp=, udp=                       ports and ranges, separated by commas; without any, there is no rule
##   published-tcp=, published-udp=   the same, before Docker has translated them
##   state=                           states of the connection
##   reply, translated, ipv6, routed  the last is a packet for none of this host's addresses
rule() {
  rule_chain=$1 matches='' port_match='' entries=''
  shift
  if [ "$filter" = nft ]; then back_end=nft; else back_end=iptables; fi
  while [ $# -gt 1 ]; do
    "${back_end}_match" "$1" "${1#*=}" || return 0
    matches=$matches${match:+ }$match
    shift
  done
  IFS=,
  # shellcheck disable=SC2086
  "${back_end}_print" "$1" ${entries#,}
  unset IFS
}

## nft_match MATCH VALUE: sets $match, or $port_match and $entries.
nft_match() {
  match=
  case $1 in
    from=*:*) match="ip6 saddr $2" ;;
    from=*) match="ip saddr $2" ;;
    to=*:*) match="ip6 daddr $2" ;;
    to=*) match="ip daddr $2" ;;
    in=*) match="iifname \"$2\"" ;;
    out=*) match="oifname \"$2\"" ;;
    tcp=* | udp=*) port_match="${1%%=*} dport" entries=$2 ;;
    published-*) entries=$2 port_match=${1%%=*} && port_match="ct status dnat meta l4proto ${port_match#*-} ct original proto-dst" ;;
    state=*) match="ct state $2" ;;
    reply) match='ct direction reply' ;;
    translated) match='ct status dnat' ;;
    ipv6) match='meta nfproto ipv6' ;;
    routed) match='fib daddr type != { local, broadcast, multicast, anycast }' ;;
  esac
}

## The second copy gets all its commands on one line, which is one transaction.
nft_rule() { printf '%s%b' "${line_start:-}$rule_chain$matches$1 $verdict" "${line_end:-\n}"; }

## nft_print VERDICT ENTRY...: a range gets a rule of its own, because versions of nft differ on ranges that overlap in a set.
nft_print() {
  case $1 in accept | return | drop) verdict=$1 ;; *) verdict="jump $1" ;; esac
  shift
  [ -n "$port_match" ] || nft_rule ''
  singles=
  for entry do
    if [ "${entry%-*}" = "${entry#*-}" ]; then singles=$singles${singles:+, }${entry%-*}; else nft_rule " $port_match $entry"; fi
  done
  case $singles in *,*) singles="{ $singles }" ;; esac
  [ -z "$singles" ] || nft_rule " $port_match $singles"
}

## Fails if the rule is for the other version of IP.
iptables_match() {
  match=
  case $filter/$1 in
    iptables/from=*:* | iptables/to=*:* | iptables/ipv6 | ip6tables/from=*.* | ip6tables/to=*.*) return 1 ;;
    */from=*) match="-s $2" ;;
    */to=*) match="-d $2" ;;
    */in=*) match="-i $2" ;;
    */out=*) match="-o $2" ;;
    */tcp=* | */udp=*) port_match="-p ${1%%=*} --dport" entries=$2 ;;
    */published-*) entries=$2 port_match=${1%%=*} && port_match="-p ${port_match#*-} -m conntrack --ctstate DNAT --ctorigdstport" ;;
    */state=*) match="-m conntrack --ctstate $2" ;;
    */reply) match='-m conntrack --ctdir REPLY' ;;
    */translated) match='-m conntrack --ctstate DNAT' ;;
    iptables/routed) match='-m addrtype ! --dst-type LOCAL,BROADCAST,MULTICAST' ;;
    ip6tables/routed) match='! -d ff00::/8 -m addrtype ! --dst-type LOCAL' ;;
  esac
  case $match in *\*) match=${match%?}+ ;; esac
}

## Sets $named to a chain's name in iptables, which may have only 28 characters.
name_chain() { if [ "$1" = "$main_chain" ]; then named=$table; else named=${table}_${1%"${1#?}"}; fi; }

## The rules return instead of accepting, so that the host's own rules in the table mangle still apply.
iptables_print() {
  case $1 in accept | return) verdict=RETURN ;; drop) verdict=DROP ;; *) name_chain "$1" && verdict=$named ;; esac
  shift
  name_chain "$rule_chain"
  [ -n "$port_match" ] || printf '%s\n' "$named$matches -j $verdict"
  for entry do printf '%s\n' "$named$matches $port_match ${entry%-*}:${entry#*-} -j $verdict"; done
}

rules_for() (filter=$1 && "${kind}_rules")

## Versions of nft and iptables print a rule differently, so each rule has the checksum of all rules as its comment. Sets $rules and $mark.
mark_rules() {
  rules=$(rules_for "$1")
  mark=$(printf '%s\n' "$rules" | cksum)
  mark=raftyard-${mark%%[!0-9]*}
}

## are_listed FILTER LISTED: succeeds if the listed rules are those of the kind, and no others.
are_listed() {
  mark_rules "$1"
  count=$(($(printf '%s\n' "$rules" | wc -l)))
  [ $(($(printf '%s\n' "$2" | wc -l))) = $count ] && [ "$(printf '%s\n' "$2" | grep -cw "$mark")" = $count ]
}

## nft_hook TABLE CHAIN HOOK
nft_hook() { echo "add chain $family $1 $2 { type filter hook $3 priority $priority; policy accept; }"; }

## nft_table NAME FLAGS: prints the commands that create the table.
nft_table() {
  echo "add table $family $1 { $2 }"
  for chain in $chains; do echo "add chain $family $1 $chain"; done
  for chain in $hooks; do nft_hook "$1" "$chain" "$chain"; done
  mark_rules nft
  printf '%s\n' "$rules" | sed "s/.*/add rule $family $1 & comment \"$mark\"/"
}

nft_is_set() {
  listed=$(nft -nn list table "$family" "$table" 2>/dev/null) || return 1
  are_listed nft "$(printf '%s\n' "$listed" | grep -Ev '^[[:space:]]*(}?$|(table|chain|type) )')"
}

## One transaction replaces the table.
nft_set() {
  command -v nft >/dev/null || return 1
  printf '%s\n' "add table $family $table" "delete table $family $table" "$(nft_table "$table" '')" | nft -f -
}

nft_remove() { if nft list table "$family" "$table" >/dev/null 2>&1; then nft delete table "$family" "$table"; fi; }

## each_family FUNCTION: calls it with iptables, and with ip6tables if the host has IPv6.
each_family() { "$1" iptables && { [ ! -e /proc/net/if_inet6 ] || "$1" ip6tables; }; }

## The same for the versions of IP that the kind's rules cover.
each_program() { if [ "$family" = ip ]; then "$1" iptables; else each_family "$1"; fi; }

## restore_mangle PROGRAM LINES...: changes the table mangle of iptables or ip6tables in one transaction.
restore_mangle() {
  restore=$1-restore
  shift
  changes=$(printf '%s\n' '*mangle' "$@" COMMIT)
  ## Before 1.6.2, iptables-restore cannot wait for the lock.
  printf '%s\n' "$changes" | "$restore" -w -n 2>/dev/null || printf '%s\n' "$changes" | "$restore" -n
}

## Sets $jump to the rule that leads from a hook to its chain.
jump_from() {
  name_chain "$1"
  case $1 in input) jump=INPUT ;; forward) jump=FORWARD ;; prerouting) jump=PREROUTING ;; esac
  jump="$jump -j $named"
}

iptables_is_set() {
  listed=$("$1" -w -t mangle -S 2>/dev/null) || return 1
  for chain in $hooks; do jump_from "$chain" && printf '%s\n' "$listed" | grep -qx -e "-A $jump" || return 1; done
  are_listed "$1" "$(printf '%s\n' "$listed" | grep -E "^-A $table(_.)? ")"
}

## Naming a chain creates or empties it, in the same transaction that adds its rules.
# shellcheck disable=SC2086
iptables_set() {
  mark_rules "$1"
  restore_mangle "$1" "$(for chain in $hooks $chains; do name_chain "$chain" && echo ":$named - [0:0]"; done)" \
    "$(printf '%s\n' "$rules" | sed "s/\(.*\) -j /-A \1 -m comment --comment $mark -j /")" || return 1
  for chain in $hooks; do
    jump_from "$chain"
    "$1" -w -t mangle -C $jump 2>/dev/null || "$1" -w -t mangle -I $jump || return 1
  done
}

## It goes by the listing, which may have the chains of an earlier release.
iptables_remove() {
  listed=$("$1" -w -t mangle -S 2>/dev/null | grep -E "^-(N|A [A-Z]+ (.* )?-j) $table(_.)?\$") || return 0
  restore_mangle "$1" "$(printf '%s\n' "$listed" | sed 's/^-A/-D/; s/^-N/-F/')" "$(printf '%s\n' "$listed" | sed -n 's/^-N/-X/p')"
}

## Earlier rules in the other packet filter are removed, because they would keep a port closed, or not admit a new host.
write_rules() {
  if nft_set; then
    each_program iptables_remove
  elif iptables -w -t mangle -S "$table" >/dev/null 2>&1; then
    each_program iptables_set && nft_remove
  else
    each_program iptables_set && nft_remove || return 1
    ## A table outlasts the removal of the package that has nft.
    command -v nft >/dev/null || echo "delete table $family $table" | nft_lines >/dev/null 2>&1 || true
  fi
}
