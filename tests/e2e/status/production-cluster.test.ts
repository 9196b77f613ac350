/** A production cluster in daily use, and in the background with a real notification server. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect } from 'vitest';
import { rangeDocument, rootScript } from '../../integration/support/range.js';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { notifications } from '../desktop.js';
import { appOnRange } from '../fixture.js';
import { KeysPage } from '../pages/keys.js';

const LONG = { timeout: 120_000, interval: 500 };
let desktop: Awaited<ReturnType<typeof notifications>>;
const it = appOnRange(async () => {
  desktop = await notifications();
  return {
    env: desktop.env,
    args: ['--password-store=basic'],
    end: desktop.close,
    user: 'op',
    change: (text) => `${text.replace(/^name: .*/m, 'name: shop')}label: production\n`,
  };
});
const on = async (host: string, script: string): Promise<string> =>
  await rootScript(await rangeDocument(), host, script);
const kv = (command: string): Promise<string> => on('docker01', `docker exec consul01 consul kv ${command}`);
/** Logins of the app on all hosts. */
const logins = async (): Promise<number> =>
  (
    await Promise.all(
      ['docker01', 'docker02', 'docker03'].map((host) =>
        on(host, 'cat /proc/[0-9]*/cmdline 2>/dev/null; true'),
      ),
    )
  )
    .join()
    .match(/: op \[priv\]/g)?.length ?? 0;
beforeEach(afterEarlierTests);

it('deploys only after the cluster name is typed', async ({ page, plan, main }) => {
  await plan.make();
  await plan.confirmAll();
  await plan.applyButton.click();
  const name = page.getByTestId('production-name');
  await name.fill('shoe');
  await name.press('Enter');
  await name.press('Escape');
  expect(await plan.ended()).toBe('cancelled');
  expect(await on('docker01', 'docker ps -aq; ls /opt')).toBe('');
  await plan.applyButton.click();
  await name.fill('shop');
  await name.press('Enter');
  expect(await plan.ended()).toBe('done');
  await main.healthy();
});

it('edits a key, detects a concurrent write, and reverts the edit', async ({ page, main }) => {
  const keys = new KeysPage({ page });
  await kv('put -flags=18446744073709551615 app/web/colour red');
  await main.show('Key/value');
  await page.getByRole('searchbox').fill('COL');
  await keys.name('app/web/colour').click();
  const unasked =
    await page.evaluate(`raftyard.invoke('kv:plan', { datacenter: 'dc1', request: { kind: 'set', values: [{ key: 'x', text: '', seen: null }] } })
    .then(({ value: { id } }) => raftyard.invoke('kv:write', { id }))`);
  expect(unasked).toMatchObject({ error: { code: 'usage' } });
  await page.getByRole('textbox', { name: 'Value' }).fill('蓝');
  await keys.click('Review change');
  await page.getByText('-red').waitFor();
  await kv('put -flags=18446744073709551615 app/web/colour green');
  await keys.click('Write the value');
  await keys.click('Compare again');
  await page.getByText('has changed since you last viewed it').waitFor();
  expect(await kv('get app/web/colour')).toBe('green');
  await keys.confirm('Write the value');
  expect(await kv('get app/web/colour')).toBe('蓝');
  expect(await kv('get -detailed app/web/colour')).toContain('18446744073709551615');
  await keys.click('History', 'Restore this value…');
  await keys.confirm('Revert 1 key');
  await page.getByTestId('kv-value').getByText('green').waitFor();
});

it('imports keys, exports them in Consul’s format, and shows who holds a lock', async ({
  app,
  page,
  file,
}) => {
  const keys = new KeysPage({ page });
  const path = join(file.folder, 'keys.json');
  writeFileSync(
    path,
    JSON.stringify(
      Array.from({ length: 150 }, (_, flags) => ({ key: `many/${flags}`, flags, value: '/wA=' })),
    ),
  );
  await app.answerOpenDialog(path);
  await app.answerSaveDialog(path);
  await keys.click('More', 'Import…');
  expect(await keys.counts()).toEqual(['150 new', '0 changed', '0 unchanged']);
  await keys.confirm('Import 150 keys');
  await keys.click('More', 'Export folder…');
  await page.getByText('Exported to').waitFor();
  expect(readFileSync(path, 'utf8').trim()).toBe(await kv('export'));
  expect(await kv('get -base64 many/149')).toBe('/wA=');
  await app.menu('undo');
  await keys.click('Revert 150 keys');
  await page.getByTestId('production-name').fill('shop');
  await page.keyboard.press('Enter');
  await expect.poll(() => kv('get -keys'), LONG).toBe('app/');
  const { ID } = JSON.parse(
    await on('docker02', `curl -s -X PUT -d '{"Name":"cron"}' http://127.0.0.1:8500/v1/session/create`),
  );
  await kv(`put -acquire -session=${ID} app/lock mine`);
  await keys.click('More', 'Sessions and locks');
  await page.getByRole('row', { name: /cron docker02 .* app\/lock/ }).waitFor();
  await page.keyboard.press('Escape');
});

