/** Clusters that are opened by address. The app knows no host. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { forwardProxy } from '../../support/forward-proxy.js';
import { plainConsul } from '../../support/plain-consul.js';
import { tunnelTo } from '../../support/tunnel.js';
import { until } from '../../support/until.js';
import { RunningApp } from '../app.js';
import { findings } from '../axe.js';
import { BackupsPage } from '../pages/backups.js';
import { CanvasPage } from '../pages/canvas.js';
import { ConsulUiPage } from '../pages/consul-ui.js';
import { KeysPage } from '../pages/keys.js';
import { LogsPage } from '../pages/logs.js';
import { MainPage } from '../pages/main.js';

const SHOP_RULES = `key_prefix "shop/" { policy = "write" } service "shop" { policy = "write" }
  node_prefix "" { policy = "read" } agent_prefix "" { policy = "read" }`;

it('opens a cluster by address, and shows what its token allows', async () => {
  const agent = await plainConsul({ acl: true, config: { ui: true } });
  const { managementToken } = agent;
  const proxy = await tunnelTo(agent);
  const { address } = proxy;
  const put = (path: string, body: unknown) => agent.http('PUT', path, JSON.stringify(body));
  const applicationToken = randomUUID();
  await put('acl/policy', { Name: 'shop', Rules: SHOP_RULES });
  await put('acl/token', { SecretID: applicationToken, Policies: [{ Name: 'shop' }] });
  await put('kv/greeting', 'hello');
  const app = await RunningApp.launch({ stranger: true, env: { OWN_TOKEN: managementToken } });
  onTestFinished(() => app.close());
  const { page } = app;
  const main = new MainPage(app);
  const part = (id: string) => app.page.getByTestId(id);

  // One paste and two clicks.
  await app.electron.evaluate(
    ({ clipboard }, text) => clipboard.writeText(text),
    `export CONSUL_HTTP_ADDR=${address}\nexport CONSUL_HTTP_TOKEN=${applicationToken}\n`,
  );
  await part('welcome-connect').click();
  await part('connect-address').and(page.locator(':focus')).waitFor();
  await page.keyboard.press('Control+v');
  await expect.poll(() => part('connect-address').inputValue(), { timeout: 30_000 }).toBe(address);
  await part('connect-go').click();
  await part('overview-health').filter({ hasText: 'Health unknown' }).waitFor();
  expect(await part('overview-limits').textContent()).toContain('operator = "read"');
  expect(await findings(page)).toEqual([]);
  const pages = [
    'Overview',
    'Topology',
    'History',
    'Services',
    'Key/value',
    'Snapshots',
    'Metrics',
    'Consul UI',
    'Manage',
  ] as const;
  expect(await main.pages.allTextContents()).toEqual([...pages, 'Settings']);
  await app.menu('export');
  await main.view('Manage').getByTestId('import-over-ssh').waitFor();
  for (const view of [...pages, 'Logs'] as const) {
    await main.show(view);
    if (view === 'Manage') await part('import-over-ssh').waitFor();
    if (view === 'Key/value') await page.getByText('No keys are visible').waitFor();
    if (view === 'Snapshots') expect(await part('open-back-up').isDisabled()).toBe(true);
    expect(await main.view(view).getByRole('alert').allTextContents(), view).toEqual([]);
  }

  await main.button('Edit connection…').click();
  await part('connect-token').fill(managementToken);
  await part('connect-go').click();
  await main.healthy();
  const file = join(app.home, 'connected.raftyard');
  await app.answerSaveDialog(file);
  const text = await app.saved(file);
  expect(text).toContain('token: prompt');
  expect(text).not.toContain(managementToken);

  // The graph follows the cluster, and cannot be edited.
  await main.show('Topology');
  await new CanvasPage(app).node('node1').click();
  await page.keyboard.press('Delete');
  await page.keyboard.press('Control+d');
  await put('agent/service/register', { Name: 'web', Port: 80 });
  await until(
    'web is in the catalog',
    60_000,
    async () => JSON.parse(await agent.http('GET', 'catalog/service/web')).length > 0,
  );
  await part('inspector').getByRole('button', { name: 'web', exact: true }).click();
  await part('service-web').waitFor();
  expect(await app.saved(file)).toBe(text);
  await page.getByText('Look up', { exact: true }).click();
  await part('lookup-name').fill('web');
  await part('lookup-go').click();
  await part('lookup-web').waitFor();

  await main.show('Key/value');
  await page.getByTitle('greeting').click();
  expect(await part('kv-value').textContent()).toContain('hello');
  await main.show('Snapshots');
  await new BackupsPage(app).backUp();
  await new BackupsPage(app).rows.first().waitFor();
  await main.show('Consul UI');
  await expect
    .poll(async () => (await new ConsulUiPage(app).ask('GET', '/v1/kv/greeting?raw')).text, {
      timeout: 30_000,
    })
    .toContain('hello');
  await main.show('Logs');
  // The log has only the lines that follow its start.
  const isLogged = async (): Promise<boolean> => {
    await put('agent/service/register', { Name: 'api', ID: randomUUID() });
    return await new LogsPage(app).line(/Synced service/).isVisible();
  };
  await expect.poll(isLogged, { timeout: 30_000, interval: 500 }).toBe(true);

  // Someone else's document needs consent to send a token.
  const foreign = join(app.home, 'foreign.raftyard');
  writeFileSync(
    foreign,
    text.replace(/^id: .*/m, `id: ${randomUUID()}`).replace('token: prompt', 'token: env:OWN_TOKEN'),
  );
  await app.openBeside(foreign);
  await main.view('Overview').getByTestId('connect').click();
  expect(await part('consents').textContent()).toMatch(new RegExp(`OWN_TOKEN.*${address}`));
  await part('refuse-consent').click();
  await main.view('Overview').getByTestId('connect').click();
  await part('give-consent').click();
  await main.healthy();

  proxy.close();
  await main.health.filter({ hasText: 'stale since' }).waitFor();
});

