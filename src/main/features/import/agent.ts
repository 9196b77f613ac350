/** Queries a running agent's configuration, at whichever address its HTTP API listens. */
import { API_PORT } from '../../../shared/consul/index.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { endpoint, isLoopback, isPort, isUnspecified, sameAddress } from '../../../shared/values/index.js';
import {
  type ApiEndpoint,
  type ConsulApi,
  consulApi,
  type Member,
  type Self,
  type Setup,
} from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import { stopIfAborted } from '../../lib/wait.js';
import type { AgentContainer } from './containers.js';
import { type Listening, listening } from './listening.js';

export interface AgentAnswers {
  readonly self: Self;
  readonly setup: Setup;
  /** LAN gossip pool; without the agent itself if ACLs hide it. */
  readonly members: readonly Member[];
  /** WAN gossip pool; empty for clients. */
  readonly wan: readonly Member[];
  readonly place: Required<ApiEndpoint>;
  /** Addresses on which its container listens for the API, also through a proxy in it; empty if the login user may not see them. */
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
}

const LOOPBACK = '127.0.0.1';
const TIMEOUT_MS = 5_000;
const RPC_PORT = 8300;
const HTTPS_PORT = 8501;
/** Ports that speak another protocol than HTTP or HTTPS. */
const OTHER_PORTS: ReadonlySet<number> = new Set([RPC_PORT, 8301, 8302, 8400, 8502, 8503, 8600]);
const DENIED = 403;

/** Returns where the host publishes the container's TCP ports; those for other protocols than HTTP are left out. */
function publishedPorts({ info }: AgentContainer): ApiEndpoint[] {
  const bindings = (info.HostConfig.PortBindings ?? {}) as Readonly<
    Record<string, readonly { readonly HostIp?: string; readonly HostPort?: string }[] | null>
  >;
  return Object.entries(bindings).flatMap(([inner, places]) => {
    const [port, protocol] = inner.split('/');
    if (protocol !== 'tcp' || OTHER_PORTS.has(Number(port))) return [];
    return (places ?? []).flatMap(({ HostIp = '', HostPort = '' }) =>
      isPort(HostPort)
        ? [{ address: HostIp === '' || isUnspecified(HostIp) ? LOOPBACK : HostIp, port: Number(HostPort) }]
        : [],
    );
  });
}

/** Returns the candidate API addresses, most likely first. */
function apiCandidates(container: AgentContainer, listeners: readonly Listening[]): readonly ApiEndpoint[] {
  const own = container.address;
  const first = (places: readonly ApiEndpoint[]): readonly ApiEndpoint[] =>
    [...places].sort((a, b) => Number(b.port === API_PORT) - Number(a.port === API_PORT));
  const loopback = own ?? LOOPBACK;
  const seen = listeners.flatMap(({ address, port }): ApiEndpoint[] => {
    if (OTHER_PORTS.has(port)) return [];
    if (isUnspecified(address)) return [{ address: loopback, port }];
    // The loopback of another network namespace.
    return [own !== undefined && isLoopback(address) ? { port } : { address, port }];
  });
  const published = publishedPorts(container);
  const usual = { address: loopback, port: API_PORT };
  // On the host's network, the container's loopback is that of the host.
  const inside = container.info.HostConfig.NetworkMode === 'host' ? usual : { port: API_PORT };
  return [...first(published), ...(seen.length === 0 ? [usual] : first(seen)), inside];
}

const wantsToken = (error: unknown): boolean =>
  error instanceof RaftyardError && 'status' in error && error.status === DENIED;

/**
 * Returns whether status and the live view can query this address.
 * @param own the host's addresses; a document must not direct requests elsewhere
 */
const canBeAsked = (place: ApiEndpoint, own: readonly string[]): place is Required<ApiEndpoint> => {
  const { address } = place;
  return address !== undefined && (isLoopback(address) || own.some((text) => sameAddress(text, address)));
};

