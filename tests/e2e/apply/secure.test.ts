/** A cluster fully secured by one switch: deployed, watched, and with Consul's UI read-only and unable to access the token. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect } from 'vitest';
import { makeCa } from '../../../src/main/engine/secrets/ca.js';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import { allNodes } from '../../../src/shared/topology/index.js';
import { rangeDocument, rootScript } from '../../integration/support/range.js';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { temporaryFolder } from '../../support/temporary.js';
import { appOnRange } from '../fixture.js';

const PASSPHRASE = 'a vault for the tests';

const home = temporaryFolder('raftyard-e2e-secure-');
const it = appOnRange(() => ({ home }));
beforeEach(afterEarlierTests);

let own: { readonly certificate: string; readonly key: string };

/** What the vault has under a name. */
async function kept(name: string): Promise<string | undefined> {
  const all = Object.entries(await (await Vault.open(join(home, 'vault.json'), PASSPHRASE)).read(''));
  return all.find(([path]) => path.endsWith(`/${name}`))?.[1];
}

/** None of the vault's secrets is in any file that the app wrote, but the vault itself. */
async function nothingWritten(): Promise<void> {
  const all = Object.values(await (await Vault.open(join(home, 'vault.json'), PASSPHRASE)).read(''));
  const secrets = all.map((value) => (value.includes('PRIVATE KEY') ? (value.split('\n')[1] ?? '') : value));
  const text = readdirSync(home, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name !== 'vault.json')
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
    .join('\n');
  expect(text.length).toBeGreaterThan(1000);
  for (const secret of secrets.filter((value) => !value.includes('BEGIN CERTIFICATE')))
    expect(text).not.toContain(secret);
}

/** Returns the requests that the servers have logged as denied, or as sent with an unknown token. */
async function deniedRequests(): Promise<string[]> {
  const topology = await rangeDocument();
  const logs = await Promise.all(
    allNodes(topology).map(({ host, node }) =>
      rootScript(topology, host.name, `docker logs ${node.container} 2>&1`),
    ),
  );
  return logs.join('\n').match(/\[ERROR\] +agent\.http.*(ACL|Permission denied)/g) ?? [];
}

