/**
 * Defines `reload COREFILE TEXT PROCESS…`, which prints the time of the reload. It ignores signals, so that it cannot leave a file that the resolver has
 * not loaded. `docker kill` is not used, because any signal that it sends suspends the container's restart policy.
 */
export const RELOAD_FUNCTION = `reload() (
  trap '' HUP INT PIPE TERM
  umask 022
  printf %s "$2" >"$1.new" && { sync -- "$1.new" 2>/dev/null || sync; } && mv -f -- "$1.new" "$1" || exit
  shift 2
  date +%s.%N
  kill -USR1 "$@"
)`;
