/** Daily changes to a secured cluster: what their plans are called, and where they lead. */
import { beforeEach, expect } from 'vitest';
import { FULLY_SECURED, setField } from '../../../src/shared/topology/index.js';
import { onHost, RESTART_SSH, rangeDocument, rootScript } from '../../integration/support/range.js';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { appOnRange } from '../fixture.js';

const change = (text: string): string =>
  [1, 2].reduce(
    (changed, node) => setField(changed, ['datacenters', 0, 'nodes', node, 'role'], 'client'),
    setField(setField(text, ['secure'], { ...FULLY_SECURED }), ['api'], 'containers'),
  );

const it = appOnRange(() => ({ change }));
beforeEach(afterEarlierTests);
const LONG = { timeout: 90_000 };

it('leads from a deployment to its recovery kit', async ({ page, main, plan, questions }) => {
  await plan.make();
  expect(await plan.heading.textContent()).toMatch(/^Deploy .+: 1 server and 2 clients$/);
  await plan.confirmAll();
  await plan.applyButton.click();
  await questions.passphrase('a vault for the tests', { isNew: true });
  expect(await plan.ended()).toBe('done');
  await page.getByTestId('kit-missing').waitFor();
  await main.healthy();
});

it('leads from a new application to its snippet', async ({ page, main, plan }) => {
  await main.show('Access');
  await page.getByTestId('connect-application').click();
  await page.getByTestId('application-name').fill('orders');
  await page.getByRole('checkbox', { name: 'docker02' }).check();
  await page.getByTestId('plan-application').click();
  await plan.applyButton.waitFor(LONG);
  expect(await plan.heading.textContent()).toBe('Connect orders on docker02');
  expect(await plan.applyButton.textContent()).toBe('Apply 1 change');
  await main.button('1 pending change').waitFor();
  expect(await plan.issue('version-support').count()).toBe(0);
  expect(await plan.apply()).toBe('done');
  await page.getByRole('button', { name: 'Show how to start orders' }).click();
  await page.getByRole('region', { name: 'How to start it' }).waitFor();
  await page.getByTestId('check-access').click();
  await page.getByText('Every check passed').first().waitFor(LONG);
  await main.show('Overview');
  expect(await page.getByText('became critical').count()).toBe(0);
  await main.show('History');
  await page.getByTestId('history').getByText('Connect orders on docker02').waitFor(LONG);
});

it('draws the removal of a node, and discards it', async ({ page, main, canvas, plan }) => {
  await main.show('Topology');
  await canvas.node('node3').click();
  await page.keyboard.press('Delete');
  await plan.make();
  expect(await plan.heading.textContent()).toBe('Remove node3 from the cluster');
  await plan.line('docker03').getByText('its Consul data is deleted').waitFor();
  await plan.unfold();
  await page.getByRole('figure', { name: 'Before' }).getByText('Removed').waitFor();
  await main.button('1 pending change').click();
  await page.getByRole('button', { name: 'Discard: Client node3 on docker03' }).click();
  await main.button('1 pending change').waitFor({ state: 'detached' });
  await plan.make();
  expect(await plan.counts.textContent()).toBe('0 changes');
});

it('finds a refused login despite an open connection, and continues without that host', async ({
  page,
  plan,
}) => {
  const topology = await rangeDocument();
  await rootScript(topology, 'docker02', 'docker stop consul02');
  await onHost(topology, 'docker03', async (connection) => {
    await connection.script('systemctl stop ssh');
    try {
      await plan.checkAgain();
      await page.getByRole('button', { name: 'Edit docker03' }).click(LONG);
      await page.locator('[data-field="hosts.2.address"]:focus-within').getByText('check failed').waitFor();
      // A plan uses the open connection until the login settings change.
      await page.getByLabel('User', { exact: true }).fill('op');
      await page.keyboard.press('Tab');
      await plan.make();
      await page.getByRole('button', { name: 'Continue without docker03' }).click();
      await plan.issue('limited').waitFor(LONG);
      expect(await plan.heading.textContent()).toBe('Start the agent on docker02');
      expect(await plan.apply()).toBe('done');
    } finally {
      await connection.script(RESTART_SSH);
    }
  });
});
