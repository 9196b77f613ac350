import { describe, expect, it } from 'vitest';
import {
  type Evidence,
  lastKnown,
  PENDING,
  updateDatacenter,
  updateServer,
} from '../../../src/shared/live/evidence.js';
import { type ClusterStatus, type ObservedCheck, statusOf } from '../../../src/shared/live/index.js';
import { problem } from '../../../src/shared/live/problems.js';
import { withSafeHints } from '../../../src/shared/live/server-sets.js';
import { complete } from '../../../src/shared/reading.js';
import { actionsOf, english, msg, suggest } from '../../../src/shared/text/index.js';
import {
  failed,
  healthy,
  hostSurvey,
  leaderAt,
  liveStateOf,
  member,
  NAMES,
  planned,
  raft,
  withContainers,
  withDocument,
  withHost,
  withLeader,
  withMemberList,
  withNoAnswer,
  withSurvey,
} from './fixture.js';

const statusAfter = (seen: Evidence): ClusterStatus => statusOf(liveStateOf(seen));
const output = ({ problems }: Pick<ClusterStatus, 'problems'>): string[] =>
  problems.map(({ message }) => english(message));

const withoutNode3 = ({ name, nodes }: (typeof planned)['datacenters'][number]) => ({
  name,
  nodes: nodes.filter((node) => node.name !== 'node3'),
});

