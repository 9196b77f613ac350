/** Rules that have no test file of their own, and how gaps in the evidence are reported. */
import { describe, expect, it } from 'vitest';
import { isSampled } from '../../../src/main/engine/observe/agents.js';
import { type Evidence, updateServer } from '../../../src/shared/live/evidence.js';
import {
  type LiveProblemCode,
  problem,
  quorumAfterLosing,
  statusOf,
} from '../../../src/shared/live/index.js';
import { gapsOver } from '../../../src/shared/live/rules/index.js';
import { complete, mapReading } from '../../../src/shared/reading.js';
import { actionsOf, english, msg } from '../../../src/shared/text/index.js';
import {
  failed,
  healthy,
  hostSurvey,
  leaderAt,
  liveStateOf,
  member,
  NAMES,
  onAllServers,
  raft,
  withContainers,
  withHost,
  withLeader,
  withMemberList,
  withNoAnswer,
  withReadings,
  withSurvey,
} from './fixture.js';

const found = (seen: Evidence) =>
  liveStateOf(seen).problems.map(({ severity, message }) => `${severity} ${english(message)}`);
const actions = (seen: Evidence) =>
  liveStateOf(seen).problems.map(({ node, hint = '' }) => [node, actionsOf(hint)[0]]);
const gone = [{ node: 'node3', id: 'old-3', since: '2026-01-01' }];
const health = complete({
  vitals: { clockOffsetMs: 0, latencyMs: 0, diskFreeBytes: 2 ** 40 },
  disks: complete([]),
  open: [],
  gone,
});

it.each<[string, Evidence]>([
  ['reports no leader', updateServer(healthy(), 'dc1', 'node3', (view) => withLeader(view, '', 1500))],
  ['does not respond', updateServer(healthy(), 'dc1', 'node3', (view) => withNoAnswer(view, 'refused'))],
  [
    'is behind',
    withReadings(healthy(), { autopilot: complete([{ name: 'node3', address: leaderAt('node3') }]) }),
  ],
])('does not count a voter that is alive in gossip but %s', (_, seen) => {
  const liveState = liveStateOf(seen);
  expect(liveState.datacenters[0]).toMatchObject({
    quorum: { alive: 2, tolerates: 0 },
    nodes: [{}, {}, { notWorking: true }, {}],
  });
  expect(quorumAfterLosing(liveState, 'dc1', ['node2'])?.writes).toBe('stopped');
  expect(quorumAfterLosing(liveState, 'dc1', ['node3'])?.writes).toBe('at-risk');
});

it('counts the leader, whatever autopilot says of it', () => {
  const seen = withReadings(healthy(), {
    autopilot: complete([{ name: 'node1', address: leaderAt('node1') }]),
  });
  expect(liveStateOf(seen).datacenters[0]).toMatchObject({ leader: 'node1', quorum: { alive: 3 } });
});

it('counts a voter whose host only this computer cannot reach', () => {
  const silent = updateServer(healthy(), 'dc1', 'node3', (view) => withNoAnswer(view, 'no login'));
  expect(
    liveStateOf(withHost(silent, 'node3', { login: failed('no route') })).datacenters[0]?.quorum?.tolerates,
  ).toBe(1);
});

it('names the repair for a rejected token or a changed node ID, if the cluster can run it', () => {
  const rejected = (token: string, place = {}) =>
    withSurvey(healthy(), { rejectedTokens: complete([{ token, datacenter: 'dc1', ...place }]) });
  expect(actions(rejected('acl-agent/node2', { node: 'node2' }))).toEqual([['node2', 'apply']]);
  expect(actions(rejected('acl-management'))).toEqual([[undefined, 'acl-reset']]);
  const cloned = withSurvey(healthy(), {
    nodeIds: [{ datacenter: 'dc1', differing: complete([{ node: 'node4', id: 'a', registered: 'b' }]) }],
  });
  expect(actions(cloned)).toEqual([['node4', 'apply']]);
  expect(actions({ ...cloned, offers: { ...cloned.offers, agents: false } })).toEqual([['node4', undefined]]);
});

it('reports a revoked token that exists again, and a failed search as unchecked', () => {
  const revivedTokens = complete([{ accessor: 'admin', datacenter: 'dc1' }]);
  expect(actions(withSurvey(healthy(), { revivedTokens }))).toEqual([[undefined, 'rotate-all']]);
  const { problems } = liveStateOf(withSurvey(healthy(), { revivedTokens: failed('no route') }));
  expect(problems.map(({ code }) => code)).toContain('unchecked');
  expect(JSON.stringify(problems)).toContain('revoked tokens');
});

it('takes neither a lost server nor a change of the servers from a client’s host', () => {
  const work = [{ run: 'r', operation: 'destroy', who: 'ann', at: '2026-01-01', state: 'stopped' } as const];
  const formerServers = complete([{ node: 'node9', id: 'old-3', member: true }]);
  const advice = (node: string) => {
    const claiming = hostSurvey(node, { health: mapReading(health, (one) => ({ ...one, work })) });
    const seen = withSurvey(healthy(), { hosts: [claiming, hostSurvey('node9', { formerServers })] });
    return actions(seen)
      .flatMap(([, action]) => action ?? [])
      .sort();
  };
  expect(advice('node1')).toEqual(['destroy', 'wipe-returned']);
  expect(advice('node4')).toEqual(['abandon']);
});

