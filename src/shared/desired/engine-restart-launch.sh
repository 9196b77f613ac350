# restart_docker restart CLIENT [SOURCE TARGET]...
#   Restarts Docker and its containers. Each TARGET is replaced by its SOURCE, and restored if Docker does not start.
#   CLIENT is empty, or a Consul client that is killed, so that it does not leave its cluster.
# restart_docker write [SOURCE TARGET]...   Replaces the files in the same way, and leaves Docker running.
# restart_docker check    Fails if a restart would delete a container.
# restart_docker resume   Waits for an earlier restart, and starts the containers that it left stopped.
# The work goes on if the caller is killed or loses its connection.
restart_docker() (
  : "${restart_home:?}" "${restart_program:?}"
  if [ -d "$restart_home" ]; then flock 9 9<"$restart_home" || true; fi
  mkdir -p "$restart_home" && chmod 700 "$restart_home" && cd "$restart_home" && exec 9<. && flock -w 10 9 || exit 1
  printf %s "$restart_program" >restart.sh || exit 1
  true >result && exec 8<result || exit 1
  set -- sh restart.sh "$@"
  # Outside the login's scope, it also survives logind's KillUserProcesses.
  if systemd-run --scope --quiet true </dev/null >/dev/null 2>&1; then set -- systemd-run --scope --quiet "$@"; fi
  setsid "$@" </dev/null >result 2>log &
  code=0
  wait $! || code=$?
  cat <&8
  exit "$code"
)