/** Each test continues from the state of the previous one. */
describe('a cluster that is secured by one switch', () => {
  it('accepts a user-supplied CA, and explains why an invalid one is rejected', async ({
    app,
    file,
    page,
    questions,
    inspector,
  }) => {
    own = await makeCa('the company');
    const [certificate, key] = [join(file.folder, 'ca.pem'), join(file.folder, 'ca-key.pem')];
    writeFileSync(certificate, own.certificate);
    writeFileSync(key, own.key, { mode: 0o600 });
    await inspector.open('security');
    await page.getByTestId('secure-parts').click();
    await page.getByRole('switch', { name: 'TLS between agents' }).check();
    await app.answerOpenDialog(certificate);
    await page.getByTestId('own-ca').click();
    await page.getByText('none of these files contains a private key').waitFor();
    await app.answerOpenDialog(key, certificate);
    await page.getByTestId('own-ca').click();
    await questions.passphrase(PASSPHRASE, { isNew: true });
    await page.getByText(/The cluster uses this CA, which is valid until/).waitFor();
    expect(await kept('tls-ca')).toBe(own.certificate);
  }, 120_000);

  it('is deployed and reported healthy', async ({ page, main, canvas, plan }) => {
    await page.getByRole('switch', { name: 'Secure' }).check();
    await plan.make();
    expect(await plan.apply()).toBe('done');
    expect(await kept('tls-ca')).toBe(own.certificate);
    await main.show('Topology');
    await main.healthy();
    await canvas.node('node1').click();
    await expect
      .poll(() => page.getByTestId('live-facts').textContent(), { timeout: 30_000 })
      .toMatch(/gossip and RPC encrypted[\s\S]*Certificate expires/);
    // Before any token exists, the apply itself polls for the quorum and the ACL system, and asks each agent about its gossip.
    // It also repeats setting a follower's token until that server has received the management token.
    const polls = /url=\/v1\/(agent\/members|agent\/token\/|operator\/raft\/configuration|acl\/bootstrap)/;
    const denied = (await deniedRequests()).filter((line) => !polls.test(line));
    expect(denied.length, denied.join('\n')).toBeLessThan(7);
  }, 240_000);

  it('shows the Consul UI read-only, without exposing the token to it', async ({ main, consulUi }) => {
    await main.show('Consul UI');
    const view = await consulUi.view();
    await expect.poll(() => view.url(), { timeout: 30_000 }).toContain('/ui/');
    await expect
      .poll(() => consulUi.ask('GET', '/v1/internal/ui/nodes').then(({ text }) => text), { timeout: 30_000 })
      .toContain('node3');
    expect((await consulUi.ask('PUT', '/v1/kv/from-the-page')).status).toBe(403);
    const kept = Object.entries(await (await Vault.open(join(home, 'vault.json'), PASSPHRASE)).read(''));
    const tokens = kept.filter(([name]) => name.includes('/acl-')).map(([, value]) => value);
    expect(tokens.length).toBeGreaterThan(4);
    const seen = await view.evaluate(() =>
      [
        document.documentElement.outerHTML,
        document.cookie,
        JSON.stringify({ ...localStorage }),
        JSON.stringify({ ...sessionStorage }),
      ].join('\n'),
    );
    const own = await consulUi.ask('GET', '/v1/acl/token/self');
    const list = await consulUi.ask('GET', '/v1/acl/tokens');
    expect([own.status, list.status]).toEqual([403, 403]);
    for (const token of tokens) expect(`${seen}${own.text}${list.text}`).not.toContain(token);
  });

  it('gives the Consul UI temporary write access on request, and indicates it', async ({
    page,
    consulUi,
  }) => {
    await page.getByTestId('consul-ui-changes').click();
    await page.getByText(/Changes allowed until/).waitFor();
    expect((await consulUi.ask('PUT', '/v1/kv/from-the-page')).status).toBe(200);
    expect((await consulUi.ask('GET', '/v1/acl/token/self')).status).toBe(403);
    // A login reads ACLs, but cannot delete Raftyard's.
    const kept = Object.entries(await (await Vault.open(join(home, 'vault.json'), PASSPHRASE)).read(''));
    const login = kept.find(([name]) => name.endsWith('/acl-management'))?.[1];
    const list = async (what: string): Promise<{ ID?: string; AccessorID?: string; Description: string }[]> =>
      JSON.parse((await consulUi.ask('GET', `/v1/acl/${what}`, login)).text);
    const token = (await list('tokens')).find(({ Description }) => Description.includes('agent node1'));
    const policy = (await list('policies')).find(({ Description }) => Description.includes('DNS'));
    for (const [path, why] of [
      [`token/${token?.AccessorID}`, 'manages this token'],
      [`policy/${policy?.ID}`, 'depend on this policy'],
    ] as const) {
      expect((await consulUi.ask('DELETE', `/v1/acl/${path}`, login)).status).toBe(403);
      await page.getByTestId('consul-ui-refusal').getByText(why).waitFor();
    }
    await page.getByTestId('consul-ui-changes').click();
    await page.getByTestId('consul-ui-changes').filter({ hasText: 'Allow changes' }).waitFor();
    expect((await consulUi.ask('PUT', '/v1/kv/from-the-page')).status).toBe(403);
    expect((await consulUi.ask('GET', '/v1/kv/from-the-page?raw')).text).toBe('x');
  });

  it('accepts a key written from the key browser', async ({ page, main }) => {
    await main.show('Key/value');
    await page.getByTitle('from-the-page').click();
    await page.getByRole('textbox', { name: 'Value' }).fill('with a token');
    for (const name of ['Review change', 'Write the value']) await page.getByRole('button', { name }).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.getByTestId('kv-value').getByText('with a token').waitFor();
  });

  it('gets a new management token on request and stays healthy', async ({ page, main, plan, inspector }) => {
    const old = await kept('acl-management');
    await main.show('Topology');
    await page.locator('.react-flow__pane').click({ position: { x: 8, y: 8 } });
    await inspector.open('security');
    await page.getByTestId('reset-acl').click();
    await plan.counts.waitFor({ timeout: 60_000 });
    expect(await plan.apply()).toBe('done');
    const now = await kept('acl-management');
    expect(now).toMatch(/^[0-9a-f-]{36}$/);
    expect(now).not.toBe(old);
    await main.show('Topology');
    await main.healthy();
  }, 240_000);

  it('leaves no key or token in the files that the app wrote', () => nothingWritten());

  it('asks for the vault after an app restart, and is reported healthy again', async ({
    app,
    file,
    main,
    plan,
    questions,
  }) => {
    await app.menu('save');
    await expect.poll(() => readFileSync(file.path, 'utf8')).toContain('secure: true');
    await app.restart();
    await plan.begin();
    await questions.passphrase(PASSPHRASE);
    await main.healthy();
    await plan.make();
    expect(await plan.counts.textContent()).toMatch(/^0 changes/);
  }, 240_000);

  it('sends no requests while it asks for the vault, and has its tokens afterwards', async ({
    app,
    questions,
  }) => {
    await app.restart();
    const { page } = app;
    await page.getByRole('main').getByRole('button', { name: 'Connect', exact: true }).click();
    await page.getByTestId('passphrase-input').waitFor({ timeout: 60_000 });
    // Consul logs a blocking query when it ends, so those from before the reset of the tokens can still appear. A first query has no index.
    const newRequests = async () => (await deniedRequests()).filter((line) => !/[?&]index=/.test(line));
    const denied = await newRequests();
    // Longer than the interval of the statistics, which need a token.
    await page.waitForTimeout(3000);
    expect(await newRequests()).toEqual(denied);
    await questions.passphrase(PASSPHRASE);
    await page.getByTestId('overview-health').getByText('Healthy').waitFor({ timeout: 30_000 });
    expect(await page.getByText('requires its ACL tokens').count()).toBe(0);
  }, 120_000);

  it('leaves no dump when the app crashes', async ({ app }) => {
    const dumps = await app.electron.evaluate((electron) => electron.app.getPath('crashDumps'));
    await app.electron
      .evaluate(({ BrowserWindow }) => {
        BrowserWindow.getAllWindows()[0]?.webContents.forcefullyCrashRenderer();
        setTimeout(() => process.crash(), 500);
      })
      .catch(() => undefined);
    await app.ended();
    const left = existsSync(dumps) ? readdirSync(dumps, { recursive: true, withFileTypes: true }) : [];
    expect(left.filter((entry) => entry.isFile() && /dmp|core/.test(entry.name))).toEqual([]);
    await nothingWritten();
  });
});
