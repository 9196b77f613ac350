/** The script that leaves a host with one running agent if the run of its handover is gone. It follows the stages as `handBack` does. */
import { CLUSTER_LABEL } from '../../../../shared/desired/labels.js';
import { retiredName } from '../../../../shared/operations/adopt/steps.js';
import { commandLine, quote, SEARCH_PATH } from '../../../../shared/shell/quote.js';
import { directoryOf, type Site, WATCHED } from '../../../engine/state/adoption-record.js';
import { COPY_DATA, KEEP_COPY } from './data.js';
import { BLOCK_BOLT, IDENTIFY, UNBLOCK_BOLT } from './log-store.js';
import { PROCESS_RUNS, START_PROCESS, STOP_PROCESS } from './old-agent.js';
import {
  ACTIVATE_STAND_IN,
  RELEASE_UNIT,
  RETIRE_UNIT,
  START_UNIT,
  STOP_UNIT,
  UNIT_RUNS,
} from './stand-in.js';

/** How long a run may be silent. */
const LEASE_SECONDS = 15;

/** How the removed container was created. */
export const SAVED_CONTAINER = 'container.json';

/** Sets `$lease`, which a reboot removes, and `$service`, and defines `dismiss`. */
export const watchdogNames = (cluster: string): string => `lease=/run/consul-handover-${cluster.slice(0, 8)}
service=raftyard-handover-${cluster.slice(0, 8)}.service
dismiss() {
  rm -f "$home/${WATCHED}" "$lease" "/etc/systemd/system/$service" "/etc/systemd/system/multi-user.target.wants/$service"
}
`;

/** In its own shell, because `set -e` has no effect in a condition. */
const call = (script: string, ...args: string[]): string =>
  commandLine(['sh', '-euc', script, 'sh', ...args]);

/** Returns the commands for the old agent. `state` fails unless it runs, and prints something else after each restart. */
function oldAgentCommands({ record, cluster }: Site) {
  const { origin } = record.agent;
  const nothing = { settle: ':', retire: ':', standIn: ':' };
  if (origin.form === 'process')
    return {
      ...nothing,
      start: call(START_PROCESS),
      state: call(PROCESS_RUNS),
      stop: call(STOP_PROCESS, String(origin.pid), 'KILL'),
    };
  if (origin.form === 'unit') {
    const unit = [origin.unit, String(origin.enabled)];
    return {
      start: call(START_UNIT, ...unit),
      state: call(UNIT_RUNS, origin.unit),
      stop: call(STOP_UNIT, ...unit, 'KILL', cluster),
      settle: call(RELEASE_UNIT, ...unit),
      retire: call(RETIRE_UNIT, ...unit),
      standIn: call(ACTIVATE_STAND_IN, ...unit),
    };
  }
  const { Name, MaximumRetryCount } = origin.restart;
  const [id, policy] = [quote(origin.id), MaximumRetryCount > 0 ? `${Name}:${MaximumRetryCount}` : Name];
  return {
    ...nothing,
    // Docker refuses to give a container the name that it has.
    start: `docker rename ${id} ${quote(origin.name)}; docker update --restart ${quote(policy)} ${id}; docker start ${id}`,
    state: `container_state ${id}`,
    stop: `docker update --restart no ${id} && docker stop -t 0 ${id} && { docker rename ${id} ${quote(retiredName(origin.name))} || :; }`,
  };
}

/** `stays STATE START` succeeds if an agent runs for five seconds. It has three attempts: at boot, its address may be missing at first. */
const STAYS = `container_state() { docker inspect -f '{{.State.Status}} {{.State.StartedAt}}' "$1" | grep '^running'; }
stays() {
  for attempt in 1 2 3; do
    $2
    first=$($1) && sleep 5 && now=$($1) && [ "$now" = "$first" ] && return 0
    sleep 2
  done
  return 1
}`;

/**
 * Reads and edits the layout that `writeStage` gives the record. Only the indentation tells its own keys from those of a service's
 * metadata. A sole server's log is not that of the volume after a copy.
 */
const STAGE = `at_stage() { grep -q "^  \\"stage\\": \\"$1\\"" record.json; }
sole() { sed -n '/^  "sole": {/,/^  }/p' record.json; }
sole_has() { sole | grep -qF "$1"; }
set_stage() {
  sole_has '"damaged": ' && drop= || drop='/^  "sole": {/,/^  }/d'
  sed -e "s/^  \\"stage\\": .*/  \\"stage\\": \\"$1\\",/" -e "$drop" record.json >record.new &&
    { sync record.new || sync; } && mv record.new record.json && { sync . || sync; }
}`;

