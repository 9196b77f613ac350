/** Compares a document with the cluster's revision, so that an old copy does not undo the work of another computer. */
import { oneLine } from '../../clean.js';
import { type Message, msg, nameList, suggest, utcText } from '../../text/index.js';
import { hostOf, readTopology } from '../../topology/index.js';
import type { Topology } from '../../topology/types.js';
import type { Facts } from '../facts.js';
import { blockingIssues, changeCount } from '../plan.js';
import type { Plan, PlanIssue } from '../types.js';
import { documentChanges, ITEM, type KeyChange, undoneChanges } from './changes.js';
import { addressesIn, hostsOfCluster, lineageOnHosts, sharesHost } from './find.js';
import type { OlderMatch } from './older.js';
import { isRiskyRollback } from './rollback.js';
import type { Revision, RevisionEntry } from './types.js';
import { withoutHosts } from './update.js';

export interface Revisions {
  /** The latest one on the servers' hosts. */
  readonly current: Revision;
  /** The latest one that this computer has seen; undefined if it has seen none. */
  readonly seen: Revision | undefined;
  /** This computer changed the cluster with a version of Raftyard that recorded no revisions. */
  readonly appliedBefore: boolean;
}

/** How a document relates to the cluster's revision. */
export type Standing =
  /** This computer has seen the revision, or the document has all of its changes. */
  | { readonly kind: 'current' }
  /** The document deploys the same as a revision that this computer has not seen. */
  | { readonly kind: 'matching' }
  /** The document lacks these changes; none if the revision cannot be read. */
  | { readonly kind: 'behind'; readonly undone: readonly KeyChange[] }
  /** Without a record, it is unknown which of the two is newer. */
  | { readonly kind: 'unknown'; readonly differences: readonly KeyChange[] };

const isSeen = ({ current, seen }: Revisions): boolean =>
  seen !== undefined && [seen, ...seen.earlier].some(({ id }) => id === current.id);

/** Returns how a document relates to the cluster's revision. */
export function standingOf(topology: Topology, revisions: Revisions): Standing {
  if (isSeen(revisions)) return { kind: 'current' };
  const { current, seen, appliedBefore } = revisions;
  const theirs = readTopology(current.document).topology;
  if (theirs === undefined)
    return seen === undefined ? { kind: 'unknown', differences: [] } : { kind: 'behind', undone: [] };
  const differences = documentChanges(topology, theirs);
  if (differences.length === 0) return { kind: 'matching' };
  const base = seen && readTopology(seen.document).topology;
  if (base !== undefined) {
    const undone = undoneChanges(base, theirs, topology);
    return undone.length === 0 ? { kind: 'current' } : { kind: 'behind', undone };
  }
  // Without a base, a value that differs may be the user's own edit. An item that the document lacks is probably someone else's.
  const missing = differences.filter(({ after }) => after === ITEM);
  return appliedBefore && missing.length > 0
    ? { kind: 'behind', undone: missing }
    : { kind: 'unknown', differences };
}

const MAX_LISTED = 8;
const MAX_TEXT = 80;

/** Lists the first few items. Texts from a host can be long, and can have control characters. */
function listed(items: readonly Message[]): readonly Message[] {
  const more = items.length - MAX_LISTED;
  return more > 0 ? [...items.slice(0, MAX_LISTED), msg`${more} more`] : items;
}

function describe({ key: long, before, after }: KeyChange): Message {
  const key = oneLine(long, MAX_TEXT);
  if (after === undefined) return msg`removed ${key}`;
  if (after === ITEM) return msg`added ${key}`;
  const value = oneLine(after, MAX_TEXT);
  return before === undefined
    ? msg`set ${key} to ${value}`
    : msg`changed ${key} from ${oneLine(before, MAX_TEXT)} to ${value}`;
}

const orOverwrite = (advice: Message, command: Plan['kind']): Message =>
  msg`${advice} To discard these changes instead, overwrite them${suggest('overwrite', command)}.`;

const byline = ({ number, who, at }: RevisionEntry): Message =>
  msg`revision ${number} by ${oneLine(who, MAX_TEXT)} at ${utcText(oneLine(at, MAX_TEXT))}`;

/** Returns the changes, grouped by the latest revision that made each. */
function byAuthor(current: Revision, undone: readonly KeyChange[]): readonly Message[] {
  const entries = [current, ...current.earlier];
  const authorOf = ({ key }: KeyChange): RevisionEntry =>
    entries.find(({ changed }) => changed.some((one) => key === one || key.startsWith(`${one}.`))) ?? current;
  return entries.flatMap((entry) => {
    const own = undone.filter((change) => authorOf(change) === entry);
    return own.length === 0 ? [] : [msg`${byline(entry)} (${listed(own.map(describe))})`];
  });
}

