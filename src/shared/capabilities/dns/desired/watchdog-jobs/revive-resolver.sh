#!/usr/bin/env bash
# Brings back a resolver that is stopped, hung or removed.
## It uses only the image that the host has, because hosts store no registry password, and a tag may have moved. It waits for up to 90
## seconds while Raftyard replaces the resolver, but ignores the lock of an apply, which a killed apply leaves behind.

# Its label and image, the digest to which that is pinned, and the command that creates it.
: "${label:?}" "${image:?}" "${digest?}" "${proven_file:?}" "${run_command[@]:?}"
# A query that it answers without Consul or an upstream server.
: "${inner_address:?}" "${own_query:?}"
: "${now:?}" "${not_now:?}"

misses=0 delay=5 next=0

answers() {
  # shellcheck disable=SC2059 # The format has the bytes of the query.
  printf "$own_query" >&3 && read -r -t 2 -n 1 -u 3 _
} 2>/dev/null 3<>"/dev/udp/$inner_address/53"

forget_misses() { misses=0 delay=5 next=0; }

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
  id=$(docker ps -q --filter "label=$label" --latest) || return
  [ -n "$id" ] || { create; return; }
  about=$(docker inspect --format '{{.State.Status}} {{.State.StartedAt}} {{.State.FinishedAt}} {{if .State.Error}}failed{{end}}' "$id") || return
  read -r status started finished has_failed < <(echo "$about")
  # A resolver that Docker failed to start was not stopped by anyone.
  [ -n "$has_failed" ] || note_stop "$id" "$status" "$started" "$finished"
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
  misses=0
  examine_stop_at_once
  next=$((now + delay))
  delay=$((delay < 30 ? delay * 2 : 60))
}
