/** Reads whether the containers of a host can use its resolver. */
import type Docker from 'dockerode';
import { RESOLVER_LABEL } from '../../../shared/capabilities/dns/desired/resolver.js';
import { oncePer } from '../../../shared/memo.js';
import {
  type DnsOutage,
  type DnsPath,
  missingBridgeAddresses,
  outageOn,
} from '../../../shared/probes/dns-outage.js';
import { complete, type Gap, gapOf, type Listed, partial, visibleIn } from '../../../shared/reading.js';
import { isOpenable } from '../../../shared/shell/firewall.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { attempt } from '../../consul/reading.js';
import { orNull } from '../../host/docker/errors.js';
import { nameOf } from '../../host/docker/name.js';
import type { HostConnection } from '../../host/types.js';
import { readFiltering } from '../../probes/own-host.js';
import type { RunScript } from '../../probes/unprompted.js';
import { readWorkloads } from '../../probes/workloads.js';
import { readBlockedNetworks } from './blocked-queries.js';
import { bridgeOf, defaultBridgeAmong } from './docker-bridge.js';
import { readEngineServers } from './engine-servers.js';
import { resolverStateOf } from './resolver-state.js';
import type { DnsSettings } from './settings.js';

const DOCKER_MS = 10_000;

/** Raftyard's own restart of Docker stops the containers, and writes the file before Docker reads it. */
const RESTARTING: Gap = { cause: 'pending', reason: msg`Raftyard is restarting Docker` };
const NO_WITNESS: Gap = {
  cause: 'unsupported',
  reason: msg`Docker’s file has changed since Docker started, and no container shows which name servers it gives`,
};

type Inspected = Docker.ContainerInspectInfo;

export interface HostWithResolver {
  readonly topology: Topology;
  readonly connection: HostConnection;
  readonly run: RunScript;
  readonly settings: DnsSettings;
  readonly containers: readonly Docker.ContainerInfo[];
  readonly networks: readonly Docker.NetworkInspectInfo[];
}

export const optedInAmong = (containers: readonly Inspected[]): DnsPath['optedIn'] =>
  containers.flatMap((info) =>
    info.State.Running && info.HostConfig.Dns?.length
      ? { name: nameOf(info), servers: info.HostConfig.Dns }
      : [],
  );

/** Returns the resolver if this run of Docker has started it, and otherwise all running containers. */
async function witnessesOn(host: HostWithResolver, running: () => Promise<readonly Inspected[]>) {
  const { topology, connection, containers, settings } = host;
  const listed = containers.find(({ Labels }) => Labels?.[RESOLVER_LABEL] === topology.id);
  const container = listed && (await connection.docker()).getContainer(listed.Id);
  const info =
    container && (await orNull(container.inspect({ abortSignal: AbortSignal.timeout(DOCKER_MS) })));
  return info && Date.parse(info.State.StartedAt) >= settings.engineStart ? [info] : await running();
}

/** Tells a firewall from a network whose own bridge has lost its address. */
async function causeOfSilence(
  { topology, connection, run, settings }: HostWithResolver,
  address: string,
  blocked: readonly Docker.NetworkInspectInfo[],
): Promise<DnsOutage> {
  const bridge = blocked
    .flatMap((network) => bridgeOf(network) ?? [])
    .find((one) => settings.hostAddresses?.includes(one.address) === false);
  if (bridge !== undefined) return { cause: 'address-lost', bridge };
  const filtering = visibleIn(await attempt(readFiltering(connection, run)));
  const { kind = 'none', active = false } = (filtering && visibleIn(filtering)?.firewall) ?? {};
  const isManaged = active && isOpenable(kind) && topology.firewall === 'open';
  return {
    cause: 'firewall',
    address,
    networks: blocked.map(({ Name }) => Name).sort(),
    ...(isManaged && { managed: kind }),
  };
}

/**
 * On a healthy host, it inspects one container of each network, and asks the resolver from there.
 * @returns undefined as the value if there is no outage, or no resolver
 * @throws Docker's errors, and those of the connection
 */
export async function readOutage(host: HostWithResolver): Promise<Listed<DnsOutage | undefined>> {
  const { topology, connection, run, settings, networks, containers } = host;
  const { address, formerAddresses, hostAddresses, defaults: inFile, engineFile: path } = settings;
  if (topology.dns?.resolver !== true || address === undefined) return complete(undefined);
  if (settings.isRestarting) return partial(undefined, RESTARTING);
  const workloads = oncePer(readWorkloads);
  const running = async () => visibleIn((await workloads(connection)).containers) ?? [];
  const mustBeDefault = topology.dns.containers && settings.wasMadeDefault;
  const isDefault = mustBeDefault || settings.isDefault;
  const given = mustBeDefault
    ? await readEngineServers(connection, {
        ...settings,
        address,
        inFile,
        containers: () => witnessesOn(host, running),
      })
    : undefined;
  const known = { formerAddresses, hostAddresses: hostAddresses ?? [address], upstream: settings.upstream };
  const needsOptions = missingBridgeAddresses(known).length > 0 || !known.hostAddresses.includes(address);
  const outage = outageOn({
    ...known,
    address,
    bridge: defaultBridgeAmong(networks),
    engine: isDefault ? { path, inFile, given } : undefined,
    optedIn: needsOptions ? optedInAmong(await running()) : [],
  });
  // A watch takes an outage for resolved only if no new gap can hide it, so a missing root has to show during the outage too.
  if (outage !== undefined && connection.user === 'root') return complete(outage);
  const blocked = await readBlockedNetworks(connection, run, {
    address,
    isDefault,
    containers,
    networks,
    isUnexplained: async () =>
      outage === undefined && (await resolverStateOf(topology.id, connection)).state === 'answering',
  });
  const silent = visibleIn(blocked) ?? [];
  const found = silent.length > 0 ? await causeOfSilence(host, address, silent) : outage;
  const gap =
    gapOf(blocked) ??
    (needsOptions ? gapOf((await workloads(connection)).containers) : undefined) ??
    (mustBeDefault && given === undefined ? NO_WITNESS : undefined);
  return gap === undefined ? complete(found) : partial(found, gap);
}
