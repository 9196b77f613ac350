#!/bin/sh
# Takes this host's containers out of DNS before they stop. systemd runs it whenever its unit stops.

# The registrar's container, and the file in which it reports.
: "${container:?}" "${status_file:?}"

# The containers keep running if only this unit stops, or if Docker has live-restore.
containers_will_stop() {
  [ "$(systemctl is-system-running)" != stopping ] || return 0
  systemctl -q is-active docker.service &&
    systemctl list-jobs --no-legend docker.service | grep -Eq 'stop|restart' &&
    [ "$(docker info -f '{{.LiveRestoreEnabled}}')" = false ]
}

# After "docker kill", with any signal, Docker might not restart the registrar.
signal_registrar() {
  pid=$(docker container inspect -f '{{.State.Pid}}' "$container") && [ "$pid" -gt 0 ] && kill -USR2 "$pid"
}

await_registrar() {
  timeout 10 sh -c 'until grep -qs "$@"; do sleep 0.1; done' sh '"drained":' "$status_file" ||
    warn 'The registrar did not confirm that its instances have left DNS.'
}

# Clients that have just looked up an instance can finish their requests.
await_clients() { grep -qs '"drained":0' "$status_file" || sleep 2; }

containers_will_stop || exit 0
signal_registrar || exit 0
await_registrar
await_clients
