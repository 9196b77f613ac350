/** With a thousand nodes, most of them painted, each is visible and reachable by pointer, keyboard and screen reader. */

import type { Page } from 'playwright';
import { describe, expect } from 'vitest';
import { PREFIX } from '../../../src/shared/ipc/prefix.js';
import { problem } from '../../../src/shared/live/index.js';
import { msg } from '../../../src/shared/text/index.js';
import { documentOf } from '../../bench/lib/documents.mjs';
import { healthy, liveStateOf } from '../../unit/live/fixture.js';
import type { RunningApp } from '../app.js';
import { appOn } from '../fixture.js';
import type { CanvasPage } from '../pages/canvas.js';

const it = appOn(() => ({ text: documentOf(1000) }));
const SOON = { timeout: 20_000 };
const [WHITE, RAISED, RED, NOTHING] = ['255,255,255,255', '26,36,42,255', '185,28,28,255', '0,0,0,0'];

/** Returns the painted colour at a place of the window. */
const colourAt = (page: Page, at: { x: number; y: number }): Promise<string> =>
  page.locator('.react-flow__node canvas').evaluateAll((tiles: HTMLCanvasElement[], { x, y }) => {
    for (const tile of tiles) {
      const { left, top, right, bottom } = tile.getBoundingClientRect();
      if (x >= left && x < right && y >= top && y < bottom)
        return String(tile.getContext('2d')?.getImageData(x - left, y - top, 1, 1).data);
    }
    return '0,0,0,0';
  }, at);

/** Finds client-500. Returns window positions by column and row offset from it, each on a card, after its name. */
async function found(page: Page, canvas: CanvasPage) {
  await page.getByTestId('tool-find').click();
  await page.getByTestId('palette-input').fill('client-500');
  await page.keyboard.press('Enter');
  const { x, y } = await canvas.centreOf(page.getByTestId('canvas'));
  const away = async (): Promise<number> => {
    const card = await canvas.centreOf(canvas.node('client-500'));
    return Math.hypot(card.x - x, card.y - y);
  };
  await expect.poll(away, SOON).toBeLessThan(1);
  await canvas.stands(canvas.node('client-500'));
  return (columns: number, rows: number) => ({ x: x + 48 + 144 * columns, y: y + 40 * rows });
}

async function drag(page: Page, from: { x: number; y: number }, to: typeof from): Promise<void> {
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(from.x + 3, from.y);
  await page.mouse.move(to.x, to.y, { steps: 3 });
  await page.mouse.up();
}

async function sendState(app: RunningApp, state: object): Promise<void> {
  await app.electron.evaluate(
    ({ BrowserWindow }, { channel, json }) =>
      BrowserWindow.getAllWindows()[0]?.webContents.send(channel, json),
    { channel: `${PREFIX}live:state`, json: JSON.stringify(state) },
  );
}

