/** Reads the private ports that a host has, and what uses them. */

import type Docker from 'dockerode';
import {
  LABELED_LISTS,
  PRIVATE_LISTS,
  RULES_VERSION,
} from '../../../shared/capabilities/port-guard/desired/guard.js';
import { cleanField } from '../../../shared/clean.js';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import { groupBy } from '../../../shared/group-by.js';
import { oncePer } from '../../../shared/memo.js';
import type { PrivatePortFacts, Published } from '../../../shared/plan/capability-data/port-guard.js';
import { GATEWAY_BRIDGE } from '../../../shared/shell/bridge-rules.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { allNodes, wanAddress } from '../../../shared/topology/create.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import {
  canonicalAddress,
  coversPort,
  isInterfaceName,
  isIpAddress,
  isLoopback,
  subtractPorts,
} from '../../../shared/values/index.js';
import type { Engine } from '../../engine/preflight/docker.js';
import { nameOf } from '../../host/docker/name.js';
import { LINES_FUNCTION, type Sections, sections } from '../../host/script-sections.js';
import { eachContainer } from '../../probes/container/each-container.js';
import { containerSourceOn } from '../../probes/container-source.js';
import {
  ENTRANCES_SCRIPT,
  listeningPortsOf,
  PORT_RANGE_SCRIPT,
  publishedPortsOf,
} from '../../probes/entrances.js';
import { MASQUERADE_SCRIPT, parseMasquerade } from '../../probes/masquerade.js';
import { LISTENERS_SCRIPT, parseSources } from '../../probes/network.js';
import { namedBridges } from '../../probes/own-host.js';
import { PRIVATE_PORTS_SCRIPT, parsePrivatePorts } from '../../probes/private-ports.js';
import { readShielded } from '../../probes/shielded.js';
import { readSshLogin } from '../../probes/ssh-port.js';
import { parseTunnels, TUNNELS_SCRIPT } from '../../probes/tunnels.js';
import { scriptRunner } from '../../probes/unprompted.js';
import type { InspectedHost } from '../contract.js';
import { ownerOf } from './owner.js';
import { isHostPort, isPorts, isSource, listIn } from './script-lists.js';

const LISTS = [...Object.values(PRIVATE_LISTS), 'openings', 'dns_address', 'outer_interfaces'];

/** Read-only lines that follow the guard's functions and `value_of`. The rules of an earlier release cannot be compared, and are listed. */
export const PRIVATE_SCRIPT = `admitted=$(value_of admitted)
if [ -n "$admitted" ]; then
${LISTS.map((name) => `  ${name}=$(value_of ${name}); lines ${name} "$${name}"`).join('\n')}
  lines guards_api "$(value_of guards_api)"
  owner=$(value_of private)
  [ "$owner" = "$private" ] || lines owner "$owner"
  if [ "$(value_of rules_version)" != ${RULES_VERSION} ]; then
    echo listed=yes
    [ -n "$(value_of rules_version)" ] || echo older=yes
    ${PRIVATE_PORTS_SCRIPT}
  elif ! has_private_ports || is_set private; then
    echo private=set
  fi
fi
lists_mangle() { "$1" -w -t mangle -S INPUT >/dev/null 2>&1; }
if [ "$(id -u)" = 0 ] && ! nft list tables >/dev/null 2>&1 && ! each_family lists_mangle; then echo private=impossible; fi
${MASQUERADE_SCRIPT}
${PORT_RANGE_SCRIPT}
`;

const isOpening = (entry: string): boolean => {
  const [port = '', source = '', ...more] = entry.split('=');
  return isPorts(port) && isSource(source) && more.length === 0;
};

/** Returns the ports that another cluster's script keeps private or closed. */
function foreignFacts(all: Sections, takesOver: boolean): Pick<PrivatePortFacts, 'foreign'> {
  const cluster = ownerOf(all);
  const ports = [
    ...listIn(all, PRIVATE_LISTS.ports, isPorts),
    ...listIn(all, LABELED_LISTS.kept, isHostPort),
  ];
  if (cluster === undefined || ports.length === 0) return {};
  return { foreign: { cluster, ports, ...(takesOver && { isLeftover: true }) } };
}

