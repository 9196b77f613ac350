import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type Evidence,
  lastKnown,
  PENDING,
  updateDatacenter,
  updateServer,
} from '../../../src/shared/live/evidence.js';
import {
  diffLive,
  type EventMemory,
  type LiveState,
  type LiveStatus,
  type ObservedCheck,
} from '../../../src/shared/live/index.js';
import { reuse } from '../../../src/shared/live/merge.js';
import { complete } from '../../../src/shared/reading.js';
import {
  emptyObservation,
  healthy,
  leaderAt,
  liveStateOf,
  member,
  NAMES,
  planned,
  raft,
  withContainers,
  withLeader,
  withMemberList,
  withNoAnswer,
  withReadings,
} from './fixture.js';

const everywhere = (seen: Evidence, change: Parameters<typeof updateServer>[3]): Evidence =>
  NAMES.reduce((all, name) => updateServer(all, 'dc1', name, change), seen);

const leads = (seen: Evidence, name: string, now = 3000): Evidence =>
  everywhere(seen, (view) => withLeader(view, name === '' ? '' : leaderAt(name), now));
const statuses = (seen: Evidence, status: Record<string, LiveStatus>, now = 3000): Evidence =>
  everywhere(seen, (view) =>
    withMemberList(
      view,
      [...NAMES, 'node4'].map((name) => member(name, status[name] ?? 'alive')),
      now,
    ),
  );

/** Returns the kinds of events for a sequence of states. */
function story(...states: readonly Evidence[]): string[] {
  let before: LiveState | null = null;
  const memory: EventMemory = new Map();
  return states.flatMap((state) => {
    const after: LiveState = liveStateOf(state, before);
    const events = diffLive(before, after, memory);
    before = after;
    return events.map((event) => [event.kind, event.node ?? event.to ?? event.from].join(' '));
  });
}

describe('change events', () => {
  it('are absent for the first state and for an unchanged state', () => {
    expect(story(healthy(), healthy())).toEqual([]);
    expect(diffLive(null, liveStateOf(healthy()))).toEqual([]);
  });

  it('include the number of remaining voters', () => {
    const before = liveStateOf(healthy());
    const after = liveStateOf(statuses(healthy(), { node3: 'failed' }), before, 5000);
    expect(diffLive(before, after)).toEqual([
      {
        at: new Date(5000).toISOString(),
        kind: 'node-failed',
        datacenter: 'dc1',
        node: 'node3',
        from: 'alive',
        to: 'failed',
        votersAlive: 2,
        voters: 3,
      },
    ]);
  });

  it('claim no loss of quorum while autopilot doubts the follower of a new leader', () => {
    const autopilot = complete([{ name: 'node2', address: leaderAt('node2') }]);
    const seen = withReadings(statuses(healthy(), { node3: 'failed' }), { autopilot });
    const [event] = diffLive(liveStateOf(healthy()), liveStateOf(seen));
    expect([event?.kind, event?.votersAlive]).toEqual(['node-failed', undefined]);
    const lost = leads(statuses(healthy(), { node2: 'failed', node3: 'failed' }), '');
    expect(diffLive(liveStateOf(healthy()), liveStateOf(lost))[0]).toMatchObject({
      votersAlive: 1,
      voters: 3,
    });
  });

  it('a leader is lost, and moves', () => {
    const seen = healthy('node1');
    expect(story(seen, leads(seen, ''), leads(seen, 'node3', 4000))).toEqual([
      'leader-lost node1',
      'leader-moved node3',
    ]);
    expect(story(seen, leads(seen, 'node2'))).toEqual(['leader-moved node2']);
    expect(story(seen, leads(seen, ''), leads(seen, 'node1', 4000))).toEqual([
      'leader-lost node1',
      'leader-elected node1',
    ]);
  });

  it('a first leader is elected', () => {
    expect(story(leads(healthy(), ''), leads(healthy(), 'node2', 4000))).toEqual(['leader-elected node2']);
  });

  it('the first answer shows an election only if its leader was seen down', () => {
    const silent = (node1: 'missing' | 'running') => withContainers(emptyObservation(planned, 0), { node1 });
    expect(story(silent('running'), healthy('node1'))).toEqual([]);
    expect(story(silent('missing'), silent('running'), healthy('node1'))).toEqual([
      'container-started node1',
      'leader-elected node1',
    ]);
  });

  it('nodes fail, come back, leave and join', () => {
    const seen = healthy();
    expect(
      story(
        seen,
        statuses(seen, { node2: 'failed' }),
        seen,
        statuses(seen, { node4: 'left' }, 4000),
        statuses(seen, { node4: 'alive' }, 5000),
      ),
    ).toEqual(['node-failed node2', 'node-alive node2', 'node-left node4', 'node-alive node4']);
    const more = everywhere(seen, (view) =>
      withMemberList(
        view,
        [...NAMES, 'node4', 'node9'].map((name) => member(name)),
        4000,
      ),
    );
    expect(story(seen, more, seen)).toEqual(['node-joined node9', 'node-left node9']);
  });

  it('voters come and go', () => {
    const seen = healthy();
    const fewer = everywhere(seen, (view) => ({ ...view, raft: complete(raft(['node1', 'node2'], 2)) }));
    const again = everywhere(seen, (view) => ({ ...view, raft: complete(raft(NAMES, 3)) }));
    expect(story(seen, fewer, again)).toEqual(['voter-removed node3', 'voter-added node3']);
    // First learning who votes is not a change.
    const unknown = everywhere(seen, (view) => ({ ...view, raft: PENDING }));
    expect(story(unknown, seen)).toEqual([]);
  });

  it('checks turn critical and recover; serfHealth is reported as a node event', () => {
    const check = (id: string, status: ObservedCheck['status']): ObservedCheck => ({
      node: 'node2',
      id,
      name: id,
      status,
      output: '',
      serviceId: '',
      service: '',
    });
    const checks = (...list: ObservedCheck[]): Evidence =>
      updateDatacenter(healthy(), 'dc1', (datacenter) => ({ ...datacenter, checks: complete(list) }));
    expect(
      story(
        checks(check('disk', 'passing'), check('serfHealth', 'passing')),
        checks(check('disk', 'critical'), check('serfHealth', 'critical')),
        checks(check('disk', 'warning')),
        checks(check('disk', 'critical')),
        checks(check('disk', 'passing')),
        checks(),
      ),
    ).toEqual(['check-critical node2', 'check-critical node2', 'check-passing node2']);
    const [passing, critical] = [checks(check('disk', 'passing')), checks(check('disk', 'critical'))];
    // An agent that restarts leaves the catalog, and registers its checks as critical.
    for (const between of [[checks(check('disk', 'warning'))], [checks()], [checks(), critical]])
      expect(story(passing, critical, ...between, passing, passing)).toEqual([
        'check-critical node2',
        'check-passing node2',
      ]);
    expect(story(checks(), critical, passing)).toEqual([]);
  });

  it('containers stop and start, and an unreachable engine does not count as a stop', () => {
    const container = (state: 'running' | 'exited' | null): Evidence =>
      withContainers(healthy(), { node3: state });
    expect(
      story(
        container('running'),
        container('exited'),
        container('running'),
        container(null),
        container('running'),
      ),
    ).toEqual(['container-stopped node3', 'container-started node3']);
  });

  it('contact is lost and restored, with the changes in between', () => {
    const seen = healthy();
    const silent = everywhere(seen, (view) => withNoAnswer(view, 'gone'));
    const back = statuses(leads(healthy(), 'node2', 9000), { node1: 'failed' }, 9000);
    expect(story(seen, silent, back).map((event) => event.split(' ')[0])).toEqual([
      'stale',
      'fresh',
      'node-failed',
      'leader-moved',
    ]);
    // The first observation is not a recovery.
    expect(story(emptyObservation(planned, 0), seen)).toEqual([]);
  });
});

