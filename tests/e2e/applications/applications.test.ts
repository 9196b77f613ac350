/** From a secured document to an application with a token, and a container that registers itself. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { beforeEach, expect } from 'vitest';
import { FULLY_SECURED, removeHost, setField } from '../../../src/shared/topology/index.js';
import { CONSUL, rangeDocument, rootScript } from '../../integration/support/range.js';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { withSteadyLeader } from '../../support/shortcuts.js';
import { temporaryFolder } from '../../support/temporary.js';
import { findings } from '../axe.js';
import { notifications } from '../desktop.js';
import { appOnRange } from '../fixture.js';
import { DoctorDialog } from '../pages/doctor.js';

withSteadyLeader();

/** Returns the range's document with one secured server and a registrar. */
function change(text: string): string {
  const oneServer = removeHost(removeHost(text, 2), 1);
  return setField(
    setField(oneServer, ['secure'], { ...FULLY_SECURED }),
    ['registerContainers', 'variables'],
    false,
  );
}

let desktop: Awaited<ReturnType<typeof notifications>>;
const it = appOnRange(async () => {
  desktop = await notifications();
  return { change, env: desktop.env, args: ['--password-store=basic'], end: desktop.close };
});
beforeEach(afterEarlierTests);

const onHost = async (script: string): Promise<string> =>
  await rootScript(await rangeDocument(), 'docker01', script);
const RUN = 'docker run -d --stop-signal SIGKILL --entrypoint sleep';
/** Such a service listens nowhere, so it goes without the default check. */
const SERVE = `${RUN} -l SERVICE_CHECK_TCP=false`;
const ENV_FILE = `${(await rangeDocument()).workdir}/applications/shop.env`;
const tokenOnHost = (): Promise<string> => onHost(`sed -n 's/^CONSUL_HTTP_TOKEN=//p' ${ENV_FILE}`);
const consul = (token: string, command: string): Promise<string> =>
  onHost(`docker exec -e CONSUL_HTTP_TOKEN=${token} consul01 consul ${command} 2>&1 || true`);

it('plans an application, and asks before the registrar gets the socket', async ({ page, main, plan }) => {
  await main.show('Access');
  await page.getByTestId('connect-application').click();
  await page.getByTestId('application-name').fill('shop');
  await page.getByRole('checkbox', { name: 'docker01' }).check();
  await page.getByTestId('plan-application').click();
  await plan.applyButton.waitFor({ timeout: 60_000 });
  await page.getByTestId('permissions').getByText('registrar gets root access').waitFor();
  expect(await plan.applyButton.isDisabled()).toBe(true);
});

it('applies the plan', async ({ page, plan, questions }) => {
  await plan.confirmAll();
  await plan.applyButton.click();
  await questions.passphrase('a vault for the tests', { isNew: true });
  expect(await plan.ended(), (await page.getByTestId('cause').allTextContents()).join()).toBe('done');
});

it('verifies the application’s access from a container', async ({ page, main }) => {
  await main.show('Access');
  await page.getByTestId('check-access').click();
  await expect
    .poll(() => page.getByRole('region', { name: 'Grants' }).textContent(), { timeout: 60_000 })
    .toMatch(/Every check passed|Some checks failed/);
  const results = page.getByTestId('access-docker01');
  expect(await results.locator('[data-ok="false"]').allTextContents()).toEqual([]);
  expect(await results.locator('[data-kind="service"], [data-kind="write"]').count()).toBe(2);
});

it('shows the token only on request', async ({ page }) => {
  const token = await tokenOnHost();
  await page.getByTestId('show-env').click();
  await page.getByTestId('env').getByText('CONSUL_HTTP_TOKEN=•').waitFor();
  expect(await page.content()).not.toContain(token);
  await page.getByTestId('reveal-token').click();
  await page.getByTestId('env').getByText(`CONSUL_HTTP_TOKEN=${token}`).waitFor();
});

it('creates a management token after confirmation', async ({ app, page }) => {
  await page.getByTestId('management-token').click();
  await page.getByTestId('create-token').click();
  await page.getByTestId('copy-token').click();
  await page.getByText('Copied the token').waitFor();
  const token = await app.electron.evaluate(({ clipboard }) => clipboard.readText());
  expect(await page.content()).not.toContain(token);
  expect(await consul(token, 'acl token read -self')).toMatch(/Expiration Time[\s\S]*global-management/);
  await page.keyboard.press('Escape');
});

