/** Stops and starts the agent that an adoption replaces, in each of its forms. Every function can be repeated. */

import type Docker from 'dockerode';
import { originText, retiredName } from '../../../../shared/operations/adopt/steps.js';
import { msg } from '../../../../shared/text/index.js';
import { assertRunning } from '../../../engine/apply/steps/containers.js';
import { haltContainer, ignoreNotModified, STOP_SECONDS } from '../../../engine/apply/steps/halt.js';
import { runOn, type Site } from '../../../engine/state/adoption-record.js';
import { setRestartPolicy } from '../../../host/docker/restart-policy.js';
import { oldProcess } from './old-start.js';
import {
  ACTIVATE_STAND_IN,
  EXIT_REASON,
  RELEASE_UNIT,
  RETIRE_UNIT,
  START_UNIT,
  STOP_UNIT,
  UNIT_RUNS,
} from './stand-in.js';

/**
 * Defines `agents`, which prints the processes that have the saved arguments and program. A PID does not survive a restart.
 * Linux marks the path of a file that was replaced as deleted.
 */
const FIND_PROCESS = `cd -- "$home"
arguments() { tr '\\0' '\\n' <"$1" | sed 1d; }
path() { sed 's/ (deleted)$//'; }
agents() {
  for file in $(grep -l agent /proc/[0-9]*/cmdline); do
    dir=\${file%/cmdline}
    [ "$(readlink "$dir/exe" | path)" = "$(path <program)" ] && [ "$(arguments "$file")" = "$(arguments cmdline)" ] || continue
    echo "\${dir#/proc/}"
  done 2>/dev/null
}
`;

/** Argument: PID. Saves how the process was started; that may contain secrets, and stays on the host. */
const SAVE_PROCESS = `${FIND_PROCESS}proc=/proc/$1
if [ "$(arguments "$proc/cmdline" 2>/dev/null | sed -n 1p)" = agent ] && [ "$(readlink "$proc/ns/pid")" = "$(readlink /proc/self/ns/pid)" ]; then
  for name in cmdline environ status; do cat "$proc/$name" >"$name"; done
  readlink "$proc/exe" >program
  readlink "$proc/cwd" >cwd
  if [ -f "$proc/fd/1" ]; then readlink "$proc/fd/1"; else echo /dev/null; fi >output
fi
`;

/** Arguments: PID and signal. */
export const STOP_PROCESS = `${SAVE_PROCESS}[ -s program ]
for pid in $(agents); do kill -s "$2" "$pid"; done
tries=0
while pids=$(agents) && [ -n "$pids" ]; do
  tries=$((tries + 1))
  [ "$tries" -lt ${STOP_SECONDS * 5} ] || kill -s KILL $pids
  [ "$tries" -lt ${STOP_SECONDS * 10} ]
  sleep 0.2
done
`;

/** The environment is passed in a script, since every user can read argument lists. */
export const START_PROCESS = `${FIND_PROCESS}[ -s program ] && [ -z "$(agents)" ] || exit 0
ids() { sed -n "s/^$1:[[:space:]]*//p" status; }
quoted() { sed -z "s/'/'\\\\\\\\''/g; s/^/'/; s/\\$/' /" | tr -d '\\0'; }
word() { path <"$1" | tr '\\n' '\\0' | quoted; }
cat >start <<START
export PATH $(grep -z '^[A-Za-z_][A-Za-z0-9_]*=' environ | quoted)
cd $(word cwd)
command exec >>$(word output) 2>&1
exec $(word program) $(sed -z 1d cmdline | quoted) </dev/null
START
user=+$(ids Uid | cut -f2):+$(ids Gid | cut -f2)
groups=$(ids Groups | sed 's/ *$//; s/ /,/g')
setsid env -i "$(command -v chroot)" --userspec="$user" --groups="$groups" / /bin/sh <start >/dev/null 2>&1 9<&- &
sleep 1
`;

export const PROCESS_RUNS = `${FIND_PROCESS}[ ! -s program ] || [ -n "$(agents)" ] || { tail -n 100 -- "$(path <output)" | ${EXIT_REASON} >&2; echo "see $(path <output)" >&2; exit 1; }
`;

async function rename(container: Docker.Container, name: string): Promise<void> {
  if ((await container.inspect()).Name !== `/${name}`) await container.rename({ name });
}

async function changeUnit(site: Site, script: string): Promise<void> {
  const { origin } = site.record.agent;
  if (origin.form === 'unit')
    await runOn(
      site,
      script,
      [origin.unit, String(origin.enabled)],
      msg`cannot change ${originText(origin)}`,
    );
}

/** Keeps the stopped agent from starting at boot. Call it before the volume becomes current. */
export const retireOld = (site: Site): Promise<void> => changeUnit(site, RETIRE_UNIT);

/** Call it once the container runs. */
export const activateStandIn = (site: Site): Promise<void> => changeUnit(site, ACTIVATE_STAND_IN);

/** Call it after {@link startOld}, once the old agent is to stay. */
export const releaseOld = (site: Site): Promise<void> => changeUnit(site, RELEASE_UNIT);

/** Stops the old agent. It stays a member of the cluster. */
export async function stopOld(site: Site, leaves = site.record.agent.leaves): Promise<void> {
  const { origin } = site.record.agent;
  const [signal, failure] = [leaves ? 'KILL' : 'TERM', msg`cannot stop ${originText(origin)}`];
  if (origin.form === 'unit') {
    // If a script starts the agent, only its process shows what to validate before going back.
    const running = await oldProcess(site);
    if (running !== undefined) await runOn(site, SAVE_PROCESS, [String(running.pid)], failure);
    await runOn(site, STOP_UNIT, [origin.unit, String(origin.enabled), signal, site.cluster], failure);
  } else if (origin.form === 'process')
    await runOn(site, STOP_PROCESS, [String(origin.pid), signal], failure);
  else {
    const container = (await site.connection.docker()).getContainer(origin.id);
    await haltContainer(container, leaves);
    await rename(container, retiredName(origin.name));
  }
}

/** Starts the old agent as it ran before. Its data must be current. */
export async function startOld(site: Site): Promise<void> {
  const { origin } = site.record.agent;
  const failure = msg`cannot start ${originText(origin)}`;
  if (origin.form === 'unit') await runOn(site, START_UNIT, [origin.unit, String(origin.enabled)], failure);
  else if (origin.form === 'process') await runOn(site, START_PROCESS, [], failure);
  else {
    const container = (await site.connection.docker()).getContainer(origin.id);
    await rename(container, origin.name);
    await setRestartPolicy(container, origin.restart);
    await container.start().catch(ignoreNotModified);
  }
}

/** @throws RaftyardError if the old agent has exited */
export async function assertOldRuns(site: Site): Promise<void> {
  const { origin } = site.record.agent;
  const failure = msg`${originText(origin)} exited after starting`;
  if (origin.form === 'unit') await runOn(site, UNIT_RUNS, [origin.unit], failure);
  else if (origin.form === 'process') await runOn(site, PROCESS_RUNS, [], failure);
  else await assertRunning(site, (await site.connection.docker()).getContainer(origin.id), origin.name);
}
