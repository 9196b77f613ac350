/** The form of an entry in the catalog of codes. */
import { type Message, msg, suggest } from '../../text/index.js';

export interface CodeEntry {
  /** What the code means. */
  readonly title: Message;
  /** The next step, unless the finding has a more precise one. */
  readonly next: Message;
  /** What Consul prints in this case. */
  readonly errors: readonly string[];
  /** The rules may find this fault without evidence of harm. It is then a risk, which a document can mute. */
  readonly canBeRisk?: true;
}

export const entry = (title: Message, next: Message, ...errors: string[]): CodeEntry => ({
  title,
  next,
  errors,
});

export const faultOrRisk: typeof entry = (...parts) => ({ ...entry(...parts), canBeRisk: true });

export const APPLY = msg`Apply the document${suggest('apply')}.`;