it('lists each container with its service, or the reason it has none', async ({
  page,
  main,
  overview,
  services,
}) => {
  await onHost(
    `${SERVE} --name web -p 8080:80 -l SERVICE_NAME=web ${CONSUL} 600
     ${RUN} --name bad -p 8081:80 -l SERVICE_NAME=bad -l SERVICE_CHECK_SCRIPT=true ${CONSUL} 600`,
  );
  await main.show('Topology');
  await page.getByTestId('node-rows-node1').getByTestId('row-web').waitFor();
  await (await overview.open('bad')).locator('[data-testid="container-bad"][data-refused="true"]').waitFor();
  await (await overview.open('web')).getByText('web.service.consul:8080').waitFor();
  await overview.panel.locator('[data-testid="resolves"][data-state="no"]').waitFor();
  await page.getByTestId('container-web').getByText('No check', { exact: true }).waitFor();
  await page.getByTestId('container-web').getByTestId('show-labels').click();
  expect(await page.getByTestId('labels-run').textContent()).toBe('-l SERVICE_CHECK_HTTP=/');
  await page.keyboard.press('Escape');
  await overview.cellIn('none', 'web').waitFor();
  await page.getByTestId('close-panel').click();
  await main.show('Services');
  await page.getByTestId('service-web').getByText('No check', { exact: true }).waitFor();
  expect(await services.review('web', 'deregister')).toContain('The registrar would register it again');
  await page.keyboard.press('Escape');
  await (await services.open('web')).getByText('web.service.consul:8080').waitFor();
  expect(await page.getByTestId('instance-node1-node1:web:80').textContent()).toMatch(
    /^web[\d.]+:8080 · docker01/,
  );
  await page.getByTestId('add-service').click();
  await page.getByRole('textbox', { name: 'Name', exact: true }).fill('pay');
  await page.getByTestId('labels-run').getByText('SERVICE_NAME=pay').waitFor();
  await page.getByTestId('without-labels').click();
  await page.locator('input[inputmode="numeric"]:focus').waitFor();
  await page.keyboard.press('Escape');
  await services.tab('Look up');
  await services.choose('From host', 'docker01');
  await expect.poll(() => page.getByRole('combobox', { name: 'From container' }).inputValue()).toBe('bad');
  expect(await page.getByTestId('place-agent').count()).toBe(0);
});

it('marks two versions in the table, which works by keyboard', async ({ page, main, overview }) => {
  const compose =
    '-l com.docker.compose.project=shop -l com.docker.compose.service=jobs -l com.docker.compose.oneoff=False';
  const replica = (tag: number): string =>
    `docker tag ${CONSUL} jobs:${tag}; ${RUN} --name jobs${tag} ${compose} jobs:${tag} 600`;
  await onHost(`${replica(1)}; ${replica(2)}; docker exec jobs2 sh -c 'echo second >/proc/1/fd/1'`);
  await main.show('Overview');
  await page.getByTestId('refresh-containers').click();
  await overview.row('shop-jobs').getByText('2 versions').waitFor();
  const table = page.getByTestId('service-table');
  expect(await table.getByRole('rowheader').locator('strong').allTextContents()).toEqual([
    'bad',
    'shop-jobs',
    'web',
  ]);
  expect(await table.locator('[tabindex="0"], button:not([tabindex="-1"])').count()).toBe(1);

  await table.getByRole('columnheader').first().focus();
  for (const key of ['ArrowDown', 'ArrowDown', 'End', 'Enter']) await page.keyboard.press(key);
  await overview.panel.locator('h2:focus').getByText('shop-jobs').waitFor();
  await overview.panel.getByRole('button', { name: /jobs2/ }).press('Enter');
  await overview.panel.getByText('jobs:2').waitFor();
  await page.getByTestId('log-tail').getByText('second').waitFor();
  expect(await findings(page)).toEqual([]);
  await page.keyboard.press('Escape');
  await overview.cell('shop-jobs').and(page.locator(':focus')).waitFor();
});

it('merges the logs of replicas, and saves them', async ({ app, page, main }) => {
  await onHost(`docker exec jobs1 sh -c 'echo first >/proc/1/fd/1'`);
  await (await main.search('logs shop-jobs')).getByText('Logs of shop-jobs').click();
  await page.getByTestId('log-lines').getByText('first').waitFor();
  await page.getByTestId('log-lines').getByText('second').waitFor();
  const file = join(temporaryFolder('raftyard-logs-'), 'jobs.log');
  await app.answerSaveDialog(file);
  await page.getByTestId('save-log').click();
  await expect
    .poll(() => readFile(file, 'utf8').catch(String))
    .toMatch(/^\S+Z docker01 jobs2 second\n\S+Z docker01 jobs1 first\n$/);
  await page.getByTestId('close-log').click();
});

