/** Problems of a cluster whose agents are all alive, and the messages for agents that differ from the document. */
import { describe, expect, it } from 'vitest';
import type { ClusterSecrets } from '../../../src/main/cluster/secrets/index.js';
import { formerServerProblems } from '../../../src/main/cluster/sessions/host-faults.js';
import { nodeIdProblems, tokenProblems } from '../../../src/main/cluster/sessions/identities.js';
import { nodeLocations } from '../../../src/main/cluster/sessions/servers.js';
import type { ConsulApi } from '../../../src/main/consul/client.js';
import type { HostConnection, HttpRequest } from '../../../src/main/host/types.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../../src/shared/desired/index.js';
import {
  type LiveProblem,
  type ObservedCluster,
  type ObservedMember,
  statusOf,
  updateServer,
  withLeader,
  withMemberList,
} from '../../../src/shared/live/index.js';
import { english } from '../../../src/shared/text/index.js';
import { newTopology } from '../../../src/shared/topology/index.js';
import { healthy, leaderAt, liveStateOf, member, NAMES, raft } from './fixture.js';

const topology = newTopology({
  name: 'shop',
  hosts: [1, 2, 3].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` })),
});
const places = nodeLocations(topology);
const output = (problems: readonly LiveProblem[]): string[] =>
  problems.map(({ message }) => english(message));
const repairs = (problems: readonly LiveProblem[]) =>
  problems.map(({ node, hint = '' }) => [node, /raftyard ([\w-]+)/.exec(english(hint))?.[1]]);

describe('a cluster that applications cannot use', () => {
  it('has a running agent whose node ID differs from the catalog', async () => {
    const api = {
      members: async () =>
        [
          ['same', 'alive'],
          ['other', 'alive'],
          ['gone', 'left'],
          ['new', 'alive'],
        ].map(([name, status]) => ({ name, status, tags: { id: 'a' } })),
      catalogNodes: async () => [
        { name: 'same', id: 'a' },
        { name: 'other', id: 'b' },
        { name: 'gone', id: 'b' },
      ],
    } as unknown as ConsulApi;
    expect(repairs(await nodeIdProblems('dc1', api))).toEqual([['other', 'apply']]);
  });

  it('has a token that Consul rejects', async () => {
    const [node] = places;
    if (node === undefined) throw new Error('no node');
    const secrets = {
      heldBy: async () => true,
      serverIdentity: () => null,
      formerValues: () => [],
      token: (name: string) => name,
    } as unknown as ClusterSecrets;
    const without = async (...unknown: string[]) => {
      const http = async ({ headers, listener }: HttpRequest) => {
        expect(listener).toEqual({ container: node.container });
        return unknown.includes(headers?.['x-consul-token'] ?? '')
          ? { status: 403, headers: {}, body: 'ACL not found' }
          : { status: 200, headers: {}, body: '{"AccessorID":"a","SecretID":"s"}' };
      };
      const connection = { host: topology.hosts[0], http } as unknown as HostConnection;
      return repairs(await tokenProblems(topology, secrets, { node, connection }, places));
    };
    expect(await without()).toEqual([]);
    expect(await without('acl-agent/node2')).toEqual([['node2', 'apply']]);
    expect(await without('acl-read')).toEqual([[undefined, 'apply']]);
    expect(await without('acl-management', 'acl-agent/node2')).toEqual([[undefined, 'acl-reset']]);
  });

  it('has a former server outside the cluster, on a host without a node', async () => {
    const found = async (change: object, isMember = false) => {
      const Labels = { [CLUSTER_LABEL]: topology.id, [NODE_LABEL]: 'node9' };
      const container = {
        Id: '1',
        Image: topology.image,
        Names: ['/consul-node9'],
        State: 'running',
        Command: 'consul agent -server -ui',
        Labels,
        ...change,
      };
      const connection = {
        host: { name: 'docker09' },
        docker: async () => ({ listContainers: async () => [container] }),
      } as unknown as HostConnection;
      return output(
        await formerServerProblems(topology, undefined, connection, { gone: [], isMember: () => isMember }),
      );
    };
    expect(await found({})).toEqual([
      expect.stringContaining('the former server node9 is still running on docker09'),
    ]);
    expect(await found({}, true)).toEqual([]);
    expect(await found({ State: 'exited' })).toEqual([]);
    expect(await found({ Labels: { [CLUSTER_LABEL]: 'another' } })).toEqual([]);
  });
});

describe('the status', () => {
  const withMembers = (...members: ObservedMember[]): ObservedCluster =>
    NAMES.reduce(
      (seen, name) =>
        updateServer(seen, 'dc1', name, (view) =>
          withMemberList(
            view,
            [
              ...[...NAMES, 'node4']
                .filter((one) => !members.some((changed) => changed.name === one))
                .map((one) => member(one)),
              ...members,
            ],
            1500,
          ),
        ),
      healthy(),
    );

  it('names the leader, and blames only the server that knows none', () => {
    const alone = updateServer(healthy(), 'dc1', 'node2', (view) => withLeader(view, '', 1500));
    const status = statusOf(liveStateOf(alone));
    expect(status.datacenters[0]?.leader).toBe('node1');
    expect(output(status.problems)).toEqual(['node2 reports no leader, although node1 is the leader']);
    const moved = updateServer(alone, 'dc1', 'node2', (view) => ({ ...view, datacenter: 'dc2' }));
    expect(output(statusOf(liveStateOf(moved)).problems)).toEqual([
      'node2 runs in datacenter dc2, but the document has it in dc1',
    ]);
  });

  it('reports a role or an address that differs from the document, and no former node that has left', () => {
    const problems = (changed: ObservedMember) =>
      output(statusOf(liveStateOf(withMembers(changed))).problems);
    expect(problems({ ...member('node3'), server: false })).toEqual([
      'node3 runs as a client, but is a server in the document',
    ]);
    expect(problems({ ...member('node4'), address: '10.0.1.4' })).toEqual([
      'node4 has the address 10.0.1.4 in the cluster, but 10.0.0.4 in the document',
    ]);
    expect(problems(member('node9', 'left'))).toEqual([]);
    expect(problems(member('node9', 'leaving'))).toEqual([]);
  });

  it('does not name a voter after a former node that had its address', () => {
    const servers = raft().servers.map((one) =>
      one.address === leaderAt('node3') ? { ...one, node: 'node9' } : one,
    );
    const before = withMembers({ ...member('node9', 'left'), address: '10.0.0.3' });
    const seen = updateServer(before, 'dc1', 'node1', (view) => ({ ...view, raft: { index: 2, servers } }));
    expect(liveStateOf(seen).datacenters[0]?.raft?.map(({ node }) => node)).toEqual(NAMES);
  });

  it('lists the services in maintenance of each datacenter', () => {
    const check = { node: 'node4', name: '', status: 'critical', output: 'upgrade', service: 'web' } as const;
    const checks = [
      { ...check, id: '_service_maintenance:web-1', serviceId: 'web-1' },
      { ...check, id: '_node_maintenance', serviceId: '' },
    ];
    expect(statusOf(liveStateOf(healthy()), [{ name: 'dc1', checks }]).datacenters[0]?.maintenance).toEqual([
      { node: 'node4', service: 'web', id: 'web-1', reason: 'upgrade' },
    ]);
  });
});
