/** Entry point of the registrar: `node registrar.cjs SETTINGS_FILE`. */
import { writeSync } from 'node:fs';
import { messageOf } from './http.js';
import { Registrar } from './registrar.js';

function log(line: string): void {
  try {
    writeSync(2, `${new Date().toISOString()} ${line}\n`);
  } catch {
    // Ignore log errors: the log has no reader while the engine is down.
  }
}

async function main([settingsFile, ...rest]: readonly string[]): Promise<void> {
  if (settingsFile === undefined || rest.length > 0)
    throw new Error('usage: node registrar.cjs SETTINGS_FILE');
  const registrar = new Registrar(settingsFile, log);
  // As process 1 it has no default handlers. Each write is complete in itself, so there is nothing to finish.
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit(0));
  process.on('SIGHUP', () => registrar.wake());
  process.on('SIGUSR2', () => registrar.drain());
  log('started');
  await registrar.run();
}

main(process.argv.slice(2)).catch((error: unknown) => {
  log(messageOf(error));
  process.exit(1);
});
