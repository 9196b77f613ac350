# The rules of the API. Their table or chain is named $guard.
: "${guard:?}" "${api_port:?}"

## Accepts the packets of this host and its containers, and drops all others.
nft_rules() {
  interface_rules '*' '' 'iifname "%s" accept' 'iifname "%s" drop'
  echo drop
}

## Prints the rules in a listing of nft, without their indentation and without the lines around them.
nft_rules_in() {
  printf '%s\n' "$1" | while read -r line; do
    case $line in '' | '}' | 'table '* | 'delete table '* | 'chain '* | 'type '*) ;; *) printf '%s\n' "$line" ;; esac
  done
}

nft_is_set() {
  listed=$(nft -nn list table ip "$guard" 2>/dev/null) || return 1
  [ "$(nft_rules_in "$listed" | sort)" = "$({ echo "tcp dport $api_port jump sources" && nft_rules; } | sort)" ]
}

## One transaction replaces the table.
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

## with_jump COMMAND...: appends the rule that leads to the guard's chain.
with_jump() { "$@" INPUT -p tcp -m tcp --dport "$api_port" -j "$guard"; }

iptables_rules() {
  interface_rules + '' "-A $guard -i %s -j RETURN" "-A $guard -i %s -j DROP"
  echo "-A $guard -j DROP"
}

iptables_is_set() {
  listed=$(mangle -S 2>/dev/null) || return 1
  found=$(echo "$listed" | grep -e "^-A $guard " -e " -j $guard\$")
  [ "$found" = "$(with_jump echo -A && iptables_rules)" ]
}

## restore_mangle PROGRAM LINES...: changes the table mangle of iptables or ip6tables in one transaction.
restore_mangle() {
  program=$1-restore
  shift
  changes=$(printf '%s\n' '*mangle' "$@" COMMIT)
  ## Before 1.6.2, iptables-restore cannot wait for the lock.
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
