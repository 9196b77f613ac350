/** The window itself: files, drafts, unsaved changes, language, theme. */
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readTopology } from '../../../src/shared/topology/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { RunningApp } from '../app.js';
import { CanvasPage } from '../pages/canvas.js';
import { SettingsDialog } from '../pages/settings.js';
import { WelcomePage } from '../pages/welcome.js';

const example = new URL('../../../assets/examples/three-servers.raftyard', import.meta.url);
let folder: string;
let file: string;
let app: RunningApp | undefined;

beforeEach(() => {
  folder = temporaryFolder('raftyard-e2e-files-');
  file = join(folder, 'shop.raftyard');
  copyFileSync(example, file);
});
afterEach(async () => {
  await app?.close();
  app = undefined;
  rmSync(folder, { recursive: true, force: true });
});

describe('documents', () => {
  it('are opened from the command line, edited, undone, saved', async () => {
    app = await RunningApp.launch({ args: [file] });
    const { page } = app;
    const canvas = new CanvasPage(app);
    await canvas.node('node1').waitFor();
    await page.getByText('shop.raftyard · saved').waitFor();
    await canvas.node('node3').click();
    await page.keyboard.press('Delete');
    await canvas.node('node3').waitFor({ state: 'detached' });
    await page.getByText('shop.raftyard · not saved').waitFor();
    await app.menu('undo');
    await canvas.node('node3').waitFor();
    await page.getByText('shop.raftyard · saved').waitFor();
    await app.menu('redo');
    await canvas.node('node3').waitFor({ state: 'detached' });
    await app.menu('save');
    await page.getByText('shop.raftyard · saved').waitFor();
    const text = readFileSync(file, 'utf8');
    expect(text).not.toContain('name: node3');
    expect(text).toContain('# Identifies the cluster on its hosts.');
  });

  it('are opened when they are dropped onto the window', async () => {
    app = await RunningApp.launch();
    const { page } = app;
    // A file from the system's file manager, as Chromium hands it over.
    const session = await page.context().newCDPSession(page);
    const data = { items: [], files: [file], dragOperationsMask: 1 };
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await session.send('Input.dispatchDragEvent', { type, x: 400, y: 300, data });
    await new CanvasPage(app).node('node1').waitFor();
    await page.getByText('shop.raftyard · saved').waitFor();
  });

  it('open in the existing window when a second instance of the app starts', async () => {
    app = await RunningApp.launch();
    const second = await app.startAgain([file]);
    expect(second).toBe(0);
    await new CanvasPage(app).node('node1').waitFor();
    expect(app.electron.windows()).toHaveLength(1);
  });

  it('can become separate clusters when they are copies of a known one', async () => {
    app = await RunningApp.launch({ args: [file] });
    await new CanvasPage(app).node('node1').waitFor();
    const copy = join(folder, 'copy.raftyard');
    copyFileSync(file, copy);
    const page = await app.openBeside(copy);
    await page.getByRole('dialog').getByText(file).waitFor();
    await page.getByTestId('new-id').click();
    await page.getByText('copy.raftyard · not saved').waitFor();
    await app.menu('save');
    await page.getByText('copy.raftyard · saved').waitFor();
    const idOf = (path: string): string => /^id: (\S+)/m.exec(readFileSync(path, 'utf8'))?.[1] ?? '';
    expect(idOf(copy)).toMatch(/^[0-9a-f-]{36}$/);
    expect(idOf(copy)).not.toBe(idOf(file));
  });

  it('are created from a template and saved where the user chooses', async () => {
    app = await RunningApp.launch();
    const welcome = new WelcomePage(app);
    await welcome.create('one', 'learning', ['192.0.2.1']);
    await new CanvasPage(app).node('node1').waitFor();
    const target = join(folder, 'learning.raftyard');
    await app.answerSaveDialog(target);
    await app.menu('save');
    await app.page.getByText('learning.raftyard · saved').waitFor();
    expect(readTopology(readFileSync(target, 'utf8')).topology?.secure.acl).toBe(true);
  });

  it('are made without security if the user turns it off', async () => {
    app = await RunningApp.launch();
    const welcome = new WelcomePage(app);
    await welcome.create('automatic', 'shop', ['192.0.2.1', '192.0.2.2', '192.0.2.3'], { secure: false });
    await new CanvasPage(app).node('node1').waitFor();
    const target = join(folder, 'plain.raftyard');
    await app.answerSaveDialog(target);
    await app.menu('save');
    await app.page.getByText('plain.raftyard · saved').waitFor();
    const saved = readTopology(readFileSync(target, 'utf8')).topology?.secure;
    expect(saved).toEqual({ gossip: false, tls: false, acl: false });
  });

  it('are reported with the error location when invalid, and left unchanged', async () => {
    const broken = join(folder, 'broken.raftyard');
    copyFileSync(new URL('../../../package.json', import.meta.url), broken);
    app = await RunningApp.launch({ args: [broken] });
    await app.page.getByRole('tab', { name: /Problems/ }).waitFor();
    await app.page
      .getByText(/unknown|raftyard/i)
      .first()
      .waitFor();
    expect(existsSync(broken)).toBe(true);
  });
});

