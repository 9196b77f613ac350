/**
 * The read-only preflight script: one POSIX sh script that prefixes every output line with the name of its section. Parts with a parser of
 * their own are nested sections, so that their lines cannot be mistaken for those of another part. Starting processes is most of its
 * cost, so its usual paths use the shell's own means.
 */

import { hooks } from '../../../shared/capabilities/contract/index.js';
import { SCRIPT_VALUES } from '../../../shared/plan/index.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { FIREWALL_SCRIPT, UNIT_FUNCTIONS } from '../../host/firewall/read.js';
import { LINES_FUNCTION } from '../../host/script-sections.js';
import { CHANGEABLE } from '../../probes/changeable-path.js';
import { MAIN_PARTS } from '../capabilities.js';
import { FILES_FUNCTION } from './file-digests.js';
import { INSTALLER_SCRIPT } from './installer.js';
import { OBSTACLES_FUNCTION } from './obstacles.js';

/** Section for the output of {@link FIREWALL_SCRIPT}. */
export const FIREWALL = 'firewall';

/** Wraps a script in a shell function with a subshell, which isolates its settings, functions and `exit`. */
const asFunction = (name: string, script: string): string => `${name}() (\n${script}\n)\n`;

/** Prints the host's clock. The rest of the script is sent after this answer and prints it again; the faster answer is more accurate. */
export const CLOCK_SCRIPT = 'echo "clock=$(date +%s%N)"\n';

/**
 * Prints the host's listening sockets: from ss (before iproute2 4.5 without `-H`), else from netstat, else from the kernel, which does not
 * report the programs.
 */
export const LISTENERS_SCRIPT = `found=$(ss -H -lntup 2>/dev/null || ss -lntup 2>/dev/null)
if [ -n "$found" ]; then lines ss "$found"; exit; fi
found=$(netstat -lntup 2>/dev/null || netstat -lntu 2>/dev/null)
if [ -n "$found" ]; then lines netstat "$found"; exit; fi
for protocol in tcp tcp6 udp udp6; do
  lines "proc-$protocol" "$(sed 1d "/proc/net/$protocol" 2>/dev/null)"
done`;

/** Bytes of the state file that the scripts print. */
export const MAX_STATE_BYTES = 2 * 1024 * 1024;

const PRINT_STATE = `printf %s state= $(head -c ${MAX_STATE_BYTES} -- "$state" | base64) "$newline"`;
const PRINT_DISK = `found=$(df -Pk /var/lib/docker /var/lib /var / 2>/dev/null)
case $found in *"$newline"*) found=\${found#*"$newline"}; lines df "\${found%%"$newline"*}" ;; esac`;

/**
 * A quick health check of a running cluster's host, as the login user: clock, free space, the state file if it is world-readable, the
 * result and time of the last daily snapshot, and listening sockets. Arguments: the state file, the snapshot unit, and the snapshot
 * directory.
 */
export const HOST_HEALTH_SCRIPT = `${CLOCK_SCRIPT}${SEARCH_PATH}
${LINES_FUNCTION}state=$1
[ ! -r "$state" ] || ${PRINT_STATE}
${PRINT_DISK}
result=$(systemctl show -p Result "$2.service" 2>/dev/null | sed -n 's/^Result=//p')
[ -z "$result" ] || echo "snapshot=$result"
if [ "\${result:-success}" != success ]; then stat -c 'snapshots=%Z' -- "$3" 2>/dev/null
elif [ -r "$3" ]; then
  # systemd forgets a failure at a reboot, so the newest archive decides. Its name is its time.
  newest=$(ls -1 -- "$3" | sed -n 's/^\\(20..-..-..\\)T\\(..\\)-\\(..\\)-\\(..\\)Z[.]snap$/\\1 \\2:\\3:\\4/p' | sort | tail -n 1)
  [ -z "$newest" ] || date -u -d "$newest" +snapshots=%s 2>/dev/null
# Only root can read the folder; the timer's script gives it the time of the newest archive.
else stat -c 'snapshots=%Y' -- "$3" 2>/dev/null
fi
${asFunction('look_at_listeners', LISTENERS_SCRIPT)}look_at_listeners
exit 0
`;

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
${asFunction('look_at_firewall', FIREWALL_SCRIPT)}${CHANGEABLE}${UNIT_FUNCTIONS}[ -r /etc/os-release ] && lines os "$(grep -E '^(ID|PRETTY_NAME)=' /etc/os-release)"
found=$(uname -rm)
echo "kernel=\${found% *}"
echo "machine=\${found##* }"
if [ -d /run/systemd/system ]; then echo systemd=yes; else echo systemd=no; fi
if [ -r /sys/fs/selinux/enforce ]; then echo "selinux=$(cat /sys/fs/selinux/enforce)"; fi
if have ip; then own_addresses=$(ip -o addr show 2>/dev/null); lines addr "$own_addresses"
elif have hostname; then hostname -I 2>/dev/null | tr ' ' '\\n' | sed -n 's/^\\(..*\\)$/plain-addr=\\1/p'; fi
${asFunction('look_at_listeners', LISTENERS_SCRIPT)}look_at_listeners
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
if [ -e "$workdir" ] && [ ! -d "$workdir" ]; then echo workdir=not-a-directory; fi
inner="$workdir"
if [ -e "$workdir/.raftyard" ] || [ -L "$workdir/.raftyard" ]; then inner="$workdir/.raftyard"; fi
lines workdir-changeable "$(changeable "$inner" 2>/dev/null)"
state="$workdir/.raftyard/state.json"
if [ -f "$state" ]; then
  ${PRINT_STATE}
fi
${hooks(MAIN_PARTS, 'preflightScript').join('\n')}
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
${PRINT_DISK}
exit 0
`;

/** Prints the free space of a path's file system in the format of `df -Pk`. */
export const DISK_SCRIPT = 'df -Pk -- "$1" 2>/dev/null | sed -n "2s/^/df=/p"; exit 0\n';
