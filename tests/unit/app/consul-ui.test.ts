import { execFile } from 'node:child_process';
import { createServer, get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { errorPage } from '../../../src/main/app/consul-ui/error-page.js';
import {
  answerHeaders,
  checkRequest,
  hasBody,
  pageHost,
  type Upstream,
} from '../../../src/main/app/consul-ui/request.js';
import { ServerPool, serversOf } from '../../../src/main/app/consul-ui/servers.js';
import { admit, mayOpenTunnel, Tunnel, tunnelName } from '../../../src/main/app/consul-ui/tunnel.js';
import type { HostConnection, HostConnector } from '../../../src/main/host/types.js';
import { CHANGES_MS, Changes } from '../../../src/main/ipc/changes.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { newTopology } from '../../support/plain-topology.js';
import { visit } from '../../support/visit.js';

const HOST = 'c-12345678';
const asked = (url: string, method = 'GET', headers: readonly (readonly [string, string])[] = []) =>
  checkRequest({ url, method, headers }, HOST, false);

describe('a request from the Consul UI', () => {
  it('never reaches a cluster whose ID only shares a prefix', () => {
    const [one, other] = ['a', 'b'].map((end) => pageHost(`5b0d7a52-93f4-4e0b-8a7c-d1e2f3a4b5c${end}`));
    expect(
      checkRequest({ url: `x://${one}/ui/`, method: 'GET', headers: [] }, other ?? '', false),
    ).toMatchObject({
      refuse: 404,
    });
  });

  it('reads the UI and the API of its cluster', () => {
    expect(asked(`x://${HOST}/`)).toMatchObject({ pass: { method: 'GET', path: '/ui/' } });
    expect(asked(`x://${HOST}/v1/kv/a%2Fb?dc=east&raw`)).toMatchObject({
      pass: { path: '/v1/kv/a%2Fb?dc=east&raw' },
    });
    expect(asked(`x://${HOST}/v1/internal/acl/authorize?dc=dc1`, 'POST')).toHaveProperty('pass');
  });

  it('can neither read the injected token nor supply one in the query, even with write access', () => {
    const kinds = (path: string, method = 'GET') =>
      [false, true].map((changes) =>
        checkRequest({ url: `x://${HOST}${path}`, method, headers: [] }, HOST, changes),
      );
    for (const path of [
      '/v1/acl/token/self',
      '/v1/acl/tokens',
      '/v1/acl/list',
      '/v1/acl/info/x',
      '/v1/kv/..%2f..%2f/v1/acl/token/self',
      '/v1/kv/%2e%2e/acl/token/self',
      '/v1/agent/self',
    ])
      expect(kinds(path), path).toMatchObject([{ refuse: 403 }, { refuse: 403 }]);
    expect(kinds('/v1/acl/token/self/clone', 'PUT')).toMatchObject([{ refuse: 403 }, { refuse: 403 }]);
    for (const query of ['?token=t&dc=a', '?dc=a&%74oken=t', '?dc=a;token=t', '?token&dc=a&token=%zz'])
      expect(asked(`x://${HOST}/v1/kv/a${query}`)).toMatchObject({ pass: { path: '/v1/kv/a?dc=a' } });
  });

  it('cannot write through GET, which agents before 1.0 accept in place of any method', () => {
    for (const path of [
      'agent/force-leave/node1',
      'agent/join/192.0.2.1',
      'agent/leave',
      'agent/service/deregister/web',
      'agent/maintenance?enable=true',
      'event/fire/x',
      'session/destroy/x',
      'catalog/deregister',
      'acl/destroy/x',
      'snapshot',
    ])
      expect(asked(`x://${HOST}/v1/${path}`), path).toMatchObject({ refuse: 403 });
  });

  it('registers no service worker', () => {
    const script = [['Service-Worker', 'script']] as const;
    expect(asked(`x://${HOST}/ui/worker.js`, 'GET', script)).toMatchObject({ refuse: 403 });
  });

  it('cannot write or reach other destinations', () => {
    for (const method of ['PUT', 'POST', 'DELETE', 'put'])
      expect(asked(`x://${HOST}/v1/kv/a`, method)).toMatchObject({ refuse: 403 });
    for (const method of ['TRACE', 'CONNECT', 'OPTIONS', 'x'])
      expect(asked(`x://${HOST}/v1/kv/a`, method)).toMatchObject({ refuse: 405 });
    for (const url of ['x://other/ui/', `x://${HOST}:8500/ui/`, `x://user@${HOST}.evil/ui/`])
      expect(asked(url)).toMatchObject({ refuse: 404 });
    for (const path of ['/debug/pprof/', '/uix', '/v1x', '/../v2', '/ui/../debug'])
      expect(asked(`http://${HOST}${path}`)).toMatchObject({ refuse: 404 });
    expect(asked('nonsense')).toMatchObject({ refuse: 400 });
  });

  it('is forwarded without cookies, authorization, origin or browser headers', () => {
    const verdict = asked(`x://${HOST}/ui/`, 'GET', [
      ['Cookie', 'a=b'],
      ['Origin', 'x'],
      ['X-Consul-Token', ''],
      ['Sec-Fetch-Mode', 'cors'],
      ['Proxy-Authorization', 'x'],
      ['Authorization', 'Bearer t'],
      ['Accept', 'text/html'],
    ]);
    expect(verdict).toEqual({
      pass: {
        method: 'GET',
        path: '/ui/',
        headers: { accept: 'text/html', host: '127.0.0.1:8500', 'accept-encoding': 'identity' },
      },
    });
  });

  it('gets a response without unsafe headers, and with a policy that confines the page to its agent', () => {
    const headers = new Headers(
      answerHeaders({
        'set-cookie': ['a=b'],
        'clear-site-data': '"*"',
        refresh: '0; url=http://127.0.0.1:9/',
        'service-worker-allowed': '/',
        'access-control-allow-origin': '*',
        'content-security-policy': 'default-src *',
        'X-Consul-Index': ['1', '2'],
        'x-b': undefined,
        etag: 'e',
      }),
    );
    expect([...headers.keys()]).toEqual([
      'content-security-policy',
      'cross-origin-resource-policy',
      'etag',
      'referrer-policy',
      'x-consul-index',
      'x-content-type-options',
    ]);
    expect(headers.get('x-consul-index')).toBe('1, 2');
    expect(headers.get('content-security-policy')).toMatch(/connect-src 'self'; worker-src 'none'/);
    expect([200, 204, 304, 404].map(hasBody)).toEqual([true, false, false, true]);
  });
});

describe('the error page', () => {
  it('shows host output as plain text', async () => {
    const page = errorPage('en', `<script>alert('x')</script> & "more"`);
    const html = await page.text();
    expect(html).not.toContain('<script>');
    expect(html).toContain('&#60;script&#62;');
    expect(page.headers.get('content-security-policy')).toMatch(/^default-src 'none'/);
  });
});

describe('the tunnel for the system browser', () => {
  const tunnels: Tunnel[] = [];
  const closers: (() => void)[] = [];
  afterEach(() => {
    for (const tunnel of tunnels.splice(0)) tunnel.close();
    for (const close of closers.splice(0)) close();
  });

  /** A tunnel to an agent that echoes requests. */
  async function tunnel(): Promise<Tunnel> {
    const agent = createServer((request, response) => response.end(`${request.method} ${request.url}`));
    await new Promise<void>((resolve) => agent.listen(0, '127.0.0.1', resolve));
    closers.push(() => agent.close());
    const { port } = agent.address() as AddressInfo;
    const made = new Tunnel(
      ({ method, path, headers }: Upstream) =>
        new Promise<IncomingMessage>((resolve, reject) => {
          get({ host: '127.0.0.1', port, method, path, headers }, resolve).on('error', reject);
        }),
    );
    tunnels.push(made);
    return made;
  }

  it('accepts its token once, and then only the cookie', async () => {
    const address = await (await tunnel()).open();
    const { origin } = new URL(address);
    expect((await visit(`${origin}/ui/`)).status).toBe(403);
    expect((await visit(`${origin}/enter?token=wrong`)).status).toBe(403);
    const entered = await visit(address);
    const [set = ''] = entered.headers['set-cookie'] ?? [];
    const [cookie = ''] = set.split(';');
    expect(set).toMatch(/HttpOnly; SameSite=Strict; Path=\/$/);
    expect((await visit(address)).status).toBe(403);
    const shown = await visit(`${origin}/ui/x?y`, { cookie: `other=1; ${cookie}` });
    expect(shown.text).toBe('GET /ui/x?y');
    const put = await visit(`${origin}/v1/kv/a`, { method: 'PUT', cookie });
    expect(put.status).toBe(403);
  });

  it('opens only with consent where other users cannot be refused', async () => {
    for (const platform of ['darwin', 'win32'] as const)
      for (const answer of [true, false])
        expect(await mayOpenTunnel(async () => answer, platform)).toBe(answer);
    expect(await mayOpenTunnel(async () => false, 'linux')).toBe(true);
  });

  it('uses a unique host name so that no other server gets its cookie, and rejects other names', () => {
    expect(tunnelName('linux')).toMatch(/^consul-[0-9a-f]{16}\.localhost$/);
    expect(tunnelName('linux')).not.toBe(tunnelName('linux'));
    const token = { value: 't', used: false };
    const request = { url: '/enter?token=t', cookie: undefined };
    for (const host of ['evil.example:80', 'localhost:80', '127.0.0.1:80', undefined])
      expect(admit({ ...request, host }, 'a.localhost:80', token, 's')).toEqual({ refuse: 421 });
    expect(token.used).toBe(false);
    expect(admit({ ...request, host: 'a.localhost:80' }, 'a.localhost:80', token, 's')).toEqual({
      enter: 's',
    });
  });

  it('rejects malformed URLs', async () => {
    const { host, port } = new URL(await (await tunnel()).open());
    for (const path of ['//', 'http://[/', '*']) {
      const status = await new Promise((resolve, reject) => {
        get({ host: '127.0.0.1', port, path, headers: { host } }, ({ statusCode }) => resolve(statusCode)).on(
          'error',
          reject,
        );
      });
      expect([400, 403], path).toContain(status);
    }
  });

  // Only root can temporarily switch users.
  it.runIf(process.platform === 'linux' && process.getuid?.() === 0)(
    'rejects other users’ programs, which can read the browser’s arguments',
    async () => {
      const address = new URL(await (await tunnel()).open());
      const script = `require('http').get({ host: '127.0.0.1', port: ${address.port}, path: '${address.pathname}${address.search}',
        headers: { host: '${address.host}' } }, (response) => console.log(response.statusCode)).on('error', () => console.log('closed'))`;
      const asUser = async (uid: number): Promise<string> =>
        (await promisify(execFile)(process.execPath, ['-e', script], { uid, cwd: '/' })).stdout.trim();
      expect(await asUser(65_534)).toBe('closed');
      expect(await asUser(0)).toBe('303');
    },
  );

  it('is closed when the next one opens', async () => {
    const made = await tunnel();
    const first = await made.open();
    const second = await made.open();
    await expect(visit(first)).rejects.toThrow();
    expect((await visit(second)).status).toBe(303);
  });
});

describe('server selection', () => {
  const topology = newTopology({
    name: 'x',
    hosts: [1, 2, 3].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` })),
  });
  const read: Upstream = { method: 'GET', path: '/ui/', headers: {} };

  /** Fake hosts, some unreachable; records the order in which they are tried. */
  function pool(dead: ReadonlySet<string>, stranger = '') {
    const order: string[] = [];
    let held = 0;
    const connector: HostConnector = {
      connect: (host) => {
        held += 1;
        const connection = {
          host,
          httpStream: () => {
            order.push(host.name);
            return dead.has(host.name)
              ? Promise.reject(new RaftyardError('consul-api', 'gone', { host: host.name }))
              : Promise.resolve({} as IncomingMessage);
          },
        } as unknown as HostConnection;
        return Promise.resolve({
          connection,
          release: () => {
            held -= 1;
          },
        });
      },
      close: () => Promise.resolve(),
    };
    const answered: string[] = [];
    const made = new ServerPool(
      connector,
      serversOf(topology),
      (server) => answered.push(server.node.name),
      async ({ host }) => host.name !== stranger,
    );
    return { made, order, answered, held: () => held };
  }
  const { signal } = new AbortController();

  it('fails over to the next server, and keeps it while it responds', async () => {
    const dead = new Set(['docker01']);
    const { made, order, answered, held } = pool(dead);
    await made.ask(read, signal);
    await made.ask(read, signal);
    dead.add('docker02');
    await made.ask(read, signal);
    expect(order).toEqual(['docker01', 'docker02', 'docker02', 'docker02', 'docker01', 'docker03']);
    expect(answered).toEqual(['node2', 'node2', 'node3']);
    expect(held()).toBe(1);
    made.close();
    expect(held()).toBe(0);
  });

  it('sends the user’s token only to servers that may have it', async () => {
    const { made, order } = pool(new Set(), 'docker01');
    await made.ask(read, signal);
    await made.ask({ ...read, anonymous: true }, signal);
    expect(order).toEqual(['docker01', 'docker02']);
  });

  it('does not retry a write on another server', async () => {
    const { made, order } = pool(new Set(['docker01']));
    await expect(made.ask({ ...read, method: 'PUT' }, signal)).rejects.toMatchObject({ host: 'docker01' });
    expect(order).toEqual(['docker01']);
  });

  it('fails when all servers are down, and names the last one tried', async () => {
    const { made, held } = pool(new Set(['docker01', 'docker02', 'docker03']));
    await expect(made.ask(read, signal)).rejects.toMatchObject({
      code: 'host-unreachable',
      host: 'docker03',
    });
    expect(held()).toBe(0);
  });
});

describe('write access for the Consul UI', () => {
  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it('lasts fifteen minutes, and is renewed on request', () => {
    let ends = 0;
    const changes = new Changes(() => {
      ends += 1;
    });
    expect(changes.until).toBeNull();
    changes.allow();
    vi.advanceTimersByTime(CHANGES_MS - 1);
    expect(changes.until).not.toBeNull();
    changes.allow();
    vi.advanceTimersByTime(CHANGES_MS - 1);
    expect([changes.until === null, ends]).toEqual([false, 0]);
    vi.advanceTimersByTime(1);
    expect([changes.until, ends]).toEqual([null, 1]);
    expect(CHANGES_MS).toBe(900_000);
  });

  it('ends when the user revokes it', () => {
    const changes = new Changes(() => expect.unreachable());
    changes.allow();
    changes.forbid();
    expect(changes.until).toBeNull();
    vi.advanceTimersByTime(CHANGES_MS);
  });

  it('expires during sleep, before any timer fires', () => {
    const changes = new Changes(() => undefined);
    changes.allow();
    vi.setSystemTime(Date.now() + CHANGES_MS);
    expect(changes.until).toBeNull();
  });
});
