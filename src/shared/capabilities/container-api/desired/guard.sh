#!/bin/sh
# Drops connections to Consul's HTTP API that come neither from this host nor from its containers.
#
#   consul-api-guard.sh            set the rules
#   consul-api-guard.sh --check    exit with 0 if they are set
#   consul-api-guard.sh --watch    set them again whenever they are gone
#   consul-api-guard.sh --remove   remove them

: "${watch_seconds:?}"
export LC_ALL=C

# Tries again every minute where no table can be held.
keep_second_copy() {
  while :; do
    { can_hold && hold "$watch_seconds"; } || sleep 60
  done
}

keep_rules() {
  while sleep "$watch_seconds"; do
    guard_is_set && continue
    log 'Setting the rules again.'
    guard_set
  done
}

case ${1:-} in
  '') guard_set ;;
  --check) guard_is_set ;;
  --watch)
    keep_second_copy &
    keep_rules
    ;;
  --remove) guard_remove ;;
  *)
    warn "usage: $0 [--check | --watch | --remove]"
    exit 2
    ;;
esac
