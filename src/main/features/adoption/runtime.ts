/** Reads what only a running agent knows: where it listens, and the checks that applications registered. */
import { z } from 'zod';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { type Listen, PROTOCOLS, type Protocol, portOf } from '../../../shared/topology/listen.js';
import { endpoint, isUnspecified } from '../../../shared/values/index.js';
import { TOKEN_HEADER } from '../../consul/authorised.js';
import { apiEndpoint } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';

const addresses = z.array(z.string()).nullable();
const self = z.object({
  DebugConfig: z.object({
    HTTPAddrs: addresses,
    HTTPSAddrs: addresses,
    DNSAddrs: addresses,
    GRPCAddrs: addresses.optional(),
    GRPCTLSAddrs: addresses.optional(),
    BindAddr: z.string(),
    LeaveOnTerm: z.boolean().optional(),
    SerfPortWAN: z.number().optional(),
  }),
});

export interface Runtime {
  /** As the agent sees them, so inside its container. */
  readonly listen: Listen;
  readonly sockets: readonly string[];
  readonly leaves: boolean;
  readonly wanPort: number;
}

async function get<T>(connection: HostConnection, path: string, schema: z.ZodType<T>): Promise<T> {
  const token = (await connection.token?.()) ?? null;
  const { address, port } = apiEndpoint(connection.host);
  const { status, body } = await connection.http({
    method: 'GET',
    ...(address === '127.0.0.1' ? {} : { address }),
    port,
    path,
    ...(token === null ? {} : { headers: { [TOKEN_HEADER]: token } }),
  });
  const parsed = status === 200 ? schema.safeParse(JSON.parse(body)) : undefined;
  if (parsed?.success === true) return parsed.data;
  const field = parsed?.error.issues[0]?.path.join('.') ?? `HTTP ${status}`;
  throw new RaftyardError('consul-api', msg`cannot read ${path} from the agent: ${field}`, {
    host: connection.host.name,
  });
}

/** @throws RaftyardError consul-api, and connection errors */
export async function readRuntime(connection: HostConnection): Promise<Runtime> {
  const { DebugConfig: config } = await get(connection, '/v1/agent/self', self);
  const urls: Record<Protocol, readonly string[]> = {
    http: config.HTTPAddrs ?? [],
    https: config.HTTPSAddrs ?? [],
    dns: config.DNSAddrs ?? [],
    grpc: config.GRPCAddrs ?? [],
    grpcTls: config.GRPCTLSAddrs ?? [],
  };
  return {
    listen: {
      ...(isUnspecified(config.BindAddr) ? {} : { bind: config.BindAddr }),
      ...Object.fromEntries(
        PROTOCOLS.flatMap((protocol) => {
          const places = urls[protocol].flatMap((url) => /^tcp:\/\/(.+)/.exec(url)?.[1] ?? []);
          // DNS is the only one that a new agent would open by itself, and does not need.
          return places.length > 0 || protocol === 'dns' ? [[protocol, places]] : [];
        }),
      ),
    },
    sockets: Object.values(urls).flatMap((some) => some.filter((url) => url.startsWith('unix:'))),
    leaves: config.LeaveOnTerm !== false,
    wanPort: config.SerfPortWAN ?? 8302,
  };
}

const COMMAND_CHECKS = `grep -hs '"ScriptArgs":\\["' -- "$1"/checks/* | sed 's/"CheckID":"/\\n@/' | sed -n 's/^@\\([^"]*\\).*/\\1/p' | sort`;

/** Returns the IDs of the checks with a command that were registered through the API, which does not report the type of every check. */
export async function registeredCommands(connection: HostConnection, dataDir: string): Promise<string[]> {
  const { stdout } = await connection.script(COMMAND_CHECKS, [dataDir], { root: true });
  return stdout.split('\n').filter((id) => id !== '');
}

type Published = Readonly<
  Record<string, readonly { readonly HostIp: string; readonly HostPort: string }[] | null>
>;

/**
 * Returns where the host publishes the listeners of a container with its own network.
 * @returns also the places that are `lost`, because Consul has one port for each protocol
 */
export function publishedListeners(inner: Listen, ports: Published): { listen: Listen; lost: string[] } {
  const lost: string[] = [];
  const entries = PROTOCOLS.flatMap((protocol) => {
    const port = portOf(inner[protocol]?.[0] ?? '');
    const all = [...(ports[`${port}/udp`] ?? []), ...(ports[`${port}/tcp`] ?? [])].map(
      ({ HostIp, HostPort }) =>
        endpoint(HostIp === '' || isUnspecified(HostIp) ? '0.0.0.0' : HostIp, Number(HostPort)),
    );
    const [first] = all;
    // What was not published must not become reachable.
    if (first === undefined)
      return Number.isNaN(port) || protocol === 'http' ? [] : [[protocol, [endpoint('127.0.0.1', port)]]];
    const places = [...new Set(all)];
    lost.push(...places.filter((place) => portOf(place) !== portOf(first)));
    return [[protocol, places.filter((place) => portOf(place) === portOf(first))]];
  });
  return { listen: Object.fromEntries(entries), lost };
}
