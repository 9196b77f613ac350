/** Reads the state of a systemd service, and the units that depend on it. */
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

export const unitError = (
  { host }: HostConnection,
  what: Message,
  unit: string,
  output: string,
): RaftyardError =>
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
  if (code !== 0) throw unitError(connection, msg`cannot inspect ${unit}`, unit, stderr);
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
  if (code !== 0 || truncated) throw unitError(connection, msg`cannot inspect ${unit}`, unit, stderr);
  return [...new Set(stdout.match(/.+/g))];
}

export const isStopped = ({ ActiveState }: Unit): boolean =>
  ActiveState === 'inactive' || ActiveState === 'failed';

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
