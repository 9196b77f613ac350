/** Reads a file that git left with conflict markers. https://git-scm.com/docs/git-merge#_how_conflicts_are_presented */

/** The part of a conflict that each marker begins; `base` appears in the diff3 styles. */
const BEGINS = { '<': 'ours', '|': 'base', '=': 'theirs', '>': 'both' } as const;
type Marker = keyof typeof BEGINS;

const MARKER = /^([<|=>])\1{6,}(\s|$)/;

/** Returns the two versions in a text with conflict markers, or the text itself. */
export function versionsIn(text: string): readonly [string] | readonly [ours: string, theirs: string] {
  const ours: string[] = [];
  const theirs: string[] = [];
  let part: (typeof BEGINS)[Marker] | undefined;
  for (const line of text.split('\n')) {
    const marker = MARKER.exec(line)?.[1] as Marker | undefined;
    if (marker !== undefined) part = BEGINS[marker];
    else {
      if (part !== 'theirs' && part !== 'base') ours.push(line);
      if (part !== 'ours' && part !== 'base') theirs.push(line);
    }
  }
  return part === undefined ? [text] : [ours.join('\n'), theirs.join('\n')];
}
