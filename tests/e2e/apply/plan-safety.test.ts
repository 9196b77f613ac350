/** A plan runs only from the page that shows it, and the window reports what happened. */
import { join } from 'node:path';
import { beforeEach, expect } from 'vitest';
import { setField } from '../../../src/shared/topology/index.js';
import { raftyard, rangeDocument, rootScript } from '../../integration/support/range.js';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { appOnRange } from '../fixture.js';
import { BackupsPage } from '../pages/backups.js';

const it = appOnRange(() => ({
  change: (text) => setField(setField(text, ['name'], 'shop'), ['hosts', 1, 'ssh', 'user'], 'nobody-here'),
}));
beforeEach(afterEarlierTests);

it('shows a failed host check until a connection test passes', async ({ page, main, plan }) => {
  await plan.begin();
  await page.getByTestId('checks').waitFor({ timeout: 60_000 });
  await main.show('Topology');
  await page.getByText('host check failed').waitFor();
  const problem = page.getByTestId('check-docker02-reachable');
  await problem.getByRole('button', { name: 'Edit docker02' }).click();
  await page.getByTestId('failed-check').waitFor();
  await page.getByLabel('User', { exact: true }).fill('root');
  await page.keyboard.press('Tab');
  await page.getByTestId('test-connection').click();
  await page.getByTestId('host-test-ok').waitFor({ timeout: 60_000 });
  expect(
    await problem.or(page.getByTestId('failed-check')).or(page.getByText('host check failed')).count(),
  ).toBe(0);
});

it('runs a plan only from its page', async ({ app, page, main, plan }) => {
  await plan.make();
  await plan.confirmAll();
  expect(await plan.applyButton.textContent()).toBe('Deploy shop');
  expect(await page.getByTestId('plan-headline').textContent()).toBe('Deploy shop: 3 servers');
  await main.show('Topology');
  await app.menu('apply');
  await page.getByTestId('review-plan').click();
  expect(await plan.apply()).toBe('done');
  await page.getByRole('heading', { name: 'The cluster is up' }).waitFor();
});

it('reports two stopped servers as one problem, whose button ends the outage', async ({ page, main }) => {
  await page.getByTestId('to-overview').click();
  const topology = await rangeDocument();
  await Promise.all(
    ['docker01', 'docker03'].map((host) => rootScript(topology, host, 'docker stop $(docker ps -q)')),
  );
  const errors = page.getByTestId('problems').locator('[data-severity="error"]');
  await errors
    .getByText('dc1 has lost quorum: the agents on docker01 and docker03 are stopped')
    .waitFor({ timeout: 60_000 });
  expect(await errors.count()).toBe(1);
  await errors.getByRole('button', { name: 'Start Consul on docker01 and docker03' }).click();
  await main.healthy();
  expect(await errors.count()).toBe(0);
});

it('backs up and stays connected while the document has errors', async ({ app, page, main, inspector }) => {
  await main.show('Topology');
  await page.locator('.react-flow__pane').click({ position: { x: 8, y: 8 } });
  await inspector.unfold();
  await page.getByRole('textbox', { name: 'Name', exact: true }).fill('-shop');
  await main.show('Snapshots');
  await page.getByTestId('document-notice').getByText('The document has errors').waitFor();
  const backups = new BackupsPage(app);
  await backups.backUp();
  await backups.rows.first().waitFor();
  await main.healthy();
  await app.menu('undo');
  await page.getByText('Nothing to undo on this page.').waitFor();
  await main.show('Topology');
  await app.menu('undo');
  await page.getByText('Undone: changing name').waitFor();
  await main.show('Snapshots');
  await page.getByTestId('document-notice').waitFor({ state: 'detached' });
});

it('has no shortcut for a destroy, and discards it when its page is left', async ({
  app,
  page,
  main,
  plan,
}) => {
  await app.menu('destroy');
  await page.getByLabel('Type “shop”').fill('shop');
  await page.getByTestId('plan-destroy').click();
  await plan.applyButton.filter({ hasText: 'Destroy shop' }).waitFor({ timeout: 60_000 });
  await plan.confirmAll();
  expect(await plan.applyButton.isEnabled()).toBe(true);
  const entry = await app.electron.evaluate(
    ({ Menu }) => Menu.getApplicationMenu()?.getMenuItemById('apply')?.enabled,
  );
  expect(entry).toBe(false);
  await app.menu('apply');
  await main.show('Topology');
  await app.menu('apply');
  await main.show('Plan');
  await app.menu('apply');
  expect(await plan.counts.count()).toBe(0);
  expect(await rootScript(await rangeDocument(), 'docker01', 'docker ps -q')).toMatch(/^\w{12}$/);
});

it('shares saved plans with the command line, and applies only a valid one', async ({
  app,
  page,
  main,
  plan,
  file,
}) => {
  const topology = await rangeDocument();
  const script = `${topology.workdir}/consul-start.sh`;
  const editScript = (host: string) => rootScript(topology, host, `echo '# edited' >> ${script}`);
  const [fromApp, fromCli] = [join(file.folder, 'app.json'), join(file.folder, 'cli.plan')];
  const open = async (path: string): Promise<void> => {
    await app.answerOpenDialog(path);
    await (await main.search('Open saved plan')).first().click();
  };
  await editScript('docker02');
  await plan.make();
  await app.answerSaveDialog(fromApp);
  await page.getByTestId('plan-file').click();
  await page.getByRole('menuitem', { name: /^Save (document and )?plan/ }).click();
  await page.getByText(`The plan was saved to ${fromApp}`).waitFor();
  const applied = await raftyard('apply', fromApp, '--yes');
  expect(applied).toMatchObject({ code: 0, stderr: expect.not.stringContaining('changed since') });

  await editScript('docker03');
  await open(fromApp);
  await page
    .getByTestId('run-error')
    .getByText(/have changed since that plan was created/)
    .waitFor();
  expect(await plan.applyButton.count()).toBe(0);

  expect((await raftyard('plan', file.path, '--out', fromCli)).code).toBe(0);
  await open(fromCli);
  await page.getByText(`This is the plan saved in ${fromCli}.`).waitFor();
  expect(await plan.apply()).toBe('done');
  expect(await rootScript(topology, 'docker03', `cat ${script}`)).not.toContain('# edited');
});
