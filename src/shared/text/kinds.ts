/** What a message or one of its values is, so that no code has to tell that from its words. None of this changes the rendered text. */
import { copyOf, type Message, type MessageValue, msg, partsOf } from './message.js';

/** `agent`: the name of a node, in a sentence that is true of its agent but not of its host. `name`: in one about the name itself. */
export type ValueKind = 'node' | 'agent' | 'name' | 'firewall-rule';

export interface Marked extends Message {
  readonly kind?: ValueKind;
  /** Set by {@link keepCase}. */
  readonly keepsCase?: true;
}

/** Marks a value of a message with its kind. For a list or a nested message, that is the kind of every name in it. */
export const asKind = (kind: ValueKind, value: MessageValue): Marked => copyOf(msg`${value}`, { kind });

/** Marks the names of nodes. Users are shown their hosts instead. */
export const asNode = (names: MessageValue): Marked => asKind('node', names);

/** Marks the names of nodes that are shown as "the agent on" their hosts. */
export const asAgent = (names: MessageValue): Marked => asKind('agent', names);

/** Marks a name that no host’s name may replace: a user’s own, or that of a node in a sentence about the name. */
export const asName = (name: MessageValue): Marked => asKind('name', name);

/** Returns whether a text has a value of this kind. */
export const hasKind = (text: MessageValue, kind: ValueKind): boolean =>
  partsOf(text).some((part: Marked) => part.kind === kind);

/** Marks a message that begins with the name of a program, which must not be capitalized. */
export const keepCase = (message: Message): Marked => copyOf(message, { keepsCase: true });
