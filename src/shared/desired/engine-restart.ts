/** The script that restarts a host's Docker Engine with its containers. Plans and exports restart Docker in no other way. */

import { quote, SEARCH_PATH } from '../shell/quote.js';
import { SYSTEMD_LIST } from '../shell/systemd.js';
import { defaultAt } from '../topology/defaults.js';
import type { Topology } from '../topology/types.js';
import { CLUSTER_LABEL } from './labels.js';

/** Returns whether a document forbids restarting Docker on a busy host. Without DNS settings, as in their removal, the default holds. */
export const sparesBusyHosts = (topology: Topology): boolean =>
  (topology.dns ? topology.dns.restartDocker : defaultAt(topology, ['dns', 'restartDocker'])) === false;

/** Exists, and is locked, while a restart runs. It stays if containers remain stopped and nobody has been told yet. */
export const RESTART_HOME = '/var/lib/raftyard-docker-restart';

/** The containers that ran, one on each line: depth among its dependencies, name, state, kind, and two of those dependencies. */
export const RESTART_RECORD = `${RESTART_HOME}/ran`;

/** The lines that the script prints for its failures. Each is followed by a colon and the details. */
export const RESTART_FAILURES = {
  temporary: 'Docker was not restarted, because that would delete these containers, which have --rm',
  unchanged: 'Docker was not restarted, and nothing was changed',
  rejected: 'Docker did not start with the new settings, and has its previous ones again',
  down: 'Docker does not start; see journalctl -u docker',
  stopped: 'These containers ran before the restart of Docker, and do not run now',
} as const;

const report = (failure: keyof typeof RESTART_FAILURES): string =>
  `report ${quote(RESTART_FAILURES[failure])}`;

const label = (name: string): string => `index .Config.Labels "${name}"`;

/** Labels, names of networks and aliases of links can contain any character. `urlquery` keeps each within its word, field and line. */
const FIELDS = [
  '{{.ID}}',
  '{{.Name}}',
  '{{.State.Status}}',
  '{{.HostConfig.AutoRemove}}',
  `{{if ${label(CLUSTER_LABEL)}}}agent{{else if ${label('raftyard.resolver')}}}resolver{{else if ${label('raftyard.registrar')}}}registrar` +
    // An orchestrator replaces its containers by others.
    `{{else if or (${label('com.docker.swarm.task.id')}) (${label('io.kubernetes.pod.uid')}) (${label('com.hashicorp.nomad.alloc_id')})}}task{{else}}app{{end}}`,
  '{{urlquery .HostConfig.NetworkMode}} {{urlquery .HostConfig.PidMode}} {{urlquery .HostConfig.IpcMode}}',
  '{{range .HostConfig.Links}}{{urlquery .}} {{end}}{{range .HostConfig.VolumesFrom}}{{urlquery .}} {{end}}{{range .NetworkSettings.Networks}}{{range .Links}}{{urlquery .}} {{end}}{{end}}',
  ...['project', 'service', 'depends_on'].map(
    (key) => `{{urlquery (${label(`com.docker.compose.${key}`)})}}`,
  ),
];

/** Turns {@link FIELDS}, newest container first, into the lines of {@link RESTART_RECORD}. */
const ORDER = String.raw`function find(reference,  j) {
  sub(/^\//, "", reference); sub(/:.*/, "", reference)
  for (j = 1; j <= n; j++) if (name[j] == reference) return j
  for (j = 1; j <= n; j++) if (reference != "" && index(id[j], reference) == 1) return j
  return 0
}
function depth(i,  list, k, below) {
  if (i in known) return known[i]
  known[i] = kind[i] == "resolver" ? 0 : kind[i] == "agent" ? 1 : kind[i] == "registrar" ? n + 3 : 2
  for (k = split(needs[i], list, " "); k > 0; k--)
    if (list[k] > 0 && (below = depth(list[k])) >= known[i]) known[i] = below + 1
  return known[i]
}
$3 ~ /^(running|paused|restarting)$/ && $5 != "task" {
  gsub(/%2C/, ","); gsub(/%2F/, "/"); gsub(/%3A/, ":")
  n++; id[n] = $1; name[n] = substr($2, 2); state[n] = $3; kind[n] = $5
  modes[n] = $6; links[n] = $7; project[n] = $8; service[n] = $9; compose[n] = $10
}
END {
  for (i = 1; i <= n; i++) {
    for (k = split(modes[i], words, " "); k > 0; k--)
      if (sub(/^container:/, "", words[k]) && (j = find(words[k]))) { needs[i] = needs[i] " " j; shares[i] = name[j] }
    for (k = split(links[i], words, " "); k > 0; k--) needs[i] = needs[i] " " find(words[k])
    for (k = split(compose[i], words, ","); k > 0; k--) {
      split(words[k], part, ":")
      for (j = 1; j <= n; j++) if (project[j] == project[i] && service[j] == part[1]) {
        needs[i] = needs[i] " " j
        if (part[2] == "service_healthy") healthy[i] = healthy[i] " " name[j]
      }
    }
  }
  for (i = n; i > 0; i--) print depth(i), name[i], state[i], kind[i], ((i in shares) ? shares[i] : "-") healthy[i]
}`;

