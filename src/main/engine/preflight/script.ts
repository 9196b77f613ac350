/**
 * The read-only preflight script: one POSIX sh script that prefixes every output line with the name of its section. Parts with a parser of
 * their own are nested sections, so that their lines cannot be mistaken for those of another part. Starting processes is most of its
 * cost, so its usual paths use the shell's own means.
 */

import { hooks } from '../../../shared/capabilities/contract/index.js';
import { SCRIPT_VALUES } from '../../../shared/plan/index.js';
import { movedPath } from '../../../shared/plan/lineage/paths.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { FIREWALL_SCRIPT, UNIT_FUNCTIONS } from '../../host/firewall/read.js';
import { LINES_FUNCTION } from '../../host/script-sections.js';
import { CHANGEABLE } from '../../probes/changeable-path.js';
import { CLOCK_SCRIPT } from '../../probes/clock.js';
import { dockerDiskScript } from '../../probes/disks.js';
import { ENGINE_RESTART_SCRIPT } from '../../probes/engine-restart.js';
import { ADDRESSES_SCRIPT, LISTENERS_SCRIPT } from '../../probes/network.js';
import { MAIN_PARTS } from '../capabilities.js';
import { PRINT_STATE } from '../state/state-file.js';
import { FILES_FUNCTION } from './file-digests.js';
import { INSTALLER_SCRIPT } from './installer.js';
import { OBSTACLES_FUNCTION } from './obstacles.js';

/** Section for the output of {@link FIREWALL_SCRIPT}. */
export const FIREWALL = 'firewall';

/**
 * All checks of a preflight in one script, run as root if possible.
 *
 * Arguments: working directory, advertise address, `yes` to always check DNS, path of our systemd-resolved file, number of files, the
 * files, then the other hosts' advertise addresses (IP addresses only, because they become commands of `ip -batch`). Files are reported by
 * index; their names are never printed.
 */
export const PREFLIGHT_SCRIPT = `${CLOCK_SCRIPT}LC_ALL=C; export LC_ALL
${SEARCH_PATH}
${LINES_FUNCTION}section() { sed "s/^/$1=/"; }
own_uid=$(id -u)
have() { command -v "$1" >/dev/null 2>&1; }
look_at_firewall() (
${FIREWALL_SCRIPT}
)
${CHANGEABLE}${UNIT_FUNCTIONS}[ -r /etc/os-release ] && lines os "$(grep -E '^(ID|PRETTY_NAME)=' /etc/os-release)"
found=$(uname -rm)
echo "kernel=\${found% *}"
echo "machine=\${found##* }"
if [ -d /run/systemd/system ]; then echo systemd=yes; else echo systemd=no; fi
if [ -r /sys/fs/selinux/enforce ]; then echo "selinux=$(cat /sys/fs/selinux/enforce)"; fi
${ADDRESSES_SCRIPT}
(${LISTENERS_SCRIPT})
docker=$(command -v docker 2>/dev/null) && {
  found=$(readlink -f "$docker" 2>/dev/null) || found=$docker
  echo "docker-path=$found"
  # Docker Engine reports its version through the API. Podman's shim is a script or a link to podman.
  case $found$(head -c 2 "$docker" 2>/dev/null) in
    *podman* | *'#!') docker --version 2>/dev/null </dev/null | head -n 1 | section docker-version ;;
  esac
}
if [ -d /run/systemd/system ]; then
  for unit in docker snap.docker.dockerd; do
    echo "boot-$unit=$(unit_enabled "$unit")"
  done
elif have rc-update; then rc-update show default 2>/dev/null | grep -qw docker && echo boot-openrc=enabled || echo boot-openrc=disabled
fi
workdir=$1; advertise=$2; names=$3; resolver=$4; count=$5; shift 5
found=$(look_at_firewall "$advertise" </dev/null)
lines ${FIREWALL} "$found"
# Reuse the state of firewalld: without D-Bus, each query takes a quarter of a second.
case $found in *"$newline"firewalld-state=running*) firewalld_now=running ;; *) firewalld_now='not running' ;; esac
# An interrupted first write of the state leaves an empty directory, which counts as absent.
if [ -d "$workdir" ] && { [ -f "$workdir/.raftyard/state.json" ] || [ ! -d "$workdir/.raftyard" ] ||
  [ -n "$(find "$workdir" ! -type d ! -name 'state.json.raftyard.*' 2>/dev/null | head -n 1)" ]; }; then
  echo workdir=yes
fi
${ENGINE_RESTART_SCRIPT}
if [ -e "$workdir" ] && [ ! -d "$workdir" ]; then echo workdir=not-a-directory; fi
inner="$workdir"
if [ -e "$workdir/.raftyard" ] || [ -L "$workdir/.raftyard" ]; then inner="$workdir/.raftyard"; fi
lines workdir-changeable "$(changeable "$inner" 2>/dev/null)"
state="$workdir/.raftyard/state.json"
if [ -f "$state" ]; then
  ${PRINT_STATE}
fi
${hooks(MAIN_PARTS, 'preflightScript').join('\n')}
for moved in ${movedPath('*')}; do
  [ ! -f "$moved" ] || lines "moved \${moved#${movedPath('')}}" "$(head -c 65536 -- "$moved")"
done
due="$workdir/.raftyard/restart-due.json"
if [ -f "$due" ]; then echo "restart-due=$(head -c 4096 -- "$due" | base64 | tr -d '\\n')"; fi
if [ -f "$workdir/.raftyard/image" ]; then head -c 300 -- "$workdir/.raftyard/image" | head -n 1 | section proven; fi
if [ -f "$workdir/consul-start.sh" ]; then
  lines script-value "$(grep -m 50 -E '${SCRIPT_VALUES}' "$workdir/consul-start.sh" 2>/dev/null)"
fi
${INSTALLER_SCRIPT}${OBSTACLES_FUNCTION}look_at_obstacles $((count + 4)) "$state" "$resolver" /etc/docker/daemon.json /etc/default/docker "$@"
${FILES_FUNCTION}look_at_files "$count" "$@"
shift "$count"
if have ip && [ $# -ge 1 ]; then
  # Look up all routes in one call. The ip command of BusyBox has no batch mode.
  routes=$(for peer do echo "route get $peer"; done | ip -o -force -batch - 2>/dev/null)
  [ -n "$routes" ] || routes=$(for peer do ip -o route get "$peer" 2>/dev/null </dev/null; done)
  lines route "$routes"
fi
${dockerDiskScript()}
true
`;

/** Prints the free space of the file system of its argument. */
export const DISK_SCRIPT = `${LINES_FUNCTION}${dockerDiskScript('"$1"')}\nexit 0\n`;
