/** Restarts the systemd service of an imported agent. */

import { lastMessages } from '../../../shared/consul/stack-trace.js';
import { RaftyardError } from '../../../shared/errors.js';
import { quote } from '../../../shared/shell/quote.js';
import { msg } from '../../../shared/text/index.js';
import type { HostConnection } from '../../host/types.js';
import { isStopped, readUnit, unitError } from '../../probes/agent/unit.js';

/**
 * $1 unit, $2 the signal to stop it with; empty for the unit's own way. Runs to its end if the connection is lost, and does not wait for
 * readiness: with `Type=notify`, a single server never reports it. Dependent units stop first, so the drop-in must stay until then.
 */
const RESTART = `unit=$1 signal=$2 dropin=/run/systemd/system/$1.d/zz-raftyard-restart.conf
show() { systemctl show -p "$1" -- "$unit"; }
restore() {
  [ -e "$dropin" ] || return 0
  rm -f "$dropin"
  rmdir "\${dropin%/*}" 2>/dev/null
  systemctl daemon-reload
}
restart() {
  if [ -n "$signal" ]; then
    umask 022
    mkdir -p "\${dropin%/*}" || return
    printf '%s\\n' '[Service]' ExecStop= KillMode=control-group "KillSignal=$signal" "RestartKillSignal=$signal" \\
      "SuccessExitStatus=1 $signal" >"$dropin" && systemctl daemon-reload || return
  fi
  before=$(show ExecMainStartTimestampMonotonic)
  systemctl reset-failed -- "$unit" 2>/dev/null
  systemctl --no-block restart -- "$unit" || return
  while [ "$(show ExecMainStartTimestampMonotonic)" = "$before" ] && show Job | grep -q '=[1-9]'; do sleep 0.2; done
}
trap '' HUP INT PIPE TERM
{ restart; code=$?; restore && exit "$code"; } </dev/null`;

/** A dependent database can take long to stop. */
const RESTART_MS = 15 * 60_000;
const SIGTERM = '15';

/**
 * Restarts a service so that its agent does not leave the cluster. `ExecStop` is often `consul leave`, and a script may do that on a signal.
 * @param agent `leaves` on SIGTERM; absent if none runs
 */
export async function restartUnit(
  connection: HostConnection,
  name: string,
  agent: { readonly pid: number; readonly leaves: boolean } | undefined,
): Promise<void> {
  const { MainPID, ExecStop, KillSignal, RestartKillSignal } = await readUnit(connection, name);
  const mustKill = agent !== undefined && (agent.leaves || MainPID !== String(agent.pid));
  const isHarmless =
    agent === undefined || (ExecStop === '' && (RestartKillSignal || KillSignal) === SIGTERM);
  const signal = mustKill ? 'SIGKILL' : isHarmless ? '' : 'SIGTERM';
  const { code, stderr } = await connection.script(RESTART, [name, signal], {
    root: true,
    timeoutMs: RESTART_MS,
  });
  if (code !== 0) throw unitError(connection, msg`cannot restart ${name}`, name, stderr);
}

/** @throws RaftyardError command-failed with the end of its log, if a service has exited */
export async function assertUnitRuns(connection: HostConnection, name: string): Promise<void> {
  const unit = await readUnit(connection, name);
  if (!isStopped(unit) && unit.SubState !== 'auto-restart') return;
  const { stdout } = await connection.exec(
    ['journalctl', '-q', '-o', 'cat', '-n', '100', `_SYSTEMD_UNIT=${name}`],
    { root: true },
  );
  const failure = msg`${name} exited after starting`;
  if (stdout.trim() !== '') throw unitError(connection, failure, name, lastMessages(stdout, 4));
  // A unit with `StandardError=null` discards the reason.
  throw new RaftyardError('command-failed', failure, {
    host: connection.host.name,
    hint: msg`The journal has no output from the agent. To see the reason, run the unit’s ExecStart command by hand as the unit’s user; \`systemctl cat ${quote(name)}\` shows both.`,
  });
}
