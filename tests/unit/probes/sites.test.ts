/** Requests to expected addresses, against servers on loopback. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { SiteWatch, visitSites } from '../../../src/main/engine/observe/sites.js';
import { visitSite } from '../../../src/main/probes/sites/visit.js';
import { proxyFor, setSystemProxy } from '../../../src/main/store/proxy.js';
import { stateOfSite } from '../../../src/shared/live/expected/states.js';
import { complete, type Reading } from '../../../src/shared/reading.js';
import { english } from '../../../src/shared/text/index.js';
import { type Issued, issue, newAuthority, type Order } from '../../incidents/certificates.js';
import { failed, healthy, withHost } from '../live/fixture.js';

const NEVER = new AbortController().signal;
let ca: Issued;
let caFile: string;

beforeAll(async () => {
  ca = await newAuthority();
  const folder = mkdtempSync(join(tmpdir(), 'raftyard-sites-'));
  writeFileSync(join(folder, 'ca.pem'), ca.certificate);
  caFile = join(folder, 'ca.pem');
  return () => rmSync(folder, { recursive: true });
});
afterEach(() => {
  vi.unstubAllEnvs();
});

async function listening(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
  });
  return (server.address() as AddressInfo).port;
}

const served = async (listener: RequestListener): Promise<string> =>
  `http://127.0.0.1:${await listening(createServer(listener))}`;

async function servedSecurely(order: Partial<Order> = {}): Promise<number> {
  const { certificate: cert, key } = await issue(ca, { name: 'shop.test', ...order });
  return await listening(createTlsServer({ cert, key }, (_, response) => response.end()));
}

const visit = (address: string, attemptMs = 10_000) =>
  visitSite(address, NEVER, { attemptMs, retryAfterMs: 0 });

async function said(address: string, attemptMs?: number): Promise<string> {
  const { outcome, message = '' } = await visit(address, attemptMs);
  return `${outcome} ${english(message).replace(/127\.0\.0\.1:\d+/g, 'HOST')}`.trim();
}

it.each([
  [200, 'up', 1],
  [304, 'up', 1],
  [400, 'failed it responds with status 400', 2],
  [404, 'failed it responds with status 404', 2],
  [500, 'failed it responds with status 500', 2],
  [401, 'barred it responds with status 401', 2],
  [403, 'barred it responds with status 403', 2],
  [429, 'barred it responds with status 429', 2],
])('takes the status %d as "%s", after %d requests', async (status, words, count) => {
  const methods: unknown[] = [];
  const address = await served(({ method }, response) => {
    methods.push(method);
    response.writeHead(status).end();
  });
  expect(await said(address)).toBe(words);
  expect(methods).toEqual(Array(count).fill('GET'));
});

it('is up if the retry succeeds, waits for no body, and does not report the query', async () => {
  const statuses = [502, 200];
  const address = await served((_, response) => response.writeHead(statuses.shift() ?? 0).write('endless'));
  expect(await visit(`${address}/a?key=secret`)).toEqual({ url: `${address}/a`, outcome: 'up' });
});

it('follows five redirects and no more', async () => {
  const address = await served((request, response) => {
    const left = Number(request.url?.slice(1));
    response.writeHead(left > 0 ? 302 : 200, { location: `/${left - 1}` }).end();
  });
  expect(await said(`${address}/5`)).toBe('up');
  expect(await said(`${address}/6`)).toBe('failed it redirects more than 5 times');
});

it('keeps a cookie within one visit, and no longer', async () => {
  const cookies: unknown[] = [];
  const address = await served(({ headers }, response) => {
    cookies.push(headers.cookie);
    response.writeHead(headers.cookie ? 200 : 302, { location: '/', 'set-cookie': 'a=b; HttpOnly' }).end();
  });
  expect([await said(address), await said(address)]).toEqual(['up', 'up']);
  expect(cookies).toEqual([undefined, 'a=b', undefined, 'a=b']);
});

it('ends at once after a switch of protocols', async () => {
  const address = await served(({ socket }) =>
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n'),
  );
  expect(await said(address, 600_000)).toBe('silent HOST closes the connection without a response');
});

it('follows a redirect to a path in plain UTF-8, among large headers and lines without CR', async () => {
  const address = await served(({ url, socket }, response) => {
    if (url === '/')
      socket.end(`HTTP/1.1 302 Found\nLink: ${'a'.repeat(100_000)}\r\nLocation: /首页\r\n\r\n`);
    else response.writeHead(url === encodeURI('/首页') ? 200 : 404).end();
  });
  expect(await said(address)).toBe('up');
});

it('follows no redirect with a login, or to another scheme', async () => {
  const address = await served(({ url, headers }, response) =>
    response.writeHead(302, { location: url === '/login' ? `http://a:b@${headers.host}/` : 'data:,' }).end(),
  );
  expect(await said(`${address}/login`)).toBe('failed it redirects to an address with a login');
  expect(await said(address)).toBe('failed it redirects to an invalid address');
});

it('names each kind of silence', async () => {
  expect(await said(await served(() => undefined), 200)).toBe(
    'silent HOST does not respond within 0.2 seconds',
  );
  expect(await said(await served(({ socket }) => socket.destroy()))).toBe(
    'silent HOST closes the connection without a response',
  );
  const closed = createServer();
  const port = await listening(closed);
  await once(closed.close(), 'close');
  expect(await said(`http://127.0.0.1:${port}`)).toBe('silent HOST refuses the connection');
});

describe('certificates', () => {
  it('verifies them, and trusts NODE_EXTRA_CA_CERTS', async () => {
    const address = `https://127.0.0.1:${await servedSecurely()}`;
    expect(await said(address)).toMatch(/^failed the certificate of HOST is not trusted: .* full chain/);
    vi.stubEnv('NODE_EXTRA_CA_CERTS', caFile);
    expect(await said(address)).toBe('up');
    expect(await said(`https://127.0.0.1:${await servedSecurely({ days: [-9, -1] })}`)).toBe(
      'failed the certificate of HOST has expired',
    );
  });

  it.each<[[number, number], boolean]>([
    [[-84, 6], true],
    [[-82, 8], false],
    [[-4, 2], false],
    [[-5.5, 0.5], true],
  ])('warns of one that is valid for the days %j: %s', async (days, warns) => {
    vi.stubEnv('NODE_EXTRA_CA_CERTS', caFile);
    const { outcome, expiring } = await visit(`https://127.0.0.1:${await servedSecurely({ days })}`);
    expect([outcome, expiring !== undefined]).toEqual(['up', warns]);
  });
});

describe('through a proxy', () => {
  /** Every tunnel leads to this port on loopback. Returns the requests that it gets. */
  async function proxyTo(port: number, status = 200, listener?: RequestListener): Promise<IncomingMessage[]> {
    const requests: IncomingMessage[] = [];
    const proxy = createServer(listener).on('connect', (request: IncomingMessage, socket) => {
      requests.push(request);
      socket.on('error', () => undefined).write(`HTTP/1.1 ${status} -\r\n\r\n`);
      if (status !== 200) socket.end();
      else socket.pipe(connect(port, '127.0.0.1').on('error', () => undefined)).pipe(socket);
    });
    const origin = `http://ann:pw@127.0.0.1:${await listening(proxy)}`;
    for (const name of ['HTTPS_PROXY', 'HTTP_PROXY']) vi.stubEnv(name, origin);
    for (const name of ['NO_PROXY', 'no_proxy']) vi.stubEnv(name, '');
    vi.stubEnv('NODE_EXTRA_CA_CERTS', caFile);
    return requests;
  }

  it('verifies the site in the tunnel, and sees when its certificate ends', async () => {
    const requests = await proxyTo(await servedSecurely({ days: [-89, 1] }));
    expect(await visit('https://shop.test')).toMatchObject({
      outcome: 'up',
      expiring: { host: 'shop.test' },
    });
    expect(requests.map(({ url, headers }) => [url, headers['proxy-authorization']])).toEqual([
      ['shop.test:443', `Basic ${btoa('ann:pw')}`],
    ]);
    expect(await said('https://other.test')).toBe('failed the certificate of other.test is for another name');
  });

  it.each([
    [407, 'barred'],
    [502, 'silent'],
  ])('takes its status %d as %s', async (status, outcome) => {
    await proxyTo(0, status);
    expect(await said('https://shop.test')).toBe(
      `${outcome} the proxy http://HOST responds with status ${status}`,
    );
  });

  it('does not blame the site for a proxy that is down', async () => {
    const closed = createServer();
    vi.stubEnv('HTTPS_PROXY', `127.0.0.1:${await listening(closed)}`);
    await once(closed.close(), 'close');
    expect(await said('https://shop.test')).toBe('barred the proxy http://HOST does not respond');
  });

  it.each(['http', 'https'])('does not blame an %s site for a silent proxy', async (scheme) => {
    const silent = createServer(() => undefined).on('connect', (_, socket) =>
      socket.resume().on('end', () => socket.end()),
    );
    vi.stubEnv(`${scheme.toUpperCase()}_PROXY`, `localhost:${await listening(silent)}`);
    expect(await said(`${scheme}://shop.test`, 200)).toMatch(
      /^barred the proxy http:\/\/localhost:\d+ does not respond$/,
    );
  });

  it('blames the site for silence in an open tunnel', async () => {
    await proxyTo(await listening(createServer().on('clientError', () => undefined)));
    expect(await said('https://shop.test', 3000)).toBe('silent shop.test does not respond within 3 seconds');
  });

  it('does not bypass a SOCKS proxy', async () => {
    vi.stubEnv('HTTPS_PROXY', 'socks5://127.0.0.1:1');
    expect(await said('https://shop.test')).toBe('barred HTTPS_PROXY does not name an HTTP proxy');
  });

  it("uses the system's first usable proxy, unless a variable names one", async () => {
    onTestFinished(() => setSystemProxy(async () => 'DIRECT'));
    const proxy = new URL(await served((_, response) => response.end())).host;
    setSystemProxy(async () => `SOCKS5 127.0.0.1:1; PROXY ${proxy}; DIRECT`);
    expect(await said('http://shop.test')).toBe('up');
    setSystemProxy(async () => 'SOCKS5 127.0.0.1:1');
    expect(await said('http://shop.test')).toBe(
      "barred the system's proxy uses SOCKS, which is not supported",
    );
    vi.stubEnv('HTTP_PROXY', proxy);
    expect(await said('http://shop.test')).toBe('up');
  });

  it('verifies an IP address in the tunnel against its own name', async () => {
    await proxyTo(await servedSecurely());
    expect(await said('https://203.0.113.9')).toBe(
      'failed the certificate of 203.0.113.9 is for another name',
    );
  });

  it.each([
    ['shop.test', 'www.shop.test', 200, 'up'],
    [
      'www.shop.test',
      'shop.test',
      500,
      'failed it redirects to http://shop.test/next, which responds with status 500',
    ],
    ['shop.test', 'login.shop.test', 200, 'barred it redirects to another site, login.shop.test'],
    ['商店.test', 'xn--wgv71a.test', 503, 'barred it redirects to another site, 日本.test'],
  ])('judges a move from %s to %s, which responds with %d', async (from, to, status, words) => {
    const cookies: unknown[] = [];
    await proxyTo(0, 200, ({ headers }, response) => {
      cookies.push(headers.cookie);
      const redirect = { location: `http://${to}/next`, 'set-cookie': 'a=b' };
      response.writeHead(headers.host === to ? status : 302, redirect).end();
    });
    expect(await said(`http://${from}`)).toBe(words);
    expect(cookies.filter(Boolean)).toEqual([]);
  });

  it('sends it nothing before a login, because it may resolve a name to a private address', async () => {
    const proxy = vi.fn<RequestListener>((_, response) => response.end());
    await proxyTo(0, 200, proxy);
    expect(await visitSite('http://shop.test', NEVER, { isOnlyPublic: true })).toMatchObject({
      outcome: 'withheld',
    });
    expect(proxy).not.toHaveBeenCalled();
  });

  it("lets NO_PROXY exempt an address from the system's proxy", async () => {
    onTestFinished(() => setSystemProxy(async () => 'DIRECT'));
    setSystemProxy(async () => 'PROXY 127.0.0.1:1');
    vi.stubEnv('NO_PROXY', 'shop.test');
    expect(await proxyFor('https://shop.test')).toBeUndefined();
  });

  it('shows an address as it was written', async () => {
    await proxyTo(0, 200, (_, response) => response.end());
    expect(await visit('http://商店.test/商品?key=1')).toEqual({
      url: 'http://商店.test/商品',
      outcome: 'up',
    });
  });

  it('lets no site redirect to this computer', async () => {
    const local = vi.fn<RequestListener>((_, response) => response.end());
    const location = await served(local);
    await proxyTo(0, 200, (_, response) => response.writeHead(302, { location }).end());
    expect(await said('http://shop.test')).toBe('failed it redirects to the local address HOST');
    expect(local).not.toHaveBeenCalled();
  });
});

