/** Text helpers for the topology document: allowed characters, and how values are shown in messages. */
import { distance } from 'fastest-levenshtein';
import { type Message, msg } from '../text/message.js';

/**
 * Characters not allowed in any string of a topology: C0 and C1 controls, line and paragraph separators, direction overrides (which make a
 * terminal or a review show something other than what is executed), the byte order mark, and unpaired surrogates.
 */
const UNPRINTABLE = /[\u0000-\u001f\u007f-\u009f\u2028-\u202e\u200e\u200f\u2066-\u2069\ufeff]|\p{Cs}/u;
const UNPRINTABLE_ALL = new RegExp(UNPRINTABLE.source, 'gu');

/** Returns whether a text contains a control character, a direction override or an unpaired surrogate. */
export function hasControlCharacters(text: string): boolean {
  return UNPRINTABLE.test(text);
}

const SHOWN = 60;

/** Returns a value for use in quotes in a message: at most 60 characters, with control characters escaped. */
export function show(text: string): string {
  const cut = text.length > SHOWN ? `${text.slice(0, SHOWN)}…` : text;
  return JSON.stringify(cut)
    .slice(1, -1)
    .replace(UNPRINTABLE_ALL, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

const plain = (text: string) => text.toLowerCase().replace(/[-_. ]/g, '');

/**
 * Returns the candidate that was probably meant: equal apart from case and separators, or with a distance of at most a third of its letters
 * (at least two). Undefined if none is close enough.
 */
export function suggest(word: string, candidates: Iterable<string>): string | undefined {
  if (word.length > 64 || word === '') return undefined;
  const wanted = plain(word);
  let best: string | undefined;
  let bestDistance = Number.POSITIVE_INFINITY;
  for (const candidate of candidates) {
    const other = plain(candidate);
    const limit = Math.min(Math.max(2, Math.floor(other.length / 3)), Math.max(1, other.length - 1));
    if (Math.abs(wanted.length - other.length) > limit) continue;
    const d = distance(wanted, other);
    if (d <= limit && d < bestDistance) {
      best = candidate;
      bestDistance = d;
    }
  }
  return best;
}

/** Returns the message for a list or mapping with too many entries. */
export const tooMany = (most: number): Message => msg`must not have more than ${most} entries`;

/** Returns the message with a suggestion, if a candidate is close to the word. */
export function didYouMean(sentence: Message, word: string, candidates: Iterable<string>): Message {
  const found = suggest(word, candidates);
  return found === undefined ? sentence : msg`${sentence} (did you mean "${show(found)}"?)`;
}