it('restarts and stops a worker after a question, and records both', async ({ page, main, overview }) => {
  const startedAt = () => onHost(`docker inspect -f '{{.State.StartedAt}}' jobs1`);
  const before = await startedAt();
  await (await main.search('restart jobs1')).getByText('Restart the container jobs1').click();
  await startStep(page, 'asking').getByText('jobs1 will be down').waitFor();
  expect(await startedAt()).toBe(before);
  await page.getByTestId('start-anyway').click();
  await startStep(page, 'waiting').waitFor();
  expect(await startedAt()).not.toBe(before);
  await page.getByTestId('close-start').click();

  await overview.cell('shop-jobs').click();
  await overview.panel.getByTestId('service-restart').waitFor();
  await overview.panel.getByRole('button', { name: /docker01 jobs1/ }).click();
  await overview.panel.getByTestId('container-stop').click();
  await startStep(page, 'asking').getByText('jobs1 stays stopped').waitFor();
  await page.getByTestId('start-anyway').click();
  await startStep(page, 'stopped').waitFor();
  expect(await stateOf('jobs1')).toMatch(/^exited/);
  await page.getByTestId('close-start').click();
  await page.getByTestId('close-panel').click();

  await main.show('History');
  for (const change of ['Restart', 'Stop'])
    await page.getByText(`${change} the container jobs1 on docker01`).waitFor();
  await main.show('Overview');
});

it('shows a stop without a refresh, and starts the container after a question', async ({
  page,
  overview,
}) => {
  await onHost('docker rm -f jobs1; docker stop jobs2');
  await overview.cellIn('stopped', 'shop-jobs').click();
  await overview.panel.getByTestId('stopped-start').click();
  await page.getByTestId('start-anyway').click();
  await overview.cellIn('running', 'shop-jobs').waitFor();
  await page.getByTestId('close-start').click();
  await page.getByTestId('close-panel').click();
  await onHost('docker rm -f jobs2');
});

const kill = (name: string): Promise<string> =>
  onHost(`kill -KILL "$(docker inspect -f '{{.State.Pid}}' ${name})"`);
const stateOf = (name: string): Promise<string> => onHost(`docker inspect -f '{{.State.Status}}' ${name}`);

it('shows a crashed container with its exit code and its log', async ({ page, overview }) => {
  await overview.showProblems();
  await page
    .getByTestId('overview')
    .getByTestId('problem-container-unregistered')
    .getByText(/bad on docker01/)
    .waitFor();
  await onHost(`docker exec web sh -c 'echo last words >/proc/1/fd/1'`);
  await kill('web');
  const crash = page.getByTestId('overview').getByTestId('problem-name-down');
  await crash.getByText(/web on docker01 crashed with exit code 137.*Its log may show the cause/).waitFor();
  expect(await overview.health.textContent()).toMatch(/^1 service down/);
  await crash.getByRole('button', { name: 'Show containers' }).click();
  await page.getByTestId('service-table').locator(':focus').waitFor();
  await overview.cellIn('crashed', 'web').click();
  await page
    .getByTestId('container-web')
    .getByText(/exit code 137/)
    .waitFor();
  await crash.getByText('Service web is down').waitFor();
  await page.getByTestId('log-tail').getByText('last words').waitFor();
  expect(await page.getByTestId('container-web').textContent()).not.toContain('docker logs');
  await page.getByTestId('container-web').getByTestId('crash-logs').click();
  await page.getByTestId('log-lines').getByText('last words').waitFor();
  await page.getByTestId('container-log').getByTestId('log-start').waitFor();
  expect(await overview.health.isVisible()).toBe(true);
  await page.keyboard.press('Escape');
  await page.getByTestId('container-log').waitFor({ state: 'detached' });
});

it('finds a container by its image, and explains redeploy', async ({ page, main }) => {
  await onHost(`docker tag ${CONSUL} redis:7; ${RUN} --name sessions redis:7 600`);
  await main.show('Services');
  await (await main.search('redis')).getByText('sessions').click();
  await page.getByRole('region', { name: 'Log of sessions on docker01' }).waitFor();
  await onHost('docker rm -f sessions');
  await main.run('redeploy');
  expect(await page.getByTestId('redeploy-command').textContent()).toContain('/redeploy --start-first web');
  await page.keyboard.press('Escape');
});

