# Keeps the host's advertise address local behind NAT, where no interface has it. Many providers do not lead a host's packets back to
# itself, so its agent and its containers could not reach that address.
## $local_addresses is a list. The routes have the metric $route_metric, which tells them from anybody else's.
: "${local_addresses?}" "${route_metric:?}"

## Prints the addresses that have such a route.
routed_addresses() {
  for version in -4 -6; do ip $version route show table local type local dev lo 2>/dev/null; done |
    sed -n "s/^\(local \)\{0,1\}\([0-9a-f.:]*\) .*metric $route_metric\( .*\)\{0,1\}\$/\2/p"
}

## Starts no process on a host that needs no route.
has_routes() {
  for local_address in $local_addresses; do routed_addresses | grep -qxF "$local_address" || return 1; done
}

add_routes() {
  for local_address in $local_addresses; do ip route replace local "$local_address" dev lo metric "$route_metric" || return 1; done
}

## remove_routes KEPT: removes the routes of all addresses that are not in this list.
remove_routes() {
  for local_address in $(routed_addresses); do
    case " $1 " in *" $local_address "*) continue ;; esac
    ip route del local "$local_address" dev lo metric "$route_metric" || return 1
  done
}
