/** The cluster's health in a few words, for the top bar and the Overview. Pure. */

import {
  type ApplicationHealth,
  CONSUL_IS_HEALTHY,
  downParts,
  failedParts,
  failureParts,
  NOT_READ,
  servicesDownIn,
} from '../live/application-health.js';
import { areAllServing, expectedVerdicts, isSiteDown, isUnmet } from '../live/expected/text.js';
import { lostHostsTitle } from '../live/hosts.js';
import { isUnread } from '../live/outline.js';
import { clusterPresence, hasMembers, type LastObservation } from '../live/presence.js';
import { isHealthUnknown } from '../live/status.js';
import type { LiveProblemCode } from '../live/types.js';
import { type Message, msg, namesOr, type Text } from '../text/index.js';
import type { ProblemRow, ProblemRows } from './overview.js';

export interface Health {
  readonly tone: 'good' | 'warn' | 'bad' | 'muted' | 'accent';
  /** The one verdict that matters most. */
  readonly text: string;
  /** The other verdicts and their figures. */
  readonly details?: readonly string[];
  /** When it was read; absent if that is not known, or part of the text. */
  readonly asOf?: string;
}

/** What the window knows beside the live state, and how it words things. */
export interface HeadlineContext {
  readonly diagnosis: ProblemRows;
  readonly crashCount: number;
  /** The document lists the nodes, unlike one that has only an address. */
  readonly listsNodes: boolean;
  say(text: Text): string;
  time(at: string): string;
  machineOf(node: string): string;
}

/** Problems of this computer's access, not of the cluster. */
const UNREAD: ReadonlySet<LiveProblemCode> = new Set(['access-limited', 'token-needed']);

/** The pending changes that add a node or a datacenter. */
const NOT_DEPLOYED: ReadonlySet<LiveProblemCode> = new Set([
  'container-not-running',
  'node-missing',
  'stale',
]);

/** Returns what is wrong in a few words, for an error that leaves the cluster with its leader and its members. */
function errorHeadline({ code, problems: [first] }: ProblemRow, { machineOf }: HeadlineContext): Message {
  switch (code) {
    case 'leader-disputed':
    case 'split-servers':
      return msg`Servers disagree about the leader`;
    case 'servers-disagree':
      return msg`Servers disagree about the catalog`;
    case 'not-a-voter':
      return msg`A server cannot vote`;
    case 'token-rejected':
    case 'dns-token-rejected':
      return msg`A token is rejected`;
    case 'work-unfinished':
      return msg`A change is not finished`;
    case 'token-revived':
      return msg`A revoked token works again`;
    case 'certificate-expired':
      return msg`A certificate has expired`;
    case 'registrar-down':
    case 'registrar-lagging':
      return msg`Containers are not being registered`;
    case 'resolver-down':
    case 'resolver-silent':
    case 'resolver-upstream':
      return msg`A DNS resolver is not working`;
    case 'tunnel-down':
    case 'tunnel-silent':
      return msg`The tunnel between the hosts is broken`;
    case 'container-dns-broken':
      return msg`Containers cannot resolve names`;
    case 'checks-unsynced':
      return msg`The catalog is out of date`;
    case 'service-missing':
      return msg`A service is not registered`;
    case 'docker-unavailable':
      return msg`Docker is unavailable on a host`;
    case 'not-in-topology':
    case 'node-differs':
    case 'node-id-differs':
      return msg`The cluster differs from its document`;
    case 'unreadable':
      return msg`Part of the cluster cannot be seen`;
    default:
      return msg`${first?.node === undefined ? (first?.host ?? first?.datacenter ?? '') : machineOf(first.node)} has a problem`;
  }
}

type Watched = LastObservation & { readonly watching: boolean };

/** Returns the cluster's health. A host that is down comes before what follows from it. */
export function headlineOf(live: Watched, context: HeadlineContext): Health {
  const health = expectedHeadline(live, context);
  const lost = lostHostsTitle(context.diagnosis.problems.flatMap((row) => row.problems));
  if (lost === undefined || health.asOf === undefined) return health;
  return {
    ...health,
    tone: 'bad',
    text: context.say(lost),
    details: [health.text, ...(health.details ?? [])],
  };
}

/** Leads with what the document expects, unless something else is worse. */
function expectedHeadline(live: Watched, context: HeadlineContext): Health {
  const health = clusterHeadline(live, context);
  const expected = live.liveState?.expected ?? [];
  // Nothing is current before the cluster has answered, except a site's response.
  const current = health.asOf === undefined ? expected.filter((one) => 'address' in one) : expected;
  const [lead, ...others] = expectedVerdicts(current).map(context.say);
  if (lead === undefined || !live.watching) return health;
  const { text, details = [] } = health;
  const isServing = areAllServing(current);
  const fallsShort = current.some(isUnmet);
  if (isServing && health.tone === 'good') return { ...health, text: lead, details: others };
  const hasFault = health.tone === 'bad' || (health.tone === 'warn' && !fallsShort);
  if (isServing || (hasFault && !current.some(isSiteDown)))
    return { ...health, details: [...details, lead, ...others] };
  return {
    ...health,
    tone: fallsShort ? 'bad' : 'muted',
    text: lead,
    details: [...others, text, ...details],
  };
}

/**
 * Returns the cluster's most severe state; it is healthy only if *Problems* has no error. Pending changes do not count. Services that
 * are down are counted before it, and failed containers beside it. It is never just healthy before the hosts' containers are read.
 */
