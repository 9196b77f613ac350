/** Computes the timeline events between two live states. */
import { SERF } from './lookup.js';
import { isMaintenanceCheck } from './maintenance.js';
import { looksUnstarted } from './new-checks.js';
import type { CheckStatus, LiveDatacenter, LiveEvent, LiveNode, LiveService, LiveState } from './types.js';

type Draft = Omit<LiveEvent, 'at' | 'datacenter'>;

function leaderEvent(before: LiveDatacenter, after: LiveDatacenter, memory: EventMemory): Draft[] {
  const isUnseen = before.staleSince !== null && before.lastLeader === null;
  const keyOf = (node: string): string => JSON.stringify([before.name, node]);
  for (const { name, container } of isUnseen ? before.nodes : [])
    if (container === 'missing' || container === 'exited') memory.set(keyOf(name), 'unstarted');
  if (before.leader === after.leader) return [];
  if (after.leader === null)
    return before.leader === null ? [] : [{ kind: 'leader-lost', from: before.leader }];
  // The first leader that we see may have been elected long ago, unless we have seen it down.
  if (isUnseen && !memory.has(keyOf(after.leader))) return [];
  const from = before.leader ?? before.lastLeader;
  return from === null || from === after.leader
    ? [{ kind: 'leader-elected', to: after.leader }]
    : [{ kind: 'leader-moved', from, to: after.leader }];
}

const GONE: ReadonlySet<string> = new Set(['failed', 'left', 'leaving', 'missing', 'unreachable']);

function statusEvent(before: LiveNode | undefined, after: LiveNode): Draft[] {
  const { name: node, status: to } = after;
  const from = before?.status;
  if (from === to || from === 'none') return [];
  if (to === 'failed') return [{ kind: 'node-failed', node, ...(from === undefined ? {} : { from }), to }];
  if (to === 'left') {
    // A member that left before the first live state is not an event.
    return from === undefined ? [] : [{ kind: 'node-left', node, from, to }];
  }
  if (to !== 'alive') return [];
  if (from === undefined || from === 'missing' || from === 'unreachable')
    return [{ kind: 'node-joined', node, ...(from === undefined ? {} : { from }), to }];
  return GONE.has(from) ? [{ kind: 'node-alive', node, from, to }] : [];
}

function voterEvent(before: LiveNode | undefined, after: LiveNode): Draft[] {
  const was = before?.voter ?? null;
  if (after.voter === true && was === false) return [{ kind: 'voter-added', node: after.name }];
  if (after.voter === false && was === true) return [{ kind: 'voter-removed', node: after.name }];
  if (after.voter === true && before === undefined) return [{ kind: 'voter-added', node: after.name }];
  return [];
}

function containerEvent(before: LiveNode | undefined, after: LiveNode): Draft[] {
  const from = before?.container ?? null;
  const to = after.container;
  if (from === null || to === null || from === to) return [];
  if (to === 'running') return [{ kind: 'container-started', node: after.name, from, to }];
  return from === 'running' ? [{ kind: 'container-stopped', node: after.name, from, to }] : [];
}

interface Check {
  readonly node: string;
  readonly service?: string;
  readonly check: string;
  readonly status: CheckStatus;
  readonly output: string;
}

/** Returns every check by a unique key, except `serfHealth`, which repeats the member status, and maintenance checks. */
function checksOf(services: readonly LiveService[], datacenter: LiveDatacenter): Map<string, Check> {
  const found = new Map<string, Check>();
  for (const node of datacenter.nodes)
    for (const check of node.nodeChecks)
      if (check.id !== SERF && !isMaintenanceCheck(check.id))
        found.set(JSON.stringify([datacenter.name, node.name, check.id]), {
          node: node.name,
          check: check.name,
          status: check.status,
          output: check.output,
        });
  for (const service of services) {
    if (service.datacenter !== datacenter.name) continue;
    for (const { node, id, checks } of service.instances)
      for (const check of checks)
        if (!isMaintenanceCheck(check.id))
          found.set(JSON.stringify([datacenter.name, node, id, check.id]), {
            node,
            service: service.name,
            check: check.name,
            status: check.status,
            output: check.output,
          });
  }
  return found;
}

/** New checks that have not run yet, agents that were down before the first answer, and checks that have not passed since they failed. */
export type EventMemory = Map<string, 'unstarted' | 'failed'>;
/** A failed check that is deregistered never passes again. */
const MAX_REMEMBERED = 10_000;

/**
 * A new check is no failure before its first run, and its first pass no recovery. A failed check recovers when it passes, also after a
 * warning, or after a restart of its agent has taken it out of the catalog.
 */
function checkEvents(before: Map<string, Check>, after: Map<string, Check>, memory: EventMemory): Draft[] {
  const events: Draft[] = [];
  for (const key of before.keys()) if (memory.get(key) === 'unstarted' && !after.has(key)) memory.delete(key);
  for (const [key, { status, output, ...what }] of after) {
    const isNew = memory.get(key) === 'unstarted' && memory.delete(key);
    const was = isNew ? undefined : before.get(key)?.status;
    if (status === 'passing') {
      if (memory.delete(key) || was === 'critical') events.push({ kind: 'check-passing', ...what });
    } else if (was === undefined && looksUnstarted({ status, output })) {
      if (!memory.has(key)) memory.set(key, 'unstarted');
    } else if (status === 'critical' && was !== 'critical') {
      memory.set(key, 'failed');
      events.push({ kind: 'check-critical', ...what });
    }
  }
  for (const key of memory.keys()) {
    if (memory.size <= MAX_REMEMBERED) break;
    memory.delete(key);
  }
  return events;
}

