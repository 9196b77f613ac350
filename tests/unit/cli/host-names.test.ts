/** The command line names a machine by its host, and accepts that name for its node. */

import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { withHostNames } from '../../../src/main/cli/host-names.js';
import { asNode, english, msg } from '../../../src/shared/text/index.js';
import {
  hostsOfNodes,
  hostsOfUnmoved,
  nodeMeant,
  serialiseTopology,
} from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { cluster, document, done, topology } from './fake-cluster.js';
import { fakeIo, raftyard } from './fake-io.js';

const withNames = (...names: string[]): Topology => ({
  ...topology,
  datacenters: topology.datacenters.map((datacenter) => ({
    ...datacenter,
    nodes: datacenter.nodes.map((node, index) => ({ ...node, name: names[index] ?? node.name })),
  })),
});

async function printed(written: Topology, ...argv: string[]): Promise<string> {
  writeFileSync(document, serialiseTopology(written));
  const { stdout, stderr } = await raftyard(argv, fakeIo(), cluster({ facts: done }));
  return stdout + stderr;
}

it('accepts a host for its node, prints the host, and keeps the node in JSON', async () => {
  const restart = ['restart', document, 'docker02', '--dry-run'];
  const text = await printed(topology, ...restart);
  expect(text).toContain('docker02 cannot be restarted: no host may be dialled here');
  expect(text).not.toMatch(/\bnode2\b/);
  expect(await printed(topology, ...restart, '--json')).toContain('node2 cannot be restarted');
});

it('keeps the names of nodes in a plan that renames one', async () => {
  const text = await printed(withNames('node1', 'node2', 'node9'), 'plan', document);
  expect(text).toContain('node3');
  expect(text).toContain('node9');
});

it('prefers a node to a host of the same name, and then prints no host in place of a node', () => {
  const crossed = withNames('docker02', 'docker01');
  expect(nodeMeant(crossed, 'docker02')).toBe('docker02');
  expect(nodeMeant(crossed, 'docker03')).toBe('node3');
  expect(hostsOfNodes(crossed).size).toBe(0);
});

it.each(['kv', 'containers', 'status', 'doctor'] as const)(
  'keeps a user’s name that is like a node’s in %s',
  (operation) => {
    const message = msg`${'node2'} on ${asNode('node1')}`;
    expect(english(withHostNames(message, hostsOfNodes(topology), operation))).toBe('node2 on docker01');
  },
);

it('keeps the name of a node whose move is not applied yet', () => {
  const moved = {
    ...topology,
    datacenters: topology.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map((node) => (node.name === 'node2' ? { ...node, host: 'docker04' } : node)),
    })),
  };
  expect([...hostsOfUnmoved(moved, topology).keys()]).toEqual(['node1', 'node3']);
});
