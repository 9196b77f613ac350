/** A twin's document has the cluster's shape, and no references to other machines. */
import { expect, it } from 'vitest';
import { serversIn, twinOf } from '../../../src/main/twin/twin.js';
import { FULLY_SECURED, readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Node, Topology } from '../../../src/shared/topology/types.js';
import { newTopology } from '../../support/plain-topology.js';
import { threeServers } from '../plan/fixture.js';

const plain = threeServers();
const service = {
  name: 'web',
  id: 'web',
  tags: [],
  meta: {},
  checks: [{ http: 'http://192.0.2.9', interval: '5s' }],
};
const nodes = (name: string, role: Node['role']): readonly Node[] =>
  plain.datacenters.flatMap((datacenter) =>
    datacenter.nodes.map((node) => ({ ...node, name: `${name}-${node.name}`, role, services: [service] })),
  );
/** Two datacenters with every setting that refers to other machines. */
const cluster: Topology = {
  ...plain,
  secure: { ...FULLY_SECURED, gossip: false },
  pull: { mirror: 'registry.example:5000' },
  agentOptions: ['-retry-join-wan=192.0.2.50'],
  datacenters: [
    { name: 'east', nodes: nodes('east', 'server').slice(0, 1) },
    { name: 'west', nodes: [...nodes('west', 'server').slice(1), ...nodes('client', 'client').slice(0, 1)] },
  ],
};
const practice = newTopology({
  name: 'practice',
  hosts: [1, 2].map((n) => ({
    name: `docker0${n}`,
    address: '127.0.0.1',
    advertise: `198.18.9.1${n}`,
    ssh: { port: 20_000 + n },
  })),
});

it('has the datacenter’s servers and security, and only practice hosts', () => {
  const twin = twinOf(cluster, 'west', practice);
  expect(serversIn(cluster, 'west')).toBe(2);
  expect(twin.datacenters.map(({ name, nodes: all }) => [name, all.map(({ role }) => role)])).toEqual([
    ['west', ['server', 'server']],
  ]);
  expect(twin.secure).toEqual({ gossip: true, tls: true, acl: true });
  expect(twin.id).not.toBe(cluster.id);
  const text = serialiseTopology(twin);
  expect(readTopology(text).topology).toEqual(twin);
  expect(text).not.toMatch(/192\.0\.2\.|wan|example|services/);
  const names = new Set(
    cluster.datacenters.flatMap((datacenter) => datacenter.nodes.map(({ name }) => name)),
  );
  for (const { name } of twin.datacenters.flatMap((datacenter) => datacenter.nodes))
    expect(names.has(name)).toBe(false);
});
