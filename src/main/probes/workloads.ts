/** Reads a host's running containers and Docker's bridge networks. */

import { setMaxListeners } from 'node:events';
import type Docker from 'dockerode';
import type { BridgeNetwork } from '../../shared/live/confined-address.js';
import {
  complete,
  gapOf,
  mapReading,
  partial,
  type Reading,
  unavailable,
  visibleIn,
} from '../../shared/reading.js';
import { msg } from '../../shared/text/index.js';
import { attempt, gapFrom } from '../consul/reading.js';
import { DockerTimeout, orNull } from '../host/docker/errors.js';
import type { HostConnection } from '../host/types.js';
import { forEachAtOnce } from '../lib/concurrent.js';
import { inTime } from '../lib/wait.js';
import { cutOffFromHost } from './container/isolated.js';

const MAX_CONTAINERS = 60;
const AT_ONCE = 8;
/** The limit for reaching the engine, and then for all requests together. */
const DOCKER_MS = 8000;
const OPTION = 'com.docker.network.bridge';

export interface Workloads {
  /** Sorted by name. Partial on a host with too many, or if one of them cannot be inspected. */
  readonly containers: Reading<readonly Docker.ContainerInspectInfo[]>;
  readonly bridges: Reading<BridgeNetwork[]>;
  /** The containers that cannot reach their own host, as far as both readings show. */
  readonly cutOff: readonly string[];
}

/** https://docs.docker.com/engine/network/port-publishing/#gateway-modes */
const isRouted = (options: Readonly<Record<string, string>>, subnet: string): boolean =>
  options[`${OPTION}.enable_ip_masquerade`] === 'false' ||
  options[`${OPTION}.gateway_mode_${subnet.includes(':') ? 'ipv6' : 'ipv4'}`] === 'routed';

function bridgesAmong(networks: readonly Docker.NetworkInspectInfo[]): BridgeNetwork[] {
  return networks
    .filter(({ Driver }) => Driver === 'bridge')
    .flatMap(({ Name, IPAM, Options }) =>
      (IPAM?.Config ?? []).flatMap(({ Subnet }) =>
        Subnet ? { name: Name, subnet: Subnet, routed: isRouted(Options ?? {}, Subnet) } : [],
      ),
    );
}

async function readContainers(
  docker: Docker,
  abortSignal: AbortSignal,
  wanted: string | undefined,
): Promise<Workloads['containers']> {
  const listed = await attempt(docker.listContainers({ abortSignal }));
  if (listed.state !== 'complete') return unavailable(listed.gap);
  const isWanted = ({ Names }: Docker.ContainerInfo): number => Number(Names.includes(`/${wanted}`));
  const chosen = listed.value.sort((a, b) => isWanted(b) - isWanted(a)).slice(0, MAX_CONTAINERS);
  const read: Reading<Docker.ContainerInspectInfo | null>[] = [];
  await forEachAtOnce(chosen, AT_ONCE, async ({ Id }) => {
    read.push(await attempt(orNull(docker.getContainer(Id).inspect({ abortSignal }))));
  });
  const running = read
    .flatMap((one) => visibleIn(one) ?? [])
    .filter(({ State }) => State.Pid > 0)
    .sort((a, b) => a.Name.localeCompare(b.Name));
  const gap = read.map(gapOf).find((one) => one !== undefined);
  if (gap !== undefined) return partial(running, gap);
  return listed.value.length > MAX_CONTAINERS
    ? partial(running, {
        cause: 'sampled',
        reason: msg`at most ${MAX_CONTAINERS} containers of a host are read`,
      })
    : complete(running);
}

/**
 * @param wanted the name of a container that is read even on a host with too many
 * @throws RaftyardError cancelled
 */
export async function readWorkloads(connection: HostConnection, wanted?: string): Promise<Workloads> {
  const engine =
    (await inTime(DOCKER_MS, attempt(connection.docker()))) ??
    unavailable(gapFrom(new DockerTimeout(connection.host.name, DOCKER_MS)));
  if (engine.state !== 'complete')
    return { containers: unavailable(engine.gap), bridges: unavailable(engine.gap), cutOff: [] };
  const abortSignal = AbortSignal.timeout(DOCKER_MS);
  // Each request in flight listens to it twice.
  setMaxListeners(0, abortSignal);
  const [containers, networks] = await Promise.all([
    readContainers(engine.value, abortSignal, wanted),
    attempt(engine.value.listNetworks({ abortSignal })),
  ]);
  return {
    containers,
    bridges: mapReading(networks, bridgesAmong),
    cutOff: cutOffFromHost(visibleIn(containers) ?? [], visibleIn(networks) ?? []),
  };
}
