import { readFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import {
  appEntries,
  clusterActions,
  pageEntries,
} from '../../../../src/renderer/features/palette/actions.js';
import {
  ownSettingEntries,
  settingEntries,
  topologyEntries,
} from '../../../../src/renderer/features/palette/items.js';
import { indexOf, search } from '../../../../src/renderer/features/palette/search.js';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import { useUi } from '../../../../src/renderer/stores/ui.js';
import { english, loadLanguage } from '../../../../src/shared/text/index.js';
import { isRetired } from '../../../../src/shared/topology/defaults.js';
import { SETTINGS } from '../../../../src/shared/topology/index.js';

let index: ReturnType<typeof indexOf>;

beforeAll(async () => {
  await loadLanguage('zh');
  const text = readFileSync('assets/examples/three-servers.raftyard', 'utf8').replace(
    '192.0.2.13',
    '192.0.2.1',
  );
  useDocument.getState().open({ path: 'shop.raftyard', text, layout: {} });
  index = indexOf([
    ...clusterActions(),
    ...appEntries(),
    ...pageEntries(),
    ...topologyEntries(),
    ...settingEntries(),
  ]);
});

const titles = (query: string): string[] => search(index, query).map(({ title }) => english(title));

it.each([
  ['backup', 'Back up…'],
  ['Back up', 'Back up…'],
  ['备份', 'Back up…'],
  ['restore', 'Restore…'],
  ['还原', 'Restore…'],
  ['rollback', 'Restore…'],
  ['升级', 'Upgrade…'],
  ['saved plan', 'Open saved plan…'],
  ['保存计划', 'Save plan…'],
  ['dark', 'Appearance'],
  ['kv', 'Key/value'],
  ['轮换gossip', 'Rotate gossip key…'],
  ['node2', 'node2'],
  ['192.0.2.1', 'node3'],
])('puts the best match for %j first', (query, first) => {
  expect(titles(query)[0]).toBe(first);
});

it('finds every setting by its key in the document', () => {
  // These have no field: the page of applications, a diagnosis and the YAML view edit them.
  const keys = Object.keys(SETTINGS).filter(
    (key) => !['applications', 'expect', 'mute'].includes(key) && !isRetired(key),
  );
  expect(keys.filter((key) => !search(index, key).some(({ detail }) => detail === key))).toEqual([]);
});

it('suggests only what can be done now, and gives the reason for a match that cannot', () => {
  expect(titles('')).toContain('Connect');
  expect(titles('')).not.toContain('Upgrade…');
  expect(english(search(index, 'upgrade')[0]?.unavailable ?? '')).toBe('Connect first');
});

it('finds nothing for a word that no entry has', () => {
  expect(titles('backup (zebra')).toEqual([]);
});

it('leads to a setting of the node or host that the query names', () => {
  const fieldFor = (query: string) => {
    search(indexOf(ownSettingEntries(query)), query)[0]?.run();
    return useUi.getState().focusField?.path;
  };
  expect(fieldFor('node2 container')).toBe('datacenters.0.nodes.1.container');
  expect(fieldFor('jump docker03')).toBe('hosts.2.ssh.jump');
});
