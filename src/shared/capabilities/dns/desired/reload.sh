# reload COREFILE TEXT PROCESS...: gives the resolver new settings, and prints the time.
# It ignores signals, so that it cannot leave a file that the resolver has not loaded. It does not use "docker kill", because any signal
# from that suspends the container's restart policy.
reload() (
  trap '' HUP INT PIPE TERM
  umask 022
  write_file "$1" printf %s "$2" || exit
  shift 2
  date +%s.%N
  kill -USR1 "$@"
)
