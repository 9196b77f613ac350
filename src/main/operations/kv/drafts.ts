/** Works out what a change means for the window's unwritten edits. */
import type { KeyChange } from '../../../shared/live/index.js';
import type { DraftFate, EditedKey, KeyPair } from '../../../shared/live/key-operations.js';
import { likePair, pathOf } from '../../../shared/live/key-paths.js';
import type { KeyOperation } from './operation.js';

/** The paths that a change copies or moves. */
export interface Relocation {
  readonly kind: 'copy' | 'move';
  readonly pairs: readonly KeyPair[];
  /** For the undo of a move: the keys whose edits that move has brought along. */
  readonly returning?: ReadonlySet<string>;
}

export const relocationOf = (operation: KeyOperation | undefined): Relocation | undefined =>
  operation?.kind === 'copy' || operation?.kind === 'move'
    ? { kind: operation.kind, pairs: operation.pairs.map(likePair) }
    : undefined;

/** Returns what undoing a change moves. @param carried the keys whose edits the change has brought along */
export const reversed = (
  relocation: Relocation | undefined,
  carried: ReadonlySet<string>,
): Relocation | undefined =>
  relocation?.kind === 'move'
    ? {
        kind: 'move',
        pairs: relocation.pairs.map(({ from, to }) => ({ from: to, to: from })),
        returning: carried,
      }
    : undefined;

interface Outcome {
  readonly changes: readonly KeyChange[];
  /** False if `changes` are only the first part of a plan. */
  readonly finished: boolean;
  readonly relocation: Relocation | undefined;
}

/** Returns the fates of the edits that a change concerns. An edit never takes the place of another one. */
export function fatesOf(
  drafts: readonly EditedKey[],
  { changes, finished, relocation }: Outcome,
): DraftFate[] {
  const edited = new Set(drafts.map(({ key }) => key));
  const changed = new Map(changes.map((change) => [change.key, change]));
  const places = new Map(relocation?.pairs.map(({ from, to }) => [from, to]));
  const returning = relocation?.returning;
  /** Returns the new names that the paths give a key. In an undo, several paths can contain it. */
  const namesOf = (key: string): string[] =>
    returning === undefined
      ? [pathOf(key, places)].flatMap((from) =>
          from === undefined ? [] : places.get(from) + key.slice(from.length),
        )
      : (relocation?.pairs ?? []).flatMap(({ from, to }) =>
          pathOf(key, new Set([from])) === undefined ? [] : to + key.slice(from.length),
        );
  return drafts.flatMap(({ key, seen }): DraftFate | [] => {
    const change = changed.get(key);
    const names = namesOf(key);
    const to = names.find((name) => changed.has(name)) ?? names[0];
    if (to !== undefined && relocation?.kind === 'copy') return { key, fate: 'not-copied' };
    // The edit of a key that does not exist yet goes with its folder, once all of that has gone.
    const leaves = change !== undefined || finished;
    // An undo leaves the edits that the target had before the move.
    const belongs =
      returning === undefined || returning.has(key) || (seen !== null && seen === change?.before?.base64);
    if (to !== undefined && leaves && belongs && !edited.has(to)) {
      edited.add(to);
      return { key, fate: 'moved', to };
    }
    if (change === undefined) return [];
    return { key, fate: change.after === null ? 'deleted' : 'overwritten' };
  });
}
