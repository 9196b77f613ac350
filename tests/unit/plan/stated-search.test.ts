/** Copies of a document in format 1 state the default search domain if, and only if, the user did. */
import { expect, it } from 'vitest';
import { LocalRecords } from '../../../src/main/engine/lineage/local-records.js';
import { LineageRecorder } from '../../../src/main/engine/lineage/recorder.js';
import { topologyOf } from '../../../src/main/engine/state/topology-of.js';
import type { UseCaseContext } from '../../../src/main/engine/types.js';
import { mergeDocuments } from '../../../src/shared/features/pull/index.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { omittedChoices } from '../../../src/shared/plan/omitted-choices.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { bareFacts } from './fixture.js';
import { plain } from './secured.js';

const WITHOUT_DNS = serialiseTopology(plain);
const OMITTED = `${WITHOUT_DNS}dns: { containers: true }\n`;
const STATED = `${WITHOUT_DNS}dns: { containers: true, search: [service.consul] }\n`;
const isBlocked = (text: string): boolean => omittedChoices(topologyOf(text), text).length > 0;

it('keeps the choice in the copy that a snapshot has', () => {
  const copyOf = (text: string): string => serialiseTopology({ ...topologyOf(text) });
  expect([STATED, OMITTED].map(copyOf).map(isBlocked)).toEqual([false, true]);
});

it.each([
  ['no DNS', WITHOUT_DNS],
  ['no search domain', STATED.replace('[service.consul]', '[]')],
  ['the same one by omission', OMITTED],
])('pulls the choice into a document with %s', (_, ours) => {
  for (const theirs of [STATED, OMITTED]) {
    const { text } = mergeDocuments({ base: ours, ours, theirs });
    expect(isBlocked(text)).toBe(isBlocked(theirs));
  }
});

it.each([
  [OMITTED, STATED, 2],
  [STATED, STATED, 1],
  [OMITTED, OMITTED, 1],
])('records a revision for an apply that only states the choice: case %#', async (before, after, number) => {
  const topology = topologyOf(after);
  const [id, at] = [topology.id, '2026-01-02T03:04:05.000Z'];
  const lineage = { id, follows: [], name: topology.name, updated: at, servers: [] };
  const entry = { number: 1, id, who: 'ann@one', at, changed: [] };
  const previous = { ...entry, clusterId: id, lineage: id, document: before, earlier: [] };
  const context = { journalDir: temporaryFolder('raftyard-records-'), holder: 'ann@one' } as UseCaseContext;
  const plan = { ...planApply(plain, bareFacts(plain)), steps: [] };
  const baseline = { facts: {}, lineage, unfinished: false, previous, records: true };
  await new LineageRecorder(topology, plan, baseline, context, undefined).begin([], () =>
    expect.unreachable(),
  );
  expect(new LocalRecords(context.journalDir, id).seen(id)).toMatchObject({ number, document: after });
});
