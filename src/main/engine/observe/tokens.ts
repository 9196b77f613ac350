/** Checks that Consul accepts the ACL tokens that Raftyard made, and has none that it revoked. */

import PQueue from 'p-queue';
import {
  agentToken,
  MANAGEMENT_TOKEN,
  primaryDatacenter,
  READ_TOKEN,
  REPLICATION_TOKEN,
  WRITE_TOKEN,
} from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { Survey } from '../../../shared/live/survey.js';
import { serverHosts } from '../../../shared/plan/lineage/find.js';
import { UNLOCK_OR_HOSTS } from '../../../shared/plan/security/lost.js';
import { complete, type Gap, gapOf, partial, unavailable, visibleIn } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { attempt } from '../../consul/reading.js';
import type { HostConnection } from '../../host/types.js';
import { isTokenless } from '../../probes/tokenless.js';
import { findRevived } from '../acl/revived.js';
import { readRevoked, unionOf } from '../acl/revoked.js';
import { listenerOf, verifiedAgent } from '../agents/verified-agent.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { fromLed } from './datacenter.js';
import { aliveIn, type Round } from './round.js';

/** How many tokens are looked up at a time over TLS. */
export const TOKENS_AT_ONCE = 6;

const NO_TOKENS: Gap = {
  cause: 'no-access',
  reason: msg`this computer does not have the cluster's tokens`,
  hint: UNLOCK_OR_HOSTS,
};

/** @throws RaftyardError blocked */
async function requireHolder(secrets: ClusterSecrets, connection: HostConnection): Promise<void> {
  if (!(await secrets.heldBy(connection)))
    throw new RaftyardError(
      'blocked',
      msg`cannot confirm that ${connection.host.name} has the cluster's secrets`,
    );
}

/** Tokens go only to a server that proves its identity. It is one of the primary datacenter: the others learn of a new token later. */
export async function readRejectedTokens({
  observer,
  signal,
  ready,
}: Round): Promise<Survey['rejectedTokens']> {
  const { topology } = observer.access;
  if (!topology.secure.acl) return complete([]);
  const [secrets] = await Promise.all([observer.access.secrets(), ready]);
  // The vault has the other tokens before the first apply creates them in Consul.
  if (secrets == null || [READ_TOKEN, MANAGEMENT_TOKEN].some((name) => secrets.token(name) === null))
    return unavailable(NO_TOKENS);
  const datacenter = primaryDatacenter(topology);
  const own = [READ_TOKEN, WRITE_TOKEN, ...(topology.datacenters.length > 1 ? [REPLICATION_TOKEN] : [])];
  const tokens = [
    ...own.map((token) => ({ token, datacenter })),
    // A node that is not applied yet has no token.
    ...observer.evidence.datacenters.flatMap((seen) =>
      (seen.planned ?? []).flatMap(({ name: node }) =>
        aliveIn(seen)?.has(node) ? { token: agentToken(node), datacenter: seen.name, node } : [],
      ),
    ),
  ];
  return await fromLed(observer, datacenter, ({ node, link, options: { container = '' } }) =>
    observer.on(link.host.name, signal, async (connection, aborted) => {
      await requireHolder(secrets, connection);
      const server = { name: node, container, role: 'server' } as const;
      const rejects = async (name: string): Promise<boolean> =>
        secrets.token(name) !== null &&
        (await verifiedAgent(connection, server, secrets, name, aborted).aclSelf()) === null;
      // Without it, apply cannot repair the others.
      if (await rejects(MANAGEMENT_TOKEN)) {
        const tokenless = await isTokenless(connection, topology, { container, signal: aborted });
        return [{ token: MANAGEMENT_TOKEN, datacenter, ...(tokenless && { tokenless }) }];
      }
      // Without TLS, each further connection would be verified by a command as root.
      const queue = new PQueue({
        concurrency: listenerOf(server, secrets).tls === undefined ? 1 : TOKENS_AT_ONCE,
      });
      const rejected = await queue
        .addAll(tokens.map((one) => () => rejects(one.token)))
        .finally(() => queue.clear());
      return tokens.filter((_, index) => rejected[index]);
    }),
  );
}

/** Looks for the tokens on the hosts' lists in every datacenter. Without any, it needs no token and asks Consul nothing. */
export async function readRevivedTokens({
  observer,
  signal,
  ready,
}: Round): Promise<Survey['revivedTokens']> {
  const { topology } = observer.access;
  if (!topology.secure.acl) return undefined;
  const lists = await Promise.all(
    [...serverHosts(topology)].map((host) =>
      observer.on(host, signal, (connection, own) => readRevoked(connection, topology.id, own)),
    ),
  );
  const unread = lists.flatMap((list) => gapOf(list) ?? []);
  // A revocation needs a quorum and is recorded on every host that responds, so a majority of the hosts knows all of them.
  const [listGap] = unread.length * 2 < lists.length ? [] : unread;
  const revoked = unionOf(lists.flatMap((list) => visibleIn(list) ?? []));
  if (revoked.size === 0) return listGap && unavailable(listGap);
  const [secrets] = await Promise.all([observer.access.secrets(), ready]);
  if (secrets?.token(MANAGEMENT_TOKEN) == null) return unavailable(NO_TOKENS);
  const primary = primaryDatacenter(topology);
  const read = await fromLed(observer, primary, ({ node, link, options: { container = '' } }) =>
    observer.on(link.host.name, signal, async (connection, aborted) => {
      await requireHolder(secrets, connection);
      const server = { name: node, container, role: 'server' } as const;
      const api = verifiedAgent(connection, server, secrets, MANAGEMENT_TOKEN, aborted);
      const find = async (datacenter: string) => {
        const only = datacenter === primary ? { local: false } : { local: true, place: { datacenter } };
        return (await findRevived(api, revoked, only)).map(({ accessor }) => ({ accessor, datacenter }));
      };
      const others = topology.datacenters.filter(({ name }) => name !== primary);
      return await Promise.all([
        find(primary).then(complete),
        ...others.map(({ name }) => attempt(find(name))),
      ]);
    }),
  );
  if (read.state !== 'complete') return unavailable(read.gap);
  const revived = read.value.flatMap((one) => visibleIn(one) ?? []);
  const gap = listGap ?? read.value.flatMap((one) => gapOf(one) ?? [])[0];
  return gap === undefined ? complete(revived) : partial(revived, gap);
}