it('notices another cluster at the address, locks its pages, and keeps the snapshots apart', async () => {
  const options = { config: { ui: true } };
  const [staging, production] = await Promise.all([plainConsul(options), plainConsul(options)]);
  await staging.http('PUT', 'kv/of-staging', '1');
  const tunnel = await tunnelTo(staging);
  const app = await RunningApp.launch({ stranger: true });
  onTestFinished(() => app.close());
  const { page } = app;
  const [main, backups, ui] = [new MainPage(app), new BackupsPage(app), new ConsulUiPage(app)];
  const keys = new KeysPage(app);
  const part = (id: string) => page.getByTestId(id);
  const edit = async (key: string): Promise<void> => {
    await keys.row(key).getByRole('button').click();
    await keys.press('y', 'Enter');
    expect(await keys.drafts()).toEqual([key]);
  };
  const locked = (id: string) => part(id).filter({ hasText: 'Allow changes' }).waitFor();
  const unlock = async (id: string): Promise<void> => {
    await locked(id);
    await part(id).click();
    await part(id).filter({ hasText: 'Lock' }).waitFor();
  };
  const marks = async () =>
    (await backups.rows.allTextContents()).map((row) => row.includes('another cluster'));
  const writeInUi = () =>
    expect.poll(async () => (await ui.ask('PUT', '/v1/kv/from-ui')).status, { timeout: 30_000 });
  await part('welcome-connect').click();
  await expect.poll(() => part('connect-address').inputValue(), { timeout: 30_000 }).not.toBe('');
  await part('connect-address').fill(tunnel.address);
  await part('connect-go').click();
  await main.healthy();
  await main.show('Snapshots');
  await backups.backUp();
  await main.show('Consul UI');
  await ui.view();
  await unlock('consul-ui-changes');
  await writeInUi().toBe(200);
  await main.show('Key/value');
  await edit('of-staging');

  // The tunnel is reused while the window is open.
  tunnel.leadTo(production);
  await main.health.filter({ hasText: 'Different cluster' }).waitFor();
  await part('kv-set-aside').getByText('You edited of-staging').waitFor();
  await production.http('PUT', 'kv/of-production', '1');
  await keys.name('of-production').click();
  await keys.click('Delete…');
  await keys.dialog.getByText('Changes and backups are blocked').waitFor();
  expect(await part('kv-write').isDisabled()).toBe(true);
  await keys.confirm('Cancel');
  await keys.click('Close the key');
  await main.show('Consul UI');
  await locked('consul-ui-changes');
  await main.show('Snapshots');
  expect(await part('open-back-up').isDisabled()).toBe(true);
  expect(await backups.rows.textContent()).toContain('previous cluster');
  await part('document-notice').getByRole('button').click();
  expect(await part('new-servers').textContent()).toContain(`:${production.ports.server}`);
  expect(await findings(page)).toEqual([]);
  await part('accept-cluster').click();
  await main.healthy();
  await expect.poll(marks).toEqual([true]);
  expect(await main.view('Snapshots').textContent()).not.toContain('Stored on this computer');
  await part('open-restore').click();
  expect(await page.getByPlaceholder('No snapshot of this cluster').inputValue()).toBe('');
  await page.keyboard.press('Escape');
  await backups.backUp();
  await main.show('Consul UI');
  await unlock('consul-ui-changes');
  await writeInUi().toBe(200);
  await main.show('Key/value');
  await part('kv-set-aside').getByText('You edited of-staging').waitFor();
  expect(await keys.drafts()).toEqual([]);
  await edit('from-ui');

  // An edited connection asks before it is taken over.
  await main.button('Edit connection…').click();
  await part('connect-address').fill(staging.address);
  for (const answer of ['refuse-cluster', 'accept-cluster']) {
    await part('connect-go').click();
    await part(answer).click();
  }
  await part('kv-list').getByTitle('of-staging').waitFor();
  expect(await part('switcher').textContent()).toContain(`dc1@127.0.0.1:${staging.ports.http}`);
  // Each edit stays with its cluster until the user takes it along.
  await expect.poll(() => keys.drafts(), { timeout: 30_000 }).toEqual(['of-staging']);
  expect(await part('kv-set-aside').allTextContents()).toEqual([
    expect.stringContaining('You edited from-ui'),
  ]);
  expect(await findings(page)).toEqual([]);
  await keys.click('Use in this cluster');
  expect(await keys.drafts()).toEqual(['from-ui', 'of-staging']);
  await main.show('Snapshots');
  await expect.poll(marks).toEqual([true, false]);
  await part('open-restore').click();
  await page.getByText('It contains 1 key.').waitFor();
  expect(await page.getByRole('dialog').textContent()).not.toMatch(/another cluster|newer snapshot/);
  await page.keyboard.press('Escape');

  // After an undo, the document lists servers that this computer no longer accepts.
  await main.button('Edit connection…').click();
  await part('connect-address').fill(production.address);
  await part('cluster-name').fill('shop');
  await part('connect-go').click();
  await part('accept-cluster').click();
  await part('switcher').filter({ hasText: 'shop' }).waitFor();
  await main.show('Topology');
  await app.menu('undo');
  await part('document-notice').getByRole('button').click();
  await page.getByText('The document lists the servers at').waitFor();
});

