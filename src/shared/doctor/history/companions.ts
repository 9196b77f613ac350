/** Finds the episodes in which a host had no running resolver or registrar. */
import { groupBy } from '../../group-by.js';
import { msg } from '../../text/index.js';
import { type Draft, lengthOf, type Past, WEIGHT } from './events.js';
import type { CompanionOutage } from './evidence.js';

/** A container began or ceased to run. */
export interface Change {
  readonly id: string;
  readonly at: number;
  readonly isUp: boolean;
}

/** Returns the times in which none of some containers ran. A new resolver starts before the old one stops. */
export function downtimes(changes: readonly Change[]): Omit<CompanionOutage, 'of'>[] {
  const sorted = changes.toSorted((a, b) => a.at - b.at);
  const running = new Set(
    [...groupBy(sorted, ({ id }) => id)].flatMap(([id, [first]]) => (first.isUp ? [] : id)),
  );
  const spans: { first: number; last?: number }[] = [];
  for (const { id, at, isUp } of sorted) {
    const latest = spans.at(-1);
    if (isUp) {
      running.add(id);
      if (latest) latest.last ??= at;
    } else if (running.delete(id) && running.size === 0) spans.push({ first: at });
  }
  return spans;
}

export const companionEpisodesIn = ({ logs, now }: Past): Draft[] =>
  [...logs.values()].flatMap(({ node, host, companions = [] }) =>
    companions.map(({ of, first, last }): Draft => {
      const span = { first, last: last ?? now };
      const time = lengthOf(span);
      return {
        kind: 'service',
        node,
        ...span,
        count: 1,
        ongoing: last === undefined,
        weight: of === 'resolver' ? WEIGHT.knownError : WEIGHT.service,
        signature: `${of} ${node}`,
        message:
          of === 'resolver'
            ? msg`the resolver on ${host} was down for ${time}, so the containers that use it could not resolve names`
            : msg`the registrar on ${host} was down for ${time}, so the catalog did not follow the containers there`,
        details: [],
        quotes: [],
      };
    }),
  );
