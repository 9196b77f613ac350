/** Texts that repeat an issue of a plan carry its code, so that a front end can leave out what it has already shown. */
import { copyOf, isMessage, type Message, type Text } from '../text/message.js';
import type { IssueCode } from './issue-codes.js';

interface Repetition extends Message {
  readonly issue?: IssueCode;
}

/** Marks a text as saying what the issue with this code says. */
export const repeating = (issue: IssueCode, text: Message): Message => copyOf(text, { issue });

/** Returns the code of the issue that a text repeats, if it repeats one. */
export const repeatedIssue = (text: Text | undefined): IssueCode | undefined =>
  isMessage(text) ? (text as Repetition).issue : undefined;
