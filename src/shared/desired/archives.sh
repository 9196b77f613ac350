# Functions for the daily snapshots in the current directory.
: "${owner_file:?}" "${record_file:?}" "${kit_file:?}"

# Prints the archives, oldest first. An archive's name is its time.
all_archives() {
  for name in 20[0-9][0-9]-[01][0-9]-[0-3][0-9]T[0-2][0-9]-[0-5][0-9]-[0-6][0-9]Z.snap; do
    if [ -f "$name" ] && [ ! -L "$name" ]; then echo "$name"; fi
  done
}

# Leaves out the archives that a wrong clock has dated in the future.
past_archives() {
  all_archives | awk -v now="$(date -u +%Y-%m-%dT%H-%M-%SZ).snap" '$0 <= now'
}

# Prints the Raft index of an archive and the IDs of its servers, or nothing if it is damaged.
# Only the first line with an index counts: that is meta.json, which contains none of the users' data.
# The tr of BusyBox may lack character classes.
raft_state() {
  { gzip -dc <"$1" | head -c 65536 | LC_ALL=C tr -cd '\n -~'; } 2>/dev/null |
    awk -F '"Suffrage":[0-9]+,"ID":"' 'match($0, /"Index":[0-9]+/) {
      printf "%s", substr($0, RSTART + 8, RLENGTH - 8)
      for (i = 2; i <= NF; i++) printf " %s", substr($i, 1, index($i, "\"") - 1)
      print ""
      exit
    }'
}

# Prints the ID of the cluster whose archives or recovery kit are here, if that is recorded.
folder_owner() {
  [ -n "$(all_archives)" ] || [ -f "$kit_file" ] || return 0
  if [ -s "$owner_file" ]; then
    read -r id <"$owner_file" || true
    echo "$id"
  elif [ -f "$record_file" ]; then
    sed -n 's/^    "id": "\([^"]*\)".*/\1/p' "$record_file" | head -n 1
  fi
}

# Gives the folder the time of its newest archive. Other users than root can read only that.
keep_time() {
  latest=$(past_archives | tail -n 1)
  if [ -n "$latest" ]; then touch -c -r "$latest" .; else TZ=UTC0 touch -c -t 197001010000 .; fi
}