it('connects through a pasted proxy with basic authentication', async () => {
  const agent = await plainConsul({ config: { ui: true } });
  await agent.http('PUT', 'kv/greeting', 'hello');
  const proxy = await forwardProxy(agent.ports.http, 'ops:s3cret');
  const app = await RunningApp.launch({ stranger: true });
  onTestFinished(() => app.close());
  const { page } = app;
  const main = new MainPage(app);
  await app.electron.evaluate(
    ({ clipboard }, text) => clipboard.writeText(text),
    `CONSUL_HTTP_ADDR=consul.test:${agent.ports.http}\nHTTP_PROXY=${proxy.withLogin}\nCONSUL_HTTP_AUTH=$(pass ops)`,
  );
  await page.getByTestId('welcome-connect').click();
  await page.getByTestId('connect-address').and(page.locator(':focus')).waitFor();
  await page.keyboard.press('Control+v');
  await page.getByText('CONSUL_HTTP_AUTH was not understood').waitFor();
  expect(await page.getByTestId('connect-proxy').inputValue()).toBe(proxy.url);
  await page.getByTestId('connect-go').click();
  await page.getByTestId('connect-error').filter({ hasText: 'basic authentication' }).waitFor();
  await page.getByTestId('connect-basicAuth').fill('ops:s3cret');
  expect(await findings(page)).toEqual([]);
  await page.getByTestId('connect-go').click();
  await main.healthy();
  const file = join(app.home, 'proxied.raftyard');
  await app.answerSaveDialog(file);
  expect(await app.saved(file)).toContain(`basicAuth: prompt\n  proxy: ${proxy.url}\n  proxyAuth: prompt`);
  await main.show('Consul UI');
  const greeting = async () => (await new ConsulUiPage(app).ask('GET', '/v1/kv/greeting?raw')).text;
  await expect.poll(greeting, { timeout: 30_000 }).toContain('hello');
});
