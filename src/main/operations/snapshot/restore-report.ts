/** Reads Consul's data for the report of a restore. */

import { errorText, RaftyardError } from '../../../shared/errors.js';
import type { Restored } from '../../../shared/snapshots/index.js';
import { msg } from '../../../shared/text/index.js';
import type { ConsulApi } from '../../consul/client.js';
import { readListed } from '../../engine/access/filtering.js';
import { type ManagementAccess, openManagement } from '../../engine/access/management.js';
import type { Site } from '../../engine/types.js';

/** A user who has stopped the wait expects the result at once. */
const WITHIN_MS = { usual: 30_000, stopped: 3000 };

/** @throws RaftyardError, also if the token may not read the whole list */
const readWhole = <T>(
  cluster: ManagementAccess,
  datacenter: string,
  of: 'keys' | 'services',
  read: (api: ConsulApi) => Promise<T>,
): Promise<T> =>
  cluster.query({ datacenter }, async (agent) => {
    const list = await readListed(cluster, agent, { of, datacenter }, read);
    if (list.state === 'complete') return list.value;
    const { cause, reason, hint = reason } = list.gap;
    // The report sets the number beside the snapshot's, which reveals a deny rule that Consul does not.
    if (cause === 'unsupported') return list.visible;
    throw new RaftyardError('blocked', cause === 'failed' ? hint : reason);
  });

const readServices = async (cluster: ManagementAccess, datacenter: string): Promise<string[]> =>
  Object.keys(
    (await readWhole(cluster, datacenter, 'services', (api) => api.catalogServices())).value,
  ).sort();

/** Reads the data right after the restore, before applications change the number of keys. @throws RaftyardError */
export async function readData(cluster: ManagementAccess, datacenter: string): Promise<Restored['found']> {
  const keys = await readWhole(cluster, datacenter, 'keys', (api) => api.countKeys());
  return { services: await readServices(cluster, datacenter), keys };
}

/** Lists the services again after the wait, during which the agents have registered theirs. The restore is done, so this never throws. */
export async function withSettledServices(
  restored: Restored,
  datacenter: string,
  { topology, context, secrets }: Site,
): Promise<Restored> {
  const { found, notes } = restored;
  if (found === null) return restored;
  const signal = AbortSignal.timeout(WITHIN_MS[context.signal.aborted ? 'stopped' : 'usual']);
  try {
    const cluster = openManagement(topology, { connector: context.connector, signal }, secrets);
    return { ...restored, found: { ...found, services: await readServices(cluster, datacenter) } };
  } catch (error) {
    const reason = signal.aborted ? msg`the cluster did not respond in time` : errorText(error);
    return {
      ...restored,
      notes: [
        ...notes,
        msg`The list of services may be incomplete, because it could not be read again after the wait: ${reason}`,
      ],
    };
  }
}
