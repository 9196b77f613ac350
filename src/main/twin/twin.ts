/** A twin cluster: a disposable copy of a cluster on isolated local practice hosts, for rehearsals, restore drills and the lab. */

import { rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { imageFamily } from '../../shared/consul/index.js';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { readTopology } from '../../shared/topology/index.js';
import type { Topology } from '../../shared/topology/types.js';
import { defined } from '../../shared/values/defined.js';
import type { Caller, ProgressEvent } from '../engine/index.js';
import { stopIfAborted } from '../lib/wait.js';
import type { Change, ClusterOperations } from '../operations/cluster.js';
import type {
  RangeProgress,
  RangeStatus,
  RangeUpOptions,
  rangeDown,
  rangeTopology,
  rangeUp,
} from '../range/index.js';
import { withLock } from '../store/file-lock.js';
import { memoryStore } from '../store/secrets/memory.js';
import type { SecretStore } from '../store/secrets/types.js';
import { forgetTwin, runOnProcessExit, twinLock, twinMark, waitForCleanup } from './leftovers.js';

/** Returns the number of servers in a datacenter. */
export const serversIn = ({ datacenters }: Topology, datacenter: string): number =>
  datacenters.find(({ name }) => name === datacenter)?.nodes.filter(({ role }) => role === 'server').length ??
  0;

/**
 * Returns the twin of one datacenter. It has the cluster's security settings, but no references to anything external: no other datacenter,
 * no agent options, no services with checks, no registry. Gossip is always encrypted, with its own key.
 *
 * Its node names differ from the cluster's, because an agent removes unknown services registered under its name from the catalog.
 * @param practice document of practice hosts, with a server on each
 */
export function twinOf({ secure }: Topology, datacenter: string, practice: Topology): Topology {
  return {
    ...practice,
    secure: { ...secure, gossip: true },
    datacenters: practice.datacenters.map(({ nodes }) => ({
      name: datacenter,
      nodes: nodes.map((node, index) => ({ ...node, name: `twin${index + 1}` })),
    })),
  };
}

/** Services used to create a twin cluster. */
export interface TwinServices {
  /** Program and arguments that clean up if this process is killed. */
  readonly tidyCommand?: readonly string[];
  cluster(caller: Caller): Promise<ClusterOperations>;
  range(): Promise<{
    readonly rangeUp: typeof rangeUp;
    readonly rangeDown: typeof rangeDown;
    readonly rangeTopology: typeof rangeTopology;
  }>;
}

export interface TwinRequest extends Pick<RangeUpOptions, 'consul' | 'consulImages'> {
  /** Name of the practice range, which belongs to the twin alone. */
  readonly name: string;
  /** Constant for each purpose, so that the twin cluster's local journal is replaced instead of growing. */
  readonly id: string;
  /** Absent: three plain servers with Debian's Consul, unless another one is given. */
  readonly cluster?: Topology;
  readonly datacenter: string;
  /** Default: one for each server. */
  readonly hosts?: number;
  /** Images to use if available; default: the cluster's. */
  readonly images?: readonly string[];
  readonly signal: AbortSignal;
  readonly onProgress: (progress: RangeProgress) => void;
}

interface TwinRun {
  /** Default: an apply. */
  readonly change?: Change;
  readonly operations?: ClusterOperations;
  readonly signal?: AbortSignal;
  readonly onEvent?: (event: ProgressEvent) => void;
}

export interface Twin {
  readonly topology: Topology;
  /** Its Consul version; undefined if the image name has none. */
  readonly version: string | undefined;
  readonly operations: ClusterOperations;
  /** Returns operations with connections of their own, which the caller closes. */
  connect(): Promise<ClusterOperations>;
  /** Returns the image on its hosts that substitutes for the given one. */
  imageFor(wanted: string): string;
  /** Its keys and tokens, which are never written to disk here. */
  readonly secrets: SecretStore;
  /** Folder on this computer that is deleted with the twin. */
  readonly folder: string;
  /** Makes the hosts match a document: at first its own. @throws RaftyardError the first failure */
  apply(topology?: Topology, run?: TwinRun): Promise<void>;
}

const serversOf = (cluster: Topology | undefined, datacenter: string): number =>
  cluster === undefined ? 3 : serversIn(cluster, datacenter);

/** Starts the practice hosts, with the cluster's own version of Consul if this computer can get it. */
async function hostsFor(
  { cluster, datacenter, name, consul, consulImages, signal, onProgress, ...request }: TwinRequest,
  up: typeof rangeUp,
): Promise<RangeStatus> {
  const hosts = {
    name,
    hosts: request.hosts ?? serversOf(cluster, datacenter),
    isolated: true,
    signal,
    onProgress,
  };
  const given = defined({ consul, consulImages });
  if (cluster === undefined || Object.keys(given).length > 0)
    return await up({ ...hosts, ...given, pull: cluster !== undefined });
  try {
    return await up({ ...hosts, consulImages: request.images ?? [cluster.image] });
  } catch (error) {
    if (!(error instanceof RaftyardError) || error.code !== 'image-unavailable') throw error;
    return await up(hosts);
  }
}

/** Returns the image itself, else one of its version, else the first one. */
function imageOf({ images }: RangeStatus, wanted: string): string {
  if (images.includes(wanted)) return wanted;
  const { version } = imageFamily(wanted);
  return images.find((image) => imageFamily(image).version === version) ?? images[0] ?? '';
}

async function applyTo(
  topology: Topology,
  {
    operations,
    signal,
    change = { kind: 'apply', options: {} },
    onEvent = () => undefined,
  }: TwinRun & Required<Pick<TwinRun, 'operations' | 'signal'>>,
) {
  // A lock on these hosts can only come from a deliberately interrupted run.
  const summary = await operations.planAndApply(topology, change, {
    signal,
    onEvent,
    breakLock: true,
    review: async () => true,
  });
  stopIfAborted({ signal });
  const [failure] = summary?.failed ?? [];
  if (failure === undefined) return;
  const { code, message, hint } = failure.error;
  throw new RaftyardError(code, message, { host: failure.host, hint });
}

/**
 * Starts practice hosts for a twin cluster, and removes them with all their data when `use` has finished or failed. Leftovers of a killed
 * run are removed first.
 * @throws RaftyardError lock-held if another process has a twin cluster of this name; errors of the practice range, and of `use`
 */
export async function withTwin<T>(
  request: TwinRequest,
  services: TwinServices,
  use: (twin: Twin) => Promise<T>,
): Promise<T> {
  const { name, id, cluster, datacenter, signal, onProgress } = request;
  const range = await services.range();
  const secrets = memoryStore();
  const connect = () =>
    services.cluster({
      // The range has already trusted its hosts' keys.
      prompts: { hostKey: async () => false, consent: async () => 'given', secret: async () => null },
      secrets: { keyring: secrets, vault: '', passphrase: async () => null },
    });
  const operations = await connect();
  const clear = async (engine: boolean): Promise<void> => {
    await forgetTwin(id);
    await range.rangeDown(name, { engine, onProgress });
  };
  const raised = async (): Promise<T> => {
    await clear(false);
    await writeFile(twinMark(name), '');
    const dismiss = services.tidyCommand && runOnProcessExit(services.tidyCommand);
    try {
      const hosts = await hostsFor(request, range.rangeUp);
      const image = imageOf(hosts, cluster?.image ?? hosts.images[0] ?? '');
      const servers = serversOf(cluster, datacenter);
      const text = range.rangeTopology(name, {
        id,
        image,
        servers,
        clients: (request.hosts ?? servers) - servers,
      });
      const read = readTopology(text).topology;
      if (read === undefined) throw new RaftyardError('internal', msg`the twin has no valid document`);
      // A twin lasts minutes, and only this computer reaches it.
      const { dailySnapshots: _snapshots, privatePorts: _ports, ...practice } = read;
      const topology = cluster === undefined ? practice : twinOf(cluster, datacenter, practice);
      return await use({
        topology,
        version: imageFamily(image).version,
        operations,
        connect,
        imageFor: (wanted) => imageOf(hosts, wanted),
        secrets,
        folder: dirname(hosts.identity),
        apply: (document = topology, run = {}) => applyTo(document, { operations, signal, ...run }),
      });
    } finally {
      await operations.connections.close();
      await clear(true).finally(dismiss);
      await rm(twinMark(name), { force: true });
    }
  };
  await waitForCleanup(signal);
  return await withLock(twinLock(name), raised, { signal, timeoutMs: 0 });
}
