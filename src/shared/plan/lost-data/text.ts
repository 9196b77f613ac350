/** The words for lost data, in plans and in `status`. */

import { commandLine } from '../../shell/quote.js';
import { suggestCommand } from '../../text/actions.js';
import { type Message, msg, nameList, plural, suggest } from '../../text/index.js';
import { utcText } from '../../text/locale.js';
import { namedIn, type Offer } from './choice.js';
import { type Candidate, hasUnread, type UnreadFolders } from './timeline.js';
import type { FoundLoss } from './verdict.js';

export interface LostDatacenter extends FoundLoss {
  readonly datacenter: string;
}

/** The keys of an archive on a host are not counted. */
function candidateText({ name, takenAt, index, keyCount, stale }: Candidate): Message {
  const facts = [
    utcText(takenAt),
    ...(keyCount === undefined ? [] : [plural(keyCount, msg`1 key`, msg`${keyCount} keys`)]),
    ...(index === undefined ? [] : [msg`Raft index ${index}`]),
    ...(stale ? [msg`stale{#snapshot}`] : []),
  ];
  return msg`${name} (${facts})`;
}

const unreadReasons = ({ needRoot, silent, here }: UnreadFolders): Message[] => [
  ...(needRoot.length > 0 ? [msg`only root can read the snapshots on ${nameList(needRoot)}`] : []),
  ...(silent.length > 0 ? [msg`the snapshots on ${nameList(silent)} could not be read`] : []),
  ...(here === undefined ? [] : [msg`not all snapshots on this computer could be read (${here})`]),
];

/** Adds to a loss why no snapshot is named. Beside an unread folder it lists none: the best readable one would be taken for the newest. */
function withDoubt(what: Message, { candidates, unread }: Offer): Message {
  if (hasUnread(unread))
    return msg`${what}. Raftyard cannot tell which snapshot to restore: ${unreadReasons(unread)}`;
  if (candidates.length === 0) return what;
  const listed = candidates.map(candidateText);
  const areAllGuesses = candidates.every(({ unsure }) => unsure);
  return areAllGuesses
    ? msg`${what}. No snapshot is known to have that data. If you restored one shortly before the loss, use it again. The candidates include: ${listed}`
    : msg`${what}. Any of these may be the last snapshot of that data: ${listed}`;
}

const withDamaged = (text: Message, { damaged }: Offer): Message =>
  damaged.length === 0 ? text : msg`${text}. Raftyard skipped damaged snapshots: ${nameList(damaged)}`;

function withNewest(what: Message, offer: Offer): Message {
  const named = namedIn(offer);
  const text =
    named === undefined ? withDoubt(what, offer) : msg`${what}. The newest snapshot is ${named.name}`;
  return withDamaged(text, offer);
}

export function lossText(lost: LostDatacenter): Message {
  const { datacenter, loss } = lost;
  const what =
    loss === 'empty'
      ? msg`${datacenter} has lost its data: none of its servers has any`
      : msg`${datacenter} has lost its data: its servers have started a new, empty cluster`;
  return withNewest(what, lost);
}

/** Returns the words for a loss that the user has accepted. They appear both before and after the run. */
export const acceptedLossText = (lost: LostDatacenter): Message =>
  withNewest(msg`${lost.datacenter} has lost its data, and continues as an empty cluster`, lost);

export function unrestoredText(datacenter: string, offer: Offer): Message {
  const what = msg`${datacenter} runs without the data that it had before a loss`;
  const named = namedIn(offer);
  const text =
    named === undefined
      ? withDoubt(what, offer)
      : msg`${what}. The last snapshot of that data is ${named.name}`;
  return withDamaged(text, offer);
}

/** Returns the action that restores exactly this snapshot, which need not be the newest. */
function restoring({ name }: Candidate): Message {
  const words = ['raftyard', 'snapshot', 'restore', 'FILE', name];
  return suggestCommand('snapshot-restore', commandLine(words), words);
}

const CHOOSE = msg`Restore the one that has your data${suggest('snapshot-restore')}. Before you confirm, the restore shows what a snapshot contains.`;

/** Returns the command that can read what could not be read. */
function readingHint({ silent, here }: UnreadFolders): Message {
  const rootCanReadAll = silent.length === 0 && here === undefined;
  return rootCanReadAll
    ? msg`To find the snapshot to restore, plan the document with a login that may use sudo${suggest('plan')}.`
    : msg`To find the snapshot to restore, plan the document once all snapshots can be read${suggest('plan')}. If that is impossible, choose among the others${suggest('snapshot-list')}.`;
}

/** No document names a bucket, so Raftyard cannot look there by itself. */
const withPlacesSearched = (advice: Message): Message =>
  msg`${advice} Raftyard looked only on this computer and on the servers’ hosts. A bucket may have newer snapshots: \`raftyard snapshot list --bucket URL\`.`;

/** Returns the advice for servers that run, and accept the cluster's tokens. */
function restoreAdvice(offer: Offer): Message {
  const named = namedIn(offer);
  if (named !== undefined) return msg`Restore that snapshot to get the data back${restoring(named)}.`;
  if (hasUnread(offer.unread)) return readingHint(offer.unread);
  return offer.candidates.length > 0
    ? CHOOSE
    : msg`If you have a snapshot, restore it${suggest('snapshot-list')}.`;
}

export const restoreHint = (offer: Offer): Message => withPlacesSearched(restoreAdvice(offer));

export function unrestoredHint(offer: Offer): Message {
  const named = namedIn(offer);
  return named === undefined
    ? restoreHint(offer)
    : withPlacesSearched(
        msg`Restore that snapshot to replace the current data${restoring(named)}. If you no longer need the snapshot, delete it.`,
      );
}

/** Returns the steps for servers that cannot take a snapshot before they are set up again. */
function startAndRestoreHint(lost: LostDatacenter): Message {
  const { datacenter, unread } = lost;
  const start = suggest('start-empty', datacenter);
  const named = namedIn(lost);
  if (named !== undefined)
    return msg`Start ${datacenter} without data${start}, and then restore that snapshot${restoring(named)}.`;
  return hasUnread(unread)
    ? msg`${readingHint(unread)} Then start ${datacenter} without data${start}, and restore that snapshot.`
    : msg`Start ${datacenter} without data${start}. ${restoreAdvice(lost)}`;
}

export const lossHint = (lost: LostDatacenter): Message =>
  withPlacesSearched(
    lost.loss === 'restarted'
      ? msg`${restoreAdvice(lost)} Otherwise, accept the empty cluster${suggest('start-empty', lost.datacenter)}.`
      : msg`${startAndRestoreHint(lost)} Use the same document and vault as before, so that existing tokens and certificates stay valid.`,
  );

/** For servers that reject the management token while a loss is neither proven nor ruled out. A reset of the tokens would hide it. */
export const MAY_BE_LOST_HINT = msg`The servers may have lost their data. To find out, plan the document while all their hosts respond, with a login that may use sudo${suggest('plan')}.`;
