/** Handling failures in the window: a failed step, a stopped server, and Consul's UI losing its server. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { imageFamily } from '../../../src/shared/consul/index.js';
import { intermediateVersions, offeredImages } from '../../../src/shared/versions/index.js';
import { outer, range, rangeDocument, rootScript } from '../../integration/support/range.js';
import { temporaryFolder } from '../../support/temporary.js';
import { visit } from '../../support/visit.js';
import { RunningApp } from '../app.js';
import { appOnRange } from '../fixture.js';
import { CanvasPage } from '../pages/canvas.js';
import { QuestionDialogs } from '../pages/questions.js';

const it = appOnRange();

/** Each test continues from the state of the previous one. */
describe('a run that fails on one host', () => {
  it('reports what failed, where and why, and resumes once the cause is fixed', async ({
    page,
    main,
    plan,
  }) => {
    const topology = await rangeDocument();
    // This file system looks writable to preflight, but refuses new directories.
    await rootScript(topology, 'docker02', 'mount -t devpts none /opt');
    try {
      await plan.make();
      expect(await plan.apply()).not.toBe('done');
      const summary = page.getByTestId('summary');
      await summary
        .getByText(/Operation not permitted/)
        .first()
        .waitFor();
      expect(await summary.textContent()).toContain('docker02');
      await plan.lane('docker02').waitFor();
      await expect.poll(() => plan.lane('docker02').getAttribute('data-state')).toBe('failed');
    } finally {
      await rootScript(topology, 'docker02', 'umount /opt');
    }
    await page.getByTestId('retry').click();
    await page.locator('[data-testid="summary"][data-result="done"]').waitFor({ timeout: 120_000 });
    await main.show('Topology');
    await main.healthy();
  });
});

describe('a server stopped from the app', () => {
  it('shows the impact before stopping, and can be started again', async ({
    page,
    main,
    canvas,
    inspector,
    onTestFailed,
  }) => {
    // Later tests, and a second try of this one, need the whole cluster.
    onTestFailed(async () => {
      await page.keyboard.press('Escape');
      await rootScript(await rangeDocument(), 'docker03', 'docker start consul03');
      await main.healthy();
    });
    await canvas.node('node3').click();
    await inspector.open('agent');
    await page.getByTestId('stop-node3').click();
    const dialog = page.getByRole('dialog', { name: /^Stop Consul on docker0(\d) node\1/ });
    await dialog.getByText('2 of 3 voters remain: losing one more stops writes.').waitFor();
    await dialog.getByText('No service loses an instance.').waitFor();
    await page.getByTestId('confirm-operation').click();
    await canvas
      .status('node3')
      .filter({ hasText: /Stopped|Failed|Left/ })
      .waitFor({ timeout: 60_000 });
    await canvas.node('node2').click();
    await page.getByTestId('stop-node2').click();
    // Autopilot removes the stopped server from the voters after a few seconds, so both two and three are correct.
    await dialog.getByText(/1 of [23] voters remain: there is no quorum/).waitFor();
    await page.getByTestId('confirm-operation').click();
    // The servers are queried directly, and nothing is stopped without a second confirmation.
    const refusal = page.getByTestId('not-spared');
    await refusal.getByText(/node2 was not stopped because the cluster needs it/).waitFor();
    await page.getByTestId('anyway-operation').getByText('Stop anyway').waitFor();
    expect(await canvas.status('node2').textContent()).not.toMatch(/Stopped|Failed|Left/);
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    await dialog.waitFor({ state: 'detached' });
    await canvas.node('node3').click();
    await page.getByTestId('start-node3').click();
    await main.healthy();
  });
});

describe('a host with drift', () => {
  it('is reported in the top bar, which links to the plan', async ({ page, plan }) => {
    const topology = await rangeDocument();
    const script = `${topology.workdir}/consul-start.sh`;
    await rootScript(topology, 'docker02', `echo '# by hand' >> ${script}`);
    try {
      await plan.checkAgain();
      const drift = page.getByTestId('drift');
      await drift.filter({ hasText: '1 difference from the document' }).waitFor({ timeout: 90_000 });
      await drift.click();
      await plan.line('docker02').getByText('a manual edit is overwritten').waitFor();
      await drift.waitFor({ state: 'hidden' });
    } finally {
      await rootScript(topology, 'docker02', `sed -i '$d' ${script}`);
    }
  });
});

