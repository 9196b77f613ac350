/** Lists the containers of every node's host with their services. */

import type { ContainerInspectInfo } from 'dockerode';
import PQueue from 'p-queue';
import { mappingOptions } from '../../../shared/capabilities/registrar/desired/container.js';
import { asRunning } from '../../../shared/capabilities/registrar/labels/as-running.js';
import { isOnLocalBridge } from '../../../shared/capabilities/registrar/labels/bridges.js';
import { mapContainers } from '../../../shared/capabilities/registrar/labels/mapping.js';
import { namesOf } from '../../../shared/capabilities/registrar/labels/names.js';
import { registeredContainers } from '../../../shared/capabilities/registrar/labels/ownership.js';
import { remarksOn, usesTraefik } from '../../../shared/capabilities/registrar/labels/remarks.js';
import {
  SWARM_TIMEOUT_MS,
  type SwarmService,
  withSwarmMode,
} from '../../../shared/capabilities/registrar/labels/swarm.js';
import type {
  ContainerMapping,
  HostOptions,
  InspectedContainer,
} from '../../../shared/capabilities/registrar/labels/types.js';
import { ignoredVariables } from '../../../shared/capabilities/registrar/labels/variables.js';
import type {
  HostContainers,
  ListedContainer,
} from '../../../shared/capabilities/registrar/live/containers.js';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { visibleIn } from '../../../shared/reading.js';
import { asNode, msg, type Text } from '../../../shared/text/index.js';
import { type allNodes, locateNode } from '../../../shared/topology/index.js';
import type { Node, Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { attempt } from '../../consul/reading.js';
import { toCheck } from '../../engine/agents/answers.js';
import { agentApi, type NodeLocation } from '../../engine/agents/servers.js';
import { containersOn } from '../../engine/observe/containers.js';
import { orNull } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { inTime, stopIfAborted } from '../../lib/wait.js';
import { eachContainer } from '../../probes/container/each-container.js';
import { readHostDns, unreadResolving } from '../dns/host-dns.js';
import { resolvingOf } from '../dns/resolving.js';
import { composeNames, failureOf, isWorker, staysDown } from './crashes.js';
import { lastStatus, registrarHealth } from './health.js';
import { withDigests } from './image-digests.js';
import { readInterfaces } from './interfaces.js';
import { type AgentView, listed, type Mapped, staleInstances } from './listing.js';
import { type ExposedHost, exposureOf, HOSTS_AT_ONCE, withReach } from './reach.js';
import type { RecentMembers } from './recent-members.js';

const QUICK_READ_MS = 20_000;

type Docker = Awaited<ReturnType<HostConnection['docker']>>;

/** A container with the names under which a user may look for its service. */
type Named = Mapped & { readonly names: readonly string[]; readonly run: ContainerInspectInfo | undefined };

/** Returns the containers with the mode of each Swarm task. A Swarm service is read once. */
function withSwarmModes(
  docker: Docker,
  containers: readonly InspectedContainer[],
): Promise<InspectedContainer[]> {
  const services = new Map<string, Promise<SwarmService | undefined>>();
  const read = (id: string): Promise<SwarmService | undefined> => {
    const service =
      services.get(id) ?? inTime<SwarmService>(SWARM_TIMEOUT_MS, docker.getService(id).inspect());
    services.set(id, service);
    return service;
  };
  return eachContainer(containers, (container) => withSwarmMode(container, read));
}

/**
 * Returns all containers of a node's host, mapped as its registrar maps them.
 * @param instances those of the agent
 * @param only the containers to inspect; default: all
 * @throws Docker's errors, and those of the connection
 */
export async function inspectContainers(
  topology: Topology,
  node: string,
  connection: HostConnection,
  instances: AgentView['instances'] = [],
  only?: readonly { readonly Id: string }[],
) {
  const docker = await connection.docker();
  const found = await eachContainer(only ?? (await containersOn(connection)), ({ Id }) =>
    orNull(docker.getContainer(Id).inspect()),
  );
  const all = found.filter((info) => info !== null);
  const interfaces = await readInterfaces(connection);
  const options = {
    ...mappingOptions(topology, { node, advertise: connection.host.advertise }),
    isBridged: (address: string) => isOnLocalBridge(address, interfaces),
    registered: registeredContainers(instances.map(({ meta }) => meta)),
  };
  // The engine's JSON has no undefined values, which dockerode's types allow.
  const inspected = await withSwarmModes(docker, all as readonly InspectedContainer[]);
  const agent = locateNode(topology, node).node.container;
  return { all, inspected, options, agent, mappings: mapContainers(inspected, options) };
}

/** Returns the instances that a labeled container would provide if it ran; undefined if it runs, or has none. */
function definedBy(
  { reasons }: ContainerMapping,
  container: InspectedContainer,
  options: HostOptions,
): ListedContainer['defines'] {
  const isIdle = reasons.some(({ code }) => code === 'not-running' || code === 'paused');
  const services = isIdle
    ? mapContainers([asRunning(container)], options).flatMap((mapping) => mapping.services)
    : [];
  return services.length === 0 ? undefined : services.map(({ ID, Name }) => ({ id: ID, name: Name }));
}

/** Returns the containers of {@link inspectContainers} with what a listing says about them. */
export async function mappedContainers(
  topology: Topology,
  node: string,
  connection: HostConnection,
  instances: AgentView['instances'] = [],
): Promise<readonly Named[]> {
  const { all, inspected, options, mappings, agent } = await inspectContainers(
    topology,
    node,
    connection,
    instances,
  );
  const catalog = usesTraefik(mappings)
    ? await agentApi(connection, agent)
        .catalogServices()
        .then(
          ({ value }) => Object.entries(value),
          () => undefined,
        )
    : undefined;
  const remarks = remarksOn(inspected, mappings, options, catalog);
  return mappings.map((mapping, index) => {
    const [run, container] = [all[index], inspected[index]];
    const isOwn = mapping.name === agent || OWN_LABELS.some((label) => label in (run?.Config.Labels ?? {}));
    return {
      ...mapping,
      image: run?.Config.Image ?? '',
      state: run?.State.Status ?? '',
      run,
      remarks: remarks[index] ?? [],
      names: container === undefined ? [] : namesOf(container),
      ignoredVariables: container === undefined ? [] : ignoredVariables(container, options),
      ...(run && composeNames(run)),
      ...defined({
        imageId: run?.Image,
        exitCode: run?.State.Status === 'exited' ? run.State.ExitCode : undefined,
        defines: container && definedBy(mapping, container, options),
      }),
      ...(run && isWorker(mapping, run, agent) && { worker: true as const }),
      ...(run && staysDown(mapping, run, agent) && { noRestartPolicy: true as const }),
      ...(isOwn ? { own: true } : {}),
    };
  });
}

async function agentView(
  node: Node,
  connection: HostConnection,
): Promise<AgentView & { readonly unread: Text | undefined }> {
  const api = agentApi(connection, node.container);
  const [instances, checks, catalog] = await Promise.all([
    api.agentInstances(),
    api.agentChecks(),
    attempt(api.catalogInstances(node.name)),
  ]);
  const unread =
    catalog.state === 'complete' ? undefined : msg`stale instances were not checked: ${catalog.gap.reason}`;
  return { instances, checks: checks.map(toCheck), catalog: visibleIn(catalog) ?? [], unread };
}

/** Adds to each running application container whether it can resolve services. A failed read makes that unknown. */
async function withResolving(
  topology: Topology,
  node: NodeLocation,
  connection: HostConnection,
  containers: readonly ListedContainer[],
  mapped: readonly Named[],
): Promise<readonly ListedContainer[]> {
  const isJudged = ({ state, own }: ListedContainer): boolean => state === 'running' && own !== true;
  if (!containers.some(isJudged)) return containers;
  const inspected = mapped.flatMap(({ run }) => run ?? []);
  const host = await readHostDns(topology, node, connection).catch(unreadResolving);
  return containers.map((one) => {
    const info = inspected.find(({ Id }) => Id === one.id);
    if (info === undefined || !isJudged(one)) return one;
    return {
      ...one,
      resolves: 'state' in host ? host : resolvingOf(info, { ...host, containers: inspected }),
    };
  });
}

interface ReadOptions {
  /** Selects containers, which are then listed without their reach and digests. */
  readonly isWanted?: (container: Named) => boolean;
  /** Leaves out `resolves`, and gives up on a slow host. */
  readonly isQuick?: boolean;
  /** What the hosts that are not listed reported to an earlier read. */
  readonly recent?: RecentMembers;
}

async function onHost(
  topology: Topology,
  node: Node & NodeLocation,
  connection: HostConnection,
  { isWanted = () => true, isQuick }: ReadOptions,
): Promise<Omit<HostContainers, 'host' | 'node' | 'datacenter'> & Pick<ExposedHost, 'inspected'>> {
  // Query the agent first, so that a container that starts in between appears unregistered instead of its instance appearing stale.
  const answer = await agentView(node, connection).catch((error: unknown) => toEnvelope(error));
  const agent = 'instances' in answer ? answer : undefined;
  const [mapped, health] = await Promise.all([
    mappedContainers(topology, node.name, connection, agent?.instances),
    topology.registerContainers === undefined ? undefined : registrarHealth(topology, node.name, connection),
  ]);
  const problem =
    'message' in answer
      ? msg`the agent of ${asNode(node.name)} does not respond: ${answer.message}`
      : health === undefined || health.state === 'running'
        ? answer.unread
        : health.problem;
  const status = health && (health.status ?? (await lastStatus(topology, connection)));
  const declared = (node.services ?? []).map(({ id }) => id);
  const inspected = mapped.flatMap(({ run }) => run ?? []);
  const facts = { status, agent: node.container, inspected: inspected as readonly InspectedContainer[] };
  const containers = mapped
    .filter(isWanted)
    .map((one) => ({ ...one, failure: health && one.run && failureOf(one, one.run, facts) }))
    .map((one) => listed(one, agent, health === undefined ? 'off' : health.status))
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  return {
    inspected,
    registrar: health?.state ?? 'off',
    ...(problem === undefined ? {} : { problem }),
    containers: isQuick ? containers : await withResolving(topology, node, connection, containers, mapped),
    stale: (agent === undefined ? [] : staleInstances(mapped, agent, declared)).map((one) => ({
      ...one,
      address: one.address || connection.host.advertise,
    })),
  };
}

/**
 * Returns the containers on the hosts of these nodes. A host that cannot be read is listed with its problem.
 * @throws RaftyardError cancelled
 */
export async function readHosts(
  topology: Topology,
  nodes: ReturnType<typeof allNodes>,
  context: HostContext,
  options: ReadOptions = {},
): Promise<HostContainers[]> {
  const { isWanted, isQuick, recent } = options;
  const hosts = await new PQueue({ concurrency: HOSTS_AT_ONCE }).addAll(
    nodes.map(({ datacenter, node, host }) => async (): Promise<ExposedHost> => {
      const place = { host: host.name, node: node.name, datacenter: datacenter.name };
      const located = { ...node, datacenter: datacenter.name, address: host.advertise };
      try {
        const read = withHost(host, context, async (connection) => {
          const { inspected, ...found } = await onHost(topology, located, connection, options);
          if (isWanted !== undefined)
            return { listing: { ...place, ...found }, inspected, exposure: undefined };
          const [exposure, containers] = await Promise.all([
            exposureOf(topology, connection, found.containers, inspected),
            withDigests(connection, found.containers),
          ]);
          return { listing: { ...place, ...found, containers }, inspected, exposure };
        });
        const found = await (isQuick ? inTime(QUICK_READ_MS, read) : read);
        if (found === undefined) throw new RaftyardError('timeout', msg`${host.name} did not answer in time`);
        return found;
      } catch (error) {
        const problem = toEnvelope(error, host.name).message;
        const listing = { ...place, registrar: 'unknown' as const, problem, containers: [], stale: [] };
        return { listing, inspected: [], exposure: undefined };
      }
    }),
  );
  stopIfAborted(context);
  return isWanted === undefined
    ? await withReach(topology, hosts, context, recent)
    : hosts.map(({ listing }) => listing);
}
