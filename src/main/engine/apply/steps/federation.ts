import { agentToken } from '../../../../shared/desired/index.js';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import type { ConsulApi } from '../../../consul/client.js';
import { type Action, agentWith, pollInStep, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

const DEADLINE_MS = 60_000;
const PAUSE_MS = 250;

/** Returns the servers that this server does not see alive in the WAN pool, as `node.datacenter`. */
async function missing(api: ConsulApi, servers: Action<'federation'>['servers']): Promise<string[]> {
  const members = await api.members({ wan: true });
  const alive = new Set(members.filter((member) => member.status === 'alive').map((member) => member.name));
  return servers.map(({ name, datacenter }) => `${name}.${datacenter}`).filter((name) => !alive.has(name));
}

/**
 * Joins this server to those of the other datacenters and waits until it sees all of them alive in the WAN pool. `-retry-join-wan` would
 * join them too; this avoids waiting for its first interval, and verifies the result.
 * Source: https://developer.hashicorp.com/consul/docs/east-west/wan-federation/create
 * @throws RaftyardError quorum-not-reached with the missing servers
 */
export async function federate(action: Action<'federation'>, context: StepContext): Promise<StepResult> {
  const api = agentWith(context, agentToken(context.step.node ?? ''));
  const lacking = async (): Promise<Text | null> => {
    const absent = await missing(api, action.servers);
    if (absent.length === 0) return null;
    const reason = msg`not alive in the WAN gossip pool: ${absent}`;
    context.progress(1 - absent.length / action.servers.length, reason);
    // A failed join shows up as a missing server.
    await Promise.allSettled(action.addresses.map((address) => api.join(address, { wan: true })));
    return reason;
  };
  const reason = await pollInStep(context, { everyMs: PAUSE_MS, withinMs: DEADLINE_MS }, () =>
    lacking().catch((error: unknown) => toEnvelope(error).message),
  );
  if (reason === null) return 'done';
  throw new RaftyardError('quorum-not-reached', msg`the datacenters cannot reach each other: ${reason}`, {
    host: context.connection.host.name,
    hint: msg`Open 8300/tcp, 8302/tcp and 8302/udp between the servers of the datacenters.`,
    retryable: true,
  });
}
