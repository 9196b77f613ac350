/** What the page's dialogs ask for, and how a request is named on its button. Pure. */

import type { Request, Response } from '../../../shared/ipc/index.js';
import { type KeyEdit, textOfValue } from '../../../shared/live/index.js';
import { parentOf } from '../../../shared/live/key-paths.js';
import { keyCountText } from '../../../shared/snapshots/label.js';
import { type Language, type Message, msg } from '../../../shared/text/index.js';
import { mergeLines } from '../../lib/merge-lines.js';
import type { KeyDraft } from '../../stores/key-drafts.js';

export type KeyChangeRequest = Request<'kv:plan'>['request'];
export type KeyPlan = NonNullable<Response<'kv:plan'>>;
export type KeySource = Extract<KeyChangeRequest, { kind: 'sync' }>['source'];
export type Relocation = 'copy' | 'move';
export type PathAction = Relocation | 'delete';

export type KeyDialog =
  | { readonly kind: 'review'; readonly request: KeyChangeRequest }
  | { readonly kind: Relocation; readonly paths: readonly string[] }
  | { readonly kind: 'history'; readonly key: string | null }
  | { readonly kind: 'new' | 'sessions' | KeySource['kind'] };

export interface Place {
  readonly datacenter: string;
  readonly prefix: string;
}

export interface FormProps extends Place {
  /** Opens the review. */
  onRequest(request: KeyChangeRequest): void;
  onClose(): void;
}

export const dialogFor = (action: PathAction, paths: readonly string[]): KeyDialog =>
  action === 'delete' ? { kind: 'review', request: { kind: 'delete', paths } } : { kind: action, paths };

/** Returns whether a request can take keys to another folder. */
export const movesKeys = ({ kind }: KeyDialog | KeyChangeRequest): boolean =>
  kind === 'move' || kind === 'resume' || kind === 'undo';

export const reviewOfDrafts = (drafts: readonly KeyDraft[]): KeyDialog => ({
  kind: 'review',
  request: {
    kind: 'set',
    values: drafts.map(({ key, text, base }) => ({ key, text, seen: base?.base64 ?? null })),
  },
});

/** Returns the request with the changes that others have made to other lines, and the keys concerned; null if there are none. */
export function withMerges(request: KeyChangeRequest, { changes }: Pick<KeyPlan, 'changes'>) {
  if (request.kind !== 'set') return null;
  const keys: string[] = [];
  const values = request.values.map((value) => {
    const now = changes.find(({ key, overtaken }) => overtaken && key === value.key)?.before;
    if (now == null || value.seen === null || value.text === null) return value;
    const [base, theirs] = [textOfValue(value.seen), textOfValue(now.base64)];
    const text = base === null || theirs === null ? null : mergeLines(base, value.text, theirs);
    if (text === null) return value;
    keys.push(value.key);
    return { ...value, text, seen: now.base64 };
  });
  return keys.length === 0 ? null : { keys, request: { ...request, values } };
}

/** Returns the edit that Undo reverts, so that repeating it goes further back. @param edits latest first */
export const nextToUndo = (edits: readonly KeyEdit[]): KeyEdit | undefined =>
  edits.find(({ id, reverts }) => reverts === undefined && !edits.some((other) => other.reverts === id));

/** Returns the label of the button that writes a plan, and the notice afterwards. */
export function wordsFor(
  request: KeyChangeRequest,
  { counts, total }: Pick<KeyPlan, 'counts' | 'total'>,
  language: Language,
): readonly [button: Message, done: Message] {
  const keysIn = (count: number): Message => keyCountText(count, language);
  const keys = keysIn(request.kind === 'move' ? counts.deleted : total);
  switch (request.kind) {
    case 'set':
      return total > 1
        ? [msg`Write ${keys}`, msg`Wrote ${keys}.`]
        : [msg`Write the value`, msg`The value was written.`];
    case 'delete':
      return [msg`Delete ${keys}`, msg`Deleted ${keys}.`];
    case 'import':
      return [msg`Import ${keys}`, msg`Imported ${keys}.`];
    case 'copy':
      return [msg`Copy ${keys}`, msg`Copied ${keys}.{#keys}`];
    case 'move':
      return request.pairs.every(({ from, to }) => to !== '' && parentOf(from) === parentOf(to))
        ? [msg`Rename ${keys}`, msg`Renamed ${keys}.`]
        : [msg`Move ${keys}`, msg`Moved ${keys}.`];
    case 'undo':
      return [msg`Revert ${keys}`, msg`Reverted ${keys}.`];
    case 'resume':
      return [msg`Finish the operation`, msg`The operation is finished.`];
    case 'sync': {
      const [written, deleted] = [keysIn(total - counts.deleted), keysIn(counts.deleted)];
      const restores = request.source.kind === 'snapshot';
      if (counts.deleted === total) return [msg`Delete ${keys}`, msg`Deleted ${keys}.`];
      if (counts.deleted > 0)
        return [
          restores
            ? msg`Restore ${written} and delete ${deleted}`
            : msg`Copy ${written} and delete ${deleted}`,
          msg`Wrote ${written} and deleted ${deleted}.`,
        ];
      return restores
        ? [msg`Restore ${keys}`, msg`Restored ${keys}.`]
        : [msg`Copy ${keys}`, msg`Copied ${keys}.{#keys}`];
    }
  }
}
