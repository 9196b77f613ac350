import { MANAGEMENT_TOKEN } from '../../../shared/desired/index.js';
import { reaches } from '../../../shared/values/index.js';
import type { Self } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import type { NodeLocation } from '../agents/servers.js';
import { verifiedAgent } from '../agents/verified-agent.js';
import type { GateContext } from './context.js';

/**
 * Makes a server take a Raft snapshot before it restarts, so that it knows the anonymous token from its start. Since Consul 1.15, a leader
 * that gets a request without a token while it still replays its log creates that token again, without its policies, which ends DNS.
 * Source: ResolveIdentityFromToken in Consul's agent/consul/acl_server.go.
 *
 * Takes a management token. Without one, the application check finds the loss.
 */
export async function keepAnonymousToken(
  { connection, secrets, signal }: GateContext,
  place: NodeLocation,
  { acl, version, datacenter }: Self,
): Promise<void> {
  if (
    acl?.enabled !== true ||
    !['', datacenter].includes(acl.primary) ||
    reaches(version, '1.15.0') === false
  )
    return;
  const takeSnapshot = async (): Promise<void> => {
    const api = verifiedAgent(connection, place, secrets, MANAGEMENT_TOKEN, signal);
    // Raft has stored it before the first byte is sent.
    for await (const _chunk of await api.snapshot({ stale: true })) break;
  };
  await attempt(takeSnapshot());
}
