/** Finds the services without a healthy instance for a background watch, which does not read the whole catalog. */
import { groupBy } from '../../../shared/group-by.js';
import { servicesOf } from '../../../shared/live/datacenter.js';
import type { DatacenterEvidence } from '../../../shared/live/evidence.js';
import { type DownService, downServices, type LiveState } from '../../../shared/live/index.js';
import { checksOf } from '../../../shared/live/sight.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import { readServices } from '../../engine/agents/answers.js';

/** A notification has room for only a few. */
const MAX_READS = 20;

async function downIn(access: ClusterAccess, seen: DatacenterEvidence): Promise<DownService[]> {
  const read = checksOf(seen);
  // A healthy instance may be among those that the token cannot see.
  if (read.state !== 'complete') return [];
  const critical = read.value.filter(({ status }) => status === 'critical');
  if (critical.length === 0) return [];
  const nodes = new Set(critical.flatMap(({ node, serviceId }) => (serviceId === '' ? node : [])));
  const failing = new Set(critical.map(({ node, serviceId }) => JSON.stringify([node, serviceId])));
  const checked = groupBy(
    read.value.filter(({ serviceId }) => serviceId !== ''),
    ({ service }) => service,
  );
  const suspects = [...checked].flatMap(([service, checks]) =>
    checks.every(({ node, serviceId }) => nodes.has(node) || failing.has(JSON.stringify([node, serviceId])))
      ? service
      : [],
  );
  return await access.query({ datacenter: seen.name }, async ({ api }) => {
    // Only the catalog has the instances without checks.
    for (const node of [...nodes].slice(0, MAX_READS))
      for (const { name } of await api.catalogInstances(node)) if (!checked.has(name)) suspects.push(name);
    const names = [...new Set(suspects)].slice(0, MAX_READS);
    const instances = await readServices(names, (name) => api.serviceInstances(name));
    return downServices(servicesOf(seen.name, instances, read.value));
  });
}

/** Returns the services that are known to be down. If that cannot be read, their failing checks are still reported. */
export async function readDownServices(
  access: ClusterAccess,
  evidence: readonly DatacenterEvidence[],
  { datacenters, problems }: LiveState,
): Promise<DownService[]> {
  const led = evidence.filter((seen) =>
    datacenters.some(
      ({ name, leader, staleSince }) => name === seen.name && leader !== null && staleSince === null,
    ),
  );
  const failing = await Promise.all(led.map((seen) => downIn(access, seen).catch(() => [])));
  const crashed = problems.flatMap(({ code, datacenter, service: name = '' }) =>
    code === 'service-crashed' ? { datacenter, name, nodes: [] } : [],
  );
  return [
    ...new Map([...crashed, ...failing.flat()].map((one) => [`${one.datacenter}/${one.name}`, one])).values(),
  ];
}
