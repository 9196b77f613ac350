# A second copy of the guard's rules that no firewall can flush: an nftables table with the flag "owner". Only the process that created such
# a table can change it, and it ends with that process. Needs Linux 5.12 and nftables 0.9.9.
: "${guard:?}" "${api_port:?}"

# Runs each line of the input as nftables commands, all in one process; with -c, only tests them.
# A host with firewalld may lack nft, but has the same library for Python.
nft_lines() {
  if ! command -v nft >/dev/null; then
    python3 -I -c 'import sys, nftables
nft = nftables.Nftables()
if sys.argv[1:]: nft.set_dry_run(True)
for line in sys.stdin:
    code, _, error = nft.cmd(line)
    if code: sys.exit(error)' "$@"
  elif [ $# = 0 ]; then
    HOME=/nonexistent nft -i
  else
    nft -c -f -
  fi
}

# A ruleset that was saved with a held table does not load while the table is held, so none is held if the boot file is a saved ruleset.
saves_ruleset() { grep -qs -e "table ip $guard" -e 'chain DOCKER' /etc/nftables.conf /etc/sysconfig/nftables.conf /etc/nftables/*; }

can_hold() { ! saves_ruleset && echo "add table ip ${guard}_test { flags owner; }" | nft_lines -c >/dev/null 2>&1; }

# hold SECONDS: holds the table, compares its rules at this interval, and returns when they are outdated.
hold() {
  held=$(nft_rules)
  {
    echo "add table ip ${guard}_held { flags owner; chain sources { $(echo "$held" | tr '\n' ';') };" \
      "chain input { type filter hook input priority -10; policy accept; tcp dport $api_port jump sources; }; }"
    # The empty line fails if the reader has ended.
    while sleep "$1" && [ "$(nft_rules)" = "$held" ] && ! saves_ruleset; do echo || break; done
  } | nft_lines >/dev/null
}
