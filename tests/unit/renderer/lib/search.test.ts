import { expect, it } from 'vitest';
import { matching } from '../../../../src/renderer/lib/search.js';

const lines = ['agent: Synced node info', 'raft: Election won'];
const find = (query: string) => matching(lines, query, (line) => line);

it('matches entries that contain all words, in any case and order', () => {
  expect(find('ELECTION raft')).toEqual(['raft: Election won']);
  expect(find('raft synced')).toEqual([]);
  expect(find(' ')).toBe(lines);
});
