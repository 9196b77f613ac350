/** A Consul under systemd with ACLs, opened by its address. The app knows no host. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { expect, it, onTestFinished } from 'vitest';
import { listen } from '../by-address.js';
import { machinesOf, removeAgents, START_MS } from '../foreign/hosts.js';
import { startUnderSystemd } from '../foreign/systemd.js';
import { CONSUL, range } from '../integration/support.js';
import { Agent } from '../lifecycle/agent.js';
import { until } from '../until.js';
import { RunningApp } from './app.js';
import { findings } from './axe.js';
import { BackupsPage } from './pages/backups.js';
import { CanvasPage } from './pages/canvas.js';
import { ConsulUiPage } from './pages/consul-ui.js';
import { LogsPage } from './pages/logs.js';
import { MainPage, VIEW_NAMES } from './pages/main.js';

/** Starts one server, and a proxy to its API on loopback. */
async function startCluster() {
  const [machine] = machinesOf(range);
  if (machine === undefined) throw new Error('the range has no host');
  await removeAgents([machine]);
  onTestFinished(() => removeAgents([machine]));
  const tokens = await startUnderSystemd({
    image: CONSUL,
    servers: [machine],
    acl: true,
    hcl: () => 'ui = true',
  });
  const proxy = await listen(
    createServer((socket) => {
      machine
        .dial(8500)
        .then((agent) => pipeline(socket, agent, socket))
        .catch(() => socket.destroy());
    }),
  );
  onTestFinished(proxy.close);
  return {
    ...tokens,
    proxy,
    address: `http://127.0.0.1:${proxy.port}`,
    agent: new Agent(machine, tokens.managementToken),
  };
}

it('opens a cluster by address, and shows what its token allows', async () => {
  const { address, agent, proxy, applicationToken, managementToken } = await startCluster();
  await agent.put('kv/greeting', 'hello');
  const app = await RunningApp.launch({ stranger: true, env: { OWN_TOKEN: managementToken } });
  onTestFinished(() => app.close());
  const { page } = app;
  const main = new MainPage(app);
  const part = (id: string) => page.getByTestId(id);

  // One paste and two clicks.
  await app.electron.evaluate(
    ({ clipboard }, text) => clipboard.writeText(text),
    `export CONSUL_HTTP_ADDR=${address}\nexport CONSUL_HTTP_TOKEN=${applicationToken}\n`,
  );
  await part('welcome-connect').click();
  await part('connect-address').and(page.locator(':focus')).waitFor();
  await page.keyboard.press('Control+v');
  await expect.poll(() => part('connect-address').inputValue()).toBe(address);
  await part('connect-go').click();
  await part('overview-health').filter({ hasText: 'Health unknown' }).waitFor();
  expect(await part('overview-limits').textContent()).toContain('operator = "read"');
  expect(await findings(page)).toEqual([]);
  for (const view of VIEW_NAMES) {
    await main.show(view);
    if (view === 'Plan' || view === 'Access' || view === 'Export') await part('needs-adoption').waitFor();
    if (view === 'Key/value') await page.getByText('No keys are visible').waitFor();
    if (view === 'Backups') expect(await part('open-back-up').isDisabled()).toBe(true);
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
  await agent.put('agent/service/register', { Name: 'web', Port: 80 });
  await until(
    'web is in the catalog',
    START_MS,
    async () => (await agent.get<unknown[]>('catalog/service/web')).length > 0,
  );
  await part('inspector').getByRole('button', { name: 'web' }).click();
  await part('service-web').waitFor();
  expect(await app.saved(file)).toBe(text);
  await page.getByText('Look up', { exact: true }).click();
  await part('lookup-name').fill('web');
  await part('lookup-go').click();
  await part('lookup-web').waitFor();

  await main.show('Key/value');
  await page.getByRole('button', { name: 'greeting' }).click();
  expect(await part('kv-value').textContent()).toContain('hello');
  await main.show('Backups');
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
    await agent.put('agent/service/register', { Name: 'api', ID: randomUUID() });
    return await new LogsPage(app).line(/Synced service/).isVisible();
  };
  await expect.poll(isLogged, { timeout: 30_000, interval: 500 }).toBe(true);

  // Someone else's document needs consent to send a token.
  const foreign = join(app.home, 'foreign.raftyard');
  writeFileSync(
    foreign,
    text.replace(/^id: .*/m, `id: ${randomUUID()}`).replace('token: prompt', 'token: env:OWN_TOKEN'),
  );
  await app.answerOpenDialog(foreign);
  await app.menu('open');
  await main.view('Overview').getByTestId('connect').click();
  expect(await part('consents').textContent()).toMatch(new RegExp(`OWN_TOKEN.*${address}`));
  await part('refuse-consent').click();
  await main.view('Overview').getByTestId('connect').click();
  await part('give-consent').click();
  await main.healthy();

  proxy.close();
  await main.health.filter({ hasText: 'stale since' }).waitFor();
});
