/** Old containers that an interrupted recreation left beside their replacements. */
import { msg } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import type { NodeWork } from '../host/work.js';
import { addRemoval } from './steps.js';

/**
 * Adds the removals, last, when the replacements have all they need. Each first verifies that the replacement is healthy: the old container
 * may have the only data.
 */
export function addBackupContainerRemovals(builder: PlanBuilder, works: readonly NodeWork[]): void {
  // Without its tokens, an agent with ACLs may be unable to report its health.
  const needs = builder.before('cleanup');
  for (const { aside, node } of works)
    if (aside !== undefined)
      addRemoval(builder.lane(node), aside, {
        risk: 'low',
        note: msg`It is left over from an interrupted update, and is removed only after its replacement is healthy.`,
        successor: node.container.name,
        needs,
      });
}
