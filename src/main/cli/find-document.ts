/** Finds the document of a command that names none. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { RaftyardError } from '../../shared/errors.js';
import { type Message, msg } from '../../shared/text/index.js';
import { decodeLeniently, FILE_KINDS } from '../../shared/user-files.js';
import { fileError } from '../store/file-error.js';
import { readBytesSync } from '../store/input-file.js';
import type { Io } from './io.js';
import type { Style } from './print/style.js';

/** The key with the format's version, in YAML or JSON. */
const VERSION_KEY = /(^|[\s{,])["']?raftyard["']?\s*:/;

export const hasDocumentExtension = (name: string): boolean => /\.raftyard$/i.test(name);

/** Says how to work with a cluster that has no document. @param option names the cluster, such as `--address URL` */
export const importHint = (option: string): Message =>
  msg`Create the cluster’s document with \`raftyard import ${option} --out cluster.raftyard\`, and name that file instead. Only \`raftyard doctor ${option}\` needs no document.`;

/** Returns whether a word that could also be another argument, such as a node's name, is meant as a document. */
export function namesDocument(word: string): boolean {
  // An empty word is a script's unset variable, which must fail instead of selecting another cluster.
  if (word === '' || hasDocumentExtension(word) || /\.ya?ml$/i.test(word)) return true;
  try {
    const found = statSync(word);
    // A pipe can be read only once.
    if (!found.isFile()) return !found.isDirectory();
    return VERSION_KEY.test(decodeLeniently(readBytesSync(word, FILE_KINDS.document)));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
}

/** Returns the option that takes a word which is a URL, `HOST:PORT`, an IP address or a login. */
function optionFor(word: string): string | undefined {
  const isUrl = /^https?:\/\//i.test(word);
  const hasPort = /^[^/\\]+:\d+\/?$/.test(word);
  if (isUrl || hasPort || isIP(word) !== 0) return '--address URL';
  const isLogin = /^[\w.-]+@[^/\\]+$/.test(word) && !namesDocument(word);
  return isLogin ? '--host USER@ADDRESS' : undefined;
}

/** Refuses a cluster's address in the place of its document. The message omits it, because a URL may have a password. @throws RaftyardError io */
export function refuseAddress(file: string): void {
  const option = optionFor(file);
  if (option === undefined || existsSync(file)) return;
  throw new RaftyardError('io', msg`this command expects a document, but was given an address`, {
    hint: importHint(option),
  });
}

/** Hidden files are left out, because editors and macOS keep such copies beside a document. @throws RaftyardError io */
function documentsHere(): string[] {
  try {
    return readdirSync(process.cwd(), { withFileTypes: true })
      .filter(
        (entry) => hasDocumentExtension(entry.name) && !entry.name.startsWith('.') && !entry.isDirectory(),
      )
      .map(({ name }) => name)
      .sort();
  } catch (error) {
    throw fileError(msg`cannot search this directory for a document`, error);
  }
}

/** @throws RaftyardError usage, io */
function onlyDocumentHere(hint: Message): string {
  const found = documentsHere();
  const [only] = found;
  if (only === undefined)
    throw new RaftyardError('usage', msg`this directory has no .raftyard file`, { hint });
  if (found.length > 1)
    throw new RaftyardError('usage', msg`this directory has several documents: ${found}`, { hint });
  return only;
}

/**
 * Returns RAFTYARD_DOCUMENT, or else the only document in the current directory, and reports the choice on standard error.
 * @throws RaftyardError usage, io
 */
export function findDocument(
  { env, stderr }: Io,
  { say }: Style,
  hint: Message = msg`Name the document after the command, or set RAFTYARD_DOCUMENT.`,
): string {
  const given = env['RAFTYARD_DOCUMENT'];
  const file = given || onlyDocumentHere(hint);
  stderr.write(`${say(given ? msg`Using ${file} (RAFTYARD_DOCUMENT)` : msg`Using ${file}`)}\n`);
  return file;
}
