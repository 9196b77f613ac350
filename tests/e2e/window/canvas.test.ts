/** Editing the canvas by mouse and keyboard. */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect } from 'vitest';
import { readModel, addHosts as withHosts } from '../../../src/shared/topology/index.js';
import type { RunningApp } from '../app.js';
import { appOn, type DocumentFile } from '../fixture.js';
import { Keyboard } from '../pages/keyboard.js';

const EXAMPLE = new URL('../../../assets/examples/three-servers.raftyard', import.meta.url);
const it = appOn(() => ({ text: readFileSync(EXAMPLE, 'utf8') }), 'test');
it.beforeEach(({ canvas }) => canvas.node('node3').waitFor());

/** Saves and returns the file's content; the canvas is only a projection of the document. */
const saved = async (app: RunningApp, { path }: DocumentFile) => readModel(await app.saved(path)).draft;

const names = (draft: Awaited<ReturnType<typeof saved>>) =>
  draft.datacenters.map((dc) => [dc.name, dc.nodes.map((node) => node.name)]);

describe('the palette', () => {
  it('drops a client into a datacenter, on a new host without an address', async ({
    app,
    file,
    page,
    canvas,
  }) => {
    const area = canvas.datacenter('dc1');
    const box = await area.boundingBox();
    await page
      .getByTestId('palette-client')
      .dragTo(area, { targetPosition: { x: (box?.width ?? 100) - 60, y: 40 }, force: true, steps: 8 });
    await canvas.node('docker04').waitFor();
    await page.getByTestId('host-docker04').waitFor();
    const draft = await saved(app, file);
    expect(names(draft)).toEqual([['dc1', ['node1', 'node2', 'node3', 'docker04']]]);
    expect(draft.datacenters[0]?.nodes[3]?.role).toBe('client');
  });

  it('adds a client by keyboard', async ({ app, file, page, canvas }) => {
    await page.getByTestId('palette-server').focus();
    await page.keyboard.press('Enter');
    await canvas.node('docker04').waitFor();
    await page.getByTestId('palette-datacenter').focus();
    await page.keyboard.press('Space');
    await canvas.datacenter('dc2').waitFor();
    expect(names(await saved(app, file))).toEqual([
      ['dc1', ['node1', 'node2', 'node3', 'docker04']],
      ['dc2', []],
    ]);
  });
});

describe('hosts and the bootstrap flag', () => {
  const addHosts = async ({ page }: RunningApp, { path }: DocumentFile): Promise<void> => {
    const hosts = [4, 5].map((n) => ({ name: `docker0${n}`, address: `192.0.2.1${n}` }));
    writeFileSync(path, withHosts(readFileSync(path, 'utf8'), hosts));
    await page.getByTestId('host-docker05').waitFor();
  };
  const placed = (draft: Awaited<ReturnType<typeof saved>>) =>
    draft.datacenters[0]?.nodes.map(({ host, role, bootstrap }) => `${host} ${bootstrap ? 'flag' : role}`);
  const SERVERS = ['docker01 server', 'docker02 flag', 'docker03 server', 'docker04 client'];

  it('are dropped on a card without replacing or adding the wrong thing', async ({
    app,
    file,
    page,
    canvas,
  }) => {
    await addHosts(app, file);
    const drop = async (id: string, node: string): Promise<void> => {
      await app.menu('zoom-fit');
      await canvas.stands(canvas.node(node));
      await page.getByTestId(id).dragTo(canvas.node(node), { force: true, steps: 8 });
    };
    await drop('host-docker04', 'node1');
    await canvas.node('docker04').getByText('192.0.2.14').waitFor();
    await drop('palette-bootstrap', 'node2');
    await page.getByTestId('flag-node2').waitFor();
    // A node that has no address yet takes the host.
    for (const _ of [1, 2]) await page.getByTestId('palette-client').click();
    await canvas.node('docker05').click();
    await page.keyboard.press('Delete');
    await drop('palette-bootstrap', 'docker06');
    await page.getByText('Only a server can have the bootstrap flag.').waitFor();
    await drop('host-docker05', 'docker06');
    await canvas.node('docker05').getByText('192.0.2.15').waitFor();
    expect(placed(await saved(app, file))).toEqual([...SERVERS, 'docker05 client']);
    expect(await page.getByTestId('legend').textContent()).toMatch(/^LAN gossip.*Bootstrap/);
    await page.getByText('Only a server can have the bootstrap flag.').waitFor({ state: 'detached' });
  });

  it('are placed by keyboard', async ({ app, file, page, canvas }) => {
    await addHosts(app, file);
    await page.getByTestId('host-docker04').press('Enter');
    await canvas.node('docker04').waitFor();
    const choose = async (item: string): Promise<void> => {
      await page.keyboard.press('Shift+F10');
      const entry = page.getByRole('menuitem', { name: item });
      await entry.waitFor();
      await expect
        .poll(async () => {
          await page.keyboard.press('ArrowDown');
          return await entry.and(page.locator(':focus')).count();
        })
        .toBe(1);
      await page.keyboard.press('Enter');
      await entry.waitFor({ state: 'detached' });
    };
    await page.getByTestId('host-docker05').focus();
    await choose('as a server');
    await page.getByRole('group', { name: /^docker03,/ }).focus();
    await choose('Make this the bootstrap server');
    await page.getByTestId('flag-node3').waitFor();
    await page.getByRole('group', { name: /^docker02,/ }).press('Space');
    await page.getByTestId('palette-bootstrap').press('Enter');
    expect(placed(await saved(app, file))).toEqual([...SERVERS, 'docker05 server']);
  });

  it('have a menu that takes the very next key', async ({ page }) => {
    const focused = await page.getByTestId('host-docker02').evaluate(async (host) => {
      host.focus();
      host.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true }));
      // React renders in a microtask, and a key can arrive right after it.
      await Promise.resolve();
      return host.ownerDocument.activeElement?.role;
    });
    expect(focused).toBe('menu');
  });

  it('are reached by Tab, from a new host to its flag', async ({ app, file, page }) => {
    const keys = new Keyboard(app);
    const part = (id: string) => page.getByTestId(id);
    const select = async (name: RegExp): Promise<void> => {
      await keys.tabTo(page.getByRole('group', { name }));
      await page.keyboard.press('Space');
    };
    await keys.activate(part('palette-datacenter'));
    await keys.activate(part('add-host'));
    await keys.isIn(page.getByRole('dialog'));
    await keys.type(part('paste-hosts'), 'root@192.0.2.14\nroot@192.0.2.15');
    await keys.activate(part('add-hosts-submit'));
    await keys.isOn(part('add-host'));
    await select(/^docker03,/);
    await keys.activate(part('palette-bootstrap'), 'Shift+Tab');
    await part('flag-node3').waitFor();
    const draft = await saved(app, file);
    expect(names(draft)).toEqual([
      ['dc1', ['node1', 'node2', 'node3', 'docker04', 'docker05']],
      ['dc2', []],
    ]);
    expect(placed(draft)).toEqual([
      'docker01 server',
      'docker02 server',
      'docker03 flag',
      'docker04 client',
      'docker05 client',
    ]);
  });
});

