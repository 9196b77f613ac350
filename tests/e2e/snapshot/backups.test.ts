/** Daily work on a secured cluster without a terminal: services, logs, secrets for other tools, backups, and an outage. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { beforeEach, describe, expect } from 'vitest';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import { rangeDocument, rootScript } from '../../integration/support/range.js';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { temporaryFolder } from '../../support/temporary.js';
import { appOnRange } from '../fixture.js';
import { BackupsPage } from '../pages/backups.js';

const PASSPHRASE = 'a vault for the tests';
const LONG = { timeout: 90_000 };
const home = temporaryFolder('raftyard-e2e-backups-');
const it = appOnRange(() => ({
  home,
  change: (text) =>
    `${text.replace(/^name: .*/m, 'name: shop')}secure: { gossip: true, tls: true, acl: true }\n`,
}));
beforeEach(afterEarlierTests);

const click = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();

describe('a secured cluster', { timeout: 300_000 }, () => {
  it('gets a service and a snapshot schedule from their pages', async ({
    page,
    main,
    plan,
    questions,
    services,
  }) => {
    await main.show('Snapshots');
    expect(await page.getByTestId('snapshot-scope').textContent()).toContain('volumes or databases');
    await page.getByTestId('schedule-snapshots').click();
    expect(await page.getByTestId('save-schedule').isDisabled()).toBe(true);
    await page.getByRole('checkbox', { name: /Allow a token/ }).check();
    await page.getByTestId('save-schedule').click();
    await plan.counts.waitFor(LONG);
    await main.show('Services');
    await page.getByTestId('add-service').click();
    await page.getByRole('textbox', { name: 'Name' }).fill('shell');
    await page.getByTestId('add-service-submit').click();
    await page.getByText('Enter a port from 1 to 65535.').waitFor();
    await page.getByRole('textbox', { name: 'Port', exact: true }).fill('22');
    await page.getByTestId('add-service-submit').click();
    await plan.counts.waitFor(LONG);
    await plan.confirmAll();
    await plan.applyButton.click();
    await questions.passphrase(PASSPHRASE, { isNew: true });
    expect(await plan.ended()).toBe('done');
    await main.show('Services');
    await (await services.open('shell')).getByText('TCP 127.0.0.1:22').waitFor();
  });

  it('shows merged logs and filters them', async ({ page, main }) => {
    await main.show('Logs');
    const lines = page.getByTestId('log-lines');
    for (const host of ['docker01', 'docker02', 'docker03'])
      await lines.getByText(host, { exact: true }).first().waitFor(LONG);
    await page.getByRole('combobox', { name: 'Log level' }).click();
    await page.getByRole('option', { name: 'Warnings and errors' }).click();
    await expect.poll(() => lines.textContent()).not.toContain('[INFO]');
    expect(await lines.textContent()).toContain('[WARN]');
    await page.getByTestId('log-nodes').click();
    await page.getByRole('option', { name: 'docker02' }).click();
    await page.keyboard.press('Escape');
    await page.getByTestId('restart-node2').waitFor();
  });

  it('saves its hosts’ secrets and Prometheus credentials', async ({ app, page, main, file }) => {
    await app.answerOpenDialog(file.folder);
    await main.show('Export');
    await click(page, 'Save secrets…');
    await page.getByText(/Delete the directory/).waitFor();
    expect(statSync(join(file.folder, 'shop-secrets/docker02/tls/agent-key.pem')).mode & 0o777).toBe(0o600);
    await main.show('Access');
    await page.getByText('Cluster secrets', { exact: true }).click();
    await page
      .getByTestId('cluster-keys')
      .locator('details')
      .evaluate((fold) => fold.setAttribute('open', ''));
    const tokenIn = async (name: string): Promise<string> => {
      await page.getByText(`${name}. Prometheus`).waitFor(LONG);
      const folder = join(file.folder, name);
      return readFileSync(
        join(folder, readdirSync(folder).find((one) => one.endsWith('token')) ?? ''),
        'utf8',
      );
    };
    await click(page, 'Save credentials…');
    const first = await tokenIn('shop-prometheus-credentials');
    for (const name of ['Replace token…', 'Revoke and save…']) await click(page, name);
    expect(await tokenIn('shop-prometheus-credentials-2')).not.toBe(first);
  });

  it('is backed up to an encrypted file, and restored from it', async ({
    app,
    page,
    main,
    file,
    questions,
  }) => {
    const backups = new BackupsPage(app);
    const path = join(file.folder, 'shop.snap.enc');
    await app.answerSaveDialog(join(file.folder, 'kit.json'));
    await click(page, 'Export recovery kit…');
    await questions.passphrase(PASSPHRASE, { isNew: true });
    await page.getByText(/The recovery kit was saved/).waitFor(LONG);
    await main.show('Snapshots');
    await app.answerSaveDialog(path);
    await backups.backUp(async (dialog) => {
      await dialog.getByLabel('A file that you choose').check();
      await dialog.getByLabel('Encrypt with the recovery kit').check();
    });
    expect(readFileSync(path, 'latin1')).toMatch(/^\{"raftyardSnapshot":1/);
    await app.answerOpenDialog(path);
    await page.getByTestId('open-restore').click();
    await page.getByTestId('restore-from-file').click();
    await page.getByText('It replaces all keys').waitFor(LONG);
    await page.getByTestId('restore-name').fill('shop');
    await page.getByTestId('restore-snapshot').click();
    await page.getByTestId('restored').waitFor(LONG);
    await page.keyboard.press('Enter');
    // One is from before the restore. The dialog has also copied a host's snapshot, unless the file was chosen first.
    const local = () => backups.rows.filter({ hasText: 'this computer' }).count();
    await expect.poll(local, LONG).toBeGreaterThan(0);
    await backups.backUp((dialog) => dialog.getByLabel('Snapshots to keep').fill('1'));
    await page.getByText(/(1 older snapshot was|2 older snapshots were) deleted/).waitFor();
    await expect.poll(local, LONG).toBe(1);
  });

  it('reports lost quorum and can still save a stale snapshot', async ({ app, page, main }) => {
    const backups = new BackupsPage(app);
    const topology = await rangeDocument();
    await main.show('Metrics');
    await Promise.all(
      ['2', '3'].map((n) => rootScript(topology, `docker0${n}`, `docker stop -t 0 consul0${n}`)),
    );
    await page.getByTestId('quorum-dc1').getByText('Quorum is lost').waitFor(LONG);
    await expect
      .poll(() =>
        page
          .getByTestId('raft-dc1')
          .getByText(/Stopped|Failed|Unreachable/)
          .count(),
      )
      .toBe(2);
    await main.show('Snapshots');
    await page.getByTestId('no-leader').waitFor(LONG);
    await backups.rows.filter({ hasText: 'docker01' }).waitFor(LONG);
    await backups.backUp(async (dialog) =>
      expect(await dialog.getByLabel('Allow a stale').isChecked()).toBe(true),
    );
    await backups.rows.filter({ hasText: 'stale' }).waitFor();
  });

  it('has its keys replaced by those of a recovery kit only after confirmation', async ({
    app,
    page,
    main,
    file,
    questions,
  }) => {
    const vault = () => Vault.open(join(home, 'vault.json'), PASSPHRASE);
    const secrets = await (await vault()).read('cluster/');
    const name = Object.keys(secrets).find((one) => one.endsWith('/acl-read')) ?? '';
    await (await Vault.open(join(file.folder, 'kit.json'), PASSPHRASE)).write({ [name]: 'another' });
    await app.answerOpenDialog(join(file.folder, 'kit.json'));
    await main.show('Access');
    await click(page, 'Import recovery kit…');
    await questions.passphrase(PASSPHRASE);
    await page.getByText('already has different secrets').waitFor(LONG);
    expect(await (await vault()).read('cluster/')).toEqual(secrets);
    await click(page, 'Replace secrets');
    await questions.passphrase(PASSPHRASE);
    await page.getByText(/secrets restored/).waitFor(LONG);
    expect((await (await vault()).read('cluster/'))[name]).toBe('another');
  });
});
