/** The record of what was read from a cluster, however it is reached. It is plain data; times are milliseconds since the epoch. */
import { type Gap, mapReading, type Reading, unavailable, visibleIn } from '../reading.js';
import { msg } from '../text/index.js';
import type { DatacenterEvidence, Evidence, ServerView } from './evidence-schema.js';
import type { ObservedMember } from './observations.js';

export type * from './evidence-schema.js';

export const PENDING = unavailable({ cause: 'pending', reason: msg`no response yet` }, 0);

export const NO_LOGIN = unavailable({ cause: 'no-access', reason: msg`no host login` }, 0);
export const AGENT_DOWN = unavailable({ cause: 'failed', reason: msg`the agent is down or cut off` }, 0);

export const isPending = (reading: Reading<unknown>): boolean =>
  reading.state !== 'complete' && reading.gap.cause === 'pending';

/** Returns why a reading gave nothing; undefined if it gave something, or is still awaited. */
export const failureOf = (reading: Reading<unknown>): Gap | undefined =>
  reading.state === 'unavailable' && !isPending(reading) ? reading.gap : undefined;

/** Returns the latest data, however old. It is for display: rules get only current readings. */
export const lastKnown = <T>(reading: Reading<T>): T | undefined =>
  reading.state === 'unavailable' ? reading.outdated : visibleIn(reading);

/** Returns a new reading, with the earlier data as outdated if it has none. */
export function following<T>(before: Reading<T>, reading: Reading<T>): Reading<T> {
  const outdated = lastKnown(before);
  return reading.state === 'unavailable' && outdated !== undefined ? { ...reading, outdated } : reading;
}

export const answers = ({ leader }: ServerView): boolean => leader.state === 'complete';

/** Returns the agents that are asked about a datacenter: its servers, or else the clients, which forward the requests. */
export function serversAmong<T extends { readonly role: string | undefined }>(agents: readonly T[]): T[] {
  const servers = agents.filter(({ role }) => role !== 'client');
  return servers.length > 0 ? servers : [...agents];
}

/** Returns the evidence of a datacenter before any answer. */
export const unreadDatacenter = (
  name: string,
  planned: DatacenterEvidence['planned'],
  forwarded = false,
): DatacenterEvidence => ({
  name,
  planned,
  forwarded,
  servers: (planned === null ? [''] : serversAmong(planned).map(({ name }) => name)).map((node) => ({
    node,
    leader: PENDING,
    answeredAt: null,
    leaderSince: 0,
    members: PENDING,
    raft: PENDING,
    self: PENDING,
  })),
  readingFrom: null,
  permissions: PENDING,
  checks: PENDING,
  instances: PENDING,
  coordinates: PENDING,
  autopilot: PENDING,
  wanAlive: PENDING,
  reaches: PENDING,
});

/** Returns the view after a server was asked for its leader. */
export function withLeader(view: ServerView, leader: Reading<string>): ServerView {
  if (leader.state !== 'complete') return { ...view, leader: following(view.leader, leader) };
  const isSame = leader.value === lastKnown(view.leader);
  return { ...view, leader, answeredAt: leader.at, leaderSince: isSame ? view.leaderSince : leader.at };
}

/** Returns members with the time since when each has its status and version: if gossip views differ, the latest change wins. */
export function datedMembers(
  view: ServerView,
  members: Reading<readonly ObservedMember[]>,
): ServerView['members'] {
  const before = new Map(lastKnown(view.members)?.map((member) => [member.name, member]));
  return mapReading(members, (all) =>
    all.map((member) => {
      const old = before.get(member.name);
      const same = old?.status === member.status && old.version === member.version;
      return { ...member, since: same ? old.since : members.at };
    }),
  );
}

export const updateDatacenter = (
  evidence: Evidence,
  name: string,
  change: (datacenter: DatacenterEvidence) => DatacenterEvidence,
): Evidence => ({
  ...evidence,
  datacenters: evidence.datacenters.map((entry) => (entry.name === name ? change(entry) : entry)),
});

export const updateServer = (
  evidence: Evidence,
  datacenter: string,
  node: string,
  change: (view: ServerView) => ServerView,
): Evidence =>
  updateDatacenter(evidence, datacenter, (entry) => ({
    ...entry,
    servers: entry.servers.map((view) => (view.node === node ? change(view) : view)),
  }));
