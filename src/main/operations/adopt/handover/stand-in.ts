/**
 * Turns the old agent's systemd unit into a stand-in for the container, and back. The unit stays active throughout: stopping it would stop
 * the units that depend on it.
 */
import { CLUSTER_LABEL } from '../../../../shared/desired/labels.js';
import { DROP_IN_NAME } from '../../../../shared/operations/adopt/steps.js';
import { SYSTEMD_LIST } from '../../../../shared/shell/systemd.js';
import { STOP_SECONDS } from '../../../engine/apply/steps/halt.js';

/** How long dependent units wait for a leader: the other servers may be down. */
const LEADER_SECONDS = 60;

/**
 * Arguments: action and cluster ID. It never starts or stops the container: package scripts stop and restart the unit, without regard for
 * quorum. Not `docker kill`, after which Docker no longer restarts a container. The unit takes exit codes 1 and 2 for success.
 */
const STAND_IN = `PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin
label=label=${CLUSTER_LABEL}=$2
stopped=/run/consul-stand-in-$2
fail() { echo "$1" >&2; exit 69; }
agent() { timeout 20 docker ps -q --filter "$label" "$@" | head -n 1; }
reload() {
  pid=$(docker inspect -f '{{.State.Pid}}' "$(agent)" 2>/dev/null) && [ "$pid" -gt 0 ] && kill -HUP "$pid" ||
    fail 'The Consul container is not running.'
}
has_leader() {
  answer=$(timeout 10 docker exec "$(agent)" consul catalog services 2>&1) || case $answer in *'code: 403'*) ;; *) return 1 ;; esac
}
case $1 in
reload) reload ;;
stop)
  : >"$stopped"
  echo 'Consul keeps running in its container. Use Raftyard to stop or restart it.'
  ;;
start)
  if systemctl list-jobs --no-legend | grep -q ' docker\\.service  *start  *waiting'; then
    echo 'Docker starts after this unit, so it cannot wait for Consul.'
    exit 0
  fi
  [ -n "$(agent -a)" ] || { echo 'No Consul container was found on this host.'; exit 0; }
  end=$(($(cut -d . -f 1 /proc/uptime) + ${LEADER_SECONDS}))
  until has_leader; do
    [ "$(cut -d . -f 1 /proc/uptime)" -lt "$end" ] || { echo 'Consul is not running, or has no leader.' >&2; exit 0; }
    sleep 0.5
  done
  [ ! -e "$stopped" ] || { rm -f "$stopped"; reload; }
  ;;
esac`;

/** Every script takes the unit, and whether it was enabled. */
const UNIT = `unit=$1
lasting=/etc/systemd/system/$unit.d/${DROP_IN_NAME}
until_boot=/run/systemd/system/$unit.d/${DROP_IN_NAME}
value() { name=$1; shift; systemctl show -p "$name" -- "$@" | sed -n "s/^$name=//p"; }
${SYSTEMD_LIST}
remove() { rm -f "$1"; rmdir "\${1%/*}" 2>/dev/null || true; }
write() { mkdir -p -m 755 "\${1%/*}"; cat >"$1.new"; chmod 644 "$1.new"; sync "$1.new" 2>/dev/null || sync; mv "$1.new" "$1"; }
note_bound() {
  for other in $(systemd_list BoundBy "$unit"); do ! systemctl -q is-active -- "$other" || printf '%s\\n' "$other"; done >>"$home/bound"
}
start_bound() {
  [ ! -s "$home/bound" ] || systemctl --no-block start -- $(sort -u "$home/bound") || true
  rm -f "$home/bound"
}
`;

/**
 * More arguments: signal and cluster ID. The drop-in is in /run at first, so that a reboot during the copy starts the old agent, whose data is
 * still current. The prefix `+` lifts the unit's sandbox. systemd would break an ordering cycle with Docker by not starting one of its units.
 */
