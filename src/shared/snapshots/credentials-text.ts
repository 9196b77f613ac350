/** Names the old credentials that a restore would bring back. */
import { firstOf, type Message, msg, plural, type Text } from '../text/index.js';
import type { NamedToken, OldCredentials } from './types.js';

export interface CredentialsNote {
  readonly note: Message;
  readonly items: readonly Text[];
}

/** Tokens that a note lists; `--json` has all. */
const LISTED = 20;

function tokenText({ description, accessor, privileged }: NamedToken): Message {
  const name = description === '' ? msg`no description` : description;
  return privileged ? msg`${name} (accessor ${accessor}, privileged)` : msg`${name} (accessor ${accessor})`;
}

/** @param canRotate whether Raftyard can replace the cluster's Connect CA */
export function credentialsText(
  {
    replacedTokens,
    revokedTokens = [],
    deletedTokens = [],
    otherTokens,
    connectRoot,
    unknown,
  }: OldCredentials,
  canRotate: boolean,
): readonly CredentialsNote[] {
  const notes: CredentialsNote[] = [];
  if (replacedTokens !== null && replacedTokens.length > 0) {
    const names = replacedTokens.map(({ description }) => `“${description.replace(/^Raftyard: /, '')}”`);
    notes.push({
      note: msg`Raftyard revokes its old tokens again right after the restore: ${firstOf(names, LISTED)}`,
      items: [],
    });
  }
  const revoked = revokedTokens.filter(
    ({ accessor }) => !replacedTokens?.some((one) => one.accessor === accessor),
  );
  if (revoked.length > 0)
    notes.push({
      note: msg`These revoked tokens are valid for a moment after the restore, until Raftyard has revoked them again:`,
      items: firstOf(revoked.map(tokenText), LISTED),
    });
  if (deletedTokens.length > 0)
    notes.push({
      note: msg`These tokens were deleted after the snapshot. They are valid for a moment after the restore, until Raftyard has deleted them again:`,
      items: firstOf(deletedTokens.map(tokenText), LISTED),
    });
  if (otherTokens !== null && otherTokens.length > 0)
    notes.push({
      note: plural(
        otherTokens.length,
        msg`The restore brings back 1 token that the cluster no longer has. It stays valid until you run consul acl token delete:`,
        msg`The restore brings back ${otherTokens.length} tokens that the cluster no longer has. They stay valid until you run consul acl token delete:`,
      ),
      items: firstOf(otherTokens.map(tokenText), LISTED),
    });
  if (connectRoot !== null)
    notes.push({
      note: canRotate
        ? msg`The Connect CA root ${connectRoot} becomes active again, with its key. If that key was exposed, run raftyard rotate --ca afterwards.`
        : msg`The Connect CA root ${connectRoot} becomes active again, with its key. If that key was exposed, replace the root afterwards.`,
      items: [],
    });
  return [...notes, ...unknown.map((note) => ({ note, items: [] }))];
}
