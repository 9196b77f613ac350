/** Stores drafts (unsaved edits) and the positions of cards on the canvas; finds copies of a document by its id. */
import { readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import PQueue from 'p-queue';
import { z } from 'zod';
import type { RestoredDocument } from '../../shared/ipc/documents.js';
import type { Layout, Recoverable } from '../../shared/ipc/index.js';
import { writeFileAtomic } from './atomic.js';
import { readJson } from './json-file.js';
import { LastValidStore } from './last-valid.js';
import { isTopologyFile, readTopologyFile } from './topology-file.js';

/** Returns the value of a key of a document. The parser is loaded on demand: most starts of the app do not need it. */
const written = async (text: string, key: string): Promise<unknown> =>
  (await import('../../shared/topology/index.js')).readModel(text).value[key];

/** Returns the cluster's id in lower case; null if the document has none. */
export async function clusterIdOf(text: string): Promise<string | null> {
  // Avoid loading the parser for the `id` line as Raftyard writes it; any other spelling falls back to the parser.
  const id = /^id: ([0-9a-f-]{36})$/m.exec(text)?.[1] ?? (await written(text, 'id'));
  return typeof id === 'string' && /^[0-9a-f-]{36}$/i.test(id) ? id.toLowerCase() : null;
}

/** Returns the first of the other files with the same cluster id, or null. Missing and unreadable files are skipped. */
export async function originalOf(
  path: string,
  text: string,
  others: readonly string[],
): Promise<string | null> {
  const id = await clusterIdOf(text);
  if (id === null) return null;
  for (const other of others) {
    if (resolve(other) === resolve(path) || !isTopologyFile(other)) continue;
    const found = await readTopologyFile(other).catch(() => null);
    if (found !== null && (await clusterIdOf(found)) === id) return other;
  }
  return null;
}

const layoutSchema = z.record(z.string(), z.object({ x: z.number(), y: z.number() }));
const draftSchema = z.object({
  path: z.string().nullable(),
  text: z.string(),
  layout: layoutSchema,
  savedAt: z.string(),
  /** Digest of the file's text that the draft is based on. */
  digest: z.string().nullish(),
  lastValid: z.string().optional(),
});
type Draft = z.infer<typeof draftSchema>;
const KEY = /^[\w-]{1,64}$/;
const NO_DRAFT: Draft = { path: null, text: '', layout: {}, savedAt: '' };

/** Unsaved documents, one file each, so that they survive a crash. */
export class DraftStore {
  readonly lastValid: LastValidStore;
  readonly #folder: string;
  /** Changes run in order, so that a slow write cannot bring back a discarded draft. */
  readonly #changes = new PQueue({ concurrency: 1 });

  constructor(folder: string) {
    this.#folder = join(folder, 'drafts');
    this.lastValid = new LastValidStore(folder);
  }

  #file(key: string): string {
    if (!KEY.test(key)) throw new Error('invalid draft name');
    return join(this.#folder, `${key}.json`);
  }

  async write(key: string, draft: Omit<Draft, 'savedAt'>): Promise<void> {
    const content = JSON.stringify({ ...draft, savedAt: new Date().toISOString() });
    await this.#changes.add(() => writeFileAtomic(this.#file(key), content, 0o600));
  }

  async discard(key: string): Promise<void> {
    await this.#changes.add(() => rm(this.#file(key), { force: true }));
  }

  /** Returns the existing drafts, newest first. */
  async list(): Promise<Recoverable[]> {
    await this.#changes.onIdle();
    const found = this.#keys()
      .map((key) => ({ key, draft: this.#read(key) }))
      .filter(({ draft }) => draft.text !== '')
      .sort((a, b) => b.draft.savedAt.localeCompare(a.draft.savedAt));
    return await Promise.all(
      found.map(async ({ key, draft }) => ({
        key,
        name: await nameOf(draft),
        path: draft.path,
        savedAt: draft.savedAt,
      })),
    );
  }

  /** Returns a draft; null if there is none. Its file stays until the document is saved or discarded under a new key. */
  take(key: string): (RestoredDocument & Pick<Draft, 'digest'>) | null {
    const { savedAt, ...draft } = this.#read(key);
    return savedAt === '' ? null : { ...draft, recovered: true };
  }

  #read(key: string): Draft {
    return readJson(this.#file(key), draftSchema, NO_DRAFT);
  }

  #keys(): string[] {
    try {
      return readdirSync(this.#folder).flatMap((name) => {
        const key = name.replace(/\.json$/, '');
        return key !== name && KEY.test(key) ? [key] : [];
      });
    } catch {
      return [];
    }
  }
}

async function nameOf({ path, text }: Draft): Promise<string> {
  const name = await written(text, 'name');
  return typeof name === 'string' && name !== '' ? name : (path?.split(/[\\/]/).at(-1) ?? '?');
}

/** Stores layouts by cluster id, so that a cluster keeps its layout when its file moves. */
export class LayoutStore {
  readonly #folder: string;
  /** Writes run in order, so that the last move is the one that stays. */
  readonly #writes = new PQueue({ concurrency: 1 });

  constructor(folder: string) {
    this.#folder = join(folder, 'layouts');
  }

  #file(id: string): string {
    return join(this.#folder, `${id}.json`);
  }

  async read(text: string): Promise<Layout> {
    const id = await clusterIdOf(text);
    await this.#writes.onIdle();
    return id === null ? {} : readJson(this.#file(id), layoutSchema, {});
  }

  /** Stores the layout of a document's cluster: see {@link writeFor}. */
  async write(text: string, layout: Layout): Promise<void> {
    const id = await clusterIdOf(text);
    if (id !== null) await this.writeFor(id, layout);
  }

  /** Stores a cluster's layout; an empty one restores the automatic arrangement. */
  writeFor(id: string, layout: Layout): Promise<void> {
    const file = this.#file(id);
    return this.#writes.add(() =>
      Object.keys(layout).length === 0
        ? rm(file, { force: true })
        : writeFileAtomic(file, JSON.stringify(layout), 0o600),
    );
  }
}
