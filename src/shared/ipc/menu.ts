/** Apart from the contract, which the page must not load at its start. */
import type { MenuCommand } from './types.js';

/** Commands that are available without a document. */
export const WITHOUT_DOCUMENT: ReadonlySet<MenuCommand> = new Set<MenuCommand>([
  'new',
  'open',
  'all-clusters',
  'find',
  'view-settings',
  'shortcuts',
  'about',
]);
