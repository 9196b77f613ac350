import { expect, it } from 'vitest';
import { SECTIONS } from '../../../src/renderer/features/topology/inspector/settings.js';
import { HINT_EDITS, lineOfKey, withValues } from '../../../src/renderer/lib/hint-edits.js';
import { toJson } from '../../../src/shared/json.js';
import { editsIn, msg, offering } from '../../../src/shared/text/index.js';
import { fromTemplate, readTopology } from '../../../src/shared/topology/index.js';

const text = fromTemplate('one', {
  name: 'shop',
  secure: true,
  discovery: true,
  addresses: ['192.0.2.1'],
}).replace('registerContainers: true', 'registerContainers: { image: "node:22" }');

const edits = Object.values(HINT_EDITS);

it.each(edits.flatMap(({ set }) => (typeof set === 'string' ? [] : [set])))(
  'keeps a document valid with %j',
  (set) => {
    expect(
      readTopology(withValues(text, set)).findings.filter(({ severity }) => severity === 'error'),
    ).toEqual([]);
  },
);

it.each(edits.flatMap(({ set, inText }) => (typeof set === 'string' && !inText ? set : [])))(
  'has a field for %s',
  (key) => {
    expect(Object.values(SECTIONS).flat()).toContain(key.split('.')[0]);
  },
);

it('opens the text at a key, or at its end', () => {
  expect(['hosts', 'applications'].map((key) => lineOfKey('dns:\n  hosts: true\nhosts: []\n', key))).toEqual([
    3, 4,
  ]);
});

it('finds the edits of a hint in the window, whatever its words are, and prints none', () => {
  const hint = msg`${offering(msg`First.`, 'workdir', 'networks')} ${offering(msg`Second.`, 'workdir')}`;
  expect(editsIn(structuredClone(hint))).toEqual(['workdir', 'networks']);
  expect(editsIn(msg`Set api: containers`)).toEqual([]);
  expect(toJson({ hint })).toBe('{"hint":"First. Second."}');
});
