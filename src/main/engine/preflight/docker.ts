/** Reads the facts of a host's Docker Engine: the engine itself, the image, and the containers and volume relevant to the plan. */

import type Docker from 'dockerode';
import { cleanField } from '../../../shared/clean.js';
import {
  hasOfficialEntrypoint,
  imageFamily,
  versionOfImage,
  versionOfProgram,
} from '../../../shared/consul/index.js';
import { logStateOf } from '../../../shared/desired/agent-config/log.js';
import { isSecretCheck } from '../../../shared/desired/entrypoint.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../../shared/desired/labels.js';
import type { DesiredNode } from '../../../shared/desired/types.js';
import { type ErrorEnvelope, RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type { ContainerFacts, DockerFacts, ImageFacts, ReachableFacts } from '../../../shared/plan/facts.js';
import { english, msg } from '../../../shared/text/index.js';
import { dockerStatus, orNull } from '../../host/docker/errors.js';
import { usesNftables } from '../../host/docker/firewall-backend.js';
import { nameOf } from '../../host/docker/name.js';
import { manifestDigests } from '../../host/index.js';
import type { HostConnection } from '../../host/types.js';
import { inTime } from '../../lib/wait.js';
import { looksLikeConsul } from '../../probes/agent/containers.js';
import { eachContainer } from '../../probes/container/each-container.js';
import type { EngineDefaults } from '../../probes/container/host-options.js';
import { adoptionFacts, imageOfContainer } from '../../probes/container/run-options.js';
import { type Registry, wantsLogin } from '../secrets/registry-login.js';

/** A registry that does not answer must not delay preflight. */
const REGISTRY_TIMEOUT_MS = 5_000;

export interface DockerAnswer {
  readonly docker?: Omit<DockerFacts, 'enabledAtBoot'>;
  readonly dockerProblem?: ErrorEnvelope;
  readonly rootDirectory?: string;
  readonly image?: ImageFacts;
  readonly containers: readonly ContainerFacts[];
  readonly volume?: NonNullable<ReachableFacts['volume']>;
}

/** Caches the engine's answers during one preflight, since several facts need the same ones. */
export class Engine {
  #list: Promise<Docker.ContainerInfo[]> | undefined;
  #networks: Promise<Docker.NetworkInspectInfo[]> | undefined;
  readonly #inspected = new Map<string, Promise<Docker.ContainerInspectInfo | null>>();

  constructor(readonly docker: Docker) {}

  /** Returns all containers, including stopped ones. */
  containers(): Promise<Docker.ContainerInfo[]> {
    this.#list ??= this.docker.listContainers({ all: true });
    return this.#list;
  }

  networks(): Promise<Docker.NetworkInspectInfo[]> {
    this.#networks ??= this.docker.listNetworks().then((listed) => {
      if (Array.isArray(listed)) return listed;
      throw new RaftyardError('docker-failed', msg`Docker did not answer with a list of its networks`);
    });
    return this.#networks;
  }

  /** Returns the result of `docker inspect`; null if the container was removed meanwhile. */
  container(id: string): Promise<Docker.ContainerInspectInfo | null> {
    const known = this.#inspected.get(id) ?? orNull(this.docker.getContainer(id).inspect());
    this.#inspected.set(id, known);
    return known;
  }
}

/** Returns the facts of a container from the result of `docker inspect`. */
export function containerFacts(info: Docker.ContainerInspectInfo): ContainerFacts {
  return {
    id: info.Id,
    name: nameOf(info),
    image: info.Config.Image,
    imageId: info.Image,
    running: info.State.Running,
    restarting: info.State.Restarting,
    ...(typeof info.State.StartedAt === 'string' ? { startedAt: info.State.StartedAt } : {}),
    labels: info.Config.Labels ?? {},
    hostname: info.Config.Hostname,
    ...(isSecretCheck(info.Path) ? { secretCheck: info.Path } : {}),
    command: info.Config.Cmd ?? [],
    env: info.Config.Env ?? [],
    networkMode: info.HostConfig.NetworkMode ?? '',
    restart: info.HostConfig.RestartPolicy?.Name ?? '',
    ...logStateOf(info.HostConfig.LogConfig),
    mounts: (info.Mounts ?? [])
      .map((mount) => ({
        type: mount.Type,
        // A volume is identified by its name; Source is its directory on the host.
        source: mount.Name ?? mount.Source,
        target: mount.Destination,
        readOnly: !mount.RW,
      }))
      .sort((a, b) => a.target.localeCompare(b.target)),
  };
}