function evidenceWith(login: Reading<true>) {
  const seen = healthy();
  return { ...seen, hosts: seen.hosts.map((host) => ({ ...host, login })) };
}

it('is reported by a watcher at its second failure in a row, and followed only while it is expected', async () => {
  // Each failure takes two requests.
  const statuses = [200, 500, 500, 200, 500, 500, 500, 500, 200];
  const address = await served((_, response) => response.writeHead(statuses.shift() ?? 200).end());
  const seen: unknown[] = [];
  const watch: SiteWatch = new SiteWatch(NEVER, () => seen.push(watch.visits[0]?.outcome), 50);
  onTestFinished(() => watch.follow([]));
  watch.noteContact(evidenceWith(complete(true)));
  seen.length = 0;
  await watch.follow([address, { service: 'web' }]);
  expect(seen).toEqual(['up']);
  await expect.poll(() => seen.length, { timeout: 20_000 }).toBeGreaterThan(5);
  expect(seen.slice(0, 6)).toEqual(['up', 'pending', 'up', 'pending', 'failed', 'up']);
  await watch.follow([]);
  expect(watch.visits).toEqual([]);
}, 30_000);

it('is asked anew when this computer reaches a host again, so that its earlier silence is no outage', async () => {
  let isOnline = false;
  const address = await served((request, response) => (isOnline ? response.end() : request.socket.destroy()));
  const watch = new SiteWatch(NEVER);
  onTestFinished(() => watch.follow([]));
  watch.noteContact(evidenceWith(complete(true)));
  const stateWith = async (login: Reading<true>) => {
    const evidence = evidenceWith(login);
    watch.noteContact(evidence);
    await watch.follow([address]);
    return watch.visits.map((one) => stateOfSite(one, evidence));
  };
  expect(await stateWith(failed('no route'))).toEqual(['unknown']);
  isOnline = true;
  expect(await stateWith(complete(true))).toEqual(['up']);
});

