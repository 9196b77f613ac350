import { RaftyardError } from '../../../../shared/errors.js';
import { NEW_ID_EFFECT, NEW_ID_WARNING, renewId } from '../../../../shared/features/pull/new-id.js';
import { NOT_SET } from '../../../../shared/features/pull/text.js';
import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { EXIT } from '../../../cli/exit.js';
import { openDocumentFile } from '../document-file.js';

/** `raftyard new-id FILE`: connects to no host. */
export async function newId(app: App, file: string, yes: boolean): Promise<number> {
  const document = await openDocumentFile(file);
  const { text, id, previous } = renewId(document.text);
  app.requireConfirmable(yes, 'new-id');
  if (!app.json || !yes) {
    const screen = app.json ? app.err : app.out;
    screen.line(msg`Current ID: ${previous ?? NOT_SET}`);
    screen.line(NEW_ID_EFFECT);
    screen.line(NEW_ID_WARNING);
  }
  if (!yes && !(await app.confirm(msg`Give ${file} a new ID?`)))
    throw new RaftyardError('cancelled', msg`nothing was changed`);
  await document.replace(text);
  if (app.json) app.result<'new-id'>({ file, id, previous });
  else app.out.line(msg`${file} now has the ID ${id}.`);
  return EXIT.good;
}
