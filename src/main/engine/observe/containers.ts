/** Reads the state of the agents' containers. */
import type Docker from 'dockerode';
import type { LogCause } from '../../../shared/consul/index.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../../shared/desired/labels.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { ObservedContainer } from '../../../shared/live/evidence.js';
import type { ContainerState } from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Node, Topology } from '../../../shared/topology/types.js';
import { orNull } from '../../host/docker/errors.js';
import { isNoAnswer } from '../../host/no-answer.js';
import type { HostConnection } from '../../host/types.js';
import { inTime } from '../../lib/wait.js';
import { eachContainer } from '../../probes/container/each-container.js';
import { whyExited } from '../agents/last-log-lines.js';
import { expectedAmong } from './expected-containers.js';
import { isInDocker, type Observer } from './observer.js';
import { stoppedOnSitePorts } from './stopped-on-ports.js';

const TIMEOUT_MS = 10_000;

/** If Docker restarts a container on a full disk, it cannot store the new state, and keeps listing it as restarting. */
async function stateOf(docker: Docker, { Id }: Docker.ContainerInfo): Promise<string | undefined> {
  const info = await orNull(
    docker.getContainer(Id).inspect({ abortSignal: AbortSignal.timeout(TIMEOUT_MS) }),
  );
  return info?.State.Status;
}

/** Returns all containers of a host. @throws Docker's errors, and those of the connection */
export async function containersOn(connection: HostConnection): Promise<readonly Docker.ContainerInfo[]> {
  const docker = await connection.docker();
  // Docker's channel does not detect a partitioned host.
  const listed = await docker.listContainers({ all: true, abortSignal: AbortSignal.timeout(TIMEOUT_MS) });
  const isAgent = ({ Labels, Names }: Docker.ContainerInfo): boolean =>
    Labels?.[CLUSTER_LABEL] !== undefined || Names.includes(`/${connection.host.unmanaged?.container}`);
  const doubtful = listed.filter((entry) => entry.State === 'restarting' && isAgent(entry));
  const states = new Map(
    await eachContainer(doubtful, async (entry) => [entry, await stateOf(docker, entry)] as const),
  );
  return listed.map((entry) => ({ ...entry, State: states.get(entry) ?? entry.State }));
}

/** Returns the running containers of a cluster's servers. */
export const runningServers = (
  clusterId: string,
  listed: readonly Docker.ContainerInfo[],
): Docker.ContainerInfo[] =>
  listed.filter(
    ({ Labels, State, Command }) =>
      State === 'running' && Labels?.[CLUSTER_LABEL] === clusterId && / -server(=true)?( |$)/.test(Command),
  );

/** Converts Docker's state; `created`, `removing` and `dead` become `exited`. */
export function containerState(docker: string): ContainerState {
  return docker === 'running' || docker === 'restarting' || docker === 'paused' ? docker : 'exited';
}

/** Returns the node's container: by its name in the document, else by our labels. */
export function containerOf(
  listed: readonly Docker.ContainerInfo[],
  cluster: string,
  node: Pick<Node, 'name' | 'container'>,
): Docker.ContainerInfo | undefined {
  const named = listed.find((entry) => entry.Names.includes(`/${node.container}`));
  return (
    named ??
    listed.find(
      (entry) => entry.Labels?.[CLUSTER_LABEL] === cluster && entry.Labels[NODE_LABEL] === node.name,
    )
  );
}

/** Returns the names of the volumes that can have the data of a deleted container. */
export async function dataVolumes(
  docker: Docker,
  { id, data }: Pick<Topology, 'id' | 'data'>,
): Promise<string[]> {
  const anonymous = data === 'anonymous';
  // Not by the node's name, which may have changed since the volume was created. An anonymous volume has no labels, so any unused one may be it.
  const filters = anonymous ? { dangling: ['true'] } : { label: [`${CLUSTER_LABEL}=${id}`, NODE_LABEL] };
  const { Volumes } = await docker.listVolumes({ filters, abortSignal: AbortSignal.timeout(TIMEOUT_MS) });
  return (Volumes ?? []).map(({ Name }) => Name).filter((name) => !anonymous || /^[\da-f]{64}$/.test(name));
}

