/** Takes the demo's steps in the window (see the crash, start the container, open the table and Consul's UI), and a screenshot of each. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { _electron } from 'playwright';
import { consulUi, pictureOfWindow } from './pictures.mjs';

const WAIT_MS = 120_000;

/**
 * Waits until the graph shows the demo's containers and the round-trip times.
 * @param {import('playwright').Page} page
 * @returns the button that starts the crashed mailer
 */
export async function shopOnGraph(page) {
  const canvas = page.getByTestId('canvas');
  const start = canvas.getByTestId('row-mailer').getByTestId('crash-start');
  await start.waitFor();
  await canvas.getByTestId('row-worker').getByTestId('crash-start').waitFor();
  await canvas.getByTestId('row-db').locator('[data-exposure="private"]').waitFor();
  await canvas.getByTestId('row-redis').waitFor();
  // Serf needs time to compute network coordinates.
  await canvas.getByText(/\d ms/).first().waitFor();
  return start;
}

/**
 * Waits until the Overview's table shows both versions of web.
 * @param {import('playwright').Page} page
 * @returns the cell of the crashed worker
 */
export async function shopInTable(page) {
  const table = page.getByTestId('service-table');
  await table.getByText('1.5.0').waitFor();
  return table.getByTestId('service-row-worker').locator('[data-state="crashed"]');
}

/**
 * @param {object} options
 * @param {string} options.executable Electron
 * @param {string[]} options.args its arguments, which open the app on the demo's graph
 * @param {Record<string, string>} options.env added to the environment
 * @param {string} options.folder where pictures go
 */
export async function film({ executable, args, env, folder }) {
  mkdirSync(folder, { recursive: true });
  const variables = /** @type {Record<string, string>} */ ({ ...process.env, ...env });
  const app = await _electron.launch({ executablePath: executable, args, env: variables });
  const shoot = async (name) => {
    await pictureOfWindow(app, join(folder, `${name}.png`));
    console.log(`  ${name}.png`);
  };
  try {
    const page = await app.firstWindow({ timeout: WAIT_MS });
    page.setDefaultTimeout(WAIT_MS);
    const start = await shopOnGraph(page);
    await shoot('1-crashed');
    await start.click();
    await page.locator('[data-testid="start-container"][data-step="answers"]').waitFor();
    await page.getByTestId('close-start').click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.locator('[data-testid="row-mailer"][data-state="restarted"]').waitFor();
    await shoot('2-repaired');
    await page.getByRole('navigation').getByRole('button', { name: 'Overview' }).click();
    await (await shopInTable(page)).waitFor();
    await shoot('3-table');
    await page.getByRole('navigation').getByRole('button', { name: 'Consul UI' }).click();
    const ui = await consulUi(app);
    await ui.getByText('consul', { exact: true }).first().waitFor({ timeout: WAIT_MS });
    await shoot('4-consul-ui');
  } finally {
    await app.close();
  }
}
