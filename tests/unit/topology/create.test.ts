import { describe, expect, it } from 'vitest';
import {
  hostOf,
  newTopology,
  readTopology,
  serialiseTopology,
  suggest,
} from '../../../src/shared/topology/index.js';

const hosts = Array.from({ length: 4 }, (_, i) => ({ name: `docker0${i + 1}`, address: `192.0.2.${i + 1}` }));

describe('a new topology', () => {
  it("has the tutorial's names, an id of its own, and reads back the same", () => {
    const topology = newTopology({ name: 'mine', hosts, servers: 3 });
    expect(
      topology.datacenters[0]?.nodes.map((n) => [n.name, n.host, n.role, n.bootstrap, n.container]),
    ).toEqual([
      ['node1', 'docker01', 'server', true, 'consul01'],
      ['node2', 'docker02', 'server', false, 'consul02'],
      ['node3', 'docker03', 'server', false, 'consul03'],
      ['node4', 'docker04', 'client', false, 'consul04'],
    ]);
    expect(readTopology(serialiseTopology(topology))).toEqual({ topology, findings: [] });
    expect(newTopology({ name: 'mine', hosts }).id).not.toBe(topology.id);
  });

  it('takes ssh settings and choices as given', () => {
    const [host] = newTopology({
      name: 'x',
      hosts: [
        { name: 'h', address: 'h.example', advertise: '192.0.2.9', ssh: { port: 2222, identity: '/k' } },
      ],
      bootstrap: 'classic',
    }).hosts;
    expect(host).toEqual({
      name: 'h',
      address: 'h.example',
      advertise: '192.0.2.9',
      ssh: {
        user: 'root',
        port: 2222,
        // The port is given; the user is left to ~/.ssh/config.
        open: ['user'],
        identity: '/k',
        agent: false,
        hostKeys: [],
        jump: [],
      },
    });
    expect(() => hostOf(newTopology({ name: 'x', hosts }), 'nobody')).toThrow(/no host "nobody"/);
  });
});

describe('helpers', () => {
  it('suggest only close matches', () => {
    expect(suggest('hsots', ['hosts', 'name'])).toBe('hosts');
    expect(suggest('nam', ['hosts', 'name'])).toBe('name');
    expect(suggest('firewallmode', ['firewall', 'name'])).toBeUndefined();
    expect(suggest('x'.repeat(1000), ['hosts'])).toBeUndefined();
  });
});
