import { expect, it } from 'vitest';
import { remedyFilter } from '../../../../src/renderer/lib/remedy-filter.js';

it('offers a remedy once, and the same kind again for another node', () => {
  const unseen = remedyFilter();
  const row = (node: string) => unseen([{ kind: 'check-hosts' }, { kind: 'log', node }]);
  expect(row('node1')).toHaveLength(2);
  expect(row('node2')).toEqual([{ kind: 'log', node: 'node2' }]);
});
