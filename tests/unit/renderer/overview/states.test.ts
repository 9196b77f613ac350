import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { raftRows } from '../../../../src/renderer/features/metrics/raft.js';
import type { PlacedArea, PlacedNode } from '../../../../src/renderer/features/topology/canvas/arrange.js';
import { statusLine } from '../../../../src/renderer/features/topology/canvas/card/card-text.js';
import { cardOf, ghostsOf } from '../../../../src/renderer/features/topology/canvas/graph.js';
import { CARD } from '../../../../src/renderer/features/topology/canvas/layout.js';
import type { View } from '../../../../src/renderer/features/topology/canvas/view.js';
import { lookOf, type MapNode, mapOf } from '../../../../src/renderer/ui/cluster-map.js';
import { healthOf } from '../../../../src/renderer/ui/health.js';
import { STATE_WORDS } from '../../../../src/renderer/ui/node-states.js';
import { updateServer } from '../../../../src/shared/live/evidence.js';
import type { LiveNode } from '../../../../src/shared/live/index.js';
import { nodeOutlines } from '../../../../src/shared/live/outline.js';
import { english } from '../../../../src/shared/text/index.js';
import { failed, healthy, liveStateOf, withHost, withNoAnswer } from '../../live/fixture.js';

const area = { index: 0, width: 500, height: 300, card: CARD, draft: { name: 'dc1' } } as PlacedArea;
const placed = { ref: {}, draft: { name: 'node2', role: 'server', services: [] } } as unknown as PlacedNode;

function withNode2(change: Partial<LiveNode>) {
  const state = liveStateOf(healthy());
  const datacenters = state.datacenters.map((one) => ({
    ...one,
    nodes: one.nodes.map((node) => (node.name === 'node2' ? { ...node, ...change } : node)),
  }));
  const view: View = {
    liveState: { ...state, datacenters },
    hostPresence: 'present',
    hosts: [],
    doing: [],
    errors: {},
  };
  return { datacenters, view };
}

it.each<[string, Partial<LiveNode>]>([
  ['Follower', {}],
  ['Follower', { container: null, reachable: false }],
  ['Unreachable', { container: 'running', reachable: false }],
  ['Stopped', { container: 'exited' }],
  ['Failed', { status: 'failed' }],
  ['Left the cluster', { status: 'left' }],
  ['Not joined', { status: 'missing' }],
  ['Not deployed', { status: 'missing', container: 'missing' }],
])('says %s on the Overview, the card and the Raft table for %j', (word, change) => {
  const { datacenters, view } = withNode2(change);
  const texts = [
    ...nodeOutlines(datacenters)
      .filter(({ name }) => name === 'node2')
      .map(lookOf),
    statusLine(cardOf(placed, area, view)),
    ...datacenters
      .flatMap(raftRows)
      .flatMap(({ node, state }) => (node === 'node2' ? [STATE_WORDS[state]] : [])),
  ];
  expect(texts.map(({ text }) => english(text).split(' · ')[0])).toEqual([word, word, word]);
});

it('has a Chinese word of its own for each state, also within sentences', () => {
  const catalog: Record<string, string> = JSON.parse(
    readFileSync(new URL('../../../../src/shared/text/zh.json', import.meta.url), 'utf8'),
  );
  const templates = Object.values(STATE_WORDS).map(({ text }) => text.template);
  expect(new Set(templates.map((template) => catalog[template])).size).toBe(templates.length);
  for (const template of templates) {
    expect(catalog[template]).toMatch(/^(\p{Script=Han}+|Leader|Follower)$/u);
    expect([undefined, catalog[template]]).toContain(catalog[template.toLowerCase()]);
  }
});

it('draws no card for a removed node that has left', () => {
  const cards = (status: LiveNode['status']) =>
    ghostsOf(area, withNode2({ inTopology: false, status }).view).length;
  expect([cards('alive'), cards('failed'), cards('left')]).toEqual([1, 1, 0]);
});

it('calls a cluster healthy if only SSH to its leader fails', () => {
  const seen = updateServer(healthy(), 'dc1', 'node1', (view) => withNoAnswer(view, 'refused'));
  const liveState = liveStateOf(
    withHost(seen, 'node1', { login: failed('refused'), container: failed('refused') }),
  );
  expect(healthOf({ liveState, watching: true, hostPresence: 'present' }, english, String)).toMatchObject({
    text: 'Cannot reach host-node1 over SSH',
    details: ['Consul is healthy'],
  });
  expect(nodeOutlines(liveState.datacenters)[0]?.state).toBe('leader');
});

it('names the few of a thousand clients that matter, and counts the rest', () => {
  const nodes = Array.from(
    { length: 1000 },
    (_, n): MapNode => ({
      name: `c${n}`,
      datacenter: 'dc1',
      role: 'client',
      state: n > 995 ? 'failed' : 'alive',
      change: n === 500 ? 'removed' : undefined,
    }),
  );
  const group = mapOf(nodes)[0]?.groups[0];
  expect(group?.named.map(({ name }) => name)).toEqual(['c500', 'c996', 'c997']);
  expect(group?.counted.map(({ text, count }) => `${english(text)} ${count}`)).toEqual([
    'Failed 2',
    'Alive 995',
  ]);
});
