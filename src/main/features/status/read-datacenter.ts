/** Reads services and checks of another datacenter through a local agent. */
import type { DatacenterReading } from '../../../shared/ipc/types.js';
import { servicesOf } from '../../../shared/live/datacenter.js';
import { gapOf, visibleIn } from '../../../shared/reading.js';
import type { Topology } from '../../../shared/topology/types.js';
import { readListed } from '../../engine/access/filtering.js';
import { openCluster } from '../../engine/access/index.js';
import { otherDatacenter, pathTo } from '../../engine/access/ssh.js';
import { readServices, toCheck } from '../../engine/agents/answers.js';
import type { HostContext } from '../../host/with-host.js';

/**
 * Returns services and checks of a datacenter, read through one agent. If the agent is in another datacenter, its servers forward the
 * requests (https://developer.hashicorp.com/consul/docs/architecture).
 * @param through node whose agent is queried
 * @throws RaftyardError usage, consul-api (if the datacenter is unreachable), and connection errors
 */
export async function readDatacenter(
  topology: Topology,
  datacenter: string,
  through: string,
  context: HostContext,
): Promise<DatacenterReading> {
  const access = openCluster(topology, context);
  return await access.query({ node: through }, async (asked) => {
    const from = otherDatacenter(asked, datacenter);
    const [listed, path] = await Promise.all([
      readListed(access, asked, { of: 'services', datacenter }, async (api) => {
        const [catalog, found] = await Promise.all([
          api.catalogServices(undefined, from),
          api.checks(undefined, from),
        ]);
        const instances = await readServices(Object.keys(catalog.value), (name) =>
          api.serviceInstances(name, from),
        );
        return { instances, checks: found.value.map(toCheck) };
      }),
      pathTo(topology, asked, datacenter),
    ]);
    const { instances, checks } = visibleIn(listed);
    return {
      datacenter,
      services: servicesOf(datacenter, instances, checks),
      nodeChecks: checks
        .filter(({ serviceId }) => serviceId === '')
        .map(({ node, id, name, status, output }) => ({ node, check: { id, name, status, output } })),
      missing: gapOf(listed)?.reason,
      path,
      at: new Date().toISOString(),
    };
  });
}
