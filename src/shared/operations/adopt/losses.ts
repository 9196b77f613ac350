/** What applications may depend on, and an adopted agent cannot do. The user accepts each loss by its name. */

import type { PlanIssue } from '../../plan/types.js';
import { type Message, msg } from '../../text/index.js';

export interface Loss extends Pick<PlanIssue, 'hint' | 'affects'> {
  /** `KIND` or `KIND:SUBJECT`, such as `check:disk`. Scripts pass it to `--accept-loss`, so it must not change. */
  readonly name: string;
  /** Follows the node's name. */
  readonly text: Message;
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

/**
 * Returns the subjects of one kind in an agent's `announced`: the key of a `setting`, `KEY=JSON` for its new `value`, the ID of a `check` or
 * `service`, or that of a lost check that was `passing` or `failing`.
 */
export const subjectsOf = (
  announced: readonly string[],
  kind: 'setting' | 'value' | 'check' | 'service' | 'passing' | 'failing',
): string[] => announced.flatMap((one) => (one.startsWith(`${kind}:`) ? one.slice(kind.length + 1) : []));
