import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { useDocument } from './document.js';
import { saveDocument } from './file.js';

/**
 * Saves the text that a run has produced from `planned`, as one undo step. Edits made during the run are kept unless they touch the same lines.
 * @throws RaftyardError if it cannot be saved, or if edits were replaced
 */
export async function replaceDocument(planned: string, result: string): Promise<void> {
  const { key } = useDocument.getState();
  const { mergeLines } = await import('../lib/merge-lines.js');
  const open = useDocument.getState();
  if (open.key !== key) return;
  const merged = open.text === planned ? result : mergeLines(planned, open.text, result);
  open.change({ text: merged ?? result });
  await saveDocument();
  if (merged === null)
    throw new RaftyardError(
      'io',
      msg`The run changed the document, and replaced the edits that you made meanwhile`,
      {
        hint: msg`They are still in the undo history.`,
      },
    );
}
