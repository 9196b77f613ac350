# A second copy of the guard's rules that no firewall can flush: an nftables table with the flag "owner". Only the process that created such
# a table can change it, and it ends with that process. Needs Linux 5.12 and nftables 0.9.9.
: "${guard:?}" "${private:?}" "${labeled:?}" "${stamp_file:?}"

## Runs each line of the input as nftables commands, all in one process; with -c, only tests them.
## A host with firewalld may lack nft, but has the same library for Python.
nft_lines() {
  if ! command -v nft >/dev/null; then
    python3 -I -c 'import sys, nftables
nft = nftables.Nftables()
if sys.argv[1:]: nft.set_dry_run(True)
for line in filter(str.strip, sys.stdin):
    code, _, error = nft.cmd(line)
    if code: sys.exit(error)' "$@"
  elif [ $# = 0 ]; then
    HOME=/nonexistent nft -i
  else
    nft -c -f -
  fi
}

## A ruleset that was saved with a held table does not load while the table is held, so none is held if the boot file is a saved ruleset.
saves_ruleset() {
  grep -qs -e "table ip $guard" -e "table inet $private" -e "table inet $labeled" -e 'chain DOCKER' \
    /etc/nftables.conf /etc/sysconfig/nftables.conf /etc/nftables/*
}

## Succeeds if a boot file may have changed since the last call. It starts no process. A file that is moved changes its directory.
boot_file_changed() {
  for file in /etc /etc/nftables.conf /etc/sysconfig /etc/sysconfig/nftables.conf /etc/nftables /etc/nftables/*; do
    # shellcheck disable=SC3013
    if [ -e "$file" ] && ! [ "$stamp_file" -nt "$file" ]; then
      true >"$stamp_file"
      return 0
    fi
  done
  return 1
}

can_hold() { ! saves_ruleset && echo "add table ip ${guard}_test { flags owner; }" | nft_lines -c >/dev/null 2>&1; }

## Prints one line of commands for each table. New labeled ports have early chains, whose verdict "accept" does not skip the others.
held_tables() {
  for each in api private labeled; do
    use $each || continue
    nft_table "${table?}_held" 'flags owner;' | tr '\n' ';'
    [ $each != labeled ] || for chain in ${hooks?}; do nft_hook "${table}_held" "early_$chain" "$chain" | tr '\n' ';'; done
    echo
  done
}

## empty_chains PREFIX: prints the commands that empty the two chains with this prefix, and directs further rules to them.
# shellcheck disable=SC2034
empty_chains() {
  filter=nft line_start="add rule inet ${labeled}_held $1" line_end='; '
  printf 'flush chain inet %s %s; ' "${labeled}_held" "${1}input" "${labeled}_held" "${1}forward"
}

## $early has the words that have come ahead of the list, so the time does not depend on the list's length.
copy_first() {
  early="$early $1" && wanted=$early
  empty_chains early_
  port_rules
  case $early in *routes*) route_rules ;; esac
  echo
}

copy_list() {
  load_newest && { [ -n "$early" ] || [ "$copied" != "$wanted, ${taken?}" ]; } || return 0
  copied="$wanted, $taken" early=''
  empty_chains ''
  port_rules
  [ -z "$wanted" ] || route_rules
  empty_chains early_
  echo
}

## Docker opens a port some 25 ms after it has created the container. So this starts no process, and nft is already running.
update_copy() { case ${message:-} in 'first '*) copy_first "${message#first }" ;; news) copy_list ;; esac; }

## hold SECONDS: holds the tables, compares the host's interfaces at this interval, and returns when the rules are outdated.
hold() {
  held=$(lookalikes) copied='' early=''
  load_newest
  {
    held_tables
    while await_news "$1" && update_copy; do
      if bridges_changed && [ "$(lookalikes)" != "$held" ]; then break; fi
      if boot_file_changed && saves_ruleset; then break; fi
      ## The empty line fails if the reader has ended.
      echo || break
    done
  } | nft_lines >/dev/null
}

## Asks for the table that is held last.
has_copy() {
  if has_labeled_ports; then table=${labeled}_held; else table=${private}_held; fi
  if command -v nft; then nft list table inet "$table"; else echo "list table inet $table" | nft_lines; fi
}

## Waits a few seconds for the copy of the private and labeled ports. A firewall may start after the network, and firewalld flushes iptables once more
## after systemd counts it as started.
await_copy() {
  if ! { has_private_ports || has_labeled_ports; } || ! can_hold; then return 0; fi
  for _ in 1 2 3 4 5 6 7 8 9 10; do has_copy >/dev/null 2>&1 && return 0; sleep 0.5; done
}