const RECORD = `# Fails if a restart would delete a container. Docker 20.10 does so even with live-restore.
inspect_all() {
  for attempt in 1 2 3; do
    found=
    # A container can disappear between the two commands.
    if ids=$(docker ps -aq) && { [ -z "$ids" ] || found=$(docker container inspect -f ${quote(FIELDS.join('|'))} $ids); }; then break; fi
    case $(systemctl is-active docker.service) in inactive | failed) break ;; esac
    [ "$attempt" != 3 ] || { ${report('unchanged')} "$(tail -n 1 log)"; return 1; }
  done
  temporary=$(printf '%s\\n' "$found" | awk -F '|' '$4 == "true" && $3 ~ /^(running|paused|restarting)$/ { print substr($2, 2) }')
  [ -z "$temporary" ] || { ${report('temporary')} $temporary; return 1; }
}
# Adds the running containers to the record, by name, because a systemd unit may recreate them.
record() {
  inspect_all || return
  now=$(printf '%s\\n' "$found" | awk -F '|' ${quote(ORDER)}) &&
    { [ ! -e ran ] || cat ran; printf '%s\\n' "$now"; } | awk 'NF && !seen[$2]++' | sort -s -n -k 1,1 >ran.new &&
    flush ran.new && mv -f ran.new ran && flush . && return
  ${report('unchanged')} "$(tail -n 1 log)"
  return 1
}
recorded() { awk "$1 { print \\$2 }" ran; }
is_live() { [ "$(docker info -f '{{.LiveRestoreEnabled}}')" = true ]; }`;

const STOP = `stop() { [ $# = 0 ] || docker stop "$@" >&2; }
# Each container gets its own stop timeout. Left to Docker, all of them would have to stop within the timeout of its unit.
stop_all() {
  [ -z "$client" ] || docker kill "$client" >&2
  stop $(recorded '$4 == "agent" || $4 == "registrar"')
  for depth in $(awk '$4 == "app" || $4 == "resolver" { print $1 }' ran | sort -nru); do
    for name in $(recorded "\\$1 == $depth && \\$3 == \\"paused\\""); do docker unpause "$name" >&2; done
    stop $(recorded "\\$1 == $depth")
  done
}`;

const RESTART = `# Replaces $2 atomically by a copy of $1, or removes it if $1 is empty. An existing file keeps its owner and mode.
put() {
  [ -n "$1" ] || { rm -f "$2"; return; }
  mkdir -p "\${2%/*}" && real=$(readlink -f "$2") || return
  if [ -e "$real" ]; then like=$real; else like=$1; fi
  cp -p "$like" "$real.new" && cat "$1" >"$real.new" && flush "$real.new" && mv -f "$real.new" "$real" && return
  rm -f "$real.new"
  return 1
}
change_files() {
  while [ $# -gt 0 ]; do
    rm -f "was.$changed"
    { [ ! -e "$2" ] || cp -p "$2" "was.$changed"; } && put "$1" "$2" || return
    changed=$((changed + 1))
    shift 2
  done
}
restore_files() {
  index=0
  while [ "$index" -lt "$changed" ]; do
    if [ -e "was.$index" ]; then put "was.$index" "$2"; else put '' "$2"; fi
    index=$((index + 1))
    shift 2
  done
}
restart_engine() {
  # Resets systemd's limit of three starts per minute.
  systemctl reset-failed docker.service docker.socket
  timeout 600 systemctl restart docker.service
}
restart_with() {
  changed=0
  if ! change_files "$@"; then
    ${report('unchanged')} "$(tail -n 1 log)"
    restore_files "$@"
  elif ! restart_engine; then
    reason=$(tail -n 2 log)
    restore_files "$@"
    if [ $# = 0 ] || ! restart_engine; then
      ${report('down')} $reason
      exit 1
    fi
    ${report('rejected')} $reason
  fi
}`;

