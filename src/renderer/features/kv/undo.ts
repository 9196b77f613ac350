import { useEffect } from 'react';
import { msg } from '../../../shared/text/index.js';
import { registerCommand } from '../../commands/commands.js';
import { notifyError } from '../../commands/notify.js';
import { announceNoStep, announceStep, type Direction } from '../../commands/undo.js';
import { call } from '../../lib/ipc.js';
import { stepDraft } from '../../stores/key-drafts.js';
import { shownName } from './kv-paths.js';
import { type KeyDialog, nextToUndo } from './requests.js';

/** Makes Undo take back the page's drafts, and then offer to revert what was written. @param paused a dialog is open */
export function useKeyUndo(datacenter: string, paused: boolean, open: (dialog: KeyDialog) => void): void {
  const step = async (direction: Direction): Promise<void> => {
    if (paused) return;
    const draft = stepDraft(direction, datacenter);
    if (draft !== undefined) return announceStep(direction, msg`changing ${shownName(draft.key)}`);
    const edit = direction === 'undo' ? nextToUndo(await call('kv:edits', { datacenter })) : undefined;
    if (edit === undefined) announceNoStep(direction);
    else open({ kind: 'review', request: { kind: 'undo', edit: edit.id } });
  };
  useEffect(() => registerCommand('undo', () => void step('undo').catch(notifyError)));
  useEffect(() => registerCommand('redo', () => void step('redo').catch(notifyError)));
}
