/** DNS for containers, switched on in the inspector: the plan says what is written and what is restarted. */
import { beforeEach, describe, expect } from 'vitest';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { appOnRange } from '../fixture.js';

const it = appOnRange(() => ({ servers: 1 }));
beforeEach(afterEarlierTests);

describe('DNS for containers', () => {
  it('is enabled in the inspector, which explains the impact', async ({ app, file, page, inspector }) => {
    await inspector.open('dns');
    const containers = page.getByRole('switch', { name: 'DNS for containers' });
    await page
      .getByText('Containers use the host’s DNS servers, which cannot resolve .consul names.')
      .waitFor();
    await containers.click({ force: true });
    await page.getByText(/This needs one restart of Docker Engine/).waitFor();
    expect(await page.getByRole('switch', { name: 'Restart Docker on busy hosts' }).isChecked()).toBe(false);
    expect(await page.getByLabel('Search domains').inputValue()).toBe('service.consul');
    await page.getByLabel('DNS servers for other names').fill('192.0.2.53');
    expect(await app.saved(file.path)).toMatch(
      /\ndns:\n {2}containers: true\n {2}upstream:\n {4}- 192\.0\.2\.53/,
    );
  });

  it('blocks the plan until the document states the search domain', async ({ app, file, page, plan }) => {
    await plan.make();
    await page.getByText(/dns\.search is on only because the document leaves it out/).waitFor();
    await page.getByRole('button', { name: 'Turn off dns.search' }).waitFor();
    await page.getByRole('button', { name: 'Keep dns.search on' }).click();
    expect(await app.saved(file.path)).toMatch(/search:\s+(- |\[ ?)service\.consul/);
  });

  it('is planned with the changed file and a restart that needs confirmation', async ({ page, plan }) => {
    await plan.make();
    await plan.unfold();
    await page
      .getByText(/Docker Engine is restarted/)
      .first()
      .waitFor();
    expect(await plan.applyButton.isDisabled()).toBe(true);
    const step = page
      .getByText(/Set Consul as the DNS server for containers on .*, and restart Docker/)
      .first();
    await step.click();
    await page.getByText('/etc/docker/daemon.json').first().waitFor();
    await plan.confirmAll();
    expect(await plan.applyButton.isEnabled()).toBe(true);
  });
});