it('reports a former server unless it is still a member, and one that was declared lost in any case', () => {
  const former = (id: string, isMember: boolean) =>
    found(
      withSurvey(healthy(), {
        hosts: [
          hostSurvey('node9', { health, formerServers: complete([{ node: 'node9', id, member: isMember }]) }),
        ],
      }),
    );
  expect(former('a', false)).toEqual([expect.stringContaining('the former server node9 is still running')]);
  expect(former('a', true)).toEqual([]);
  expect(former('old-3', true)).toEqual([expect.stringContaining('declared permanently lost')]);
  const withId = (id: string) =>
    found(
      updateServer(
        withSurvey(healthy(), { hosts: [hostSurvey('node1', { health })] }),
        'dc1',
        'node3',
        (view) => ({ ...view, self: complete({ id }) }),
      ),
    );
  expect([withId('old-3').length, withId('new-3').length]).toEqual([1, 0]);
});

it('takes two bootstrap flags for two clusters only if Raft lacks one of the servers', () => {
  const members = [...NAMES, 'node4'].map((name) => ({
    ...member(name),
    ...(name < 'node3' && { bootstrap: true as const }),
  }));
  const flagged = onAllServers(healthy(), (view) => withMemberList(view, members, 1500));
  expect(found(flagged)).toEqual([]);
  expect(
    found(onAllServers(flagged, (view) => ({ ...view, raft: complete(raft(['node1', 'node3'])) }))),
  ).toContain('error dc1 is split into 2 clusters with different data: those of node1, node2');
});

it('samples 50 agents of a large datacenter, and each of them in time', () => {
  const sample = (count: number, minutes: number) =>
    [...Array(count).keys()].filter((index) => isSampled(index, count, minutes * 60_000));
  expect([sample(7, 30).length, sample(120, 30).length]).toEqual([7, 50]);
  expect(new Set([0, 10, 20].flatMap((minutes) => sample(120, minutes))).size).toBe(120);
});

describe('a gap', () => {
  const noLogin = failed('no host login', 'no-access');
  const unvisited = withSurvey(
    withHost(healthy(), 'node4', { login: failed('no route'), container: noLogin }),
    { hosts: [hostSurvey('node4', { health: noLogin })] },
  );
  const hides = (seen: Evidence, code: LiveProblemCode, place = {}) =>
    gapsOver(seen, liveStateOf(seen).datacenters)(problem(code, { datacenter: 'dc1', ...place }, msg``))
      .length > 0;

  it('on the host of a living client is one note, and leaves the cluster healthy', () => {
    expect(statusOf(liveStateOf(unvisited))).toMatchObject({ healthy: true, warnings: [] });
    expect(found(unvisited)).toContain(
      'note containers, disks, clocks, open ports on host-node4: no host login',
    );
  });

  it('hides the problems of its rule and place, and no others', () => {
    expect(['host-node4', 'host-node1'].map((host) => hides(unvisited, 'disk-filling', { host }))).toEqual([
      true,
      false,
    ]);
    expect(hides(unvisited, 'node-failed', { node: 'node4' })).toBe(false);
    expect(hides(withReadings(healthy(), { autopilot: failed('no leader') }), 'quorum-at-risk')).toBe(true);
    expect(
      hides(
        onAllServers(healthy(), (view) => withNoAnswer(view, 'gone')),
        'check-critical',
      ),
    ).toBe(true);
  });

  it('blames the vault only if this computer lacks the tokens', () => {
    const denied = onAllServers(healthy(), (view) => ({ ...view, raft: failed('hidden', 'denied') }));
    expect(statusOf(liveStateOf(denied))).toMatchObject({
      unknown: true,
      problems: [{ code: 'access-limited' }],
    });
    expect(statusOf(liveStateOf({ ...denied, token: 'missing' }))).toMatchObject({
      unknown: true,
      problems: [{ code: 'token-needed' }],
    });
  });
});

describe('during an unfinished adoption', () => {
  const adopting = mapReading(health, (one) => ({ ...one, gone: [], adopting: true as const }));
  const seen = withSurvey(healthy(), { hosts: [hostSurvey('node2', { health: adopting })] });

  it('warns, and names the ways to finish it', () => {
    expect(found(seen)).toEqual([`warning The adoption of ${seen.name} is not finished on host-node2`]);
    expect(actions(seen)).toEqual([[undefined, 'adoption']]);
  });

  it('does not advise an apply for a container that the old agent has replaced', () => {
    expect(actions(withContainers(seen, { node2: 'missing' }))).toContainEqual(['node2', 'adoption']);
    expect(actions(withContainers(seen, { node3: 'missing' }))).toContainEqual(['node3', 'apply']);
  });
});
