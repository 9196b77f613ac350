/** The words for lost data, in plans and in `status`. */

import { commandLine } from '../../shell/quote.js';
import { suggestCommand } from '../../text/actions.js';
import { type Message, msg, plural, suggest } from '../../text/index.js';
import { utcText } from '../../text/locale.js';
import type { Candidate } from './choice.js';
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

const withSeveral = (what: Message, candidates: readonly Candidate[]): Message =>
  msg`${what}. Any of these may be the last snapshot of that data: ${candidates.map(candidateText)}`;

function withNewest(what: Message, candidates: readonly Candidate[]): Message {
  const [newest, other] = candidates;
  if (other !== undefined) return withSeveral(what, candidates);
  return newest === undefined ? what : msg`${what}. The newest snapshot is ${newest.name}`;
}

export function lossText({ datacenter, loss, candidates }: LostDatacenter): Message {
  const what =
    loss === 'empty'
      ? msg`${datacenter} has lost its data: none of its servers has any`
      : msg`${datacenter} has lost its data: its servers have started a new, empty cluster`;
  return withNewest(what, candidates);
}

/** Returns the words for a loss that the user has accepted. They appear both before and after the run. */
export const acceptedLossText = ({ datacenter, candidates }: LostDatacenter): Message =>
  withNewest(msg`${datacenter} has lost its data, and continues as an empty cluster`, candidates);

export function unrestoredText(datacenter: string, candidates: readonly Candidate[]): Message {
  const what = msg`${datacenter} runs without the data that it had before a loss`;
  const [last, other] = candidates;
  return last === undefined || other !== undefined
    ? withSeveral(what, candidates)
    : msg`${what}. The last snapshot of that data is ${last.name}`;
}

/** Returns the action that restores exactly this snapshot, which need not be the newest. */
function restoring({ name }: Candidate): Message {
  const words = ['raftyard', 'snapshot', 'restore', 'FILE', name];
  return suggestCommand('snapshot-restore', commandLine(words), words);
}

const CHOOSE = msg`Restore the one that has your data${suggest('snapshot-restore')}. Before you confirm, the restore shows what a snapshot contains.`;

export const unrestoredHint = ([last, other]: readonly Candidate[]): Message =>
  last === undefined || other !== undefined
    ? CHOOSE
    : msg`Restore that snapshot to replace the current data${restoring(last)}. If you no longer need the snapshot, delete it.`;

/** Returns the advice for servers that run, and accept the cluster's tokens. */
export function restoreHint([newest, other]: readonly Candidate[]): Message {
  if (other !== undefined) return CHOOSE;
  return newest === undefined
    ? msg`If you have a snapshot, restore it${suggest('snapshot-list')}.`
    : msg`Restore that snapshot to get the data back${restoring(newest)}.`;
}

export function lossHint({ datacenter, loss, candidates }: LostDatacenter): Message {
  const start = suggest('start-empty', datacenter);
  if (loss === 'restarted')
    return msg`${restoreHint(candidates)} Otherwise, accept the empty cluster${start}.`;
  const [newest, other] = candidates;
  const steps =
    newest === undefined || other !== undefined
      ? msg`Start ${datacenter} without data${start}. ${restoreHint(candidates)}`
      : msg`Start ${datacenter} without data${start}, and then restore that snapshot${restoring(newest)}.`;
  return msg`${steps} Use the same document and vault as before, so that existing tokens and certificates stay valid.`;
}