describe('the status', () => {
  it('of a healthy cluster matches the live state, with no problems', () => {
    const status = statusAfter(healthy('node2'));
    expect(status).toMatchObject({ cluster: 'shop', healthy: true, problems: [], warnings: [], notes: [] });
    expect(status.datacenters[0]).toMatchObject({ name: 'dc1', leader: 'node2' });
    expect(status.datacenters[0]?.nodes[1]).toEqual({
      name: 'node2',
      role: 'server',
      address: '10.0.0.2',
      status: 'alive',
      voter: true,
      leader: true,
      version: '99.0.0',
    });
  });

  it('has no leader as long as one server that answers names another', () => {
    const problem = 'the responding servers of dc1 do not agree on a leader';
    const status = statusAfter(
      updateServer(healthy(), 'dc1', 'node3', (view) => withLeader(view, leaderAt('node3'), 1000)),
    );
    expect([status.datacenters[0]?.leader, status.healthy, output(status)]).toEqual([null, false, [problem]]);
    // The same address in another notation.
    const same = updateServer(healthy(), 'dc1', 'node3', (view) =>
      withLeader(view, '[::ffff:10.0.0.1]:8300', 1000),
    );
    expect(statusAfter(same).datacenters[0]?.leader).toBe('node1');
  });

  it('immediately names the missing servers when quorum is lost, with a remedy', () => {
    // Gossip has not noticed yet that node3 is gone.
    let seen = updateServer(healthy(), 'dc1', 'node3', (view) => withNoAnswer(view, 'no route'));
    seen = updateServer(seen, 'dc1', 'node2', (view) => withNoAnswer(view, 'no route'));
    seen = updateServer(seen, 'dc1', 'node1', (view) => withLeader(view, '', 1500));
    const loss =
      /^dc1 has lost quorum: 1 of 3 voters are alive, and Consul needs 2 for a leader\. Missing: node2, node3$/;
    expect(output(statusAfter(seen))).toEqual([
      expect.stringMatching(loss),
      'node2 does not respond: no route',
      'node3 does not respond: no route',
    ]);
    expect(actionsOf(statusAfter(seen).problems[0]?.hint ?? '')).toEqual(['apply', 'recover']);
    // An unfinished reset cannot continue without a leader, so it must not hide that advice.
    const reset = problem(
      'work-unfinished',
      { datacenter: '' },
      msg`unfinished`,
      msg`${suggest('acl-reset')}`,
    );
    const { problems } = statusAfter(seen);
    expect(withSafeHints([reset, ...problems])[1]).toEqual(problems[0]);
    // An election: the voters are there.
    const voting = NAMES.reduce(
      (before, name) => updateServer(before, 'dc1', name, (view) => withLeader(view, '', 1500)),
      healthy(),
    );
    expect(liveStateOf(voting).problems.map(({ code }) => code)).toEqual(['no-leader']);
  });

  it('does not call the quorum lost while a leader confirms itself', () => {
    // This computer cannot reach node3, which follows node1; node2 has not joined.
    let seen = updateServer(healthy('node1'), 'dc1', 'node3', (view) => withNoAnswer(view, 'no route'));
    seen = updateServer(seen, 'dc1', 'node2', (view) => withLeader(view, '', 1500));
    seen = updateServer(seen, 'dc1', 'node1', (view) =>
      withMemberList(
        view,
        [member('node1'), member('node2', 'failed'), member('node3'), member('node4')],
        1500,
      ),
    );
    const codes = statusAfter(seen).problems.map(({ code }) => code);
    expect(codes).toEqual(['node-failed', 'node-unreachable']);
  });

  it('explains why a server does not respond, and what Consul reports about it', () => {
    let seen = updateServer(healthy(), 'dc1', 'node3', (view) => withNoAnswer(view, 'no route'));
    for (const name of ['node1', 'node2'])
      seen = updateServer(seen, 'dc1', name, (view) =>
        withMemberList(
          view,
          [member('node1'), member('node2'), member('node3', 'failed'), member('node4')],
          1500,
        ),
      );
    expect(output(statusAfter(seen))).toEqual(['node3 has failed: no route']);
  });

  it('reports that no server responds, and draws no other conclusion', () => {
    let seen = healthy();
    for (const name of NAMES)
      seen = updateServer(seen, 'dc1', name, (view) => ({
        ...withNoAnswer(view, 'cut off'),
        members: PENDING,
        raft: PENDING,
      }));
    const status = statusAfter(seen);
    expect(status.datacenters[0]?.leader).toBeNull();
    expect(output(status)).toEqual([
      'no server of dc1 responds, so its leader is unknown',
      'node1 does not respond: cut off',
      'node2 does not respond: cut off',
      'node3 does not respond: cut off',
    ]);
  });

  it('judges a client unknown to Consul by whether it responds', () => {
    let seen = healthy();
    for (const name of NAMES)
      seen = updateServer(seen, 'dc1', name, (view) =>
        withMemberList(
          view,
          NAMES.map((one) => member(one)),
          1500,
        ),
      );
    expect(output(statusAfter(seen))).toEqual(['node4 is not a member of the cluster']);
    const silent = withSurvey(seen, {
      agents: [{ datacenter: 'dc1', node: 'node4', silent: true, unsynced: PENDING, dnsDenied: PENDING }],
    });
    expect(output(statusAfter(silent))).toEqual(['node4 does not respond']);
  });

  it.each([true, false])('counts denied DNS as an error if the document asks for DNS: %s', (needsDns) => {
    const agents = NAMES.map((node) => ({
      datacenter: 'dc1',
      node,
      silent: false,
      unsynced: complete([]),
      dnsDenied: complete(true),
    }));
    expect(statusAfter({ ...withSurvey(healthy(), { agents }), needsDns }).healthy).toBe(!needsDns);
  });

  it('reports non-voting servers and unknown members', () => {
    let seen = healthy();
    for (const name of NAMES)
      seen = updateServer(seen, 'dc1', name, (view) => ({
        ...withMemberList(
          view,
          [...(lastKnown(view.members) ?? []), member('node9'), member('node8', 'left')],
          1500,
        ),
        raft: complete(raft(['node1', 'node2'])),
      }));
    const status = statusAfter(seen);
    expect(output(status)).toEqual([
      'node3 is not a voter',
      'node9 (10.0.0.9) is a member but not in the document',
    ]);
    expect(status.datacenters[0]?.nodes.map(({ name }) => name)).toEqual([...NAMES, 'node4']);
  });

  it('distinguishes a failing service from one in maintenance', () => {
    const check = (more: Partial<ObservedCheck>): ObservedCheck => ({
      node: 'node1',
      id: 'up',
      name: 'up',
      status: 'critical',
      output: 'refused\nmore',
      serviceId: 'web-1',
      service: 'web',
      ...more,
    });
    const checks = [
      check({}),
      check({ id: '_service_maintenance:web-2', serviceId: 'web-2', output: 'new disk' }),
      check({ id: '_node_maintenance', serviceId: '', service: '', output: 'moving' }),
    ];
    const status = statusAfter(
      updateDatacenter(healthy(), 'dc1', (entry) => ({ ...entry, checks: complete(checks) })),
    );
    expect(output(status)).toEqual(['service web (web-1) on node1 is critical: up: refused']);
    expect(status.notes.map(({ message }) => english(message))).toEqual([
      'node1 is in maintenance: moving',
      'web (web-2) on node1 is in maintenance: new disk',
    ]);
    expect(status.datacenters[0]?.nodes[0]?.maintenance).toBe('moving');
  });

  it('warns about failure tolerance and certificates while the cluster stays healthy', () => {
    const security = { gossip: true, tls: true, certificateEnds: '2026-01-09', endsSoon: true };
    let seen = updateServer(healthy(), 'dc1', 'node1', (view) => ({ ...view, self: complete({ security }) }));
    for (const name of NAMES)
      seen = updateServer(seen, 'dc1', name, (view) => ({
        ...withMemberList(view, [member('node1'), member('node2'), member('node4')], 1500),
        raft: complete(raft(['node1', 'node2'])),
      }));
    const two = { ...planned, datacenters: planned.datacenters.map(withoutNode3) };
    const status = statusOf(liveStateOf(withDocument(seen, two)));
    expect([status.healthy, output({ problems: status.warnings })]).toEqual([
      true,
      ['dc1: losing one more server stops writes', 'the certificate of node1 expires at 2026-01-09'],
    ]);
  });

  it('names services of the document that are not registered, once the catalog is read', () => {
    const wanted = {
      ...planned,
      datacenters: planned.datacenters.map(({ name, nodes }) => ({
        name,
        nodes: nodes.map((node) => ({ ...node, services: node.name === 'node4' ? ['web', 'db'] : [] })),
      })),
    };
    const instance = { service: 'web', node: 'node4', id: 'web', address: '', port: 80, tags: [] };
    const after = (instances: (typeof instance)[] | null) => {
      const seen = updateDatacenter(healthy(), 'dc1', (entry) => ({
        ...entry,
        instances: instances === null ? PENDING : complete(instances),
      }));
      return output(statusOf(liveStateOf(withDocument(seen, wanted))));
    };
    expect(after(null)).toEqual([]);
    expect(after([instance])).toEqual(['service db of node4 is in the document, but not registered']);
  });

  it('uses the log to explain why an agent is down, instead of calling it unresponsive', () => {
    const cause = { message: msg`its file is not valid`, hint: msg`Correct it.` };
    const silent = updateServer(healthy(), 'dc1', 'node3', (view) => withNoAnswer(view, 'refused'));
    const stopped = withContainers(silent, { node3: 'exited' });
    expect(output(statusAfter(stopped))).toEqual(['the container of node3 has stopped']);
    for (const seen of [
      withSurvey(silent, { hosts: [hostSurvey('node3', { cause })] }),
      withContainers(silent, { node3: { state: 'exited', cause } }),
    ])
      expect(statusAfter(seen).problems).toMatchObject([{ node: 'node3', ...cause }]);
  });

  it('names a host that cannot be reached once, without its agents', () => {
    const silent = updateServer(healthy(), 'dc1', 'node3', (view) => withNoAnswer(view, 'no channel'));
    expect(output(statusAfter(withHost(silent, 'node3', { login: failed('no route') })))).toEqual([
      'host-node3 is unreachable: no route',
    ]);
  });
});
