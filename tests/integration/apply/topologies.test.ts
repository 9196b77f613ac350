/** Cluster shapes: one server and its growth to three, and several datacenters. */
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import type { Node, Topology } from '../../../src/shared/topology/types.js';
import { withFirewalld } from '../../support/shortcuts.js';
import {
  applyTo,
  bareHosts,
  changesLeft,
  planFor,
  rangeDocument,
  rootScript,
  SHORT_TIMERS,
  statusOf,
} from '../support/range.js';
import { lostOf, writingWhile } from '../support/writing.js';

withFirewalld();

beforeEach(async () => {
  await bareHosts(await rangeDocument());
});

function nodesOf(topology: Topology): readonly Node[] {
  return topology.datacenters.flatMap((datacenter) => datacenter.nodes);
}

/** The range's hosts with these nodes; hosts without a node are left out. */
function withNodes(
  topology: Topology,
  datacenters: Readonly<Record<string, readonly Partial<Node>[]>>,
): Topology {
  const all = [...nodesOf(topology)];
  const made = Object.entries(datacenters).map(([name, changes]) => ({
    name,
    nodes: changes.flatMap((change, index): Node[] => {
      const node = all.shift();
      return node === undefined ? [] : [{ ...node, bootstrap: index === 0, ...change }];
    }),
  }));
  const used = new Set(made.flatMap(({ nodes }) => nodes.map((node) => node.host)));
  return { ...topology, datacenters: made, hosts: topology.hosts.filter((host) => used.has(host.name)) };
}

describe('one server', () => {
  it('elects itself, grows to three servers with its data, and shrinks back without losing a write', async () => {
    const three = await rangeDocument(SHORT_TIMERS);
    const one = withNodes(three, { dc1: [{}] });
    expect((await applyTo(one)).summary.result).toBe('done');
    await rootScript(one, 'docker01', 'docker exec consul01 consul kv put before one');
    expect((await statusOf(one)).healthy).toBe(true);

    const plan = await planFor(three);
    // The existing server loses the flags of a single server, but only once all three vote.
    expect(plan.steps.filter((step) => step.action.kind === 'container-replace')).toMatchObject([
      { host: 'docker01', needs: expect.arrayContaining(['docker01/quorum/2']) },
    ]);
    expect((await applyTo(three)).summary.failed).toEqual([]);
    const found = await statusOf(three);
    expect(found.problems).toEqual([]);
    expect(found.datacenters[0]?.nodes.filter((node) => node.voter)).toHaveLength(3);
    expect(await rootScript(three, 'docker03', 'docker exec consul03 consul kv get before')).toBe('one');
    expect(await changesLeft(three)).toBe(0);

    // The hosts stay in the document, so the plan can reach them.
    const alone = { ...three, datacenters: one.datacenters };
    const written = await writingWhile(one, async () => {
      expect((await applyTo(alone)).summary).toMatchObject({ result: 'done', failed: [] });
    });
    expect(await lostOf(one, written)).toEqual([]);
    expect((await statusOf(alone)).problems).toEqual([]);
    expect(
      await rootScript(alone, 'docker01', 'docker exec consul01 consul operator raft list-peers'),
    ).not.toMatch(/node[23]/);
    for (const host of ['docker02', 'docker03'])
      expect(
        await rootScript(
          alone,
          host,
          'docker ps -aq; docker volume ls -q; ls -d /opt/consul 2>/dev/null || true',
        ),
      ).toBe('');
    expect(await changesLeft(alone)).toBe(0);
  });
});

describe('several datacenters', () => {
  it('federate over separate WAN addresses when the LAN addresses are unreachable from outside', async () => {
    const three = await rangeDocument();
    // A second address on each host, as a router or a second network gives one; the others find it by ARP.
    const outside = (index: number): string => `203.0.113.${index + 1}`;
    const far = three.hosts.map((_, index) => outside(index));
    for (const [index, { name }] of three.hosts.entries())
      await rootScript(
        three,
        name,
        `device=$(ip -o route get ${three.hosts[(index + 1) % 3]?.advertise} | sed 's/.* dev \\([^ ]*\\).*/\\1/')
         ip addr add ${outside(index)}/32 dev "$device"
         for other in ${far.join(' ')}; do
           [ "$other" = ${outside(index)} ] || ip route add "$other/32" dev "$device" src ${outside(index)}
         done`,
      );
    try {
      const hosts = three.hosts.map((host, index) => ({ ...host, advertiseWan: outside(index) }));
      const topology = { ...withNodes(three, { dc1: [{}, {}], east: [{}] }), hosts };
      const { summary } = await applyTo(topology);
      expect(summary.failed).toEqual([]);
      expect(Object.keys(summary.quorumMs ?? {}).sort()).toEqual(['dc1', 'east']);
      const wan = await rootScript(topology, 'docker01', 'docker exec consul01 consul members -wan');
      for (const [index, name] of ['node1.dc1', 'node2.dc1', 'node3.east'].entries())
        expect(wan).toMatch(new RegExp(`^${name}\\s+${outside(index)}:8302\\s+alive`, 'm'));
      const lan = await rootScript(topology, 'docker01', 'docker exec consul01 consul members');
      expect(lan).toContain(`${three.hosts[0]?.advertise}:8301`);
      // Queries about the other datacenter return the address that is reachable from here.
      const nodes = (datacenter: string): Promise<string> =>
        rootScript(
          topology,
          'docker01',
          `curl -s 'http://127.0.0.1:8500/v1/catalog/nodes?dc=${datacenter}' | sed 's/.*"Address":"\\([^"]*\\)".*/\\1/'`,
        );
      expect(await nodes('east')).toBe(outside(2));
      expect(await nodes('dc1')).toBe(three.hosts[1]?.advertise);
      expect((await statusOf(topology)).problems).toEqual([]);
      expect(await changesLeft(topology)).toBe(0);
    } finally {
      for (const [index, { name }] of three.hosts.entries())
        await rootScript(
          three,
          name,
          `device=$(ip -o addr show to ${outside(index)} | awk '{print $2}'); ip addr del ${outside(index)}/32 dev "$device"
           for other in ${far.join(' ')}; do ip route del "$other/32" dev "$device" 2>/dev/null || true; done`,
        );
    }
  }, 240_000);

  it('federate as three, each seeing the other two', async () => {
    const topology = withNodes(await rangeDocument(), { dc1: [{}], east: [{}], west: [{}] });
    const { summary } = await applyTo(topology);
    expect(summary.failed).toEqual([]);
    for (const [host, container] of [
      ['docker01', 'consul01'],
      ['docker02', 'consul02'],
      ['docker03', 'consul03'],
    ] as const) {
      const known = await rootScript(topology, host, `docker exec ${container} consul catalog datacenters`);
      expect(known.split('\n').sort()).toEqual(['dc1', 'east', 'west']);
    }
    expect((await statusOf(topology)).problems).toEqual([]);
    expect(await changesLeft(topology)).toBe(0);
  });
});

afterAll(async () => {
  await bareHosts(await rangeDocument());
});
