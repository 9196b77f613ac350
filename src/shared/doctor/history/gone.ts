/** Finds when a service lost its last instance. An agent logs only the instance's ID, so instances are related by the words in their IDs. */
import { groupBy } from '../../group-by.js';
import { instanceLabel } from '../../live/instance-label.js';
import { visibleIn } from '../../reading.js';
import { asNode, msg } from '../../text/index.js';
import type { Case } from '../rules/case.js';
import { type Draft, type Event, isWithin, type Past, WEIGHT } from './events.js';

/** Returns the words of a name, without the numbers and hashes that tell replicas apart. */
const wordsOf = (name: string): string[] =>
  name
    .toLowerCase()
    .replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|\b[\da-f]{8,}\b/g, '')
    .match(/\p{L}+/gu) ?? [];

const stemOf = (node: string, id: string): string =>
  wordsOf(instanceLabel({ node, id }).replace(`-${node}`, '')).join('-');

/** Returns the removals that nothing undid. One that Consul made for a failing check belongs to that check's episode. */
function lastingRemovals(past: Past): Event[] {
  const events = past.of('service-removed', 'service-synced', 'service-reaped');
  return [...groupBy(events, ({ node, subject }) => `${node} ${subject}`).values()].flatMap((own) => {
    const last = own.at(-1);
    if (last?.kind !== 'service-removed') return [];
    // Raftyard registers such an instance for a moment, to test an application's token.
    if (last.subject.startsWith('raftyard-check-')) return [];
    return own.some((one) => one.kind === 'service-reaped' && isWithin(last.first, one, 5000)) ? [] : last;
  });
}

export function goneIn(c: Case, past: Past): Draft[] {
  const removals = lastingRemovals(past).sort((a, b) => b.first - a.first);
  if (removals.length === 0) return [];
  const catalog = c.evidence.catalog?.datacenters.find(({ name }) => name === past.datacenter)?.instances;
  const isWhole =
    catalog?.state === 'complete' &&
    !c.problems.some(({ code }) => code === 'access-limited' || code === 'token-needed');
  const instances = (catalog && visibleIn(catalog)) ?? [];
  const stems = new Set(instances.map(({ node, id }) => stemOf(node, id)));
  // A service whose container crashed is down, not gone.
  const crashed = c.problems.filter(
    ({ code, datacenter }) => code === 'service-crashed' && datacenter === past.datacenter,
  );
  const services = [
    ...new Set([...instances, ...crashed].map(({ service = '' }) => wordsOf(service).join('-'))),
  ];
  // Compose puts its project before a service's name. A word after it, as in `web-admin`, may be another service.
  const remains = (stem: string): boolean =>
    stems.has(stem) || services.some((name) => `-${stem}`.endsWith(`-${name}`));
  return [...groupBy(removals, ({ node, subject }) => stemOf(node, subject))]
    .filter(([stem]) => !remains(stem))
    .map(([, [removal]]) => {
      const { node, subject, first, last } = removal;
      const name = instanceLabel({ node, id: subject });
      return {
        kind: 'service',
        node,
        first,
        last,
        count: 1,
        ongoing: false,
        weight: WEIGHT.warning,
        message: isWhole
          ? msg`${name} is gone: it was deregistered on ${asNode(node)}, and no instance of that name remains`
          : msg`${name} was deregistered on ${asNode(node)}; whether other instances remain is unknown`,
        details: [],
        quotes: [removal],
      };
    });
}
