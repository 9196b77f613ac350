/** What an operation waits for, given the evidence before and after its change. */
import { describe, expect, it } from 'vitest';
import { type Evidence, updateServer } from '../../../src/shared/live/evidence.js';
import { type CheckStatus, type LiveStatus, SERF } from '../../../src/shared/live/index.js';
import { complete, unavailable } from '../../../src/shared/reading.js';
import { ALL_CONDITIONS, type Expectation, pendingLines } from '../../../src/shared/settled/pending.js';
import { type ServiceComparison, stillPending, unmetIn } from '../../../src/shared/settled/unmet.js';
import { english } from '../../../src/shared/text/index.js';
import {
  failed,
  healthy,
  leaderAt,
  member,
  NAMES,
  onAllServers,
  raft,
  withContainers,
  withLeader,
  withMemberList,
  withReadings,
} from '../live/fixture.js';

const NODES = [...NAMES, 'node4'];
const EVERYTHING: Expectation = { datacenters: ['dc1'], conditions: ALL_CONDITIONS, withinMs: 0 };

/** Gives each node a passing `serfHealth` check, unless another status or none is given for it. */
const withSerf = (seen: Evidence, other: Record<string, CheckStatus | null> = {}): Evidence =>
  withReadings(seen, {
    checks: complete(
      Object.entries({
        ...Object.fromEntries(NODES.map((node) => [node, 'passing' as const])),
        ...other,
      }).flatMap(([node, status]) =>
        status === null ? [] : { node, id: SERF, name: '', status, output: '', serviceId: '', service: '' },
      ),
    ),
  });
const settled = withSerf(healthy());
const withClient = (status: LiveStatus): Evidence =>
  onAllServers(settled, (view) =>
    withMemberList(view, [...NAMES.map((name) => member(name)), member('node4', status)], 1500),
  );
const leaderless = onAllServers(settled, (view) => withLeader(view, '', 1500));
const services = (differing: ServiceComparison['differing']): ServiceComparison[] => [
  { datacenter: 'dc1', node: 'node4', differing },
];

function waitsFor(now: Evidence, expectation: Partial<Expectation> = {}, before?: Evidence): string[] {
  const { pending, isOver } = stillPending(
    unmetIn(now),
    { ...EVERYTHING, ...expectation },
    before && unmetIn(before),
  );
  expect(isOver).toBe(pending.length === 0);
  return pending.map(({ condition, message }) => `${condition}: ${english(message)}`);
}

describe('a cluster has not settled', () => {
  it.each<[string, Evidence, string]>([
    ['without a leader', leaderless, 'leader: dc1 has no leader: Consul rejects writes'],
    [
      'while a server knows no leader',
      updateServer(settled, 'dc1', 'node2', (view) => withLeader(view, '', 1500)),
      'leader: node2: reports no leader',
    ],
    [
      'while a server has no vote',
      onAllServers(settled, (view) => ({ ...view, raft: complete(raft(['node1', 'node2'])) })),
      'voters: node3 is not a voter',
    ],
    [
      'while autopilot calls the new leader unhealthy',
      withReadings(settled, { autopilot: complete([{ name: 'node1', address: leaderAt('node1') }]) }),
      'voters: node1 is not healthy yet',
    ],
    ['while a node is not alive', withClient('failed'), 'members: node4 is not alive in the LAN gossip pool'],
    [
      'while the catalog calls a failed node alive',
      withClient('failed'),
      'catalog: the catalog still lists node4 as alive',
    ],
    [
      'while the catalog has a former node',
      withSerf(settled, { old: 'passing' }),
      'catalog: the catalog still lists old as alive',
    ],
    [
      'until the leader has registered a member',
      withSerf(settled, { node2: null }),
      'catalog: the catalog does not list node2 as alive yet',
    ],
    [
      'while a server rejects the token',
      updateServer(settled, 'dc1', 'node3', (view) => ({ ...view, self: failed('ACL not found') })),
      'tokens: the state of node3 is unknown: ACL not found',
    ],
  ])('%s', (_, evidence, reason) => {
    expect(waitsFor(evidence, {}, settled)).toContain(reason);
  });

  it('while a service without a check differs from the catalog, or cannot be compared', () => {
    const after = (differing: ServiceComparison['differing']) =>
      pendingLines(
        stillPending(
          unmetIn(settled, services(differing)),
          EVERYTHING,
          unmetIn(settled, services(complete(['a']))),
        ).pending,
      ).map(english);
    expect(after(complete([]))).toEqual([]);
    // An interrupted restore may have left this entry outdated before.
    expect(after(complete(['a']))).toEqual([
      'Still pending: the catalog and DNS are outdated for service a on node4',
    ]);
    expect(after(complete(['web']))).toEqual([
      'Still pending: the catalog and DNS are outdated for service web on node4',
    ]);
    expect(after(failed('timeout'))).toEqual(['Still pending: the state of node4 is unknown: timeout']);
    expect(after(failed('no permission', 'denied'))).toEqual([]);
  });
});

describe('the wait', () => {
  const down = withSerf(withClient('failed'), { node4: 'critical' });

  it('ends at once for a healthy cluster', () => {
    expect(waitsFor(settled)).toEqual([]);
  });

  it('ignores a problem that existed before', () => {
    expect(waitsFor(down, {}, down)).toEqual([]);
    expect(waitsFor(down, {}, settled)).toEqual(['members: node4 is not alive in the LAN gossip pool']);
  });

  it('covers only the declared conditions, datacenters and nodes', () => {
    expect(waitsFor(down, { conditions: ['leader', 'catalog'] })).toEqual([]);
    expect(waitsFor(down, { datacenters: ['dc2'] })).toEqual([]);
    expect(waitsFor(down, { nodes: { changed: ['node1'], others: ['node2'] } })).toEqual([]);
    expect(waitsFor(withClient('failed'), { nodes: { changed: ['node1'], others: ['node4'] } })).toEqual([
      'members: node4 is not alive in the LAN gossip pool',
    ]);
  });

  it('ends, and names the cause, if a container is stopped or the user’s token is gone', () => {
    const stopped = withContainers(withClient('failed'), { node4: 'exited' });
    expect(stillPending(unmetIn(stopped), EVERYTHING)).toMatchObject({
      isOver: true,
      pending: [{ condition: 'members', node: 'node4' }],
    });
    const checks = unavailable({ cause: 'failed', reason: 'ACL not found', answer: 'unknown-token' });
    const isOver = (token: Evidence['token']) =>
      stillPending(unmetIn({ ...withReadings(settled, { checks }), token }), EVERYTHING).isOver;
    expect([isOver('given'), isOver('own')]).toEqual([true, false]);
  });
});