/** Returns the error for an agent that answers only where {@link canBeAsked} is false. */
const outOfReach = (
  { host }: HostConnection,
  { name }: AgentContainer,
  { address, port }: ApiEndpoint,
): RaftyardError =>
  new RaftyardError(
    'conflict',
    address === undefined
      ? msg`the HTTP API of ${name} is reachable only inside its container`
      : msg`the HTTP API of ${name} is reachable only at ${endpoint(address, port)}`,
    {
      host: host.name,
      hint: msg`Status and the live view connect to the host’s loopback address or the agent’s advertise address. Make the API listen there (for a container with its own network: -client=0.0.0.0, published with -p 127.0.0.1:8500:8500), then import again.`,
    },
  );

/**
 * Returns the error for an agent that serves only HTTPS; undefined otherwise. Go's HTTPS servers answer HTTP requests with a plain-text
 * error.
 */
async function onlyHttps(
  connection: HostConnection,
  { name }: AgentContainer,
  { address, port }: ApiEndpoint,
): Promise<RaftyardError | undefined> {
  if (address === undefined) return undefined;
  const request = { method: 'GET', address, port, path: '/v1/status/leader', timeoutMs: TIMEOUT_MS } as const;
  // Send no token: the listener has not been verified.
  const answer = await connection.http(request).catch(() => undefined);
  return answer?.status === 400 && answer.body.includes('HTTPS server')
    ? new RaftyardError(
        'conflict',
        msg`the HTTP API of ${name} accepts only HTTPS, at ${endpoint(address, port)}`,
        {
          host: connection.host.name,
          hint: msg`Raftyard uses HTTP through SSH. Make the agent listen on the loopback address (ports.http: 8500, addresses.http: 127.0.0.1), then import again.`,
        },
      )
    : undefined;
}

/**
 * Queries the agent in a container: through TCP forwarding to its API address, falling back to `docker exec`.
 * @throws RaftyardError cancelled; auth-failed if the given ACL token cannot be used; conflict if the agent serves only HTTPS, or listens
 * only on addresses that status and the live view cannot query
 */
export async function askContainer(
  connection: HostConnection,
  container: AgentContainer,
  signal: AbortSignal | undefined,
): Promise<AgentAnswers | NoAnswer> {
  await connection.token?.();
  const listeners = await listening(connection, container.pid);
  const apiAt = (at: ApiEndpoint): ConsulApi =>
    consulApi(connection, {
      container: container.id,
      at,
      timeoutMs: TIMEOUT_MS,
      ...(signal === undefined ? {} : { signal }),
    });
  const serves = listeners.some(({ port }) => port === RPC_PORT);
  const places = apiCandidates(container, listeners);
  let problem: unknown;
  let elsewhere: ApiEndpoint | undefined;
  for (const place of places) {
    const api = apiAt(place);
    try {
      const [self, setup] = await Promise.all([api.self(), api.setup()]);
      if (!canBeAsked(place, [setup.advertise, setup.advertiseWan, connection.host.address])) {
        elsewhere ??= place;
        continue;
      }
      const [members, wan] = await Promise.all([
        api.members().catch(() => []),
        self.server ? api.members({ wan: true }).catch(() => []) : [],
      ]);
      const listens = listeners.flatMap(({ address, port }) => (port === place.port ? [address] : []));
      return { self, setup, members, wan, place, listens };
    } catch (error) {
      stopIfAborted({ signal });
      // The first answer explains more than a refused connection elsewhere.
      problem ??= error;
      if (wantsToken(error))
        return {
          problem: toEnvelope(error).message,
          denied: true,
          peers: await api.peers().catch(() => []),
          serves,
        };
    }
  }
  if (elsewhere !== undefined) throw outOfReach(connection, container, elsewhere);
  for (const place of [...places, { address: container.address ?? LOOPBACK, port: HTTPS_PORT }]) {
    const refusal = await onlyHttps(connection, container, place);
    if (refusal !== undefined) throw refusal;
  }
  return { problem: toEnvelope(problem).message, denied: false, peers: [], serves };
}
