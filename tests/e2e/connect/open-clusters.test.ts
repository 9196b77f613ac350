/** Two clusters that are open at the same time, each a Consul agent that is reached by address. */
import { randomUUID } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator } from 'playwright';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { type PlainConsul, plainConsul } from '../../support/plain-consul.js';
import { RunningApp } from '../app.js';
import { findings } from '../axe.js';
import { KeysPage } from '../pages/keys.js';
import { MainPage } from '../pages/main.js';

const LONG = { timeout: 60_000 };

let production: PlainConsul;
let staging: PlainConsul;
let app: RunningApp;
let main: MainPage;
let keys: KeysPage;

const part = (id: string) => app.page.getByTestId(id);
const tab = (name: string) => part('cluster-tab').filter({ hasText: name });
const switchTo = (name: string) => app.toTab(() => tab(name).getByRole('button').first().click());
const pathOf = (name: string): string => join(app.home, `${name}.raftyard`);
const stored = async ({ address }: PlainConsul): Promise<string> =>
  await (await fetch(`${address}/v1/kv/app/color?raw`)).text();
const closeWindow = () =>
  app.electron.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close());

/** Playwright's keys go straight to the page, past the main process. */
const pressCtrlTab = () =>
  app.electron.evaluate(({ webContents }) =>
    webContents
      .getFocusedWebContents()
      ?.sendInputEvent({ type: 'keyDown', keyCode: 'Tab', modifiers: ['control'] }),
  );

async function offer(name: string, { address }: PlainConsul): Promise<void> {
  const lines = [
    `id: ${randomUUID()}`,
    `name: ${name}`,
    `label: ${name === 'shop' ? 'production' : 'staging'}`,
  ];
  writeFileSync(pathOf(name), `raftyard: 1\n${lines.join('\n')}\nconnection:\n  address: ${address}\n`);
  await app.answerOpenDialog(pathOf(name));
}

async function editColor(text: string): Promise<void> {
  await main.show('Key/value');
  await keys.open('app/', 'color');
  await keys.editor.press('Control+End');
  await app.page.keyboard.type(text);
}

beforeAll(async () => {
  [production, staging] = await Promise.all([plainConsul(), plainConsul()]);
  await production.http('PUT', 'kv/app/color', 'red');
  await staging.http('PUT', 'kv/app/color', 'green');
  app = await RunningApp.launch({ stranger: true });
  [main, keys] = [new MainPage(app), new KeysPage(app)];
});
beforeEach(afterEarlierTests);
afterAll(() => app?.close());

it('opens a second cluster beside the first, without its edits', async () => {
  await offer('trial', staging);
  await app.menu('open');
  await main.view('Overview').getByTestId('connect').click();
  await main.healthy();
  await editColor('ish');
  expect(await part('cluster-strip').count()).toBe(0);

  await offer('shop', production);
  await app.toTab(() => app.menu('open'));
  await main.view('Overview').getByTestId('connect').click();
  await main.healthy();
  await expect
    .poll(() => part('cluster-tab').allTextContents(), LONG)
    .toEqual([
      expect.stringMatching(/^trialstagingConsul is healthy/),
      expect.stringMatching(/^shopproductionConsul is healthy/),
    ]);
  await tab('trial').getByRole('img', { name: 'not saved' }).waitFor();
  expect(await findings(app.page)).toEqual([]);
  await main.show('Key/value');
  await keys.open('app/', 'color');
  await keys.editor.filter({ hasText: /^red$/ }).waitFor();
});

it('returns to the page, the key and the unwritten edit, and writes it to its own cluster', async () => {
  await switchTo('trial');
  // Typing goes on where it stopped.
  await keys.editor.click();
  await switchTo('shop');
  await switchTo('trial');
  await keys.press('End', 'Space');
  expect(await keys.editor.textContent()).toBe('greenish ');
  await keys.press('Backspace');
  await keys.click('Review change');
  expect(await part('dialog-cluster').textContent()).toBe('trial staging dc1');

  // The review stays with its cluster, and keeps it open.
  await app.toTab(pressCtrlTab);
  expect(await keys.dialog.count()).toBe(0);
  await app.toTab(() => tab('trial').getByRole('button', { name: 'Close trial' }).click());
  await app.page.getByText('Close the dialog first').waitFor();
  await keys.confirm('Write the value');
  expect([await stored(staging), await stored(production)]).toEqual(['greenish', 'red']);
  expect(await app.page.evaluate("raftyard.invoke('kv:allow', {})")).toMatchObject({ value: null });
});

