/** Applications in a twin cluster. */
import { placedHosts } from '../../../topology/create.js';
import type { Topology } from '../../../topology/types.js';

/** Returns the applications for practice hosts, which lack the groups and may represent only some of the real hosts. */
export function onPracticeHosts({ applications, datacenters }: Topology): Pick<Topology, 'applications'> {
  if (applications === undefined) return {};
  const placed = placedHosts({ datacenters });
  return {
    applications: applications.map(({ group: _group, hosts, ...application }) => ({
      ...application,
      hosts: hosts.filter((host) => placed.has(host)),
    })),
  };
}