it('is asked at once when a host is lost, and then fails without a second wait', async () => {
  let status = 200;
  const address = await served((_, response) => response.writeHead(status).end());
  const watch = new SiteWatch(NEVER);
  onTestFinished(() => watch.follow([]));
  const before = evidenceWith(complete(true));
  watch.noteContact(before);
  await watch.follow([address]);
  status = 502;
  watch.noteContact(withHost(before, 'node2', { container: failed('no route') }));
  await watch.follow([address]);
  expect(watch.visits).toMatchObject([{ outcome: 'failed' }]);
});

it.each(['127.0.0.1', 'localhost'])('requests nothing at %s before a login to a host', async (host) => {
  const local = vi.fn<RequestListener>((_, response) => response.end());
  const address = (await served(local)).replace('127.0.0.1', host);
  const [trusted, refused] = [evidenceWith(complete(true)), evidenceWith(failed('unknown key'))];
  const watch = new SiteWatch(NEVER);
  onTestFinished(() => watch.follow([]));
  watch.noteContact(refused);
  await watch.follow([address]);
  const visits = [...watch.visits, ...(await visitSites([address], NEVER, async () => refused))];
  expect(visits.map((one) => stateOfSite(one, refused))).toEqual(['unknown', 'unknown']);
  expect(local).not.toHaveBeenCalled();

  watch.noteContact(trusted);
  await watch.follow([address]);
  const later = [...watch.visits, ...(await visitSites([address], NEVER, async () => trusted))];
  expect(later.map(({ outcome }) => outcome)).toEqual(['up', 'up']);
});
