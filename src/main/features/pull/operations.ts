/** Reads the applied document from the hosts. Changes nothing on them. */
import { oneLine } from '../../../shared/clean.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { olderMatch } from '../../../shared/plan/lineage/older.js';
import type { Revision } from '../../../shared/plan/lineage/types.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { LocalRecords } from '../../engine/lineage/local-records.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { revisionsIn, withoutRevision, workdirsOn } from './find.js';

/** Hosts other than servers' that are asked, if no server has a revision. */
const MAX_OTHER_HOSTS = 16;

export interface Applied {
  readonly revision: Revision;
  /** The document of the revision that this computer saw last, if the new one follows from it. */
  readonly base: string | undefined;
  /** Hosts that did not answer. */
  readonly notes: readonly Text[];
}

/** Returns what is shown of a revision. */
export const summaryOf = ({ number, id, who, at }: Revision) => ({
  number,
  id: oneLine(id),
  who: oneLine(who),
  at: oneLine(at),
});

async function askHosts(hosts: readonly Host[], { id, workdir }: Topology, context: HostContext) {
  const failures: RaftyardError[] = [];
  const answers = await Promise.all(
    hosts.map((host) =>
      withHost(host, context, async (connection) => {
        // Someone may have moved the working directory. Docker is needed for nothing else.
        const mounted = await workdirsOn(connection, id).catch(() => []);
        const all = await revisionsIn(connection, [workdir, ...mounted]);
        return all.map((revision) => ({ host: host.name, revision }));
      }).catch((error: unknown) => {
        const { code, message, hint } = toEnvelope(error);
        failures.push(new RaftyardError(code, message, { host: host.name, hint, cause: error }));
        return [];
      }),
    ),
  );
  context.signal?.throwIfAborted();
  const found = answers.flat();
  return { failures, found, ours: found.filter(({ revision }) => revision.clusterId === id) };
}

/**
 * Returns the latest revision on the servers' hosts.
 * @param from the host to ask instead of those in the document
 * @throws RaftyardError conflict if there is none, or if the hosts disagree; errors of the connection if no host has one
 */
export async function fetchApplied(
  cluster: ClusterOperations,
  topology: Topology,
  signal: AbortSignal,
  from?: Host,
): Promise<Applied> {
  const roles = new Map(allNodes(topology).map(({ node }) => [node.host, node.role]));
  const withRole = (role: string) => topology.hosts.filter(({ name }) => roles.get(name) === role);
  const hosts = from === undefined ? topology : { hosts: [from] };
  const { ours, found, failures } = await cluster.connections.use(hosts, signal, async (context) => {
    const first = await askHosts(from === undefined ? withRole('server') : [from], topology, context);
    if (first.ours.length > 0 || from !== undefined) return first;
    // The servers may have moved since this document was written.
    const others = [...topology.hosts.filter(({ name }) => !roles.has(name)), ...withRole('client')];
    const second = await askHosts(others.slice(0, MAX_OTHER_HOSTS), topology, context);
    return second.ours.length > 0 ? { ...second, failures: [...first.failures, ...second.failures] } : first;
  });
  const [latest] = ours.toSorted((a, b) => b.revision.number - a.revision.number);
  if (latest === undefined) throw failures[0] ?? noRevision(topology, found[0]);
  const { revision } = latest;
  const rival = ours.find(
    ({ revision: other }) =>
      other.lineage !== revision.lineage || (other.number === revision.number && other.id !== revision.id),
  );
  if (rival !== undefined)
    throw new RaftyardError(
      'conflict',
      msg`${latest.host} and ${rival.host} have revisions that do not follow from each other`,
      {
        hint: msg`Check the status of the cluster, then pull from the host that is right.`,
      },
    );
  const records = new LocalRecords(cluster.connections.journalDir, topology.id);
  const seen = records.seen(revision.lineage);
  // Merging an older revision would undo the newer one in the document.
  if (seen?.earlier.some(({ id }) => id === revision.id) === true)
    throw new RaftyardError(
      'conflict',
      msg`the hosts that answered have revision ${revision.number}, but this computer has already seen revision ${seen.number}`,
      { host: failures[0]?.host, hint: msg`Pull again when all servers’ hosts are reachable.` },
    );
  // A revision lists only the latest of its predecessors.
  const listed = [revision, ...revision.earlier].find(({ number }) => number === seen?.number);
  const follows =
    seen !== undefined && (listed === undefined ? seen.number < revision.number : listed.id === seen.id);
  const beforeRebuild =
    seen === undefined
      ? records.seenBefore({ id: revision.lineage, name: topology.name, follows: [] })
      : undefined;
  // After git has taken a pull back, the document no longer has the changes of the revision that was seen.
  const older = olderMatch(topology, revision, seen)?.revision;
  const isBase = follows && (older === undefined || older.number >= seen.number);
  return {
    revision,
    base: (isBase ? seen : beforeRebuild)?.document,
    notes: failures.map(
      ({ host = '', text }) => msg`${host} was not asked, and may have a later revision: ${text}`,
    ),
  };
}

function noRevision({ id, name }: Topology, other?: { readonly host: string; readonly revision: Revision }) {
  if (other !== undefined)
    return new RaftyardError(
      'conflict',
      msg`the cluster on this host has the ID ${oneLine(other.revision.clusterId)}, but the document has ${id}`,
      {
        host: other.host,
        hint: msg`Check the document’s hosts and ID, or recover that cluster’s document into a new file.`,
      },
    );
  return new RaftyardError('conflict', msg`no host has a revision of ${name}`, {
    hint: msg`Every apply records one on the servers’ hosts. If the servers have moved, pull from the host of a current server.`,
  });
}

/**
 * Returns the revisions of the clusters that have a server on a host; at least one.
 * @param workdir where to look, instead of the directories that the host's containers mount
 * @throws RaftyardError conflict if there is none; errors of the connection
 */
export function revisionsOn(
  cluster: ClusterOperations,
  host: Host,
  workdir: string | undefined,
  signal: AbortSignal,
): Promise<Revision[]> {
  return cluster.connections.use({ hosts: [host] }, signal, (context) =>
    withHost(host, context, async (connection) => {
      const workdirs = workdir === undefined ? await workdirsOn(connection) : [workdir];
      const revisions = await revisionsIn(connection, workdirs);
      if (revisions.length === 0) throw await withoutRevision(connection, workdirs);
      return revisions;
    }),
  );
}

/** Records that a file on this computer contains a revision. */
export async function markPulled(cluster: ClusterOperations, revision: Revision): Promise<void> {
  await new LocalRecords(cluster.connections.journalDir, revision.clusterId).markSeen(revision);
}
