import { expect, it } from 'vitest';
import { type JoiningHost, joinHosts } from '../../../src/shared/features/inventory/join-hosts.js';
import { documentFromHosts } from '../../../src/shared/features/inventory/new-document.js';
import { fromTemplate, readModel } from '../../../src/shared/topology/index.js';

const host = (number: number, more: Partial<JoiningHost> = {}): JoiningHost => ({
  name: `host${number}`,
  address: `192.0.2.${number}`,
  ...more,
});
const clusterOf = (count: number): string =>
  documentFromHosts({
    name: 'shop',
    hosts: [1, 2, 3]
      .slice(0, count)
      .map((number) => ({ name: `host${number}`, address: `192.0.2.${number}` })),
  });

/** Returns the nodes of a document, which must have no errors. */
function nodesOf(text: string): string[] {
  const { draft, findings } = readModel(text);
  expect(findings.filter(({ severity }) => severity === 'error')).toEqual([]);
  return draft.datacenters.flatMap(({ name, nodes }) =>
    nodes.map((node) => `${name} ${node.host} ${node.role}`),
  );
}

it('makes servers of the first three hosts, also when they are added one at a time', () => {
  const grown = [2, 3, 4].reduce((text, number) => joinHosts(text, [host(number)]), clusterOf(1));
  expect(nodesOf(grown)).toEqual([
    'dc1 host1 server',
    'dc1 host2 server',
    'dc1 host3 server',
    'dc1 host4 client',
  ]);
});

it('makes clients of the rest of a list, once there are three servers', () => {
  expect(nodesOf(joinHosts(clusterOf(2), [host(4), host(5)])).slice(2)).toEqual([
    'dc1 host4 server',
    'dc1 host5 client',
  ]);
});

it('follows the roles and datacenters of the list, and gives a new datacenter servers', () => {
  const hosts = [host(4, { role: 'server' }), host(5), host(6, { datacenter: 'west' })];
  expect(nodesOf(joinHosts(clusterOf(3), hosts)).slice(3)).toEqual([
    'dc1 host4 server',
    'dc1 host5 client',
    'west host6 server',
  ]);
});

it('gives a jump host no node', () => {
  const text = joinHosts(clusterOf(3), [host(9, { jumpOnly: true }), host(4, { jump: ['host9'] })]);
  expect(nodesOf(text).slice(3)).toEqual(['dc1 host4 client']);
});

it('first fills the nodes that were drawn without an address', () => {
  const drawn = fromTemplate('three', { name: 'shop', addresses: [] });
  expect(nodesOf(joinHosts(drawn, [host(1, { role: 'client' }), host(2), host(3), host(4)]))).toEqual([
    'dc1 host2 server',
    'dc1 host3 server',
    'dc1 host4 server',
    'dc1 host1 client',
  ]);
});

it('starts the first datacenter of an empty document, and keeps its comments', () => {
  const empty = `# Our shop.\n${fromTemplate('empty', { name: 'shop', addresses: [] })}`;
  const text = joinHosts(empty, [host(1)]);
  expect(nodesOf(text)).toEqual(['dc1 host1 server']);
  expect(text).toContain('# Our shop.');
});
