/** Records the cluster's revision in commands that do not apply the document, so that this computer's first apply has a base. */
import { documentChanges } from '../../../shared/plan/lineage/changes.js';
import { latest } from '../../../shared/plan/lineage/find.js';
import type { Revision } from '../../../shared/plan/lineage/types.js';
import { allNodes, readTopology } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { Identity } from '../state/state-file.js';
import { newestOnHosts } from './applied.js';
import type { LocalRecords } from './local-records.js';

/** What a host's state file says about the document's cluster. */
export interface MarkedHost extends Identity {
  readonly host: string;
}

/**
 * Marks the latest revision on these hosts as seen if the document matches it. A failure leaves it unseen.
 * Clients' hosts keep no revision, so one that claims to is not asked.
 * @param read returns a host's revision; called only for one that is new to this computer
 */
export async function recordIfMatching(
  topology: Topology,
  records: LocalRecords,
  all: readonly MarkedHost[],
  read: (host: string, id: string) => Promise<Revision | undefined>,
): Promise<void> {
  const clients = new Set(
    allNodes(topology).flatMap(({ node }) => (node.role === 'client' ? node.host : [])),
  );
  const hosts = all.filter(({ host }) => !clients.has(host));
  const lineage = latest(hosts.flatMap((one) => (one.revision && one.lineage) ?? []));
  if (lineage === undefined) return void newestOnHosts.set(topology.id, null);
  const marked = hosts
    .flatMap(({ host, lineage: own, revision }) =>
      own?.id === lineage.id && revision !== undefined ? { host, ...revision } : [],
    )
    .sort((a, b) => b.number - a.number);
  const [newest] = marked;
  newestOnHosts.set(topology.id, { lineage: lineage.id, number: newest?.number ?? 0 });
  // Of two revisions with one number, only a plan can tell what the other undoes.
  if (newest === undefined || newest.number <= (records.seen(lineage.id)?.number ?? 0)) return;
  for (const { host } of marked.filter(({ id }) => id === newest.id)) {
    const revision = await read(host, newest.id).catch(() => undefined);
    if (revision?.id !== newest.id || revision.lineage !== lineage.id) continue;
    const theirs = readTopology(revision.document).topology;
    if (theirs === undefined || documentChanges(topology, theirs).length > 0) return;
    const isKnown = records.lineages().some((one) => one.lineage.id === lineage.id);
    // A read-only or full disk must not fail the command.
    await Promise.allSettled([
      records.markSeen(revision),
      isKnown ? undefined : records.keep({ lineage, unfinished: false }),
    ]);
    return;
  }
}
