/** Logins, spare sessions and kept HTTP connections, against an SSH server in this process that counts what it is asked. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { authorised } from '../../../src/main/consul/authorised.js';
import { delegateTo } from '../../../src/main/host/delegate.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { throughMounts } from '../../../src/main/probes/container/mounted-files.js';
import { distantHost } from './distant-host.js';

const PATIENTLY = { timeout: 10_000 };

it('signs a login without asking whether the key is acceptable', async () => {
  expect((await distantHost()).seen.logins).toEqual(['none', 'signed']);
});

describe('a distant connection', () => {
  const ODD = `a 'b' "c" \\ $d !e\n界`;
  const run = async (connection: HostConnection): Promise<void> =>
    expect(
      await connection.exec(['sh', '-c', 'cat; printf %s "$0" >&2; exit 7', ODD], { stdin: 'one\ntwo' }),
    ).toMatchObject({ code: 7, stdout: 'one\ntwo', stderr: ODD });

  it('runs commands in spare sessions once it is busy', async () => {
    const { connection, seen } = await distantHost();
    for (const _ of [1, 2]) await run(connection);
    expect(seen.commands).toHaveLength(2);
    await run(connection);
    await Promise.all([1, 2, 3].map(() => run(connection)));
    expect(seen.commands.filter((command) => command.includes('exit 7'))).toHaveLength(3);
  });

  it.each([1, 2])('runs every command with MaxSessions %i, and leaves no spare', async (most) => {
    const { connection, seen } = await distantHost(most);
    for (const _ of [1, 2, 3, 4, 5]) await run(connection);
    expect(seen.sessions).toBe(0);
  });
});

describe('HTTP over SSH', () => {
  async function agent(forwards: true | 'denied' = true) {
    const { connection, seen } = await distantHost(10, {}, forwards);
    const state = { requests: 0, drop: false };
    const server = createServer((request, response) => {
      state.requests += 1;
      if (state.drop) request.socket.end();
      else response.end('ok');
      state.drop = false;
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const stop = (): void => server.close().closeAllConnections();
    onTestFinished(stop);
    const { port } = server.address() as AddressInfo;
    const ask = async (method: 'GET' | 'PUT' = 'GET') =>
      (await connection.http({ method, port, path: '/' })).body;
    return { connection, seen, state, port, ask, stop, server };
  }

  it('uses prepared connections, and keeps them', async () => {
    const { connection, seen, state, port, ask } = await agent();
    connection.prepare?.({ port }, 3);
    await vi.waitFor(() => expect(seen.forwards).toBe(3), PATIENTLY);
    for (const _ of [1, 2]) expect(await Promise.all([ask(), ask(), ask()])).toEqual(['ok', 'ok', 'ok']);
    expect([seen.forwards, state.requests]).toEqual([3, 6]);
  });

  it('closes only the unused ones when they are no longer needed', async () => {
    const { connection, seen, port, ask, server } = await agent();
    const closed = new Promise((resolve) =>
      server.on('connection', (socket) => socket.once('close', resolve)),
    );
    connection.prepare?.(
      { port },
      2,
      once(server, 'request').then(() => undefined),
    );
    await Promise.all([ask(), closed]);
    await ask();
    expect(seen.forwards).toBe(2);
  });

  it('repeats a read if a kept connection closes, but never a write', async () => {
    const { state, ask } = await agent();
    await ask();
    state.drop = true;
    expect(await ask()).toBe('ok');
    state.drop = true;
    await expect(ask('PUT')).rejects.toMatchObject({ code: 'consul-api' });
    expect(state.requests).toBe(4);
  });

  it('uses curl or a relay if SELinux denies sshd the connection, and names SELinux where neither may be used', async () => {
    const { connection, port, ask, state } = await agent('denied');
    expect(await ask('PUT')).toBe('ok');
    expect(await text(await connection.httpStream({ method: 'GET', port, path: '/' }))).toBe('ok');
    expect(state.requests).toBe(2);
    await expect(connection.forward('127.0.0.1', port, { relay: false })).rejects.toMatchObject({
      code: 'forwarding-refused',
      hint: { template: expect.stringContaining('SELinux') },
    });
  });

  it('drops the idle connections of a peer that has stopped', async () => {
    const { connection, port, ask, stop } = await agent();
    connection.prepare?.({ port }, 2);
    await ask();
    stop();
    await connection.exec(['true']);
    await expect(ask('PUT')).rejects.toMatchObject({ code: 'connection-lost' });
  });
});

describe('a request with a token', () => {
  // As root, the agents of other tests could have the same user.
  const uid = process.getuid?.() || 54_321;
  const LISTENER = `const [name, port] = process.argv.slice(1);
    require('fs').writeFileSync('/proc/self/comm', name);
    process.setuid(${uid});
    const server = require('http').createServer((request, response) => {
      if (request.headers['x-consul-token']) console.log('token');
      response.end(name);
    });
    server.keepAliveTimeout = 0;
    server.listen(Number(port), '127.0.0.1', () => console.log(server.address().port));`;

  async function listen(name: string, port = 0) {
    const child = spawn(process.execPath, ['-e', LISTENER, name, String(port), 'agent']);
    onTestFinished(() => void child.kill());
    const [printed] = await once(child.stdout, 'data');
    let later = '';
    child.stdout.on('data', (chunk) => {
      later += chunk;
    });
    /** Returns whether it has received a token. */
    const stop = async (): Promise<boolean> => {
      child.kill();
      await once(child, 'close');
      return later !== '';
    };
    return { port: Number(String(printed)), stop };
  }

  async function watched(forwards = true) {
    const agent = await listen('consul');
    const { port } = agent;
    const host = await distantHost(10, { unmanaged: { form: 'process', uid } }, forwards);
    const lease = { connection: host.connection, release() {} };
    const connector = authorised(
      { connect: async () => lease, close: async () => undefined },
      () => 'secret',
    );
    const { connection } = await connector.connect(host.connection.host);
    const request = { method: 'GET', port, path: '/' } as const;
    const ask = async (anonymous = false) => (await connection.http({ ...request, anonymous })).body;
    return { ...host, agent, ask, stream: () => connection.httpStream(request) };
  }

  it('costs one command and one channel, however many connections follow', async () => {
    const { seen, ask } = await watched();
    for (const count of [2, 5]) await Promise.all(Array.from({ length: count }, () => ask()));
    expect([seen.commands.length, seen.forwards]).toEqual([1, 6]);
  });

  it.each([true, false])('never reaches a program that takes the port; forwarding: %s', async (forwards) => {
    const { agent, ask, stream } = await watched(forwards);
    expect([await ask(), await agent.stop()]).toEqual(['consul', true]);
    await expect(ask()).rejects.toMatchObject({ retryable: true });
    const other = await listen('other', agent.port);
    await expect(ask()).rejects.toThrow('does not belong to the agent');
    await expect(stream()).rejects.toThrow('does not belong to the agent');
    expect([await ask(true), await other.stop()]).toEqual(['other', false]);
    await listen('consul', agent.port);
    expect(await ask()).toBe('consul');
  });

  it.each([true, false])(
    'is checked again if the port changes hands between two requests; forwarding: %s',
    async (forwards) => {
      const { agent, ask } = await watched(forwards);
      await ask();
      await agent.stop();
      const other = await listen('other', agent.port);
      await expect(ask()).rejects.toThrow('does not belong to the agent');
      expect(await other.stop()).toBe(false);
    },
  );
});

