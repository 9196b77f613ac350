/** The full workflow in the window: apply, watch, lose the leader, Consul's UI, export, destroy. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect } from 'vitest';
import { appOnRange } from '../e2e/fixture.js';
import { afterEarlierSteps } from '../integration/steps.js';
import { rangeDocument, rootScript } from '../integration/support.js';
import { temporaryFolder } from '../temporary.js';

const out = temporaryFolder('raftyard-e2e-out-');
const it = appOnRange();

/** Each test continues from the state of the previous one. */
describe('the story of a cluster', () => {
  beforeEach(afterEarlierSteps);

  it('begins with a check of the hosts, which changes nothing', async ({ page, main }) => {
    await main.button('Check hosts').click();
    const checks = page.getByTestId('checks');
    await checks.waitFor({ timeout: 60_000 });
    expect(await checks.getByRole('row').count()).toBe(4);
    expect(await rootScript(await rangeDocument(), 'docker01', 'docker ps -aq; ls /opt')).not.toContain(
      'consul',
    );
  });

  it('goes on with a plan that shows every step with its commands', async ({ plan }) => {
    await plan.make();
    for (const host of ['docker01', 'docker02', 'docker03']) await plan.lane(host).waitFor();
    await plan.steps.getByRole('button', { name: /Start server node1, node2, node3/ }).waitFor();
    await plan.lane('docker01').click();
    const step = plan.steps.getByRole('button', { name: /Start server node1 / });
    await step.click();
    await plan.steps.getByText('docker run').first().waitFor();
    await plan.lane('docker01').click();
  });

  it('raises the cluster, and says when there was a quorum', async ({ page, plan }) => {
    expect(await plan.apply()).toBe('done');
    expect(await page.getByTestId('time-to-quorum').textContent()).toMatch(
      /dc1: quorum after [\d.]+ m?s, leader node[123]/,
    );
    for (const host of ['docker01', 'docker02', 'docker03'])
      await expect.poll(() => plan.lane(host).getAttribute('data-state')).toBe('done');
  });

  it('shows three voters, one of them the leader, and how far they are from each other', async ({
    page,
    main,
    canvas,
  }) => {
    await main.show('Topology');
    await main.health.filter({ hasText: /Healthy · leader node/ }).waitFor({ timeout: 30_000 });
    for (const name of ['node1', 'node2', 'node3'])
      await canvas
        .status(name)
        .filter({ hasText: /(?<!non-)voter · / })
        .waitFor({ timeout: 30_000 });
    expect(await page.getByLabel('leader', { exact: true }).count()).toBe(1);
    await page.locator('[data-kind="lan"]').filter({ hasText: ' ms' }).first().waitFor({ timeout: 60_000 });
  });

  it('shows a killed leader, who leads then, and that it comes back', async ({ page, main, canvas }) => {
    const topology = await rangeDocument();
    const leader = /leader (node[123])/.exec((await main.health.textContent()) ?? '')?.[1] ?? '';
    const host = topology.datacenters[0]?.nodes.find((node) => node.name === leader);
    if (host === undefined) throw new Error(`no node ${leader}`);
    await page.getByRole('tab', { name: 'Events' }).click();
    await rootScript(
      topology,
      host.host,
      `docker kill ${host.container}; docker update --restart=no ${host.container}`,
    );
    await canvas
      .status(leader)
      .filter({ hasText: /failed|stopped/ })
      .waitFor({ timeout: 60_000 });
    await main.health
      .filter({ hasText: /leader node/ })
      .filter({ hasNotText: leader })
      .or(main.health.filter({ hasText: /Degraded/ }))
      .first()
      .waitFor({ timeout: 60_000 });
    await page
      .getByTestId('events')
      .getByText(new RegExp(`${leader} failed`))
      .first()
      .waitFor({ timeout: 60_000 });
    await rootScript(
      topology,
      host.host,
      `docker update --restart=always ${host.container}; docker start ${host.container}`,
    );
    await main.healthy();
  });

  it('has the cluster’s own UI in a tab, although no port of it is open', async ({ main, consulUi }) => {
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
    await page.getByText('Raft', { exact: true }).click();
    expect(await page.getByTestId('raft-dc1').getByRole('row').count()).toBe(4);
    await main.show('Logs');
    await logs.line(/Consul agent|agent:/).waitFor({ timeout: 30_000 });
  });

  it('exports the start scripts, as they are shown', async ({ app, main, exports }) => {
    await main.show('Export');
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

  it('plans nothing more to do', async ({ page, plan }) => {
    await plan.make();
    await page
      .getByTestId('plan-counts')
      .filter({ hasText: /^0 changes/ })
      .waitFor({ timeout: 60_000 });
  });

  it('ends with a destroy that wants the name typed, and leaves nothing behind', async ({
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
    await page.getByRole('heading', { name: 'Destroy plan' }).waitFor({ timeout: 60_000 });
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
