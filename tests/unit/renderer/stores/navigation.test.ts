import { beforeEach, expect, it } from 'vitest';
import { runCommand } from '../../../../src/renderer/commands/commands.js';
import { showLog } from '../../../../src/renderer/commands/pages.js';
import { canStep } from '../../../../src/renderer/commands/undo.js';
import { pageEntries } from '../../../../src/renderer/features/palette/actions.js';
import { offers } from '../../../../src/renderer/stores/connection.js';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import { EXPLANATION, pageGroups, tabsOf } from '../../../../src/renderer/stores/navigation.js';
import { useUi, VIEWS } from '../../../../src/renderer/stores/ui.js';
import { lastView } from '../../../../src/renderer/stores/visit.js';
import type { OpenedDocument } from '../../../../src/shared/ipc/index.js';
import { english } from '../../../../src/shared/text/index.js';
import { serialiseTopology, setField } from '../../../../src/shared/topology/index.js';
import { threeServers } from '../../plan/fixture.js';

const { id } = threeServers();
const MANAGED = serialiseTopology(threeServers());
const IMPORTED = setField(MANAGED, ['hosts', 0, 'unmanaged'], { form: 'process' });
const BY_ADDRESS = `raftyard: 1\nid: ${id}\nname: shop\nconnection:\n  address: https://consul.example.com\n`;

const open = (text: string) => useDocument.getState().open({ path: null, text, layout: {} });

beforeEach(() => () => {
  useUi.setState(useUi.getInitialState());
  useDocument.setState(useDocument.getInitialState());
});

it.each([
  ['managed', MANAGED, 'overview topology plan services kv access backups metrics consul-ui export'],
  ['imported', IMPORTED, 'overview topology plan services kv backups metrics consul-ui'],
  ['connected', BY_ADDRESS, 'overview topology history services kv backups metrics consul-ui'],
])('lists the pages that a %s cluster can use', (kind, text, pages) => {
  open(text);
  expect(pageGroups(offers()).flat().join(' ')).toBe(pages);
  const titles = pageEntries().map(({ title }) => english(title));
  expect(titles).toEqual(expect.arrayContaining(['History', 'Logs']));
  expect([titles.includes('Export'), titles.includes('Manage')]).toEqual([
    kind === 'managed',
    kind !== 'managed',
  ]);
});

it('opens History and Logs as tabs of their pages, also from a stored visit', () => {
  open(MANAGED);
  runCommand('view-history');
  expect(useUi.getState().view).toBe('history');
  expect(tabsOf('history', offers())).toEqual(['plan', 'history']);
  showLog('node1');
  expect(useUi.getState().view).toBe('logs');
  expect(tabsOf('logs', offers())).toEqual(['metrics', 'logs']);
  for (const view of ['history', 'logs'])
    expect(lastView({ lastVisit: { cluster: id, view } } as OpenedDocument)).toBe(view);
});

it('answers Destroy with the explanation if the cluster is not managed', () => {
  open(IMPORTED);
  runCommand('destroy');
  expect(useUi.getState()).toMatchObject({ view: EXPLANATION, dialog: null });
});

it.each([
  ['managed', MANAGED, ['topology', 'plan']],
  ['connected', BY_ADDRESS, ['topology']],
])('undoes an edit of a %s cluster’s topology only where it is visible', (_, text, views) => {
  open(text);
  useUi.getState().show('topology');
  useDocument.getState().change({ text: setField(text, ['name'], 'other') });
  const undoing = VIEWS.filter((view) => {
    useUi.getState().show(view);
    // Key/value has its own history.
    return view !== 'kv' && canStep('undo');
  });
  expect(undoing).toEqual(views);
});
