/** What `status` and the Overview say about a datacenter that has lost its data. */

import { expect, it } from 'vitest';
import { MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import { problemRows } from '../../../src/shared/doctor/overview.js';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import { clusterPresence } from '../../../src/shared/live/presence.js';
import type { HostHealth, HostSurvey } from '../../../src/shared/live/survey.js';
import { complete } from '../../../src/shared/reading.js';
import { actionsOf, english } from '../../../src/shared/text/index.js';
import {
  emptyObservation,
  failed,
  healthy,
  hostSurvey,
  liveStateOf,
  NAMES,
  onAllServers,
  planned,
  withContainers,
  withNoAnswer,
  withSurvey,
} from './fixture.js';

const FILE = '2026-01-10T03-00-00Z.snap';
const folder = (beforeLoss = false) => ({
  archives: [{ file: FILE, index: 500, servers: ['old'], beforeLoss }],
});
const EMPTY = complete({ isEmpty: true });

function onHosts(
  seen: Evidence,
  health: Partial<HostHealth>,
  data: (node: string) => HostSurvey['data'] = () => undefined,
): Evidence {
  const vitals = { clockOffsetMs: 0, latencyMs: 1, diskFreeBytes: 1e11 };
  const hosts = NAMES.map((node) => {
    const own = data(node);
    return hostSurvey(node, {
      savesDaily: true,
      health: complete({
        vitals,
        disks: complete([]),
        gone: [],
        open: [],
        datacenter: 'dc1',
        folder: folder(),
        ...health,
      }),
      ...(own && { data: own }),
    });
  });
  return withSurvey(seen, { hosts });
}

const silent = withContainers(
  onAllServers(emptyObservation(planned, 0), (view) => withNoAnswer(view, 'refused')),
  { node1: 'missing', node2: 'missing', node3: 'missing', node4: 'missing' },
);
const atIndex = (lastIndex: number): Evidence =>
  onAllServers(healthy(), (view) => ({ ...view, self: complete({ stats: { lastIndex } }) }));
const aboutData = (seen: Evidence): string[] =>
  liveStateOf(seen).problems.flatMap(({ code }) =>
    code === 'data-lost' || code === 'not-restored' ? code : [],
  );

it('reports the loss first, and advises nothing that would hide it', () => {
  const state = liveStateOf(onHosts(silent, {}, () => EMPTY));
  expect(english(state.problems[0]?.message ?? '')).toBe(
    `dc1 has lost its data: none of its servers has any. The newest snapshot is host-node1:${FILE}`,
  );
  expect(state.problems.flatMap(({ hint }) => actionsOf(hint ?? ''))).toEqual([
    'start-empty',
    'snapshot-restore',
  ]);
  expect(clusterPresence({ liveState: state, hostPresence: 'unseen' })).toBe('present');
  const edits = {
    offers: () => silent.offers,
    hostOf: new Map(),
    wasRemoved: () => false,
    wasEdited: () => false,
  };
  expect(problemRows(state, { ...edits, expected: new Set() }).problems).toMatchObject([
    { code: 'data-lost', remedies: [{ action: 'start-empty' }, { action: 'snapshot-restore' }] },
  ]);
});

it('leaves the data unknown while a server is unread, has data, or was moved in the document', () => {
  for (const third of [failed('no login'), complete({ isEmpty: false }), undefined])
    expect(aboutData(onHosts(silent, {}, (node) => (node === 'node3' ? third : EMPTY)))).toEqual([]);
  expect(aboutData(onHosts(silent, { serversMoved: true }, () => EMPTY))).toEqual([]);
});

it('finds a new cluster by its Raft index', () => {
  expect(aboutData(onHosts(atIndex(20), {}))).toEqual(['data-lost']);
  expect(aboutData(onHosts(atIndex(500), {}))).toEqual([]);
});

it('tells new servers that reject the tokens from an outdated vault', () => {
  const rejectedTokens = complete([{ token: MANAGEMENT_TOKEN, datacenter: 'dc1' }]);
  const withIds = (nodeId: string): Evidence =>
    withSurvey(
      onHosts(healthy(), {}, () => complete({ isEmpty: false, nodeId })),
      { rejectedTokens },
    );
  expect(aboutData(withIds('new'))).toEqual(['data-lost']);
  expect(aboutData(withIds('old'))).toEqual([]);
});

it('warns after an empty start, until the snapshot is restored', () => {
  const marked = { folder: folder(true) };
  for (const index of [20, 600]) expect(aboutData(onHosts(atIndex(index), marked))).toEqual(['not-restored']);
  expect(aboutData(onHosts(atIndex(600), { ...marked, restoredAt: '2026-01-10T09:00:00.000Z' }))).toEqual([]);
});
