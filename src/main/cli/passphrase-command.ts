/** Takes a passphrase from a password manager. The command comes only from an option or the environment, never from a document. */
import { spawn } from 'node:child_process';
import { RaftyardError } from '../../shared/errors.js';
import { type Message, msg } from '../../shared/text/index.js';
import { type Passphrase, passphraseIn } from '../store/secrets/passphrase-file.js';

const MAX_BYTES = 64 * 1024;

const firstLine = (text: string): string => text.split(/\r?\n/)[0] ?? '';

/**
 * Runs a command in the system's shell and returns the first line of its output, as `pass show` needs. It may prompt on the terminal.
 * Errors repeat neither the command nor its output.
 * @throws RaftyardError secrets-needed
 */
export function passphraseFrom(
  command: string,
  interactive: boolean,
  signal?: AbortSignal,
): Promise<Passphrase> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, {
      shell: true,
      stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'inherit'],
      signal,
    });
    const fail = (text: Message, cause?: unknown): void => {
      child.stdout.destroy();
      const hint = msg`Check that --vault-passphrase-command prints the passphrase on its first line.`;
      reject(new RaftyardError('secrets-needed', text, { hint, cause }));
    };
    let output = Buffer.alloc(0);
    child.stdout.on('data', (chunk: Buffer) => {
      output = Buffer.concat([output, chunk]);
      if (output.length <= MAX_BYTES) return;
      child.kill();
      fail(msg`the passphrase command printed too much: the limit is ${MAX_BYTES / 1024} KiB`);
    });
    child.on('error', (error) => fail(msg`cannot run the passphrase command`, error));
    child.on('close', (code, killedBy) => {
      const line = passphraseIn('--vault-passphrase-command', output, firstLine);
      if (code !== 0) fail(msg`the passphrase command failed with status ${code ?? killedBy ?? ''}`);
      else if (line === '') fail(msg`the passphrase command printed no passphrase`);
      else resolve(line);
    });
  });
}
