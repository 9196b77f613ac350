/** Step handlers that change the tunnel. */

import * as commands from '../../../shared/capabilities/tunnel/desired/commands.js';
import { configText, TOOLS, tunnelLayout } from '../../../shared/capabilities/tunnel/desired/files.js';
import { cleanField } from '../../../shared/clean.js';
import type { TunnelConfig, TunnelPeer } from '../../../shared/desired/types.js';
import { RaftyardError } from '../../../shared/errors.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { msg } from '../../../shared/text/index.js';
import type { Handler, StepContext } from '../../engine/apply/context.js';
import { refreshLists, runOrThrow } from '../../engine/apply/steps/packages.js';
import type { HostConnection } from '../../host/types.js';
import { isKey } from './read.js';

/** A start waits for the network, and may take the unit's 90 seconds. */
const COMMAND_MS = 180_000;

/** Runs commands as root, and returns their output. @throws RaftyardError command-failed */
export async function runOn(
  connection: HostConnection,
  { cutOff, topology }: StepContext,
  lines: readonly string[],
  ...args: string[]
): Promise<string> {
  // In one compound command, so that the shell has read all of it before it changes anything, and a lost connection does not stop it.
  const script = `{\n${SEARCH_PATH}\nset -e\ntrap '' HUP PIPE\n${lines.join('\n')}\n} </dev/null\n`;
  const options = { root: true, signal: cutOff, timeoutMs: COMMAND_MS };
  const { code, stdout, stderr } = await connection.script(script, args, options);
  if (code === 0) return stdout.trim();
  throw new RaftyardError(
    'command-failed',
    msg`a command of the tunnel failed: ${cleanField(stderr, 400) || msg`exit code ${code}`}`,
    {
      host: connection.host.name,
      hint: msg`See \`${`journalctl -u ${tunnelLayout(topology.id).unit}`}\` on the host.`,
    },
  );
}

/** @throws RaftyardError command-failed */
export async function publicKeyOf(host: string, context: StepContext): Promise<string> {
  const print = commands.printPublicKey(tunnelLayout(context.topology.id));
  const key = await runOn(await context.connectionOf(host), context, [print]);
  if (isKey(key)) return key;
  throw new RaftyardError('command-failed', msg`the tunnel could not be read`, { host });
}

export const installTools: Handler<'tunnel-install'> = async ({ refresh, install }, context) => {
  context.progress(undefined, msg`updating the package lists`);
  const hint = await refreshLists(context, TOOLS, refresh);
  context.progress(undefined, msg`downloading and installing the packages`);
  await runOrThrow(context, TOOLS, install, hint);
  return 'done';
};

export const createKey: Handler<'tunnel-key'> = async (_action, context) => {
  await runOn(context.connection, context, commands.ensureKey(tunnelLayout(context.topology.id)));
  return 'done';
};

export async function configure(
  connection: HostConnection,
  config: TunnelConfig,
  restart: boolean,
  context: StepContext,
): Promise<void> {
  const layout = tunnelLayout(context.topology.id);
  const withKey = async (peer: TunnelPeer): Promise<TunnelPeer> =>
    peer.key === undefined ? { ...peer, key: await publicKeyOf(peer.host ?? '', context) } : peer;
  const peers = await Promise.all(config.peers.map(withKey));
  const lines = [
    ...commands.writeConfig(layout, '"$1"'),
    ...commands.enableTunnel(layout),
    ...(restart ? commands.restartTunnel(layout) : commands.reloadTunnel(layout)),
  ];
  await runOn(connection, context, lines, configText({ ...config, peers }));
}

export const setTunnel: Handler<'tunnel-up'> = async ({ config, restart }, context) => {
  await configure(context.connection, config, restart, context);
  return 'done';
};

export const removeTunnel: Handler<'tunnel-remove'> = async (_action, context) => {
  await runOn(context.connection, context, commands.removeTunnel(tunnelLayout(context.topology.id)));
  return 'done';
};
