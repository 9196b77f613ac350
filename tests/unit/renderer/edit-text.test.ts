import { expect, it } from 'vitest';
import { editText } from '../../../src/renderer/lib/edit-text.js';
import { english } from '../../../src/shared/text/index.js';

const [a, b] = [{ name: 'a' }, { name: 'b' }];
const document = (...lists: object[][]) => ({
  datacenters: lists.map((nodes, index) => ({ name: `dc${index}`, nodes })),
});

it.each([
  ['adding b', document([a]), document([a, b])],
  ['removing a', document([a, b]), document([b])],
  ['moving b', document([a, b], []), document([a], [b])],
  ['changing a.token', document([a]), document([{ ...a, token: 'secret' }])],
  ['editing the YAML', document([a]), document([a])],
])('names an edit: %s', (text, before, after) => expect(english(editText(before, after))).toBe(text));