describe('cards', () => {
  it('are moved to another datacenter by dragging them there, and back by undo', async ({
    app,
    file,
    page,
    canvas,
  }) => {
    await page.getByTestId('palette-datacenter').click();
    const target = canvas.datacenter('dc2');
    await target.waitFor();
    await app.menu('zoom-fit');
    await canvas.stands(target);
    await canvas.drag('node3', await canvas.centreOf(target));
    await expect
      .poll(async () => names(await saved(app, file)))
      .toEqual([
        ['dc1', ['node1', 'node2']],
        ['dc2', ['node3']],
      ]);
    await app.menu('undo');
    expect(names(await saved(app, file))).toEqual([
      ['dc1', ['node1', 'node2', 'node3']],
      ['dc2', []],
    ]);
  });

  it('keep the focus when their menu moves them', async ({ app, page, canvas }) => {
    await page.getByTestId('palette-datacenter').click();
    await canvas.datacenter('dc2').waitFor();
    const card = page.getByRole('group', { name: /^docker02,/ });
    await card.press('Shift+F10');
    await page.getByRole('menuitem', { name: 'Move to dc2' }).press('Enter');
    await page.getByRole('group', { name: /^Datacenter dc2: 1 server/ }).waitFor();
    await canvas.stands(card);
    await new Keyboard(app).isIn(card);
    expect(await canvas.inSight(['node2'])).toEqual(['node2']);
  });

  it('pass the bootstrap flag to another card when it is dragged', async ({ app, file, page, canvas }) => {
    await canvas.stands(page.getByTestId('flag-node1'));
    await page.getByTestId('flag-node1').dragTo(canvas.node('node2'), { force: true, steps: 8 });
    await page.getByTestId('flag-node2').waitFor();
    const draft = await saved(app, file);
    expect(draft.datacenters[0]?.nodes.map((node) => node.bootstrap)).toEqual([false, true, false]);
  });

  it('are copied, deleted, found and named by keyboard', async ({ app, file, page, canvas }) => {
    await canvas.node('node2').click();
    await page.keyboard.press('Control+d');
    await canvas.node('docker04').waitFor();
    await page.keyboard.press('Delete');
    await canvas.node('docker04').waitFor({ state: 'detached' });
    await page.keyboard.press('Control+f');
    await page.getByTestId('palette-input').fill('192.0.2.13');
    await page.keyboard.press('Enter');
    await page.locator('[data-testid="node-card-node3"][data-selected="true"]').waitFor();
    expect(names(await saved(app, file))).toEqual([['dc1', ['node1', 'node2', 'node3']]]);
  });

  it('have labels for screen readers', async ({ page }) => {
    await page
      .getByRole('group', { name: 'docker01, node node1, server, bootstrap server, 192.0.2.11' })
      .waitFor();
  });
});

describe('the text editor', () => {
  it('edits the same document as the canvas', async ({ app, file, page, canvas }) => {
    await page.getByRole('tab', { name: 'YAML' }).click();
    const editor = page.locator('.cm-editor');
    await editor.locator('.cm-line', { hasText: 'name: node2' }).first().click();
    await page.keyboard.press('End');
    await page.keyboard.type('b');
    await canvas.node('node2b').waitFor();
    await canvas.node('node2b').click();
    await page.keyboard.press('Delete');
    await editor.getByText('node2b').waitFor({ state: 'detached' });
    const text = readFileSync(file.path, 'utf8');
    await saved(app, file);
    expect(readFileSync(file.path, 'utf8')).toContain('# Agents do not contact HashiCorp');
    expect(text).toContain('name: node2');
  });
});
