/** Containers that were started by hand are connected by address, imported over SSH and adopted, as one cluster. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { readTopology, setField } from '../../src/shared/topology/index.js';
import { startByHand } from '../foreign/containers.js';
import { machinesOf, removeAgents } from '../foreign/hosts.js';
import { more } from '../integration/steps.js';
import { CONSUL, range } from '../integration/support.js';
import { temporaryFolder } from '../temporary.js';
import { RunningApp } from './app.js';
import { BackupsPage } from './pages/backups.js';
import { MainPage } from './pages/main.js';
import { PlanPage } from './pages/plan.js';

const SLOW = { timeout: 120_000 };

more.it(
  'keeps the name, label and snapshots from an address to the adoption',
  { timeout: 900_000 },
  async () => {
    const machines = machinesOf(range).slice(0, 3);
    const [first] = machines;
    if (first === undefined) throw new Error('the range has no host');
    await removeAgents(machines);
    onTestFinished(() => removeAgents(machines));
    await startByHand(machines, CONSUL);
    await first.run(
      `! systemctl is-active -q firewalld || firewall-cmd -q --add-rich-rule='rule port port=8500 protocol=tcp accept'`,
    );
    const home = temporaryFolder('raftyard-e2e-');
    const file = join(home, 'shop.raftyard');
    mkdirSync(join(home, '.ssh'));
    writeFileSync(join(home, '.ssh', 'config'), `Host *\n User root\n IdentityFile ${range.identity}\n`, {
      mode: 0o600,
    });
    const app = await RunningApp.launch({ env: { HOME: home } });
    onTestFinished(() => app.close());
    const { page } = app;
    const [main, plan, backups] = [new MainPage(app), new PlanPage(app), new BackupsPage(app)];
    const part = (id: string) => page.getByTestId(id);

    await page.addLocatorHandler(part('trust-key'), (button) => button.click());
    await part('welcome-connect').click();
    await expect.poll(() => part('connect-address').inputValue(), SLOW).not.toBe('');
    await part('connect-address').fill(`http://${first.address}:8500`);
    await part('connect-go').click();
    await main.healthy();
    expect(await page.getByRole('button', { name: 'Edit connection…' }).count()).toBe(1);
    await app.answerSaveDialog(file);
    const connected = setField(setField(await app.saved(file), ['name'], 'shop'), ['label'], 'production');
    writeFileSync(file, connected);
    await page.getByRole('banner').getByText('production').waitFor(SLOW);
    await main.show('Backups');
    await backups.backUp();

    await main.show('Overview');
    await page.getByRole('button', { name: 'Import over SSH…' }).click();
    expect((await part('paste-hosts').inputValue()).split('\n').slice(1).sort()).toEqual(
      machines.map(({ address }, index) => `node${index + 1},${address}`),
    );
    await part('import-go').click();
    await part('import-open').click(SLOW);
    await main.healthy();
    await main.show('Overview');
    expect(await part('pending-edits').count()).toBe(0);
    expect(await page.getByRole('button', { name: 'Adopt…' }).count()).toBe(1);

    // An ordinary plan has one conflict, and never suggests removing the servers.
    await app.menu('plan');
    expect(await plan.issue('foreign-container').textContent(SLOW)).not.toContain('remove');
    expect(await page.getByRole('button', { name: 'Adopt…' }).count()).toBe(1);

    await part('adopt').click();
    await part('plan-adoption').click();
    await part('review').getByRole('checkbox').check(SLOW);
    expect(await page.getByRole('checkbox', { name: /I have read this|I accept/ }).count()).toBe(1);
    expect(await page.getByRole('button', { name: /^Adopt/ }).count()).toBe(1);
    await plan.applyButton.click();
    await part('production-name').fill('shop');
    await page.keyboard.press('Enter');
    await part('summary').waitFor({ timeout: 600_000 });
    expect(await plan.ended()).toBe('done');
    await part('make-plan').waitFor();
    const { id } = readTopology(connected).topology ?? {};
    expect(readTopology(readFileSync(file, 'utf8')).topology).toMatchObject({
      id,
      name: 'shop',
      label: 'production',
      hosts: [{}, {}, {}],
    });
    await main.show('Backups');
    await expect.poll(() => backups.rows.count(), SLOW).toBe(2);
    expect((await backups.rows.allTextContents()).join()).not.toContain('another cluster');
  },
);