describe('a thousand nodes', () => {
  it('open with the servers in view and few DOM elements', async ({ page, canvas }) => {
    await expect.poll(() => canvas.zoom(), SOON).toBeCloseTo(0.65, 2);
    expect(await canvas.inSight(['server-1', 'server-2', 'server-3'])).toHaveLength(3);
    expect(await page.locator('.react-flow__node').count()).toBeLessThan(10);
  });

  it('are painted in the colours of the theme', async ({ page, canvas }) => {
    const at = await found(page, canvas);
    await page.emulateMedia({ colorScheme: 'dark' });
    await expect.poll(() => colourAt(page, at(1, 2)), SOON).toBe(RAISED);
    await page.emulateMedia({ colorScheme: 'light' });
    await expect.poll(() => colourAt(page, at(1, 2)), SOON).toBe(WHITE);
  });

  it('are traversed with Tab and have labels', async ({ page, canvas }) => {
    await found(page, canvas);
    for (const n of [501, 502, 503]) {
      await page.keyboard.press('Tab');
      expect(await page.locator(':focus').getAttribute('aria-label')).toContain(`client-${n}, client,`);
    }
  });

  it('are selected by a click and by a selection box', async ({ page, canvas }) => {
    const at = await found(page, canvas);
    await page.mouse.click(at(-2, 0).x, at(-2, 0).y);
    await expect.poll(() => canvas.node('client-498').getAttribute('data-selected'), SOON).toBe('true');
    await page.keyboard.down('Shift');
    await drag(page, at(-2, 0.5), at(1, 3.5));
    await page.keyboard.up('Shift');
    await page.getByText('6 nodes', { exact: true }).waitFor();
  });

  it('are dragged all together', async ({ page, canvas }) => {
    const at = await found(page, canvas);
    await page.keyboard.press('Control+a');
    await page.getByText(/^1,?000 nodes$/).waitFor();
    expect(await colourAt(page, at(1, 3.5))).toBe(NOTHING);
    await drag(page, at(0, 0), at(0, 0.4));
    await expect.poll(() => colourAt(page, at(1, 3.5)), SOON).toBe(WHITE);
    await page.keyboard.press('Control+z');
    await expect.poll(() => colourAt(page, at(1, 3.5)), SOON).toBe(NOTHING);
  });

  it('move the focus when one is removed, and are repainted outside the viewport', async ({
    page,
    canvas,
  }) => {
    await found(page, canvas);
    const hiddenTile = () =>
      page
        .locator('.react-flow__node canvas[style*="hidden"]')
        .last()
        .evaluate((tile: HTMLCanvasElement) => tile.toDataURL());
    // Tiles beyond the window are added once the view has come to rest.
    await expect.poll(() => page.locator('[data-rested="false"]').count(), SOON).toBe(0);
    // They are then painted one after another.
    let before = '';
    const isUnchanged = async () => {
      const earlier = before;
      before = await hiddenTile();
      return before === earlier;
    };
    await expect.poll(isUnchanged, { ...SOON, interval: 1000 }).toBe(true);
    await page.keyboard.press('Delete');
    await canvas.node('client-500').waitFor({ state: 'detached' });
    expect(await page.locator(':focus').getAttribute('aria-label')).toContain('client-501, client,');
    await expect.poll(async () => (await hiddenTile()) === before, SOON).toBe(false);
    await page.keyboard.press('Control+z');
    await expect.poll(async () => (await hiddenTile()) === before, SOON).toBe(true);
  });

  it('are not offered a host that another node uses', async ({ page, canvas }) => {
    await found(page, canvas);
    await page.getByLabel('Host', { exact: true }).first().click();
    await expect.poll(() => page.getByRole('option').count(), SOON).toBe(1);
    await page.keyboard.press('Escape');
  });

  it('are validated after an edit, and after a syntax error in the YAML', async ({ page, canvas }) => {
    await found(page, canvas);
    const name = page.getByTestId('inspector').getByLabel('Name', { exact: true });
    const duplicate = page.getByText('another node is already named "client-499"').first();
    await name.fill('client-499');
    await duplicate.waitFor();
    await name.blur();
    await page.keyboard.press('Control+z');
    await duplicate.waitFor({ state: 'detached' });
    await page.getByRole('tab', { name: 'YAML' }).click();
    await page.locator('.cm-line', { hasText: 'raftyard: 1' }).click();
    await page.keyboard.press('End');
    await page.keyboard.type(':');
    await page.locator('.cm-lintRange-error').first().waitFor();
    await page.keyboard.press('Backspace');
    await page.locator('.cm-lintRange-error').first().waitFor({ state: 'detached' });
    expect(await name.isEnabled()).toBe(true);
    await page.getByRole('tab', { name: 'Problems' }).click();
  });

  it('show their live status', async ({ app, page, canvas }) => {
    // These hosts do not exist: the test sends what a watch would.
    await app.electron.evaluate(({ ipcMain }, channel) => {
      ipcMain.removeHandler(channel);
      ipcMain.handle(channel, () => ({ ok: true }));
    }, `${PREFIX}live:start`);
    await page.emulateMedia({ colorScheme: 'light' });
    await page.getByTestId('connect').first().click();
    const at = await found(page, canvas);
    const seen = liveStateOf(healthy());
    for (const [status, colour] of Object.entries({ alive: '4,120,87,255', failed: RED })) {
      const datacenters = seen.datacenters.map((dc) => ({
        ...dc,
        nodes: [{ ...dc.nodes.at(-1), name: 'client-502', status }],
      }));
      await sendState(app, { ...seen, datacenters });
      await expect.poll(() => colourAt(page, at(1.3, 0)), SOON).toBe(colour);
    }
  });

  it('turn red on a crash, and open their card without moving', async ({ app, page, canvas }) => {
    const seen = liveStateOf(healthy());
    const place = { datacenter: 'dc1', node: 'client-502', host: 'host-502' };
    const container = {
      id: 'a'.repeat(64),
      name: 'shop-mailer',
      state: 'down',
      exitCode: 1,
      services: ['mailer'],
    };
    const instances = [{ node: place.node, id: 'web', address: '', port: 80, tags: [], checks: [] }];
    await sendState(app, {
      ...seen,
      datacenters: seen.datacenters.map((dc) => ({
        ...dc,
        nodes: [{ ...dc.nodes.at(-1), name: place.node }],
      })),
      services: [{ datacenter: 'dc1', name: 'web', instances }],
      problems: [{ ...problem('container-crashed', place, msg`crashed`), container }],
    });
    await page.getByTestId('services-in-dc1').waitFor({ state: 'attached' });
    const at = await found(page, canvas);
    await expect.poll(() => colourAt(page, at(1.3, 0)), SOON).toBe(RED);
    await page.keyboard.press('Escape');
    await page.mouse.click(at(2, 0).x, at(2, 0).y);
    await canvas.row(place.node, 'web').waitFor();
    expect(Math.abs((await canvas.centreOf(canvas.node(place.node))).y - at(2, 0).y)).toBeLessThan(1);
    expect(await page.locator(':focus').getAttribute('aria-label')).toContain('mailer Exited');
    for (const name of ['Logs of shop-mailer', 'Start shop-mailer']) {
      await page.keyboard.press('Tab');
      expect(await page.locator(':focus').getAttribute('aria-label')).toBe(name);
    }
  });

  it('fit into the window, where a drag on a card pans', async ({ page, canvas }) => {
    await found(page, canvas);
    await page.getByTestId('tool-zoom-fit').click();
    await expect.poll(() => canvas.inSight(['server-1', 'client-1000']), SOON).toHaveLength(2);
    await canvas.stands(canvas.node('server-1'));
    const before = await canvas.centreOf(canvas.node('server-1'));
    const card = await canvas.centreOf(canvas.node('client-1000'));
    await drag(page, card, { ...card, x: card.x + 60 });
    await expect
      .poll(async () => (await canvas.centreOf(canvas.node('server-1'))).x - before.x, SOON)
      .toBeGreaterThan(50);
  });
});
