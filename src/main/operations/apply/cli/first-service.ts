/** Ends the apply that sets up service discovery with commands to try it. */

import { optInHostsOf } from '../../../../shared/capabilities/dns/plan/opt-in-hosts.js';
import { firstService } from '../../../../shared/capabilities/registrar/labels/first-service.js';
import type { Facts } from '../../../../shared/plan/facts.js';
import { freeExamplePort } from '../../../../shared/plan/free-port.js';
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

/** Returns the lines to print after a plan was applied; none unless it has set up service discovery. */
export function firstServiceLines(topology: Topology, plan: Plan, facts: Facts, style: Style): string[] {
  const steps = setsUpDiscovery(topology, plan)
    ? firstService(topology, optInHostsOf(plan), freeExamplePort(facts))
    : [];
  return steps.flatMap(({ title, command }) => [
    '',
    style.say(title),
    ...(command === undefined ? [] : [`  ${command}`]),
  ]);
}
