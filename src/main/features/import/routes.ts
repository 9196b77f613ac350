/** Lists the ways in which a running agent's HTTP API may be reached, and describes the agent for the key `unmanaged`. */

import { posix } from 'node:path';
import { API_PORT, imageFamily } from '../../../shared/consul/index.js';
import { text } from '../../../shared/topology/lenient.js';
import type { UnmanagedAgent } from '../../../shared/topology/unmanaged.js';
import { isIpAddress, isLoopback, isPort, isUnspecified } from '../../../shared/values/index.js';
import type { Listening } from '../../host/sockets.js';
import { settingOf } from '../../probes/agent/agent-config.js';
import type { AgentContainer } from '../../probes/agent/containers.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { interfaceFor } from '../../probes/agent/next-start.js';

export interface Route extends Listening, Pick<UnmanagedAgent, 'inside' | 'https' | 'certFile' | 'keyFile'> {}

const LOOPBACK = '127.0.0.1';
/** Default ports of other protocols than HTTP and HTTPS, by their keys in `ports`. */
const OTHER_PORTS = {
  server: 8300,
  serf_lan: 8301,
  serf_wan: 8302,
  rpc: 8400,
  grpc: 8502,
  grpc_tls: 8503,
  dns: 8600,
};

const portOf = (agent: RunningAgent, name: string, usual: number): number =>
  Number(settingOf(agent, `ports.${name}`) ?? usual);

/** Returns where the host publishes a container's TCP port. */
function published({ info }: AgentContainer, port: number): Listening[] {
  type Bindings = Record<string, readonly { readonly HostIp?: string; readonly HostPort?: string }[] | null>;
  const places = (info.HostConfig.PortBindings as Bindings | undefined)?.[`${port}/tcp`] ?? [];
  return places.flatMap(({ HostIp = '', HostPort = '' }) =>
    isPort(HostPort)
      ? [{ address: HostIp === '' || isUnspecified(HostIp) ? LOOPBACK : HostIp, port: Number(HostPort) }]
      : [],
  );
}

/** Returns the listeners that the configuration implies, for a login user who may not see the agent's sockets. */
function configured(agent: RunningAgent): Listening[] {
  const bindings = Object.keys(agent.container?.info.HostConfig.PortBindings ?? {}).filter((key) =>
    key.endsWith('/tcp'),
  );
  return [
    ...Object.entries({ http: API_PORT, https: -1 }).flatMap(([name, usual]) => {
      const port = portOf(agent, name, usual);
      const written = text(settingOf(agent, `addresses.${name}`, 'client_addr')) ?? '';
      return port > 0 ? [{ address: written.split(' ').find(isIpAddress) ?? '0.0.0.0', port }] : [];
    }),
    ...bindings.map((key) => ({ address: '0.0.0.0', port: Number.parseInt(key, 10) })),
  ];
}

/** Returns the client certificates to try: the one that the environment names for Consul's CLI, then the agent's own. */
function credentialsOf(agent: RunningAgent): Pick<Route, 'certFile' | 'keyFile'>[] {
  const own = (key: string) => text(settingOf(agent, `tls.https.${key}`, `tls.defaults.${key}`, key));
  return [
    [agent.env['CONSUL_CLIENT_CERT'], agent.env['CONSUL_CLIENT_KEY']],
    [own('cert_file'), own('key_file')],
  ].flatMap(([cert, key]) =>
    cert && key
      ? [{ certFile: posix.resolve('/', agent.cwd, cert), keyFile: posix.resolve('/', agent.cwd, key) }]
      : [],
  );
}

/** Returns the candidate routes, simplest first. A key is used only if the agent rejects requests without one. */
export function routesTo(agent: RunningAgent, seen: readonly Listening[]): Route[] {
  const { container } = agent;
  const own = container?.address;
  const [http, https] = [portOf(agent, 'http', API_PORT), portOf(agent, 'https', -1)];
  const others = Object.entries(OTHER_PORTS).map(([name, usual]) => portOf(agent, name, usual));
  const rank = ({ address, port }: Listening): number =>
    2 * Number(port !== http) + Number(address !== LOOPBACK);
  const listeners = (seen.length > 0 ? seen : configured(agent))
    .filter(({ port }) => port === http || port === https || !others.includes(port))
    .sort((a, b) => rank(a) - rank(b));
  const fromHost = ({ address, port }: Listening): Route[] => {
    // The loopback of another network namespace.
    if (own !== undefined && isLoopback(address)) return [];
    return [
      ...(container === undefined ? [] : published(container, port)),
      { address: isUnspecified(address) ? (own ?? LOOPBACK) : address, port },
    ];
  };
  const fromInside = ({ address, port }: Listening): Route[] =>
    own === undefined ? [] : [{ address: isUnspecified(address) ? LOOPBACK : address, port, inside: true }];
  const secured = (route: Route): Route[] =>
    [{}, ...credentialsOf(agent)].map((files) => ({ ...route, https: true, ...files }));
  return [fromHost, fromInside].flatMap((routesOf) => [
    ...listeners.filter(({ port }) => port !== https).flatMap(routesOf),
    ...listeners
      .filter(({ port }) => port === https || port !== http)
      .flatMap(routesOf)
      .flatMap(secured),
  ]);
}

/** Returns whether an agent's container keeps the API on its own loopback, which is Consul's default. */
function hasDefaultAddress(agent: RunningAgent): boolean {
  const { container, env, unread } = agent;
  if (container === undefined || imageFamily(container.image).listensEverywhere) return false;
  const written = settingOf(agent, 'addresses.http', 'addresses.https', 'client_addr');
  return written === undefined && unread.length === 0 && !interfaceFor('client', env);
}

/** Returns the route to an agent whose routes could not all be tried. An agent that requires no client certificate ignores one. */
export function likeliestRoute(agent: RunningAgent): Route | undefined {
  const closed = agent.pid > 0 && hasDefaultAddress(agent) ? agent.container?.address : undefined;
  const routes = routesTo(agent, []).filter(({ address }) => address !== closed);
  const [first] = routes;
  return (first?.https && routes.find(({ certFile }) => certFile !== undefined)) || first;
}

/** Returns the file with a binary's log, unless the journal has it. */
function logFileOf(agent: RunningAgent): string | undefined {
  const { process, cwd } = agent;
  const written = text(settingOf(agent, 'log_file'));
  if (process?.output !== undefined || process?.unit !== undefined || !written) return process?.output;
  const path = posix.resolve('/', cwd, written.replace(/\/$/, '/consul'));
  return posix.extname(path) === '' ? `${path}.log` : path;
}

/** Returns the value of `unmanaged` for an agent that is reached by this route. */
export function unmanagedOf(agent: RunningAgent, route: Partial<Route> = {}): UnmanagedAgent {
  const { form, container, process } = agent;
  const { address: _address, port: _port, ...access } = route;
  const owner = process === undefined || container?.address !== undefined ? {} : { uid: process.user.uid };
  if (container !== undefined) return { form, container: container.name, ...owner, ...access };
  const logFile = logFileOf(agent);
  return {
    form,
    ...(process?.unit === undefined ? {} : { unit: process.unit }),
    ...owner,
    ...(logFile === undefined ? {} : { logFile }),
    ...access,
  };
}