describe('an agent that cannot be read', () => {
  it('is named in the plan, which does not claim that the hosts match', async ({ page, main, plan }) => {
    const topology = await rangeDocument();
    const rule = 'OUTPUT -o lo -p tcp --dport 8500 -j REJECT --reject-with tcp-reset';
    await rootScript(topology, 'docker02', `iptables -I ${rule}`);
    try {
      await plan.make();
      await plan
        .issue('not-checked')
        .getByText(/settings on docker02/)
        .waitFor();
      expect(await page.getByTestId('plan-not-good').textContent()).toContain('Changes may be needed');
    } finally {
      await rootScript(topology, 'docker02', `iptables -D ${rule}`);
    }
    await main.healthy();
  });
});

describe('an upgrade', () => {
  it('shows the full upgrade path first, and stops no agent while an image is missing', async ({
    main,
    plan,
    file,
  }) => {
    const { image } = await rangeDocument();
    const from = imageFamily(image).version ?? '';
    // Selects the oldest offered version that needs an intermediate version, for any Consul of the range.
    const wayTo = (version: string): number => intermediateVersions(from, version)?.length ?? 0;
    const to = offeredImages().findLast(({ version }) => wayTo(version) > 0)?.version ?? '';
    const stops = [...(intermediateVersions(from, to) ?? []), to];
    await plan.showUpgrade(to);
    // The images come first.
    expect(await plan.upgrade.getByRole('listitem').count()).toBe(stops.length + 1);
    for (const stop of stops) await plan.upgrade.getByText(new RegExp(`Consul ${stop}$`)).waitFor();
    await plan.upgradeButton.filter({ hasText: `Upgrade to ${to}` }).click();
    await plan.upgradeButton.filter({ hasText: 'Continue the upgrade' }).waitFor({ timeout: 180_000 });
    expect(await plan.ended()).toBe('failed');
    expect(readFileSync(file.path, 'utf8')).toContain(image);
    await main.show('Topology');
    await main.healthy();
  });
});

