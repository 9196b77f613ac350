/** The rule about instances of expected services to which other hosts cannot connect. */
import { type Gap, partial, visibleIn } from '../../reading.js';
import { msg } from '../../text/index.js';
import { isMuted } from '../../values/muted.js';
import { matches } from '../../values/mutes.js';
import { blockedIn, blockedText, connectionsIn } from '../expected/blocked.js';
import { expectedIn } from '../names/index.js';
import { problem } from '../problems.js';
import { eachDatacenter, type Rule, rule } from './rule.js';

const code = 'instance-blocked';

/** It keeps a watcher from taking an excused failure for a repair. */
const DURING_CHANGE: Gap = { cause: 'pending', reason: msg`A change that is running may have caused this.` };

export const CONNECTIONS_RULE: Rule = rule({
  subject: msg`connections between the hosts to expected services`,
  codes: [code],
  over: eachDatacenter,
  needs: ({ seen }, { evidence }) => {
    const read = connectionsIn(evidence, seen);
    if (read === undefined) return undefined;
    const all = visibleIn(read) ?? [];
    return { read: blockedIn(evidence, seen).length < all.length ? partial(all, DURING_CHANGE) : read };
  },
  acceptsPartial: true,
  check: (_values, { seen }, { evidence }) =>
    blockedIn(evidence, seen).map((instance) => {
      const { service, node, host, port, isReached } = instance;
      const place = { datacenter: seen.name, node, host, service };
      const hint = msg`Open TCP port ${String(port)} of ${host} to the other hosts. A cloud security group is the usual cause.`;
      const found = problem(code, place, blockedText(instance), hint);
      const hasHealthyInstance = expectedIn(evidence).some(
        ({ entry, healthy }) => matches(entry.service, service) && healthy > 0,
      );
      // No mute accepts a service that nobody reaches.
      if (!isReached && !hasHealthyInstance) return found;
      return !isMuted(evidence.mutes, { code, ...place }) && { ...found, mutes: [{ code, service, host }] };
    }),
});
