/** Asks the resolver from the networks of the containers that use it. It tries, because rules can block or allow a query in many ways. */
import type Docker from 'dockerode';
import PQueue from 'p-queue';
import { RESOLVER_OWN_NAME } from '../../../shared/capabilities/dns/desired/resolver.js';
import { groupBy } from '../../../shared/group-by.js';
import { complete, type Reading } from '../../../shared/reading.js';
import { orNull } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { sendInNamespaces } from '../../probes/from-namespace.js';
import { AS_ROOT, bridgesOf, hasGateway, mayFilter, UNTESTED } from '../../probes/own-host.js';
import type { RunScript } from '../../probes/unprompted.js';

const SECONDS = 2;
const DOCKER_MS = 10_000;
const AT_ONCE = 8;

type Network = Docker.NetworkInspectInfo;

interface Trial {
  readonly address: string;
  /** Containers without name servers of their own use the resolver. */
  readonly isDefault: boolean;
  readonly containers: readonly Docker.ContainerInfo[];
  readonly networks: readonly Network[];
  /** Returns whether nothing else explains a lost query, such as a resolver that is down. */
  isUnexplained(): Promise<boolean>;
}

/** A container's options never change, so a watch inspects one that cannot serve as a sender only once. */
const options = new WeakMap<HostConnection, Map<string, Docker.ContainerInspectInfo>>();

/** Returns the process of one container for each set of bridges from which the resolver is used. */
async function sendersAmong(connection: HostConnection, { address, isDefault, containers, networks }: Trial) {
  const docker = await connection.docker();
  const earlier = options.get(connection);
  const present = new Set(containers.map(({ Id }) => Id));
  const seen = new Map([...(earlier ?? [])].filter(([id]) => present.has(id)));
  const canSend = (info: Docker.ContainerInspectInfo | undefined): boolean =>
    info !== undefined &&
    !mayFilter(info) &&
    (info.HostConfig.Dns?.length ? info.HostConfig.Dns.includes(address) : isDefault);
  const queue = new PQueue({ concurrency: AT_ONCE });
  const pidOf = async ({ Id }: Docker.ContainerInfo): Promise<number | undefined> => {
    const before = seen.get(Id);
    if (before !== undefined && !canSend(before)) return undefined;
    const info = await queue.add(() =>
      orNull(docker.getContainer(Id).inspect({ abortSignal: AbortSignal.timeout(DOCKER_MS) })),
    );
    if (info) seen.set(Id, info);
    return (info && canSend(info) && info.State.Pid) || undefined;
  };
  const groups = groupBy(containers.filter(hasGateway), (one) => bridgesOf(one, networks).join());
  groups.delete('');
  const senders = await Promise.all(
    [...groups].map(async ([bridges, group]) => {
      const first = group.find(({ Id }) => canSend(seen.get(Id))) ?? group[0];
      const pid = (await pidOf(first)) ?? (await Promise.all(group.map(pidOf))).find(Boolean);
      return pid === undefined ? [] : [[bridges, pid] as const];
    }),
  );
  options.set(connection, seen);
  return new Map(senders.flat());
}

/**
 * Returns the networks from which the resolver does not answer twice, without another reason.
 * @throws Docker's errors, and those of the connection
 */
export async function readBlockedNetworks(
  connection: HostConnection,
  run: RunScript,
  trial: Trial,
): Promise<Reading<readonly Network[]>> {
  if (!trial.containers.some(hasGateway)) return complete([]);
  const pids = await sendersAmong(connection, trial);
  if (pids.size === 0) return complete([]);
  const query = { host: connection.host.name, name: RESOLVER_OWN_NAME, address: trial.address, port: 53 };
  const askFrom = async (spaces: readonly string[]) => {
    const probes = spaces.map((space) => ({ ...query, space }));
    const outcomes = await sendInNamespaces((text, args) => run(AS_ROOT + text, args), pids, probes, SECONDS);
    // A single container may have ended meanwhile.
    const tested = spaces.filter((_, index) => outcomes[index]?.result !== 'untested');
    return { tested, failed: tested.filter((one) => outcomes[spaces.indexOf(one)]?.result !== 'answered') };
  };
  const { tested, failed } = await askFrom([...pids.keys()]);
  if (tested.length === 0) return UNTESTED;
  if (failed.length === 0 || !(await trial.isUnexplained())) return complete([]);
  const ids = (await askFrom(failed)).failed.flatMap((bridges) => bridges.split(','));
  return complete(trial.networks.filter(({ Id }) => ids.includes(Id)));
}
