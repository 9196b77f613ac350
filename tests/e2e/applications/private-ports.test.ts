/** The window offers a private network, and keeps a service private. */
import { beforeAll, expect, onTestFinished } from 'vitest';
import { HOSTS, onRented, privateAddress, publicAddress, rentServers } from '../../integration/rented.js';
import { more } from '../../integration/steps.js';
import { CONSUL, range } from '../../integration/support.js';
import { RunningApp } from '../app.js';
import { appOnRange } from '../fixture.js';
import { QuestionDialogs } from '../pages/questions.js';

const it = appOnRange(() => ({ servers: 1, change: (text) => `${text}registerContainers: true\n` }), 'test');

more.describe('on rented servers', () => {
  beforeAll(rentServers);

  more.it('a new cluster is offered their private network', async () => {
    const app = await RunningApp.launch();
    onTestFinished(() => app.close());
    const { page } = app;
    const blocks = HOSTS.map(
      (host) => `Host ${host}\n  HostName ${publicAddress(host)}\n  IdentityFile ${range.identity}`,
    );
    await page.getByTestId('welcome-new').click();
    await page.getByTestId('paste-hosts').fill(blocks.join('\n'));
    await page.getByTestId('test-hosts').click();
    await new QuestionDialogs(app).hostKeys(3, 'trust');
    await page
      .getByText(`also reach each other at ${privateAddress('docker01')}`)
      .waitFor({ timeout: 60_000 });
    await page.getByTestId('create').click();
    await page.getByText(privateAddress('docker03')).first().waitFor();
  });

  it('an open service is noted, and made private', { timeout: 600_000 }, async ({
    page,
    main,
    plan,
    services,
  }) => {
    // An address for documentation counts as public. Nothing is sent to it.
    await onRented('docker01', 'ip addr add 203.0.113.5/32 dev private0');
    await plan.make();
    expect(await plan.apply()).toBe('done');
    await onRented(
      'docker01',
      `docker run -d --init -p 6379:80 -l SERVICE_NAME=cache --name cache --entrypoint httpd ${CONSUL} -f -p 80`,
    );
    await main.healthy();
    await main.show('Services');
    await services.tab('Containers');
    const reach = page.getByTestId('reach-cache');
    await reach.getByText('open to the internet').waitFor({ timeout: 60_000 });
    await main.show('Overview');
    await page
      .getByText('cache is open on a public address of docker01')
      .first()
      .waitFor({ timeout: 120_000 });
    await main.show('Services');
    await services.tab('Containers');
    await reach.getByTestId('keep-private').click();
    await plan.issue('private-ports').waitFor({ timeout: 120_000 });
    expect(await plan.apply()).toBe('done');
    await main.show('Services');
    await services.tab('Containers');
    await reach.getByText('private', { exact: true }).waitFor({ timeout: 60_000 });
    expect(await reach.getByTestId('keep-private').count()).toBe(0);
  });
});
