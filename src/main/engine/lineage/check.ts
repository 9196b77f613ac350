/** Compares a plan's document with the cluster's revision, and decides what a run of the plan records. */

import { randomUUID } from 'node:crypto';
import type { Facts } from '../../../shared/plan/facts.js';
import { changeCount, withIssue } from '../../../shared/plan/index.js';
import { continuedLineage, hostsOfCluster, lineageOnHosts } from '../../../shared/plan/lineage/find.js';
import { olderMatch } from '../../../shared/plan/lineage/older.js';
import { servicesLeftIssues } from '../../../shared/plan/lineage/removed-applications.js';
import {
  movedServersIssue,
  revisionIssue,
  type Standing,
  standingOf,
} from '../../../shared/plan/lineage/revisions.js';
import type { KnownClusters, Lineage, Revision } from '../../../shared/plan/lineage/types.js';
import {
  mayExistUnseen,
  serversUnreachable,
  unreadRevisionIssue,
} from '../../../shared/plan/lineage/unreachable.js';
import { serverSide } from '../../../shared/plan/server-side.js';
import type { Plan } from '../../../shared/plan/types.js';
import type { RecordedRun } from '../../../shared/run/history.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { withHost } from '../../host/with-host.js';
import { MAX_EARLIER } from '../state/lineage-formats.js';
import type { UseCaseContext } from '../types.js';
import type { LocalRecords } from './local-records.js';
import { recordIfMatching } from './matching.js';
import { readRevision } from './revision-file.js';

/** The lineage and revision that a run starts from. */
export interface Baseline {
  readonly facts: Facts;
  readonly lineage: Lineage;
  /** No apply of the lineage has finished. */
  readonly unfinished: boolean;
  /** The cluster's latest revision; undefined if it has none. */
  readonly previous: Revision | undefined;
  /** Whether the document may become the next revision. */
  readonly records: boolean;
}

export interface Inspection {
  readonly topology: Topology;
  readonly facts: Facts;
  readonly known: KnownClusters;
  readonly records: LocalRecords;
  /** Of the journal. */
  readonly runs: readonly RecordedRun[];
  /** The user has declared former servers gone for good. */
  readonly startsEmpty: boolean;
}

/** Returns the latest revision of a lineage on the servers' hosts. Reads it only if this computer has not seen it. */
async function currentRevision(
  { topology, facts }: Inspection,
  lineage: string,
  seen: Revision | undefined,
  context: UseCaseContext,
): Promise<Revision | undefined> {
  const believed = serverSide(topology, facts);
  const marked = hostsOfCluster(topology, facts)
    .filter(({ host }) => believed.has(host))
    .flatMap(({ host, workdir }) =>
      workdir.lineage?.id === lineage && workdir.revision !== undefined
        ? [{ host, workdir, at: workdir.lineage.updated, ...workdir.revision }]
        : [],
    )
    .sort((a, b) => b.number - a.number || Number(a.id === seen?.id) - Number(b.id === seen?.id));
  for (const { host, workdir, id } of marked) {
    if (id === seen?.id) return seen;
    const directory = (workdir.move?.copied === false && workdir.previous) || topology.workdir;
    const found = await withHost(hostOf(topology, host), context, (connection) =>
      readRevision(connection, directory),
    ).catch(() => undefined);
    context.signal?.throwIfAborted();
    if (found?.lineage === lineage) return found;
  }
  const [unread] = marked;
  if (unread === undefined) return undefined;
  // A revision that cannot be read still counts: it has an empty document.
  const { number, id, at } = unread;
  return {
    clusterId: topology.id,
    lineage,
    number,
    id,
    who: '?',
    at,
    changed: [],
    document: '',
    earlier: [],
  };
}

