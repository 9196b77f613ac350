/** Planning state of scheduled snapshots. */

import type { DesiredFile } from '../../desired/types.js';

/** Changes that a host's timer needs. */
export type TimerNeed =
  | { readonly kind: 'none' }
  | { readonly kind: 'on'; readonly files: readonly DesiredFile[]; readonly token?: string }
  | { readonly kind: 'off' };
