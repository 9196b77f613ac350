/** What `status` says about the tunnel. */
import { expect, it } from 'vitest';
import { type Edits, isPendingChange } from '../../../src/shared/live/pending.js';
import { problem } from '../../../src/shared/live/problems.js';
import { statusOf } from '../../../src/shared/live/status.js';
import type { TunnelState } from '../../../src/shared/live/survey.js';
import type { LiveNode } from '../../../src/shared/live/types.js';
import { complete } from '../../../src/shared/reading.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { healthy, hostSurvey, liveStateOf, withSurvey } from './fixture.js';

const silentTo = (...nodes: number[]): TunnelState => ({
  state: 'running',
  silent: nodes.map((node) => `host-node${node}`),
  port: 51871,
});

function problemsWith(...states: TunnelState[]): string[] {
  const hosts = states.map((state, index) => hostSurvey(`node${index + 1}`, { tunnel: complete(state) }));
  const { problems } = statusOf(liveStateOf(withSurvey(healthy(), { hosts })));
  return problems.map(({ message }) => english(message));
}

it('finds no problem while every peer answers', () => {
  expect(problemsWith(silentTo(), silentTo(), silentTo())).toEqual([]);
});

it('blames only the host whose tunnel is stopped', () => {
  expect(problemsWith(silentTo(2), { ...silentTo(), state: 'stopped' }, silentTo(2))).toEqual([
    expect.stringContaining('the tunnel of host-node2 is not running'),
  ]);
});

it('names a host that is cut off once', () => {
  expect(problemsWith(silentTo(3), silentTo(3), silentTo(1, 2))).toEqual([
    expect.stringMatching(/^no traffic passes the tunnel between host-node3 and host-node1.*host-node2$/),
  ]);
});

it('leaves a host that cannot be read to its own problem', () => {
  expect(problemsWith(silentTo(3), silentTo(3))).toEqual([]);
});

it.each<[string, Partial<LiveNode>, boolean, boolean]>([
  ['has no container', { status: 'missing', container: 'missing', voter: false }, false, true],
  ['was just drawn', { status: 'missing' }, true, true],
  ['runs', {}, false, false],
])('takes its absence for pending if a third host %s', (_state, third, wasAdded, isPending) => {
  const live = liveStateOf(healthy());
  const datacenters = live.datacenters.map((one) => ({
    ...one,
    nodes: one.nodes.slice(0, 3).map((node) => (node.name === 'node3' ? { ...node, ...third } : node)),
  }));
  const edits: Edits = {
    offers: () => healthy().offers,
    hostOf: new Map([['node3', 'host-node3']]),
    wasRemoved: () => false,
    wasAdded: () => wasAdded,
    wasEdited: () => false,
    expected: new Set(),
  };
  const found = [
    problem('tunnel-down', { datacenter: 'dc1', host: 'host-node3' }, msg`found`),
    problem('quorum-at-risk', { datacenter: 'dc1' }, msg`found`),
  ];
  expect(found.map(isPendingChange({ ...live, datacenters }, edits))).toEqual([isPending, isPending]);
});