/** The docker program cannot create a container from the Engine API's options. The engine cancels a request whose sender has gone. */
const CREATE = `create_own() {
  {
    printf 'POST /containers/create?name=%s HTTP/1.0\\r\\nContent-Type: application/json\\r\\n' "$name"
    printf 'Content-Length: %s\\r\\n\\r\\n' $(wc -c <${SAVED_CONTAINER})
    cat ${SAVED_CONTAINER}
    for second in $(seq 60); do [ -n "$(own)" ] || sleep 1; done
  } | docker system dial-stdio
}`;

export function watchdogScript(site: Site, container: string, volume: string): string {
  const { cluster } = site;
  const { dataDir, nodeId, origin } = site.record.agent;
  const old = oldAgentCommands(site);
  return `# Written by Raftyard. Starts the agent that has the current data if an adoption is interrupted.
${SEARCH_PATH}
export home=${quote(directoryOf(cluster))}
name=${quote(container)} data=${quote(dataDir)}
${watchdogNames(cluster)}${STAYS}
${STAGE}
${CREATE}
own() { docker ps -aq --filter ${quote(`label=${CLUSTER_LABEL}=${cluster}`)} --filter "name=^/?$name\\$" "$@"; }
own_state() { container_state "$(own)"; }
start_own() { docker update --restart always "$(own)"; docker start "$(own)"; }
remove_own() { id=$(own) && { [ -z "$id" ] || docker rm -fv "$id"; }; }
find_volume() { volume=$(docker volume inspect -f '{{.Mountpoint}}' ${quote(volume)}); }
copy() { ${call(COPY_DATA)} "$1" "$2" '' ${quote(nodeId)}; }
old_state() { ${old.state}; }
start_old() { ${old.start}; }
stop_old() { ${old.stop}; }
stand_in() { ${old.standIn}; }

run_old() {
  echo 'Starting the old agent.'
  ${call(BLOCK_BOLT, dataDir)} || return
  stays old_state start_old
  failed=$?
  [ $failed = 0 ] || sole_has '"damaged": ' || [ ! -s ${SAVED_CONTAINER} ] || { leave_old && run_own; return; }
  ${old.settle}
  [ $failed = 0 ] || { ${old.start}; ${old.settle}; false; }
}
leave_old() {
  find_volume && stop_old && ${call(UNBLOCK_BOLT, dataDir)} && { [ "$old" = damaged ] || copy "$data" "$volume"; } &&
    ${old.retire} && set_stage copied
}
run_own() {
  echo 'Starting the container.'
  [ -n "$(own)" ] || create_own
  start_own && stand_in
}
# One that was never started may not have been checked, and one that is stopped was on its way out.
keep_own() {
  [ -n "$(own --filter status=running --filter status=restarting)" ] && stays own_state : && run_own
}
has_log() { ! sole_has '"file": ' || sole_has "\\"file\\": \\"$(${call(IDENTIFY)} "$volume")\\""; }

take_over() {
  if at_stage original; then
    case $old in
    valid) run_old ;;
    damaged) leave_old && run_own ;;
    esac
  elif at_stage copied && find_volume; then
    if sole_has '"damaged": '; then
      kept=$data/$(sole | grep -o 'raftyard-damaged-[0-9TZ]*' | tail -n 1)
      [ "$old" = valid ] && remove_own && ${call(KEEP_COPY)} "$volume" "$kept" && set_stage original && run_old
    elif keep_own; then
      :
    elif [ "$old" = valid ] && has_log && remove_own && copy "$volume" "$data" && set_stage original; then
      run_old
    else
      run_own
    fi
  fi
}

is_alive() { renewed=$(stat -c %Y "$lease" 2>/dev/null) && [ $(($(date +%s) - renewed)) -le ${LEASE_SECONDS} ]; }
needs_docker() { ${origin.form === 'container' ? ':' : 'at_stage copied'}; }
cd "$home" && exec 9<. || exit 1
while :; do
  while [ -e ${WATCHED} ] && is_alive; do sleep 0.5; done
  while [ -e ${WATCHED} ] && needs_docker && command -v docker >/dev/null && ! docker version >/dev/null 2>&1; do sleep 1; done
  flock 9 || exit 1
  [ -e ${WATCHED} ] || exit 0
  is_alive || break
  flock -u 9
done
read -r run old <${WATCHED}
echo "none $old" >${WATCHED}.new && mv ${WATCHED}.new ${WATCHED} || exit 1
take_over
dismiss
`;
}
