/** The hosts and containers from which a lookup can begin. */

import { offersOf, requireOffered } from '../../../../shared/availability.js';
import { OWN_LABELS } from '../../../../shared/desired/own-containers.js';
import { RaftyardError } from '../../../../shared/errors.js';
import type { OriginChoices } from '../../../../shared/live/lookup-path.js';
import { msg } from '../../../../shared/text/index.js';
import type { Host } from '../../../../shared/topology/types.js';
import type { ClusterAccess } from '../../../engine/access/index.js';
import { withHost } from '../../../host/with-host.js';

/** @throws RaftyardError blocked by address, usage if the document has no such host */
export function hostNamed({ topology }: ClusterAccess, name: string): Host {
  requireOffered('lookup --from', offersOf(topology));
  const host = topology.hosts.find((one) => one.name === name);
  if (host !== undefined) return host;
  throw new RaftyardError('usage', msg`no host ${name} in the document`, {
    hint: msg`Its hosts are ${topology.hosts.slice(0, 20).map((one) => one.name)}.`,
  });
}

/** Returns a host's running containers. @throws RaftyardError usage, and errors of the connection and of Docker */
export const containersOn = (access: ClusterAccess, host: string): Promise<OriginChoices> =>
  withHost(hostNamed(access, host), access.context, async (connection) => {
    const listed = await (await connection.docker()).listContainers();
    const namesOf = (some: typeof listed): string[] =>
      some.flatMap(({ Names }) => Names.slice(0, 1).map((name) => name.slice(1))).sort();
    const applications = listed.filter(
      ({ Labels, HostConfig }) =>
        HostConfig.NetworkMode !== 'none' && !OWN_LABELS.some((label) => Labels?.[label]),
    );
    const bridged = applications.filter(({ HostConfig }) => HostConfig.NetworkMode !== 'host');
    return { names: namesOf(listed), preferred: namesOf(bridged)[0] ?? namesOf(applications)[0] };
  });