const START = `states() {
  docker container inspect -f '{{.Name}} {{.State.Status}} {{.State.ExitCode}} {{.State.StartedAt}}' $(recorded 1)
}
# Starts the containers in the order of the record. With $repeats=no, one that has finished its work stays stopped.
start_all() {
  started=' '
  while read -r _ name was _ shares healthy; do
    case $(docker container inspect -f '{{.State.Status}} {{.State.ExitCode}}' "$name"):$repeats in
      '':* | paused* | 'exited 0:no') continue ;;
      running* | restarting*)
        # It would stay in the namespace of a process that has ended.
        case $started in *" $shares "*) docker restart "$name" ;; *) [ "$mode" = restart ] || continue ;; esac
        ;;
      *)
        limit=$(($(date +%s) + 120))
        while [ -n "$healthy" ] && [ "$(date +%s)" -lt "$limit" ] &&
          docker container inspect -f '{{if and .State.Running .State.Health}}{{.State.Health.Status}}{{end}}' $healthy | grep -q starting; do
          sleep 1
        done
        docker start "$name" && started="$started$name "
        ;;
    esac
    [ "$was" != paused ] || docker pause "$name"
  done <ran >&2
}
# An application must stay up for some seconds. If it fails, it may have needed another one without declaring that, so it is tried again.
start_and_watch() {
  for seconds in 5 5 15; do
    start_all
    repeats=no
    before=$(states)
    after=$before
    if [ -n "$(recorded '$4 == "app"')" ]; then
      sleep "$seconds"
      after=$(states)
    fi
    down=
    while read -r _ name was kind _; do
      state=$(printf '%s\\n' "$after" | grep -F "/$name ")
      case "$was $kind \${state#* }" in
        restarting*) ;;
        *' app running'* | *' app paused'*) case $before in *"$state"*) ;; *) down="$down $name" ;; esac ;;
        *' app '*) down="$down $name" ;;
        *' running'* | *' paused'* | *' restarting'*) ;;
        *) down="$down $name" ;;
      esac
    done <ran
    [ -n "$down" ] || return 0
  done
  ${report('stopped')} $down
  exit 3
}`;

/** Runs detached in {@link RESTART_HOME}, with its errors in the file `log`. */
const WORKER = `# shellcheck disable=SC2013,SC2016,SC2046,SC2086 # Names of containers are single words.
set -f
umask 022
${SEARCH_PATH}
failed=0
report() {
  failed=1
  printf '%s: ' "$1"
  shift
  printf '%s\\n' "$*"
}
flush() { sync -- "$1" 2>/dev/null || sync; }
${SYSTEMD_LIST}
${RECORD}
${STOP}
${RESTART}
${START}
mode=$1
repeats=yes
if [ "$mode" = check ]; then
  inspect_all
elif [ "$mode" = write ]; then
  shift
  changed=0
  change_files "$@" || { ${report('unchanged')} "$(tail -n 1 log)"; restore_files "$@"; }
elif [ "$mode" = restart ] && record; then
  client=$2
  shift 2
  # A service that is attached to its container ends with it, and systemd would then not restart it with Docker.
  units=
  for unit in $(systemd_list RequiredBy,BoundBy,ConsistsOf docker.service | grep '\\.service$'); do
    if systemctl -q is-active "$unit"; then units="$units $unit"; fi
  done
  if is_live; then repeats=no; else stop_all; fi
  # Stopping can take minutes, in which other containers may have been started.
  if record; then restart_with "$@"; fi
  [ "$repeats" = yes ] || is_live || repeats=yes
  [ -z "$units" ] || timeout 300 systemctl start $units
fi
if [ -s ran ]; then start_and_watch; fi
rm -rf ${RESTART_HOME}
exit "$failed"`;

/** Defines `restart_docker`. It exits with 3 if containers remain stopped; the caller removes {@link RESTART_HOME} once it has said so. */
export const RESTART_FUNCTION = `# restart_docker restart CLIENT [SOURCE TARGET]...
#   Restarts Docker and its containers. Each TARGET is replaced by its SOURCE, and restored if Docker does not start.
#   CLIENT is empty, or a Consul client that is killed, so that it does not leave its cluster.
# restart_docker write [SOURCE TARGET]...   Replaces the files in the same way, and leaves Docker running.
# restart_docker check    Fails if a restart would delete a container.
# restart_docker resume   Waits for an earlier restart, and starts the containers that it left stopped.
# The work goes on if the caller is killed or loses its connection.
restart_docker() (
  home=${RESTART_HOME}
  if [ -d "$home" ]; then flock 9 9<"$home" || true; fi
  mkdir -p "$home" && chmod 700 "$home" && cd "$home" && exec 9<. && flock -w 10 9 || exit 1
  cat >restart.sh <<'END_OF_RESTART' || exit 1
${WORKER}
END_OF_RESTART
  true >result && exec 8<result || exit 1
  set -- sh restart.sh "$@"
  # Outside the login's scope, it also survives logind's KillUserProcesses.
  if systemd-run --scope --quiet true </dev/null >/dev/null 2>&1; then set -- systemd-run --scope --quiet "$@"; fi
  setsid "$@" </dev/null >result 2>log &
  code=0
  wait $! || code=$?
  cat <&8
  exit "$code"
)`;

/** For exported scripts: defines `restart_or_fail`, which takes the arguments of `restart_docker`. */
export const RESTART_OR_FAIL = `${RESTART_FUNCTION}
restart_or_fail() {
  restart_docker "$@" >&2 || {
    # If the message cannot be printed, the next run reports these containers.
    if [ $? = 3 ] && echo 'See docker logs for the reason, and start each of them with docker start.' >&2; then rm -rf ${RESTART_HOME}; fi
    exit 1
  }
}`;
