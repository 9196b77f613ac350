/** Hosts from which a plan removes the old agent of a node that has moved to another host. */
import { asName, msg } from '../../text/index.js';
import { allNodes } from '../../topology/index.js';
import type { Topology } from '../../topology/types.js';
import type { PlanBuilder } from '../builder.js';
import { STEP_KINDS } from '../step-kinds.js';

/** Issue code for such a host; the outline then names the host instead of the node. */
export const OLD_HOST = 'old-host';

/** Notes that the removals on these hosts do not affect the node on its current host. */
export function noteOldHosts(builder: PlanBuilder, topology: Topology): void {
  const hostOf = new Map(allNodes(topology).map(({ node, host }) => [node.name, host.name]));
  const split = builder.issues.some(({ code }) => code === 'split-servers');
  const noted = new Set<string>();
  for (const { host, node = '', action } of builder.steps) {
    const current = hostOf.get(node);
    if (!STEP_KINDS[action.kind].deletesData || current === undefined || current === host || noted.has(host))
      continue;
    noted.add(host);
    builder.issue({
      severity: 'note',
      code: OLD_HOST,
      host,
      node,
      message: split
        ? msg`The removals on ${host} do not affect ${asName(node)} on ${current}`
        : msg`${asName(node)} has moved to ${current}: only its leftovers on ${host} are removed`,
    });
  }
}
