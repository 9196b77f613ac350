/** Reads the firewall of a host, and applies Raftyard's changes to it. */

import type { Abortable } from 'node:events';
import { RaftyardError } from '../../../shared/errors.js';
import {
  closeCommands,
  disableCommands,
  enableCommands,
  type FirewallTarget,
  isManaged,
  type ManagedFirewall,
  type OpenableFirewall,
  openCommands,
} from '../../../shared/shell/firewall.js';
import { BUS_STOPPED, type BusVerb, busScript } from '../../../shared/shell/firewalld-bus.js';
import { msg } from '../../../shared/text/index.js';
import type { ExecResult, HostConnection } from '../types.js';
import { awaitDockerChains, forgetUnlessBroken, saveDockerChains } from './docker-chains.js';
import { closePacketFilter, openPacketFilter } from './packet-filter.js';

export {
  dockerChainsBroken,
  followsFirewalld,
  RESTART_BY_HAND,
  repairDockerChains,
  restoreRemainingChains,
} from './docker-chains.js';
export { parseFirewall } from './read.js';

/** Where and how to apply rules, as specified by the plan. */
export type RuleTarget = Omit<FirewallTarget, 'offline'>;

/** firewalld's programs are slow on small machines: each call starts Python. */
const TIMEOUT_MS = 60_000;

function refused(
  connection: HostConnection,
  program: string,
  result: ExecResult,
  byHand: readonly string[],
): RaftyardError {
  const reason = (result.stderr.trim() || result.stdout.trim())
    .split('\n')
    .slice(0, 3)
    .join('; ')
    .slice(0, 400);
  return new RaftyardError(
    'command-failed',
    msg`${program} failed with exit code ${result.code}: ${reason}`,
    {
      host: connection.host.name,
      hint: msg`Run manually as root: ${byHand.join(' ').slice(0, 300)}`,
    },
  );
}

async function run(
  connection: HostConnection,
  commands: readonly (readonly string[])[],
  options: Abortable,
): Promise<void> {
  for (const argv of commands) {
    const result = await connection.exec(argv, { root: true, timeoutMs: TIMEOUT_MS, signal: options.signal });
    if (result.code !== 0) throw refused(connection, argv[0] ?? '', result, argv);
  }
}

/** Returns whether firewalld is stopped: rules then require its offline command. */
async function firewalldStopped(connection: HostConnection, options: Abortable): Promise<boolean> {
  const state = await connection.exec(['firewall-cmd', '--state'], {
    root: true,
    timeoutMs: TIMEOUT_MS,
    signal: options.signal,
  });
  return state.code !== 0;
}

/**
 * Changes firewalld's rules over D-Bus, in one script.
 *
 * @returns false if firewalld does not run; nothing was changed then
 */
async function changedOverBus(
  connection: HostConnection,
  verb: BusVerb,
  rules: readonly string[],
  zone: string,
  options: Abortable,
): Promise<boolean> {
  const result = await connection.script(busScript(verb, rules, zone), [], {
    root: true,
    timeoutMs: TIMEOUT_MS,
    signal: options.signal,
  });
  if (result.code === BUS_STOPPED) return false;
  if (result.code === 0) return true;
  const commands = verb === 'add' ? openCommands : closeCommands;
  throw refused(connection, 'busctl', result, commands('firewalld', rules, { zone })[0] ?? []);
}

async function change(
  connection: HostConnection,
  verb: BusVerb,
  kind: ManagedFirewall,
  rules: readonly string[],
  { zone, bus }: RuleTarget,
  options: Abortable,
): Promise<void> {
  const at = zone === undefined ? {} : { zone };
  const commands = verb === 'add' ? openCommands : closeCommands;
  if (kind !== 'firewalld') return run(connection, commands(kind, rules, at), options);
  const overBus = bus === true && zone !== undefined;
  if (overBus && (await changedOverBus(connection, verb, rules, zone, options))) return;
  const offline = overBus || (await firewalldStopped(connection, options));
  await run(connection, commands(kind, rules, { ...at, offline }), options);
}

/**
 * Adds rules (see `firewallRules`) to the running firewall and to its permanent configuration, without a reload.
 *
 * @throws RaftyardError command-failed, sudo-denied.
 */
export async function openFirewall(
  connection: HostConnection,
  kind: OpenableFirewall,
  rules: readonly string[],
  target: RuleTarget = {},
  options: Abortable = {},
): Promise<void> {
  if (rules.length === 0) return;
  if (!isManaged(kind)) return openPacketFilter(connection, kind, rules, target.keptIn ?? {}, options);
  await change(connection, 'add', kind, rules, target, options);
}

/**
 * Removes rules from the running firewall and from its permanent configuration; absent ones are ignored.
 *
 * @throws RaftyardError command-failed, sudo-denied.
 */
export async function closeFirewall(
  connection: HostConnection,
  kind: OpenableFirewall,
  rules: readonly string[],
  target: RuleTarget = {},
  options: Abortable = {},
): Promise<void> {
  if (rules.length === 0) return;
  if (!isManaged(kind)) return closePacketFilter(connection, kind, rules, target.keptIn ?? {}, options);
  await change(connection, 'remove', kind, rules, target, options);
}

/**
 * Stops the firewall and disables its start at boot. Docker's chains are saved first, so that {@link repairDockerChains} can restore them
 * without affecting a container.
 */
export async function disableFirewall(
  connection: HostConnection,
  kind: ManagedFirewall,
  options: Abortable = {},
): Promise<void> {
  if (kind === 'firewalld') await saveDockerChains(connection, options);
  await run(connection, disableCommands(kind), options);
  if (kind === 'firewalld') await forgetUnlessBroken(connection, options);
}

/** Starts the firewall (and waits until Docker has restored its rules), enables its start at boot, or both. */
export async function enableFirewall(
  connection: HostConnection,
  kind: ManagedFirewall,
  what: { readonly start: boolean; readonly boot: boolean },
  options: Abortable = {},
): Promise<void> {
  if (kind === 'firewalld' && what.start) await saveDockerChains(connection, options);
  await run(connection, enableCommands(kind, what), options);
  if (kind !== 'firewalld' || !what.start) return;
  await awaitDockerChains(connection, options);
  await forgetUnlessBroken(connection, options);
}
