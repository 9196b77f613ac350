/** Finds stopped Docker engines for a single reading of the status. The live view notices them through its event streams. */
import { toEnvelope } from '../../../shared/errors.js';
import { type LiveProblem, problem } from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConnectionOf } from '../../host/with-host.js';
import type { HostReads } from './host-faults.js';
import { nodeLocations } from './servers.js';

/** Returns a problem for each reachable host whose agent needs Docker, and whose Docker does not run. */
export async function stoppedEngines(
  topology: Topology,
  connect: ConnectionOf,
  reads: HostReads,
): Promise<readonly LiveProblem[]> {
  const needDocker = new Set(
    topology.hosts.flatMap(({ name, unmanaged }) =>
      unmanaged === undefined || unmanaged.form === 'container' ? name : [],
    ),
  );
  const found = nodeLocations(topology).map(async ({ host, datacenter }) => {
    try {
      if (needDocker.has(host)) await reads.containers(await connect(host));
      return [];
    } catch (error) {
      const { code, message, hint = '' } = toEnvelope(error);
      return code === 'docker-not-running'
        ? [problem('docker-unavailable', { datacenter, host }, msg`${host}: ${message}`, msg`${hint}`)]
        : [];
    }
  });
  return (await Promise.all(found)).flat();
}
