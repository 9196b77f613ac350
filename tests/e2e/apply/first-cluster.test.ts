/** From the first screen to a live, secured cluster, counting what the user has to do. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readTopology } from '../../../src/shared/topology/index.js';
import { range } from '../../integration/support.js';
import { withFirewalld } from '../../shortcuts.js';
import { RunningApp } from '../app.js';
import { wipe } from '../fixture.js';
import { MainPage } from '../pages/main.js';
import { PlanPage } from '../pages/plan.js';
import { QuestionDialogs } from '../pages/questions.js';

withFirewalld();

const PASSPHRASE = 'a vault for the tests';

let app: RunningApp;
beforeAll(async () => {
  await wipe();
  app = await RunningApp.launch({ stranger: true });
});
afterAll(() => app.close());

it('deploys three secured servers with at most 10 clicks and one paste', async () => {
  const { page } = app;
  const counts = await page.evaluateHandle(() => {
    const seen = { clicks: 0, pastes: 0 };
    window.addEventListener('pointerdown', () => seen.clicks++, true);
    window.addEventListener('paste', () => seen.pastes++, true);
    return seen;
  });
  const list = range.hosts.slice(0, 3).map(({ address }) => `root@${address}:22`);
  await app.electron.evaluate(({ clipboard }, text) => clipboard.writeText(text), list.join('\n'));

  await page.getByTestId('welcome-new').click();
  await page.locator('[data-testid="paste-hosts"]:focus').waitFor();
  await page.keyboard.press('ControlOrMeta+V');
  await page.getByLabel('Private key').click();
  await page.keyboard.insertText(range.identity);
  // The practice hosts cannot pull the recommended version.
  await page.getByTestId('version-advice').getByText('has not been run on').waitFor();
  await page.getByTestId('new-version').click();
  await page.keyboard.insertText(range.images[0] ?? '');
  // The stories deploy service discovery. Turning it off is not one of the clicks that a user needs.
  expect(await page.getByTestId('template-discovery').isChecked()).toBe(true);
  await page.getByTestId('template-discovery').press('Space');
  await page.getByTestId('create-and-plan').click();
  await new QuestionDialogs(app).hostKeys(3, 'trust');

  const plan = new PlanPage(app);
  await plan.applyButton.waitFor({ timeout: 60_000 });
  await plan.confirmAll();
  await page.getByTestId('saved-first').getByText('you choose where to save').waitFor();
  const file = join(app.home, 'first.raftyard');
  await app.answerSaveDialog(file);
  await plan.applyButton.click();
  await page.locator('[data-testid="passphrase-input"]:focus').waitFor({ timeout: 60_000 });
  const text = readFileSync(file, 'utf8');
  await page.keyboard.insertText(PASSPHRASE);
  await page.getByTestId('passphrase-again').click();
  await page.keyboard.insertText(PASSPHRASE);
  await page.getByTestId('passphrase-submit').click();
  expect(await plan.ended()).toBe('done');
  await new MainPage(app).healthy();

  const { clicks, pastes } = await counts.jsonValue();
  expect(clicks).toBeGreaterThan(0);
  // The page does not see the click in the system's save dialog.
  expect(clicks + 1).toBeLessThanOrEqual(10);
  expect(pastes).toBe(1);

  const { topology } = readTopology(text);
  expect(topology?.secure).toEqual({ gossip: true, tls: true, acl: true });
  expect(topology?.datacenters[0]?.nodes.map(({ role }) => role)).toEqual(['server', 'server', 'server']);
  expect(text.split(range.identity), 'the hosts share the key').toHaveLength(2);

  await app.menu('close-document');
  await page
    .getByTestId('known-cluster')
    .getByText(/\bapplied /)
    .waitFor();
}, 300_000);