it('edits and deletes the key that was clicked, and no other one when that disappears', async () => {
  for (const name of 'abcd') await staging.http('PUT', `kv/flags/${name}`, 'off');
  const cursor = keys.table.locator('[data-cursor]');
  await keys.open('flags/');
  await keys.row('c').getByRole('button', { name: 'off' }).click();
  await keys.press('o', 'm', 'Enter', 'e', 'o', 'n', 'Enter');
  expect(await keys.rows()).toEqual(['aoff', 'boff', 'con', 'doff']);
  await keys.press('Delete');
  await keys.dialog.getByText('Delete flags/c').waitFor();
  await keys.dialog.getByText('Your unwritten edits of flags/c are kept').waitFor();
  await keys.confirm('Cancel');

  await keys.row('b').getByRole('button').click();
  await keys.press('Escape');
  await staging.http('DELETE', 'kv/flags/b');
  await keys.row('b').waitFor({ state: 'detached' });
  await keys.press('Delete', 'e', 'x');
  expect([await cursor.count(), await keys.dialog.count()]).toEqual([0, 0]);
  expect(await keys.rows()).toEqual(['aoff', 'con', 'doff']);
  await keys.press('ArrowDown');
  expect(await cursor.textContent()).toBe('con');
});

it('moves an unwritten edit with its key, and writes it there', async () => {
  await keys.click('Move or rename…');
  await keys.dialog.getByLabel('New path').fill('features');
  await keys.click('Review change');
  await keys.dialog.getByText('Your unwritten edits of flags/c move along').waitFor();
  await keys.confirm('Rename 3 keys');
  expect(await keys.drafts()).toEqual(['features/c']);
  await part('kv-review-all').click();
  await keys.confirm('Write the value');
  expect(await staging.http('GET', 'kv/features/c?raw')).toBe('on');
  expect(await staging.http('GET', 'kv/flags/?keys')).toBe('');
  await keys.open('app/', 'color');
});

it('undoes nothing of another cluster', async () => {
  await switchTo('shop');
  await app.menu('undo');
  await app.page.getByText('Nothing to undo').waitFor();
  expect([await keys.dialog.count(), await stored(staging)]).toEqual([0, 'greenish']);
});

it('asks before closing during a write, and follows the keys that it has moved', async () => {
  // The write waits for the name of a production cluster.
  await production.http('PUT', 'kv/old/a', '1');
  await keys.open('old/');
  await keys.row('a').getByRole('checkbox').check();
  await keys.click('Move or rename…');
  await keys.dialog.getByLabel('New path').fill('new/a');
  await keys.click('Review change', 'Move 1 key');
  await part('production-name').waitFor();
  await tab('shop').getByText('Writing keys…').waitFor();
  const question = app.page.getByRole('dialog', { name: /^Close/ });
  await tab('shop').getByRole('button', { name: 'Close shop' }).click();
  const text = await question.getByRole('status').textContent();
  expect(text).toContain('An operation is still running');
  await keys.click('Keep open');
  await closeWindow();
  expect(await question.getByRole('status').textContent()).toBe(text);
  await part('production-name').fill('shop');
  await part('production-name').evaluate((input: HTMLInputElement) => input.form?.requestSubmit());
  await question.waitFor({ state: 'detached' });
  await main.view('Key/value').getByRole('button', { name: 'new', exact: true }).waitFor();
  await keys.row('a').waitFor();
  await keys.open('app/', 'color');
  await switchTo('trial');
});

it('adds the file to a name that another open cluster has', async () => {
  await main.switchTo('Name and label…');
  await part('cluster-name').fill('shop');
  await part('cluster-label').fill('qa');
  await keys.press('Enter');
  await expect
    .poll(() => part('cluster-tab').allTextContents())
    .toEqual([
      expect.stringMatching(/^shopqatrial\.raftyard/),
      expect.stringMatching(/^shopproductionshop\.raftyard/),
    ]);
  await main.switchTo('Name and label…');
  expect(await part('dialog-cluster').textContent()).toBe('shop qa trial.raftyard');
  await part('cluster-name').fill('trial');
  await part('cluster-label').fill('staging');
  await keys.press('Enter');
  await app.menu('save');
  await tab('trial').getByRole('img', { name: 'not saved' }).waitFor({ state: 'detached' });
  await switchTo('shop');
});

it('shows the tab of a file that is open already, without reading the file', async () => {
  await app.answerOpenDialog(pathOf('trial'));
  renameSync(pathOf('trial'), pathOf('away'));
  await app.toTab(() => app.menu('open'));
  renameSync(pathOf('away'), pathOf('trial'));
  expect(readFileSync(join(app.home, 'app', 'recent.json'), 'utf8')).toContain('trial.raftyard');
  expect(await part('cluster-tab').count()).toBe(2);
  await keys.editor.filter({ hasText: 'greenish' }).waitFor();
});

it('shows the problems of an open cluster that is opened for them, as from the list of watched clusters', async () => {
  await switchTo('shop');
  const request = JSON.stringify({ path: pathOf('trial'), connect: true });
  await app.toTab(() => app.page.evaluate(`window.raftyard.invoke('document:open', ${request})`));
  await main.button('trial').waitFor();
  await main.view('Overview').waitFor();
});

it('asks in each tab before the window closes, and keeps all edits if one of them says no', async () => {
  await editColor('1');
  await switchTo('shop');
  await editColor('2');
  await tab('shop').getByRole('img', { name: 'not saved' }).waitFor();
  for (let attempt = 0; attempt < 2; attempt++) {
    await closeWindow();
    await app.toTab(() => part('discard').click());
    await keys.confirm('Keep open');
    expect(await keys.editor.textContent()).toBe('greenish1');
    await switchTo('shop');
    expect(await keys.editor.textContent()).toBe('red2');
  }
});

