/** Reads and restarts the systemd service of an imported agent. */
import { cleanField } from '../../../shared/clean.js';
import { withoutTokens } from '../../../shared/consul/log-tokens.js';
import { RaftyardError } from '../../../shared/errors.js';
import { quote } from '../../../shared/shell/quote.js';
import { SYSTEMD_LIST } from '../../../shared/shell/systemd.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { HostConnection } from '../../host/types.js';

/** The units to which systemd passes a stop or a restart. Source: systemd.unit(5) */
const PROPAGATION = ['RequiredBy', 'RequisiteOf', 'BoundBy', 'ConsistsOf', 'PropagatesStopTo'];
const PROPERTIES = [
  ...(['Id', 'LoadState', 'ActiveState', 'SubState', 'NeedDaemonReload', 'UnitFileState'] as const),
  ...(['MainPID', 'KillSignal', 'RestartKillSignal', 'ExecStop'] as const),
];

/** A property that this systemd lacks is empty. */
export type Unit = Readonly<Record<(typeof PROPERTIES)[number], string>>;

const failed = ({ host }: HostConnection, what: Message, unit: string, output: string): RaftyardError =>
  new RaftyardError(
    'command-failed',
    msg`${what}: ${cleanField(withoutTokens(output).replace(/\s+/g, ' '), 800)}`,
    {
      host: host.name,
      hint: msg`See \`journalctl -u ${quote(unit)}\` on the host.`,
    },
  );

/** @throws RaftyardError command-failed */
export async function readUnit(connection: HostConnection, unit: string): Promise<Unit> {
  const { code, stdout, stderr } = await connection.exec(
    ['systemctl', 'show', '-p', PROPERTIES.join(), '--', unit],
    { root: true },
  );
  if (code !== 0) throw failed(connection, msg`cannot inspect ${unit}`, unit, stderr);
  return Object.fromEntries(
    PROPERTIES.map((name) => [name, new RegExp(`^${name}=(.*)$`, 'm').exec(stdout)?.[1] ?? '']),
  ) as Unit;
}

/** Returns the units that these properties of a unit list. @throws RaftyardError command-failed */
export async function listedUnits(
  connection: HostConnection,
  unit: string,
  properties: readonly string[],
): Promise<string[]> {
  const { code, stdout, stderr, truncated } = await connection.script(
    `${SYSTEMD_LIST}\nsystemd_list "$@" </dev/null`,
    [properties.join(), unit],
    { root: true },
  );
  if (code !== 0 || truncated) throw failed(connection, msg`cannot inspect ${unit}`, unit, stderr);
  return [...new Set(stdout.match(/.+/g))];
}

const isStopped = ({ ActiveState }: Unit): boolean => ActiveState === 'inactive' || ActiveState === 'failed';

/** systemd also calls a name that it cannot load inactive, which says nothing about the unit that was meant. */
const mayRun = (unit: Unit): boolean => !isStopped(unit) || !['loaded', 'masked'].includes(unit.LoadState);

/** Returns the units that systemd would stop or restart with this one, also through others, unless they are known to be stopped. */
export async function dependentsOf(connection: HostConnection, unit: Unit): Promise<string[]> {
  const found = new Map([[unit.Id, unit]]);
  // The iteration includes entries that are added meanwhile.
  for (const known of found.keys())
    for (const name of await listedUnits(connection, known, PROPAGATION))
      if (!found.has(name)) found.set(name, await readUnit(connection, name));
  return [...found].flatMap(([name, one]) => (one !== unit && mayRun(one) ? name : [])).sort();
}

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
  if (code !== 0) throw failed(connection, msg`cannot restart ${name}`, name, stderr);
}

/** @throws RaftyardError command-failed with the end of its log, if a service has exited */
export async function assertUnitRuns(connection: HostConnection, name: string): Promise<void> {
  const unit = await readUnit(connection, name);
  if (!isStopped(unit) && unit.SubState !== 'auto-restart') return;
  const { stdout } = await connection.exec(
    ['journalctl', '-q', '-o', 'cat', '-n', '4', `_SYSTEMD_UNIT=${name}`],
    { root: true },
  );
  throw failed(connection, msg`${name} exited after starting`, name, stdout || unit.SubState);
}
