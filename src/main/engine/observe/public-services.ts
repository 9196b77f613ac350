/** Reads which of a node's services and containers are open on a public address of its host. */

import type Docker from 'dockerode';
import { hooks } from '../../../shared/capabilities/contract/index.js';
import { cleanField } from '../../../shared/clean.js';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import type { HostSurvey, PublicService } from '../../../shared/live/survey.js';
import { type Entrance, type HostExposure, NO_MEMBERS, reachOf } from '../../../shared/probes/reach.js';
import { complete, type Listed, partial, unavailable } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { WEB_PORTS } from '../../../shared/topology/public-ports.js';
import { defined } from '../../../shared/values/defined.js';
import { CONSUL_ENTRY, coversPort, portEntries } from '../../../shared/values/index.js';
import { isMuted } from '../../../shared/values/muted.js';
import { orNull } from '../../host/docker/errors.js';
import { nameOf } from '../../host/docker/name.js';
import type { HostConnection } from '../../host/types.js';
import { eachContainer } from '../../probes/container/each-container.js';
import { type Exposure, readExposure } from '../../probes/reach.js';
import { scriptRunner } from '../../probes/unprompted.js';
import type { NodeLocation } from '../agents/servers.js';
import { MAIN_PARTS } from '../capabilities.js';
import { fromLed } from './datacenter.js';
import type { Round } from './round.js';

const DOCKER_MS = 10_000;

/** Inspects the containers that have ports on the host. Only an inspection shows whether Docker chose a port. */
async function inspectWithPorts(
  connection: HostConnection,
  listed: readonly Docker.ContainerInfo[],
  agent: string,
) {
  const docker = await connection.docker();
  const inspect = async (some: readonly Docker.ContainerInfo[]) => {
    const found = await eachContainer(some, ({ Id }) =>
      orNull(docker.getContainer(Id).inspect({ abortSignal: AbortSignal.timeout(DOCKER_MS) })),
    );
    return found.filter((info) => info !== null);
  };
  const isOwn = ({ Names, Labels }: Docker.ContainerInfo): boolean =>
    Names.includes(`/${agent}`) || OWN_LABELS.some((label) => label in (Labels ?? {}));
  const publishes = ({ Ports }: Docker.ContainerInfo): boolean =>
    (Ports ?? []).some(({ PublicPort }) => PublicPort > 0);
  const usesOtherNetwork = ({ HostConfig, State }: Docker.ContainerInfo): boolean =>
    /^(host$|container:)/.test(HostConfig?.NetworkMode ?? '') && State === 'running';
  const [containers, own] = await Promise.all([
    inspect(listed.filter((one) => !isOwn(one) && (publishes(one) || usesOtherNetwork(one)))),
    inspect(listed.filter((one) => isOwn(one) && publishes(one))),
  ]);
  return { containers, own };
}

/** Returns the ports that a label should have closed by now, and that the internet reaches. */
function unclosedAmong(
  entrances: readonly Entrance[],
  host: HostExposure,
  open: readonly string[],
): string[] {
  const isOpenOnHost = (entrance: Entrance): boolean =>
    reachOf([{ ...entrance, direct: [] }], host, NO_MEMBERS)?.reach === 'internet';
  const due = entrances.filter(({ labeled, port }) => labeled === 'running' && !coversPort(open, port));
  return portEntries(due.filter(isOpenOnHost).map(({ port }) => port));
}

/** Returns the ports that a label closes although they have no service, so that their owner may not expect it. */
function closedWithoutService(entrances: readonly Entrance[], host: HostExposure): string[] {
  const isClosedByLabel = (entrance: Entrance): boolean =>
    reachOf([entrance], host, NO_MEMBERS)?.closedToInternet === true;
  return portEntries(
    entrances.filter((one) => one.lacksService && isClosedByLabel(one)).map(({ port }) => port),
  );
}

/**
 * Returns the services that are open on a public address, and then each container with the open ports that belong to no service.
 * @param services their names, in the order of the exposure
 */