it('deletes a selected key and folder, and nothing that the review did not show', async ({ page }) => {
  const keys = new KeysPage({ page });
  const confirm = async (button: string): Promise<void> => {
    await keys.click(button);
    await page.getByTestId('production-name').fill('shop');
    await page.keyboard.press('Enter');
  };
  const names = ['old/', 'old/a', 'old/db/1', 'old/db/2', 'old/db2'];
  await kv(`import '${JSON.stringify(names.map((key) => ({ key, value: '' })))}'`);
  await keys.open('old/');
  await keys.row('db/').getByText('2 keys').waitFor();
  await keys.table.press('Shift+ArrowDown');
  await page.keyboard.press('Delete');
  expect(await keys.counts()).toEqual(['3 deleted']);
  await kv('put old/db/3 added');
  await confirm('Delete 3 keys');
  await keys.dialog.getByRole('alert').getByText('old/db/3').waitFor();
  await keys.click('Compare again');
  await confirm('Delete 4 keys');
  await page.getByText('Deleted 4 keys.').waitFor();
  expect((await kv('get -keys old/')).split('\n')).toEqual(['old/', 'old/db2']);
});

it('shows charts of servers and members', async ({ page, main }) => {
  await main.show('Metrics');
  await expect
    .poll(() => page.getByTestId('chart-memoryMiB').textContent(), LONG)
    .toMatch(/(docker0\d[\d.]+){3}/);
  await expect.poll(() => page.getByTestId('chart-members').textContent(), LONG).toContain('alive3failed0');
});

it('watches over one connection, and disconnects on battery or during sleep', async ({ app, page }) => {
  await app.electron.evaluate(({ Tray }) => {
    const set = Tray.prototype.setContextMenu;
    // A tray cannot be asked for its menu.
    Tray.prototype.setContextMenu = function (menu) {
      process.env['TRAY'] = menu?.items.map(({ label }) => label).join();
      set.call(this, menu);
    };
  });
  await app.menu('close-document');
  const card = page.getByTestId('known-cluster');
  await card.getByText('applied').waitFor();
  await card.getByRole('switch').click();
  await expect
    .poll(() => card.textContent(), LONG)
    .toMatch(/production Consul is healthy.*Leaderdocker0\d.*Consul can lose1 server/);
  await expect.poll(logins, LONG).toBe(1);
  for (const [pause, resume] of [
    ['on-battery', 'on-ac'],
    ['suspend', 'resume'],
  ] as const) {
    await app.electron.evaluate(({ powerMonitor }, event) => powerMonitor.emit(event), pause);
    await card.getByText('paused').waitFor();
    await expect.poll(logins, LONG).toBe(0);
    await app.electron.evaluate(({ powerMonitor }, event) => powerMonitor.emit(event), resume);
    await card.getByText('Leader').waitFor();
  }
});

it('notifies about a dead server with no window open, and a click opens the problems panel', async ({
  app,
}) => {
  // At most one notification, that this Consul is out of support, although the watch started three times.
  expect((await desktop.read()).length).toBeLessThan(2);
  await app.electron.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close());
  await on('docker01', 'docker kill consul01');
  await expect.poll(desktop.shown, LONG).toBe(1);
  expect(await app.electron.evaluate(() => process.env['TRAY'])).toContain('shop: unhealthy');
  const [page] = await Promise.all([app.electron.waitForEvent('window'), desktop.click()]);
  await page
    .getByTestId(/^problem-/)
    .filter({ hasText: 'docker01' })
    .first()
    .waitFor(LONG);
  expect((await desktop.read()).join()).toContain('docker01');
});

it('quits on request, including after a prompt about unsaved changes', async ({ app }) => {
  const page = await app.electron.firstWindow();
  await app.menu('view-topology');
  await page.getByRole('button', { name: 'Cluster settings' }).click();
  await page.getByRole('combobox', { name: 'Label' }).fill('staging');
  await page.getByTestId('label').getByText('staging').waitFor();
  // Requests arrive in order: after this one, the main process knows of the edit.
  await page.evaluate("raftyard.invoke('app:info')");
  await app.electron.evaluate((electron) => electron.app.quit());
  await page.getByTestId('discard').waitFor();
  await page
    .getByTestId('discard')
    .click()
    .catch(() => undefined);
  await app.ended();
});
