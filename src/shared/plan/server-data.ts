/** The servers found on the hosts, and the steps that delete their data. */

import { DEFAULT_DATACENTER, imageFamily, parseAgentCommand } from '../consul/index.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../desired/labels.js';
import { groupBy } from '../group-by.js';
import { oncePer } from '../memo.js';
import { allNodes } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
import { returnedServers } from './cluster/gone.js';
import type { AgentFacts, ContainerFacts, Facts, HostFacts, ReachableFacts } from './facts.js';
import { isInspected } from './host/containers.js';
import { STEP_KINDS } from './step-kinds.js';
import type { StepAction } from './types.js';

/** A server with data on a host, whether or not the document has it there. */
export interface FoundServer {
  readonly host: string;
  readonly node: string;
  /** Undefined if only its volume is left, and the document no longer has the node. */
  readonly datacenter: string | undefined;
  readonly container: ContainerFacts | undefined;
  /** Undefined if it does not answer. */
  readonly agent: AgentFacts | undefined;
  /** The document has a node on its host. */
  readonly placed: boolean;
  /** It was declared lost in a recovery. */
  readonly returned: boolean;
}

/** Returns whether a volume has a name like those that Docker generates. */
export const isAnonymousVolume = (name: string): boolean => /^[0-9a-f]{64}$/.test(name);

/** Returns the name of the volume with a container's data; undefined if it has none. */
export function dataVolumeOf({ image, mounts }: ContainerFacts): string | undefined {
  const { dataDir } = imageFamily(image);
  return mounts.find(({ type, target }) => target === dataDir && type === 'volume')?.source;
}

/** Returns whether a container's data is on an anonymous volume, which is deleted when the container is removed. */
export const hasAnonymousData = (container: ContainerFacts): boolean =>
  isAnonymousVolume(dataVolumeOf(container) ?? '');

/** Returns whether a container's command starts a server. */
export const runsServer = ({ command }: ContainerFacts): boolean =>
  parseAgentCommand(command).some(({ name, value }) => name === 'server' && value !== 'false');

const datacenterIn = ({ command }: ContainerFacts): string | undefined =>
  parseAgentCommand(command).findLast(({ name }) => name === 'datacenter' || name === 'dc')?.value;

/** Returns the datacenter of a container that Raftyard created. */
export const datacenterOfContainer = (container: ContainerFacts): string =>
  datacenterIn(container) ?? DEFAULT_DATACENTER;

/** Returns whether a server's own answer, or else its files, prove that it never belonged to a Raft cluster. */
export const isBlank = (container: ContainerFacts | undefined, { agent }: ReachableFacts): boolean =>
  agent === undefined || container?.running !== true
    ? container?.hasRaftData === false
    : agent.leader === '' && agent.peers.length === 0;

/** Returns whether a host was inspected, and has no data of a server of the cluster. */
export function isEmptyHost(found: HostFacts | undefined, clusterId: string): boolean {
  if (!isInspected(found)) return false;
  const own = found.containers.filter(({ labels }) => labels[CLUSTER_LABEL] === clusterId);
  if (own.length > 0) return own.every((container) => !runsServer(container) || isBlank(container, found));
  return found.volume?.labels[CLUSTER_LABEL] !== clusterId || found.volume.hasRaftData === false;
}

const nodesOf = oncePer((topology: Topology) => {
  const nodes = allNodes(topology);
  return { byHost: groupBy(nodes, ({ node }) => node.host), byName: groupBy(nodes, ({ node }) => node.name) };
});

function serverOn(topology: Topology, found: ReachableFacts): Omit<FoundServer, 'returned'> | undefined {
  const { byHost, byName } = nodesOf(topology);
  const placed = byHost.get(found.host)?.[0];
  const own = found.containers.filter(
    ({ name, labels }) => labels[CLUSTER_LABEL] === topology.id || name === placed?.node.container,
  );
  const container = own.find(({ running }) => running) ?? own[0];
  const agent = container?.running === true ? found.agent : undefined;
  const node = (container ?? found.volume)?.labels[NODE_LABEL] ?? placed?.node.name;
  if (node === undefined || (container ?? found.volume) === undefined || isBlank(container, found))
    return undefined;
  const written = byName.get(node)?.[0];
  // A volume of unknown origin counts as a server's.
  const server = container === undefined ? written?.node.role !== 'client' : runsServer(container);
  if (!server && agent?.server !== true) return undefined;
  const datacenter = agent?.datacenter ?? (container && datacenterIn(container)) ?? written?.datacenter.name;
  return { host: found.host, node, datacenter, container, agent, placed: placed !== undefined };
}

/** Returns the servers that have data on the reachable hosts, in the order of the document's hosts. */
export function serversOn(topology: Topology, facts: Facts): readonly FoundServer[] {
  const returned = new Set(returnedServers(topology, facts).map((one) => one.facts.host));
  return topology.hosts.flatMap(({ name }) => {
    const found = facts[name];
    const server = found?.reachable === true ? serverOn(topology, found) : undefined;
    return server === undefined ? [] : [{ ...server, returned: returned.has(name) }];
  });
}

/** Returns whether a step on a server's host deletes, abandons or rewrites its Raft data. */
export function losesData(action: StepAction, { container }: FoundServer): boolean {
  const losesWith = (id: string): boolean => container?.id === id && hasAnonymousData(container);
  if (action.kind === 'container-replace')
    return container?.id === action.oldId && dataVolumeOf(container) === undefined;
  if (action.kind === 'container-remove') return action.successor === undefined && losesWith(action.id);
  return STEP_KINDS[action.kind].deletesData;
}