export function openIn(
  exposure: Exposure,
  services: readonly string[],
  containers: readonly Pick<Docker.ContainerInspectInfo, 'Id' | 'Name'>[],
  isMutedName: (name: string) => boolean,
  publicPorts: readonly string[] = [],
): Listed<PublicService[]> {
  const ofServices = new Set(exposure.services.flat().map(({ port }) => port));
  const all = [
    ...services.map((service, index) => ({ service, sockets: [exposure.services[index] ?? []] })),
    ...containers.map((one) => ({
      service: cleanField(nameOf(one), 256),
      sockets: exposure.ports
        .get(one.Id)
        ?.flatMap(({ port, entrances }) => (ofServices.has(port) ? [] : [entrances])),
    })),
  ].map((one) => ({ ...one, found: one.sockets?.map((some) => reachOf(some, exposure.host, NO_MEMBERS)) }));
  const open = all.flatMap(({ service, sockets = [], found = [] }, index): PublicService[] => {
    const labeled = sockets.flat().flatMap((one) => (one.labeled === 'running' ? one.port : []));
    // The document opens a public port on purpose, and a labeled one is a problem once the guard has had time to close it.
    const isWorthNoting = (port: number): boolean =>
      !coversPort(publicPorts, port) && (!labeled.includes(port) || coversPort(WEB_PORTS, port));
    const entrances = found.flatMap((one) => (one?.reach === 'internet' ? one : []));
    const ports = portEntries(entrances.flatMap(({ openPorts }) => openPorts).filter(isWorthNoting));
    const chosen = portEntries(
      entrances.flatMap(({ chosenPorts = [] }) => chosenPorts).filter(isWorthNoting),
    );
    const networks = [...new Set(entrances.flatMap(({ directNetworks = [] }) => directNetworks))];
    const unclosed = unclosedAmong(sockets.flat(), exposure.host, [...WEB_PORTS, ...publicPorts]);
    const closed = index < services.length ? [] : closedWithoutService(sockets.flat(), exposure.host);
    if ([ports, chosen, networks, unclosed, closed].every((some) => some.length === 0)) return [];
    return [
      {
        service,
        ports: service === 'consul' && index < services.length ? [CONSUL_ENTRY] : ports,
        ...defined({
          chosen: chosen.length > 0 ? chosen : undefined,
          networks: networks.length > 0 ? networks : undefined,
          unclosed: unclosed.length > 0 ? unclosed : undefined,
          closed: closed.length > 0 ? closed : undefined,
        }),
        muted: isMutedName(service),
      },
    ];
  });
  return all.some(({ found }) => found?.some((one) => one?.reach === 'unknown') ?? true)
    ? partial(open, {
        cause: 'no-access',
        reason: msg`reading the firewall and the sockets needs root without a password`,
      })
    : complete(open);
}

export async function readPublicServices(
  { observer, signal, ready, containers: containersOn }: Round,
  { host, name: node, datacenter, container: agent }: NodeLocation,
): Promise<NonNullable<HostSurvey['publicServices']>> {
  const { topology, readsAsRoot } = observer.access;
  await ready;
  const [listed, inspected] = await Promise.all([
    fromLed(observer, datacenter, (source) =>
      observer.read(source, signal, (api) => api.catalogInstances(node)),
    ),
    observer.on(host, signal, async (connection) =>
      inspectWithPorts(connection, await containersOn(connection), agent),
    ),
  ]);
  if (listed.state !== 'complete') return unavailable(listed.gap);
  if (inspected.state !== 'complete') return unavailable(inspected.gap);
  const services = listed.value.filter(({ port }) => port > 0);
  const { containers } = inspected.value;
  if (services.length + containers.length === 0) return complete([]);
  const [labeled] = hooks(MAIN_PARTS, 'health').flatMap(({ labeledPorts }) => labeledPorts?.(topology) ?? []);
  const read = await observer.on(host, signal, (connection) =>
    readExposure(connection, scriptRunner(connection, readsAsRoot), {
      ...inspected.value,
      topology,
      labeled,
      services,
    }),
  );
  if (read.state !== 'complete') return unavailable(read.gap);
  return openIn(
    read.value,
    services.map(({ name }) => name),
    containers,
    (service) => isMuted(topology.mute, { code: 'service-public', datacenter, node, host, service }),
    topology.publicPorts,
  );
}
