/** Recently opened files, newest first. */
import { basename, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import PQueue from 'p-queue';
import { z } from 'zod';
import type { RecentFile } from '../../shared/ipc/index.js';
import { type LastVisit, lastVisitSchema } from '../../shared/ipc/last-visit.js';
import { writeFileAtomic } from './atomic.js';
import { readJson } from './json-file.js';

const schema = z.array(
  z.object({
    path: z.string(),
    name: z.string(),
    openedAt: z.string(),
    /** The document is shown, or was when the app quit. */
    open: z.boolean().optional().catch(undefined),
    /** Its position among the open documents. */
    tab: z.number().optional().catch(undefined),
    visit: lastVisitSchema.optional().catch(undefined),
  }),
);
type Entry = z.infer<typeof schema>[number];
const LIMIT = 20;

/** The documents opened last, newest first. */
export class RecentStore {
  #files: readonly Entry[];
  readonly #writes = new PQueue({ concurrency: 1 });
  readonly #path: string;

  constructor(folder: string) {
    this.#path = join(folder, 'recent.json');
    this.#files = readJson(this.#path, schema, []);
  }

  get files(): readonly RecentFile[] {
    return this.#files;
  }

  /** Paths of the documents that were open when the app quit, in the order of their tabs. */
  get lastTabs(): readonly string[] {
    return this.#files
      .filter(({ open, tab }) => open === true || tab !== undefined)
      .toSorted((a, b) => (a.tab ?? 0) - (b.tab ?? 0))
      .map(({ path }) => path);
  }

  /** Path of the document that was shown when the app quit. */
  get lastOpen(): string | undefined {
    return this.#files.find(({ open }) => open === true)?.path;
  }

  visitOf(path: string): LastVisit | undefined {
    return this.#files.find((file) => file.path === path)?.visit;
  }

  /** Records the last visit of a document, if it is in the list. */
  async remember({ path, visit }: { readonly path: string; readonly visit: LastVisit }): Promise<void> {
    await this.#write(this.#files.map((file) => (file.path === path ? { ...file, visit } : file)));
  }

  /** Records the open documents that are in the list, and the one that is shown. */
  async setTabs(paths: readonly string[], shown: string | undefined): Promise<void> {
    const files = this.#files.map(({ open: _open, tab: _tab, ...file }) => ({
      ...file,
      ...(file.path === shown && { open: true }),
      ...(paths.includes(file.path) && { tab: paths.indexOf(file.path) }),
    }));
    if (!isDeepStrictEqual(files, this.#files)) await this.#write(files);
  }

  async add(path: string): Promise<void> {
    const known = this.#files.find((file) => file.path === path);
    const entry = { ...known, path, name: basename(path), openedAt: new Date().toISOString() };
    await this.#write([entry, ...this.#files.filter((file) => file.path !== path)].slice(0, LIMIT));
  }

  /** Removes one file, or all without a path. */
  async forget(path?: string): Promise<readonly RecentFile[]> {
    await this.#write(path === undefined ? [] : this.#files.filter((file) => file.path !== path));
    return this.#files;
  }

  /** Writes in order, so that a slow write cannot replace a later one. */
  async #write(files: readonly Entry[]): Promise<void> {
    this.#files = files;
    await this.#writes.add(() => writeFileAtomic(this.#path, `${JSON.stringify(files, null, 2)}\n`, 0o600));
  }
}
