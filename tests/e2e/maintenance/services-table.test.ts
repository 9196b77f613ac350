/** The services table on a cluster that is connected by address, with a second agent and a node without one. */
import { beforeEach, expect } from 'vitest';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { type PlainConsul, plainConsul } from '../../support/plain-consul.js';
import { findings } from '../axe.js';
import { appOn } from '../fixture.js';
import { Keyboard } from '../pages/keyboard.js';

const SOON = { timeout: 30_000 };

let own: PlainConsul;
let other: PlainConsul;

async function register(agent: PlainConsul, Name: string, ID: string, failure?: string): Promise<void> {
  const service = {
    Name,
    ID,
    Port: ID === 'cart-3' ? 81 : 80,
    Tags: [Name === 'cart' ? 'v2' : 'v1'],
    Meta: { team: 'shop' },
  };
  // An agent sends new output to the servers at once only if the status changes too.
  const Check = { TTL: '1h', Status: failure ? 'passing' : 'critical' };
  await agent.http('PUT', 'agent/service/register', JSON.stringify({ ...service, Check }));
  await agent.http('PUT', `agent/check/${failure ? 'fail' : 'pass'}/service:${ID}?note=${failure ?? 'ok'}`);
}

const idsAt = async (agent: PlainConsul) =>
  Object.keys(JSON.parse(await agent.http('GET', 'agent/services')));

const it = appOn(async () => {
  own = await plainConsul({ config: { domain: 'shop.test' } });
  other = await plainConsul({ join: own, config: { server: false, node_name: 'node2' } });
  await register(own, 'cart', 'cart-1');
  await register(own, 'cart', 'cart-2', 'timeout');
  await register(other, 'cart', 'cart-3');
  await register(own, 'payments', 'payments-1', 'database%20refused');
  const external = { Node: 'external', Address: '192.0.2.1', Service: { Service: 'cart', ID: 'cart-4' } };
  await own.http('PUT', 'catalog/register', JSON.stringify(external));
  return {
    text: `raftyard: 1\nid: ${crypto.randomUUID()}\nname: shop\nconnection:\n  address: ${own.address}\n`,
  };
});
beforeEach(afterEarlierTests);

it('puts a service without a healthy instance first, and opens an instance by keyboard', async ({
  app,
  page,
  main,
}) => {
  const part = (id: string) => page.getByTestId(id);
  await main.view('Overview').getByTestId('connect').click();
  const first = part('problems').getByRole('listitem').first();
  await first.getByText('Service payments is down').waitFor(SOON);
  await part('overview-health').getByText('1 service down', { exact: true }).waitFor(SOON);
  await part('overview-details').getByText('Consul is healthy').waitFor(SOON);
  await part('overview-services').getByText('Ports differ: none, 80, 81').waitFor(SOON);
  expect(await first.getAttribute('data-severity')).toBe('error');
  await page.getByRole('button', { name: 'Copy payments.service.shop.test:80' }).click();
  await expect
    .poll(() => app.electron.evaluate(({ clipboard }) => clipboard.readText()))
    .toBe('payments.service.shop.test:80');
  await part('not-checked').getByRole('button', { name: 'Details' }).click();
  expect(await part('not-checked').textContent()).not.toContain('has saved none');
  await part('not-checked').getByRole('button', { name: 'Details' }).click();
  await app.resize(1280, 800);
  for (const id of ['overview-health', 'problems', 'overview-services']) {
    const { y = -1, height = 0 } = (await part(id).boundingBox()) ?? {};
    expect(y >= 0 && y + height <= 800, `${id} is visible without scrolling`).toBe(true);
  }
  await first.getByRole('button', { name: 'Show payments' }).click();
  await part('service-details').getByText('database refused', { exact: true }).waitFor();
  await part('service-cart').getByText('3 of 4').waitFor(SOON);
  expect(await part('services-table').getByRole('row').nth(1).textContent()).toBe(
    'paymentspayments.service.shop.test:80 0 of 1database refusedv1node1',
  );

  await new Keyboard(app).tabTo(part('services-table'));
  for (const key of ['ArrowLeft', 'ArrowDown', 'ArrowRight', 'ArrowDown', 'Enter'])
    await page.keyboard.press(key);
  await part('service-details').getByText('timeout', { exact: true }).waitFor();
  await part('instance-meta').getByText('shop').waitFor();
  await part('instance-lookup')
    .getByText(/is critical \(.+\): timeout/)
    .waitFor();
  await part('instance-lookup').getByText('excluded', { exact: true }).waitFor({ state: 'attached' });
  await part('node-checks').getByText('Serf Health Status').waitFor();
  expect(await findings(page)).toEqual([]);

  // The cursor of a collapsed instance goes to its service, not to the row that takes its place.
  const cursor = () => part('services-table').locator('[data-cursor]').getAttribute('data-testid');
  await page.keyboard.press('ArrowLeft');
  await expect.poll(cursor).toBe('service-cart');
  await page.keyboard.press('ArrowRight');
});

it('starts and ends maintenance at the agent that it reaches', async ({ page, services }) => {
  const cart = page.getByTestId('service-cart');
  expect(await services.review('cart', 'start-maintenance')).toMatch(
    /To change: 2 instances.*cannot reach its agent.*cart-3 on node2/,
  );
  await page.getByLabel('Reason').fill('release');
  await services.confirm();
  await page.getByTestId('instance-node1-cart-1').getByText('Maintenance: release').waitFor(SOON);
  await cart.getByText('2 of 4').waitFor(SOON);
  await services.review('cart', 'end-maintenance');
  await services.confirm();
  await cart.getByText('3 of 4').waitFor(SOON);
});

it('deregisters only what the filter shows and no agent would register again', async ({ page, services }) => {
  await page.getByTestId('services-table').press('Control+a');
  await page.getByTestId('services-search').fill('cart');
  await page.getByText('4 instances selected').waitFor();
  const review = await services.review('cart', 'deregister');
  expect(review).toMatch(/Skipped: 1 instanceIts agent would register it again.*cart-3 on node2/);
  expect(await findings(page)).toEqual([]);
  await services.confirm();
  await page.getByTestId('service-cart').getByText('1 of 1').waitFor(SOON);
  expect([await idsAt(own), await idsAt(other)]).toEqual([['payments-1'], ['cart-3']]);
});

it('leaves an instance that has changed since its review', async ({ page, services }) => {
  const external = { Node: 'late', Address: '192.0.2.2', Service: { Service: 'late' } };
  await own.http('PUT', 'catalog/register', JSON.stringify(external));
  await page.getByTestId('services-search').fill('late');
  expect(await services.review('late', 'deregister')).toContain('Its node has no agent');
  const Service = { Service: 'successor', ID: 'late' };
  await own.http('PUT', 'catalog/register', JSON.stringify({ ...external, Service }));
  await page.getByTestId('confirm-instances').click();
  await page.getByText('It has changed since the review').waitFor();
  expect(JSON.parse(await own.http('GET', 'catalog/service/successor'))).toHaveLength(1);
  await page.keyboard.press('Escape');
});

it('shows the checks of nodes', async ({ page, main }) => {
  await page.getByTestId('services-search').fill('');
  await main.run('health checks');
  await page.getByTestId('node-node2').click();
  await page.getByTestId('node-checks').getByText('Agent alive and reachable').waitFor();
});
