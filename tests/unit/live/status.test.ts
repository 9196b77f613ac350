import { describe, expect, it } from 'vitest';
import {
  buildSnapshot,
  type CheckSeen,
  type ClusterSeen,
  type ClusterStatus,
  inDatacenter,
  inServer,
  problem,
  sawLeader,
  sawMembers,
  sawSilence,
  statusOf,
} from '../../../src/shared/live/index.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { healthy, leaderAt, member, NAMES, planned, raft, snapshotOf } from './fixture.js';

const statusAfter = (seen: ClusterSeen): ClusterStatus => statusOf(snapshotOf(seen));
const said = ({ problems }: Pick<ClusterStatus, 'problems'>): string[] =>
  problems.map(({ message }) => english(message));

const withoutNode3 = ({ name, nodes }: (typeof planned)['datacenters'][number]) => ({
  name,
  nodes: nodes.filter((node) => node.name !== 'node3'),
});

describe('the status', () => {
  it('of a healthy cluster is the live view’s picture, without a problem', () => {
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
      version: '1.8.7',
    });
  });

  it('has no leader as long as one server that answers names another', () => {
    const problem = 'the responding servers of dc1 do not agree on a leader';
    const status = statusAfter(
      inServer(healthy(), 'dc1', 'node3', (view) => sawLeader(view, leaderAt('node3'), 1000)),
    );
    expect([status.datacenters[0]?.leader, status.healthy, said(status)]).toEqual([null, false, [problem]]);
    // The same address in another notation.
    const same = inServer(healthy(), 'dc1', 'node3', (view) =>
      sawLeader(view, '[::ffff:10.0.0.1]:8300', 1000),
    );
    expect(statusAfter(same).datacenters[0]?.leader).toBe('node1');
  });

  it('says who is missing when the quorum is lost, at once, and what helps', () => {
    // Gossip has not noticed yet that node3 is gone.
    let seen = inServer(healthy(), 'dc1', 'node3', (view) => sawSilence(view, 'no route'));
    seen = inServer(seen, 'dc1', 'node2', (view) => sawSilence(view, 'no route'));
    seen = inServer(seen, 'dc1', 'node1', (view) => sawLeader(view, '', 1500));
    const loss =
      /^dc1 has lost quorum: 1 of 3 voters are alive, and Consul needs 2 for a leader\. Missing: node2, node3\./;
    expect(said(statusAfter(seen))).toEqual([
      expect.stringMatching(loss),
      'node2 does not respond: no route',
      'node3 does not respond: no route',
    ]);
    // An election: the voters are there.
    const voting = NAMES.reduce(
      (before, name) => inServer(before, 'dc1', name, (view) => sawLeader(view, '', 1500)),
      healthy(),
    );
    expect(snapshotOf(voting).problems.map(({ code }) => code)).toEqual(['no-leader']);
  });

  it('does not call the quorum lost while a leader confirms itself', () => {
    // This computer cannot reach node3, which follows node1; node2 has not joined.
    let seen = inServer(healthy('node1'), 'dc1', 'node3', (view) => sawSilence(view, 'no route'));
    seen = inServer(seen, 'dc1', 'node2', (view) => sawLeader(view, '', 1500));
    seen = inServer(seen, 'dc1', 'node1', (view) =>
      sawMembers(view, [member('node1'), member('node2', 'failed'), member('node3'), member('node4')], 1500),
    );
    const codes = statusAfter(seen).problems.map(({ code }) => code);
    expect(codes).toEqual(['node-failed', 'node-unreachable']);
  });

  it('says why a server is silent, and what Consul says of it', () => {
    let seen = inServer(healthy(), 'dc1', 'node3', (view) => sawSilence(view, 'no route'));
    for (const name of ['node1', 'node2'])
      seen = inServer(seen, 'dc1', name, (view) =>
        sawMembers(
          view,
          [member('node1'), member('node2'), member('node3', 'failed'), member('node4')],
          1500,
        ),
      );
    expect(said(statusAfter(seen))).toEqual(['node3 has failed: no route']);
  });

  it('says that nobody answers, and claims nothing else', () => {
    let seen = healthy();
    for (const name of NAMES)
      seen = inServer(seen, 'dc1', name, (view) => ({
        ...sawSilence(view, 'cut off'),
        members: null,
        raft: undefined,
      }));
    const status = statusAfter(seen);
    expect(status.datacenters[0]?.leader).toBeNull();
    expect(said(status)).toEqual([
      'no server of dc1 responds, so its leader is unknown',
      'node1 does not respond: cut off',
      'node2 does not respond: cut off',
      'node3 does not respond: cut off',
    ]);
  });

  it('counts a client that Consul does not know by whether it answers', () => {
    let seen = healthy();
    for (const name of NAMES)
      seen = inServer(seen, 'dc1', name, (view) =>
        sawMembers(
          view,
          NAMES.map((one) => member(one)),
          1500,
        ),
      );
    expect(said(statusAfter(seen))).toEqual(['node4 is not a member of the cluster']);
    const silent = inDatacenter(seen, 'dc1', (entry) => ({ ...entry, silentClients: ['node4'] }));
    expect(said(statusAfter(silent))).toEqual(['node4 does not respond']);
  });

  it('names voters that are none, strangers, and answers that it could not read', () => {
    let seen = healthy();
    for (const name of NAMES)
      seen = inServer(seen, 'dc1', name, (view) => ({
        ...sawMembers(view, [...(view.members ?? []), member('node9'), member('node8', 'left')], 1500),
        raft: raft(['node1', 'node2']),
      }));
    const status = statusAfter({
      ...seen,
      found: [problem('unreadable', { datacenter: 'dc1', node: 'node1' }, msg`odd`)],
    });
    expect(said(status)).toEqual([
      'node3 is not a voter',
      'node9 (10.0.0.9) is a member but not in the document',
      'odd',
    ]);
    expect(status.datacenters[0]?.nodes.map(({ name }) => name)).toEqual([...NAMES, 'node4']);
  });

  it('tells a service that fails from one in maintenance', () => {
    const check = (more: Partial<CheckSeen>): CheckSeen => ({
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
    const status = statusAfter(inDatacenter(healthy(), 'dc1', (entry) => ({ ...entry, checks })));
    expect(said(status)).toEqual(['service web (web-1) on node1 is critical: up: refused']);
    expect(status.notes.map(({ message }) => english(message))).toEqual([
      'node1 is in maintenance: moving',
      'web (web-2) on node1 is in maintenance: new disk',
    ]);
    expect(status.datacenters[0]?.nodes[0]?.maintenance).toBe('moving');
  });

  it('warns of the next loss and of certificates, and the cluster is healthy all the same', () => {
    const security = { gossip: true, tls: true, certificateEnds: '2026-01-09', endsSoon: true };
    let seen = inServer(healthy(), 'dc1', 'node1', (view) => ({ ...view, security }));
    for (const name of NAMES)
      seen = inServer(seen, 'dc1', name, (view) => ({
        ...sawMembers(view, [member('node1'), member('node2'), member('node4')], 1500),
        raft: raft(['node1', 'node2']),
      }));
    const two = { ...planned, datacenters: planned.datacenters.map(withoutNode3) };
    const status = statusOf(buildSnapshot(two, seen, null, 2000));
    expect([status.healthy, said({ problems: status.warnings })]).toEqual([
      true,
      [
        'dc1: losing one more server stops writes',
        'the certificate of node1 expires at 2026-01-09; the next apply renews it',
      ],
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
      const seen = inDatacenter(healthy(), 'dc1', (entry) => ({ ...entry, instances }));
      return said(statusOf(buildSnapshot(wanted, seen, null, 2000)));
    };
    expect(after(null)).toEqual([]);
    expect(after([instance])).toEqual([
      'service db of node4 is in the document, but not registered; the next apply registers it',
    ]);
  });

  it('says by the log why an agent does not run, instead of that it is silent', () => {
    const cause = { message: msg`its file is not valid`, hint: msg`Correct it.` };
    const silent = inServer(healthy(), 'dc1', 'node3', (view) => sawSilence(view, 'refused'));
    const stopped = { ...silent, containers: { node3: 'exited' as const } };
    expect(said(statusAfter(stopped))).toEqual(['the container of node3 has stopped']);
    for (const seen of [silent, stopped])
      expect(statusAfter({ ...seen, causes: { node3: cause } }).problems).toMatchObject([
        { node: 'node3', ...cause },
      ]);
  });

  it('names a host that cannot be reached once, without its agents', () => {
    const silent = inServer(healthy(), 'dc1', 'node3', (view) => sawSilence(view, 'no channel'));
    const hosts = silent.hosts.map((host) =>
      host.name === 'host-node3' ? { ...host, problem: 'no route' } : host,
    );
    expect(said(statusAfter({ ...silent, hosts }))).toEqual(['host-node3 is unreachable: no route']);
  });
});
