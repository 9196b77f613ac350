/** Adds to the listed containers who can reach their services and ports. */

import type { ContainerInspectInfo } from 'dockerode';
import PQueue from 'p-queue';
import type {
  HostContainers,
  ListedContainer,
} from '../../../shared/capabilities/registrar/live/containers.js';
import { type MemberFacts, membersAmong } from '../../../shared/probes/members.js';
import { type Members, NO_MEMBERS, type PortReach, reachOf } from '../../../shared/probes/reach.js';
import { visibleIn } from '../../../shared/reading.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { attempt } from '../../consul/reading.js';
import type { HostConnection } from '../../host/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { isOnHostNetwork, publishedPortsOf } from '../../probes/entrances.js';
import { type Exposure, readExposure } from '../../probes/reach.js';
import { scriptRunner } from '../../probes/unprompted.js';
import { labeledPortsIn } from './labeled-ports.js';
import { RecentMembers } from './recent-members.js';

export const HOSTS_AT_ONCE = 32;

/** A host's listing, with what decides the reach of its containers. */
export interface ExposedHost {
  readonly listing: HostContainers;
  readonly inspected: readonly ContainerInspectInfo[];
  /** undefined if it could not be read. */
  readonly exposure: Exposure | undefined;
}

const UNKNOWN: PortReach = { reach: 'unknown', openPorts: [] };

/** Returns undefined if the read fails. @throws RaftyardError cancelled */
export async function exposureOf(
  topology: Topology,
  connection: HostConnection,
  containers: readonly ListedContainer[],
  inspected: readonly ContainerInspectInfo[],
): Promise<Exposure | undefined> {
  const own = new Set(containers.flatMap((one) => (one.own ? one.id : [])));
  const read = readExposure(connection, scriptRunner(connection), {
    topology,
    labeled: labeledPortsIn(topology),
    containers: inspected.filter(({ Id }) => !own.has(Id)),
    own: inspected.filter(({ Id }) => own.has(Id)),
    services: containers.flatMap(({ services }) => services),
    asMember: true,
  });
  return visibleIn(await attempt(read));
}

function judged({ listing, inspected, exposure }: ExposedHost, members: Members): HostContainers {
  const services = listing.containers.flatMap((one) => one.services);
  const reaches = new Map(
    services.map((service, index) => [
      service,
      exposure === undefined ? UNKNOWN : reachOf(exposure.services[index] ?? [], exposure.host, members),
    ]),
  );
  const portsOf = ({ id, own }: ListedContainer) => {
    if (exposure !== undefined) return exposure.ports.get(id);
    const info = inspected.find(({ Id }) => Id === id);
    return info === undefined || (isOnHostNetwork(info) && !own) ? undefined : publishedPortsOf(info);
  };
  const containers = listing.containers.map((one): ListedContainer => {
    const ports = portsOf(one)?.map(({ entrances, ...port }) => ({
      ...port,
      ...((exposure && reachOf(entrances, exposure.host, members)) ?? UNKNOWN),
    }));
    return {
      ...one,
      services: one.services.map((service) => ({ ...service, ...reaches.get(service) })),
      ...(ports === undefined ? { portsUnknown: true } : { ports }),
    };
  });
  return { ...listing, containers };
}

/** Without members, the address of each looks like an outsider's. So `admitted` shows that the rules cover a port. */
const hasPrivatePort = (host: ExposedHost): boolean =>
  judged(host, NO_MEMBERS).containers.some(({ services, ports = [] }) =>
    [...services, ...ports].some(({ admitted }) => admitted !== undefined),
  );

/**
 * Returns the listings with each reach. A private port depends on all members, so it takes a login on the hosts that are not listed.
 * @throws RaftyardError cancelled
 */
export async function withReach(
  topology: Topology,
  hosts: readonly ExposedHost[],
  context: HostContext,
  recent = new RecentMembers(),
): Promise<HostContainers[]> {
  const read = new Map(hosts.map(({ listing, exposure }) => [listing.host, exposure]));
  const members = allNodes(topology).map(({ host }) => host);
  const readsOthers = members.length > hosts.length && hosts.some(hasPrivatePort);
  for (const [host, exposure] of read) if (exposure !== undefined) recent.note(host, exposure.member);
  const readOther = async (host: Host): Promise<MemberFacts | undefined> =>
    visibleIn(
      await attempt(withHost(host, context, (connection) => exposureOf(topology, connection, [], []))),
    )?.member;
  const facts = await new PQueue({ concurrency: HOSTS_AT_ONCE }).addAll(
    members.map((host) => async () => ({
      host,
      facts:
        read.has(host.name) || !readsOthers
          ? read.get(host.name)?.member
          : await recent.of(host.name, () => readOther(host)),
    })),
  );
  const membersOf = membersAmong(facts);
  return hosts.map((host) => judged(host, membersOf(host.listing.host)));
}
