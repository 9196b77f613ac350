/** Three-way merge of texts, line by line. Pure. */
import { diffArrays } from 'diff';

/** Replaces the lines `from` to `to` (exclusive) of the common text. */
interface Replacement {
  readonly from: number;
  to: number;
  readonly lines: string[];
}

/** Bounds the time for very different texts. */
const MAX_EDITS = 2000;

function replacements(base: string[], edited: string[]): Replacement[] | undefined {
  const parts = diffArrays(base, edited, { maxEditLength: MAX_EDITS });
  if (parts === undefined) return undefined;
  const found: Replacement[] = [];
  let at = 0;
  for (const { added, removed, value } of parts) {
    if ((added || removed) && found.at(-1)?.to !== at) found.push({ from: at, to: at, lines: [] });
    if (!added) at += value.length;
    const last = found.at(-1);
    if (last !== undefined && added) last.lines.push(...value);
    if (last !== undefined && removed) last.to = at;
  }
  return found;
}

/** Returns a text with the changes of both versions; null if they change the same or adjacent lines differently, as in git. */
export function mergeLines(base: string, ours: string, theirs: string): string | null {
  const lines = base.split('\n');
  const [own, other] = [ours, theirs].map((text) => replacements(lines, text.split('\n')));
  if (own === undefined || other === undefined) return null;
  const merged: string[][] = [];
  let previous: Replacement | undefined;
  for (const next of [...own, ...other].sort((a, b) => a.from - b.from)) {
    if (JSON.stringify(next) === JSON.stringify(previous)) continue;
    if (previous !== undefined && next.from <= previous.to) return null;
    merged.push(lines.slice(previous?.to ?? 0, next.from), next.lines);
    previous = next;
  }
  return [...merged, lines.slice(previous?.to ?? 0)].flat().join('\n');
}
