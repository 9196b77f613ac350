/** `hostVariables`, which format 2 implies, between documents of different formats. */
import { expect, it } from 'vitest';
import { mergeDocuments } from '../../../../src/shared/features/pull/index.js';
import { documentChanges, undoneChanges } from '../../../../src/shared/plan/lineage/changes.js';
import { FULLY_SECURED, readTopology, serialiseTopology } from '../../../../src/shared/topology/index.js';
import { threeServers } from '../../plan/fixture.js';

const topologyOf = (text: string) => readTopology(text).topology ?? expect.unreachable(text);

const EMPTY = serialiseTopology(threeServers({ secure: FULLY_SECURED }));
const ONE = `${EMPTY}applications: [{ name: billing }]\n`;
const TWO = ONE.replace('raftyard: 1', 'raftyard: 2');

it.each([ONE, EMPTY])('is pulled into format 1 (%#)', (ours) => {
  const { text, kept } = mergeDocuments({ base: ours, ours, theirs: TWO });
  expect(topologyOf(text)).toMatchObject({ version: 1, hostVariables: true });
  expect([kept, documentChanges(topologyOf(text), topologyOf(TWO))]).toEqual([[], []]);
});

it('is a change that a document without it would undo', () => {
  const [one, two] = [topologyOf(ONE), topologyOf(TWO)];
  expect(undoneChanges(one, two, one)).toContainEqual({
    key: 'hostVariables',
    before: 'false',
    after: 'true',
  });
});

it.each([TWO, undefined])('stays on in format 2, as a difference (%#)', (base) => {
  const { text, kept, conflicts } = mergeDocuments({ base, ours: TWO, theirs: ONE }, () => 'theirs');
  expect(text + JSON.stringify(conflicts)).not.toContain('hostVariables');
  expect(kept).toEqual([{ key: 'hostVariables', ours: 'true', theirs: 'false' }]);
});
