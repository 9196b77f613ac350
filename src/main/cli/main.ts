/** Entry point of `bin/raftyard.js`, and of the desktop packages' command. */
import { msg } from '../../shared/text/index.js';
import { waitForDistantPeers } from '../lib/distant-peers.js';
import { EXIT } from './exit.js';
import { languageOf } from './language.js';
import { styleIn } from './print/style.js';
import { run } from './run.js';
import { type Services, services } from './services.js';
import { processIo } from './terminal.js';

/** After this many internal errors, the process exits without waiting for running work. */
const MAX_ERRORS = 10;

/** Runs the command line and sets the exit code of the process. */
export async function main(
  argv: readonly string[] = process.argv.slice(2),
  adapt = (standard: Services): Services => standard,
): Promise<void> {
  waitForDistantPeers();
  const io = processIo();
  let errors = 0;
  process.on('uncaughtException', (error) => {
    errors += 1;
    const text = process.env['RAFTYARD_DEBUG'] === '1' ? (error.stack ?? error.message) : error.message;
    const { say } = styleIn(languageOf(argv, process.env), false);
    io.stderr.write(`${say(msg`error: ${text} — internal error; set RAFTYARD_DEBUG=1 for a stack trace`)}\n`);
    // Steps running on hosts finish, and their locks are released.
    if (errors > MAX_ERRORS || !io.cancel()) process.exit(EXIT.failed);
  });
  // A process that exits early has failed. The code is not set before, because Commander takes it for that of `raftyard help`.
  process.once('exit', () => {
    process.exitCode ??= EXIT.failed;
  });
  const code = await run(argv, io, adapt(services));
  process.exitCode = errors > 0 ? EXIT.failed : code;
  // Nothing should be open any more; if something is, exit anyway after 3 seconds.
  setTimeout(() => process.exit(), 3000).unref();
}
