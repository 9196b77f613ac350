/** Reads the facts of a host's resolver from its Docker Engine. */
import type Docker from 'dockerode';
import { resolverImage } from '../../../shared/capabilities/dns/desired/image.js';
import { RESOLVER_LABEL } from '../../../shared/capabilities/dns/desired/resolver.js';
import { isDefault } from '../../../shared/capabilities/dns/plan/engine-need.js';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import type { DnsFacts, ResolverFacts } from '../../../shared/plan/capability-data/dns.js';
import { companionFacts, companionImageFacts } from '../../engine/preflight/companion.js';
import type { Engine } from '../../engine/preflight/docker.js';
import { nameOf } from '../../host/docker/name.js';
import type { InspectedHost } from '../contract.js';

/** Returns the cluster's resolver containers on a host. An interrupted replacement leaves two. */
export async function resolversOn(engine: Engine, clusterId: string): Promise<ResolverFacts['containers']> {
  const listed = (await engine.containers()).filter(({ Labels }) => Labels?.[RESOLVER_LABEL] === clusterId);
  const found = await Promise.all(listed.map(({ Id }) => engine.container(Id)));
  return found.flatMap((info) => (info === null ? [] : [{ ...companionFacts(info), name: nameOf(info) }]));
}

/**
 * Returns the containers that send their queries to the bridge's address. A container keeps the name servers that it started with, so one
 * that has outlived an engine restart may have the engine's earlier settings.
 * @param engineStart in milliseconds; NaN if unknown, and 0 if the engine has never had that address
 */
export function usersOf(
  containers: readonly Docker.ContainerInspectInfo[],
  dns: DnsFacts,
  engineStart: number,
  clusterId: string,
): ResolverFacts['users'] {
  const { bridge } = dns;
  if (bridge === undefined) return [];
  return containers.flatMap((info) => {
    const { HostConfig, Config, State } = info;
    const labels = Config.Labels ?? {};
    const ownServers: readonly string[] = HostConfig.Dns ?? [];
    const uses =
      ownServers.length > 0
        ? ownServers.includes(bridge.address)
        : State.Running &&
          HostConfig.NetworkMode !== 'none' &&
          (isDefault(dns) || !(Date.parse(State.StartedAt) >= engineStart));
    if (!uses || RESOLVER_LABEL in labels) return [];
    const ours = OWN_LABELS.some((label) => labels[label] === clusterId);
    return [{ name: nameOf(info), by: ownServers.length > 0 ? 'option' : 'engine', ours } as const];
  });
}

type PortBindings = Readonly<Record<string, readonly Docker.PortBinding[] | null>>;

/** Returns the containers that publish port 53 on an address that the resolver needs. */
export const onDnsPort = (
  containers: readonly Docker.ContainerInspectInfo[],
  { bridge }: DnsFacts,
): string[] =>
  containers
    .filter(({ HostConfig }) =>
      Object.values((HostConfig.PortBindings ?? {}) as PortBindings)
        .flatMap((bindings) => bindings ?? [])
        .some(
          ({ HostIp = '', HostPort }) =>
            HostPort === '53' && ['', '0.0.0.0', bridge?.address].includes(HostIp),
        ),
    )
    .map(nameOf);

/** Returns the resolver's image on a host that needs it. @throws Docker's errors */
export async function resolverImageFacts({ engine, topology, node }: InspectedHost) {
  const wanted = node === undefined ? undefined : resolverImage(topology);
  return wanted === undefined || engine === undefined ? undefined : await companionImageFacts(engine, wanted);
}
