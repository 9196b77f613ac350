import { beforeEach, expect, it } from 'vitest';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import {
  hasKeyDrafts,
  keepDraft,
  moveDrafts,
  stepDraft,
  takeDraftsAlong,
  useKeyDrafts,
} from '../../../../src/renderer/stores/key-drafts.js';
import { useLive } from '../../../../src/renderer/stores/live.js';
import type { ClusterIdentity, LiveState } from '../../../../src/shared/live/types.js';
import { serialiseTopology } from '../../../../src/shared/topology/index.js';
import { threeServers } from '../../plan/fixture.js';

const [A, B] = ['http://127.0.0.1:1', 'http://127.0.0.1:2'];
const ID = '11111111-1111-4111-8111-111111111111';

const textOf = (address: string, id = ID): string =>
  `raftyard: 1\nid: ${id}\nname: shop\nconnection:\n  address: ${address}\n`;
const open = (text: string): void => useDocument.getState().open({ path: null, text, layout: {} });
const write = (text: string): void => useDocument.getState().change({ text });
const edit = (key: string, text = 'mine'): void => keepDraft({ datacenter: 'dc1', key, text, base: null });
const pending = (): string[] => useKeyDrafts.getState().drafts.map(({ key }) => key);

function answer(address: string, match: ClusterIdentity['match'], accepted = 0): void {
  const liveState = { connection: { address, identity: { match, accepted } }, datacenters: [] };
  useLive.setState({ liveState: liveState as unknown as LiveState });
}

beforeEach(() => {
  useLive.getState().clear();
  open(textOf(A));
  // An edit can begin before the cluster is identified.
  edit('a');
  answer(A, 'same');
});

it.each([
  ['another cluster answers', () => answer(A, 'other')],
  ['another cluster answers, and then nothing does', () => [answer(A, 'other'), answer(A, 'unknown')]],
  ['another cluster is accepted on the command line', () => answer(A, 'same', 1)],
  ['the address is edited', () => write(textOf(B))],
  ['the new address cannot be identified', () => [write(textOf(B)), answer(B, 'unknown')]],
  ['the document gets another ID', () => write(textOf(A, ID.replace('1', '2')))],
])('sets edits aside when %s, and brings them back with their cluster', (_name, leave) => {
  leave();
  expect([pending(), hasKeyDrafts()]).toEqual([[], true]);
  write(textOf(A));
  answer(A, 'same');
  expect([pending(), useKeyDrafts.getState().aside]).toEqual([['a'], []]);
});

it('keeps edits when the watch starts again, and at another address of the same cluster', () => {
  useLive.getState().clear();
  expect(pending()).toEqual(['a']);
  answer(A, 'unknown');
  write(textOf(B));
  answer(B, 'same');
  expect(pending()).toEqual(['a']);
});

it('sets edits aside when all hosts are replaced at once, but not for one host', () => {
  const topology = threeServers();
  const withNew = (count: number, network: string): string =>
    serialiseTopology({
      ...topology,
      hosts: topology.hosts.map((host, at) =>
        at < count ? { ...host, address: `${network}.${at + 1}` } : host,
      ),
    });
  open(serialiseTopology(topology));
  edit('a');
  write(withNew(1, '198.51.100'));
  expect(pending()).toEqual(['a']);
  write(withNew(topology.hosts.length, '203.0.113'));
  expect([pending(), hasKeyDrafts()]).toEqual([[], true]);
});

it('takes edits along on request, without replacing one that was made here', () => {
  edit('b');
  answer(A, 'same', 1);
  edit('a', 'made here');
  expect(takeDraftsAlong('dc1')).toMatchObject([{ key: 'a', text: 'mine' }]);
  expect(useKeyDrafts.getState().drafts).toMatchObject([{ key: 'a', text: 'made here' }, { key: 'b' }]);
});

it('redoes an edit under the new name of its key, and never in another cluster', () => {
  stepDraft('undo', 'dc1');
  moveDrafts('dc1', [{ from: 'a', to: 'b' }]);
  expect(stepDraft('redo', 'dc1')?.key).toBe('b');
  stepDraft('undo', 'dc1');
  answer(A, 'same', 1);
  expect(stepDraft('redo', 'dc1')).toBeUndefined();
});
