# Steps that turn the old agent's systemd unit into a stand-in for the container, and back. The unit stays active throughout: stopping it
# would stop the units that depend on it.
: "${home:?}" "${cluster:?}" "${unit?}" "${was_enabled?}" "${drop_in:?}" "${stop_seconds:?}" "${leader_seconds:?}" "${stand_in_program?}"

lasting=/etc/systemd/system/$unit.d/$drop_in
until_boot=/run/systemd/system/$unit.d/$drop_in

property() { systemctl show -p "$1" -- "$unit" | sed -n "s/^$1=//p"; }

# write_public PATH COMMAND...
write_public() (
  umask 022
  mkdir -p "${1%/*}"
  write_file "$@"
)

remove_drop_in() {
  rm -f "$1"
  rmdir "${1%/*}" 2>/dev/null || true
}

# The units that are bound to this one stop with its agent.
note_bound() {
  for other in $(systemd_list BoundBy "$unit"); do ! systemctl -q is-active -- "$other" || log "$other"; done >>"$home/bound"
}

start_bound() {
  # shellcheck disable=SC2046 # A list of units.
  [ ! -s "$home/bound" ] || systemctl --no-block start -- $(sort -u "$home/bound") || true
  rm -f "$home/bound"
}

# Earlier releases disabled the unit, and a failed agent leaves it inactive.
prepare_start() {
  [ "$was_enabled" = false ] || systemctl --no-reload -q enable -- "$unit"
  systemctl daemon-reload
  systemctl reset-failed -- "$unit" 2>/dev/null || true
}

# Sets $after. systemd would break an ordering cycle with Docker by not starting one of its units.
# shellcheck disable=SC2086 # Lists of units.
order_after_docker() {
  later=$unit
  known=
  while [ "$later" != "$known" ]; do
    known=$later
    more=$(systemd_list Before $known)
    later=$(printf '%s\n' $known $more | sort -u)
  done
  after=After=docker.service
  ! log "$later" | grep -qx docker.service || after=
}

# The prefix + lifts the unit's sandbox.
stand_in_settings() {
  run="/bin/sh $home/stand-in.sh"
  [ "$(systemctl --version | sed -n '1s/^systemd \([0-9]*\).*/\1/p')" -lt 231 ] || run=+$run
  cat <<UNIT
# Raftyard runs this agent in a container. This unit only waits for it, and forwards reloads.
# Its own data is stale: go back with raftyard adopt --undo. Remove this file yourself only after the cluster was destroyed.
[Unit]
Description=Stand-in for the Consul container
ConditionPathExists=
AssertPathExists=
Wants=docker.service
$after

[Service]
Type=oneshot
RemainAfterExit=yes
Restart=no
RestartForceExitStatus=
SuccessExitStatus=1 2 SIGKILL SIGTERM
User=root
Group=root
WorkingDirectory=/
# systemd would give these directories to root.
RuntimeDirectory=
StateDirectory=
CacheDirectory=
LogsDirectory=
EnvironmentFile=
WatchdogSec=0
TimeoutStartSec=$((leader_seconds * 3))
ExecCondition=
ExecStartPre=
ExecStart=
ExecStart=$run start $cluster
ExecStartPost=
ExecReload=
ExecReload=$run reload $cluster
ExecStop=
ExecStop=$run stop $cluster
ExecStopPost=
UNIT
}

# end_unit_processes SIGNAL: kills them if they ignore the signal, and fails if they still do not end.
end_unit_processes() {
  group=$(property ControlGroup)
  signal=$1
  tries=0
  while [ -n "$group" ] && cat /proc/[0-9]*/cgroup 2>/dev/null | cut -d : -f 3- | grep -qxF -- "$group"; do
    [ -z "$signal" ] || systemctl kill -s "$signal" -- "$unit" 2>/dev/null || true
    signal=
    tries=$((tries + 1))
    [ "$tries" -lt $((stop_seconds * 10)) ] || signal=KILL
    [ "$tries" -lt $((stop_seconds * 20)) ]
    sleep 0.1
  done
}

# stop_unit SIGNAL: the drop-in is in /run at first, so that a reboot during the copy starts the old agent, whose data is still current.
stop_unit() {
  write_public "$home/stand-in.sh" printf %s "$stand_in_program"
  order_after_docker
  write_public "$until_boot" stand_in_settings
  remove_drop_in "$lasting"
  systemctl daemon-reload
  if [ "$(property LoadState)" != loaded ] || property ExecStart | grep -qvF "$home/stand-in.sh"; then
    fail "another drop-in overrides $until_boot"
  fi
  note_bound
  end_unit_processes "$1"
}

# Fails if the host has rebooted since stop_unit: the old agent has then run again.
retire_unit() {
  write_public "$lasting" cat <"$until_boot"
  flush /etc/systemd/system
}

activate_stand_in() {
  [ -e "$lasting" ] || return 0
  remove_drop_in "$until_boot"
  prepare_start
  systemctl --no-block start -- "$unit"
  start_bound
}

# Does not wait: with Type=notify, a single server never reports that it is ready. Until release_unit, the unit has no ExecStop, which is
# often "consul leave", and no automatic restart, which would restart its dependents.
start_unit() {
  note_bound
  write_public "$until_boot" printf '%s\n' '[Service]' Restart=no ExecStop= ExecStopPost=
  remove_drop_in "$lasting"
  prepare_start
  if [ "$(property SubState)" = exited ] || grep -qs stand-in.sh "/proc/$(property MainPID)/cmdline"; then
    systemctl --no-block --job-mode=ignore-dependencies restart -- "$unit"
  else
    systemctl --no-block start -- "$unit"
  fi
}

release_unit() {
  remove_drop_in "$until_boot"
  systemctl daemon-reload
  start_bound
}

# Fails with what the agent logged, or else with what systemd did. A unit whose condition fails stays inactive.
unit_runs() {
  [ -z "$(property Job | sed 's/^0$//')" ] || return 0
  case $(property ActiveState) in failed | inactive) ;; *) return 0 ;; esac
  journalctl -q -o cat -n 100 "_SYSTEMD_INVOCATION_ID=$(property InvocationID)" | exit_reason | grep . >&2 ||
    journalctl -q -o cat -n 5 -u "$unit" >&2
  return 1
}
