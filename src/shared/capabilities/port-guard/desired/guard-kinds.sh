# The three kinds of rules: api, private and labeled. Their tables, or their main chains in iptables, are named $guard, $private and $labeled.
: "${guard:?}" "${private:?}" "${labeled:?}" "${guards_api?}" "${api_port:?}" "${consul_ports?}" "${user_ports?}" "${closes_labeled?}"
: "${state_file:?}" "${lookalikes_file:?}" "${events_file:?}" "${stamp_file:?}"

has_private_ports() { [ -n "$consul_ports$user_ports" ]; }

has_labeled_ports() { [ -n "$closes_labeled" ]; }

## use KIND: chooses the rules that the packet filters' functions work on. Fails if the host should not have them.
## The priority -150 follows connection tracking, and precedes the translation of published ports.
# shellcheck disable=SC2034
use() {
  kind=$1 family=inet priority=-150
  case $1 in
    api) table=$guard hooks=input chains=sources main_chain=sources family=ip priority=-10 && [ -n "$guards_api" ] ;;
    private) table=$private hooks='prerouting forward' chains='sources ports relay' main_chain=prerouting && has_private_ports ;;
    labeled) table=$labeled hooks='input forward' chains='sources bridges' main_chain=input && has_labeled_ports ;;
  esac
}

## source_rules BRIDGES SOURCES: the chain sources admits these addresses and networks, this host and its containers, and nobody else.
source_rules() {
  for source in $2; do rule sources "from=$source" accept; done
  interface_rules sources in "$1" accept drop
  rule sources drop
}

api_rules() {
  rule input "tcp=$api_port" sources
  source_rules '' ''
}

## filter_of KIND: prints the packet filter that has these rules. Fails if none has.
filter_of() (
  use "$1"
  if [ "$1" = labeled ]; then
    [ -r "$state_file" ] || exit 1
    exec 9<"$state_file"
    flock 9
    load_state || exit 1
  fi
  if nft_is_set; then echo nft; else each_program iptables_is_set && echo iptables; fi
)

is_set() { filter_of "$1" >/dev/null; }

set_rules() {
  use "$1"
  is_set "$1" || if [ "$1" = labeled ]; then with_state restore_labeled_rules; else write_rules; fi
}

remove_rules() {
  use "$1"
  nft_remove && each_program iptables_remove && { [ "$1" != labeled ] || remove_state; }
}

guard_remove() {
  remove_rules api && remove_rules private && remove_rules labeled && remove_routes '' &&
    rm -f "$lookalikes_file" "$events_file" "$stamp_file"
}
