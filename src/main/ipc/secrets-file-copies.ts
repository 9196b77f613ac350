/** Keeps a document's secrets file beside it after Save As. Without it, the app would use this computer's store, which may be outdated. */
import { rm } from 'node:fs/promises';
import { toEnvelope } from '../../shared/errors.js';
import type { SecretsFileCopy } from '../../shared/ipc/documents.js';
import { msg } from '../../shared/text/index.js';
import { writeFileAtomic } from '../store/atomic.js';
import { clusterIdOf } from '../store/drafts.js';
import { cannotWrite } from '../store/file-error.js';
import { readTopologyFile } from '../store/topology-file.js';

/** Loaded on demand: the first screen does not need the secret stores. */
const sharedFile = () => import('../engine/secrets/shared-file.js');

export class SecretsFileCopies {
  /** By the path of the new document. */
  readonly #made = new Map<
    string,
    { readonly id: string | null; readonly from: string; readonly text: string }
  >();

  /**
   * Copies the secrets file of a document that was saved under another name. Never replaces one.
   * @returns undefined if there is nothing to copy
   */
  async follow(original: string, saved: string, text: string): Promise<SecretsFileCopy | undefined> {
    const { isPresent, readSharedText, sharedPathOf } = await sharedFile();
    const [from, path] = [sharedPathOf(original), sharedPathOf(saved)];
    try {
      if (!isPresent(from)) return undefined;
      const id = await clusterIdOf(text);
      const before = await readTopologyFile(original).then(clusterIdOf, () => null);
      if (id !== null && before !== null && id !== before) return undefined;
      const content = readSharedText(from);
      if (isPresent(path))
        return readSharedText(path) === content
          ? undefined
          : { path, problem: msg`${path} already exists and is not overwritten` };
      await writeFileAtomic(path, content, 0o600).catch(cannotWrite(path));
      this.#made.set(saved, { id, from, text: content });
      return { path };
    } catch (error) {
      return { path, problem: toEnvelope(error).message };
    }
  }

  /** Deletes an unchanged copy once its document is saved as a separate cluster, which could not use it. */
  async dropIfSeparated(saved: string, text: string): Promise<void> {
    const made = this.#made.get(saved);
    const id = made && (await clusterIdOf(text));
    if (made === undefined || made.id === null || id === null || id === made.id) return;
    this.#made.delete(saved);
    const { isPresent, readSharedText, sharedPathOf } = await sharedFile();
    const path = sharedPathOf(saved);
    try {
      if (isPresent(made.from) && readSharedText(path) === made.text) await rm(path);
    } catch {
      // The first use of the file says that it belongs to another cluster.
    }
  }
}
