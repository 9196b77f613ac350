/** Ends the apply that sets up service discovery with commands to try it. */

import { firstService } from '../../../../shared/capabilities/registrar/labels/first-service.js';
import type { OptInHost } from '../../../../shared/live/types.js';
import type { Plan } from '../../../../shared/plan/types.js';
import { allNodes, type Topology } from '../../../../shared/topology/index.js';
import type { Style } from '../../../cli/print/style.js';

/** Returns whether a plan sets up service discovery. Only the first host counts, because every host that joins later gets the same steps. */
function setsUpDiscovery(topology: Topology, { steps }: Plan): boolean {
  const first = allNodes(topology)[0]?.host.name;
  return steps.some(
    ({ host, action }) =>
      host === first &&
      (action.kind === 'registrar-run' || action.kind === 'resolver-run') &&
      action.cause === 'missing',
  );
}

/** Returns the hosts whose resolver the plan tests without making it Docker's default; undefined if it tests none. */
function optInHosts({ steps }: Plan): OptInHost[] | undefined {
  const servers = new Map<string, string | undefined>();
  // A host's last such step counts.
  for (const { host, action } of steps) {
    if (action.kind === 'dns-proof') servers.set(host, action.server);
    if (action.kind === 'engine-dns') servers.set(host, undefined);
  }
  if (servers.size === 0) return undefined;
  return [...servers].flatMap(([host, address]) => (address === undefined ? [] : { host, address }));
}

/** Returns the lines to print after a plan was applied; none unless it has set up service discovery. */
export function firstServiceLines(topology: Topology, plan: Plan, style: Style): string[] {
  const steps = setsUpDiscovery(topology, plan) ? firstService(topology, optInHosts(plan)) : [];
  return steps.flatMap(({ title, command }) => ['', style.say(title), `  ${command}`]);
}
