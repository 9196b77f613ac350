#!/bin/sh
# Runs in the old agent's unit after an adoption: it waits for the container, and forwards reloads.
# It never starts or stops the container, because package scripts stop and restart the unit without regard for quorum.
#
#   stand-in.sh start|reload|stop CLUSTER

: "${cluster_label:?}" "${leader_seconds:?}"
# The unit may have a PATH of its own.
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin
label=$cluster_label=$2
stopped=/run/consul-stand-in-$2

agent() { timeout 20 docker ps -q --filter "label=$label" "$@" | head -n 1; }

uptime_seconds() { cut -d . -f 1 /proc/uptime; }

# Not "docker kill", after which Docker no longer restarts a container. The unit takes the exit codes 1 and 2 for success.
reload() {
  pid=$(docker inspect -f '{{.State.Pid}}' "$(agent)" 2>/dev/null) && [ "$pid" -gt 0 ] && kill -HUP "$pid" && return
  warn 'The Consul container is not running.'
  exit 69
}

has_leader() {
  answer=$(timeout 10 docker exec "$(agent)" consul catalog services 2>&1) || case $answer in *'code: 403'*) ;; *) return 1 ;; esac
}

await_leader() {
  end=$(($(uptime_seconds) + leader_seconds))
  until has_leader; do
    [ "$(uptime_seconds)" -lt "$end" ] || return 1
    sleep 0.5
  done
}

start() {
  if systemctl list-jobs --no-legend | grep -q ' docker\.service  *start  *waiting'; then
    log 'Docker starts after this unit, so it cannot wait for Consul.'
  elif [ -z "$(agent -a)" ]; then
    log 'No Consul container was found on this host.'
  elif ! await_leader; then
    warn 'Consul is not running, or has no leader.'
  elif [ -e "$stopped" ]; then
    rm -f "$stopped"
    reload
  fi
}

stop() {
  : >"$stopped"
  log 'Consul keeps running in its container. Use Raftyard to stop or restart it.'
}

case $1 in
  start) start ;;
  reload) reload ;;
  stop) stop ;;
esac
