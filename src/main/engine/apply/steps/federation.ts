import { agentToken } from '../../../../shared/desired/index.js';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import { allNodes, wanAddress } from '../../../../shared/topology/create.js';
import { sameAddress } from '../../../../shared/values/index.js';
import type { Member } from '../../../consul/client.js';
import { agentApi, type NodeLocation, serversOf } from '../../agents/servers.js';
import { type Action, agentWith, pollInStep, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

const DEADLINE_MS = 60_000;
/** A server that has missed a leave accepts the new address only after the old one has failed, which takes about two minutes. */
const NEW_ADDRESS_MS = 240_000;
const PAUSE_MS = 250;

/** Returns the servers that this server does not see alive in the WAN pool, as `node.datacenter`. */
function missing(members: readonly Member[], servers: Action<'federation'>['servers']): string[] {
  const alive = new Set(members.filter((member) => member.status === 'alive').map((member) => member.name));
  return servers.map(({ name, datacenter }) => `${name}.${datacenter}`).filter((name) => !alive.has(name));
}

/** Returns the servers of other datacenters that those of this one still know at another address than the one they advertise. */
async function atFormerAddresses(context: StepContext, pool: readonly Member[]): Promise<string[]> {
  const poolOf = async ({ name, host, container }: NodeLocation): Promise<readonly Member[]> => {
    const members = await agentApi(await context.connectionOf(host), container).members({ wan: true });
    if (members.length > 0) return members;
    throw new RaftyardError('consul-api', msg`${name}: ${msg`cannot list its members`}`);
  };
  const { nodes, step, topology, apply } = context;
  const isHere = ({ host }: NodeLocation): boolean => !apply.away.has(host);
  // After a move, each server has to accept the new address by itself.
  const viewers = serversOf(context, step.node ?? '').filter(
    (place) => isHere(place) && hasMoves(context) && place.name !== step.node,
  );
  const known = [pool, ...(await Promise.all(viewers.map(poolOf)))].flat();
  const stale = allNodes(topology).map(async ({ node, host, datacenter }) => {
    const [name, place] = [`${node.name}.${datacenter.name}`, nodes.get(node.name)];
    if (place === undefined || !isHere(place)) return [];
    const other = known.find((one) => one.name === name && !sameAddress(one.address, wanAddress(host)));
    if (other === undefined || node.role !== 'server') return [];
    // An agent's own options may give it another address than the document's.
    const own = (await poolOf(place)).find((one) => one.name === name);
    return own !== undefined && sameAddress(own.address, other.address) ? [] : `${name} (${other.address})`;
  });
  return (await Promise.all(stale)).flat();
}

const hasMoves = ({ nodes }: StepContext): boolean =>
  [...nodes.values()].some(({ formerAddress }) => formerAddress !== undefined);

/**
 * Joins this server to those of the other datacenters and waits until it sees all of them alive in the WAN pool, at their current addresses. `-retry-join-wan` would
 * join them too; this avoids waiting for its first interval, and verifies the result.
 * Source: https://developer.hashicorp.com/consul/docs/east-west/wan-federation/create
 * @throws RaftyardError quorum-not-reached with the missing servers
 */
export async function federate(action: Action<'federation'>, context: StepContext): Promise<StepResult> {
  const api = agentWith(context, agentToken(context.step.node ?? ''));
  const lacking = async (): Promise<Text | null> => {
    const pool = await api.members({ wan: true });
    const absent = missing(pool, action.servers);
    const stale = absent.length > 0 ? [] : await atFormerAddresses(context, pool);
    if (absent.length + stale.length === 0) return null;
    const reason =
      absent.length > 0
        ? msg`not alive in the WAN gossip pool: ${absent}`
        : msg`still at a former address in the WAN gossip pool: ${stale}`;
    context.progress(1 - absent.length / action.servers.length, reason);
    // A failed join shows up as a missing server.
    await Promise.allSettled(action.addresses.map((address) => api.join(address, { wan: true })));
    return reason;
  };
  const withinMs = hasMoves(context) ? NEW_ADDRESS_MS : DEADLINE_MS;
  const reason = await pollInStep(context, { everyMs: PAUSE_MS, withinMs }, () =>
    lacking().catch((error: unknown) => toEnvelope(error).message),
  );
  if (reason === null) return 'done';
  throw new RaftyardError('quorum-not-reached', msg`the datacenters cannot reach each other: ${reason}`, {
    host: context.connection.host.name,
    hint: msg`Open 8300/tcp, 8302/tcp and 8302/udp between the servers of the datacenters.`,
    retryable: true,
  });
}
