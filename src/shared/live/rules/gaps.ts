/** Reports the rules that lacked a reading. */

import { groupBy } from '../../group-by.js';
import { UNLOCK_OR_HOSTS } from '../../plan/security/lost.js';
import type { Gap } from '../../reading.js';
import { english, msg, namesOr, suggest } from '../../text/index.js';
import { copyOf, type Message } from '../../text/message.js';
import { PROBLEM_CODES } from '../problem-codes.js';
import { problem } from '../problems.js';
import type { LiveProblem, LiveProblemCode } from '../types.js';
import { type Cluster, nodesByHost, type Skipped } from './rule.js';

/** Returns the problem of a gap that leaves health unknown; undefined for any other. */
function unknownHealth(
  { essential, gap: { cause, reason, hint, code }, place }: Skipped,
  { evidence, datacenters }: Cluster,
): LiveProblem | undefined {
  const { datacenter } = place;
  if (essential === undefined || cause === 'unsupported' || cause === 'sampled') return undefined;
  const isHidden = cause === 'denied' || cause === 'filtered';
  if (isHidden && evidence.token === 'missing')
    return problem(
      'token-needed',
      place,
      msg`ACLs are enabled in ${datacenter}, but this computer does not have its tokens`,
      UNLOCK_OR_HOSTS,
    );
  // The outage is the cause: a server that starts without a leader may know no token at all.
  if (datacenters.some(({ name, leader }) => name === datacenter && leader === null)) return undefined;
  // All readings fail alike, and take one line.
  if (code === 'auth-failed')
    return problem('unreadable', place, msg`the state of ${evidence.name} is unknown: ${reason}`, hint);
  if (!isHidden)
    return problem(
      'unreadable',
      place,
      msg`${essential(datacenter)}: ${reason}`,
      hint ?? msg`Try again. If the problem persists, check the server logs.`,
    );
  const repair = msg`Plan the document to check Raftyard’s tokens${suggest('plan')}.`;
  return problem(
    'access-limited',
    place,
    msg`${datacenter}: ${reason}`,
    evidence.token === 'own' ? repair : hint,
  );
}

const firstOfEach = <T>(items: readonly T[], key: (item: T) => string): T[] =>
  [...groupBy(items, key).values()].map(([first]) => first);

/** The message of an `unchecked` note. Its first value is what was not checked, or a message that begins with that. */
export interface GapMessage extends Message {
  /** The reading was attempted and failed, as opposed to one that this Consul or this access does not offer. */
  readonly isUnreadable?: boolean;
  /** The reading could have shown a fault, and better access or another attempt could get it. */
  readonly mayHideFault?: boolean;
}

/** What Consul cannot report, or Raftyard does not ask for, has not failed. */
const FAILURES: readonly Gap['cause'][] = ['failed', 'denied', 'filtered', 'no-access'];

/** Such a node is a fault of its own, or one that was accepted, so nothing is expected of it or its host. */
function isOfAbsentNode({ node, host = '' }: Skipped['place'], cluster: Cluster): boolean {
  const found =
    node === undefined
      ? nodesByHost(cluster).get(host)?.node
      : cluster.datacenters.flatMap(({ nodes }) => nodes).find(({ name }) => name === node);
  return found !== undefined && found.status !== 'alive';
}

/** Its rule joins the readings of all agents, including absent ones. An unread agent that is alive also has gaps of its own. */
const OF_ALL_AGENTS: LiveProblemCode = 'dns-token-rejected';

const isFault = (code: LiveProblemCode): boolean =>
  PROBLEM_CODES[code].severity === 'error' && code !== OF_ALL_AGENTS;

/** Consul has no such report with Raft protocol 2, which reads like a denial. A real one also keeps the rules on Raft from their reading. */
const OF_AUTOPILOT: readonly LiveProblemCode[] = ['autopilot-unhealthy', 'not-joined'];

function couldShowFault({ codes, showsFaults, gap, place }: Skipped, cluster: Cluster): boolean {
  const hidden = codes.filter((code) => gap.cause !== 'denied' || !OF_AUTOPILOT.includes(code));
  return (
    FAILURES.includes(gap.cause) && (showsFaults ?? hidden.some(isFault)) && !isOfAbsentNode(place, cluster)
  );
}

/** Returns whether a note on what was not checked leaves health unknown. */
export const mayHideFault = ({ message }: LiveProblem): boolean =>
  (message as GapMessage).mayHideFault === true;

/** Returns one note for the rules that were skipped for the same reason. */
function noteOn(group: readonly [Skipped, ...Skipped[]], cluster: Cluster): LiveProblem {
  const [{ gap, place }] = group;
  const subjects = firstOfEach(
    group.flatMap(({ subject }) => subject),
    english,
  );
  const namesOf = (key: 'host' | 'node'): string[] => [
    ...new Set(group.flatMap((one) => one.place[key] ?? [])),
  ];
  const names = namesOf('host').length > 0 ? namesOf('host') : namesOf('node');
  const what =
    names.length === 0 ? subjects : msg`${subjects} on ${namesOr(names, msg`${names.length} hosts`)}`;
  const isUnreadable = ['failed', 'denied', 'filtered'].includes(gap.cause);
  // The hint of a failure is already with its problem, if it has one.
  return problem(
    'unchecked',
    { datacenter: place.datacenter },
    copyOf(msg`${what}: ${gap.reason}`, {
      isUnreadable,
      mayHideFault: group.some((one) => couldShowFault(one, cluster)),
    }),
    gap.cause === 'no-access' ? gap.hint : undefined,
  );
}

export function gapProblems(skipped: readonly Skipped[], cluster: Cluster): LiveProblem[] {
  // Of a datacenter that does not respond, everything is already reported as unknown.
  const answering = new Set(
    cluster.datacenters.flatMap(({ name, staleSince }) => (staleSince === null ? name : [])),
  );
  const judged = skipped
    .filter(
      ({ place: { datacenter } }) => answering.has(datacenter) || (datacenter === '' && answering.size > 0),
    )
    .map((one) => ({ ...one, error: unknownHealth(one, cluster) }));
  const others = judged.filter(({ error, gap }) => error === undefined && gap.cause !== 'pending');
  return [
    ...firstOfEach(
      judged.flatMap(({ error }) => error ?? []),
      ({ message }) => english(message),
    ),
    ...[...groupBy(others, ({ gap }) => english(gap.reason)).values()].map((group) => noteOn(group, cluster)),
  ];
}
