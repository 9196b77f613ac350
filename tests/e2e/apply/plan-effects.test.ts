/** A plan's warnings about applications, in the window. */
import { expect } from 'vitest';
import { removeNodes } from '../../../src/shared/topology/index.js';
import { rangeDocument, rootScript } from '../../integration/support/range.js';
import { appOnRange } from '../fixture.js';

const it = appOnRange(() => ({ servers: 1 }), 'test');
const withSpareHost = appOnRange(
  () => ({ servers: 2, change: (text) => removeNodes(text, [{ datacenter: 0, node: 1 }]) }),
  'test',
);

const APPLICATION = `api=http://127.0.0.1:8500/v1
curl -sf -X PUT -d '{"name":"db"}' $api/agent/service/register
session=$(curl -sf -X PUT -d '{"Name":"patroni"}' $api/session/create | cut -d '"' -f 4)
curl -sf -X PUT "$api/kv/service/db/leader?acquire=$session"`;

it('names the services and locks that securing a cluster affects', async ({
  page,
  main,
  plan,
  inspector,
}) => {
  await plan.make();
  expect(await plan.apply()).toBe('done');
  await rootScript(await rangeDocument(), 'docker01', APPLICATION);
  await main.show('Topology');
  await page.locator('.react-flow__pane').click({ position: { x: 8, y: 8 } });
  await inspector.open('security');
  await page.getByRole('switch', { name: /^Secure/ }).click();
  await plan.make();
  expect(await plan.issue('single-instance').textContent()).toContain('db on docker01');
  expect(await plan.issue('locks-held').textContent()).toContain(
    'service/db/leader (session “patroni” on docker01)',
  );
  expect(await plan.issue('acl-denies-registrations').textContent()).toContain('even if they fail: db');
});

withSpareHost(
  'asks first before a move takes a service away',
  async ({ page, main, plan, canvas, inspector }) => {
    await plan.make();
    expect(await plan.apply()).toBe('done');
    await rootScript(await rangeDocument(), 'docker01', APPLICATION);
    await main.show('Topology');
    await page.getByTestId('palette-client').press('Enter');
    await canvas.node('node1').click({ position: { x: 12, y: 12 } });
    await inspector.open('host');
    await page.getByLabel('Host', { exact: true }).and(page.locator('input')).click();
    await page.getByRole('option', { name: 'docker02 · replaces its new client' }).click();
    await plan.make();
    const [loss, hostLine] = [plan.issue('service-lost'), plan.line('docker01').first()];
    expect(await loss.textContent()).toContain('db will stop answering');
    expect((await loss.boundingBox())?.y).toBeLessThan((await hostLine.boundingBox())?.y ?? 0);
    for (const box of await page.getByRole('checkbox', { name: 'I have read this' }).all()) await box.check();
    expect(await plan.applyButton.isDisabled()).toBe(true);
    expect(await plan.apply()).toBe('done');
    const result = await page.getByTestId('summary').textContent();
    expect(result).toContain('No healthy instance of db remained when node1 left the cluster.');
    expect(result).not.toContain('as before');
  },
);
