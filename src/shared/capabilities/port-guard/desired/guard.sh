#!/bin/sh
# Drops connections to Consul's HTTP API that come neither from this host nor from its containers, and connections to the private ports
# that do not come from the cluster. The ports of labeled containers also accept private addresses. Behind NAT, it also keeps the
# advertise address local.
#
#   consul-api-guard.sh            set the rules
#   consul-api-guard.sh --check    exit with 0 if they are set
#   consul-api-guard.sh --watch    set them again whenever they are gone
#   consul-api-guard.sh --queue    wait until the host's firewalls have started
#   consul-api-guard.sh --wait     wait until --watch protects them from a reload of the firewall
#   consul-api-guard.sh --remove   remove them

: "${rules_version:?}" "${local_addresses?}"
export LC_ALL=C

guard_is_set() {
  for each in api private labeled; do if use $each; then is_set $each || return 1; fi; done
  has_routes
}

## One kind of rules is set even if another fails.
guard_set() {
  failed=0
  remember_lookalikes
  for each in api private labeled; do
    if use $each; then set_rules $each; else remove_rules $each; fi || failed=1
  done
  { add_routes && remove_routes "$local_addresses"; } || failed=1
  return $failed
}

case ${1:-} in
  '') guard_set ;;
  --check) guard_is_set ;;
  --watch)
    ## The relay and the second copy race with a container's start, so they precede the slow work on a busy host.
    renice -10 -p $$ >/dev/null 2>&1
    open_pipes
    keep_second_copy &
    holder=$!
    renice 0 -p $$ >/dev/null 2>&1
    if has_labeled_ports; then keep_ports & fi
    keep_rules "$holder" $!
    ;;
  --queue) await_firewalls ;;
  --wait) await_copy ;;
  --remove) guard_remove ;;
  *)
    warn "usage: $0 [--check | --watch | --queue | --wait | --remove]"
    exit 2
    ;;
esac