describe('Consul’s own UI', () => {
  it('stays behind dialogs and resizes with the window', async ({ app, main, consulUi, settings }) => {
    await main.show('Consul UI');
    await consulUi.view();
    await expect.poll(() => consulUi.bounds()).not.toBeNull();
    const before = await consulUi.bounds();
    await app.resize(1000, 700);
    await expect.poll(async () => (await consulUi.bounds())?.width).toBeLessThan(before?.width ?? 0);
    await app.menu('view-settings');
    await settings.dialog.waitFor();
    await expect.poll(() => consulUi.bounds()).toBeNull();
    await settings.close();
    await expect.poll(() => consulUi.bounds()).not.toBeNull();
    await app.resize(1280, 800);
  });

  it('can reach only its own cluster', async ({ app, consulUi }) => {
    const view = await consulUi.view();
    let visits = 0;
    const local = createServer((_request, response) => {
      visits += 1;
      response.setHeader('access-control-allow-origin', '*');
      response.end('secret of this computer');
    });
    await new Promise<void>((resolve) => local.listen(0, '127.0.0.1', resolve));
    const { port } = local.address() as AddressInfo;
    try {
      // Consul's UI redirects from its start page to the datacenter's services.
      await view.waitForURL('**/services');
      const before = view.url();
      const windows = app.electron.windows().length;
      const found = await view.evaluate(async (localPort) => {
        const addresses = [
          `http://127.0.0.1:${localPort}/`,
          `http://localhost:${localPort}/`,
          'file:///etc/passwd',
          'raftyard-app://app/index.html',
          'raftyard-consul://c-00000000/ui/',
          'https://example.invalid/',
        ];
        const fetched = await Promise.allSettled(
          addresses.map((address) => fetch(address, { mode: 'no-cors' })),
        );
        const socket = new WebSocket(`ws://127.0.0.1:${localPort}/`);
        const connected = await new Promise<boolean>((done) => {
          socket.onopen = () => done(true);
          socket.onerror = () => done(false);
        });
        const image = new Image();
        image.src = `http://127.0.0.1:${localPort}/pixel.png`;
        await new Promise((done) => {
          image.onload = done;
          image.onerror = done;
        });
        const places = ['https://example.invalid/', `http://127.0.0.1:${localPort}/`, 'file:///etc/passwd'];
        const opened = places.filter((place) => window.open(place) !== null);
        for (const place of places) location.href = place;
        // The page brings a `require` of its own, for its own modules.
        const names = ['raftyard', 'process', 'electron', 'Buffer'];
        const load = (window as unknown as { require?: (name: string) => unknown }).require;
        const loaded = ['electron', 'fs', 'child_process'].filter((name) => {
          try {
            return load?.(name) !== undefined;
          } catch {
            return false;
          }
        });
        return {
          loaded,
          fetched: addresses.filter((_address, index) => fetched[index]?.status === 'fulfilled'),
          connected,
          opened,
          seen: names.filter((name) => name in window),
          location: (await navigator.permissions.query({ name: 'geolocation' })).state,
        };
      }, port);
      expect(found).toEqual({
        loaded: [],
        fetched: [],
        connected: false,
        opened: [],
        seen: [],
        location: 'denied',
      });
      expect(view.url()).toBe(before);
      expect(app.electron.windows()).toHaveLength(windows);
      expect(visits).toBe(0);
    } finally {
      local.close();
    }
  });

  it('fails over to another server when its server dies', async ({ page, consulUi }) => {
    const topology = await rangeDocument();
    const chooser = page.getByRole('combobox', { name: 'Server', exact: true });
    await expect.poll(() => chooser.inputValue()).toMatch(/node[123]/);
    const node = /node([123])/.exec(await chooser.inputValue())?.[1] ?? '';
    const others = ['1', '2', '3'].filter((number) => number !== node);
    await rootScript(topology, `docker0${node}`, `docker stop consul0${node} >/dev/null`);
    try {
      // The stopped server may have led, and a page that loads during the election gets errors from Consul.
      for (const other of others)
        await expect
          .poll(
            () =>
              rootScript(topology, `docker0${other}`, 'curl -s 127.0.0.1:8500/v1/catalog/nodes?consistent'),
            { timeout: 60_000, interval: 500 },
          )
          .toContain(`"node${others[0]}"`);
      await page.getByRole('button', { name: 'Start page' }).click();
      await expect
        .poll(() => chooser.inputValue(), { timeout: 60_000 })
        .toMatch(new RegExp(`node[${others.join('')}]`));
      const view = await consulUi.view();
      // The start page may still be loading, and a click before it has loaded is lost.
      const listed = view.getByText(`node${others[0] ?? ''}`, { exact: true }).first();
      await expect
        .poll(
          async () => {
            if (await listed.isVisible()) return true;
            await view.getByRole('link', { name: 'Nodes' }).click({ timeout: 5_000 });
            return false;
          },
          { timeout: 60_000, interval: 1_000 },
        )
        .toBe(true);
    } finally {
      await rootScript(topology, `docker0${node}`, `docker start consul0${node} >/dev/null`);
    }
  });

  it('opens in the system browser, and only that browser gets access', async ({ app, page }) => {
    await app.electron.evaluate(({ shell }) => {
      shell.openExternal = (url: string) => {
        process.env['RAFTYARD_TEST_OPENED'] = url;
        return Promise.resolve();
      };
    });
    await page.getByRole('button', { name: /Open in the system browser/ }).click();
    const opened = async (): Promise<string> =>
      await app.electron.evaluate(() => process.env['RAFTYARD_TEST_OPENED'] ?? '');
    await expect.poll(opened).toMatch(/^http:\/\/consul-[0-9a-f]+\.localhost:\d+\/enter\?token=/);
    const address = await opened();
    expect((await visit(new URL('/ui/', address).href)).status).toBe(403);
    // Chromium as an external browser: a separate session without the app's restrictions.
    const shown = await app.electron.evaluate(async ({ BrowserWindow }, url) => {
      // In a narrow window, newer versions of the UI hide their navigation.
      const browser = new BrowserWindow({
        show: false,
        width: 1400,
        webPreferences: { partition: 'a-browser' },
      });
      const output: string[] = [];
      browser.webContents.on('console-message', ({ message }) => output.push(message));
      await browser.loadURL(url);
      const run = (code: string): Promise<unknown> => browser.webContents.executeJavaScript(code);
      const deadline = Date.now() + 30_000;
      while (Date.now() < deadline && !/node[123]/.test(String(await run('document.body.innerText'))))
        await run(
          `location.pathname.includes('/nodes') || [...document.querySelectorAll('a')].find((link) => /^\\s*Nodes/.test(link.innerText))?.click()`,
        );
      const result = {
        text: String(await run('document.body.innerText')),
        token: await run("fetch('/v1/acl/token/self').then(({ status }) => status)"),
        worker: await run(
          "navigator.serviceWorker.register('/ui/x.js').then(() => 'there', () => 'refused')",
        ),
        refused: output.filter((line) => /Content Security Policy/.test(line) && !/worker/i.test(line)),
      };
      browser.destroy();
      return result;
    }, address);
    expect(shown.text).toMatch(/node[123]/);
    expect(shown).toMatchObject({ token: 403, worker: 'refused', refused: [] });
    // The token is single-use.
    expect((await visit(address)).status).toBe(403);
  });
});

