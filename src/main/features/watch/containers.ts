import type Docker from 'dockerode';
import type { LogCause } from '../../../shared/consul/index.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../../shared/desired/labels.js';
import { toEnvelope } from '../../../shared/errors.js';
import type { ContainerState } from '../../../shared/live/index.js';
import type { Text } from '../../../shared/text/index.js';
import type { Node } from '../../../shared/topology/types.js';
import { whyExited } from '../../cluster/sessions/last-log-lines.js';
import type { HostLink } from './link.js';
import { Poller } from './poller.js';

const POLL_MS = 2000;
const TIMEOUT_MS = 5000;
const LONGEST_BACKOFF_MS = 5000;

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

export interface ContainerHooks {
  /** @param causes why agents exited, as diagnosed from their logs */
  states(
    host: string,
    states: Readonly<Record<string, ContainerState | null>>,
    causes?: Readonly<Record<string, LogCause | undefined>>,
  ): void;
  /** @param hint how to start Docker, if the host has confirmed that it is down */
  problem(host: string, problem: Text | null, hint?: Text): void;
  /** Receives, for each server without a container, whether its named data volume is missing too. */
  readonly noVolume?: ((nodes: Readonly<Record<string, boolean>>) => void) | undefined;
}

async function lacksVolume(link: HostLink, cluster: string, signal: AbortSignal): Promise<boolean> {
  // Not by the node's name, which may have changed since the volume was created.
  const filters = { label: [`${CLUSTER_LABEL}=${cluster}`, NODE_LABEL] };
  return await link
    .docker(TIMEOUT_MS, signal, (docker, abortSignal) => docker.listVolumes({ filters, abortSignal }))
    .then(
      ({ Volumes }) => (Volumes ?? []).length === 0,
      () => false,
    );
}

/** Polls the state of the containers of a host's nodes. */
export function containerPoller(
  link: HostLink,
  cluster: string,
  nodes: readonly Node[],
  hooks: ContainerHooks,
): Poller {
  const host = link.host.name;
  /** Causes by container and state: each log is read once after an exit. */
  let explained = new Map<string, LogCause | undefined>();
  const explain = async (
    docker: Docker,
    listed: readonly Docker.ContainerInfo[],
  ): Promise<Readonly<Record<string, LogCause | undefined>>> => {
    const known = explained;
    explained = new Map();
    const causes = nodes.map(async (node): Promise<[string, LogCause | undefined]> => {
      const found = containerOf(listed, cluster, node);
      if (found === undefined || !['exited', 'restarting'].includes(containerState(found.State)))
        return [node.name, undefined];
      const key = `${found.Id} ${found.State}`;
      const cause = known.has(key)
        ? known.get(key)
        : (await whyExited(docker.getContainer(found.Id), node.name)).cause;
      explained.set(key, cause);
      return [node.name, cause];
    });
    return Object.fromEntries(await Promise.all(causes));
  };
  return new Poller(
    async (signal) => {
      const { listed, causes } = await link.docker(TIMEOUT_MS, signal, async (docker, abortSignal) => {
        const listed = await docker.listContainers({ all: true, abortSignal });
        return { listed, causes: await explain(docker, listed) };
      });
      const states = nodes.map((node): [string, ContainerState] => {
        const found = containerOf(listed, cluster, node);
        return [node.name, found === undefined ? 'missing' : containerState(found.State)];
      });
      for (const node of nodes)
        if (node.role === 'server' && containerOf(listed, cluster, node) === undefined)
          hooks.noVolume?.({ [node.name]: await lacksVolume(link, cluster, signal) });
      hooks.problem(host, null);
      hooks.states(host, Object.fromEntries(states), causes);
      return POLL_MS;
    },
    {
      longestBackoffMs: LONGEST_BACKOFF_MS,
      onFailure: (error) => {
        const { code, message, hint } = toEnvelope(error);
        hooks.problem(host, message, code === 'docker-not-running' ? hint : undefined);
        const unknown = <T>(value: T) => Object.fromEntries(nodes.map((node) => [node.name, value]));
        // Drop the exit causes: the container may have restarted meanwhile.
        hooks.states(host, unknown(null), unknown(undefined));
      },
    },
  );
}