it('asks a tab again that the user has returned to while the window was closing', async () => {
  await closeWindow();
  await app.toTab(() => part('discard').click());
  await switchTo('shop');
  await switchTo('trial');
  await app.toTab(() => part('discard').click());
  await keys.confirm('Keep open');
  expect(await keys.editor.textContent()).toBe('red2');
});

it('keeps the clusters open behind the first screen, which lists them first', async () => {
  await app.toTab(() => app.menu('new'));
  await part('paste-hosts').waitFor();
  await app.page.keyboard.press('Escape');
  const tops = await Promise.all(
    ['known-cluster', 'welcome-new'].map(async (id) => (await part(id).first().boundingBox())?.y ?? NaN),
  );
  expect(tops[0]).toBeLessThan(tops[1] ?? NaN);
  expect(await part('cluster-tab').count()).toBe(2);
  await switchTo('shop');
});

it('opens the same clusters after a restart, each on its page', async () => {
  const recent = join(app.home, 'app', 'recent.json');
  const files = (): { name: string; openedAt: string; open?: true }[] =>
    JSON.parse(readFileSync(recent, 'utf8'));
  const opened = () => files().map(({ name, openedAt }) => [name, openedAt]);
  await expect.poll(() => files().find(({ open }) => open)?.name).toBe('shop.raftyard');
  const before = opened();
  await app.restart();
  await main.button('shop').waitFor();
  await main.view('Key/value').waitFor();
  await expect
    .poll(() => part('cluster-tab').allTextContents(), LONG)
    .toEqual([
      expect.stringMatching(/^trialstagingConsul is healthy/),
      expect.stringMatching(/^shopproductionConsul is healthy/),
    ]);
  expect(opened()).toEqual(before);
});

it('has the page of a restored cluster filled and laid out before it is shown', async () => {
  const pages = await app.electron.evaluate(({ webContents }) =>
    Promise.all(
      webContents
        .getAllWebContents()
        .map((page) => page.executeJavaScript('({ width: innerWidth, text: document.body.innerText })')),
    ),
  );
  const [shown] = pages;
  expect(pages).toEqual(Array(2).fill({ width: shown.width, text: expect.stringContaining('New key') }));
});

it('reports a failure of the cluster in the background', async () => {
  const health = tab('trial').locator('[data-tone]');
  await staging.http(
    'PUT',
    'agent/service/register',
    JSON.stringify({ Name: 'payments', Check: { TTL: '1h', Status: 'passing' } }),
  );
  await staging.http('PUT', 'agent/check/fail/service:payments?note=refused');
  await health.filter({ hasText: '1 service down' }).waitFor(LONG);
  await staging.http('PUT', 'agent/check/pass/service:payments');
  await health.filter({ hasText: 'Healthy' }).waitFor({ ...LONG, state: 'attached' });
  await staging.stop();
  await health.filter({ hasText: 'no server responds' }).waitFor(LONG);
  expect(await health.getAttribute('data-tone')).toBe('bad');
});

it('shows every cluster of a crowded strip, and keeps dialogs below it', async () => {
  // Narrower than any window, in place of more clusters.
  await part('cluster-strip').evaluate((strip) => strip.style.setProperty('width', '300px'));
  await app.menu('shortcuts');
  const box = async (of: Locator) => (await of.boundingBox()) ?? { x: NaN, y: NaN, width: NaN, height: NaN };
  const last = await box(tab('shop'));
  expect(last.x + last.width).toBeLessThanOrEqual(300);
  await expect.poll(async () => (await box(keys.dialog)).y).toBeGreaterThanOrEqual(last.y + last.height);
  await keys.press('Escape');
  await keys.dialog.waitFor({ state: 'detached' });
  await part('cluster-strip').evaluate((strip) => strip.style.removeProperty('width'));
});

it('shows what happened in the background, and opens a closed cluster again', async () => {
  await app.toTab(() => app.menu('close-document'));
  await main.button('trial').waitFor();
  await main.show('Overview');
  // What happened in the background is in the timeline, once.
  await part('overview-events').waitFor();
  const events = await part('overview-events').getByRole('listitem').allTextContents();
  expect(events.filter((text) => text.includes('payments'))).toHaveLength(2);
  expect(await part('cluster-strip').count()).toBe(0);
  await app.answerOpenDialog(pathOf('shop'));
  await app.toTab(() => app.menu('open'));
  await main.view('Overview').getByTestId('connect').click();
  await main.show('Key/value');
  await keys.name('app/').waitFor();
});

it('reports a cluster whose page crashes in the background', async () => {
  await app.electron.evaluate(({ BrowserWindow }) => {
    const [view] = BrowserWindow.getAllWindows()[0]?.contentView.children ?? [];
    (view as Electron.WebContentsView).webContents.forcefullyCrashRenderer();
  });
  await app.page.getByText('trial was closed after an error').waitFor();
  await part('cluster-strip').waitFor({ state: 'detached' });
});
