/** Commands, relays and requests to Docker share sshd's sessions, on a host that forwards nothing. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { SessionBudget } from '../../../src/main/host/ssh/session-budget.js';
import { distantHost } from './distant-host.js';

const PATIENTLY = { timeout: 20_000 };
const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));

/** The host's `docker` leads to an engine in this process, whose container `hung` never answers. */
async function hostWithEngine(maxSessions: number) {
  const engine = { connections: 0, writes: 0 };
  const server = createServer(({ url = '', method }, response) => {
    if (method === 'POST') engine.writes += 1;
    if (url.includes('until=')) response.end();
    else if (url.includes('/events')) response.write('x'.repeat(200_000));
    else if (!url.includes('hung')) response.end(JSON.stringify({ Id: url.split('/')[2] }));
  });
  server.keepAliveTimeout = 0;
  server.on('connection', () => {
    engine.connections += 1;
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const host = await distantHost(maxSessions, {}, false);
  const program = `#!/usr/bin/env bash\nexec 3<>/dev/tcp/127.0.0.1/${port}\ncat <&3 &\ncat >&3\nkill $!\n`;
  writeFileSync(join(host.folder, 'docker'), program, { mode: 0o755 });
  // Whoever runs the tests, the login is not root and has no sudo.
  writeFileSync(join(host.folder, 'id'), '#!/bin/sh\necho 1000\n', { mode: 0o755 });
  writeFileSync(join(host.folder, 'sudo'), '#!/bin/sh\necho denied >&2; exit 1\n', { mode: 0o755 });
  const docker = await host.connection.docker();
  const inspect = async (name: string) => (await docker.getContainer(name).inspect()).Id;
  const echo = async (word: string) => (await host.connection.exec(['printf', word])).stdout;
  const follow = async () => ((await docker.getEvents()) as Readable).on('error', () => undefined);
  return { ...host, engine, port, docker, inspect, echo, follow };
}

describe('requests to Docker through sessions', { timeout: 60_000 }, () => {
  const NAMES = times(24, (index) => `app${index}`);

  it('take turns on four sessions, beside commands, and sshd refuses none', async () => {
    const { inspect, echo, docker, engine, seen } = await hostWithEngine(10);
    expect(await Promise.all(NAMES.map(inspect))).toEqual(NAMES);
    await once(((await docker.getEvents({ until: 1 })) as Readable).resume(), 'end');
    expect(engine.connections).toBeLessThanOrEqual(4);
    expect(await Promise.all([...NAMES.map(echo), ...NAMES.map(inspect)])).toEqual([...NAMES, ...NAMES]);
    expect(seen.refused).toBe(0);
    await vi.waitFor(() => expect(seen.sessions).toBe(0), PATIENTLY);
  });

  it.each([1, 2, 3])('all succeed with MaxSessions %i', async (most) => {
    const { inspect, echo } = await hostWithEngine(most);
    const words = NAMES.slice(0, 12);
    expect(await Promise.all([...NAMES.map(inspect), ...words.map(echo)])).toEqual([...NAMES, ...words]);
  });

  it('send no write that was canceled while it waited for its turn', async () => {
    const { inspect, docker, engine } = await hostWithEngine(10);
    for (const hung of times(4, () => inspect('hung'))) hung.catch(() => undefined);
    const write = docker.getContainer('web').restart({ abortSignal: AbortSignal.timeout(100) });
    await expect(write).rejects.toThrow();
    expect([await inspect('web'), engine.writes]).toEqual(['web', 0]);
  });

  it('are not held up by requests that hang', async () => {
    const { inspect } = await hostWithEngine(10);
    for (const hung of times(4, () => inspect('hung'))) hung.catch(() => undefined);
    expect(await inspect('web')).toBe('web');
  });

  it('pass streams that wait, which get the session of one that ends unread', async () => {
    const { follow, inspect, echo, seen } = await hostWithEngine(10);
    const open = await Promise.all(times(6, follow));
    const started = vi.fn();
    const waiting = follow().then(started);
    expect([await inspect('web'), await echo('a')]).toEqual(['web', 'a']);
    expect([started.mock.calls.length, open.some((stream) => stream.destroyed)]).toEqual([0, false]);
    open[0]?.destroy();
    await waiting;
    expect(seen.refused).toBe(0);
  });

  it('end a stream that has the only session', async () => {
    const { follow, inspect, echo } = await hostWithEngine(1);
    const stream = (await follow()).resume();
    expect([await inspect('web'), await echo('a')]).toEqual(['web', 'a']);
    expect(stream.destroyed).toBe(true);
  });

  it('leave a session for the command that an open relay needs', async () => {
    const { connection, port, echo, follow } = await hostWithEngine(2);
    await follow();
    const relayed = async (word: string) => {
      const relay = await connection.forward('127.0.0.1', port);
      return await echo(word).finally(() => relay.destroy());
    };
    expect(await Promise.all(['a', 'b', 'c'].map(relayed))).toEqual(['a', 'b', 'c']);
  });
});

describe('a wait for a session', () => {
  function full() {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const budget = new SessionBudget();
    budget.lowerTo(1);
    return { budget, slots: times(9, () => budget.takeUnwanted()) };
  }

  it('ends when it is canceled, and when the connection closes', async () => {
    const { budget } = full();
    const controller = new AbortController();
    const [canceled, lost] = [budget.take('command', controller.signal), budget.take('command')];
    controller.abort();
    expect(await canceled).toBeUndefined();
    budget.close();
    expect(await lost).toBeUndefined();
  });

  it('lets only one request follow nine closed sessions, until sshd has answered it', async () => {
    const { budget } = full();
    await vi.advanceTimersByTimeAsync(10_000);
    while (budget.takeUnwanted() !== undefined);
    for (const slot of budget.taken) budget.releaseSoon(slot, () => undefined);
    for (const _ of [1, 2, 3]) void budget.take('command');
    await vi.advanceTimersByTimeAsync(500);
    expect(budget.taken).toHaveLength(1);
    budget.noteRequest()();
    expect(budget.taken).toHaveLength(3);
  });

  it('tries the default limit again after ten seconds, and gives up after a minute', async () => {
    const { budget } = full();
    const waits = times(9, () => budget.take('command'));
    await vi.advanceTimersByTimeAsync(9000);
    expect(budget.taken).toHaveLength(1);
    await vi.advanceTimersByTimeAsync(52_000);
    expect((await Promise.all(waits)).map(Boolean)).toEqual([...times(8, () => true), false]);
  });
});
