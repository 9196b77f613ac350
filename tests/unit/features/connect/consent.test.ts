/** Where a token goes, as a server on the loopback sees it. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { App } from '../../../../src/main/cli/app.js';
import { consulApi } from '../../../../src/main/consul/client.js';
import { AddressConnector } from '../../../../src/main/host/address/connector.js';
import type { ConnectorPrompts } from '../../../../src/main/host/types.js';
import { Questions } from '../../../../src/main/ipc/questions.js';
import type { Connection } from '../../../../src/shared/topology/connection.js';
import { addressDocument } from '../../../../src/shared/topology/serialise.js';
import { cli, listen } from '../../../support/by-address.js';
import { fakeIo, fakeServices } from '../../cli/fake-io.js';

const ID = randomUUID();
const token = 'env:SHOP_TOKEN';
let home: string;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'connect-'));
  vi.stubEnv('RAFTYARD_HOME', home);
  vi.stubEnv('SHOP_TOKEN', 'secret');
});
afterEach(() => void vi.unstubAllEnvs());

async function server(
  answer: RequestListener = (_, response) => response.writeHead(404, { 'x-consul-index': 1 }).end(),
) {
  const requests: string[] = [];
  const { port, peak, close } = await listen(
    createServer((request, response) => {
      requests.push(`${request.url} ${request.headers['x-consul-token']}`);
      answer(request, response);
    }),
  );
  onTestFinished(close);
  return { address: `http://127.0.0.1:${port}/consul`, requests, peak };
}

function document(connection: Connection, id = ID): string {
  const file = join(home, `${randomUUID()}.raftyard`);
  writeFileSync(file, addressDocument({ id, name: 'shop', connection }));
  return file;
}

function connectorOf(connection: Connection, prompts: Partial<ConnectorPrompts> = {}, id = ID) {
  const connector = new AddressConnector(connection, {
    hosts: [],
    document: { id, name: 'shop' },
    prompts: {
      hostKey: async () => false,
      secret: async () => null,
      consent: async () => 'given',
      ...prompts,
    },
  });
  onTestFinished(() => connector.close());
  return connector;
}

it('sends nothing for someone else’s document before consent, and asks once', async () => {
  const { address, requests } = await server();
  const file = document({ address, token });
  for (const argv of [
    ['status', file],
    ['watch', file],
    ['lookup', file, 'web'],
    ['logs', file, '-f'],
    ['snapshot', 'save', file],
  ])
    expect((await cli([...argv, '--accept-new-host-keys', '--allow-plain-http'])).stderr).toContain(
      'nothing was sent',
    );
  const refused = await cli(['status', file], { tty: true, answers: ['n'] });
  expect(refused.stderr).toContain(`sends the environment variable SHOP_TOKEN to ${address}`);
  expect(requests).toEqual([]);
  await cli(['status', file], { tty: true, answers: ['y'] });
  expect(await cli(['status', file])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('health unknown'),
  });
  expect(requests.filter((line) => line.includes('/self'))).toEqual(
    Array(2).fill('/consul/v1/agent/self secret'),
  );
});

it('binds consent to the document, the address, the secrets and what verifies the address', async () => {
  const address = (await server()).address.replace('http', 'https');
  const caFile = join(home, 'ca.pem');
  writeFileSync(caFile, rootCertificates[0] ?? '');
  await connectorOf({ address, token, caFile }).connect();
  const unasked = (change: Partial<Connection>, id = ID) =>
    connectorOf({ address, token, caFile, ...change }, { consent: async () => 'nobody' }, id).connect();
  await unasked({});
  for (const change of [
    { address: `${address}2` },
    { token: 'env:OTHER' },
    { token: 'prompt' },
    { serverName: 'other' },
    { caFile: undefined },
    { certFile: caFile, keyFile: caFile },
  ])
    await expect(unasked(change)).rejects.toThrow('nothing was sent');
  await expect(unasked({}, randomUUID())).rejects.toThrow('nothing was sent');
  writeFileSync(caFile, rootCertificates[1] ?? '');
  await expect(unasked({})).rejects.toThrow('nothing was sent');
});

it('does not add CONSUL_HTTP_TOKEN to a document without a token', async () => {
  const { address, requests } = await server();
  vi.stubEnv('CONSUL_HTTP_TOKEN', 'secret');
  await cli(['status', document({ address })], { env: { CONSUL_HTTP_TOKEN: 'secret' } });
  expect(new Set(requests.map((line) => line.split(' ')[1]))).toEqual(new Set(['undefined']));
});

it.each([301, 302, 307, 308])('follows no redirect: %i', async (status) => {
  const other = await server();
  const { address } = await server((_, response) =>
    response.writeHead(status, { location: other.address }).end(),
  );
  const { stdout } = await cli(['status', document({ address, token }), '--allow-secret-references']);
  expect(stdout).toContain(`redirects to ${other.address}`);
  expect(other.requests).toEqual([]);
});

it('stays below the path prefix, whatever a key is called', async () => {
  const { address, requests } = await server();
  const api = consulApi((await connectorOf({ address, token }).connect()).connection);
  // Such a key is named in the body of a transaction, never in a URL.
  await expect(api.kvRead('../../../other')).rejects.toThrow('cannot read');
  await expect(api.serviceInstances('../../other')).rejects.toThrow('cannot be requested');
  await api.kvRead('a..b');
  expect(requests).toEqual(['/consul/v1/txn?stale secret', '/consul/v1/kv/a..b?stale secret']);
});

it('repeats a read that a load balancer could not deliver, but no write', async () => {
  const { address, requests } = await server((_, response) => response.writeHead(502).end());
  const api = consulApi((await connectorOf({ address }).connect()).connection);
  await expect(api.kvCommit([{ key: 'a', before: null, after: null }])).rejects.toThrow('502');
  expect(requests).toHaveLength(1);
  await expect(api.leader()).rejects.toThrow('502');
  expect(requests).toHaveLength(4);
});

it('shares ten connections between any number of queries', async () => {
  const { address, peak } = await server();
  const api = consulApi((await connectorOf({ address }).connect()).connection);
  await Promise.all(Array.from({ length: 100 }, (_, index) => api.kvRead(String(index))));
  expect(peak()).toBeLessThanOrEqual(10);
});

it('reuses a token typed in the app only for its document, and until Consul rejects it', async () => {
  const { address, requests } = await server((_, response) => response.writeHead(403).end('ACL not found'));
  const typed = ['first', 'other', 'second'];
  const questions: Questions = new Questions(
    {
      send: (event, payload) => {
        if (event === 'question')
          questions.answer((payload as { id: string }).id, { secret: typed.shift() ?? '', keep: false });
      },
    },
    { durable: false, get: () => null, set: () => undefined, forget: () => undefined },
    () => undefined,
  );
  const open = (id = ID) =>
    connectorOf({ address, token: 'prompt' }, { secret: (question) => questions.secret(question) }, id);
  const first = open();
  for (const connector of [first, open(), open(randomUUID()), first])
    await expect(consulApi((await connector.connect()).connection).self()).rejects.toThrow(
      'does not know the ACL token',
    );
  expect(requests.map((line) => line.split(' ')[1])).toEqual(['first', 'first', 'other', 'second']);
});

it.each([
  'plan FILE',
  'apply FILE --yes',
  'destroy FILE --yes',
  'drift FILE',
  'rotate FILE --yes',
  'recover FILE --yes',
  'restart FILE node1',
  'consul FILE -- members',
  'logs FILE node1',
])('names the step that makes “%s” available', async (line) => {
  const { address, requests } = await server();
  const { code, stderr } = await cli(
    line.split(' ').map((word) => (word === 'FILE' ? document({ address }) : word)),
  );
  expect(stderr).toMatch(/by address.*raftyard import --host/);
  expect([code, requests]).toEqual([1, []]);
});

it.each([
  [{ allowPlainHttp: true }, [], 'given'],
  [{ allowPlainHttp: true }, [token], 'nobody'],
  [{ allowSecretReferences: true, yes: true }, [token], 'nobody'],
  [{ allowSecretReferences: true, allowPlainHttp: true }, [token], 'given'],
])('answers for plain HTTP with %j and the secrets %j: %s', async (options, secrets, consent) => {
  const { prompts } = new App(fakeIo(), fakeServices(), options, 'en');
  const address = { url: 'http://consul.example', plainHttp: true, secrets, trust: [] };
  expect(await prompts.consent?.({ hosts: [], address })).toBe(consent);
});

it.each([
  [{}, false, 'nobody'],
  [{ yes: true }, false, 'nobody'],
  [{ yes: true }, true, 'refused'],
  [{}, true, 'refused'],
  [{ allowUnverifiedAgents: true }, false, 'given'],
])('answers for an unverified agent with %j (terminal: %s): %s', async (options, tty, consent) => {
  const io = fakeIo({ tty, answers: ['n'] });
  const { prompts } = new App(io, fakeServices(), options, 'en');
  expect(await prompts.consent?.({ hosts: [], unverified: 'unknown' })).toBe(consent);
  expect(io.errors.join('').includes('gets no token')).toBe(consent === 'nobody');
});

it('uses the proxy of the environment only if the document says so', async () => {
  vi.stubEnv('HTTPS_PROXY', 'socks5://proxy.test');
  vi.stubEnv('NO_PROXY', 'other.test');
  const address = 'https://consul.test';
  await connectorOf({ address }).connect();
  await expect(connectorOf({ address, proxy: 'environment' }).connect()).rejects.toThrow('HTTPS_PROXY');
});

it('asks for a login again once it was rejected', async () => {
  const { address } = await server(({ headers }, response) =>
    headers.authorization === `Basic ${btoa('me:right')}`
      ? response.end('"leader"')
      : response.writeHead(401, { 'www-authenticate': 'Basic' }).end(),
  );
  const typed = ['me:wrong', 'me:right', 'unused'];
  const connector = connectorOf(
    { address, basicAuth: 'prompt' },
    { secret: async () => typed.shift() ?? null },
  );
  const leader = async () => await consulApi((await connector.connect()).connection).leader();
  await expect(leader()).rejects.toMatchObject({ code: 'auth-failed' });
  expect([await leader(), await leader(), typed]).toEqual(['leader', 'leader', ['unused']]);
});

it('sends nothing once it is closed', async () => {
  const { address, requests } = await server();
  const connector = connectorOf({ address });
  const api = consulApi((await connector.connect()).connection);
  await connector.close();
  await expect(api.kvRead('key')).rejects.toMatchObject({ code: 'connection-lost' });
  expect(requests).toEqual([]);
});
