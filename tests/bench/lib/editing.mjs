/** Edits a large document in Raftyard, and measures how long the window is blocked. */
import { setTimeout as sleep } from 'node:timers/promises';
import { root, Stop } from '../../../scripts/lib/run.mjs';
import { painted } from './electron.mjs';

/** Long enough for the validation and the autosave that follow an edit. */
const AFTERMATH_MS = 4000;

export const EDITS = {
  setting: 'type in a cluster setting',
  rename: 'type in a node’s name',
  add: 'add a client',
  undo: 'undo',
  remove: 'remove a node',
};

/** Runs in the page. Returns the longest pause of its event loop from an edit on, and whether the edit is visible. */
export async function edit(kind, aftermathMs) {
  const find = (selector) => document.querySelector(selector);
  const wait = (ms) => new Promise((done) => setTimeout(done, ms));
  const card = (name) => find(`[data-testid="node-card-${name}"]`);
  const press = (key, more) => window.dispatchEvent(new KeyboardEvent('keydown', { key, ...more }));
  const type = (field, text) => {
    const input = find(`[data-field="${field}"] input`);
    input.focus();
    document.execCommand('insertText', false, text);
    input.blur();
    return input.value;
  };
  const selectNode = async (place) => {
    document.querySelectorAll('.react-flow__node-card')[place].click();
    await wait(500);
  };
  let typed;
  const { before, run, shown } = {
    setting: {
      before: () => find('.react-flow__pane').click(),
      run: () => (typed = type('name', 'x')),
      shown: () => find('[data-testid="inspector-title"]').textContent.startsWith(typed),
    },
    rename: {
      before: () => selectNode(1),
      run: () => (typed = type('datacenters.0.nodes.1.name', 'x')),
      shown: () => card(typed) !== null,
    },
    add: {
      run: () => find('[data-testid="palette-client"]').click(),
      shown: () => card('docker01') !== null,
    },
    undo: { run: () => press('z', { ctrlKey: true }), shown: () => card('docker01') === null },
    remove: {
      before: () => selectNode(2),
      run: () => press('Delete'),
      shown: () => card('server-3') === null,
    },
  }[kind];
  await before?.();
  await wait(500);
  let [longest, last] = [0, performance.now()];
  const end = last + aftermathMs;
  run();
  while (last < end) {
    await wait(0);
    const now = performance.now();
    [longest, last] = [Math.max(longest, now - last), now];
  }
  return { longest, shown: shown() };
}

/** Returns the milliseconds for which each of the edits blocks the window. */
export const editRaftyard = (withApp, home, file) =>
  withApp([root, file], home, async ({ inPage }) => {
    await inPage(painted, '[data-field="name"]');
    await sleep(1000);
    const blocked = {};
    for (const [kind, title] of Object.entries(EDITS)) {
      const { longest, shown } = await inPage(edit, kind, AFTERMATH_MS);
      if (!shown) throw new Stop(`The window does not show the edit "${title}".`);
      blocked[kind] = longest;
    }
    // The window would ask about unsaved changes before it closes.
    await inPage(() => {
      for (let step = 0; step < 3; step++)
        window.dispatchEvent(new KeyboardEvent('keydown', { key: 'z', ctrlKey: true }));
    });
    await sleep(1000);
    return blocked;
  });
