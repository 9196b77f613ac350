/** Reads what saving and restoring need to know about a datacenter. */
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { DENIED } from '../../../shared/live/access.js';
import { complete, type Reading, unavailable } from '../../../shared/reading.js';
import type { Receiver, SnapshotRecord } from '../../../shared/snapshots/index.js';
import { msg } from '../../../shared/text/index.js';
import type { ConsulApi, Self } from '../../consul/client.js';
import { gapFrom } from '../../consul/reading.js';
import { allInOrder } from '../../lib/concurrent.js';
import { hasNoAcls, permissionsOf, selfIfAllowed, unavailableError } from '../access/connected-agent.js';
import type { ManagementAccess } from '../access/management.js';

interface DescribedDatacenter extends Pick<SnapshotRecord, 'consul' | 'nodes'> {
  /** Whether the agent that answered belongs to it. */
  readonly isLocal: boolean;
  readonly hasLeader: boolean;
  /** Whether ACLs are known to have removed entries from `nodes`. */
  readonly hidesNodes: boolean;
  /** The server that answered; null without a login on its host. */
  readonly server: Receiver | null;
  /** Accessor ID of the strongest token; null without ACLs. */
  readonly accessor: Reading<string | null>;
}

/** Only a leader looks up a token. */
const leaderless = (): Reading<never> =>
  unavailable({ cause: 'failed', reason: msg`the servers have no leader` });

/** Looks up the user's own token. @throws RaftyardError blocked if it may not transfer snapshots */
async function userAccessor(
  api: ConsulApi,
  self: Self | null,
  hasLeader: boolean,
): Promise<Reading<string | null>> {
  // Before Consul 1.4, `acl` is null and tokens have no accessors.
  if (hasNoAcls(self)) return complete(null);
  if (!hasLeader) return leaderless();
  if ((await permissionsOf(api))?.includes('acl:write') === false) throw unavailableError(DENIED.snapshots);
  try {
    const token = await api.aclSelf();
    return token === null
      ? unavailable({ cause: 'denied', reason: msg`the token lookup was denied` })
      : complete(token.accessor);
  } catch (error) {
    return unavailable(gapFrom(error));
  }
}

/** @throws RaftyardError usage for an unknown datacenter; blocked or secrets-needed for an unfit token; consul-api, and connection errors */
export async function describeDatacenter(
  cluster: ManagementAccess,
  datacenter: string,
): Promise<DescribedDatacenter> {
  // The token's error comes first: with an outdated store, other requests fail with unclear errors.
  const [managed, found] = await allInOrder([
    cluster.tokens &&
      cluster.manage({ datacenter }, async ({ api, asked: { login, container } }) => {
        const { managementAccessor, refuseTokenless } = await import('../acl/outdated.js');
        if ((await api.leader()) === '') return leaderless();
        return await managementAccessor(api).catch(async (error: unknown) => {
          if (login !== null && toEnvelope(error).code === 'secrets-needed')
            await refuseTokenless(login, cluster.topology, container);
          throw error;
        });
      }),
    cluster.query({ datacenter }, async ({ api, apiWith, login, name: node, host, datacenter: own }) => {
      const isLocal = datacenter === own;
      if (!isLocal && !(await api.datacenters()).includes(datacenter))
        throw new RaftyardError('usage', msg`the cluster has no datacenter ${datacenter}`);
      let hidesNodes = false;
      const [self, members, leader] = await allInOrder([
        selfIfAllowed(api),
        apiWith({ onFiltered: () => (hidesNodes = true) }).members({ wan: !isLocal }),
        api.leader(),
      ]);
      const hasLeader = leader !== '';
      const server =
        isLocal && self?.server === true
          ? self
          : members.find((one) => one.server && one.status === 'alive' && one.datacenter === datacenter);
      return {
        isLocal,
        hasLeader,
        hidesNodes: hidesNodes || members.length === 0,
        // Only the gossip tag has a suffix such as `dev`.
        consul: /^[\d.]+/.exec(server?.version ?? '')?.[0] ?? '',
        nodes: (isLocal ? members : []).map(({ name, address, server, tags }) => ({
          name,
          id: tags['id'] ?? '',
          address,
          server,
        })),
        server: login && { node, host, address: login.host.address, hostKey: login.hostKey },
        accessor: cluster.tokens ? complete(null) : await userAccessor(api, self, hasLeader),
      };
    }),
  ]);
  return { ...found, accessor: managed ?? found.accessor };
}
