/**
 * Entry point of the registrar: `node registrar.cjs SETTINGS_FILE [last-answers FOLDER DATACENTER]`.
 * With `redeploy ARGUMENT…`, it calls the one that runs.
 */

import { writeSync } from 'node:fs';
import { resolve } from 'node:path';
import { HOSTS_OPTION } from '../shared/capabilities/registrar/labels/settings.js';
import { settingsReader } from './files.js';
import { messageOf } from './http.js';
import { NETWORK } from './network.js';
import { listen, relay } from './redeploy/socket.js';
import { Registrar } from './registrar.js';

function log(line: string): void {
  try {
    writeSync(2, `${new Date().toISOString()} ${line}\n`);
  } catch {
    // Ignore log errors: the log has no reader while the engine is down.
  }
}

/** Takes the hosts of the nodes from the end of the arguments. Those of `redeploy` are the user's. */
function withoutHosts(argv: readonly string[]): { words: readonly string[]; hosts?: Record<string, string> } {
  const last = argv.at(-1) ?? '';
  if (argv[1] === 'redeploy' || !last.startsWith(HOSTS_OPTION)) return { words: argv };
  return { words: argv.slice(0, -1), hosts: JSON.parse(last.slice(HOSTS_OPTION.length)) };
}

async function main(argv: readonly string[]): Promise<void> {
  const { words, hosts } = withoutHosts(argv);
  const [settingsFile, command, ...args] = words;
  const [folder, datacenter] = command === 'last-answers' ? args : [];
  const lastAnswers = folder && datacenter ? { folder, datacenter } : undefined;
  if (settingsFile === undefined || (command !== undefined && command !== 'redeploy' && !lastAnswers))
    throw new Error(
      'usage: node registrar.cjs SETTINGS_FILE [last-answers FOLDER DATACENTER | redeploy ARGUMENT...]',
    );
  const settings = settingsReader(settingsFile)();
  if (command === 'redeploy') return await relay(settings, args);
  const registrar = new Registrar(resolve(settingsFile), log, NETWORK, lastAnswers, hosts);
  listen(
    settings,
    (socket) => void registrar.redeploy(socket),
    (error) => log(`redeploy cannot reach this registrar: ${messageOf(error)}`),
  );
  // As process 1 it has no default handlers. Each write is complete in itself, so there is nothing to finish.
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit(0));
  process.on('exit', () => registrar.onExit());
  process.on('SIGHUP', () => registrar.wake());
  process.on('SIGUSR2', () => registrar.drain());
  log('started');
  await registrar.run();
}

main(process.argv.slice(2)).catch((error: unknown) => {
  log(messageOf(error));
  process.exit(1);
});
