/** The entry of a node that is down. */
import { expect, it } from 'vitest';
import { type Evidence, NO_LOGIN } from '../../../src/shared/live/evidence.js';
import { Alerts, type LiveStatus } from '../../../src/shared/live/index.js';
import { NameMemory } from '../../../src/shared/live/names/memory.js';
import { complete } from '../../../src/shared/reading.js';
import { unmetIn } from '../../../src/shared/settled/unmet.js';
import type { Mute } from '../../../src/shared/values/mutes.js';
import {
  failed,
  healthy,
  liveStateOf,
  member,
  NAMES,
  onAllServers,
  withContainers,
  withHost,
  withLeader,
  withMemberList,
  withNoAnswer,
  withReadings,
} from './fixture.js';

/** @param down the status of some nodes; `missing` if Consul has forgotten one */
function cluster(down: Readonly<Record<string, LiveStatus>>): Evidence {
  const names = [...new Set([...NAMES, 'node4', ...Object.keys(down)])];
  const members = names
    .map((name) => ({ ...member(name, down[name]), server: name < 'node4' }))
    .filter(({ status }) => status !== 'missing');
  return onAllServers(healthy(), (view) =>
    view.node in down ? withNoAnswer(view, 'refused') : withMemberList(view, members, 1500),
  );
}

const entry = (node: string): Mute => ({ node, state: 'down' });
const muting = (seen: Evidence, ...nodes: string[]): Evidence => ({ ...seen, mutes: nodes.map(entry) });
const unreachable = (seen: Evidence): Evidence =>
  withHost(seen, 'node4', { login: failed('timeout'), container: failed('timeout') });
const codesOf = (seen: Evidence): string =>
  liveStateOf(seen)
    .problems.flatMap(({ code, node }) => (code === 'unchecked' ? [] : node ? `${code}:${node}` : code))
    .join(' ');

const FAILED = cluster({ node4: 'failed' });
const STOPPED = withContainers(cluster({ node4: 'left' }), { node4: 'exited' });

it('blames the host, not Docker, if there was no login with which to ask Docker', () => {
  const lost = withHost(cluster({ node3: 'failed' }), 'node3', {
    login: complete(true),
    container: NO_LOGIN,
  });
  expect(codesOf(lost)).toContain('host-unreachable');
  expect(codesOf(lost)).not.toContain('docker-unavailable');
});

it.each<[string, Evidence, string]>([
  ['has failed', FAILED, 'node4'],
  ['has failed with its host', unreachable(FAILED), 'node4'],
  ['was stopped', STOPPED, 'node4'],
  ['Consul has forgotten', unreachable(cluster({ node4: 'missing' })), 'node4'],
  ['has failed and is not in the document', cluster({ node5: 'failed' }), 'node5'],
])('offers one entry for a node that %s, which accepts it', (_case, seen, node) => {
  expect(liveStateOf(seen).problems.flatMap(({ mutes = [] }) => mutes)).toEqual([entry(node)]);
  expect(codesOf(muting(seen, node))).toBe(`node-muted:${node}`);
});

it.each<[string, Evidence, string]>([
  [
    'another failed node',
    muting(cluster({ node4: 'failed', node3: 'failed' }), 'node4'),
    'node-failed:node3 quorum-at-risk node-muted:node4',
  ],
  ['a quorum at risk', muting(cluster({ node3: 'failed' }), 'node3'), 'quorum-at-risk node-muted:node3'],
  [
    'a lost quorum with all its servers',
    muting(
      onAllServers(cluster({ node2: 'failed', node3: 'failed' }), (view) =>
        view.node === 'node1' ? withLeader(view, '', 1500) : view,
      ),
      'node2',
      'node3',
    ),
    'quorum-lost node-failed:node2 node-failed:node3',
  ],
  [
    'a name that is down with it',
    withReadings(muting(FAILED, 'node4'), {
      instances: complete([{ service: 'db', id: 'db', node: 'node4', address: '', port: 1, tags: [] }]),
      checks: complete([
        {
          node: 'node4',
          id: 'serfHealth',
          name: '',
          status: 'critical',
          output: 'x',
          service: '',
          serviceId: '',
        },
      ]),
    }),
    'name-down node-muted:node4',
  ],
  ['its recovery', muting(healthy(), 'node4'), 'mute-outdated:node4'],
  [
    'the problems of a node that is alive',
    muting(withContainers(healthy(), { node4: 'paused' }), 'node4'),
    'container-not-running:node4 mute-outdated:node4',
  ],
  ['an entry for no node', muting(healthy(), 'node9'), 'mute-unused:node9'],
])('reports %s', (_case, seen, expected) => expect(codesOf(seen)).toBe(expected));

it('remembers a recovery while it watches, and does not offer the entry that the document still has', () => {
  const memory = new NameMemory();
  memory.next(muting(healthy(), 'node4'), 0);
  const { evidence } = memory.next(muting(FAILED, 'node4'), 1);
  expect(codesOf(evidence)).toBe('node-failed:node4 mute-outdated:node4');
  expect(liveStateOf(evidence).problems.flatMap(({ mutes = [] }) => mutes)).toEqual([]);
});

it('does not call a muted node resolved', () => {
  const seen = unreachable(FAILED);
  const reported = liveStateOf(seen).problems.filter(({ severity }) => severity === 'error');
  const alerts = new Alerts(reported);
  const [, alert] = [0, 5000].map((now) => alerts.next(liveStateOf(muting(seen, 'node4')), now, () => []));
  expect(alert).toMatchObject({ healthy: true, ended: [], withdrawn: reported });
});

it.each([healthy(), STOPPED, cluster({ node3: 'missing' })])(
  'changes nothing that a change waits for (%#)',
  (seen) => {
    expect(unmetIn(muting(seen, 'node3', 'node4'))).toEqual(unmetIn(seen));
  },
);
