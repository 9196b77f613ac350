/** The palette's actions for a document that is outdated, lost or a copy. */
import { msg } from '../../../shared/text/index.js';
import { askNewId, pullDocument, recoverFromHost } from '../../commands/pull.js';
import { can } from '../../stores/connection.js';
import { useDocument } from '../../stores/document.js';
import { action, obstacles, whyBusy } from './action.js';
import type { Entry } from './search.js';

export function pullEntries(): readonly Entry[] {
  const { key } = useDocument.getState();
  const busy = { unavailable: whyBusy() };
  const recover = action(
    msg`Recover a lost document…`,
    recoverFromHost,
    msg`pull download file host{#synonyms}`,
  );
  if (key === null || !can('pull')) return [recover];
  return [
    action(
      msg`Pull the applied document…`,
      pullDocument,
      msg`merge sync fetch revision colleague{#synonyms}`,
      { unavailable: obstacles().invalid ?? whyBusy() },
    ),
    action(msg`Give this document a new ID…`, askNewId, msg`new-id copy duplicate separate{#synonyms}`, busy),
    recover,
  ];
}