it('reads mounted files with one command, and leaves links and other files to Docker', async () => {
  const { connection, seen, folder } = await distantHost();
  mkdirSync(join(folder, 'serf'));
  for (const name of ['a', 'serf/b']) writeFileSync(join(folder, name), `${name},\n`);
  symlinkSync(join(folder, 'serf'), join(folder, 'link'));
  const asked: string[] = [];
  const getArchive = async ({ path }: { path: string }) => {
    asked.push(path);
    throw Object.assign(new Error(), { statusCode: 404 });
  };
  const read = throughMounts(
    {
      ...delegateTo(connection),
      exec: (argv) => connection.exec(argv),
      docker: async () => ({ getContainer: () => ({ getArchive }) }) as unknown as Docker,
    },
    async () => [
      { Names: ['/consul'], Mounts: [{ Source: folder, Destination: '/data' }] } as Docker.ContainerInfo,
    ],
  );
  const others = ['/data/link/b', '/data/missing', '/dataa'];
  const files = await Promise.all(['/data/a', ...others, '/data/serf/b'].map((path) => read('consul', path)));
  expect(files.map(String)).toEqual(['a,\n', 'null', 'null', 'null', 'serf/b,\n']);
  expect(asked.sort()).toEqual(others);
  expect(seen.commands).toHaveLength(1);
});
