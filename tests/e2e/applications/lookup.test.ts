/** Lookups, maintenance mode and snapshots in the app, and querying another datacenter through a local agent. */
import { describe, expect } from 'vitest';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import { rangeDocument, rootScript } from '../../integration/support/range.js';
import { withEast } from '../../integration/support/secured.js';
import { withSteadyLeader } from '../../support/shortcuts.js';
import { appOnRange } from '../fixture.js';
import { BackupsPage } from '../pages/backups.js';
import { MainPage } from '../pages/main.js';
import { PlanPage } from '../pages/plan.js';

withSteadyLeader();

/** `shell` on the first node, which answers: its check is the host's sshd. */
const SHELL = {
  name: 'shell',
  id: 'shell',
  port: 22,
  tags: [],
  meta: {},
  checks: [{ tcp: '127.0.0.1:22', interval: '1s', timeout: '1s' }],
};

const it = appOnRange(async () => {
  const east = withEast(await rangeDocument());
  const topology = {
    ...east,
    datacenters: east.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map((node) => (node.name === 'node2' ? node : { ...node, services: [SHELL] })),
    })),
  };
  return { change: () => serialiseTopology(topology) };
});
it.beforeAll(async ({ app }) => {
  const plan = new PlanPage(app);
  await plan.make();
  expect(await plan.apply()).toBe('done');
  await new MainPage(app).show('Services');
});

describe('another datacenter', () => {
  it('is shown through a local agent, with the route of the query', async ({ page, services }) => {
    await services.choose('Datacenter', 'east');
    // Without a selection, any server of dc1 may be queried.
    await services.choose('Agent queried', 'docker01');
    const path = page.locator('[data-testid="path"][data-forwarded="true"]').filter({ hasText: 'node1' });
    await path.waitFor({ timeout: 60_000 });
    expect((await path.textContent()) ?? '').toMatch(/node1 in dc1.*a server of east.*node3, leader of east/);
    const shell = await services.open('shell');
    await shell.getByText('shell.service.east.consul:22').waitFor();
    await shell.getByText('docker03', { exact: true }).first().waitFor();
    await services.choose('Agent queried', 'docker03');
    await page.locator('[data-testid="path"][data-forwarded="true"]').waitFor({ state: 'detached' });
    await services.choose('Datacenter', 'dc1');
  });
});

describe('a lookup', () => {
  it('lists the returned instances, and explains why one in maintenance is excluded', async ({
    page,
    services,
  }) => {
    const detail = await services.open('shell');
    await detail.getByText('docker01', { exact: true }).first().waitFor();
    await services.tab('Look up');
    await services.choose('Agent queried', 'docker01');
    await services.lookUp('http://shell.service.consul:22/');
    const answer = page.getByTestId('lookup-answer');
    await answer.getByText('shell.service.consul', { exact: true }).waitFor();
    const topology = await rangeDocument();
    const address = topology.hosts[0]?.advertise ?? '';
    await expect
      .poll(
        async () => {
          await services.lookUp();
          return await page.getByTestId('lookup-http').textContent();
        },
        { timeout: 60_000, interval: 1000 },
      )
      .toContain(`${address}:22`);
    expect(await page.getByTestId('lookup-dns').textContent()).toContain(address);

    await services.tab('Catalog');
    expect(await services.review('shell', 'deregister')).toContain('its agent would register it again');
    expect(await page.getByTestId('confirm-instances').isDisabled()).toBe(true);
    await page.keyboard.press('Escape');
    expect(await services.review('shell', 'start-maintenance')).toContain('This leaves shell without');
    await page.getByLabel('Reason').fill('disk change');
    await services.confirm();
    await page
      .getByTestId('service-shell')
      .getByText('Maintenance: disk change')
      .waitFor({ timeout: 30_000 });

    await services.tab('Look up');
    await services.lookUp('shell');
    await answer
      .getByText(/it is in maintenance: disk change/)
      .first()
      .waitFor({ timeout: 30_000 });
    expect(await page.getByTestId('lookup-http').textContent()).toContain('No instance is healthy.');

    await services.tab('Catalog');
    await services.review('shell', 'end-maintenance');
    await services.confirm();
    await page.getByTestId('service-shell').getByText('1 of 1').waitFor({ timeout: 30_000 });
  });

  it('shows which agent it is waiting for, and keeps the previous result when cancelled', async ({
    page,
    services,
  }) => {
    const topology = await rangeDocument();
    const onNode1 = (text: string): Promise<string> =>
      rootScript(topology, topology.hosts[0]?.name ?? '', text);
    await services.tab('Look up');
    await services.choose('Agent queried', 'docker01');
    await services.lookUp('shell');
    const answer = page.getByTestId('lookup-answer');
    await answer.waitFor();
    await page.getByTestId('lookup-cancel').waitFor({ state: 'detached' });
    await onNode1('docker pause consul01');
    try {
      await services.lookUp();
      await page.getByText('Querying the agent of docker01…').waitFor();
      await page.getByTestId('lookup-cancel').click();
      await page.getByTestId('lookup-cancel').waitFor({ state: 'detached', timeout: 5000 });
      await answer.waitFor();
    } finally {
      await onNode1('docker unpause consul01');
    }
    await services.lookUp();
    await page.getByTestId('lookup-cancel').waitFor({ state: 'detached', timeout: 30_000 });
    await answer.waitFor();
  });

  it('follows the path from a container, and marks the hop at which it breaks', async ({
    page,
    services,
  }) => {
    const topology = await rangeDocument();
    const host = topology.hosts[1]?.name ?? '';
    const redirect = 'OUTPUT -d 127.0.0.1 -p udp --dport 53 -j REDIRECT --to-ports 8600';
    // Only the host's own loopback leads to the agent.
    await rootScript(
      topology,
      host,
      `iptables -t nat -A ${redirect}
      for network in bridge host; do
        docker run -d --name "app-$network" --network $network --dns 127.0.0.1 --entrypoint sleep ${topology.image} 600
      done`,
    );
    const path = page.getByTestId('lookup-path');
    const statesFrom = async (container: string) => {
      await services.choose('From container', container);
      await services.lookUp('shell.service.consul');
      await path.getByText(`Path from ${host}/${container}`).waitFor({ timeout: 60_000 });
      const hops = await path.getByRole('listitem').all();
      return await Promise.all(
        hops.map(
          async (hop) => `${await hop.getAttribute('data-testid')} ${await hop.getAttribute('data-state')}`,
        ),
      );
    };
    try {
      await services.choose('From host', host);
      expect(await statesFrom('app-bridge')).toEqual([
        'hop-resolver ok',
        'hop-forwarder broken',
        'hop-catalog ok',
        'hop-instance ok',
      ]);
      expect(await path.locator('[data-cause]').textContent()).toContain(
        'the loopback of the container app-bridge',
      );
      // The agent has no recursors.
      expect(await statesFrom('app-host')).toEqual([
        'hop-resolver warning',
        'hop-forwarder ok',
        'hop-agent ok',
        'hop-catalog ok',
        'hop-instance ok',
      ]);
      expect(await path.textContent()).toContain('The path works.');
      expect(await page.getByTestId('lookup-dns').isVisible()).toBe(false);
    } finally {
      await rootScript(topology, host, `docker rm -f app-bridge app-host; iptables -t nat -D ${redirect}`);
    }
  });
});

