import { expect, it } from 'vitest';
import { english, msg, nameList } from '../../../src/shared/text/index.js';

it.each([
  ['node3 node1 node2', 'node1, node2, node3'],
  ['docker08 docker09 docker10 docker11', 'docker08 … docker11'],
  ['c4 s1 s2 s3', 'c4, s1, s2, s3'],
  ['node1 node2 node4 node5', 'node1, node2, node4, node5'],
  ['client1 n1.a n2.a n3.a n4.a n5.b', 'client1, n1.a … n4.a, n5.b'],
  ['a b c d e f g h1 h2 h3 h4', 'a, b, c, d, e, f, 5 more'],
])('writes a range only for consecutively numbered names: %s', (names, expected) => {
  expect(english(msg`${nameList(names.split(' '))}`)).toBe(expected);
});
