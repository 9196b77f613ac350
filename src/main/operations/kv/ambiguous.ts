import { RaftyardError } from '../../../shared/errors.js';
import { pathOf } from '../../../shared/live/key-paths.js';
import { visibleIn } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { isDenied } from '../../consul/reading.js';
import type { Keys } from './changes.js';

/** A transaction can create a key that begins with a slash, which a command's argument would lose. @throws RaftyardError usage */
export async function refuseAmbiguous(keys: Keys, words: readonly string[]): Promise<void> {
  const slashed = new Set(words.filter((word) => /^\/[^/]/.test(word)));
  if (slashed.size === 0) return;
  // Only a key that the user can list can be the one that is meant.
  const names = await keys.names(['/'], { deep: true }).then(
    (found) => visibleIn(found),
    (error: unknown) => (isDenied(error) ? [] : Promise.reject(error)),
  );
  const [word] = names.flatMap((key) => pathOf(key, slashed) ?? []);
  if (word !== undefined)
    throw new RaftyardError('usage', msg`${word} is ambiguous, because it exists with its leading slash`, {
      hint: msg`Write ${`/${word}`} for the path with the slash, or ${word.slice(1)} for the one without.`,
    });
}
