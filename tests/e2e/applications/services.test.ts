/** A service is added in the inspector, applied to real hosts, and verified in Consul. */
import type { Locator, Page } from 'playwright';
import { beforeEach, describe, expect } from 'vitest';
import { rangeDocument, rootScript } from '../../integration/support/range.js';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { appOnRange } from '../fixture.js';

const it = appOnRange(() => ({ servers: 1 }));
beforeEach(afterEarlierTests);

const sectionOf = (page: Page): Locator => page.getByTestId('services-section');

describe('a service', () => {
  it('is added in the inspector with a check, then undone and redone', async ({
    app,
    file,
    page,
    canvas,
  }) => {
    const section = sectionOf(page);
    await canvas.node('node1').click();
    await section.getByRole('button', { name: 'Add a service' }).click();
    await page.getByTestId('node-rows-node1').waitFor();
    await section.getByLabel('Name', { exact: true }).fill('shell');
    const mark = canvas.row('node1', 'shell');
    await mark.waitFor();
    await section.getByLabel('Port', { exact: true }).fill('22');
    await section.getByRole('button', { name: 'Add a check' }).click();
    await section.getByRole('combobox', { name: 'Kind' }).click();
    await page.getByRole('option', { name: 'TCP connection' }).click();
    await section.getByLabel('Interval', { exact: true }).fill('1s');
    expect(await app.saved(file.path)).toMatch(/name: shell[\s\S]*port: 22[\s\S]*tcp: "?127\.0\.0\.1:22/);
    await section.getByRole('button', { name: 'Remove the service shell' }).click();
    await mark.waitFor({ state: 'detached' });
    await page.keyboard.press('Control+z');
    await mark.waitFor();
  });

  it('shows errors at their fields, and asks for consent before running commands', async ({ page }) => {
    const section = sectionOf(page);
    const every = section.getByLabel('Interval', { exact: true });
    await every.fill('soon');
    await section.getByText('"soon" is not a duration such as 10s, 1m30s or 500ms').waitFor();
    await every.fill('1s');
    await section.getByRole('combobox', { name: 'Kind' }).click();
    await page.getByRole('option', { name: 'Command in a container' }).click();
    await section
      .getByText(/docker checks need the Docker socket/)
      .first()
      .waitFor();
    await section.getByRole('switch', { name: 'Allow checks that run commands' }).click();
    await section.getByText(/docker checks need the Docker socket/).waitFor({ state: 'detached' });
    for (const _ of ['the switch', 'the kind']) await page.keyboard.press('Control+z');
    await section.getByLabel('Address and port').waitFor();
  });

  it('is registered by an apply, and appears on the card and in the service list with its changes', async ({
    main,
    canvas,
    plan,
    services,
  }) => {
    await plan.make();
    expect(await plan.apply()).toBe('done');
    await main.show('Topology');
    await canvas
      .row('node1', 'shell')
      .getByText('shell.service.consul:22, Passing')
      .waitFor({ timeout: 60_000 });
    await main.show('Services');
    const detail = await services.open('shell');
    await detail.getByText('TCP 127.0.0.1:22').waitFor();
    // sshd cannot be stopped, because the test connects through it; the agent's access to it is blocked instead.
    const topology = await rangeDocument();
    await rootScript(topology, 'docker01', 'iptables -I OUTPUT -o lo -p tcp --dport 22 -j REJECT');
    try {
      await detail.getByText('critical').first().waitFor({ timeout: 30_000 });
    } finally {
      await rootScript(topology, 'docker01', 'iptables -D OUTPUT -o lo -p tcp --dport 22 -j REJECT');
    }
    await detail.getByText(/changed (once|\d times) in the last hour/).waitFor({ timeout: 30_000 });
    await detail.getByText(/changed (once|\d times) in the last hour/).click();
    await detail.getByText(/passing → critical/).waitFor();
  });

  it('is restored if an edit breaks its check, until the user continues past that', async ({
    page,
    main,
    canvas,
    plan,
    inspector,
  }) => {
    await main.show('Topology');
    await canvas.row('node1', 'shell').getByText('Passing').waitFor();
    await canvas.node('node1').click();
    await inspector.open('services');
    await sectionOf(page).getByLabel('Address and port').fill('127.0.0.1:9');
    await plan.make();
    expect(await plan.apply()).toBe('partial');
    expect(await page.getByTestId('cause').textContent()).toMatch(
      /service:shell is critical: .*refused.*was rolled back/,
    );
    await page.getByRole('button', { name: 'Continue past service:shell' }).click();
    await page.getByText(/^Accepted on docker01: the check service:shell/).waitFor({ timeout: 60_000 });
    expect(await plan.ended()).toBe('done');
    expect(await page.getByTestId('verified').textContent()).toMatch(
      /^Verified on 1 agent: 0 service instances/,
    );
  });
});
