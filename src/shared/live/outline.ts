/** The figures of a cluster that the Overview shows, and that the app stores as its last known state. Contains no secrets. Pure. */

import { type Quorum, quorumOf } from '../values/index.js';
import { type ApplicationHealth, applicationHealthOf } from './application-health.js';
import { isStopped, isUndeployed } from './deployed.js';
import { quorumAfterLosing } from './quorum.js';
import { type ServiceAddress, serviceAddress } from './service-address.js';
import { byHealth, judgedServices, serviceTally, withoutChecks } from './service-health.js';
import { isHealthUnknown } from './status.js';
import type { LiveDatacenter, LiveNode, LiveService, LiveState } from './types.js';

const MAX_NODES = 12;
const MAX_SERVICES = 6;

export const NODE_STATES = [
  'leader',
  'follower',
  'non-voter',
  'not-working',
  'alive',
  'maintenance',
  'stopped',
  'failed',
  'left',
  'unreachable',
  'not-joined',
  'not-deployed',
  'unknown',
] as const;
export type NodeState = (typeof NODE_STATES)[number];

export interface NodeOutline extends Pick<LiveNode, 'name' | 'role' | 'address' | 'version'> {
  readonly datacenter: string;
  readonly state: NodeState;
}

export interface Outline {
  /** ISO 8601 */
  readonly at: string;
  readonly health: 'healthy' | 'degraded' | 'no-leader' | 'no-response' | 'unknown';
  /** Absent in an outline that an earlier version stored. */
  readonly applications?: ApplicationHealth;
  readonly datacenters: number;
  readonly servers: number;
  readonly clients: number;
  /** The datacenter that tolerates the fewest failures; null if the voters of any datacenter are unknown. */
  readonly weakest: (Quorum & { readonly name: string }) | null;
  /** Oldest first. */
  readonly versions: readonly string[];
  /** The server certificate that expires first. */
  readonly certificate: { readonly ends: string; readonly state: 'valid' | 'ends-soon' | 'expired' } | null;
  /** In document order. Of a large cluster, the nodes that need attention and then the servers. */
  readonly nodes: readonly NodeOutline[];
  /** null if the catalog could not be read. */
  readonly serviceCount: number | null;
  /** The first few, worst first, without Consul's own. An outline that an earlier version stored has no addresses. */
  readonly services: readonly (ReturnType<typeof serviceOutline> & { readonly address?: ServiceAddress })[];
}

/** Returns the state of a node, as every page of the window shows it. */
export function nodeState(
  node: LiveNode,
  datacenter: Pick<LiveDatacenter, 'leader' | 'staleSince'>,
): NodeState {
  const { status, container, reachable, role, leader, voter, maintenance } = node;
  if (isStopped(node)) return 'stopped';
  if (status === 'failed') return 'failed';
  if (status === 'left' || status === 'leaving') return 'left';
  if (status !== 'alive' && container === 'missing') return 'not-deployed';
  if (status === 'missing') return 'not-joined';
  // If only this computer cannot reach the host, the other servers know better.
  const vouchedFor = container === null && datacenter.leader !== null && datacenter.staleSince === null;
  if (status === 'unreachable' || (reachable === false && !vouchedFor)) return 'unreachable';
  // The member list is outdated while no server responds.
  if (status === 'none' || datacenter.staleSince !== null) return 'unknown';
  if (node.notWorking) return 'not-working';
  if (maintenance !== undefined) return 'maintenance';
  if (role === 'client' || datacenter.leader === null) return 'alive';
  return leader ? 'leader' : voter === false ? 'non-voter' : 'follower';
}

/** Returns every node of the document with its state. */
export const nodeOutlines = (datacenters: readonly LiveDatacenter[]): NodeOutline[] =>
  datacenters.flatMap((datacenter) =>
    datacenter.nodes
      .filter(({ inTopology }) => inTopology)
      .map((node) => ({
        name: node.name,
        datacenter: datacenter.name,
        role: node.role,
        address: node.address,
        version: node.version,
        state: nodeState(node, datacenter),
      })),
  );

const RUNNING: ReadonlySet<NodeState> = new Set(['leader', 'follower', 'alive']);

