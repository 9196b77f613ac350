/** The words for lost data, in plans and in `status`. */

import { commandLine } from '../../shell/quote.js';
import { suggestCommand } from '../../text/actions.js';
import { type Message, msg, suggest } from '../../text/index.js';
import type { Loss, NamedSnapshot } from './verdict.js';

export interface LostDatacenter {
  readonly datacenter: string;
  readonly loss: Loss;
  /** The snapshot to restore; undefined if none was found. */
  readonly newest: NamedSnapshot | undefined;
}

const withNewest = (what: Message, newest: NamedSnapshot | undefined): Message =>
  newest === undefined ? what : msg`${what}. The newest snapshot is ${newest.name}`;

export function lossText({ datacenter, loss, newest }: LostDatacenter): Message {
  const what =
    loss === 'empty'
      ? msg`${datacenter} has lost its data: none of its servers has any`
      : msg`${datacenter} has lost its data: its servers have started a new, empty cluster`;
  return withNewest(what, newest);
}

/** Returns the words for a loss that the user has accepted. They appear both before and after the run. */
export const acceptedLossText = ({ datacenter, newest }: LostDatacenter): Message =>
  withNewest(msg`${datacenter} has lost its data, and continues as an empty cluster`, newest);

export const unrestoredText = (datacenter: string, { name }: NamedSnapshot): Message =>
  msg`${datacenter} runs without the data that it had before a loss. The last snapshot of that data is ${name}`;

export const unrestoredHint = (spared: NamedSnapshot): Message =>
  msg`Restore that snapshot to replace the current data${restoring(spared)}. If you no longer need the snapshot, delete it.`;

/** Returns the action that restores exactly this snapshot, which need not be the newest. */
function restoring({ name }: NamedSnapshot): Message {
  const words = ['raftyard', 'snapshot', 'restore', 'FILE', name];
  return suggestCommand('snapshot-restore', commandLine(words), words);
}

/** Returns the advice for servers that run, and accept the cluster's tokens. */
export const restoreHint = (newest: NamedSnapshot | undefined): Message =>
  newest === undefined
    ? msg`If you have a snapshot, restore it${suggest('snapshot-list')}.`
    : msg`Restore that snapshot to get the data back${restoring(newest)}.`;

export function lossHint({ datacenter, loss, newest }: LostDatacenter): Message {
  const start = suggest('start-empty', datacenter);
  if (loss === 'restarted') return msg`${restoreHint(newest)} Otherwise, accept the empty cluster${start}.`;
  const steps =
    newest === undefined
      ? msg`Start ${datacenter} without data${start}. ${restoreHint(newest)}`
      : msg`Start ${datacenter} without data${start}, and then restore that snapshot${restoring(newest)}.`;
  return msg`${steps} Use the same document and vault as before, so that existing tokens and certificates stay valid.`;
}
