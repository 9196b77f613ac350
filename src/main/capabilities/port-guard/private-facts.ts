/** Reads the private ports that a host has, and what uses them. */

import type Docker from 'dockerode';
import { PRIVATE_LISTS } from '../../../shared/capabilities/port-guard/desired/guard.js';
import { cleanField } from '../../../shared/clean.js';
import type { PrivatePortFacts } from '../../../shared/plan/capability-data/port-guard.js';
import { GATEWAY_BRIDGE } from '../../../shared/shell/bridge-rules.js';
import { allNodes, wanAddress } from '../../../shared/topology/create.js';
import { defined } from '../../../shared/values/defined.js';
import { canonicalNetwork, isIpAddress, portRange } from '../../../shared/values/index.js';
import type { Engine } from '../../engine/preflight/docker.js';
import { nameOf } from '../../host/docker/name.js';
import { type Sections, sections } from '../../host/script-sections.js';
import { eachContainer } from '../../probes/container/each-container.js';
import { namedBridges } from '../../probes/own-host.js';
import { readSshLogin } from '../../probes/ssh-port.js';
import { parseTunnels, TUNNELS_SCRIPT } from '../../probes/tunnels.js';
import type { InspectedHost } from '../contract.js';

const LISTS = Object.values(PRIVATE_LISTS);

/**
 * Read-only lines that follow the guard's functions. They take the values from the host's script, $3, and do not run it. The script of an
 * earlier release has no `dhcpv6_port`, and its rules are complete without that one.
 */
export const PRIVATE_SCRIPT = `script=$3
value_of() { sed -n "/^$1=/{ s/^[^=]*=//; s/'//g; p; q; }" "$script" 2>/dev/null; }
admitted=$(value_of admitted)
if [ -n "$admitted" ]; then
  consul_ports=$(value_of consul_ports) user_ports=$(value_of user_ports) named_bridges=$(value_of named_bridges)
  dhcpv6_port=$(value_of dhcpv6_port)
${LISTS.map((name) => `  lines ${name} "$${name}"`).join('\n')}
  lines guards_api "$(value_of guards_api)"
  owner=$(value_of private)
  [ "$owner" = "$private" ] || lines owner "$owner"
  if ! has_private_ports || private_is_set; then echo private=set; fi
fi
lists_mangle() { "$1" -w -t mangle -S INPUT >/dev/null 2>&1; }
if [ "$(id -u)" = 0 ] && ! nft list tables >/dev/null 2>&1 && ! each_family lists_mangle; then echo private=impossible; fi
`;

const isPorts = (entry: string): boolean => portRange(entry) !== undefined;
const isSource = (entry: string): boolean => isIpAddress(entry) || canonicalNetwork(entry) !== undefined;
const isInterface = (name: string): boolean => /^\w[\w.-]{0,14}$/.test(name);

/** A plan writes some of these values back, so it takes only those that Raftyard could have written. */
function scriptFacts(all: Sections): Pick<PrivatePortFacts, 'installed' | 'foreign'> {
  const listOf = (name: string, isValid: (entry: string) => boolean): string[] =>
    (all.get(name)?.[0] ?? '').split(' ').filter(isValid);
  if (!all.has(PRIVATE_LISTS.admitted)) return {};
  const ports = listOf(PRIVATE_LISTS.ports, isPorts);
  const cluster = /_(\w{8})$/.exec(all.get('owner')?.[0] ?? '')?.[1];
  if (cluster !== undefined) return ports.length === 0 ? {} : { foreign: { cluster, ports } };
  return {
    installed: {
      api: all.has('guards_api'),
      consul: listOf(PRIVATE_LISTS.consul, isPorts),
      ports,
      admitted: listOf(PRIVATE_LISTS.admitted, isSource),
      bridges: listOf(PRIVATE_LISTS.bridges, isInterface),
    },
  };
}

/** Docker lists the ports of running containers only, so the others are inspected. */
async function publishedOn(engine: Engine): Promise<NonNullable<PrivatePortFacts['published']>> {
  const all = await eachContainer(await engine.containers(), async ({ Id, State, Names, Ports }) => {
    const info = State === 'running' ? null : await engine.container(Id);
    const bindings = Object.values<Docker.PortBinding[] | null>(info?.HostConfig.PortBindings ?? {}).flatMap(
      (some) => some ?? [],
    );
    const ports = [
      ...(Ports ?? []).map(({ PublicPort }) => String(PublicPort)),
      ...bindings.map(({ HostPort = '' }) => HostPort),
    ];
    return {
      container: cleanField(nameOf({ Name: Names[0] ?? Id }), 100),
      ports: [...new Set(ports.filter(isPorts))],
    };
  });
  return all.filter(({ ports }) => ports.length > 0);
}

/** Reads what a private port must not close: the port of this login, and the tunnels. */
async function waysIn({
  connection,
  topology,
  facts,
  output,
  engine,
  options,
}: InspectedHost): Promise<Pick<PrivatePortFacts, 'sshPort' | 'loginFrom' | 'tunnels'>> {
  const [login, containers = []] = await Promise.all([
    readSshLogin(connection, options),
    engine?.containers(),
  ]);
  const { host } = connection;
  // Preflight has the routes to the advertise addresses.
  const overWan = allNodes(topology).flatMap((placed) =>
    placed.node.role === 'server' && topology.datacenters.length > 1 ? wanAddress(placed.host) : [],
  );
  const { client = '', clientPort = 0, server = '' } = login ?? {};
  const { stdout } = await connection.script(
    TUNNELS_SCRIPT,
    [client, String(clientPort), server, ...overWan.filter(isIpAddress)],
    {
      ...options,
      root: 'if-possible',
    },
  );
  const tunnels = parseTunnels(sections(stdout), {
    login,
    advertised: [host.advertise, wanAddress(host)],
    addresses: output.get('addr') ?? [],
    routes: output.get('route') ?? [],
    listeners: facts.listeners,
    containers,
  });
  return defined({
    sshPort: login?.port,
    loginFrom: client || undefined,
    tunnels: tunnels.length > 0 ? tunnels : undefined,
  });
}

/** Returns undefined if neither the document nor the host has private ports. @param all the output of {@link PRIVATE_SCRIPT} */
export async function privatePortFacts(
  inspection: InspectedHost,
  all: Sections,
  networks: readonly Docker.NetworkInspectInfo[],
): Promise<PrivatePortFacts | undefined> {
  const { topology, node, engine } = inspection;
  const script = scriptFacts(all);
  if (topology.privatePorts === undefined && (script.installed ?? script.foreign) === undefined)
    return undefined;
  const wantsPorts = (node?.privatePorts?.ports.length ?? 0) > 0;
  const hasPorts = wantsPorts || (script.installed?.ports.length ?? 0) > 0;
  const [ways, published] = await Promise.all([
    wantsPorts ? waysIn(inspection) : undefined,
    hasPorts && engine !== undefined ? publishedOn(engine) : undefined,
  ]);
  const state = all.get('private')?.at(-1);
  return {
    ...script,
    state: state === 'set' || state === 'impossible' ? state : 'missing',
    bridges: namedBridges(networks.filter(({ Name }) => Name !== 'bridge')).filter(
      (name) => name !== GATEWAY_BRIDGE && isInterface(name),
    ),
    ...ways,
    ...defined({ published }),
  };
}
