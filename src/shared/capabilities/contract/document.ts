/** What a capability contributes to reading and editing a document. */

import type { Draft } from '../../topology/draft.js';
import type { Report } from '../../topology/report.js';

export interface DocumentPart {
  /** Checks its keys against the rest of the document, which may have errors. */
  readonly check: ((value: unknown, draft: Draft, report: Report) => void) | null;
  /** Returns the paths of its lists of host names, which core updates when a host is renamed or removed. */
  readonly hostLists:
    | ((valueOfKey: (key: string) => unknown) => readonly (readonly (string | number)[])[])
    | null;
}