describe('any sequence of answers', () => {
  type Act =
    | { readonly kind: 'leader'; readonly of: string; readonly to: string }
    | { readonly kind: 'silent'; readonly of: string }
    | { readonly kind: 'members'; readonly of: string; readonly node: string; readonly status: LiveStatus };
  const name = fc.constantFrom(...NAMES);
  const act: fc.Arbitrary<Act> = fc.oneof(
    fc.record({ kind: fc.constant('leader' as const), of: name, to: fc.constantFrom(...NAMES, '') }),
    fc.record({ kind: fc.constant('silent' as const), of: name }),
    fc.record({
      kind: fc.constant('members' as const),
      of: name,
      node: name,
      status: fc.constantFrom<LiveStatus>('alive', 'failed', 'left'),
    }),
  );

  function apply(seen: Evidence, step: Act, now: number): Evidence {
    return updateServer(seen, 'dc1', step.of, (view) => {
      if (step.kind === 'silent') return withNoAnswer(view, 'gone');
      if (step.kind === 'leader') return withLeader(view, step.to === '' ? '' : leaderAt(step.to), now);
      const members = (lastKnown(view.members) ?? []).map((entry) =>
        entry.name === step.node ? { ...entry, status: step.status } : entry,
      );
      return withMemberList(view, members, now);
    });
  }

  it('gives events that lead from each state to the next, and none without a change', async () => {
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 40 }), (steps) => {
        let seen = healthy();
        let before = liveStateOf(seen);
        steps.forEach((step, index) => {
          seen = apply(seen, step, 3000 + index);
          const after = liveStateOf(seen, before, 3000 + index);
          const events = diffLive(before, after);
          const old = before.datacenters[0];
          const now = after.datacenters[0];
          if (old === undefined || now === undefined) throw new Error('no datacenter');
          // At most one leader event, and only if the leader has changed.
          const reported = events.filter((event) => event.kind.startsWith('leader-'));
          expect(reported).toHaveLength(old.leader === now.leader ? 0 : 1);
          if (now.leader === null && reported.length > 0) expect(reported[0]?.from).toBe(old.leader);
          if (now.leader !== null && reported.length > 0) expect(reported[0]?.to).toBe(now.leader);
          for (const node of now.nodes) {
            const was = old.nodes.find((entry) => entry.name === node.name)?.status;
            const about = events.filter(
              (event) => event.node === node.name && event.kind.startsWith('node-'),
            );
            expect(about).toHaveLength(was === node.status ? 0 : 1);
          }
          expect(events.some((event) => event.kind === 'stale')).toBe(
            old.staleSince === null && now.staleSince !== null,
          );
          expect(now.leader === null || now.nodes.filter((node) => node.leader).length === 1).toBe(true);
          expect(reuse(before, after)).toEqual(after);
          before = after;
        });
      }),
    );
  });

  it('reuses every unchanged value', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.jsonValue(), (a, b) => {
        expect(reuse(a, b)).toEqual(b);
        expect(reuse(a, structuredClone(a))).toBe(a);
      }),
    );
  });
});
