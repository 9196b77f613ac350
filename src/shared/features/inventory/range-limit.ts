/** Limits the addresses that the ranges of a host list expand to. */
import { msg } from '../../text/message.js';
import { expandRanges, MAX_HOSTS } from '../../values/index.js';
import { error } from './entries.js';

export const MAX_IN_RANGES = 10 * MAX_HOSTS;
export const TOO_MANY_IN_RANGES = error(
  1,
  msg`the ranges have too many addresses: the limit is ${MAX_IN_RANGES}`,
);

/** Counts repeated ranges too, because each is expanded. Stops counting beyond the limit. */
export function countInRanges(text: string): number {
  let count = 0;
  for (const [word] of text.matchAll(/[^\s"',;|]+/g)) {
    const isOtherVariable = /^(?!\w*host)\w+=/i.test(word);
    if (isOtherVariable) continue;
    const words = expandRanges(word, MAX_HOSTS);
    count += words === 'too-many' ? MAX_HOSTS : words === 'invalid' ? 0 : words.length - 1;
    if (count > MAX_IN_RANGES) break;
  }
  return count;
}
