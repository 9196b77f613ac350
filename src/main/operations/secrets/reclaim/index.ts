/** Takes a cluster's secrets from its hosts, for an operator who has root there and an outdated store, or none. Changes no host. */
import PQueue from 'p-queue';
import { CA_KEY, hasSecrets } from '../../../../shared/desired/index.js';
import { SUPPLIED_PREFIX } from '../../../../shared/desired/kept-security.js';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import type { ReclaimReview } from '../../../../shared/operations/secrets/reclaim.js';
import { hostsAtOnce } from '../../../../shared/plan/scale.js';
import { msg, suggest } from '../../../../shared/text/index.js';
import { placedHosts } from '../../../../shared/topology/index.js';
import type { Host, Topology } from '../../../../shared/topology/types.js';
import type { ClusterSecrets } from '../../../engine/index.js';
import { isMarker, withChanges } from '../../../engine/secrets/history.js';
import { refuseCopy } from '../../../engine/state/document-copies.js';
import type { HostConnection } from '../../../host/types.js';
import { type HostContext, withHost } from '../../../host/with-host.js';
import type { ClusterOperations } from '../../cluster.js';
import { chooseSecrets } from './choose.js';
import { type HostSecrets, readHostSecrets } from './read.js';
import { remainingAfter } from './remaining.js';

export interface Reclaim {
  readonly review: ReclaimReview;
  /** Stores what the review lists, once the user has confirmed it. @throws RaftyardError cancelled, secrets-needed, io */
  keep(): Promise<void>;
}

interface Answer {
  readonly secrets: HostSecrets;
  readonly connection: HostConnection;
  /** It has not had the store's secrets. */
  readonly isNew: boolean;
}

async function askHosts(
  hosts: readonly Host[],
  topology: Topology,
  context: HostContext,
  stored: ClusterSecrets | undefined,
) {
  const failures: RaftyardError[] = [];
  const ask = (host: Host): Promise<Answer | undefined> =>
    withHost(host, context, async (connection) => {
      const secrets = await readHostSecrets(connection, topology);
      return secrets && { secrets, connection, isNew: (await stored?.heldBy(connection)) === false };
    }).catch((error: unknown) => {
      const { code, message, hint } = toEnvelope(error);
      failures.push(new RaftyardError(code, message, { host: host.name, hint, cause: error }));
      return undefined;
    });
  const answers = await new PQueue({ concurrency: hostsAtOnce(topology) }).addAll(
    hosts.map((host) => () => ask(host)),
  );
  context.signal?.throwIfAborted();
  return { answers: answers.filter((one) => one !== undefined), failures };
}

/** Asks the nodes' hosts. One without a node may have missed a rotation, so it counts only while the nodes are moving away from it. */
async function answersOf(topology: Topology, context: HostContext, stored: ClusterSecrets | undefined) {
  const placed = placedHosts(topology);
  const failures: RaftyardError[] = [];
  for (const hasNode of [true, false]) {
    const hosts = topology.hosts.filter(({ name }) => placed.has(name) === hasNode);
    const found = await askHosts(hosts, topology, context, stored);
    if (found.answers.length > 0) return found;
    failures.push(...found.failures);
    if (failures.length > 0) break;
  }
  throw (
    failures[0] ??
    new RaftyardError('conflict', msg`no host has secrets of ${topology.name} in ${topology.workdir}`, {
      hint: msg`If the cluster has moved, merge the applied document first${suggest('pull-from-host')}. If it was never deployed, apply it${suggest('apply')}.`,
    })
  );
}

/**
 * Reads the hosts' secrets, and compares them with the store. Stores none of them yet.
 * @throws RaftyardError usage, blocked, conflict, secrets-needed, cancelled; errors of the connection if no host can be read
 */
export async function reviewReclaim(
  cluster: ClusterOperations,
  topology: Topology,
  signal: AbortSignal,
): Promise<Reclaim> {
  if (!hasSecrets(topology))
    throw new RaftyardError('usage', msg`${topology.name} uses no secrets`, {
      hint: msg`If the cluster is secured, merge the applied document first${suggest('pull')}.`,
    });
  const opened = await cluster.secrets.of(topology, { create: false });
  refuseCopy(topology, opened);
  // An empty store has nothing that a stranger's host could receive.
  const stored = opened != null && opened.names.length > 0 ? opened : undefined;
  const { answers, failures } = await cluster.connections.use(topology, signal, (context) =>
    answersOf(topology, context, stored),
  );
  const values = Object.fromEntries(stored?.names.map((name) => [name, stored.value(name)]) ?? []);
  const { changes, unusable } = chooseSecrets(
    topology,
    answers.map(({ secrets }) => secrets),
    { values, formerCaKeys: stored?.formerValues(CA_KEY) ?? [] },
  );
  const after = withChanges({ values, history: {}, lineage: undefined }, changes, 0).values;
  const names = Object.keys(changes).filter((name) => !isMarker(name) && !name.startsWith(SUPPLIED_PREFIX));
  // A certificate that only becomes a supplied one is listed under that name.
  const taken = (names.length > 0 ? names : Object.keys(changes)).filter((name) => name in after);
  return {
    review: {
      hosts: answers.map(({ secrets }) => secrets.host),
      newcomers: answers.flatMap(({ isNew, connection: { host, hostKey } }) =>
        isNew ? { host: host.name, address: host.address, hostKey } : [],
      ),
      unread: failures.map(({ host = '', text }) => ({ host, reason: text })),
      taken,
      replaced: names.filter((name) => name in values),
      remaining: [...unusable, ...remainingAfter(topology, after, taken)],
    },
    keep: async () => {
      if (taken.length === 0) return;
      const holders = answers.map(({ connection }) => connection);
      await cluster.secrets.reclaim(topology, changes, holders);
    },
  };
}
