/** Queries one agent over SSH: the selected one, or the first healthy server of a datacenter. */

import { RaftyardError } from '../../../shared/errors.js';
import { type Hop, requestPath } from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { addressOf } from '../../../shared/values/index.js';
import { type ConsulApi, consulApi, type OtherDatacenter } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { type NodeLocation, nodeLocations } from '../agents/servers.js';

/** A node whose agent is being queried. */
export interface QueriedAgent extends NodeLocation {
  readonly api: ConsulApi;
  readonly connection: HostConnection;
}

/** Agent to query: a node, or a server of a datacenter; default: the document's first datacenter. */
export interface AgentSelector {
  readonly node?: string | undefined;
  readonly datacenter?: string | undefined;
}

/** Returns the datacenter to use: by default the document's first. @throws RaftyardError usage if the document does not have it */
export function datacenterOf(topology: Topology, wanted: string | undefined): string {
  const found = topology.datacenters.find(({ name }) => wanted === undefined || name === wanted);
  if (found !== undefined) return found.name;
  throw new RaftyardError('usage', msg`no datacenter ${wanted ?? ''} in the document`);
}

function candidates(topology: Topology, { node, datacenter }: AgentSelector): readonly NodeLocation[] {
  const all = nodeLocations(topology);
  if (node !== undefined) {
    const found = all.filter((place) => place.name === node);
    if (found.length > 0) return found;
    throw new RaftyardError('usage', msg`no node ${node} in the document`);
  }
  const wanted = datacenterOf(topology, datacenter);
  const there = all.filter((place) => place.datacenter === wanted);
  const servers = there.filter((place) => place.role === 'server');
  // Clients only if there is no server.
  return servers.length > 0 ? servers : there;
}

/** Returns whether an error is final: another server would return the same. */
const isFinal = (error: unknown): boolean =>
  !(error instanceof RaftyardError) || (error.code === 'consul-api' && !error.retryable);

/**
 * Queries the agent of a node, or the first server of a datacenter that answers; prefers servers that know a leader.
 * @throws RaftyardError usage, consul-api, and connection errors
 */
export async function queryAgent<T>(
  topology: Topology,
  selector: AgentSelector,
  context: HostContext,
  question: (asked: QueriedAgent) => Promise<T>,
): Promise<T> {
  const places = candidates(topology, selector);
  const leaderless: NodeLocation[] = [];
  let last: unknown;
  const ask = async (place: NodeLocation, force: boolean): Promise<{ readonly value: T } | null> =>
    await withHost(hostOf(topology, place.host), context, async (connection) => {
      const api = consulApi(connection, {
        container: place.container,
        ...(context.signal === undefined ? {} : { signal: context.signal }),
      });
      if (!force && (await api.leader()) === '') return null;
      return { value: await question({ ...place, api, connection }) };
    });
  const only = places.length === 1;
  for (const [list, force] of [
    [places, only],
    [leaderless, true],
  ] as const)
    for (const place of list)
      try {
        const answer = await ask(place, force);
        if (answer !== null) return answer.value;
        leaderless.push(place);
      } catch (error) {
        if (isFinal(error) || context.signal?.aborted === true) throw error;
        last = error;
      }
  throw last;
}

/** Returns the datacenter that an agent has to forward a request to; undefined for its own. */
export const otherDatacenter = (
  asked: Pick<QueriedAgent, 'datacenter'>,
  datacenter: string,
): OtherDatacenter | undefined => (asked.datacenter === datacenter ? undefined : { datacenter });

/** Returns the name of a datacenter's leader as the agent knows it; null if it is unknown. */
export async function leaderName(
  topology: Topology,
  { api, ...asked }: Omit<QueriedAgent, 'connection'>,
  datacenter: string,
): Promise<string | null> {
  const address = addressOf(await api.leader(otherDatacenter(asked, datacenter)).catch(() => ''));
  // Early Consul versions return their own datacenter's leader.
  const found = nodeLocations(topology).find(
    (place) => place.datacenter === datacenter && place.address === address,
  );
  return found?.name ?? null;
}

/** Returns the path of a request: any local server answers for its own datacenter, the remote leader for another one. */
export async function pathTo(
  topology: Topology,
  asked: Omit<QueriedAgent, 'connection'>,
  datacenter: string,
): Promise<Hop[]> {
  const stale = otherDatacenter(asked, datacenter) === undefined;
  const leader = stale ? null : await leaderName(topology, asked, datacenter);
  const { name: node, role, datacenter: own } = asked;
  return requestPath({ asked: { node, role, datacenter: own }, datacenter, leader, stale });
}
