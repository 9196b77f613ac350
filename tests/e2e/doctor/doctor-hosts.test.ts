/** Diagnoses and repairs a cluster over SSH: with its document, and from the form that imports. */
import { beforeEach, expect, vi } from 'vitest';
import { outer, range, rangeDocument, rootScript } from '../../integration/support/range.js';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { findings } from '../axe.js';
import { appOnRange } from '../fixture.js';
import { DoctorDialog } from '../pages/doctor.js';

vi.setConfig({ testTimeout: 400_000 });
const it = appOnRange();
beforeEach(afterEarlierTests);
const onHost = async (host: string, script: string) => rootScript(await rangeDocument(), host, script);

it('starts a stopped agent, and drops a mark when its fault ends', async ({ app, page, main, plan }) => {
  const doctor = new DoctorDialog(app);
  await plan.make();
  expect(await plan.apply()).toBe('done');
  await main.healthy();
  await main.run('Diagnose');
  expect(await doctor.verdict.textContent({ timeout: 60_000 })).toContain('No fault found');

  await onHost('docker03', 'docker stop consul03');
  const stopped = await doctor.cause('agent-stopped');
  const episode = doctor.part('episode-restart').first();
  // Any of the three servers may have won the first election.
  expect(await episode.textContent()).toMatch(/The (agent on|leader) docker03 was stopped/);
  expect(await doctor.part('doctor-operation').count()).toBe(0);
  expect(await doctor.part('doctor-reach').textContent()).toMatch(/docker01.*docker02.*docker03/);
  expect(await episode.textContent()).not.toContain('· 1×');
  expect(await findings(page)).toEqual([]);
  await stopped.getByTestId('doctor-repair').click();
  await doctor.part('repair-run').click();
  expect(await doctor.outcome()).toBe('repaired');

  await onHost('docker03', 'docker stop consul03');
  await (await doctor.cause('agent-stopped')).getByTestId('doctor-show').click();
  await page.getByTestId('cause-node3').waitFor();
  await onHost('docker03', 'docker start consul03');
  await page.getByTestId('cause-node3').waitFor({ state: 'detached', timeout: 20_000 });
  await main.healthy();
});

it('runs a plan from the Plan page, and checks the finding again', async ({ app, main, plan }) => {
  const doctor = new DoctorDialog(app);
  await onHost('docker03', 'docker rm -f consul03');
  await main.run('Diagnose');
  await doctor.part('doctor-repair').first().click({ timeout: 60_000 });
  await plan.applyButton.waitFor({ timeout: 60_000 });
  expect(await plan.apply()).toBe('done');
  expect(await doctor.outcome()).toBe('repaired');
  await doctor.close();
  await main.healthy();
});

it('names the host that it waits for, and can be canceled', async ({ app, main }) => {
  const doctor = new DoctorDialog(app);
  const machine = outer.getContainer(range.hosts[2]?.container ?? '');
  await machine.pause();
  try {
    await main.run('Diagnose');
    await doctor.part('doctor-progress').getByText('Waiting for docker03…').waitFor();
    await doctor.part('doctor-cancel').click();
    await doctor.part('doctor-progress').waitFor({ state: 'detached' });
  } finally {
    await machine.unpause();
  }
  await main.healthy();
});

it('marks a blocked link, and forgets it with the document', async ({ app, page, main, file }) => {
  const doctor = new DoctorDialog(app);
  const rule = `INPUT -p tcp -s ${range.hosts[0]?.address} --dport 8300 -j REJECT`;
  await onHost('docker03', `iptables -I ${rule}`);
  try {
    await main.run('Diagnose');
    await (await doctor.cause('rpc-blocked')).getByTestId('doctor-show').click();
    const mark = page.getByTestId('blocked-link');
    expect(await mark.getAttribute('aria-label')).toBe('Blocked from node1 to node3');
    expect(await findings(page)).toEqual([]);
    await app.menu('close-document');
    await app.answerOpenDialog(file.path);
    await page.getByTestId('welcome-open').click();
    await main.show('Topology');
    await page.getByTestId('node-card-node3').waitFor();
    expect(await mark.count()).toBe(0);
  } finally {
    await onHost('docker03', `iptables -D ${rule}`);
  }
});

it('shows the commands for hosts that cannot be imported', async ({ app, page }) => {
  const doctor = new DoctorDialog(app);
  await onHost('docker03', 'docker stop consul03');
  await app.menu('close-document');
  await page.getByTestId('welcome-import').click();
  const lines = range.hosts.map(
    ({ sshPort }, at) => `docker0${at + 1},127.0.0.1,${sshPort},root,${range.identity}`,
  );
  await page.getByTestId('paste-hosts').fill(['name,address,port,user,identity', ...lines].join('\n'));
  await page.getByTestId('import-go').click();
  await page.getByRole('alert').getByText('no Consul agent is running').waitFor({ timeout: 60_000 });
  await doctor.open();
  await (await doctor.cause('agent-stopped')).getByTestId('doctor-repair').click();
  await page.getByRole('button', { name: 'Copy docker03' }).click();
  await page.getByText('Copied docker03').waitFor();
  expect(await findings(page)).toEqual([]);
  await onHost('docker03', await app.electron.evaluate(({ clipboard }) => clipboard.readText()));
  await doctor.part('repair-verify').click();
  expect(await doctor.outcome()).toBe('repaired');
  await doctor.close();
  await page.getByTestId('import-go').click();
  await page.getByTestId('import-open').waitFor({ timeout: 60_000 });
});
