/** The window and its file: changes by other programs, edits with errors, and references to a removed node. No host is contacted. */
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { beforeEach, expect } from 'vitest';
import { DraftStore } from '../../../src/main/store/drafts.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { findings } from '../axe.js';
import { appOn, type DocumentFile } from '../fixture.js';

const TEXT = `raftyard: 1
id: 0b9c3c1e-52f4-4f6e-9d0b-6a3f1c2d4e5f
name: shop
image: hashicorp/consul:1.21.4
datacenters:
  - name: dc1
    nodes:
      - { name: node1, host: docker01, role: server }
      - { name: node2, host: docker02, role: client }
      - { name: node3, host: docker03, role: client }
      - { name: node4, host: docker04, role: client }
hosts:
  - { name: docker01, address: 127.0.0.1, advertise: 192.0.2.1, ssh: { port: 1 } }
  - { name: docker02, address: 127.0.0.1, advertise: 192.0.2.2, ssh: { port: 2 } }
  - { name: docker03, address: 127.0.0.1, advertise: 192.0.2.3, ssh: { port: 3 } }
  - { name: docker04, address: 127.0.0.1, advertise: 192.0.2.4, ssh: { port: 4 } }
applications:
  - name: orders
    hosts: [ docker01, docker04 ]
`;

const it = appOn(() => ({ text: TEXT }));
beforeEach(afterEarlierTests);

const read = ({ path }: DocumentFile): string => readFileSync(path, 'utf8');
const labelled = (label: string): string => TEXT.replace('name: shop\n', `name: shop\nlabel: ${label}\n`);
const notice = (page: Page) => page.getByTestId('document-notice');
const choose = (page: Page, name: string) =>
  page.getByRole('dialog').getByRole('button', { name, exact: true }).click();

/** Replaces the file by renaming another, as editors and git do. */
function replace({ path, folder }: DocumentFile, text: string): void {
  writeFileSync(join(folder, 'next'), text);
  renameSync(join(folder, 'next'), path);
}

it('reloads an unedited document, but not a file with errors', async ({ page, file, canvas }) => {
  await canvas.node('node4').waitFor();
  replace(file, `<<<<<<< HEAD\n${TEXT}`);
  await notice(page).getByText('has errors, so it was not reloaded').waitFor();
  rmSync(file.path);
  await notice(page).getByText('was deleted or moved').waitFor();
  replace(file, labelled('production'));
  await page.getByTestId('label').getByText('production').waitFor();
  await page.getByText('shop.raftyard · saved').waitFor();
  expect(await notice(page).count()).toBe(0);
});

it('asks before Plan and Save if the document changed both in the app and on disk, and merges', async ({
  app,
  page,
  file,
  canvas,
  main,
}) => {
  await canvas.node('node2').click();
  await page.keyboard.press('Delete');
  replace(file, labelled('staging'));
  await main.button(/^Plan/).click();
  await page.getByRole('region', { name: 'Changes in the file' }).getByText('+label: staging').waitFor();
  expect(await findings(page)).toEqual([]);
  await page.emulateMedia({ colorScheme: 'dark' });
  const overwrite = page.getByRole('button', { name: 'Overwrite the file' });
  await expect
    .poll(() => overwrite.evaluate((one) => getComputedStyle(one).color))
    .toBe('rgb(248, 113, 113)');
  await page.emulateMedia({ colorScheme: 'light' });
  await choose(page, 'Cancel');
  await page.getByText('No plan yet').waitFor();
  await app.menu('save');
  await page.getByRole('region', { name: 'Your unsaved changes' }).getByText('name: node2').waitFor();
  expect(read(file)).toBe(labelled('staging'));
  await choose(page, 'Merge and save');
  await page.getByText('shop.raftyard · saved').waitFor();
  expect(read(file)).toBe(labelled('staging').replace(/.*node2.*\n/, ''));
});

it('offers to update what refers to a removed node, in one undo step', async ({
  app,
  page,
  file,
  canvas,
  main,
}) => {
  const before = read(file);
  await main.show('Topology');
  await canvas.node('node4').click();
  await page.keyboard.press('Delete');
  await page.getByRole('dialog').getByText('Remove docker04 from the application orders').waitFor();
  expect(await findings(page)).toEqual([]);
  await choose(page, 'Remove and update');
  expect(readTopology(await app.saved(file.path)).topology?.applications?.[0]?.hosts).toEqual(['docker01']);
  await app.menu('undo');
  await canvas.node('node4').waitFor();
  expect(await app.saved(file.path)).toBe(before);
});

it('keeps Snapshots and Access usable with errors, also after a restart', async ({
  app,
  page,
  file,
  canvas,
}) => {
  await canvas.node('node4').click();
  await page.keyboard.press('Delete');
  await choose(page, 'Remove without updating');
  expect(readTopology(await app.saved(file.path)).topology).toBeUndefined();
  await app.restart();
  await app.page.getByTestId('health').waitFor();
  await app.menu('view-backups');
  await notice(app.page).getByText('last valid version').waitFor();
  await app.page.getByTestId('backups-more').waitFor();
  expect(await app.page.getByTestId('connect').first().isEnabled()).toBe(true);
  await notice(app.page).getByRole('button', { name: 'Show problems' }).click();
  await app.page.getByRole('button', { name: /No node runs on "docker04", so/ }).click();
  await app.page.getByTestId('edit-application').click();
  await app.page.getByRole('checkbox', { name: 'docker04' }).uncheck();
  await app.page.getByTestId('save-application').click();
  await notice(app.page).waitFor({ state: 'detached' });
});

it('offers no draft of changes that were discarded', async ({ app, page }) => {
  const drafts = new DraftStore(join(app.home, 'app'));
  await expect.poll(() => drafts.list(), { timeout: 10_000 }).toMatchObject([{ name: 'shop' }]);
  // The first screen of another tab does not offer it while it is open.
  expect(await page.evaluate("raftyard.invoke('document:recoverable')")).toMatchObject({ value: [] });
  await app.menu('close-document');
  await page.getByTestId('discard').click();
  await page.getByTestId('known-cluster').waitFor();
  expect(await page.getByTestId('recovery').count()).toBe(0);
});
