/** Changes a document's `expect` entry by entry, so that the others keep their comments. */
import { RaftyardError } from '../errors.js';
import { msg } from '../text/message.js';
import type { Expectation } from '../values/expected.js';
import { edit } from './document.js';
import { list } from './lenient.js';

export interface ExpectChange {
  readonly add: readonly Expectation[];
  /** Positions in the list before the change. */
  readonly remove: readonly number[];
  readonly recount: readonly { readonly index: number; readonly instances: number }[];
}

/** @throws RaftyardError `invalid-topology` if the document would have an error, such as too many addresses */
export function withExpectations(text: string, { add, remove, recount }: ExpectChange): string {
  return edit(text, (document) => {
    for (const { index, instances } of recount) document.set(['expect', index, 'instances'], instances);
    const hadEntries = list(document.get(['expect'])).length > 0;
    const added = add.map((entry) => (typeof entry === 'string' ? entry : { ...entry }));
    if (hadEntries) for (const entry of added) document.insert(['expect'], Number.POSITIVE_INFINITY, entry);
    else document.set(['expect'], added);
    for (const index of remove.toSorted((a, b) => b - a)) document.delete(['expect', index]);
    if (list(document.get(['expect'])).length === 0) document.delete(['expect']);
    const error = document.read().findings.find(({ severity }) => severity === 'error');
    if (error !== undefined)
      throw new RaftyardError('invalid-topology', msg`expect was not changed: ${error.message}`);
  });
}
