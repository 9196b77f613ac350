/** Finds the ports of a host that its firewall keeps from its containers. It tries them, because rules can allow a port in many ways. */
import type Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import type { FirewallFacts, ReachableFacts } from '../../shared/plan/facts.js';
import { admittingCommand, type BlockedService } from '../../shared/probes/own-host.js';
import { complete, type Reading, unavailable } from '../../shared/reading.js';
import { bridgePatterns, GATEWAY_BRIDGE } from '../../shared/shell/bridge-rules.js';
import { isOpenable } from '../../shared/shell/firewall.js';
import { msg } from '../../shared/text/index.js';
import { ipFamily, ipv4Network } from '../../shared/values/index.js';
import { orNull } from '../host/docker/errors.js';
import { FIREWALL_SCRIPT, parseFirewall } from '../host/firewall/read.js';
import { LINES_FUNCTION, sections } from '../host/script-sections.js';
import type { HostConnection } from '../host/types.js';
import { ADDRESSES_SCRIPT, parseAddresses } from './network.js';
import { connectToAll, Passes } from './tcp-trials.js';
import type { RunScript } from './unprompted.js';

const DOCKER_MS = 10_000;

export const AS_ROOT = '[ "$(id -u)" = 0 ] || { echo file=unreadable; exit 0; }\n';
export const UNTESTED = unavailable(
  { cause: 'no-access', reason: msg`the test needs bash, nsenter and root without a password` },
  0,
);

type Filtering = Pick<ReachableFacts, 'firewall' | 'addresses'>;
type Network = Docker.NetworkInspectInfo;

export interface Listener {
  readonly name: string;
  /** Empty if it is the node's. */
  readonly address: string;
  readonly port: number;
}

/** Returns Docker's bridges that have a name of their own, except names with characters that have a meaning in rules. */
export const namedBridges = (networks: readonly Network[]): string[] =>
  networks
    .flatMap(({ Options }) => Options?.['com.docker.network.bridge.name'] ?? [])
    .filter((name) => /^\w[\w.-]*$/.test(name))
    .sort();

const endpointsOf = ({ NetworkSettings }: Docker.ContainerInfo) =>
  Object.values(NetworkSettings?.Networks ?? {});

/** Returns whether a container has a network of its own with a way out, which an internal network lacks. */
export const hasGateway = (container: Docker.ContainerInfo): boolean =>
  container.State === 'running' && endpointsOf(container).some(({ Gateway }) => Gateway);

/** Returns a host's firewall and addresses. @throws RaftyardError command-failed, and errors of the connection */
export async function readFiltering({ host }: HostConnection, run: RunScript): Promise<Reading<Filtering>> {
  const output = await run(`${AS_ROOT}${LINES_FUNCTION}${ADDRESSES_SCRIPT}\n${FIREWALL_SCRIPT}`, [
    host.advertise,
  ]);
  const all = sections(output);
  if (all.has('file')) return UNTESTED;
  if (!all.has('root')) throw new RaftyardError('command-failed', msg`the host’s response cannot be read`);
  const addresses = parseAddresses(all);
  const firewall = parseFirewall(output, { advertise: host.advertise, addresses, peers: [] });
  return complete({ firewall, addresses });
}

/** Returns the IDs of the bridges through which a container's packets can leave; none if another driver may have its default route. */
export function bridgesOf(container: Docker.ContainerInfo, networks: readonly Network[]): string[] {
  const own = endpointsOf(container).map(({ NetworkID }) => networks.find(({ Id }) => Id === NetworkID));
  if (own.some((network) => network?.Driver !== 'bridge')) return [];
  return own.flatMap((network) => (network?.Internal === false ? network.Id : []));
}

/** A VPN client, for example, has routes and a firewall of its own. */
export const mayFilter = ({ HostConfig }: Docker.ContainerInspectInfo): boolean =>
  HostConfig.Privileged === true || /NET_ADMIN|ALL/i.test(String(HostConfig.CapAdd));

/** Returns the PID of one container for each set of bridges that containers use. */
async function sendersAmong(
  docker: Docker,
  containers: readonly Docker.ContainerInfo[],
  networks: readonly Network[],
) {
  const pids = new Map<string, number>();
  for (const container of containers.filter(hasGateway)) {
    const key = bridgesOf(container, networks).join();
    if (key === '' || pids.has(key)) continue;
    const info = await orNull(
      docker.getContainer(container.Id).inspect({ abortSignal: AbortSignal.timeout(DOCKER_MS) }),
    );
    if (info?.State.Pid && !mayFilter(info)) pids.set(key, info.State.Pid);
  }
  return pids;
}

function sourcesOf(networks: readonly Network[], { lookalikes }: FirewallFacts) {
  const bridges = namedBridges(networks);
  return {
    interfaces: bridgePatterns(bridges, lookalikes).filter(
      (name) => name !== GATEWAY_BRIDGE || bridges.includes(name),
    ),
    subnets: networks
      .flatMap(({ IPAM }) => IPAM?.Config ?? [])
      .flatMap(({ Subnet }) => ipv4Network(Subnet ?? '') ?? [])
      .sort(),
  };
}

interface Trial extends Filtering {
  readonly containers: readonly Docker.ContainerInfo[];
  /** Only those on an IPv4 address of this host are tried. */
  readonly services: readonly Listener[];
}

const passes = new Passes();

/**
 * Returns the services that the host itself reaches over TCP, but some of the containers do not.
 * @throws Docker's errors, and those of the connection
 */
export async function readBlocked(
  connection: HostConnection,
  run: RunScript,
  { firewall, addresses, containers, services }: Trial,
): Promise<Reading<readonly BlockedService[]>> {
  const { kind } = firewall;
  if (!firewall.active || !isOpenable(kind) || !containers.some(hasGateway)) return complete([]);
  const { name: host, advertise } = connection.host;
  const docker = await connection.docker();
  const networks = await docker.listNetworks({
    filters: { driver: ['bridge'] },
    abortSignal: AbortSignal.timeout(DOCKER_MS),
  });
  // Behind NAT, a route keeps the advertise address local.
  const own = [advertise, ...addresses.map(({ address }) => address)].filter((one) => ipFamily(one) === 4);
  const places = services
    .map(({ name, address, port }) => ({ service: name, address: address || advertise, port }))
    .filter(({ address, port }) => port > 0 && own.includes(address));
  const pids = await sendersAmong(docker, containers, networks);
  const trial = JSON.stringify([firewall, places, [...pids.keys()].sort()]);
  if (!passes.due(connection, [trial]).has(trial)) return complete([]);
  const send = async (some: typeof places, spaces: readonly (string | undefined)[]) => {
    const probes = some.flatMap((place) => spaces.map((space) => ({ ...place, host, space, place })));
    const outcomes = await connectToAll((script, args) => run(AS_ROOT + script, args), probes, pids);
    return probes.map(({ place }, index) => ({ place, result: outcomes[index]?.result }));
  };
  const all = await send(places, [...pids.keys()]);
  // A single container may have ended meanwhile.
  const tested = all.filter(({ result }) => result !== 'untested');
  if (tested.length === 0 && all.length > 0) return UNTESTED;
  const failed = new Set(tested.flatMap(({ place, result }) => (result === 'open' ? [] : place)));
  if (failed.size === 0) passes.record(connection, trial);
  const from = sourcesOf(networks, firewall);
  return complete(
    (await send([...failed], [undefined])).flatMap(({ place, result }) =>
      result === 'open'
        ? { ...place, firewall: kind, command: admittingCommand({ ...firewall, kind }, from, place) }
        : [],
    ),
  );
}
