/** Finds the document of a command that names none. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { RaftyardError } from '../../shared/errors.js';
import { type Message, msg } from '../../shared/text/index.js';
import { fileError } from '../store/file-error.js';
import type { Io } from './io.js';
import type { Style } from './print/style.js';

/** The key with the format's version, in YAML or JSON. */
const VERSION_KEY = /(^|[\s{,])["']?raftyard["']?\s*:/;
/** Larger files, such as snapshots, are not searched for it. */
const MAX_SEARCHED = 16 * 1024 * 1024;

export const hasDocumentExtension = (name: string): boolean => /\.raftyard$/i.test(name);

/** Returns whether a word that could also be another argument, such as a node's name, is meant as a document. */
export function namesDocument(word: string): boolean {
  // An empty word is a script's unset variable, which must fail instead of selecting another cluster.
  if (word === '' || hasDocumentExtension(word) || /\.ya?ml$/i.test(word)) return true;
  try {
    const found = statSync(word);
    // A pipe can be read only once.
    if (!found.isFile()) return !found.isDirectory();
    return found.size <= MAX_SEARCHED && VERSION_KEY.test(readFileSync(word, 'utf8'));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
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
