/** Replaces one host's key. If this is interrupted, the next plan finds that the key's file and the configurations differ, and repairs them. */

import * as commands from '../../../shared/capabilities/tunnel/desired/commands.js';
import { configText, tunnelLayout } from '../../../shared/capabilities/tunnel/desired/files.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { Handler, StepContext } from '../../engine/apply/context.js';
import { roundsOf, testInRounds } from './pair-test.js';
import { readTunnel } from './preflight.js';
import { publicKeyOf, runOn } from './steps.js';

async function installedOn(host: string, context: StepContext) {
  const connection = await context.connectionOf(host);
  const { installed } = await readTunnel(connection, context.topology.id, context);
  if (installed !== undefined) return { connection, installed };
  throw new RaftyardError('command-failed', msg`the tunnel could not be read`, { host });
}

export const replaceKey: Handler<'tunnel-rotate'> = async ({ ends }, context) => {
  const layout = tunnelLayout(context.topology.id);
  const { name } = context.connection.host;
  // Every host must answer before the key changes.
  const hosts = await Promise.all(ends.map(({ host }) => installedOn(host, context)));
  const former = await publicKeyOf(name, context);
  await runOn(context.connection, context, commands.newKey(layout));
  const key = await publicKeyOf(name, context);
  const lines = [...commands.writeConfig(layout, '"$1"'), ...commands.reloadTunnel(layout)];
  await Promise.all(
    hosts.map(({ connection, installed }) => {
      const renewed = installed.peers.map((peer) => (peer.key === former ? { ...peer, key } : peer));
      return runOn(connection, context, lines, configText({ ...installed, peers: renewed }));
    }),
  );
  // The next host waits until this one is back.
  const own = roundsOf(ends).map((round) => round.filter(({ from }) => from.host === name));
  await testInRounds(own, context);
  return 'done';
};