function scriptFacts(all: Sections): Pick<PrivatePortFacts, 'installed' | 'isOlder'> {
  const listOf = (name: string, isValid: (entry: string) => boolean): string[] => listIn(all, name, isValid);
  if (!all.has(PRIVATE_LISTS.admitted)) return {};
  const ports = listOf(PRIVATE_LISTS.ports, isPorts);
  const alsoAt = listOf(PRIVATE_LISTS.alsoAt, isIpAddress);
  const [dnsAddress] = listOf('dns_address', isIpAddress);
  const openings = [...groupBy(listOf('openings', isOpening), (entry) => entry.replace(/=.*/, ''))].map(
    ([port, own]) => ({ port, from: own.map((entry) => entry.replace(/.*=/, '')) }),
  );
  return {
    ...(all.has('older') && { isOlder: true }),
    installed: {
      api: all.has('guards_api'),
      consul: listOf(PRIVATE_LISTS.consul, isPorts),
      ports,
      admitted: listOf(PRIVATE_LISTS.admitted, isSource),
      bridges: listOf(PRIVATE_LISTS.bridges, isInterfaceName),
      ...(openings.length > 0 && { openings }),
      ...(alsoAt.length > 0 && { alsoAt }),
      ...(dnsAddress !== undefined && {
        dns: { address: dnsAddress, interfaces: listOf('outer_interfaces', isInterfaceName) },
      }),
    },
  };
}

function stateOf(all: Sections, { installed }: ReturnType<typeof scriptFacts>): PrivatePortFacts['state'] {
  const state = all.get('private')?.at(-1);
  if (state === 'set' || state === 'impossible') return state;
  if (installed === undefined || !all.has('listed')) return 'missing';
  const wanted = [...installed.consul, ...installed.ports];
  return parsePrivatePorts(all)?.some(({ ports }) => subtractPorts(wanted, ports).length === 0)
    ? 'set'
    : 'missing';
}

const advertisedIn = oncePer(
  (topology: Topology) => new Set(allNodes(topology).map(({ host }) => canonicalAddress(host.advertise))),
);

/** Returns the addresses that Docker gives to packets for the other members, apart from those that the host's own packets have. */
function containerSourcesOf({ topology, output }: InspectedHost): string[] {
  // The tunnel has one address, and its routes may not exist yet.
  if (topology.tunnel) return [];
  const routes = output.get('route') ?? [];
  const members = advertisedIn(topology);
  const sourceOn = containerSourceOn(output);
  const found = routes.flatMap((route) =>
    [...parseSources([route])].flatMap(([towards, own]) => {
      const source = members.has(towards) ? sourceOn(route, towards) : undefined;
      return source === undefined || source === canonicalAddress(own) ? [] : source;
    }),
  );
  return [...new Set(found)];
}

const LISTENING_SCRIPT = `${SEARCH_PATH}
${LINES_FUNCTION}(${LISTENERS_SCRIPT})
${ENTRANCES_SCRIPT}
`;

const isOnLoopback = ({ IP = '' }: Docker.Port): boolean => isLoopback(IP);

const shownName = ({ Id, Names }: Docker.ContainerInfo): string =>
  cleanField(nameOf({ Name: Names[0] ?? Id }), 100);

/** Returns the ports of the applications on the host's network. Without root it finds none, and the plan names their programs instead. */
async function listeningOn(
  connection: InspectedHost['connection'],
  containers: readonly Docker.ContainerInfo[],
): Promise<Published[]> {
  const applications = containers.filter(({ State, HostConfig, Labels }) => {
    const isOwn = OWN_LABELS.some((label) => Labels?.[label] !== undefined);
    return State === 'running' && HostConfig?.NetworkMode === 'host' && !isOwn;
  });
  if (applications.length === 0) return [];
  const ids = applications.map(({ Id }) => Id);
  const all = sections(await scriptRunner(connection, true)(LISTENING_SCRIPT, ids));
  return applications.map((container) => {
    const outward = (listeningPortsOf(container, all) ?? []).filter(({ entrances }) =>
      entrances.some(({ address }) => !isLoopback(address)),
    );
    const ports = [...new Set(outward.map(({ port }) => String(port)))];
    return { container: shownName(container), ports, onHostNetwork: true };
  });
}

