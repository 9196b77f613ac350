/** Adds what the capabilities know about a name to the result of its lookup. */
import { offersOf } from '../../../shared/availability.js';
import { hooks } from '../../../shared/capabilities/contract/index.js';
import type { LookupResult } from '../../../shared/live/index.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import { MAIN_PARTS } from '../../engine/capabilities.js';
import { stopIfAborted } from '../../lib/wait.js';

/**
 * Returns the result with the notes and commands of the capabilities.
 * @param written the name as it was entered
 * @throws RaftyardError cancelled
 */
export async function withFindings(
  access: ClusterAccess,
  result: LookupResult,
  written: string,
): Promise<LookupResult> {
  // The document of any other cluster does not say how its containers are registered, or how they resolve names.
  if (!offersOf(access.topology).agents) return result;
  const found = await Promise.all(
    hooks(MAIN_PARTS, 'afterLookup').map((hook) => hook(access, result, written)),
  );
  stopIfAborted(access.context);
  return {
    ...result,
    commands: [...found.flatMap(({ commands = [] }) => commands), ...result.commands],
    notes: [...result.notes, ...found.flatMap(({ notes }) => notes)],
  };
}