function clusterHeadline(live: Watched, context: HeadlineContext): Health {
  const { diagnosis, crashCount, listsNodes, say, time } = context;
  const { liveState, watching } = live;
  // An absent cluster is a current result, not stale data.
  if (clusterPresence(live) === 'absent') return { tone: 'muted', text: say(msg`not running`) };
  if (liveState === null) {
    const unwatched = live.hostPresence === 'present' ? msg`not connected` : msg`not connected yet`;
    return { tone: 'muted', text: say(watching ? msg`connecting…` : unwatched) };
  }
  if (liveState.datacenters.length === 0)
    return {
      tone: 'muted',
      text: say(liveState.problems.length === 0 ? msg`connecting…` : msg`not connected`),
    };
  const { problems, pending } = diagnosis;
  const unapplied = pending.filter(({ code }) => NOT_DEPLOYED.has(code));
  const added = new Set(unapplied.map(({ node }) => node));
  const datacenters = liveState.datacenters.filter(({ name }) =>
    unapplied.every(({ code, datacenter }) => code !== 'stale' || datacenter !== name),
  );
  const nodes = datacenters.flatMap((dc) =>
    // Without a document that lists it, a node that has left is no longer expected.
    dc.nodes.filter(
      (node) => node.inTopology && !added.has(node.name) && (listsNodes || node.status !== 'left'),
    ),
  );
  if (isUnread(liveState, nodes)) return { tone: 'muted', text: say(msg`connecting…`) };
  if (liveState.staleSince !== null)
    return !listsNodes || hasMembers(liveState)
      ? { tone: 'warn', text: say(msg`stale since ${time(liveState.staleSince)}`) }
      : { tone: 'bad', text: say(msg`no server responds`) };
  const asOf = say(msg`as of ${time(liveState.asOf)}`);
  if (liveState.connection?.identity?.match === 'other')
    return { tone: 'bad', text: say(msg`Different cluster`), asOf };
  const unread = liveState.unreadContainers?.filter(({ node }) => !added.has(node)) ?? [];
  const applications: ApplicationHealth = {
    // A service that is down counts also if its row is that of its cause, such as a lost host.
    servicesDown: servicesDownIn(problems.flatMap((row) => row.problems)),
    failedContainers: crashCount,
    failingInstances: liveState.failingInstances ?? 0,
    isPartlyUnread: unread.length > 0,
    ...(liveState.expected && { expected: liveState.expected }),
  };
  const [down, crashed] = [downParts(applications), failedParts(applications)];
  const inOrder = (tone: Health['tone'], ...parts: readonly Message[]): Health => {
    const [text = '', ...details] = parts.map(say);
    return { tone, text, details, asOf };
  };
  const withFailures = (...fault: readonly Message[]): Health =>
    inOrder('warn', ...down, ...fault, ...crashed);
  // A catalog that cannot be read proves no outage.
  const unknown = inOrder(crashed.length > 0 ? 'warn' : 'muted', msg`Health unknown`, ...crashed);
  if (isHealthUnknown({ problems: liveState.problems.filter((one) => !one.expected) })) return unknown;
  const alive = nodes.filter((node) => node.status === 'alive' && node.container !== 'exited').length;
  const muted = new Set(liveState.problems.flatMap(({ code, node }) => (code === 'node-muted' ? node : [])));
  const leaders = datacenters.map((dc) => dc.leader);
  const isLeaderless = leaders.includes(null) || problems.some(({ code }) => code === 'quorum-lost');
  if (isLeaderless) return inOrder('bad', msg`No leader`, msg`writes have stopped`, ...down, ...crashed);
  const expected = nodes.filter(({ name, status }) => status === 'alive' || !muted.has(name)).length;
  if (alive < expected) return withFailures(msg`Degraded`, msg`${alive} of ${nodes.length} alive`);
  const old = datacenters.find((dc) => dc.staleSince !== null);
  if (old !== undefined) return withFailures(msg`No response from ${old.name}`);
  const cut = liveState.wan.find(({ state }) => state === 'cut');
  if (cut !== undefined && problems.some(({ code }) => code === 'wan-cut'))
    return withFailures(msg`Disconnected · ${cut.a} and ${cut.b}`);
  const error = problems.find(
    ({ severity, code, problems: [first] }) => severity === 'error' && !UNREAD.has(code) && !first?.expected,
  );
  if (error !== undefined) return withFailures(errorHeadline(error, context));
  if (liveState.problems.some(({ code }) => UNREAD.has(code))) return unknown;
  const besideConsul = (...faults: readonly Message[]): Health =>
    inOrder('warn', ...faults, CONSUL_IS_HEALTHY);
  const failures = failureParts(applications);
  if (failures.length > 0) return besideConsul(...failures);
  const hosts = liveState.problems.flatMap((problem) =>
    problem.code === 'host-unreachable' && !pending.includes(problem) ? [problem.host ?? ''] : [],
  );
  if (hosts.length > 0) {
    const names = namesOr(hosts, msg`${hosts.length} hosts`);
    return besideConsul(msg`Cannot reach ${names} over SSH`);
  }
  if (unread.some(({ isPending }) => isPending)) return { tone: 'muted', text: say(msg`connecting…`) };
  if (applications.isPartlyUnread) return besideConsul(NOT_READ);
  return { tone: 'good', text: say(CONSUL_IS_HEALTHY), asOf };
}