const startStep = (page: Page, step: string): Locator =>
  page.locator(`[data-testid="start-container"][data-step="${step}"]`);

it('offers Start and Logs in the diagnosis', async ({ app, page, main }) => {
  const doctor = new DoctorDialog(app);
  await main.show('Overview');
  await doctor.open();
  await doctor.part('remedy-start-container').waitFor();
  expect(await doctor.part('fault-service-crashed').textContent()).not.toContain('docker start');
  await doctor.part('remedy-container-log').click();
  await page.getByTestId('log-lines').getByText('last words').waitFor();
});

it('starts it from its problem, and shows that its name answers', async ({ page, main }) => {
  await main.show('Overview');
  await page.getByTestId('overview').getByTestId('remedy-start-container').click();
  await startStep(page, 'answers')
    .getByText('web.service.consul leads to it again')
    .waitFor({ timeout: 60_000 });
  await page.getByTestId('close-start').click();
  await main.health.filter({ hasText: /^Consul is healthy/ }).waitFor();
});

it('lists the containers in the inspector, where Start asks about another instance', async ({
  page,
  main,
  canvas,
}) => {
  await main.show('Topology');
  await canvas.node('node1').getByText('docker01').click();
  const panel = page.getByTestId('inspector');
  await panel.getByTestId('container-web').getByText('web.service.consul:8080').waitFor();
  expect(await panel.getByTestId('stop-node1').isVisible()).toBe(false);
  await onHost(`${SERVE} --name successor -p 8082:80 -l SERVICE_NAME=web ${CONSUL} 600`);
  await kill('web');
  await panel.getByTestId('crash-start').click();
  await startStep(page, 'asking').getByText('The container successor runs on docker01.').waitFor();
  expect(await stateOf('web')).toMatch(/^exited/);
  await page.getByTestId('start-anyway').click();
  await startStep(page, 'waiting').waitFor();
  expect(await stateOf('web')).toMatch(/^running/);
  await page.getByTestId('close-start').click();
  await onHost('docker rm -f successor');
});

it('reports another crash, and refuses a container that was replaced', async ({ page }) => {
  const run = `docker run -d --name job -p 8083:80 -l SERVICE_NAME=job --entrypoint sh ${CONSUL} -c 'sleep 2; exit 3'`;
  const start = page.getByTestId('inspector').getByTestId('container-job').getByTestId('crash-start');
  await onHost(run);
  await start.click();
  await startStep(page, 'ended')
    .getByText(/failed again.*exit code 3/)
    .waitFor();
  await page.getByTestId('close-start').click();
  await onHost(`${SERVE} --name other -p 8084:80 -l SERVICE_NAME=job ${CONSUL} 600`);
  await start.click();
  await startStep(page, 'asking').waitFor();
  await onHost(`docker rm job; ${run.replace('run -d', 'create')}`);
  await page.getByTestId('start-anyway').click();
  await startStep(page, 'failed').getByText('another container has replaced job').waitFor();
  expect(await stateOf('job')).toMatch(/^created/);
  await page.getByTestId('close-start').click();
  await onHost('docker rm -f job other');
});

it('counts a crashed worker in the top bar, and asks before it starts it', async ({ page, main, canvas }) => {
  await main.show('Access');
  await onHost(`${RUN} --name worker ${CONSUL} 600`);
  await kill('worker');
  await main.health.filter({ hasText: '1 container failed' }).waitFor();
  await main.show('Topology');
  await canvas.row('node1', 'worker').getByTestId('crash-start').click();
  await startStep(page, 'asking').getByText('such as a migration').waitFor();
  expect(await stateOf('worker')).toMatch(/^exited/);
  await page.getByTestId('start-anyway').click();
  await startStep(page, 'answers').getByText('worker is running').waitFor();
  await page.getByTestId('close-start').click();
  await canvas.row('node1', 'worker').getByText('Restarted', { exact: true }).waitFor();
  await main.health.filter({ hasText: /^Consul is healthy/ }).waitFor();
  await onHost('docker rm -f worker');
});

it('marks the card of a failed registrar within 15 seconds, and lists the events', async ({
  page,
  main,
  canvas,
}) => {
  const registrar = '$(docker ps -aqf label=raftyard.registrar)';
  await main.show('Topology');
  await page.getByRole('tab', { name: 'Events' }).click();
  await onHost(`docker stop ${registrar}`);
  await canvas.status('node1').getByText('Registrar failed').waitFor({ timeout: 15_000 });
  await onHost(`docker start ${registrar}`);
  await expect
    .poll(() => page.getByTestId('events').textContent(), { timeout: 30_000 })
    .toMatch(
      /registrar of docker01 is working.*registrar of docker01 stopped working.*web crashed on docker01/,
    );
  await page.getByRole('tab', { name: 'Problems' }).click();
  await main.show('Overview');
});