describe('a cluster that becomes unreachable', () => {
  it('shows its last known state and the time of last contact', async ({ page, main }) => {
    await main.show('Topology');
    await main.healthy();
    const reached = page.getByTestId('host-docker01').and(page.getByTitle(/· reachable$/));
    await reached.waitFor();
    // Simulates a network outage: packets are dropped, not refused.
    const hosts = range.hosts.map((host) => outer.getContainer(host.container));
    await Promise.all(hosts.map((host) => host.pause()));
    try {
      await page.getByTestId('stale').waitFor({ timeout: 90_000 });
      expect(await page.getByTestId('stale').textContent()).toMatch(/since \d{1,2}:\d\d:\d\d/);
      await reached.waitFor({ state: 'detached', timeout: 90_000 });
    } finally {
      await Promise.all(hosts.map((host) => host.unpause()));
    }
    await page.getByTestId('stale').waitFor({ state: 'detached', timeout: 90_000 });
    await main.healthy();
  });
});

describe('servers that cannot start any more', () => {
  it('are re-created only after the cluster name is typed', async ({ page, main, plan }) => {
    const topology = await rangeDocument();
    const broken =
      'for file in /opt/consul/config/*.json; do echo broken > "$file"; done; docker restart $(docker ps -q)';
    await Promise.all(topology.hosts.map(({ name }) => rootScript(topology, name, broken)));
    await plan.make();
    const issue = plan.issue('no-leader');
    expect(await issue.textContent()).toContain('Remaining: recreate docker01, docker02, docker03');
    // Nothing is planned, so that there is nothing to apply.
    expect(await plan.applyButton.count()).toBe(0);
    const go = page.getByTestId('without-leader');
    const field = issue.getByRole('textbox');
    await field.fill(`${topology.name} `);
    expect(await go.isDisabled()).toBe(true);
    await field.fill(topology.name);
    await go.click();
    await issue.waitFor({ state: 'detached', timeout: 60_000 });
    await plan.counts.waitFor({ timeout: 60_000 });
    expect(await plan.apply()).toBe('done');
    await main.show('Topology');
    await main.healthy();
  });
});

describe('a cluster not deployed by Raftyard', () => {
  it('is imported as a topology from the hosts in ~/.ssh/config', async () => {
    const home = temporaryFolder('raftyard-e2e-person-');
    const topology = await rangeDocument();
    mkdirSync(join(home, '.ssh'), { mode: 0o700 });
    const entries = topology.hosts.map((host) =>
      [
        `Host ${host.name}`,
        `  HostName ${host.address}`,
        `  Port ${host.ssh.port}`,
        `  User ${host.ssh.user}`,
        `  IdentityFile ${host.ssh.identity ?? ''}`,
      ].join('\n'),
    );
    writeFileSync(join(home, '.ssh', 'config'), `${entries.join('\n')}\n`, { mode: 0o600 });
    const other = await RunningApp.launch({ env: { HOME: home }, stranger: true });
    try {
      const { page: second } = other;
      await second.getByTestId('welcome-import').click();
      await second.getByRole('tab', { name: 'From SSH config' }).click();
      await second.getByRole('button', { name: 'Select all shown' }).click();
      await second.getByTestId('import-go').click();
      await new QuestionDialogs(other).hostKeys(3, 'trust');
      await second.getByTestId('import-open').click({ timeout: 60_000 });
      const imported = new CanvasPage(other);
      for (const name of ['node1', 'node2', 'node3']) await imported.node(name).waitFor();
      const target = join(home, 'found.raftyard');
      await other.answerSaveDialog(target);
      await other.menu('save');
      await second.getByText('found.raftyard · saved').waitFor();
      expect(readFileSync(target, 'utf8')).toContain('consul01');
    } finally {
      await other.close();
      rmSync(home, { recursive: true, force: true });
    }
  });
});
