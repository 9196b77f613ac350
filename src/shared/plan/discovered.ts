/** Derives the inputs of the agents' configuration from the hosts' facts. Pure. */

import { combined, hooks } from '../capabilities/contract/index.js';
import { imageFamily, versionOfImage } from '../consul/index.js';
import {
  type DiscoveredByHost,
  type DiscoveredSettings,
  DOCKER_SOCKET,
  desiredNodes,
  KEEP_USER,
  LOW_PORTS,
} from '../desired/index.js';
import { WAL_OPTION } from '../desired/log-store.js';
import type { DesiredNode } from '../desired/types.js';
import { oncePer } from '../memo.js';
import type { Topology } from '../topology/types.js';
import { runReference } from '../values/index.js';
import { PLAN_PARTS } from './capabilities.js';
import type { ContainerFacts, Facts, HostFacts, ReachableFacts } from './facts.js';

/** Returns the container on a host that runs the document's image and has our label or the node's container name. */
function current(
  topology: Topology,
  container: string | undefined,
  { containers }: ReachableFacts,
): ContainerFacts | undefined {
  const image = runReference(topology.image);
  return containers.find(
    (entry) =>
      entry.image === image && (entry.labels['raftyard.cluster'] === topology.id || entry.name === container),
  );
}

/**
 * Returns the Consul version on a host: as reported by the agent that runs the document's image, else from that container's configuration,
 * else from the image on the host. Never from the tag.
 */
function versionOn(facts: ReachableFacts, running: ContainerFacts | undefined): string | undefined {
  const reportedVersion = running?.running === true ? facts.agent?.version : undefined;
  const made = running === undefined ? undefined : versionOfImage(running);
  return reportedVersion ?? made ?? (facts.image?.present === true ? facts.image.consulVersion : undefined);
}

/**
 * Returns the variables that an image's entrypoint reads, if it is the hashicorp/consul script under another name (a mirror's path).
 * Variables that an existing container lacks are omitted, so that it is not recreated for them, unless it fails to start. An image that is
 * not on the host yet is assumed to have this entrypoint: without access to port 53 its container would restart in a loop, and other
 * entrypoints ignore the variable.
 */
function entrypointOf(
  topology: Topology,
  { image }: ReachableFacts,
  running: ContainerFacts | undefined,
): readonly string[] {
  if (imageFamily(topology.image).family !== 'plain') return [];
  const mayRead = (variable: string): boolean =>
    image?.official === true ||
    (variable === LOW_PORTS && (image?.present !== true || running?.env.includes(variable) === true));
  const hasSocket = running?.mounts.some(({ source }) => source === DOCKER_SOCKET) === true;
  return [LOW_PORTS, KEEP_USER].filter(
    (variable) =>
      mayRead(variable) &&
      (running === undefined ||
        running.restarting ||
        running.env.includes(variable) ||
        (variable === KEEP_USER && !hasSocket)),
  );
}

/**
 * Returns the host facts that the agents' configuration depends on, by host name. If the image name has no version, a host with an unknown
 * Consul version is assumed to have the version of the others.
 */
export function discoveredSettings(topology: Topology, facts: Facts): DiscoveredByHost {
  const nodes = new Map(
    topology.datacenters.flatMap((datacenter) => datacenter.nodes.map((node) => [node.host, node] as const)),
  );
  const inspected = topology.hosts.flatMap(({ name }) => {
    const found = facts[name];
    if (found?.reachable !== true) return [];
    const running = current(topology, nodes.get(name)?.container, found);
    return [{ found, running, version: versionOn(found, running) }];
  });
  const { family, version: named } = imageFamily(topology.image);
  // Outside Consul's own repositories, prefer the version that another host reports for the same image to the tag.
  const shared =
    named === undefined || family === 'plain'
      ? inspected.find(({ version }) => version !== undefined)?.version
      : undefined;
  return new Map(
    inspected.map(({ found, running, version = shared }): [string, DiscoveredSettings] => {
      const entrypoint = entrypointOf(topology, found, running);
      const wal = found.containers.some(
        ({ labels, command }) => labels['raftyard.cluster'] === topology.id && command.includes(WAL_OPTION),
      );
      return [
        found.host,
        {
          upstream: [],
          ...combined(hooks(PLAN_PARTS, 'discover').map((discover) => discover(topology, found))),
          ...(version === undefined ? {} : { version }),
          ...(entrypoint.length === 0 ? {} : { entrypoint }),
          ...(wal ? { wal } : {}),
        },
      ];
    }),
  );
}

/**
 * Returns whether the hosts have any resources of a cluster, such as stopped containers; `unseen` if only an unreachable host may have
 * them.
 * @param cluster its ID
 */
export function presenceOn(facts: Facts, cluster: string): 'unseen' | 'absent' | 'present' {
  const hosts = Object.values(facts);
  const isOn = (found: HostFacts): boolean =>
    found.reachable &&
    (found.agent !== undefined ||
      found.containers.some(({ labels }) => labels['raftyard.cluster'] === cluster) ||
      // An adopted container has no label.
      (found.containers.length > 0 && found.workdir.state?.clusterId === cluster));
  if (hosts.some(isOn)) return 'present';
  return hosts.every((found) => found.reachable && found.docker !== undefined) ? 'absent' : 'unseen';
}

const desiredFor = oncePer((facts: Facts) =>
  oncePer((topology: Topology) => desiredNodes(topology, discoveredSettings(topology, facts))),
);

/** Returns the desired state of every node, completed by the facts. The plan and the host checks share one result. */
export const desiredOn = (topology: Topology, facts: Facts): readonly DesiredNode[] =>
  desiredFor(facts)(topology);