const SSH_PROBE_MS = 5000;

/** An SSH connection outlives its host until the keepalive ends it, and a command may also wait for a new connection. */
async function isSilent(connection: HostConnection): Promise<boolean> {
  const failsToAnswer = connection.exec(['true'], { timeoutMs: SSH_PROBE_MS }).then(() => false, isNoAnswer);
  return (await inTime(SSH_PROBE_MS, failsToAnswer)) ?? true;
}

/** Throws the error of a request to Docker, or `host-unreachable` if the host does not answer anything else either. */
async function blameHostOrDocker(connection: HostConnection, error: unknown): Promise<never> {
  const isHostLost = isNoAnswer(error) && (await isSilent(connection));
  if (!isHostLost) throw error;
  throw new RaftyardError('host-unreachable', msg`SSH did not respond within ${SSH_PROBE_MS / 1000} s`, {
    hint: msg`The host may be overloaded or down.`,
    host: connection.host.name,
    retryable: true,
    cause: error,
  });
}

/** Returns a reader for the container of a node. It reads the log once after each exit. */
export function containerReader(
  { id, data }: Topology,
  node: Pick<Node, 'name' | 'container' | 'role'>,
  list = containersOn,
) {
  let explained: { readonly key: string; readonly cause: LogCause | undefined } | undefined;
  return async (connection: HostConnection): Promise<ObservedContainer> => {
    const listed = await list(connection).catch((error: unknown) => blameHostOrDocker(connection, error));
    const found = containerOf(listed, id, { ...node, ...connection.host.unmanaged });
    // Another tool may have recreated it under another name.
    if (found === undefined && connection.host.unmanaged !== undefined) return {};
    const docker = await connection.docker();
    if (found === undefined)
      return {
        state: 'missing',
        noVolume: node.role === 'server' && (await dataVolumes(docker, { id, data })).length === 0,
      };
    const [state, key] = [containerState(found.State), `${found.Id} ${found.State}`];
    if (explained?.key !== key) {
      const hasExited = state === 'exited' || state === 'restarting';
      explained = {
        key,
        cause: hasExited ? (await whyExited(docker.getContainer(found.Id), node.name)).cause : undefined,
      };
    }
    const hasPeerList =
      state === 'exited' &&
      node.role === 'server' &&
      connection.host.unmanaged === undefined &&
      // The container is reported as stopped in any case, and every start checks again.
      (await import('../../probes/data-directory/raft-data.js')
        .then(({ peerListIn }) => peerListIn(docker, { id: found.Id, image: found.Image }))
        .catch(() => undefined));
    return { state, cause: explained.cause, ...(hasPeerList && { hasPeerList }) };
  };
}

/** Returns, for each node in Docker, a function that records the state of its container, and of the expected ones beside it. */
export const containerReaders = (observer: Observer, list = containersOn) =>
  new Map(
    observer.access.routes.flatMap(({ node, via }) => {
      if (node === null || !isInDocker(via)) return [];
      const { topology } = observer.access;
      let listed: readonly Docker.ContainerInfo[] = [];
      const readAgent = containerReader(topology, node, async (connection) => {
        listed = await list(connection);
        return listed;
      });
      const read = async (connection: HostConnection): Promise<ObservedContainer> => {
        const agent = await readAgent(connection);
        const expected = topology.expect === undefined ? [] : expectedAmong(topology, listed);
        const stopped = await stoppedOnSitePorts(topology.expect, connection, listed);
        return { ...agent, ...(expected.length > 0 && { expected }), ...(stopped.length > 0 && { stopped }) };
      };
      const record = async (signal: AbortSignal) => {
        const container = await observer.on(via.name, signal, read);
        observer.setHost(via.name, { container });
        return container;
      };
      return [[node.name, record] as const];
    }),
  );
