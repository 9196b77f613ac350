# Steps on an old agent that is a plain process. How it was started is saved in $home, and stays on the host: it may contain secrets.
: "${home:?}" "${stop_seconds:?}"

arguments_in() { tr '\0' '\n' <"$1" | sed 1d; }

# Linux marks the path of a file that was replaced as deleted.
plain_path() { sed 's/ (deleted)$//'; }

# Prints the processes that have the saved arguments and program. A PID does not survive a restart.
agent_processes() {
  # shellcheck disable=SC2013 # These paths have no spaces.
  for file in $(grep -l agent /proc/[0-9]*/cmdline); do
    dir=${file%/cmdline}
    [ "$(readlink "$dir/exe" | plain_path)" = "$(plain_path <program)" ] || continue
    [ "$(arguments_in "$file")" = "$(arguments_in cmdline)" ] || continue
    echo "${dir#/proc/}"
  done 2>/dev/null
}

# save_process PID: saves nothing unless that is an agent outside of a container.
save_process() {
  cd -- "$home" || exit
  proc=/proc/$1
  [ "$(arguments_in "$proc/cmdline" 2>/dev/null | sed -n 1p)" = agent ] || return 0
  [ "$(readlink "$proc/ns/pid")" = "$(readlink /proc/self/ns/pid)" ] || return 0
  for part in cmdline environ status; do cat "$proc/$part" >"$part"; done
  readlink "$proc/exe" >program
  readlink "$proc/cwd" >cwd
  if [ -f "$proc/fd/1" ]; then readlink "$proc/fd/1"; else echo /dev/null; fi >output
}

# stop_process PID SIGNAL
stop_process() {
  save_process "$1"
  [ -s program ]
  for pid in $(agent_processes); do kill -s "$2" "$pid"; done
  tries=0
  while pids=$(agent_processes) && [ -n "$pids" ]; do
    tries=$((tries + 1))
    # shellcheck disable=SC2086 # A list of numbers.
    [ "$tries" -lt $((stop_seconds * 5)) ] || kill -s KILL $pids
    [ "$tries" -lt $((stop_seconds * 10)) ]
    sleep 0.2
  done
}

saved_ids() { sed -n "s/^$1:[[:space:]]*//p" status; }

# Turns texts that end with NUL into quoted words.
quoted_words() { sed -z "s/'/'\\\\''/g; s/^/'/; s/\$/' /" | tr -d '\0'; }

quoted_path() { plain_path <"$1" | tr '\n' '\0' | quoted_words; }

# The environment is passed in a script, since every user can read argument lists.
start_process() {
  cd -- "$home" || exit
  [ -s program ] && [ -z "$(agent_processes)" ] || return 0
  cat >start <<START
export PATH $(grep -z '^[A-Za-z_][A-Za-z0-9_]*=' environ | quoted_words)
cd $(quoted_path cwd)
command exec >>$(quoted_path output) 2>&1
exec $(quoted_path program) $(sed -z 1d cmdline | quoted_words) </dev/null
START
  user=+$(saved_ids Uid | cut -f2):+$(saved_ids Gid | cut -f2)
  groups=$(saved_ids Groups | sed 's/ *$//; s/ /,/g')
  setsid env -i "$(command -v chroot)" --userspec="$user" --groups="$groups" / /bin/sh <start >/dev/null 2>&1 9<&- &
  sleep 1
}

# Fails with the agent's reason if it has exited.
process_runs() {
  cd -- "$home" || exit
  if [ ! -s program ] || [ -n "$(agent_processes)" ]; then return 0; fi
  tail -n 100 -- "$(plain_path <output)" | exit_reason >&2
  fail "see $(plain_path <output)"
}
