import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  applicationOf,
  formOf,
  presetOf,
  propose,
} from '../../../../src/renderer/features/applications/form.js';
import {
  PRESETS,
  presetApplication,
} from '../../../../src/shared/capabilities/applications/desired/presets.js';
import { readTopology } from '../../../../src/shared/topology/index.js';

const TEXT = readFileSync(
  new URL('../../../../assets/examples/three-servers.raftyard', import.meta.url),
  'utf8',
);
const FIRST = { index: 0, added: true, serveContainers: false };
const shop = presetApplication('generic', 'shop');

it.each(PRESETS)('keeps the grants of the %s preset through the form, and recognises them', (preset) => {
  const application = presetApplication(preset, `shop-${preset}`);
  expect(applicationOf(formOf(application))).toEqual(application);
  expect(presetOf(application)).toBe(preset);
});

it('ignores blank lines and surrounding spaces', () => {
  const form = { ...formOf(shop), name: ' shop ', services: ' a \n\nb\n', group: ' ' };
  expect(applicationOf(form)).toEqual({ ...shop, services: ['a', 'b'] });
});

it('sets hostVariables with the first application, and never changes the env files of others', () => {
  const after = (text: string, index: number) =>
    /^hostVariables: (.*)/m.exec(propose(text, { ...shop, name: 'new' }, { ...FIRST, index }).text)?.[1];
  const older = TEXT.replace('raftyard: 2', 'raftyard: 1\nsecure: { acl: true }');
  expect(after(TEXT, 0)).toBeUndefined();
  expect(after(older, 0)).toBe('true');
  expect(after(`${older}hostVariables: false\n`, 0)).toBe('false');
  expect(after(`${older}applications:\n  - name: shop\n`, 1)).toBeUndefined();
});

it('assigns each error to its field', () => {
  const wrong = {
    ...shop,
    name: 'Shop!',
    hosts: ['nowhere'],
    keys: { read: ['config/*'], write: ['/shop'] },
  };
  const { valid, findings } = propose(TEXT, wrong, FIRST);
  const fields = [...findings].filter(([, some]) => some.some(({ severity }) => severity === 'error'));
  expect(valid).toBe(false);
  expect(fields.map(([field]) => field).sort()).toEqual(['hosts', 'name', 'read', 'write']);
});

it('refuses the name of another application, but not its own', () => {
  const { text } = propose(TEXT, shop, FIRST);
  expect(propose(text, shop, { ...FIRST, index: 1 }).findings.has('name')).toBe(true);
  expect(propose(text, { ...shop, locks: true }, { ...FIRST, added: false }).valid).toBe(true);
});

it('serves the API to containers only on request', () => {
  const api = (serveContainers: boolean) =>
    readTopology(propose(TEXT, shop, { ...FIRST, serveContainers }).text).topology?.api;
  expect([api(false), api(true)]).toEqual(['loopback', 'containers']);
});
