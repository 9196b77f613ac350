/** Keeps the last valid version of a document that was saved with errors, so that its cluster can still be reached after a restart. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { sha256 } from '../lib/sha256.js';
import { writeFileAtomic } from './atomic.js';
import { readJson } from './json-file.js';

/** `digest` is that of the saved text: the version says nothing about a file that was changed elsewhere. */
const schema = z.object({ digest: z.string(), text: z.string() }).nullable();

/** Stores one version for each path. */
export class LastValidStore {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = join(folder, 'last-valid');
  }

  #file(path: string): string {
    return join(this.#folder, `${sha256(path)}.json`);
  }

  /** Records a save. @param valid undefined if the saved text is valid itself, or never was */
  async write(path: string, saved: string, valid: string | undefined): Promise<void> {
    const file = this.#file(path);
    if (valid === undefined) await rm(file, { force: true });
    else await writeFileAtomic(file, JSON.stringify({ digest: sha256(saved), text: valid }), 0o600);
  }

  /** Returns the valid version that preceded a saved text; undefined if none is known. */
  read(path: string, saved: string): string | undefined {
    const found = readJson(this.#file(path), schema, null);
    return found !== null && found.digest === sha256(saved) ? found.text : undefined;
  }
}
