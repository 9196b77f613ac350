/** What both front ends say about a merge of the secrets file. */
import { type Message, msg } from '../../text/index.js';

export interface MergeOutcome {
  /** Secrets that two versions changed independently. The later value is current, and the other one is a former value. */
  readonly disputed: readonly string[];
  /** Present if the versions had different passphrases: the file has the new one or, if that is unknown, the one that was entered first. */
  readonly passphrase?: 'new' | 'first';
  /** This computer's copies under other passphrases, which may have changes that the file lacks. */
  readonly unmergedCopies: readonly string[];
}

const PASSPHRASE = {
  new: msg`One version had a new passphrase, which the file now has.`,
  first: msg`The versions had different passphrases, and the file now has the one that you entered first. If that is the old one, change it again.`,
};

export const mergeNotes = ({ disputed, passphrase, unmergedCopies }: MergeOutcome): readonly Message[] => [
  ...(disputed.length === 0
    ? []
    : [
        msg`Both versions changed ${disputed}. The later value is current, and the other one is kept as a former value.`,
      ]),
  ...(passphrase === undefined ? [] : [PASSPHRASE[passphrase]]),
  ...unmergedCopies.map(
    (path) =>
      msg`This computer also has a copy under another passphrase, which was not merged. If it has changes that you never pushed, merge it as the other file: ${path}`,
  ),
];
