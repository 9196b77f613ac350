/** Adds one declaration to the table of settings, and follows it into everything that derives from the table. */
import { MantineProvider } from '@mantine/core';
import { createElement, type ReactNode } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { afterAll, expect, expectTypeOf, it, vi } from 'vitest';
import { referenceOf } from '../../../../scripts/lib/reference/document.mjs';
import { msg } from '../../../../src/shared/text/index.js';
import { integer, type Values } from '../../../../src/shared/topology/setting-kinds.js';
import { GOOD } from '../../topology/documents.js';

const added = {
  spareServers: integer({
    min: 2,
    max: 9,
    default: 4,
    section: 'network',
    label: msg`Spare servers`,
    onChange: 'restart',
    help: msg`Servers to keep in reserve.`,
  }),
};

const TABLE = '../../../../src/shared/topology/settings.js';
vi.resetModules();
vi.doMock(TABLE, async (original) => {
  const table = await original<{ SETTINGS: object }>();
  return { ...table, SETTINGS: { ...table.SETTINGS, ...added } };
});
const { readModel, readTopology, serialiseTopology } = await import(
  '../../../../src/shared/topology/index.js'
);
const { addressDocumentSchema, documentSchema } = await import('../../../../src/shared/topology/schema.js');
const { ClusterPanel } = await import('../../../../src/renderer/features/topology/inspector/ClusterPanel.js');
const { Settings } = await import('../../../../src/renderer/features/topology/inspector/Section.js');
const { SettingFields } = await import(
  '../../../../src/renderer/features/topology/inspector/SettingField.js'
);
const { isChanged } = await import('../../../../src/renderer/features/topology/inspector/settings.js');
const { useDocument } = await import('../../../../src/renderer/stores/document.js');
const { useUi } = await import('../../../../src/renderer/stores/ui.js');
Object.assign(useUi.getInitialState(), { sections: ['network'] });

afterAll(() => vi.doUnmock(TABLE));

/** Renders a component for a document. Without a DOM, components read the initial state of a store. */
function render(component: ReactNode, text = GOOD): string {
  const model = readModel(text);
  Object.assign(useDocument.getInitialState(), { text, model, shown: model });
  return renderToStaticMarkup(createElement(MantineProvider, null, component));
}

it('a declared setting adds its type to the topology', () => {
  expectTypeOf<Values<typeof added>>().toExtend<{ readonly spareServers?: number }>();
  expectTypeOf<Values<typeof added>['spareServers']>().toEqualTypeOf<number | undefined>();
  expect(readTopology(GOOD).topology).not.toHaveProperty('spareServers');
});

it('a declared setting is read and written', () => {
  const { topology } = readTopology(`${GOOD}spareServers: 7\n`);
  expect(topology).toMatchObject({ spareServers: 7 });
  expect(topology && serialiseTopology(topology)).toContain('\nspareServers: 7\ndatacenters:');
});

it.each([
  ['spareServers: 1', 'out-of-range', [2]],
  ['spareServers: 10', 'out-of-range', [9]],
  ['spareServers: many', 'wrong-type', []],
  ['spareServer: 3', 'unknown-key', [expect.anything(), 'spareServers']],
])('a declared setting is validated: %s', (line, code, values) => {
  const errors = readTopology(`${GOOD}${line}\n`).findings.filter(({ severity }) => severity === 'error');
  expect(errors).toMatchObject([{ code, message: { values } }]);
});

it('a declared setting has a field in its inspector section, with the value or the default', () => {
  const section = (text: string) =>
    /data-testid="section-network".*?<\/details>/s.exec(render(createElement(ClusterPanel), text))?.[0];
  expect(section(GOOD)).toMatch(
    /data-field="spareServers".*Spare servers.*value="4".*Servers to keep in reserve/s,
  );
  expect(section(`${GOOD}spareServers: 7\n`)).toMatch(/data-field="spareServers".*value="7"/s);
  expect([4, 7].map((spareServers) => isChanged({ spareServers }, ['spareServers']))).toEqual([false, true]);
});

it('a declared setting is found by its label, help and key', () => {
  const found = (words: string): string[] => {
    const children = createElement(SettingFields, { section: 'network' });
    const html = render(createElement(Settings, { words, onSearch: vi.fn(), children }));
    return [...html.matchAll(/data-field="(\w+)" data-setting="true">/g)].map(([, key = '']) => key);
  };
  for (const words of ['spare servers', 'reserve', 'spareServers'])
    expect(found(words)).toEqual(['spareServers']);
  expect(found('firewall')).toEqual(['firewall', 'networks']);
});

it('a declared setting is in the reference page and the JSON Schema', async () => {
  const defaults = await import('../../../../src/shared/topology/defaults.js');
  const files = referenceOf(documentSchema, addressDocumentSchema, defaults);
  expect(files['docs/reference/document.md']).toContain(
    '| `spareServers` | 2–9 | `4` | restart | Servers to keep in reserve. |',
  );
  expect(
    JSON.parse(files['docs/reference/document.schema.json'] ?? '').anyOf[0].properties.spareServers,
  ).toEqual({
    type: 'integer',
    minimum: 2,
    maximum: 9,
    default: 4,
    description: 'Servers to keep in reserve.',
  });
});
