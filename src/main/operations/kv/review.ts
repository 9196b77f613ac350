/** Describes a plan for the user who confirms it. */

import { changeKind, type KeyChange, textOfValue } from '../../../shared/live/index.js';
import type { KeyCounts, KeyReview } from '../../../shared/live/key-operations.js';
import { type Message, msg, nameList } from '../../../shared/text/index.js';
import { inSlices, letOthersRun } from '../../lib/wait.js';
import type { TitledPlan } from './plan.js';

const MAX_BROKEN = 5;
const ORDER = { changed: 1, new: 2, deleted: 3 };

export const changesOf = ({ transactions }: TitledPlan): KeyChange[] =>
  transactions.flatMap(({ changes }) => changes);

export function countsOf(plan: TitledPlan): KeyCounts {
  const counts = { new: 0, changed: 0, deleted: 0, unchanged: plan.unchanged };
  for (const { changes } of plan.transactions) for (const change of changes) counts[changeKind(change)] += 1;
  return counts;
}

/** Returns the warnings that a confirmation given in advance does not cover. */
export function risksOf(plan: TitledPlan): readonly Message[] {
  const locked: string[] = [];
  for (const { changes } of plan.transactions)
    for (const { key, before } of changes) if (before?.session !== undefined) locked.push(key);
  return [
    ...(plan.risks ?? []),
    ...(locked.length === 0
      ? []
      : [msg`Applications hold locks on these keys, and deleting a key ends its lock: ${nameList(locked)}`]),
  ];
}

async function brokenValues(changes: readonly KeyChange[]): Promise<Message[]> {
  // Loaded on demand, with its parsers.
  const { brokenValue } = await import('../../../shared/operations/kv/formats.js');
  const found: Message[] = [];
  for await (const some of inSlices(changes))
    for (const { key, before, after } of some) {
      const text = after && textOfValue(after.base64);
      const warning = text === null ? null : brokenValue(key, text, before && textOfValue(before.base64));
      if (warning === null) continue;
      if (found.length === MAX_BROKEN) return [...found, msg`More values are invalid.`];
      found.push(warning);
    }
  return found;
}

function sizeWarnings({ transactions, operation }: TitledPlan): Message[] {
  const { length } = transactions;
  if (length <= 1) return [];
  if (transactions.some(({ separate }) => separate))
    return [
      msg`Consul rejects some of these names in a transaction, so this takes ${length} requests, and applications can see it half done.`,
    ];
  return [
    operation === undefined
      ? msg`This is too large to be atomic: it takes ${length} transactions, and applications can see it half done.`
      : msg`This is too large to be atomic: it takes ${length} transactions, and applications can see it half done. If it is interrupted, you can resume it.`,
  ];
}

export async function reviewOf(plan: TitledPlan): Promise<KeyReview> {
  const rank = (change: KeyChange): number => (change.overtaken ? 0 : ORDER[changeKind(change)]);
  const changes: KeyChange[] = [];
  for (const turn of [0, ...Object.values(ORDER)])
    for await (const some of inSlices(plan.transactions))
      for (const one of some) changes.push(...one.changes.filter((change) => rank(change) === turn));
  const broken = await brokenValues(changes);
  const counts = countsOf(plan);
  await letOthersRun();
  return {
    title: plan.title,
    complete: plan.gap === undefined,
    counts,
    transactions: plan.transactions.length,
    warnings: [...risksOf(plan), ...plan.warnings, ...broken, ...sizeWarnings(plan)],
    changes,
  };
}
