/** Undo and redo of the document. They act only where their effect is visible, and say what they did. */
import { type Message, msg } from '../../shared/text/index.js';
import { editText } from '../lib/edit-text.js';
import { offers } from '../stores/connection.js';
import { type DocumentState, fileName, type UndoStep, useDocument } from '../stores/document.js';
import { checkFile } from '../stores/file.js';
import { isUsable } from '../stores/navigation.js';
import { useUi } from '../stores/ui.js';
import { notifyError, notifyLatest } from './notify.js';

export type Direction = 'undo' | 'redo';

export const announceStep = (direction: Direction, what: Message): void =>
  notifyLatest(direction === 'undo' ? msg`Undone: ${what}` : msg`Redone: ${what}`);

export const announceNoStep = (direction: Direction): void =>
  notifyLatest(
    direction === 'undo' ? msg`Nothing to undo on this page.` : msg`Nothing to redo on this page.`,
  );

/** Topology and Plan show the whole document. Another page has only the edits that were made on it. */
function nextStep(direction: Direction): UndoStep | undefined {
  const { past, future } = useDocument.getState();
  const { view } = useUi.getState();
  const step = direction === 'undo' ? past.at(-1) : future[0];
  const showsAll = view === 'topology' || (view === 'plan' && isUsable(view, offers()));
  return showsAll || (view !== 'kv' && step?.origin === view) ? step : undefined;
}

/** Returns whether the visible page offers the command. Key/value has its own history. */
export const canStep = (direction: Direction): boolean =>
  useUi.getState().view === 'kv' || nextStep(direction) !== undefined;

function describe(step: UndoStep, older: DocumentState, newer: DocumentState): Message {
  if (step.origin === 'file') return msg`reloading ${fileName(newer)}, which changed on disk`;
  return older.text === newer.text ? msg`moving cards` : editText(older.shown.value, newer.shown.value);
}

export function stepDocument(direction: Direction): void {
  const step = nextStep(direction);
  if (step === undefined) {
    announceNoStep(direction);
    return;
  }
  const from = useDocument.getState();
  from[direction]();
  const to = useDocument.getState();
  announceStep(direction, direction === 'undo' ? describe(step, to, from) : describe(step, from, to));
  // Shows or removes the notice that the file differs.
  if (step.origin === 'file') checkFile({ keep: true }).catch(notifyError);
}