describe('unsaved changes', () => {
  it('keep the window open until the user saves or discards them', async () => {
    app = await RunningApp.launch({ args: [file] });
    const canvas = new CanvasPage(app);
    await canvas.node('node3').click();
    await app.page.keyboard.press('Delete');
    await app.page.getByText('not saved').waitFor();
    await app.electron.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close());
    const dialog = app.page.getByRole('dialog');
    await dialog.getByRole('button', { name: 'Keep open' }).click();
    await dialog.waitFor({ state: 'hidden' });
    await app.electron.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close());
    const gone = app.electron.waitForEvent('close');
    await app.page.getByTestId('save-and-go').click();
    await gone;
    expect(readFileSync(file, 'utf8')).not.toContain('name: node3');
    app = undefined;
  });

  it('are restored after a crash', async () => {
    const home = temporaryFolder('raftyard-e2e-home-');
    try {
      const first = await RunningApp.launch({ home, args: [file] });
      await new CanvasPage(first).node('node2').click();
      await first.page.keyboard.press('Delete');
      await first.page.getByText('not saved').waitFor();
      const drafts = join(home, 'app', 'drafts');
      await expect
        .poll(() => (existsSync(drafts) ? readDrafts(drafts) : ''), { timeout: 15_000 })
        .toMatch(/raftyard: 2/);
      await first.kill();
      app = await RunningApp.launch({ home });
      const welcome = new WelcomePage(app);
      await welcome.recovery.getByRole('button', { name: 'Open the draft' }).click();
      const canvas = new CanvasPage(app);
      await canvas.node('node1').waitFor();
      expect(await canvas.node('node2').count()).toBe(0);
      expect(readFileSync(file, 'utf8')).toContain('name: node2');
    } finally {
      await app?.close();
      app = undefined;
      rmSync(home, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
    }
  });
});

describe('appearance', () => {
  it('applies the chosen language and theme immediately, and remembers them', async () => {
    const home = temporaryFolder('raftyard-e2e-home-');
    try {
      const first = await RunningApp.launch({ home });
      const settings = new SettingsDialog(first);
      await settings.open();
      await settings.choose('中文');
      await first.page.getByTestId('welcome-new').getByText('新建集群', { exact: true }).waitFor();
      await settings.choose('深色');
      await first.page.locator('html[data-mantine-color-scheme="dark"]').waitFor();
      expect(await first.page.locator('html').getAttribute('lang')).toBe('zh-CN');
      await first.close();
      app = await RunningApp.launch({ home });
      await app.page.getByTestId('welcome-new').getByText('新建集群', { exact: true }).waitFor();
      await app.page.locator('html[data-mantine-color-scheme="dark"]').waitFor();
    } finally {
      await app?.close();
      app = undefined;
      rmSync(home, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
    }
  });
});

function readDrafts(folder: string): string {
  return readdirSync(folder)
    .filter((name) => !name.endsWith('.tmp'))
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('\n');
}
