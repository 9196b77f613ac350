import { expect, it } from 'vitest';
import { distinction } from '../../../../src/renderer/lib/namesakes.js';

function marks(...clusters: { name?: string; path?: string; address?: string }[]) {
  const tabs = clusters.map((cluster, id) => ({ id, name: 'shop', ...cluster }));
  return tabs.map(({ id }) => distinction(id, tabs));
}

it('adds nothing to a name that only one tab has', () => {
  expect(
    marks({ path: '/a.raftyard' }, { path: '/b.raftyard' }, { name: 'orders', path: '/c.raftyard' }),
  ).toEqual(['a.raftyard', 'b.raftyard', undefined]);
});

it('adds as much of the path as tells the files apart', () => {
  expect(marks({ path: '/ops/prod/a.raftyard' }, { path: 'C:\\test\\a.raftyard' })).toEqual([
    'prod/a.raftyard',
    'test/a.raftyard',
  ]);
  expect(marks({ path: '/eu/prod/a.raftyard' }, { path: '/us/prod/a.raftyard' })).toEqual([
    '/eu/prod/a.raftyard',
    '/us/prod/a.raftyard',
  ]);
});

it('uses the address of a cluster that has no file', () => {
  expect(marks({ address: 'https://192.0.2.1:8501' }, { path: '/a.raftyard' }, {})).toEqual([
    '192.0.2.1:8501',
    'a.raftyard',
    undefined,
  ]);
});
