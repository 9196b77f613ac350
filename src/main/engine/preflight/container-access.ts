/** Reads how the containers of a host with a resolver get through its firewall. */
import type { ReachableFacts } from '../../../shared/plan/facts.js';
import type { InspectedHost } from '../../capabilities/contract.js';

export async function containerAccessFacts({
  engine,
  node,
  facts,
}: InspectedHost): Promise<Pick<ReachableFacts, 'namedBridges'>> {
  const mayFilter = facts.firewall.active || facts.workdir.state?.firewallDisabled === true;
  if (engine === undefined || node?.dns?.resolver === undefined || !mayFilter) return {};
  const networks = await engine.docker.listNetworks({ filters: { driver: ['bridge'] } });
  const names = networks.flatMap(({ Options }) => Options?.['com.docker.network.bridge.name'] ?? []);
  // Other characters have a meaning in rules.
  return { namedBridges: names.filter((name) => /^\w[\w.-]*$/.test(name)).sort() };
}
