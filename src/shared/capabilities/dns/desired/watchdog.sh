#!/usr/bin/env bash
# Revives the resolver and what was stopped with it, and makes it follow the host's DNS servers. dns.watchdog: false removes this program.

# The resolver: its label and image, the digest to which that is pinned, and the command that creates it.
: "${label:?}" "${image:?}" "${digest?}" "${proven_file:?}" "${run_command[@]:?}"
# Its settings, and a query that it answers without Consul or an upstream server.
: "${corefile:?}" "${own_name:?}" "${source_comment:?}" "${inner_address:?}" "${own_query:?}"
# Where the host's servers are listed, and where Raftyard shows that it is at work.
: "${uplink_file:?}" "${resolved_file:?}" "${pause_file:?}" "${lock_file:?}" "${restart_home:?}"
# The files of start_stopped.
: "${stops_file:?}" "${kept_file:?}"

export LC_ALL=C DOCKER_HOST=unix:///var/run/docker.sock
umask 077
not_now=75

docker() { timeout 30 docker "$@"; }

resolvers() { docker ps -q --filter "label=$label" "$@"; }

answers() {
  # shellcheck disable=SC2059 # The format has the bytes of the query.
  printf "$own_query" >&3 && read -r -t 2 -n 1 -u 3 _
} 2>/dev/null 3<>"/dev/udp/$inner_address/53"

# Runs a command, unless Raftyard is changing the resolver or restarting Docker. A request to a stopped Docker would start it.
if_allowed() (
  flock -n 9 && [ -s "$corefile" ] || exit "$not_now"
  if read -r end 2>/dev/null <"$pause_file" && [ "$now" -lt "$end" ]; then exit "$not_now"; fi
  [ ! -d "$restart_home" ] || flock -ns 8 8<"$restart_home" || exit "$not_now"
  systemctl is-active -q docker.service || exit "$not_now"
  "$@"
) 9>>"$lock_file"

has_image() {
  id=$(docker image inspect --format '{{.Id}}' "$image" 2>/dev/null) || return
  [ -n "$digest" ] || return 0
  docker image inspect --format '{{range .RepoDigests}}{{println .}}{{end}}' "$image" | grep -q "@$digest\$" && return
  # For an image loaded from an archive, Raftyard recorded the verified digest.
  [ "$(cat "$proven_file" 2>/dev/null)" = "$digest $id" ]
}

create() {
  if ! has_image; then
    log 'The resolver and its image are gone. Apply the document again.'
    return 1
  fi
  log 'Creating the resolver, which was removed.'
  "${run_command[@]}" >/dev/null
}

has_just_started() {
  local age=$(($(date +%s) - $(date -d "$1" +%s)))
  ((age >= 0 && age < 8))
}

revive() {
  id=$(resolvers --latest) || return
  [ -n "$id" ] || { create; return; }
  about=$(docker inspect --format '{{.State.Status}} {{.State.StartedAt}} {{.State.FinishedAt}}' "$id") || return
  # Not a here-string, which older versions of bash write to a disk that may be full.
  status=${about%% *} times=${about#* }
  started=${times% *} finished=${times#* }
  note_stop "$id" "$status" "$started" "$finished"
  case $status in
    removing) return "$not_now" ;;
    dead)
      docker rm -f "$id" >/dev/null && create
      return
      ;;
    paused) set -- unpause ;;
    running)
      if has_just_started "$started"; then return "$not_now"; fi
      set -- restart -t 0
      ;;
    restarting) set -- restart -t 0 ;;
    *) set -- start ;;
  esac
  log "The resolver does not answer: docker $* $id"
  docker "$@" "$id" >/dev/null
}

# Revives the resolver at the third miss in a row. The delay between attempts doubles, up to a minute.
count_miss() {
  ((++misses >= 3 && now >= next)) || return 0
  if_allowed revive
  [ $? != "$not_now" ] || return 0
  misses=0 next_listing=0 examined=''
  next=$((now + delay))
  delay=$((delay < 30 ? delay * 2 : 60))
}

# Succeeds if the resolver should get other upstream servers, and sets $text to its new Corefile.
is_outdated() {
  IFS= read -r -d '' text <"$corefile"
  local own="([0-9.]+) $own_name"
  local follows="($source_comment(host|stub)[[:space:]]+forward [.] )([^{]+) [{]"
  [[ $text =~ $own ]] && bridge=${BASH_REMATCH[1]} && [[ $text =~ $follows ]] || return
  servers=$(host_servers "${BASH_REMATCH[2]}" "$bridge" "$resolved_file")
  [ -n "$servers" ] && [ "$servers" != "${BASH_REMATCH[3]}" ] || return
  text=${text%%"${BASH_REMATCH[0]}"*}"${BASH_REMATCH[1]}$servers {"${text#*"${BASH_REMATCH[0]}"}
}

follow() {
  is_outdated || return 0
  # A container that has just stopped has the process ID 0.
  processes=$(for id in $(resolvers); do docker inspect --format '{{.State.Pid}}' "$id"; done | grep '^[1-9]') || return
  log "The host's DNS servers are now $servers."
  # shellcheck disable=SC2086 # A list of numbers.
  reload "$corefile" "$text" $processes >/dev/null
}

# Compares the servers when one of their files changes, and every 20 seconds.
compare_servers() {
  local inputs=$((now / 20)) file content
  for file in /etc/resolv.conf "$uplink_file" "$corefile"; do
    content=
    IFS= read -r -d '' content 2>/dev/null <"$file"
    inputs+=$content
  done
  if [ "$inputs" != "$compared" ] && [ -s "$corefile" ] && is_outdated; then if_allowed follow; fi
  compared=$inputs
}

# After a stop of the resolver, lists the running containers every 10 seconds. It looks closer when they change, and once a minute.
follow_stop() {
  [ -s "$stops_file" ] && ((now >= next_listing)) && ! has_unfinished_work || return 0
  next_listing=$((now + 10))
  local listing
  listing="$((now / 60)) $(if_allowed docker ps -q)" || return
  [ "$listing" = "$examined" ] || { if_allowed start_stopped && examined=$listing; }
}

# A read from the empty pipe waits without starting a process.
rest() { read -r -t "$1" -u 4 _; }

exec 4<> <(:) || exit
: >>"$lock_file"
# Raftyard also stops agents through a login that may use Docker, but has no root.
: >>"$kept_file" && chgrp --reference="${DOCKER_HOST#unix://}" "$kept_file" && chmod 620 "$kept_file"
misses=0 delay=5 next=0 compared='' next_listing=0 examined=''
while [ -e "$0" ]; do
  IFS=. read -r now _ </proc/uptime
  if answers; then
    misses=0 delay=5 next=0
    compare_servers
  else
    count_miss
  fi
  follow_stop
  if ((misses == 1 || misses == 2)); then rest 0.5; else rest 2; fi
done