describe('snapshots', () => {
  it('are saved on the Snapshots page, which shows their age', async ({ app, page, main }) => {
    const backups = new BackupsPage(app);
    await main.show('Snapshots');
    await page.getByTestId('snapshot-age').filter({ hasText: 'None yet' }).waitFor();
    await backups.backUp();
    await backups.rows.filter({ hasText: 'dc1' }).waitFor();
    await page.getByTestId('snapshot-age').filter({ hasText: 'Stored on this computer' }).waitFor();
  });

  it('are restored from the Snapshots page after the cluster name is typed', async ({ page }) => {
    await page.getByTestId('restore').first().click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('It replaces all keys').waitFor();
    const name = /“(.+)”/.exec((await dialog.getByText('to continue').textContent()) ?? '')?.[1] ?? '';
    await dialog.getByTestId('restore-name').fill(name.slice(1));
    await page.keyboard.press('Enter');
    await dialog.getByTestId('restore-name').fill(name);
    await page.keyboard.press('Enter');
    await dialog.getByTestId('restored').filter({ hasText: 'Keys in Consul' }).waitFor({ timeout: 90_000 });
    await page.keyboard.press('Enter');
    await expect.poll(() => page.getByTestId('snapshot').count()).toBe(2);
  });

  it('are verified on the Snapshots page, and deleted after a second click', async ({ page }) => {
    await page.getByTestId('snapshot-menu').first().click();
    await page.getByTestId('inspect-snapshot').click();
    await page.getByText('The checksums match').waitFor();
    await page.getByRole('button', { name: 'Delete…' }).click();
    await page.getByRole('button', { name: 'Delete permanently' }).click();
    await expect.poll(() => page.getByTestId('snapshot').count()).toBe(1);
  });
});

describe('autopilot', () => {
  it('shows Consul’s current settings, and is changed through a plan', async ({
    page,
    main,
    inspector,
    plan,
  }) => {
    await main.show('Topology');
    await inspector.open('autopilot');
    await page.getByText('Current value in dc1: 250. Current value in east: 250.').waitFor();
    await page.getByLabel('Maximum trailing log entries').fill('500');
    await plan.make();
    expect(await plan.counts.textContent()).toContain('1 change');
    expect(await plan.apply()).toBe('done');
    await main.show('Topology');
    await page.getByText('Current value in dc1: 500. Current value in east: 500.').waitFor();
  });
});

describe('the history', () => {
  it('lists the runs that changed the cluster, newest first', async ({ page, main }) => {
    await main.show('History');
    const runs = page.getByTestId('history').getByRole('listitem');
    expect(await runs.first().textContent()).toMatch(/Change the setting “Autopilot”.*done/);
    expect(await runs.last().textContent()).toContain('Deploy ');
  });
});
