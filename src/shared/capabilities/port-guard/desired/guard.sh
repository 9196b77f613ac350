#!/bin/sh
# Drops connections to Consul's HTTP API that come neither from this host nor from its containers, and connections to the private ports
# that do not come from the cluster. The ports of labeled containers also accept private addresses.
#
#   consul-api-guard.sh            set the rules
#   consul-api-guard.sh --check    exit with 0 if they are set
#   consul-api-guard.sh --watch    set them again whenever they are gone
#   consul-api-guard.sh --queue    wait until the host's firewalls have started
#   consul-api-guard.sh --wait     wait until --watch protects them from a reload of the firewall
#   consul-api-guard.sh --remove   remove them

: "${guards_api?}" "${rules_version:?}"
export LC_ALL=C

guard_is_set() {
  { [ -z "$guards_api" ] || api_is_set; } && { ! has_private_ports || private_is_set; } && { ! has_labeled_ports || labeled_is_set; }
}

## One kind of rules is set even if another fails.
guard_set() {
  failed=0
  remember_lookalikes
  if [ -n "$guards_api" ]; then api_set; else api_remove; fi || failed=1
  if has_private_ports; then private_set; else private_remove; fi || failed=1
  if has_labeled_ports; then labeled_set; else labeled_remove; fi || failed=1
  return $failed
}

case ${1:-} in
  '') guard_set ;;
  --check) guard_is_set ;;
  --watch)
    open_pipes
    keep_second_copy &
    keep_rules $!
    ;;
  --queue) await_firewalls ;;
  --wait) await_copy ;;
  --remove) guard_remove ;;
  *)
    warn "usage: $0 [--check | --watch | --queue | --wait | --remove]"
    exit 2
    ;;
esac
