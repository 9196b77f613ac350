/** What applications may depend on, and an adopted agent cannot do. The user accepts each loss by its name. */
import { type Message, msg } from '../../text/index.js';
import type { PlanIssue } from '../types.js';

export interface Loss {
  /** `KIND` or `KIND:SUBJECT`, such as `check:disk`. Scripts pass it to `--accept-loss`, so it must not change. */
  readonly name: string;
  /** Follows the node's name. */
  readonly text: Message;
  readonly hint?: Message;
  /** IDs of the checks and services that may fail or disappear. */
  readonly affects?: { readonly checks?: readonly string[]; readonly services?: readonly string[] };
}

export const lossIssue = (
  node: { readonly name: string; readonly host: string },
  { name, text, ...rest }: Loss,
): PlanIssue => ({
  severity: 'confirm',
  code: 'adoption-loses',
  loss: name,
  host: node.host,
  node: node.name,
  message: msg`${node.name}: ${text}`,
  ...rest,
});
