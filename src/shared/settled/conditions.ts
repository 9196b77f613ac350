/**
 * The conditions that the gate, the steps of a plan and the wait after an operation share. Each returns why it is not met, or null if it
 * is. Pure.
 */
import { SERF } from '../live/lookup.js';
import { isWorkingVoter, type VoterSigns } from '../live/quorum.js';
import { joinReasons, msg, plural, type Text } from '../text/index.js';
import { quorumOf } from '../values/index.js';

/** An agent's answer to the request for its leader. */
export interface LeaderAnswer {
  readonly node: { readonly name: string };
  /** Empty if the agent knows no leader, or did not answer. */
  readonly leader: string;
  /** Why the agent did not answer; absent if it did. */
  readonly problem?: Text | undefined;
}

/** Returns the leader's address if all agents report the same one, else an empty string. */
export function agreedLeader(answers: readonly LeaderAnswer[]): string {
  const first = answers[0]?.leader ?? '';
  return answers.every(({ leader, problem }) => leader === first && problem === undefined) ? first : '';
}

function describe({ node: { name }, problem, leader }: LeaderAnswer): Text {
  if (problem !== undefined) return msg`${name}: ${problem}`;
  return leader === '' ? msg`${name}: reports no leader` : msg`${name}: reports the leader at ${leader}`;
}

/** The condition `leader`: all of these agents report the same leader. */
export const whyNoLeader = (answers: readonly LeaderAnswer[]): Text | null =>
  agreedLeader(answers) === '' ? joinReasons(answers.map(describe)) : null;

export interface ServerState {
  /** IP address. */
  readonly address: string;
  readonly name: string;
  /** See {@link isSettledVoter}. */
  readonly healthy: boolean;
  readonly voter: boolean;
}

/**
 * Returns whether a change may rely on a voter. `status` counts a new leader as working whatever autopilot reports. A change does not: a
 * report that calls the leader unhealthy predates the election, so its verdict on the other servers is outdated too.
 */
export const isSettledVoter = (signs: Omit<VoterSigns, 'leads'>): boolean =>
  isWorkingVoter({ ...signs, leads: false });

/** The condition `voters`: each of the wanted servers is a healthy voter. */
export function whyNotVoters(
  servers: readonly Omit<ServerState, 'name'>[],
  wanted: readonly Pick<ServerState, 'name' | 'address'>[],
): Text | null {
  const found = wanted.map(({ name, address }) => ({
    name,
    // With an anonymous volume the old node ID stays in the list for a while.
    voters: servers.filter((server) => server.address === address && server.voter),
  }));
  const voteless = found.flatMap(({ name, voters }) =>
    voters.length === 0 ? msg`${name} is not a voter` : [],
  );
  if (voteless.length > 0) return joinReasons(voteless);
  const unhealthy = found.flatMap(({ name, voters }) => (voters.some(({ healthy }) => healthy) ? [] : name));
  if (unhealthy.length === 0) return null;
  return plural(unhealthy.length, msg`${unhealthy} is not healthy yet`, msg`unhealthy: ${unhealthy}`);
}

/**
 * The condition `members`: each of the named agents is alive in the LAN gossip pool. An empty list decides nothing: without a token, Consul
 * with ACLs lists no members, not even the agent itself.
 */
export function whyNotMembers(
  members: readonly { readonly name: string; readonly status: string }[],
  names: readonly string[],
): Text | null {
  const alive = new Set(members.flatMap(({ name, status }) => (status === 'alive' ? name : [])));
  const missing = names.filter((name) => !alive.has(name));
  if (members.length === 0 || missing.length === 0) return null;
  return plural(
    missing.length,
    msg`${missing} is not alive in the LAN gossip pool`,
    msg`not alive in the LAN gossip pool: ${missing}`,
  );
}

/** How long the leader may take to record a member's state: it compares gossip with the catalog once a minute. */
export const RECORDED_WITHIN_MS = 90_000;

/**
 * A part of the condition `catalog`: the leader has recorded a member's state in the check `serfHealth`. Until then DNS returns the
 * services of a failed node, and no session can be created on a new one.
 * @param member its status is undefined if gossip does not list it
 * @param checks the catalog's checks of that node
 */
export function whyNotRecorded(
  { name, status }: { readonly name: string; readonly status?: string | undefined },
  checks: readonly { readonly id: string; readonly status: string }[],
): Text | null {
  const isPassing = checks.some((check) => check.id === SERF && check.status === 'passing');
  if (isPassing === (status === 'alive')) return null;
  return isPassing
    ? msg`the catalog still lists ${name} as alive`
    : msg`the catalog does not list ${name} as alive yet`;
}

/**
 * Returns why quorum would not hold without a server; null if it would.
 * @param wanted number of servers in the document
 */
export function whyUnsafeToStop(
  servers: readonly ServerState[],
  address: string,
  wanted: number,
): Text | null {
  // With an anonymous volume an agent returns with a new node ID; the old ID stays in the list for a while, and counts.
  const own = servers.filter((server) => server.address === address);
  const voters = servers.filter(({ voter }) => voter);
  if (voters.length === 0) return msg`no known voters`;
  const others = voters.filter((server) => !own.includes(server));
  const unhealthy = others.filter(({ healthy }) => !healthy).map(({ name }) => name);
  const healthy = others.length - unhealthy.length;
  // With one or two voters, stopping any of them stops writes; the plan reports this and requires confirmation.
  const quorum = wanted <= 2 ? others.length : quorumOf(voters.length).needed;
  if (healthy < quorum)
    return unhealthy.length === 0
      ? msg`${healthy} of ${voters.length} voters would remain healthy, and quorum needs ${quorum}`
      : msg`${healthy} of ${voters.length} voters would remain healthy, and quorum needs ${quorum}; unhealthy: ${unhealthy}`;
  // Recreating an unhealthy server may repair it, but not while a second one is unhealthy.
  if (!own.some(({ healthy }) => healthy) && unhealthy.length > 0) return msg`unhealthy: ${unhealthy}`;
  return null;
}

/** Returns why a cluster would have no quorum after a server has left; null if it would have one. */
export function whyUnsafeToLeave(servers: readonly ServerState[], address: string): Text | null {
  const others = servers.filter((server) => server.voter && server.address !== address);
  const unhealthy = others.filter(({ healthy }) => !healthy).map(({ name }) => name);
  const healthy = others.length - unhealthy.length;
  const quorum = quorumOf(others.length).needed;
  if (healthy >= quorum) return null;
  return unhealthy.length === 0
    ? msg`no other server is a voter`
    : msg`${healthy} of the ${others.length} remaining voters are healthy, and quorum needs ${quorum}; unhealthy: ${unhealthy}`;
}