/**
 * Returns the published ports, except those that only the host reaches. Docker lists only the present ports of running containers. A
 * stopped one, and one that has a private port, is inspected.
 */
async function publishedOn(
  { connection, node }: InspectedHost,
  engine: Engine,
  all: Sections,
  networks: readonly Docker.NetworkInspectInfo[],
): Promise<Published[]> {
  const wanted = node?.privatePorts?.ports ?? [];
  const containers = await engine.containers();
  const withLoopback = containers.filter(({ Ports }) => Ports?.some(isOnLoopback));
  const shielded = await readShielded(connection, scriptRunner(connection, true), withLoopback, networks);
  const found = await eachContainer(containers, async (container) => {
    const { Id, State, Ports } = container;
    const isOnlyForHost = (port: Docker.Port): boolean => shielded.has(Id) && isOnLoopback(port);
    const present = (Ports ?? []).flatMap((port) => (isOnlyForHost(port) ? [] : port.PublicPort));
    const isRunning = State === 'running';
    const info =
      isRunning && !present.some((port) => coversPort(wanted, port)) ? null : await engine.container(Id);
    const bindings = Object.values<Docker.PortBinding[] | null>(info?.HostConfig.PortBindings ?? {}).flatMap(
      (some) => (isRunning ? [] : (some ?? [])),
    );
    const ports = [...present.map(String), ...bindings.map(({ HostPort = '' }) => HostPort)];
    const inspected = info === null ? [] : publishedPortsOf(info, [], all);
    const chosen = inspected
      .filter(({ port }) => present.includes(port))
      .flatMap(({ port, entrances }) =>
        [...new Set(entrances.flatMap(({ choices = [] }) => choices))].map((among) => ({ port, among })),
      );
    return {
      container: shownName(container),
      ports: [...new Set(ports.filter(isPorts))],
      ...(chosen.length > 0 && { chosen }),
    };
  });
  const listening = await listeningOn(connection, containers);
  return [...found, ...listening].filter(({ ports }) => ports.length > 0);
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

/** Returns undefined if neither the document nor the host has private ports or a registrar. @param all the output of {@link PRIVATE_SCRIPT} */
export async function privatePortFacts(
  inspection: InspectedHost,
  all: Sections,
  networks: readonly Docker.NetworkInspectInfo[],
  takesOver: boolean,
): Promise<PrivatePortFacts | undefined> {
  const { topology, node, engine } = inspection;
  const isOurs = takesOver || ownerOf(all) === undefined;
  const script = { ...(isOurs && scriptFacts(all)), ...foreignFacts(all, takesOver) };
  const isWanted = (topology.privatePorts ?? topology.registerContainers) !== undefined;
  if (!isWanted && (script.installed ?? script.foreign) === undefined) return undefined;
  const wantsPorts = (node?.privatePorts?.ports.length ?? 0) > 0;
  const hasPorts = wantsPorts || (script.installed?.ports.length ?? 0) > 0;
  const [ways, published] = await Promise.all([
    wantsPorts || node?.labeledPorts !== undefined ? waysIn(inspection) : undefined,
    hasPorts && engine !== undefined ? publishedOn(inspection, engine, all, networks) : undefined,
  ]);
  const own = inspection.facts.addresses.map(({ address }) => address);
  const masquerades = parseMasquerade(all, namedBridges(networks), own) ?? [];
  const containerSources = containerSourcesOf(inspection);
  return {
    ...script,
    state: stateOf(all, script),
    ...(masquerades.length > 0 && { masquerades }),
    ...(containerSources.length > 0 && { containerSources }),
    bridges: namedBridges(networks.filter(({ Name }) => Name !== 'bridge')).filter(
      (name) => name !== GATEWAY_BRIDGE && isInterfaceName(name),
    ),
    ...ways,
    ...defined({ published }),
    // At least the SSH server listens on every host.
    ...(hasPorts && inspection.facts.listeners.length === 0 && { listenersUnread: true }),
  };
}
