/** Resolves secrets that a document references: `env:NAME` and `file:PATH` on this computer. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { decodeLeniently, decodeText } from '../../../shared/user-files.js';
import { parseSecretReference } from '../../../shared/values/index.js';

/** A password is short. A longer file is probably the wrong one. */
const MAX_BYTES = 4096;
const PRIVATE_KEY = /PRIVATE KEY|PuTTY-User-Key-File/;

/** Returns the path with a leading `~` replaced by the user's home directory. */
export function expandHome(path: string): string {
  return path === '~' || path.startsWith('~/') ? join(homedir(), path.slice(1)) : path;
}

/** Returns whether a reference reads from this computer; `prompt` asks the user instead. */
export const readsThisComputer = (reference: string | undefined): reference is string =>
  reference !== undefined && ['env', 'file'].includes(parseSecretReference(reference)?.kind ?? '');

/** Describes a reference to the user: the variable or file that is read. */
export function sourceOf(reference: string): Message {
  const { kind, target = '' } = parseSecretReference(reference) ?? {};
  return kind === 'env' ? msg`the environment variable ${target}` : msg`the content of ${expandHome(target)}`;
}

function fromVariable(name: string, host: string): string {
  const value = process.env[name];
  if (value !== undefined && value !== '') return value;
  throw new RaftyardError('auth-failed', msg`the environment variable ${name} is not set`, {
    host,
    hint: msg`The document references it as a secret. Set ${name} and try again.`,
  });
}

async function fromFile(path: string, host: string): Promise<string> {
  const refuse = (why: Message): RaftyardError =>
    new RaftyardError('auth-failed', msg`cannot use the secret file ${path}: ${why}`, {
      host,
      hint: msg`file: expects a password in a regular file with one line of at most ${MAX_BYTES} bytes.`,
    });
  const cannotRead = (cause: unknown): never => {
    throw new RaftyardError('auth-failed', msg`cannot read the secret file ${path}`, { host, cause });
  };
  // Opening a named pipe would hang.
  if (!(await stat(path).catch(cannotRead)).isFile()) throw refuse(msg`it is not a regular file`);
  const bytes = await buffer(createReadStream(path, { end: MAX_BYTES })).catch(cannotRead);
  if (PRIVATE_KEY.test(decodeLeniently(bytes))) throw refuse(msg`it contains a private key`);
  if (bytes.length > MAX_BYTES) throw refuse(msg`it is too large`);
  const line = decodeText(path, bytes, { maxBytes: MAX_BYTES }).replace(/\r?\n$/, '');
  if (/[\r\n]/.test(line)) throw refuse(msg`it has more than one line`);
  return line;
}

/**
 * Returns the value of an `env:` or `file:` reference; does not check whether it may leave this computer.
 * @param host host or registry that needs it, for the error
 * @throws RaftyardError auth-failed if there is no value, or the file is not a password file
 */
export async function resolveReference(reference: string, host: string): Promise<string> {
  const { kind, target = '' } = parseSecretReference(reference) ?? {};
  return kind === 'env' ? fromVariable(target, host) : await fromFile(expandHome(target), host);
}
