/** A new cluster that is deployed from the steps of the Export page, and then taken over. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { revisionPath } from '../../../src/shared/plan/lineage/paths.js';
import { range, rangeDocument, rootScript } from '../../integration/support/range.js';
import { temporaryFolder } from '../../support/temporary.js';
import { RunningApp } from '../app.js';
import { findings } from '../axe.js';
import { wipe } from '../fixture.js';
import { ExportPage } from '../pages/export.js';
import { MainPage } from '../pages/main.js';
import { PlanPage } from '../pages/plan.js';
import { QuestionDialogs } from '../pages/questions.js';

const COPIES = '/root/exported /root/host-secrets /root/cluster-secrets';
const onHost = async (script: string) => rootScript(await rangeDocument(), 'docker01', script);

/** Copies a directory of the only export in a folder to the host. */
async function copy(folder: string, directory: string, target: string): Promise<void> {
  const archive = execFileSync('tar', ['-czC', join(folder, ...readdirSync(folder), directory), '.']);
  await onHost(
    `mkdir ${target} && base64 -d <<'END' | tar -xzC ${target}\n${archive.toString('base64')}\nEND`,
  );
}

let app: RunningApp;
beforeAll(async () => {
  await wipe();
  app = await RunningApp.launch({ stranger: true });
});
afterAll(async () => {
  await app.close();
  await onHost(`rm -rf ${COPIES}`);
});

it('saves the document before the secrets, and later stores it on the running server', async () => {
  const { page } = app;
  const [plan, questions] = [new PlanPage(app), new QuestionDialogs(app)];
  await page.getByTestId('welcome-new').click();
  await page.getByTestId('paste-hosts').fill(`root@${range.hosts[0]?.address}:22`);
  await page.getByLabel('Private key').fill(range.identity);
  await page.getByTestId('new-version').fill(range.images[0] ?? '');
  await page.getByTestId('template-discovery').press('Space');
  await page.getByTestId('create').click();
  await new MainPage(app).show('Export');
  await page.getByTestId('export-steps').waitFor();
  expect(await findings(page)).toEqual([]);

  const [secrets, scripts] = [temporaryFolder('raftyard-secrets-'), temporaryFolder('raftyard-scripts-')];
  const file = join(app.home, 'exported.raftyard');
  await app.answerSaveDialog(file);
  await app.answerOpenDialog(secrets);
  await page.getByTestId('save-secrets').click();
  await page.getByTestId('passphrase-input').waitFor();
  const [, id = 'none'] = /^id: (\S+)/m.exec(readFileSync(file, 'utf8')) ?? [];
  await questions.passphrase('a vault for the tests', { isNew: true });
  await page.getByText('Delete the directory once').waitFor();
  await app.answerOpenDialog(scripts);
  await new ExportPage(app).saveFolder();

  await copy(scripts, 'docker01', '/root/exported');
  await copy(secrets, 'docker01', '/root/host-secrets');
  await copy(secrets, '_cluster', '/root/cluster-secrets');
  const commands = await page.getByTestId('export-command').allTextContents();
  expect(commands).toHaveLength(4);
  for (const command of commands) await onHost(`cd /root/exported && ${command}`);

  const started = `docker inspect -f '{{.State.StartedAt}}' $(docker ps -q)`;
  const before = await onHost(started);
  await page.getByTestId('take-over').click();
  await questions.hostKeys(1, 'trust');
  await plan.applyButton.getByText('Take over my cluster').waitFor({ timeout: 60_000 });
  expect(await plan.apply()).toBe('done');
  await page.getByTestId('summary').getByText('Raftyard now manages my cluster').waitFor();
  expect(await onHost(`cat ${revisionPath('/opt/consul')}`)).toContain(id);
  expect(await onHost(started)).toBe(before);
  await plan.make();
  await page.getByText('The hosts match the document.', { exact: true }).waitFor();
  await new MainPage(app).show('Export');
  await page.getByTestId('export-steps').waitFor();
  await page.getByTestId('take-over').waitFor({ state: 'detached' });
});
