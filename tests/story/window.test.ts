/** The full workflow in the window: apply, watch, find a container by name, lose the leader, Consul's UI, export, destroy. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator } from 'playwright';
import { beforeEach, describe, expect } from 'vitest';
import { containerExample } from '../../src/shared/capabilities/registrar/labels/example.js';
import { withDiscovery } from '../../src/shared/topology/discovery.js';
import { findings } from '../e2e/axe.js';
import { appOnRange } from '../e2e/fixture.js';
import { rangeDocument, rootScript } from '../integration/support/range.js';
import { afterEarlierSteps } from '../integration/support/steps.js';
import { temporaryFolder } from '../support/temporary.js';
import { until } from '../support/until.js';
import { tryExampleService } from './example-service.js';

const out = temporaryFolder('raftyard-e2e-out-');
const it = appOnRange(() => ({ change: (text) => withDiscovery(`${text}defaults: 2\n`) }));

/** Each test continues from the state of the previous one. */
describe('the lifecycle of a cluster in the app', () => {
  beforeEach(afterEarlierSteps);

  it('checks the hosts without changing them', async ({ page, plan }) => {
    // On a new computer, this plan also builds the images of the registrar and the resolver.
    await plan.make(240_000);
    const checks = page.getByTestId('checks');
    await checks.waitFor({ timeout: 60_000 });
    expect(await checks.getByRole('row', { includeHidden: true }).count()).toBe(4);
    expect(await rootScript(await rangeDocument(), 'docker01', 'docker ps -aq; ls /opt')).not.toContain(
      'consul',
    );
  });

  it('shows a plan with every step and its commands', async ({ plan }) => {
    await plan.make();
    await plan.unfold();
    for (const host of ['docker01', 'docker02', 'docker03']) await plan.lane(host).waitFor();
    await plan.steps.getByRole('button', { name: /Start server docker01, docker02, docker03/ }).waitFor();
    await plan.lane('docker01').click();
    const step = plan.steps.getByRole('button', { name: /Start server docker01 / });
    await step.click();
    await plan.steps.getByText('docker run').first().waitFor();
    await plan.lane('docker01').click();
  });

  it('deploys the cluster, and reports when quorum was reached', async ({ page, plan }) => {
    expect(await plan.apply()).toBe('done');
    expect(await page.getByTestId('time-to-quorum').textContent()).toMatch(
      /dc1: quorum after [\d.]+ m?s, leader docker0[123]/,
    );
    for (const host of ['docker01', 'docker02', 'docker03'])
      await expect.poll(() => plan.lane(host).getAttribute('data-state')).toBe('done');
  });

  it('shows three voters, the leader, and the round-trip times between them', async ({
    page,
    main,
    canvas,
  }) => {
    await main.show('Topology');
    await main.health.filter({ hasText: /^Consul is healthy/ }).waitFor({ timeout: 30_000 });
    for (const name of ['node1', 'node2', 'node3'])
      await canvas
        .status(name)
        .filter({ hasText: /^(Follower|Leader) · / })
        .waitFor({ timeout: 30_000 });
    expect(await page.getByLabel('leader', { exact: true }).count()).toBe(1);
    await page.locator('[data-kind="lan"]').filter({ hasText: ' ms' }).first().waitFor({ timeout: 60_000 });
  });

  it('shows a killed leader, its successor, and its return', async ({ page, main, canvas }) => {
    const topology = await rangeDocument();
    const nodes = topology.datacenters[0]?.nodes ?? [];
    const states = await Promise.all(nodes.map(({ name }) => canvas.status(name).textContent()));
    const host = nodes[states.findIndex((state) => state?.startsWith('Leader'))];
    if (host === undefined) throw new Error(`no leader among ${states}`);
    await page.getByRole('tab', { name: 'Events' }).click();
    await rootScript(
      topology,
      host.host,
      `docker kill ${host.container}; docker update --restart=no ${host.container}`,
    );
    await canvas
      .status(host.name)
      .filter({ hasText: /Failed|Stopped/ })
      .waitFor({ timeout: 60_000 });
    await main.health.filter({ hasText: /Degraded/ }).waitFor({ timeout: 60_000 });
    await page
      .getByTestId('events')
      .getByText(new RegExp(`${host.host} failed`))
      .first()
      .waitFor({ timeout: 60_000 });
    await rootScript(
      topology,
      host.host,
      `docker update --restart=always ${host.container}; docker start ${host.container}`,
    );
    await main.healthy();
  });

  it('shows the Consul UI in a tab, although its port is not open', async ({ main, consulUi }) => {
    await main.show('Consul UI');
    const view = await consulUi.view();
    await view.getByRole('link', { name: 'Nodes' }).click();
    for (const name of ['node1', 'node2', 'node3'])
      await view.getByText(name, { exact: true }).first().waitFor();
    const escaped = await view.evaluate(async () => {
      const tries = [
        'http://127.0.0.1:1/',
        'file:///etc/passwd',
        'raftyard-app://app/',
        'https://example.invalid/',
      ];
      const results = await Promise.allSettled(tries.map((address) => fetch(address)));
      return {
        reached: results.filter((one) => one.status === 'fulfilled').length,
        bridge: 'raftyard' in window,
        opened: window.open('https://example.invalid/') !== null,
      };
    });
    expect(escaped).toEqual({ reached: 0, bridge: false, opened: false });
    const changed = await view.evaluate(
      async () => (await fetch('/v1/kv/from-the-ui', { method: 'PUT', body: 'x' })).status,
    );
    expect(changed).toBe(403);
  });

  it('shows services, the Raft configuration and logs', async ({ page, main, logs }) => {
    await main.show('Services');
    await page.getByTestId('service-consul').waitFor();
    await main.show('Metrics');
    await page.getByTestId('raft-dc1').waitFor();
    expect(await page.getByTestId('raft-dc1').getByRole('row').count()).toBe(4);
    await main.show('Logs');
    await logs.line(/Consul agent|agent:/).waitFor({ timeout: 30_000 });
  });

  it('has an Overview that shows the first snapshot, and offers what is still missing', async ({
    page,
    main,
    overview,
  }) => {
    await main.health.click();
    await overview.tile('tolerance').getByText('1 server can fail').waitFor({ timeout: 60_000 });
    await overview.expandConsul();
    await overview
      .tile('snapshot')
      .getByText(/Just now|ago/)
      .waitFor();
    expect(await page.getByTestId('overview-nodes').getByText('Follower').count()).toBe(2);
    for (const action of ['Upgrade…', 'Back up…', 'Connect an application…'])
      expect(await overview.button(action).count(), action).toBe(1);
    const { run, request } = containerExample();
    expect(await page.getByTestId('next-command').allTextContents()).toEqual([run, request]);
    expect(await findings(page)).toEqual([]);
  });

  it('shows a container that registers itself, and then fails its check', async ({ page, overview }) => {
    await tryExampleService(await rangeDocument(), async () => {
      await overview.cellIn('critical', 'hello', 'docker02').waitFor({ timeout: 30_000 });
      await overview.cellIn('passing', 'hello', 'docker01').waitFor();
      expect(await page.getByTestId('next-command').count()).toBe(0);
    });
  });

  it('takes at most three clicks from the Overview to the confirmation of a task', async ({
    app,
    page,
    overview,
  }) => {
    const clicks: Record<string, number> = {};
    const count = async (task: string, goal: string, button: Locator, ...more: string[]): Promise<void> => {
      clicks[task] = await overview.clicksUntil(page.getByTestId(goal), async () => {
        await button.click();
        for (const id of more) await page.getByTestId(id).click();
      });
    };
    const dismiss = async (): Promise<void> => {
      await page.keyboard.press('Escape');
      await page.getByRole('dialog').waitFor({ state: 'detached' });
    };
    await count('back up', 'save-snapshot', overview.button('Back up…'));
    await page.getByTestId('save-snapshot').click();
    await page
      .getByTestId('snapshot')
      .filter({ hasText: 'this computer' })
      .first()
      .waitFor({ timeout: 60_000 });
    await count('restore', 'restore-name', overview.button('Restore…'));
    await dismiss();
    await count('upgrade', 'upgrade-start', overview.button('Upgrade…'), 'upgrade-show');
    await count(
      'restart an agent',
      'confirm-operation',
      overview.button('Consul on docker02'),
      'restart-node2',
    );
    await dismiss();
    await count('read its log', 'log-lines', overview.button('Consul on docker02'), 'logs-node2');
    const takeBack = async (): Promise<void> => {
      await page.getByTestId('discard-plan').click();
      await app.menu('undo');
      await page.getByTestId('pending-edits').waitFor({ state: 'detached' });
    };
    clicks['connect an application'] = await overview.clicksToConnect('orders');
    await takeBack();
    clicks['add a service'] = await overview.clicksToAddService('shell', 22);
    await takeBack();
    expect(Object.entries(clicks).filter(([, number]) => number < 1 || number > 3)).toEqual([]);
  });

  it('ends an outage of stopped agents with one click', async ({ main, overview }) => {
    const topology = await rangeDocument();
    const stopped = topology.datacenters[0]?.nodes.filter(({ name }) => name !== 'node2') ?? [];
    await Promise.all(
      stopped.map(({ host, container }) => rootScript(topology, host, `docker stop -t 0 ${container}`)),
    );
    await main.health.filter({ hasText: /No leader|Degraded/ }).waitFor({ timeout: 60_000 });
    const clicks = await overview.clicksUntil(overview.health.filter({ hasText: 'Healthy' }), () =>
      overview.button('Start Consul on docker01 and docker03').click({ timeout: 60_000 }),
    );
    expect(clicks).toBe(1);
    await overview.expandConsul();
    await overview
      .tile('snapshot')
      .getByText(/Just now|ago/)
      .waitFor();
  });

  it('finds a key and an action on a node with Ctrl+K', async ({ page, main }) => {
    const topology = await rangeDocument();
    const put = 'docker exec consul02 consul kv put shop/checkout/currency EUR';
    // Consul fails the first request on a pooled connection to a server that was killed, as in the previous step.
    await until('the key is written', 30_000, async () =>
      (await rootScript(topology, 'docker02', put)).includes('Success'),
    );
    await (await main.search('currency')).filter({ hasText: 'shop/checkout/currency' }).click();
    await page.getByTestId('kv-value').getByText('EUR').waitFor();
    await (await main.search('reboot node3')).filter({ hasText: 'Restart Consul on docker03' }).waitFor();
    await page.keyboard.press('Enter');
    await page
      .getByRole('dialog', { name: 'Restart Consul on docker03' })
      .getByRole('button', { name: 'Cancel' })
      .click();
  });

  it('exports the start scripts, as they are shown', async ({ app, page, main, exports }) => {
    await main.show('Export');
    await page.getByRole('button', { name: 'docker01/consul-start.sh' }).click();
    const shown = await exports.preview.textContent();
    expect(shown).toContain('docker run');
    await app.answerOpenDialog(out);
    await exports.saveFolder();
    const [folder = ''] = readdirSync(out);
    expect(readFileSync(join(out, folder, 'docker01', 'consul-start.sh'), 'utf8')).toBe(shown);
    await exports.choose('png');
    const picture = join(out, 'cluster.png');
    await app.answerSaveDialog(picture);
    await exports.saveImage();
    await expect.poll(() => existsSync(picture)).toBe(true);
    expect(readFileSync(picture).subarray(1, 4).toString()).toBe('PNG');
  });

  it('plans no further changes', async ({ page, plan }) => {
    await plan.make();
    await page
      .getByTestId('plan-counts')
      .filter({ hasText: /^0 changes/ })
      .waitFor({ timeout: 60_000 });
  });

  it('destroys the cluster after its name is typed, and leaves nothing behind', async ({
    app,
    page,
    plan,
  }) => {
    await app.menu('destroy');
    const dialog = page.getByRole('dialog');
    const go = page.getByTestId('plan-destroy');
    expect(await go.isDisabled()).toBe(true);
    await dialog.getByLabel(/Type “/).fill((await rangeDocument()).name);
    await go.click();
    await plan.heading.filter({ hasText: /^Destroy / }).waitFor({ timeout: 60_000 });
    expect(await plan.apply()).toBe('done');
    const topology = await rangeDocument();
    // containerd's own folder appears with its first container.
    for (const { name } of topology.hosts)
      expect(
        await rootScript(
          topology,
          name,
          'docker ps -aq; docker volume ls -q; ls /opt | grep -vx containerd || true',
        ),
      ).toBe('');
  });
});