interface Paused {
  readonly node: string;
  readonly service?: string;
  readonly reason: string;
}

/** Returns nodes and services in maintenance, by a unique key. */
function pausedIn(services: readonly LiveService[], datacenter: LiveDatacenter): Map<string, Paused> {
  const found = new Map<string, Paused>();
  for (const { name: node, maintenance: reason } of datacenter.nodes)
    if (reason !== undefined) found.set(JSON.stringify([node]), { node, reason });
  for (const { name: service, instances, datacenter: of } of services)
    for (const { node, id, maintenance: reason } of instances)
      if (of === datacenter.name && reason !== undefined)
        found.set(JSON.stringify([node, id]), { node, service, reason });
  return found;
}

function maintenanceEvents(before: Map<string, Paused>, after: Map<string, Paused>): Draft[] {
  return [
    ...[...after]
      .filter(([key]) => !before.has(key))
      .map(([, what]): Draft => ({ kind: 'maintenance-on', ...what })),
    ...[...before]
      .filter(([key]) => !after.has(key))
      .map(([, { reason: _reason, ...what }]): Draft => ({ kind: 'maintenance-off', ...what })),
  ];
}

/** Returns the services that `other` does not share. An unchanged service keeps its identity from one live state to the next. */
export function changedServices({ services }: LiveState, other: LiveState): LiveService[] {
  const unchanged = new Set(other.services);
  return services.filter((service) => !unchanged.has(service));
}

function datacenterEvents(
  before: LiveState,
  after: LiveState,
  old: LiveDatacenter,
  now: LiveDatacenter,
  memory: EventMemory,
): Draft[] {
  const drafts: Draft[] = [];
  if (old.staleSince === null && now.staleSince !== null)
    drafts.push({ kind: 'stale', from: now.staleSince });
  // A datacenter that responds for the first time has not recovered.
  const wasSeen = old.nodes.some(({ status }) => status !== 'none' && status !== 'unreachable');
  if (old.staleSince !== null && now.staleSince === null && wasSeen)
    drafts.push({ kind: 'fresh', from: old.staleSince });
  const nodes = new Map(old.nodes.map((node) => [node.name, node]));
  // The first answer has no previous state to compare with.
  const firstSight = old.staleSince !== null && old.nodes.every((node) => node.status === 'none');
  for (const node of now.nodes) drafts.push(...containerEvent(nodes.get(node.name), node));
  if (!firstSight) for (const node of now.nodes) drafts.push(...statusEvent(nodes.get(node.name), node));
  drafts.push(...leaderEvent(old, now, memory));
  if (!firstSight && old.raft !== null && now.raft !== null)
    for (const node of now.nodes) drafts.push(...voterEvent(nodes.get(node.name), node));
  const remaining = new Set(now.nodes.map(({ name }) => name));
  for (const node of old.nodes)
    if (node.status === 'alive' && !remaining.has(node.name))
      drafts.push({ kind: 'node-left', node: node.name, from: node.status });
  if (firstSight) return drafts;
  const [were, are] = [changedServices(before, after), changedServices(after, before)];
  return [
    ...drafts,
    ...checkEvents(checksOf(were, old), checksOf(are, now), memory),
    ...maintenanceEvents(pausedIn(were, old), pausedIn(are, now)),
  ];
}

const COUNTED: ReadonlySet<string> = new Set([
  'leader-elected',
  'leader-lost',
  'leader-moved',
  'node-failed',
  'node-left',
  'node-alive',
  'node-joined',
  'voter-added',
  'voter-removed',
]);

/**
 * Returns the count of voters that an event keeps; none if it contradicts the leader. Either can be outdated: autopilot calls a working
 * follower unhealthy just after an election, and a leader that has lost its quorum steps down a moment later, which is an event of its own.
 */
const votersIn = ({ quorum, leader }: LiveDatacenter): Pick<LiveEvent, 'voters' | 'votersAlive'> =>
  quorum === null || (leader !== null && quorum.alive < quorum.needed)
    ? {}
    : { votersAlive: quorum.alive, voters: quorum.voters };

/** Returns the changes of WAN links. The first `connected` state of a link is not an event. */
function wanEvents(before: LiveState, after: LiveState): LiveEvent[] {
  return after.wan.flatMap(({ a, b, state }): LiveEvent[] => {
    const was = before.wan.find((link) => link.a === a && link.b === b)?.state ?? null;
    if (state === 'cut' && was !== 'cut') return [{ at: after.asOf, datacenter: a, kind: 'wan-cut', to: b }];
    return state === 'connected' && was === 'cut'
      ? [{ at: after.asOf, datacenter: a, kind: 'wan-back', to: b }]
      : [];
  });
}

/**
 * Returns the events between two live states, in reading order; empty for the first state.
 * @param memory is updated, to be passed to the next call
 */
export function diffLive(
  before: LiveState | null,
  after: LiveState,
  memory: EventMemory = new Map(),
): LiveEvent[] {
  if (before === null) return [];
  const within = after.datacenters.flatMap((now) => {
    const old = before.datacenters.find((entry) => entry.name === now.name);
    if (old === undefined) return [];
    const quorum = votersIn(now);
    return datacenterEvents(before, after, old, now, memory).map(
      (draft): LiveEvent => ({
        at: after.asOf,
        datacenter: now.name,
        ...draft,
        ...(COUNTED.has(draft.kind) ? quorum : {}),
      }),
    );
  });
  return [...within, ...wanEvents(before, after)];
}
