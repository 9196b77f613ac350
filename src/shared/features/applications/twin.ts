/** Applications in the twin of a cluster. */
import type { Topology } from '../../topology/types.js';

/** Returns the applications for practice hosts, which have none of the groups, and may stand for only some of the hosts. */
export function onPracticeHosts({ applications, datacenters }: Topology): Pick<Topology, 'applications'> {
  if (applications === undefined) return {};
  const placed = new Set(datacenters.flatMap(({ nodes }) => nodes.map(({ host }) => host)));
  return {
    applications: applications.map(({ group: _group, hosts, ...application }) => ({
      ...application,
      hosts: hosts.filter((host) => placed.has(host)),
    })),
  };
}
