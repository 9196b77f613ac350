/** The forms for applications, the registrar, Consul's configuration and pasted services. No host is contacted. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { parse } from 'yaml';
import type { RunningApp } from '../app.js';
import { findings } from '../axe.js';
import { appOn, type DocumentFile } from '../fixture.js';

const example = readFileSync(
  new URL('../../../assets/examples/three-servers.raftyard', import.meta.url),
  'utf8',
);
const it = appOn(() => ({ text: example }));

const written = async (app: RunningApp, file: DocumentFile) => parse(await app.saved(file.path));

it('writes the registrar in its shortest form', async ({ app, file, page, inspector }) => {
  await inspector.open('containers');
  await page.getByRole('switch', { name: 'Register containers as services' }).check();
  const names = page.getByLabel('Allowed service names');
  await names.fill('web\nconsul');
  await page.locator('[data-field="registerContainers.services"] [data-severity="error"]').waitFor();
  await names.fill('web\napi');
  expect((await written(app, file)).registerContainers).toEqual({ services: ['web', 'api'] });
  await names.fill('');
  expect((await written(app, file)).registerContainers).toBe(true);
});

it('shows the document’s defaults, and writes only what differs from them', async ({
  app,
  file,
  page,
  inspector,
}) => {
  const flip = async (name: string, from: boolean) => {
    const control = page.getByRole('switch', { name });
    expect(await control.isChecked(), name).toBe(from);
    await control.press('Space');
  };
  await flip('Also read environment variables', false);
  await inspector.open('dns');
  await flip('Resolver in front of the agent', false);
  await flip('Ask the host’s local DNS service', true);
  await flip('Answer single names as services', false);
  await flip('Answer single names as services', true);
  const { dns, registerContainers } = await written(app, file);
  expect([dns, registerContainers]).toEqual([{ resolver: true, localUpstream: false }, { variables: true }]);
});

it('writes the off value of a default, and states security that is turned on', async ({
  app,
  file,
  page,
  inspector,
}) => {
  await inspector.open('security');
  const secure = page.getByRole('switch', { name: 'Secure', exact: true });
  expect(await secure.isChecked()).toBe(true);
  await secure.press('Space');
  await inspector.open('config');
  const limit = page.getByLabel('Log size limit');
  expect(await limit.inputValue()).toBe('100MB');
  await limit.fill('');
  expect(await written(app, file)).toMatchObject({ secure: false, logLimit: false });
  await inspector.open('security');
  await secure.press('Space');
  expect((await written(app, file)).secure).toBe(true);
});

it('reports a refused or unreadable configuration at its field', async ({ app, file, page, inspector }) => {
  await inspector.open('config');
  const field = page.locator('[data-field="serverConfig"]');
  await field.getByRole('textbox').fill('enable_script_checks: true');
  await field.locator('[data-severity="error"]').waitFor();
  await field.getByRole('textbox').fill('{"limits": {"http_max_conns_per_client": 500}}');
  await field.locator('[data-severity="error"]').waitFor({ state: 'detached' });
  await field.getByRole('textbox').fill('limits: [');
  await page.getByLabel('Log size limit').fill('50MB');
  await field.getByText('Not in the document yet').waitFor();
  expect(await written(app, file)).toMatchObject({
    serverConfig: { limits: { http_max_conns_per_client: 500 } },
    logLimit: '50MB',
  });
});

it('accepts a pasted service file and keeps the keys that have no form field', async ({
  app,
  file,
  page,
  canvas,
}) => {
  await canvas.node('node1').click();
  await page.getByTestId('paste-services').click();
  const json = page.getByLabel('Service definition in JSON');
  await json.fill('{"service": ');
  await page.getByText('neither valid JSON nor valid HCL').waitFor();
  expect(await page.getByTestId('add-pasted').isDisabled()).toBe(true);
  const check = { grpc: '127.0.0.1:9000', interval: '5s', tls_skip_verify: true };
  const service = { name: 'api', port: 9000, weights: { passing: 3, warning: 1 }, check };
  await json.fill(JSON.stringify({ service: { ...service, token: 'do-not-keep' } }));
  await page.getByText('secrets were omitted').waitFor();
  // The key must not reach the canvas, where it deletes the selected node.
  await page.getByTestId('add-pasted').press('Delete');
  await page.getByTestId('add-pasted').click();
  const form = page.getByTestId('service-fields-api');
  await form.getByText('Also set: weights.').waitFor();
  await form.getByLabel('Port', { exact: true }).fill('9001');
  await form.getByLabel('Interval', { exact: true }).fill('7s');
  expect((await written(app, file)).datacenters[0].nodes[0].services).toEqual([
    { ...service, port: 9001, check: { ...check, interval: '7s' } },
  ]);
});

it('connects, edits and removes an application', async ({ app, file, page, main }) => {
  await main.show('Access');
  await page.getByTestId('connect-application').click();
  await page.getByText('Patroni', { exact: true }).click();
  await page.getByTestId('application-name').fill('Orders');
  await page.getByText('is not a valid application name').waitFor();
  expect(await page.getByTestId('save-application').isDisabled()).toBe(true);
  await page.getByTestId('application-name').fill('orders');
  expect(await findings(page)).toEqual([]);
  await page.getByRole('button', { name: 'Copy compose.yaml' }).click();
  await expect
    .poll(() => app.electron.evaluate(({ clipboard }) => clipboard.readText()))
    .toContain('/applications/orders.env');
  await page.getByTestId('save-application').click();
  await page.getByTestId('edit-application').click();
  await page.getByTestId('application-read').fill('config/');
  await page.getByTestId('application-rules').fill('operater = "read"');
  await page.getByText('is not a supported ACL resource').waitFor();
  await page.getByTestId('application-rules').fill('operator = "read"');
  await page.getByTestId('save-application').click();
  expect(await written(app, file)).toMatchObject({
    api: 'containers',
    applications: [
      {
        name: 'orders',
        services: ['orders'],
        keys: { read: ['config/'], write: ['service/orders/'] },
        locks: true,
        rules: 'operator = "read"',
      },
    ],
  });
  expect(await findings(page)).toEqual([]);
  await page.getByTestId('remove-application').click();
  await page.getByTestId('remove-from-document').click();
  await page.getByText('No API tokens yet').waitFor();
  expect(await written(app, file)).not.toHaveProperty('applications');
});
