/** A cluster that was running when the app quit: its last known state, pending changes, and the command palette. No host is needed. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LastVisit } from '../../../src/shared/ipc/last-visit.js';
import { outlineOf } from '../../../src/shared/live/outline.js';
import { temporaryFolder } from '../../support/temporary.js';
import { healthy, liveStateOf } from '../../unit/live/fixture.js';
import { RunningApp } from '../app.js';
import { findings } from '../axe.js';
import { CanvasPage } from '../pages/canvas.js';
import { Keyboard } from '../pages/keyboard.js';
import { MainPage, PAGE_NAMES } from '../pages/main.js';
import { OverviewPage } from '../pages/overview.js';

const HOUR_MS = 3_600_000;
const home = temporaryFolder('raftyard-e2e-overview-');
const path = join(home, 'shop.raftyard');
const recent = join(home, 'app', 'recent.json');
let app: RunningApp;
let main: MainPage;
let overview: OverviewPage;

const wear = (theme: string, language: string): Promise<unknown> =>
  app.page.evaluate(`raftyard.invoke('app:set-settings', ${JSON.stringify({ theme, language })})`);

beforeAll(async () => {
  const example = readFileSync(
    new URL('../../../assets/examples/three-servers.raftyard', import.meta.url),
    'utf8',
  );
  writeFileSync(path, `${example}secure: { gossip: true, tls: true, acl: true }\n`);
  const visit: LastVisit = {
    cluster: /^id: (.+)/m.exec(example)?.[1] ?? '',
    view: 'overview',
    connected: null,
    state: outlineOf(liveStateOf(healthy(), null, Date.now() - 3.5 * HOUR_MS), false),
    nextStepsHidden: false,
  };
  mkdirSync(join(home, 'app'));
  writeFileSync(recent, JSON.stringify([{ path, name: 'shop.raftyard', openedAt: '', open: true, visit }]));
  app = await RunningApp.launch({ home });
  main = new MainPage(app);
  overview = new OverviewPage(app);
});
afterAll(async () => {
  await app.close();
  rmSync(home, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
});

it('opens with the last known state and its age, without connecting', async () => {
  expect(await overview.health.textContent()).toBe('Consul was healthy when last seen');
  expect(await main.health.textContent()).toBe('not connected · last seen 3 hours ago');
  expect(await overview.node('node1').textContent()).toContain('Leader');
  expect(await overview.button('Consul on docker01').count()).toBe(0);
  expect(await overview.button('Upgrade…').isDisabled()).toBe(true);
});

it('fits every page into the navigation rail of a small window, and is accessible', async () => {
  await app.resize(1024, 700);
  const rail = app.page.getByRole('navigation', { name: 'Raftyard' });
  expect(await rail.getByRole('button').allTextContents()).toEqual([...PAGE_NAMES, 'Settings']);
  for (const [theme, language] of [
    ['dark', 'zh'],
    ['light', 'en'],
  ] as const) {
    await wear(theme, language);
    await app.page.locator(`html[lang^="${language}"][data-mantine-color-scheme="${theme}"]`).waitFor();
    expect(
      await rail.evaluate((nav) => [nav.scrollHeight - nav.clientHeight, nav.scrollWidth - nav.clientWidth]),
    ).toEqual([0, 0]);
    expect(await findings(app.page)).toEqual([]);
  }
});

it('offers to watch the cluster, which is off until then', async () => {
  const watch = app.page.getByTestId('watch');
  expect(await watch.textContent()).toBe('Watch');
  expect(await watch.getAttribute('title')).toContain('Notifications are off');
});

it('keeps the focus when a dialog closes and when the page changes', async () => {
  const keys = new Keyboard(app);
  const settings = app.page.getByRole('button', { name: 'Settings', exact: true });
  await keys.activate(settings);
  await keys.closeDialog();
  await keys.isOn(settings);
  // This button is gone by the time its dialog closes.
  await keys.activate(overview.button('Connect an application…'));
  await keys.closeDialog();
  await keys.isIn(main.view('Access'));
  await keys.show('Overview');
});

it('finds actions and settings with Ctrl+K, in both languages and by synonyms', async () => {
  for (const [query, title] of [
    ['backup', 'Back up…'],
    ['还原', 'Restore…'],
    ['notif', 'Watch'],
    ['firewall', 'Firewall'],
  ] as const)
    await expect.poll(async () => (await main.search(query)).first().textContent()).toContain(title);
  expect(await findings(app.page)).toEqual([]);
  await app.page.keyboard.press('Enter');
  await app.page.locator('[data-field="firewall"]:focus-within').waitFor();
});

it('lists an edit as a pending change until it is undone', async () => {
  await new CanvasPage(app).node('node3').click();
  await app.page.keyboard.press('Delete');
  await main.button('1 pending change').click();
  expect(await app.page.getByTestId('pending-list').textContent()).toBe('Server node3 on docker03Removed');
  await app.menu('undo');
  await main.button('1 pending change').waitFor({ state: 'detached' });
});

it('reopens on the same page, and on the first screen once the cluster is closed', async () => {
  await main.show('Snapshots');
  await expect.poll(() => readFileSync(recent, 'utf8')).toContain('"view": "backups"');
  await app.restart();
  await main.view('Snapshots').waitFor();
  await app.menu('close-document');
  await expect.poll(() => readFileSync(recent, 'utf8')).not.toContain('"open"');
  await app.restart();
  await app.page.getByTestId('known-cluster').waitFor();
  await app.answerOpenDialog(path);
  await app.menu('open');
  await overview.health.waitFor();
});
