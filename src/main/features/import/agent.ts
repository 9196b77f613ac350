/** Queries a running agent's configuration, at whichever address its HTTP API listens. */
import type { AutopilotValues } from '../../../shared/consul/index.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { endpoint, isLoopback, RPC_PORT, sameAddress } from '../../../shared/values/index.js';
import { consulApi, type Member, type Self, type Setup } from '../../consul/client.js';
import { gapFrom, isDenied } from '../../consul/reading.js';
import { Absent } from '../../consul/refusals.js';
import { viaAgent } from '../../host/ssh/unmanaged.js';
import type { HostConnection } from '../../host/types.js';
import { stopIfAborted } from '../../lib/wait.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { listening } from '../../probes/agent/listening.js';
import { readLeader } from '../../probes/raft.js';
import { type Route, routesTo, unmanagedOf } from './routes.js';

export interface AgentAnswers {
  /** ACLs refused or filtered a part of the answers. */
  readonly restricted?: boolean;
  readonly self: Self;
  readonly setup: Setup;
  /** LAN gossip pool; without the agent itself if ACLs hide it. */
  readonly members: readonly Member[];
  /** WAN gossip pool; empty for clients. */
  readonly wan: readonly Member[];
  /** It knows no leader, or cannot ask a server. */
  readonly leaderless: boolean;
  /** The datacenter's current values; read only if the agent's files set some. */
  readonly autopilot?: AutopilotValues | undefined;
  /** Why members or autopilot's values may be missing. */
  readonly unread?: Text | undefined;
  readonly place: Route;
  /** Addresses on which it listens for the API, also through a proxy in its container; empty if the login user may not see them. */
  readonly listens: readonly string[];
}

/** Why an agent could not be queried, and the data that it returns without a token. */
export interface NoAnswer {
  readonly problem: Text;
  /** It responded, but requires an ACL token. */
  readonly denied: boolean;
  /** Addresses of the servers, `host:port`. */
  readonly peers: readonly string[];
  /** It listens for RPC, as servers do. */
  readonly serves: boolean;
  /** Where it responded, or most likely would. */
  readonly place: Route | undefined;
}

const TIMEOUT_MS = 5_000;

/**
 * Returns whether status and the live view can query this address.
 * @param own the host's addresses; a document must not direct requests elsewhere
 */
export const canBeAsked = ({ address }: Route, own: readonly string[]): boolean =>
  isLoopback(address) || own.some((text) => sameAddress(text, address));

/** Returns the error for an agent that answers only where {@link canBeAsked} is false. */
const outOfReach = (host: string, name: string, { address, port }: Route): RaftyardError =>
  new RaftyardError(
    'conflict',
    msg`the HTTP API of ${name} is reachable only at ${endpoint(address, port)}`,
    {
      host,
      hint: msg`Status and the live view connect to the host’s loopback address or the agent’s advertise address. Make the API listen there (for a container with its own network: -client=0.0.0.0, published with -p 127.0.0.1:8500:8500), then import again.`,
    },
  );

/**
 * Queries an agent by the first route that works.
 * @throws RaftyardError cancelled; auth-failed if the given ACL token cannot be used; conflict if the agent listens only on addresses that
 * status and the live view cannot query
 */
export async function askAgent(
  connection: HostConnection,
  running: RunningAgent,
  signal: AbortSignal | undefined,
): Promise<AgentAnswers | NoAnswer> {
  const { host } = connection;
  const { container, pid, config, nodeName } = running;
  await connection.token?.();
  const listeners = await listening(connection, pid);
  const serves = listeners.some(({ port }) => port === RPC_PORT);
  let failed: Pick<NoAnswer, 'problem' | 'place'> | undefined;
  let elsewhere: Route | undefined;
  for (const place of routesTo(running, listeners)) {
    let filtered = false;
    const api = consulApi(viaAgent(connection, { ...host, unmanaged: unmanagedOf(running, place) }), {
      ...(container === undefined ? {} : { container: container.id }),
      at: place,
      onFiltered: () => {
        filtered = true;
      },
      timeoutMs: TIMEOUT_MS,
      signal,
    });
    try {
      const [self, setup] = await Promise.all([api.self(), api.setup()]);
      if (!canBeAsked(place, [setup.advertise, setup.advertiseWan, host.address])) {
        elsewhere ??= place;
        continue;
      }
      const unread: Text[] = [];
      let refused = false;
      const note = (error: unknown): undefined => {
        refused ||= isDenied(error);
        unread.push(gapFrom(error).reason);
      };
      const [members = [], wan = [], autopilot, leader] = await Promise.all([
        api.members().catch(note),
        self.server ? api.members({ wan: true }).catch(note) : [],
        self.server && 'autopilot' in config ? api.autopilotConfiguration().catch(note) : null,
        readLeader(api).catch(() => ''),
      ]);
      // Before Consul 1.11, the only sign of filtering is that the agent itself is missing.
      filtered ||= unread.length === 0 && !members.some(({ name }) => name === self.nodeName);
      if (filtered) unread.push(msg`ACLs hide some entries from this token`);
      const listens = listeners.flatMap(({ address, port }) => (port === place.port ? [address] : []));
      return {
        self,
        setup,
        members,
        wan,
        leaderless: !leader,
        autopilot: autopilot?.values,
        place,
        listens,
        unread: unread[0],
        restricted: refused || filtered,
      };
    } catch (error) {
      stopIfAborted({ signal });
      const problem = toEnvelope(error).message;
      if (error instanceof Absent && error.status === 403)
        return { problem, place, denied: true, peers: await api.peers().catch(() => []), serves };
      // The first failure explains most, unless that request only lacked a client certificate.
      if (failed === undefined || (failed.place?.https === true && place.certFile !== undefined))
        failed = { problem, place };
    }
  }
  if (elsewhere !== undefined) throw outOfReach(host.name, container?.name ?? nodeName, elsewhere);
  failed ??= { problem: msg`its HTTP API listens on no TCP port`, place: undefined };
  return { ...failed, denied: false, peers: [], serves };
}
