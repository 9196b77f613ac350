/** Two of three servers are permanently lost: the window lists them, asks to confirm each, and recovers with the third. */
import { expect, vi } from 'vitest';
import { outer, range, rangeDocument, rootScript, until } from '../../integration/support/range.js';
import { appOnRange } from '../fixture.js';

// Two applies, a recovery and hosts that boot.
vi.setConfig({ testTimeout: 400_000 });
const it = appOnRange();
const machines = () => range.hosts.slice(1).map((host) => outer.getContainer(host.container));

it('a lost quorum is recovered from the problems panel', async ({ page, main, plan }) => {
  const topology = await rangeDocument();
  await plan.make();
  expect(await plan.apply()).toBe('done');
  await main.show('Topology');
  await main.healthy();
  await rootScript(topology, 'docker01', 'docker exec consul01 consul kv put kept yes');
  await Promise.all(machines().map((machine) => machine.kill()));
  try {
    const problem = page.getByTestId('problem-quorum-lost');
    await page.getByTestId('tab-problems').click();
    await problem.getByText('docker02 and docker03 are unreachable').waitFor({ timeout: 90_000 });
    await problem.getByTestId('hint-recover').click();
    for (const [node, host] of Object.entries({ node2: 'docker02', node3: 'docker03' })) {
      const gone = page.getByTestId(`gone-${node}`);
      await gone.waitFor({ timeout: 60_000 });
      expect(await gone.isDisabled()).toBe(true);
      await page.getByLabel(`Type “${host}”`).fill(host);
      await gone.click();
      await gone.waitFor({ state: 'detached', timeout: 60_000 });
    }
    await plan.applyButton.waitFor({ timeout: 60_000 });
    expect(await plan.apply()).toBe('done');
    expect(await rootScript(topology, 'docker01', 'docker exec consul01 consul kv get kept')).toBe('yes');
  } finally {
    await Promise.all(machines().map((machine) => machine.start()));
  }
  // They return with their old data, which blocks the next plan until it is deleted.
  await until('the lost hosts answer', 60_000, async () => {
    await Promise.all(
      ['docker02', 'docker03'].map((host) => rootScript(topology, host, 'docker ps -q | grep .')),
    );
    return true;
  });
  await plan.make();
  await page.getByTestId('hint-wipe-returned').first().click();
  await plan.applyButton.waitFor({ timeout: 60_000 });
  expect(await plan.apply()).toBe('done');
  await plan.make();
  expect(await plan.apply()).toBe('done');
  await main.show('Topology');
  await main.healthy();
});
