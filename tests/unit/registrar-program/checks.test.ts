/** What the registrar remembers and finds out about checks: redirects, the host's update, and Docker's forgotten health. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Network } from '../../../src/registrar/network.js';
import { Registrar } from '../../../src/registrar/registrar.js';
import { parseRegistrarStatus } from '../../../src/shared/capabilities/registrar/labels/health.js';
import { temporaryFolder } from '../../support/temporary.js';
import { container, idOf, type Run } from '../container-labels/container.js';
import { FakeAgent, FakeEngine } from './servers.js';

const HTTP = { SERVICE_CHECK_HTTP: '/' };
const now = (): string => new Date().toISOString();
const web = (name: string, labels: Record<string, string> = {}, run: Run = {}) =>
  container(name, { startedAt: now(), ...run, labels: { SERVICE_NAME: 'web', SERVICE_ID: name, ...labels } });

describe.skipIf(process.platform === 'win32')('the registrar’s checks', () => {
  let folder: string;
  let engine: FakeEngine;
  let agent: FakeAgent;
  let registrar: Registrar;
  let running: Promise<void>;
  /** A status or a location for each path; any other gets no response. */
  let pages: Record<string, number | string>;
  let requests: number;
  let skippedMs: number;

  const network: Network = {
    requestCheck: async (check) => {
      requests++;
      const page = pages[new URL(check.HTTP).pathname];
      if (page === undefined) throw new Error('no response');
      return typeof page === 'number'
        ? { status: page, location: undefined }
        : { status: 302, location: page };
    },
  };
  const status = () => parseRegistrarStatus(readFileSync(join(folder, 'status.json'), 'utf8'));
  /** Lets the registrar's next requests become due, and waits for passes until it has acted on their results. */
  const settle = async () => {
    skippedMs += 20_000;
    for (let pass = 0; pass < 3; pass++) {
      const began = Date.now();
      const syncedAt = () => {
        registrar.wake();
        return status()?.syncedAt ?? 0;
      };
      await expect.poll(syncedAt, { timeout: 12_000, interval: 10 }).toBeGreaterThan(began);
    }
  };
  const start = async () => {
    registrar = new Registrar(join(folder, 'settings.json'), () => undefined, network);
    running = registrar.run();
    await settle();
  };
  const stop = async () => {
    registrar.stop();
    await running;
  };
  const report = (Status: string, CheckID = 'service:a') => {
    const check = agent.checks.get(CheckID);
    if (check === undefined) throw new Error(`the agent has no ${CheckID}`);
    agent.checks.set(CheckID, { ...check, Status });
  };
  const path = () => agent.definitions.get('service:a')?.HTTP?.replace('http://10.0.0.1:8080', '');
  const checkIds = () => [...agent.checks.keys()].sort();
  const reasons = (name: string) => (status()?.containers[idOf(name)] ?? []).map(({ code }) => code);

  beforeEach(async () => {
    folder = temporaryFolder('registrar-');
    engine = new FakeEngine(join(folder, 'e.sock'));
    agent = new FakeAgent();
    [pages, requests, skippedMs] = [{}, 0, 0];
    const realNow = performance.now.bind(performance);
    vi.spyOn(performance, 'now').mockImplementation(() => realNow() + skippedMs);
    await Promise.all([engine.start(), agent.start()]);
    const settings = {
      agent: `http://127.0.0.1:${agent.port}`,
      token: 'first',
      node: 'n1',
      address: '10.0.0.1',
    };
    const paths = { dockerSocket: engine.socket, statusFile: join(folder, 'status.json') };
    writeFileSync(join(folder, 'settings.json'), JSON.stringify({ ...settings, ...paths }));
  });
  afterEach(async () => {
    await stop();
    await Promise.all([engine.stop(), agent.stop()]);
    vi.restoreAllMocks();
  });

  describe('with a path that redirects', () => {
    beforeEach(async () => {
      pages = { '/': '/install', '/install': 200 };
      engine.put(web('a', HTTP));
      await start();
      report('passing');
      await settle();
      agent.writes.length = 0;
    });

    it.each([
      ['answers 500', { '/': 500, '/install': 200 }],
      ['hangs', { '/install': 200 }],
    ])('return to the labeled path if that %s three times, although the target works', async (_, broken) => {
      pages = broken;
      await settle();
      await settle();
      expect(path()).toBe('/install');
      await settle();
      expect(path()).toBe('/');
    });

    it('keep a target that passes while the labeled path leads to another one each time', async () => {
      pages = { '/': '/login', '/login': 200, '/install': 200 };
      await settle();
      expect([path(), agent.writes]).toEqual(['/install', []]);
    });

    it('leave the labeled path to the agent once it no longer redirects', async () => {
      pages = { '/': 200 };
      await settle();
      const asked = requests;
      await settle();
      expect([path(), requests]).toEqual(['/', asked]);
    });

    it('register only another target', async () => {
      await settle();
      expect(path()).toBe('/install');
      report('critical');
      await settle();
      pages = {};
      await settle();
      expect(agent.writes).toEqual([]);
      pages = { '/': '/login', '/login': 200 };
      await settle();
      expect([path(), agent.writes]).toEqual(['/login', ['register a']]);
    });

    it('change their notes once the output shows the target’s error, which makes the agent publish it', async () => {
      const notesAt = async (Output: string) => {
        agent.checks.set('service:a', {
          CheckID: 'service:a',
          ServiceID: 'a',
          Interval: '10s',
          Status: 'critical',
          Output,
        });
        await settle();
        return agent.definitions.get('service:a')?.Notes;
      };
      pages = { '/': '/login', '/login': 500 };
      expect(await notesAt('HTTP GET http://10.0.0.1:8080/: 302 Found Output: ')).toBeDefined();
      expect(await notesAt('HTTP GET http://10.0.0.1:8080/login: 500 Error Output: ')).toBeUndefined();
      // The registrar can find the target before the agent has had any response.
      expect(await notesAt('Get "http://10.0.0.1:8080/": connect: connection refused')).toBeDefined();
      expect(await notesAt('')).toBeDefined();
    });

    it('keep the target through a restart of the registrar, also in a slow moment', async () => {
      await stop();
      pages = {};
      await start();
      pages = { '/': '/install', '/install': 200 };
      await settle();
      expect([path(), agent.writes]).toEqual(['/install', []]);
    });

    it('give a replacement neither the target nor the status of its predecessor', async () => {
      await stop();
      pages = { '/': 500 };
      engine.containers.clear();
      engine.containers.set(idOf('b'), web('b', { ...HTTP, SERVICE_ID: 'a' }));
      await start();
      expect([path(), agent.checks.get('service:a')?.Status]).toEqual(['/', 'critical']);
    });
  });

  describe('on an agent that follows redirects anyway', () => {
    beforeEach(async () => {
      agent.unknownFields = ['DisableRedirects'];
      agent.reportsIntervals = false;
      engine.put(web('a', HTTP));
      await start();
    });

    it('keep an instance out of DNS until the container itself has passed', async () => {
      report('passing');
      pages = { '/': 'http://shop.example/a', '/a': 500 };
      await settle();
      expect(checkIds()).toEqual(['service:a', 'unconfirmed:a']);
      await stop();
      await start();
      expect(checkIds()).toEqual(['service:a', 'unconfirmed:a']);
      pages['/a'] = 200;
      await settle();
      expect([path(), checkIds()]).toEqual(['/a', ['service:a']]);
    });

    it('notice a later redirect that ends nowhere, and stop the agent’s requests', async () => {
      pages = { '/': 200 };
      report('passing');
      await settle();
      pages = { '/': 'http://sso.example/' };
      for (let round = 0; round < 3; round++) await settle();
      expect([checkIds(), reasons('a')]).toEqual([['service:a', 'unconfirmed:a'], ['check-ends-nowhere']]);
      expect(agent.intervals.get('service:a')).toBe('87600h');
    });
  });

  it.each([
    ['without a stamp', ''],
    ['with the time of its host’s update', `-${Date.parse('2025-01-01T00:00:00Z')}-1767225600000`],
  ])('start as passing for an instance that an earlier registrar left unchecked, %s', async (_, stamp) => {
    const Meta = { 'raftyard-container': idOf('old'), 'raftyard-revision': `89bdeed89aae3a35${stamp}` };
    agent.services.set('old', { ID: 'old', Service: 'web', Address: '10.0.0.1', Port: 8080, Tags: [], Meta });
    engine.put(web('old', {}, { startedAt: '2025-01-01T00:00:00Z' }));
    engine.put(web('new'));
    await start();
    expect(checkIds().map((id) => `${id} ${agent.checks.get(id)?.Status}`)).toEqual([
      'service:new critical',
      'service:old passing',
    ]);
    expect(agent.writes).not.toContain('deregister old');
  });

  it.each([
    ['Docker has restarted with live-restore', '2025-01-01T00:00:00Z', 'passing'],
    ['the container has restarted', '2025-01-02T00:00:00Z', 'critical'],
  ])('mirror the health "starting" after %s unseen', async (_, startedAt, expected) => {
    engine.put(web('a', {}, { health: 'healthy', startedAt: '2025-01-01T00:00:00Z' }));
    await start();
    await stop();
    engine.put(web('a', {}, { health: 'starting', startedAt }));
    await start();
    expect(agent.checks.get('docker-health:a')?.Status).toBe(expected);
    engine.put(web('a', {}, { health: 'unhealthy', startedAt }), 'health_status: unhealthy');
    await settle();
    expect(agent.checks.get('docker-health:a')?.Status).toBe('critical');
  });
});