function chosenNodes(nodes: readonly NodeOutline[]): NodeOutline[] {
  const rank = ({ state, role }: NodeOutline): number =>
    (RUNNING.has(state) ? 2 : 0) + (role === 'server' ? 0 : 1);
  const chosen = new Set([...nodes].sort((a, b) => rank(a) - rank(b)).slice(0, MAX_NODES));
  return nodes.filter((node) => chosen.has(node));
}

/** @param unread the datacenters whose checks are unknown */
const serviceOutline = (service: LiveService, unread: ReadonlySet<string>) => ({
  name: service.name,
  datacenter: service.datacenter,
  ...serviceTally(service),
  ...(unread.has(service.datacenter) ? { checksUnread: true as const } : {}),
});

function healthOf(
  liveState: LiveState,
  datacenters: readonly LiveDatacenter[],
  degraded: boolean,
): Outline['health'] {
  if (liveState.staleSince !== null) return 'no-response';
  if (isHealthUnknown(liveState)) return 'unknown';
  if (datacenters.some(({ leader }) => leader === null)) return 'no-leader';
  return degraded ? 'degraded' : 'healthy';
}

/** Returns the quorum of a datacenter, as the forecast for stopping a server counts it; null if it is unknown. */
export function currentQuorum(
  liveState: LiveState,
  { name, staleSince }: LiveDatacenter,
): Outline['weakest'] {
  const now = staleSince === null ? quorumAfterLosing(liveState, name, 0) : null;
  return now?.exact ? { name, ...quorumOf(now.voters, now.aliveAfter) } : null;
}

/** Returns whether the first answers are still to come. An address lists only what has answered, and a token may hide every node. */
export function isUnread(liveState: LiveState, nodes: readonly LiveNode[]): boolean {
  if (liveState.connection !== undefined) return liveState.datacenters.length === 0;
  const isHidden = liveState.staleSince === null && isHealthUnknown(liveState);
  return !isHidden && nodes.every(({ status }) => status === 'none');
}

function certificateOf(nodes: readonly LiveNode[]): Outline['certificate'] {
  const [first] = nodes
    .flatMap(({ security }) =>
      security?.certificateEnds === undefined ? [] : { ...security, ends: security.certificateEnds },
    )
    .sort((a, b) => a.ends.localeCompare(b.ends));
  if (first === undefined) return null;
  return { ends: first.ends, state: first.expired ? 'expired' : first.endsSoon ? 'ends-soon' : 'valid' };
}

/** Returns the outline of a live state; null until an agent has been queried. @param degraded whether its diagnosis has an error */
export function outlineOf(liveState: LiveState, degraded: boolean): Outline | null {
  const { asOf, datacenters } = liveState;
  const members = datacenters.flatMap(({ nodes }) => nodes.filter(({ inTopology }) => inTopology));
  if (isUnread(liveState, members)) return null;
  // A datacenter that is not deployed yet has no leader or quorum to lose.
  const deployed = datacenters.filter((datacenter) => !isUndeployed(datacenter));
  const quorums = deployed
    .flatMap((one) => currentQuorum(liveState, one) ?? [])
    .sort((a, b) => a.alive - a.needed - (b.alive - b.needed));
  const unread = withoutChecks(liveState);
  const services = judgedServices(liveState.services, liveState.verdicts).filter(
    ({ name }) => name !== 'consul',
  );
  const servers = members.filter(({ role }) => role === 'server').length;
  return {
    at: asOf,
    health: healthOf(liveState, deployed.length === 0 ? datacenters : deployed, degraded),
    applications: applicationHealthOf(liveState),
    datacenters: datacenters.length,
    servers,
    clients: members.length - servers,
    weakest: quorums.length === deployed.length ? (quorums[0] ?? null) : null,
    versions: [...new Set(members.flatMap(({ version }) => version || []))].sort((a, b) =>
      a.localeCompare(b, 'en', { numeric: true }),
    ),
    certificate: certificateOf(members),
    nodes: chosenNodes(nodeOutlines(datacenters)),
    // The catalog always has the service `consul`.
    serviceCount: liveState.services.length === 0 ? null : services.length,
    services: services
      .sort((a, b) => byHealth(serviceTally(a), serviceTally(b)))
      .slice(0, MAX_SERVICES)
      .map((service) => ({
        ...serviceOutline(service, unread),
        address: serviceAddress(service, liveState),
      })),
  };
}