export const STOP_UNIT = `${UNIT}write "$home/stand-in.sh" <<'SCRIPT'
${STAND_IN}
SCRIPT
run="/bin/sh $home/stand-in.sh"
[ "$(systemctl --version | sed -n '1s/^systemd \\([0-9]*\\).*/\\1/p')" -lt 231 ] || run=+$run
later=$unit known=
while [ "$later" != "$known" ]; do
  known=$later
  more=$(systemd_list Before $known)
  later=$(printf '%s\\n' $known $more | sort -u)
done
after=After=docker.service
! printf '%s\\n' "$later" | grep -qx docker.service || after=
write "$until_boot" <<UNIT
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
TimeoutStartSec=${LEADER_SECONDS * 3}
ExecCondition=
ExecStartPre=
ExecStart=
ExecStart=$run start $4
ExecStartPost=
ExecReload=
ExecReload=$run reload $4
ExecStop=
ExecStop=$run stop $4
ExecStopPost=
UNIT
remove "$lasting"
systemctl daemon-reload
if [ "$(value LoadState "$unit")" != loaded ] || value ExecStart "$unit" | grep -qvF "$home/stand-in.sh"; then
  echo "another drop-in overrides $until_boot" >&2
  exit 1
fi
note_bound
group=$(value ControlGroup "$unit")
signal=$3 tries=0
while [ -n "$group" ] && cat /proc/[0-9]*/cgroup 2>/dev/null | cut -d : -f 3- | grep -qxF -- "$group"; do
  [ -z "$signal" ] || systemctl kill -s "$signal" -- "$unit" 2>/dev/null || true
  signal= tries=$((tries + 1))
  [ "$tries" -lt ${STOP_SECONDS * 10} ] || signal=KILL
  [ "$tries" -lt ${STOP_SECONDS * 20} ]
  sleep 0.1
done
`;

/** Fails if the host has rebooted since {@link STOP_UNIT}: the old agent has then run again. */
export const RETIRE_UNIT = `${UNIT}write "$lasting" <"$until_boot"
sync "\${lasting%/*}" /etc/systemd/system 2>/dev/null || sync
`;

/** Earlier releases disabled the unit, and a failed agent leaves it inactive. */
export const ACTIVATE_STAND_IN = `${UNIT}[ -e "$lasting" ] || exit 0
remove "$until_boot"
[ "$2" = false ] || systemctl --no-reload -q enable -- "$unit"
systemctl daemon-reload
systemctl reset-failed -- "$unit" 2>/dev/null || true
systemctl --no-block start -- "$unit"
start_bound
`;

/**
 * Does not wait: with `Type=notify`, a single server never reports that it is ready. Until {@link RELEASE_UNIT}, the unit has no `ExecStop`,
 * which is often `consul leave`, and no automatic restart, which would restart its dependents.
 */
export const START_UNIT = `${UNIT}note_bound
write "$until_boot" <<UNIT
[Service]
Restart=no
ExecStop=
ExecStopPost=
UNIT
remove "$lasting"
[ "$2" = false ] || systemctl --no-reload -q enable -- "$unit"
systemctl daemon-reload
systemctl reset-failed -- "$unit" 2>/dev/null || true
if [ "$(value SubState "$unit")" = exited ] || grep -qs stand-in.sh "/proc/$(value MainPID "$unit")/cmdline"; then
  systemctl --no-block --job-mode=ignore-dependencies restart -- "$unit"
else
  systemctl --no-block start -- "$unit"
fi
`;

export const RELEASE_UNIT = `${UNIT}remove "$until_boot"
systemctl daemon-reload
start_bound
`;

/** Filters the end of an agent's log. Consul's reason can have several lines, and others follow it. */
export const EXIT_REASON = `{
  log=$(cat)
  printf '%s\\n' "$log" | sed -n '/Error starting agent/,$p' | grep -v INFO || printf '%s\\n' "$log" | tail -n 3
} | tr -s '|[:space:]' ' ' | cut -c -350 | sed 's/^ $//'`;

/** A unit whose condition fails stays inactive. Prints what the agent logged, and otherwise what systemd did. */
export const UNIT_RUNS = `${UNIT}[ -z "$(value Job "$unit" | sed 's/^0$//')" ] || exit 0
case $(value ActiveState "$unit") in failed | inactive)
  journalctl -q -o cat -n 100 "_SYSTEMD_INVOCATION_ID=$(value InvocationID "$unit")" | ${EXIT_REASON} | grep . >&2 || journalctl -q -o cat -n 5 -u "$unit" >&2
  exit 1
esac
`;
