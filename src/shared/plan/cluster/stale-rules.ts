/** The order in which hosts close their obsolete firewall rules, and the checks that follow. */
import { groupBy } from '../../group-by.js';
import { msg, rulesIn } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import { addClosing } from '../host/closing.js';
import { addRecord } from '../host/steps.js';
import type { NodeWork } from '../host/work.js';
import { addChecksTowards, addNetworkChecks } from './network-checks.js';

/**
 * Adds the steps that close obsolete rules, after everything else: an agent whose address changes uses its former one until it is
 * recreated.
 *
 * A rule for a network may have no effect, such as one that ufw appends after a rule that denies, and this shows only once the old rules
 * are gone. With `networks`, servers therefore close one at a time, each followed by a check, and the clients after them.
 * @param taken steps after which former nodes may be removed from the record
 */
export function addStaleClosing(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  taken: readonly string[],
): void {
  const settled = builder.before('closing');
  const close = ({ node, facts, ending }: NodeWork, needs: readonly string[]): string[] => {
    if (ending === undefined) return [];
    const lane = builder.lane(node);
    const ids = addClosing(
      lane,
      facts.firewall,
      ending.rules,
      (count, firewall) => msg`Remove ${rulesIn(count)} from ${firewall}: no longer needed`,
      needs,
    );
    addRecord(lane, { node, facts }, ending.state, taken);
    return ids;
  };
  if (!works.some(({ node }) => node.firewall.byNetwork === true)) {
    for (const work of works) close(work, settled);
    return;
  }
  const datacenters = [...groupBy(works, ({ node }) => node.datacenter).values()];
  let needs = settled;
  for (const own of datacenters)
    for (const server of own.filter(({ node }) => node.role === 'server')) {
      const closed = close(server, needs);
      if (closed.length > 0)
        needs = [...settled, ...closed, ...addChecksTowards(builder, server, own, closed)];
    }
  for (const own of datacenters) {
    const closed = own.flatMap((work) => (work.node.role === 'client' ? close(work, needs) : []));
    if (closed.length > 0) addNetworkChecks(builder, own, closed, 'changed');
  }
}
