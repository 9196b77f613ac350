/** Request handlers for documents, drafts and recent files. */

import { RaftyardError } from '../../shared/errors.js';
import type { OpenedDocument } from '../../shared/ipc/index.js';
import { msg } from '../../shared/text/index.js';
import { compareFile, hasDigest, refuseChangedFile } from '../store/document-file.js';
import type { DraftStore, LayoutStore } from '../store/drafts.js';
import { clusterIdOf, originalOf } from '../store/drafts.js';
import type { RecentStore } from '../store/recent.js';
import { isTopologyFile, readTopologyFile, writeTopologyFile } from '../store/topology-file.js';
import type { Dialogs } from './dialogs.js';
import type { SomeHandlers } from './gateway.js';
import { SecretsFileCopies } from './secrets-file-copies.js';

export interface DocumentDeps {
  readonly dialogs: Dialogs;
  readonly recent: RecentStore;
  readonly drafts: DraftStore;
  readonly layouts: LayoutStore;
  /** Returns whether a tab has this draft open. */
  readonly isOpen: (key: string) => boolean;
  /** Called when the document gains or loses unsaved changes. */
  readonly onDirty: (dirty: boolean) => void;
  readonly onRecent: () => void;
}

type ReadDeps = Pick<DocumentDeps, 'recent' | 'layouts' | 'onRecent'>;

/** Reads a document, and adds it to the recent files. */
export async function openDocument(deps: ReadDeps, path: string): Promise<OpenedDocument> {
  const document = await readDocument(deps, path);
  // The document does not wait until the list is on the disk, and opens even if the list cannot be written.
  deps.recent
    .add(path)
    .catch(() => undefined)
    .then(deps.onRecent);
  return document;
}

/** Reads a document with its layout. A file that cannot be read leaves the recent files. */
export async function readDocument(deps: ReadDeps, path: string): Promise<OpenedDocument> {
  try {
    const text = await readTopologyFile(path);
    const copy = await copyNote(deps.recent, path, text);
    const lastVisit = deps.recent.visitOf(path);
    const [layout, applied] = await Promise.all([deps.layouts.read(text), appliedNote(text)]);
    return { path, text, layout, ...copy, ...applied, ...(lastVisit && { lastVisit }) };
  } catch (error) {
    await deps.recent.forget(path);
    deps.onRecent();
    throw error;
  }
}

async function appliedNote(text: string): Promise<{ readonly appliedAt?: string }> {
  const id = await clusterIdOf(text);
  if (id === null) return {};
  // The document opens even if the journal cannot be read.
  const run = await import('../features/watch/last-run.js')
    .then(({ lastRunOf }) => lastRunOf(id))
    .catch(() => undefined);
  return run?.outcome === 'applied' ? { appliedAt: run.at } : {};
}

async function copyNote(
  recent: RecentStore,
  path: string,
  text: string,
): Promise<{ readonly copyOf?: string }> {
  const known = recent.files.map((file) => file.path);
  // Asked only once: a copy deliberately kept as the same cluster is in the recent files afterwards.
  if (known.includes(path)) return {};
  const original = await originalOf(path, text, known);
  return original === null ? {} : { copyOf: original };
}

export function documentHandlers(deps: DocumentDeps) {
  const { dialogs, recent, drafts, layouts } = deps;
  const secretsFiles = new SecretsFileCopies();
  return {
    'document:save': async ({ path, suggestedName, text, layout, read, lastValid }) => {
      const chosen = path ?? (await dialogs.saveTopology(suggestedName ?? 'cluster.raftyard'));
      if (chosen === null) return null;
      if (!isTopologyFile(chosen))
        throw new RaftyardError('usage', msg`${chosen} does not end in .raftyard, .yaml or .yml`);
      // Only a file with a new name can be a copy; saving again does not ask.
      const copy = path === undefined ? await copyNote(recent, chosen, text) : {};
      await writeTopologyFile(chosen, text, async () => {
        if (chosen === read?.path) await refuseChangedFile(chosen, read.digest, text);
        // The save dialog has asked before another file is replaced.
        else if (path !== undefined) await refuseChangedFile(chosen, null, text);
      });
      const isRenamed = read !== undefined && read.path !== chosen;
      const secretsFile = isRenamed ? await secretsFiles.follow(read.path, chosen, text) : undefined;
      await secretsFiles.dropIfSeparated(chosen, text);
      await drafts.lastValid.write(chosen, text, lastValid);
      await layouts.write(text, layout);
      await recent.add(chosen);
      deps.onRecent();
      return { path: chosen, ...copy, ...(secretsFile && { secretsFile }) };
    },
    'document:compare': ({ path, digest, stamp }) => compareFile(path, digest, stamp),
    'document:last-valid': ({ path, text }) => drafts.lastValid.read(path, text) ?? null,
    'document:remember': async (now) => {
      await recent.remember(now);
    },
    'document:layout': async ({ id, layout }) => {
      await layouts.writeFor(id, layout);
    },
    'document:forget-recent': async ({ path }) => {
      await recent.forget(path);
      deps.onRecent();
    },
    'document:draft': async ({ key, path, text, layout, dirty, digest, lastValid }) => {
      deps.onDirty(dirty);
      if (text === null) await drafts.discard(key);
      else if (text !== undefined) await drafts.write(key, { path, text, layout, digest, lastValid });
    },
    'document:recoverable': async () => (await drafts.list()).filter(({ key }) => !deps.isOpen(key)),
    'document:recover': async ({ key, discard }) => {
      const found = discard === true ? null : drafts.take(key);
      await drafts.discard(key);
      if (found === null) return null;
      const { digest, ...draft } = found;
      const onDisk = draft.path === null ? null : await readTopologyFile(draft.path).catch(() => null);
      return onDisk !== null && hasDigest(onDisk, digest) ? { ...draft, savedText: onDisk } : draft;
    },
  } satisfies SomeHandlers;
}