it('notifies of a worker that crashes during the watch, and records the event', async ({
  page,
  main,
  file,
}) => {
  const watch = (on: boolean) =>
    page.evaluate(`raftyard.invoke('cluster-list:watch', ${JSON.stringify({ path: file.path, on })})`);
  const listed = () => page.evaluate("raftyard.invoke('cluster-list:list').then(JSON.stringify)");
  await onHost(`${RUN} --name mailer ${CONSUL} 600`);
  await watch(true);
  await expect.poll(listed, { timeout: 60_000 }).toContain('"isPartlyUnread":false');
  await kill('mailer');
  // Without Docker's event, the watch would read the host again only after a minute.
  await expect
    .poll(() => desktop.read(), { timeout: 40_000, interval: 250 })
    .toContainEqual(expect.stringContaining('container mailer on docker01 crashed with exit code 137'));
  await main.show('Topology');
  await page.getByRole('tab', { name: 'Events' }).click();
  await page.getByTestId('events').getByText('mailer failed on docker01').waitFor({ timeout: 60_000 });
  expect((await desktop.read('summary')).join()).toContain(': 1 container failed · Consul is healthy');
  await watch(false);
  await onHost('docker rm -f mailer');
  await page
    .getByTestId('events')
    .getByText('mailer on docker01 no longer fails')
    .waitFor({ timeout: 60_000 });
  await page.getByRole('tab', { name: 'Problems' }).click();
  await main.show('Overview');
});

it('reports a stopped registrar, and removes the instance that it left', async ({
  page,
  main,
  services,
  plan,
}) => {
  await onHost('docker stop $(docker ps -qf label=raftyard.registrar); docker rm -f web');
  await page.getByTestId('refresh-containers').click();
  await page.getByRole('columnheader', { name: 'Registrar stopped' }).click();
  await page.getByTestId('stale-web').getByRole('button').click();
  await page.getByTestId('remove-instance').click();
  await page.getByTestId('stale-web').waitFor({ state: 'detached' });
  await main.show('Services');
  await services.tab('Catalog');
  await page.getByTestId('service-web').waitFor({ state: 'detached' });
  await main.show('Topology');
  await page.getByTestId('problem-registrar-down').getByTestId('hint-apply').click({ timeout: 90_000 });
  await page.getByTestId('looking').waitFor({ state: 'detached', timeout: 60_000 });
  expect(await plan.apply()).toBe('done');
});

it('keeps the old token until the overlap is ended', async ({ page, main, plan }) => {
  const old = await tokenOnHost();
  const step = async (button: string): Promise<void> => {
    await main.show('Access');
    await page.getByTestId(button).click();
    await page.getByTestId('looking').waitFor({ state: 'detached', timeout: 60_000 });
    expect(await plan.apply()).toBe('done');
  };
  await step('rotate-token');
  expect(await tokenOnHost()).not.toBe(old);
  expect(await consul(old, 'kv put shop/a 1')).toContain('Success');
  await step('end-overlap');
  expect(await consul(old, 'kv put shop/a 2')).toContain('403');
  expect(await consul(await tokenOnHost(), 'kv put shop/a 3')).toContain('Success');
});

it('records one event for a redeploy, with both images', async ({ page, main, overview }) => {
  const api = (tag: string): string =>
    `docker tag ${CONSUL} api:${tag}; ${SERVE} --name api -p 8090:80 -l SERVICE_NAME=api api:${tag} 600`;
  await onHost(api('1.4.0'));
  await main.show('Overview');
  await overview.cellIn('none', 'api').waitFor({ timeout: 60_000 });
  await main.show('Topology');
  await page.getByRole('tab', { name: 'Events' }).click();
  const { workdir } = await rangeDocument();
  await onHost(
    `${workdir}/redeploy --last --wait 3 api sh -c 'sleep 5; docker rm -f api; sleep 2; ${api('1.5.0')}'`,
  );
  const events = page.getByTestId('events');
  await expect.poll(() => events.innerText(), { timeout: 30_000 }).toContain('api 1.4.0 → 1.5.0 on docker01');
  expect((await events.innerText()).match(/\bapi\b/g)).toEqual(['api']);
});