/**
 * Returns the issue of a document that lists none of the hosts to which another computer has moved servers; null if there is none. The revision
 * is on those hosts, so only the lineage on the clients' hosts shows the change.
 */
export function movedServersIssue(
  { kind }: Pick<Plan, 'kind'>,
  topology: Topology,
  facts: Facts,
  seen: Revision,
  overwrite: boolean,
): PlanIssue | null {
  const lineage = lineageOnHosts(topology, facts);
  // An older record may still list hosts that this computer has replaced.
  if (lineage === undefined || lineage.updated <= seen.at) return null;
  // A former server's host keeps its last revision, which says nothing about the cluster now.
  const withRevision = hostsOfCluster(topology, facts).flatMap(({ host, workdir }) =>
    workdir.revision === undefined ? [] : [hostOf(topology, host)],
  );
  if (sharesHost(lineage, { hosts: withRevision })) return null;
  const hosts = [topology, readTopology(seen.document).topology].flatMap((one) => one?.hosts ?? []);
  const moved = addressesIn({ servers: withoutHosts(lineage.servers, hosts) }).map((address) =>
    oneLine(address, MAX_TEXT),
  );
  if (moved.length === 0) return null;
  const message = msg`Another computer has moved the servers to ${nameList(moved)}, which the document does not list`;
  if (overwrite) return { severity: 'confirm', code: 'revision-unseen', scope: moved, message };
  const recover = msg`Merge the applied document from one of these hosts${suggest('pull-from-host')}.`;
  return { severity: 'blocker', code: 'revision-unseen', message, hint: orOverwrite(recover, kind) };
}

/**
 * Returns the issue of a plan whose document is not known to be current; null if there is none.
 * @param older the earlier revision that the document matches
 */
export function revisionIssue(
  plan: Pick<Plan, 'kind' | 'steps' | 'issues'>,
  standing: Standing,
  current: Revision,
  overwrite: boolean,
  older?: OlderMatch,
): PlanIssue | null {
  const acts = changeCount(plan) > 0 || blockingIssues(plan).length > 0;
  const pull = msg`Merge the applied document into yours${suggest('pull')}.`;
  const needsOverwrite = (message: Message, advice: Message): PlanIssue =>
    overwrite
      ? {
          severity: 'confirm',
          code: 'revision-unseen',
          scope: [`revision ${current.number} at ${current.at}`],
          message,
        }
      : { severity: 'blocker', code: 'revision-unseen', message, hint: orOverwrite(advice, plan.kind) };
  if (standing.kind !== 'behind' && older !== undefined && acts) {
    const message = msg`The document matches the older ${byline(older.revision)}, so this plan undoes ${byAuthor(current, older.undone)}`;
    const hint = msg`Unless you mean to go back, get the newer document from git, or merge the applied one into yours${suggest('pull')}.`;
    if (isRiskyRollback(plan, older.opensPorts)) return needsOverwrite(message, hint);
    const code = standing.kind === 'unknown' ? 'revision-unknown' : 'revision-older';
    return { severity: 'warning', code, message, hint };
  }
  if (standing.kind === 'current' || standing.kind === 'matching') return null;
  if (standing.kind === 'unknown') {
    if (!acts) return null;
    return {
      severity: 'warning',
      code: 'revision-unknown',
      message:
        standing.differences.length === 0
          ? msg`This computer has no record of the cluster, and cannot read ${byline(current)}`
          : msg`This computer has no record of the cluster, and the document differs from ${byline(current)}. If the document is the older one, this plan undoes these changes: ${listed(standing.differences.map(describe))}`,
      hint: pull,
    };
  }
  const changes = standing.undone.length === 0 ? [byline(current)] : byAuthor(current, standing.undone);
  const named = (finding: Message): Message =>
    older === undefined ? finding : msg`The document matches the older ${byline(older.revision)}. ${finding}`;
  if (!acts)
    return {
      severity: 'warning',
      code: 'revision-unseen',
      message: named(msg`The document lacks changes that were applied from another computer: ${changes}`),
      hint: pull,
    };
  const message = named(msg`This plan undoes changes that were applied from another computer: ${changes}`);
  return needsOverwrite(message, pull);
}
