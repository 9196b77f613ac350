# Steps on an agent's data. Like all steps, they need `set -eu`.
: "${node_id?}" "${data_entries:?}" "${aside_prefix:?}" "${bolt_log:?}" "${wal_log:?}"

no_log=/raftyard-nonexistent/the-log-is-in-raft-wal

# Moves an entry's content to $aside. A directory stays in place, since it may be a link or a mount point.
set_aside() {
  if [ -d "$1" ]; then
    (umask 077 && mkdir -p "$aside")
    mkdir "$aside/$1"
    find "$1/" -mindepth 1 -maxdepth 1 -exec mv {} "$aside/$1/" ';'
    [ -z "$(ls -A "$1/")" ]
  elif [ -e "$1" ] || [ -L "$1" ]; then
    (umask 077 && mkdir -p "$aside")
    mv "$1" "$aside/"
  fi
}

# copy_data SOURCE DESTINATION OWNER: an empty OWNER stands for that of the destination's data. What the destination has is never deleted.
# Empty files are left out: a server that crashes at its start can leave server_metadata.json empty, and no server starts with that.
copy_data() {
  [ -d "$1/serf" ] || fail "$1 has no Consul data"
  cd -- "$2" || exit
  owner=${3:-$(stat -L -c %u:%g serf)}
  aside=$aside_prefix$(date -u +%Y%m%dT%H%M%SZ)-$$
  for entry in $data_entries; do
    set_aside "$entry"
    if [ "$entry" = node-id ]; then
      printf %s "$node_id" >node-id
    elif [ -d "$1/$entry" ]; then
      mkdir -p "$entry"
      cp -pR "$1/$entry/." "$entry/"
      entry=$entry/
    elif [ -s "$1/$entry" ]; then
      cp -pR "$1/$entry" "$entry"
    else
      continue
    fi
    chown -hR "$owner" "$entry"
    find "$entry" -exec sync {} + 2>/dev/null || sync
  done
  [ -z "$3" ] || chown "$owner" .
  flush .
}

# keep_copy VOLUME DIRECTORY: copies a whole volume to a directory in the old agent's data.
keep_copy() {
  (umask 077 && mkdir -p -- "$2")
  cp -a -- "$1/." "$2/"
  chown -hR "$(stat -L -c %u:%g "$2/../serf")" "$2"
  chmod 700 -- "$2"
  sync
}

# identify_log DIRECTORY: the creation time tells files apart whose inode was reused.
identify_log() {
  cd -- "$1" || exit
  for file in "$bolt_log" "$wal_log"; do
    [ -e "$file" ] || continue
    TZ=UTC LC_ALL=C stat -c '%n %i %w' "$file"
    return
  done
}

# block_bolt DIRECTORY: if the log is a WAL, makes raft.db a dangling link, and prints "blocked".
block_bolt() {
  cd -- "$1" || exit
  [ -e "$bolt_log" ] || [ -L "$bolt_log" ] || [ ! -e "$wal_log" ] || ln -s "$no_log" "$bolt_log"
  [ "$(readlink "$bolt_log")" != "$no_log" ] || echo blocked
}

unblock_bolt() {
  cd -- "$1" || exit
  [ "$(readlink "$bolt_log")" != "$no_log" ] || rm "$bolt_log"
}