async function containers(
  engine: Engine,
  nodes: readonly DesiredNode[],
  wanted: Promise<ImageFacts> | undefined,
  defaults: Promise<EngineDefaults>,
) {
  const listed = await engine.containers();
  const names = new Set(nodes.map((node) => `/${node.container.name}`));
  const concerning = listed.filter(
    (entry) =>
      entry.Names.some((name) => names.has(name)) ||
      entry.Labels?.[CLUSTER_LABEL] !== undefined ||
      looksLikeConsul(entry.Image, entry.Command),
  );
  const found = await eachContainer(concerning, (entry) => engine.container(entry.Id));
  const pinned = nodes.some((node) => node.image.digest !== undefined);
  const digests = async (id: string): Promise<readonly string[]> => {
    const image = await wanted;
    if (image?.id === id && image.digests !== undefined) return image.digests;
    const info = await orNull(engine.docker.getImage(id).inspect());
    return info === null ? [] : manifestDigests(info);
  };
  const publishing = listed.flatMap((entry) => {
    const ports = (entry.Ports ?? []).flatMap((port) =>
      port.PublicPort === undefined || port.PublicPort === 0
        ? []
        : [`${port.IP ?? '0.0.0.0'}:${port.PublicPort}->${port.PrivatePort}/${port.Type}`],
    );
    const name = entry.Names[0]?.replace(/^\//, '') ?? entry.Id.slice(0, 12);
    return entry.State === 'running' && ports.length > 0
      ? [{ container: name, ports: [...new Set(ports)].sort() }]
      : [];
  });
  const factsOf = async (info: Docker.ContainerInspectInfo): Promise<ContainerFacts> => {
    const cluster = info.Config.Labels?.[CLUSTER_LABEL];
    const adoptable = names.has(info.Name) && nodes.every(({ clusterId }) => clusterId !== cluster);
    return {
      ...containerFacts(info),
      ...(pinned ? { imageDigests: await digests(info.Image) } : {}),
      ...(adoptable ? adoptionFacts(info, await imageOfContainer(engine.docker, info), await defaults) : {}),
    };
  };
  return {
    containers: await eachContainer(
      found.filter((info) => info !== null),
      factsOf,
    ),
    publishing: publishing.sort((a, b) => a.container.localeCompare(b.container)),
  };
}

/**
 * Checks whether the engine could pull a missing image. The engine queries the registry without credentials, since a login is sent to hosts
 * only after a plan is approved. Returns no facts if that login is required or the registry does not respond.
 */
export async function pullable(
  docker: Docker,
  reference: string,
  registry: Registry,
): Promise<Partial<ImageFacts>> {
  try {
    const answer: unknown = await inTime(REGISTRY_TIMEOUT_MS, docker.getImage(reference).distribution());
    if (answer === undefined) return {};
    return { pullable: true, ...(/manifest\.v1\+/.test(JSON.stringify(answer)) ? { schema1: true } : {}) };
  } catch (error) {
    // No response from the engine is inconclusive: the registry may only be slow.
    if (dockerStatus(error) === undefined) return {};
    const rawMessage = error instanceof Error ? error.message : String(error);
    const message = cleanField(rawMessage, 300);
    if (registry.user !== undefined && wantsLogin(message)) return {};
    if (/schema 1|manifest\.v1\+|unsupported manifest/i.test(message)) {
      return { pullable: false, schema1: true, pullProblem: message };
    }
    return { pullable: false, pullProblem: message };
  }
}

/** A program that does not exit must neither delay preflight nor keep running. */
const PROGRAM_TIMEOUT_MS = 10_000;
/** Maximum length of the output to parse; `consul version` prints less. */
const PROGRAM_OUTPUT = 4_000;

/**
 * Returns the version that `consul version` prints in an image. Runs it in a temporary container without access to the network or host
 * files. Returns undefined if it prints none, or if the engine cannot run it.
 */
async function programVersion(docker: Docker, image: string): Promise<string | undefined> {
  let container: Docker.Container | undefined;
  try {
    container = await docker.createContainer({
      Image: image,
      Entrypoint: ['consul'],
      Cmd: ['version'],
      // A plain stream, without Docker's frame headers.
      Tty: true,
      NetworkDisabled: true,
      HostConfig: { NetworkMode: 'none', ReadonlyRootfs: true },
    });
    await container.start();
    if ((await inTime(PROGRAM_TIMEOUT_MS, container.wait())) === undefined) return undefined;
    const output = await container.logs({ stdout: true, stderr: false });
    return versionOfProgram(output.toString('utf8').slice(0, PROGRAM_OUTPUT));
  } catch {
    // Whatever the reason, the version is reported as unknown.
    return undefined;
  } finally {
    await container?.remove({ force: true, v: true }).catch(() => undefined);
  }
}

function isNumbered(reference: string): boolean {
  const { family, version } = imageFamily(reference);
  return family !== 'plain' && version !== undefined;
}

async function image(docker: Docker, node: DesiredNode, registry: Registry): Promise<ImageFacts> {
  const reference = node.container.image;
  const info = await orNull(docker.getImage(reference).inspect());
  if (info === null)
    return { reference, present: false, ...(await pullable(docker, node.image.from, registry)) };
  const version =
    versionOfImage({ env: info.Config?.Env ?? [], labels: info.Config?.Labels ?? {} }) ??
    // Only the tags of official images are Consul versions.
    (isNumbered(reference) ? undefined : await programVersion(docker, info.Id));
  return {
    reference,
    present: true,
    id: info.Id,
    ...(node.image.digest === undefined ? {} : { digests: manifestDigests(info) }),
    ...(version === undefined ? {} : { consulVersion: cleanField(version, 40) }),
    ...(hasOfficialEntrypoint([info.Config?.Entrypoint ?? []].flat()) ? { official: true as const } : {}),
  };
}

async function labeledVolume(docker: Docker, label: string[]) {
  const volumes = (await docker.listVolumes({ filters: { label } })).Volumes ?? [];
  // Docker does not sort volumes, and each plan must choose the same one.
  const [found] = volumes.toSorted((a, b) => a.Name.localeCompare(b.Name, 'en'));
  return found === undefined ? undefined : { name: found.Name, labels: found.Labels ?? {} };
}

async function volume(docker: Docker, node: DesiredNode | undefined, cluster: string) {
  // The name of a former node's volume is not known from the document.
  if (node === undefined) return await labeledVolume(docker, [`${CLUSTER_LABEL}=${cluster}`]);
  if (node.volume === undefined) {
    // The node may have had a named volume before `data` changed.
    const label = [`${CLUSTER_LABEL}=${cluster}`, `${NODE_LABEL}=${node.node}`];
    return await labeledVolume(docker, label);
  }
  const info = await orNull(docker.getVolume(node.volume.name).inspect());
  return info === null ? undefined : { name: info.Name, labels: info.Labels ?? {} };
}

interface Extended {
  readonly Components?: readonly { readonly Name: string }[];
}

function kindOf(
  version: Extended,
  security: readonly string[],
  root: string,
  path: string,
): DockerFacts['kind'] {
  if ((version.Components ?? []).some((part) => /podman/i.test(part.Name))) return 'podman';
  if (security.some((option) => option.includes('name=rootless'))) return 'rootless';
  if (root.startsWith('/var/snap/') || /^\/(usr\/bin\/snap$|snap\/)/.test(path)) return 'snap';
  return 'engine';
}

async function ask(
  engine: Engine,
  nodes: readonly DesiredNode[],
  client: Promise<{ readonly path: string }>,
  registry: Registry,
  cluster: string,
  onContainers?: (found: readonly ContainerFacts[]) => void,
): Promise<DockerAnswer> {
  const { docker } = engine;
  const wanted = nodes[0] === undefined ? undefined : image(docker, nodes[0], registry);
  const asked = docker.info();
  const [version, info, images, lists, data] = await Promise.all([
    docker.version(),
    asked,
    wanted,
    containers(engine, nodes, wanted, asked),
    volume(docker, nodes[0], cluster),
  ]);
  onContainers?.(lists.containers);
  const { path } = await client;
  const security: string[] = info.SecurityOptions ?? [];
  const root: string = info.DockerRootDir ?? '';
  return {
    docker: {
      kind: kindOf(version, security, root, path),
      version: cleanField(version.Version, 40),
      apiVersion: cleanField(version.ApiVersion, 20),
      storageDriver: cleanField(info.Driver ?? '', 40),
      usernsRemap: security.some((option) => option.includes('name=userns')),
      ...(path === '' ? { noProgram: true as const } : {}),
      ...(usesNftables(info) && { nftables: true as const }),
      liveRestore: info.LiveRestoreEnabled === true,
      publishing: lists.publishing,
    },
    rootDirectory: root,
    ...(images === undefined ? {} : { image: images }),
    containers: lists.containers,
    ...(data === undefined ? {} : { volume: data }),
  };
}

/** Converts an unexpected error to docker-failed: Docker refused the request, or its answer does not match the Engine API. */
function unusable(error: unknown, problem: ErrorEnvelope): ErrorEnvelope {
  const problemText = cleanField(english(problem.message), 300);
  const message =
    error instanceof TypeError ? msg`unexpected response from the Docker API: ${problemText}` : problemText;
  return { ...problem, code: 'docker-failed', message };
}

/**
 * Returns the Docker facts of a host. Never throws: a Docker that cannot be used is reported as `dockerProblem`.
 *
 * @param nodes nodes planned for the host
 * @param client the host's `docker` command: its real path, and the first line of `docker --version`
 * @param cluster ID of the cluster, to find the data of a former node
 * @param onContainers called as soon as the engine has answered, without waiting for `client`
 */
export async function dockerFacts(
  { host }: Pick<HostConnection, 'host'>,
  engine: Promise<Engine>,
  nodes: readonly DesiredNode[],
  client: Promise<{ readonly path: string; readonly version: string }>,
  registry: Registry,
  cluster: string,
  onContainers?: (found: readonly ContainerFacts[]) => void,
): Promise<DockerAnswer> {
  try {
    return await ask(await engine, nodes, client, registry, cluster, onContainers);
  } catch (error) {
    const { version } = await client;
    if (/podman/i.test(version)) {
      return {
        containers: [],
        dockerProblem: {
          code: 'docker-not-installed',
          message: msg`\`docker\` is provided by Podman (${cleanField(version, 60)}), and no Docker Engine responds`,
          host: host.name,
          hint: msg`Replace podman-docker with Docker Engine (package docker.io or docker-ce).`,
          retryable: false,
        },
      };
    }
    const problem = toEnvelope(error, host.name);
    return {
      containers: [],
      dockerProblem: problem.code === 'internal' ? unusable(error, problem) : problem,
    };
  }
}