/** Returns the record of a first deployment. It takes over from every lineage that had the document's ID. */
function newLineage({ topology, facts, known }: Inspection): Lineage {
  // A running cluster that gets its first lineage replaces nothing.
  const earlier = hostsOfCluster(topology, facts).length > 0 ? [] : known.lineages;
  const follows = earlier
    .toSorted((a, b) => b.updated.localeCompare(a.updated))
    .flatMap(({ id, follows: before }) => [id, ...before]);
  return {
    id: randomUUID(),
    follows: [...new Set(follows)].slice(0, MAX_EARLIER),
    name: topology.name,
    updated: new Date().toISOString(),
    servers: [],
  };
}

/** Notes the hosts' lineage on this computer, as evidence for a time when they cannot be reached. */
async function remember({ topology, facts, known, records }: Inspection): Promise<void> {
  const lineage = lineageOnHosts(topology, facts);
  if (lineage === undefined) return;
  const local = records.lineages().find((one) => one.lineage.id === lineage.id);
  if (local === undefined || local.lineage.updated < lineage.updated)
    await records.keep({
      lineage,
      unfinished: known.unfinished === lineage.id && lineage.servers.length === 0,
    });
}

/** For a change that does not apply the document: see {@link recordIfMatching}. */
export function noteRevision(
  { topology, facts, records }: Pick<Inspection, 'topology' | 'facts' | 'records'>,
  context: UseCaseContext,
): Promise<void> {
  const hosts = hostsOfCluster(topology, facts).flatMap(({ host, workdir }) =>
    workdir.state?.clusterId === topology.id ? { ...workdir, host } : [],
  );
  return recordIfMatching(topology, records, hosts, (host) =>
    withHost(hostOf(topology, host), context, (connection) => readRevision(connection, topology.workdir)),
  );
}

/**
 * Returns the plan, with an issue if its document is behind the cluster, and the baseline for its run. Changes no host.
 * @param overwrite the user consents to undoing changes from another computer
 */
export async function checkRevision(
  plan: Plan,
  inspection: Inspection,
  overwrite: boolean,
  context: UseCaseContext,
): Promise<{ readonly plan: Plan; readonly baseline: Baseline | undefined }> {
  const { topology, facts, known, records, runs, startsEmpty } = inspection;
  const continued = continuedLineage(topology, facts, known);
  // A new lineage would replace the evidence that the cluster exists.
  if (continued === undefined && !startsEmpty && mayExistUnseen(topology, facts, known))
    return { plan, baseline: undefined };
  const lineage = continued ?? newLineage(inspection);
  const seen = records.seen(lineage.id);
  const current = await currentRevision(inspection, lineage.id, seen, context);
  const appliedBefore = runs.some((run) => run.operation === 'apply' && run.end?.result === 'done');
  const standing: Standing =
    current === undefined
      ? { kind: 'current' }
      : standingOf(topology, { current, seen: seen ?? records.seenBefore(lineage), appliedBefore });
  // A read-only or full disk must not prevent planning.
  await Promise.allSettled([
    remember(inspection),
    current !== undefined && standing.kind === 'matching' ? records.markSeen(current) : undefined,
  ]);
  const isUnread = current === undefined && !startsEmpty && serversUnreachable(topology, facts, lineage);
  const previous = seen !== undefined && seen.number > (current?.number ?? 0) ? seen : current;
  const issue =
    (seen && movedServersIssue(plan, topology, facts, seen, overwrite)) ??
    (isUnread
      ? unreadRevisionIssue(plan, topology, facts, seen, overwrite)
      : current &&
        previous &&
        revisionIssue(plan, standing, current, overwrite, olderMatch(topology, previous, seen)));
  const left = current && plan.kind === 'apply' ? servicesLeftIssues(topology, current) : [];
  return {
    plan: [...(issue == null ? [] : [issue]), ...left].reduce(withIssue, plan),
    baseline: {
      facts,
      lineage,
      unfinished: hostsOfCluster(topology, facts).length === 0 || known.unfinished === lineage.id,
      previous,
      // An old document that changes nothing must not replace the revision. One that follows an unread revision would fork the history.
      records:
        !isUnread &&
        (changeCount(plan) > 0 || overwrite || standing.kind === 'current' || standing.kind === 'matching'),
    },
  };
}
