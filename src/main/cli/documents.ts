/** Reads topology documents for commands, and writes output files, overwriting only on request. */

import { readFile, stat } from 'node:fs/promises';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { hostsOfUnmoved, readTopology } from '../../shared/topology/index.js';
import type { Topology } from '../../shared/topology/types.js';
import { asApplied } from '../engine/lineage/applied.js';
import { withText } from '../engine/state/topology-of.js';
import { writeFileAtomic } from '../store/atomic.js';
import { fileError } from '../store/file-error.js';
import { readText } from '../store/input-file.js';
import { documentListener } from './document-listener.js';
import { InvalidTopology } from './exit.js';

/** Parses a document. @throws InvalidTopology; RaftyardError blocked or usage if its cluster cannot run the command */
export function parseTopology(file: string, text: string): Topology {
  const { topology, findings } = readTopology(text);
  if (topology === undefined) throw new InvalidTopology(file, findings);
  documentListener.getStore()?.(topology, file, hostsOfUnmoved(topology, asApplied(topology)));
  return withText(topology, text);
}

/** Reads and parses a document. @throws RaftyardError io, InvalidTopology */
export async function loadTopology(file: string): Promise<Topology> {
  return parseTopology(file, await readText(file));
}

export const alreadyExists = (file: string): RaftyardError =>
  new RaftyardError('conflict', msg`${file} already exists`, {
    hint: msg`Choose another name, or use --force to overwrite it.`,
  });

/** Writes a new file; an existing one with the same content is accepted. @throws RaftyardError conflict if it has other content, io */
export async function writeNew(file: string, content: string, force: boolean, mode = 0o644): Promise<void> {
  try {
    const old = force ? null : await stat(file).catch(absent);
    // A file of another size is not read, because it may be huge.
    if (
      old !== null &&
      (old.size !== Buffer.byteLength(content) || (await readFile(file, 'utf8')) !== content)
    )
      throw alreadyExists(file);
    await writeFileAtomic(file, content, mode);
  } catch (error) {
    throw fileError(`${file} cannot be written`, error);
  }
}

function absent(error: NodeJS.ErrnoException): null {
  if (error.code === 'ENOENT') return null;
  throw error;
}
