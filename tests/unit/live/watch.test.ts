/** The watch's decisions: what to query next, which server to read, and when to give up. */

import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Indexed, Wait } from '../../../src/main/consul/client.js';
import { openCluster } from '../../../src/main/engine/access/index.js';
import { containerOf, containerReader, containerState } from '../../../src/main/engine/observe/containers.js';
import { HostLink } from '../../../src/main/engine/observe/link.js';
import { Observer } from '../../../src/main/engine/observe/observer.js';
import { follow, nextIndex } from '../../../src/main/features/watch/blocking.js';
import { ContainerEvents } from '../../../src/main/features/watch/container-events.js';
import { chooseReader, DatacenterWatch, leaderPollMs } from '../../../src/main/features/watch/datacenter.js';
import { backoffMs, jitter, Poller } from '../../../src/main/features/watch/poller.js';
import { Pulses } from '../../../src/main/features/watch/pulses.js';
import type { HostConnection, HostConnector } from '../../../src/main/host/types.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { PENDING, type ServerView } from '../../../src/shared/live/evidence.js';
import { complete } from '../../../src/shared/reading.js';
import { english } from '../../../src/shared/text/index.js';
import type { Host, Node } from '../../../src/shared/topology/types.js';
import { threeServers } from '../plan/fixture.js';
import { failed } from './fixture.js';

describe('blocking queries', () => {
  /** Follows a list of responses; returns the query parameters and the accepted values. */
  async function along(answers: readonly (Indexed<string> | Error)[]) {
    const end = new AbortController();
    const asked: (number | undefined)[] = [];
    const taken: (string | null)[] = [];
    const rest = [...answers];
    const poller = follow<string>(
      (wait: Wait | undefined) => {
        asked.push(wait?.index);
        const answer = rest.shift();
        if (answer === undefined) {
          end.abort();
          return Promise.reject(new Error('over'));
        }
        return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
      },
      (value) => {
        taken.push(value);
      },
    );
    await poller.run(end.signal);
    return { asked, taken };
  }

  it('wait for an index newer than the last response', async () => {
    const { asked, taken } = await along([
      { value: 'a', index: 7 },
      { value: 'b', index: 9 },
    ]);
    expect(asked).toEqual([undefined, 7, 9]);
    expect(taken).toEqual(['a', 'b']);
  });

  it('publish nothing when the wait times out', async () => {
    const { asked, taken } = await along([
      { value: 'a', index: 7 },
      { value: 'a', index: 7 },
    ]);
    expect(asked).toEqual([undefined, 7, 7]);
    expect(taken).toEqual(['a']);
  });

  it('read everything again when the index goes backwards, or after an error', async () => {
    const back = await along([
      { value: 'a', index: 7 },
      { value: 'b', index: 3 },
      { value: 'c', index: 3 },
    ]);
    expect(back.asked).toEqual([undefined, 7, undefined, 3]);
    expect(back.taken).toEqual(['a', 'b', 'c']);
    const failed = await along([{ value: 'a', index: 7 }, new Error('reset'), { value: 'b', index: 8 }]);
    expect(failed.asked).toEqual([undefined, 7, undefined, 8]);
  });

  it('never use index 0, which would not block', () => {
    expect(nextIndex(undefined, 0)).toBe(1);
    expect(nextIndex(5, 6)).toBe(6);
    expect(nextIndex(5, 4)).toBeUndefined();
  });
});

describe('polling', () => {
  it('pauses longer after each failure, up to a bound', () => {
    expect([1, 2, 3, 4, 50].map((failures) => backoffMs(failures, 1000))).toEqual([
      150, 300, 600, 1000, 1000,
    ]);
    for (let i = 0; i < 100; i++) {
      expect(jitter(100)).toBeGreaterThanOrEqual(90);
      expect(jitter(100)).toBeLessThanOrEqual(110);
    }
  });

  it('polls immediately when triggered, and again if triggered during a poll', async () => {
    const end = new AbortController();
    let asked = 0;
    const poller: Poller = new Poller(
      () => {
        asked += 1;
        if (asked === 1) setImmediate(() => poller.kick());
        if (asked === 2) poller.kick();
        if (asked === 3) end.abort();
        return Promise.resolve(3_600_000);
      },
      { longestBackoffMs: 1000 },
    );
    await poller.run(end.signal);
    expect(asked).toBe(3);
  });
});

describe('the server to read from', () => {
  const view = (node: string, change: Partial<ServerView> = {}): ServerView => ({
    node,
    answeredAt: 0,
    leader: complete('10.0.0.1:8300'),
    leaderSince: 0,
    members: PENDING,
    raft: PENDING,
    self: PENDING,
    ...change,
  });

  it('stays the same as long as it answers', () => {
    expect(chooseReader([view('a'), view('b')], 'b', 10_000)).toBe('b');
    expect(chooseReader([view('a'), view('b', { leader: failed('gone') })], 'b', 10_000)).toBe('a');
    expect(chooseReader([view('a', { leader: failed('gone') })], 'a', 10_000)).toBeNull();
  });

  it('is replaced when it has no leader for longer than an election takes', () => {
    const alone = view('b', { leader: complete(''), leaderSince: 9000 });
    expect(chooseReader([view('a'), alone], 'b', 10_000)).toBe('b');
    expect(chooseReader([view('a'), alone], 'b', 20_000)).toBe('a');
    expect(chooseReader([view('a', { leader: complete('') }), alone], 'b', 20_000)).toBe('b');
  });

  it('is polled faster only while it reports a leader that just stopped responding', () => {
    const addresses = new Map(['a', 'b', 'c'].map((node, index) => [node, `10.0.0.${index + 1}`]));
    const silent = { leader: failed('gone'), answeredAt: 100_000 };
    const pause = (servers: ServerView[], now = 101_000) => leaderPollMs(servers, 'b', addresses, now, 150);
    const usual = pause([view('a'), view('b')]);
    expect(pause([view('a', silent), view('b')])).toBeLessThan(usual / 4);
    expect(pause([view('a', silent), view('b')], 160_000)).toBe(usual);
    expect(pause([view('a', silent), view('b', { leader: complete('') })])).toBe(usual);
    expect(pause([view('a'), view('b'), view('c', silent)])).toBe(usual);
    expect(pause([view('a', silent), ...[...'cdefgb'].map((node) => view(node))])).toBeGreaterThan(usual);
  });

  it('is preferably a follower', () => {
    const leader = view('a', { self: complete({ stats: { lastContactMs: 0 } }) });
    expect(
      chooseReader([leader, view('b', { self: complete({ stats: { lastContactMs: 12 } }) })], null, 0),
    ).toBe('b');
    expect(chooseReader([leader], null, 0)).toBe('a');
  });
});

describe('an idle cluster', () => {
  const { signal } = new AbortController();
  const newObserver = () => new Observer(openCluster(threeServers(), { connector: {} as HostConnector }));
  const setClock = (ms: number) => vi.spyOn(performance, 'now').mockReturnValue(ms);
  afterEach(() => vi.restoreAllMocks());

  it('is asked for its leader quickly only after an event, and during a change', async () => {
    const observer = newObserver();
    const run = vi.spyOn(Poller.prototype, 'run').mockResolvedValue();
    let isChanging = false;
    const watch = new DatacenterWatch(
      observer,
      'dc1',
      () => undefined,
      () => isChanging,
    );
    await watch.run(signal);
    const [leaderPoller] = run.mock.contexts as Poller[];
    const pauseAt = (ms: number, leader: string) => {
      setClock(ms);
      vi.spyOn(observer, 'read').mockResolvedValue(complete(leader));
      return leaderPoller?.ask(signal);
    };
    const [old, next] = ['10.0.0.1:8300', '10.0.0.2:8300'];
    expect([await pauseAt(0, old), await pauseAt(60_000, old)]).toEqual([150, 1500]);

    const kick = vi.spyOn(Poller.prototype, 'kick');
    expect([await pauseAt(61_000, ''), await pauseAt(65_000, next)]).toEqual([150, 150]);
    expect(new Set(kick.mock.contexts).size).toBeGreaterThanOrEqual(9);
    expect(await pauseAt(120_000, next)).toBe(1500);

    isChanging = true;
    expect(await pauseAt(180_000, next)).toBe(150);
  });

  it('has a quiet host only while its events are followed, and none has come for a while', async () => {
    const [stream, onStir, end] = [new PassThrough(), vi.fn(), new AbortController()];
    const events = new ContainerEvents({ use: async () => stream as never }, onStir);
    setClock(0);
    const running = events.run(end.signal);
    await nextTurn();
    const isQuietAt = (ms: number) => setClock(ms) && events.isQuiet;
    expect([isQuietAt(1000), isQuietAt(30_000)]).toEqual([false, true]);
    stream.write('{"Action":"die"}');
    await expect.poll(() => onStir.mock.calls.length).toBe(1);
    expect([isQuietAt(31_000), isQuietAt(60_000)]).toEqual([false, true]);
    stream.end();
    await expect.poll(() => onStir.mock.calls.length).toBe(2);
    expect(isQuietAt(120_000)).toBe(false);
    end.abort();
    await running;
  });

  it('has its containers read again only after a change, and at most every ten seconds', async () => {
    const notify = vi.fn();
    const pulses = new Pulses(newObserver(), notify);
    const noticesAt = async (seconds: number, Status: string) => {
      setClock(seconds * 1000);
      const docker = async () => ({ listContainers: async () => [{ Id: 'a', State: 'running', Status }] });
      await pulses.list({ host: { name: 'docker01' }, docker } as unknown as HostConnection);
      return notify.mock.calls.length;
    };
    expect(await noticesAt(0, 'Up 2 minutes (healthy)')).toBe(1);
    expect(await noticesAt(60, 'Up 3 minutes (healthy)')).toBe(1);
    expect(await noticesAt(62, 'Up 3 minutes (unhealthy)')).toBe(2);
    expect(await noticesAt(64, 'Up 1 second (unhealthy)')).toBe(2);
    expect(await noticesAt(72, 'Up 9 seconds (unhealthy)')).toBe(3);
  });
});

describe('the connection to a host', () => {
  const host = { name: 'docker01' } as Host;

  function link(answers: (() => RaftyardError)[]) {
    let dialled = 0;
    const problems: (string | null)[] = [];
    const connector: HostConnector = {
      connect: () => {
        const answer = answers[dialled];
        dialled += 1;
        return Promise.reject(answer?.() ?? new Error('no answer left'));
      },
      close: () => Promise.resolve(),
    };
    const made = new HostLink(host, {
      connector,
      onRequest: () => undefined,
      onLogin: (login) => problems.push(login.state === 'complete' ? null : english(login.gap.reason)),
    });
    const ask = () => made.use(new AbortController().signal, async () => true);
    return { made, ask, problems, dialled: () => dialled };
  }

  it('asks about a changed key once, until it is resumed', async () => {
    const changed = () => new RaftyardError('host-key-changed', 'another key', { host: 'docker01' });
    const { made, ask, problems, dialled } = link([changed, changed]);
    await expect(ask()).rejects.toMatchObject({ code: 'host-key-changed' });
    await expect(ask()).rejects.toMatchObject({ code: 'host-key-changed' });
    expect(dialled()).toBe(1);
    expect(problems).toEqual(['another key']);
    made.retryRefused();
    await expect(ask()).rejects.toMatchObject({ code: 'host-key-changed' });
    expect(dialled()).toBe(2);
  });

  it('keeps the reason of a refusal when earlier work succeeds after it', async () => {
    const lease = { connection: {} as HostConnection, release: () => undefined };
    const made = new HostLink(host, {
      connector: { connect: async () => lease, close: async () => undefined },
      onLogin: () => undefined,
    });
    const { signal } = new AbortController();
    const refused = made.use(signal, () => Promise.reject(new RaftyardError('auth-failed', 'not sent')));
    await made.use(signal, () => refused.catch(() => undefined));
    expect(made.login).toMatchObject({ gap: { code: 'auth-failed', reason: 'not sent' } });
  });

  it('keeps retrying an unreachable host', async () => {
    const away = () => new RaftyardError('host-unreachable', 'away', { retryable: true });
    const { ask, problems, dialled } = link([away, away]);
    await expect(ask()).rejects.toMatchObject({ code: 'host-unreachable' });
    await expect(ask()).rejects.toMatchObject({ code: 'host-unreachable' });
    expect(dialled()).toBe(2);
    expect(problems).toEqual(['away', 'away']);
  });

  it('ends a request immediately when it is cancelled', async () => {
    const connector = { connect: () => new Promise<never>(() => undefined), close: () => Promise.resolve() };
    const waiting = new HostLink(host, { connector });
    const end = new AbortController();
    const answer = waiting.use(end.signal, async () => true);
    end.abort();
    await expect(answer).rejects.toMatchObject({ code: 'cancelled' });
  });
});

describe('reading Docker and Consul output', () => {
  it('finds containers by name, or else by Raftyard’s labels', () => {
    const node = { name: 'node1', container: 'consul01' } as Node;
    const entry = (name: string, labels: Record<string, string>) =>
      ({ Names: [`/${name}`], Labels: labels, State: 'running' }) as never;
    const ours = { 'raftyard.cluster': 'id', 'raftyard.node': 'node1' };
    expect(containerOf([entry('other', ours)], 'id', node)).toBeDefined();
    expect(containerOf([entry('other', ours)], 'another', node)).toBeUndefined();
    expect(containerOf([entry('consul01', {})], 'id', node)).toBeDefined();
    expect(['running', 'paused', 'restarting', 'created', 'dead'].map(containerState)).toEqual([
      'running',
      'paused',
      'restarting',
      'exited',
      'exited',
    ]);
  });

  it('reads an exited container’s log once for the cause, and again after the next exit', async () => {
    const node = { name: 'node1', container: 'consul01' } as Node;
    const host = { name: 'docker01' };
    let reads = 0;
    const logs = async (): Promise<Buffer> => {
      reads += 1;
      return Buffer.from('==> failed to parse /consul/config/c.json: unexpected end of JSON input');
    };
    const state = ['exited', 'exited', 'running', 'exited'];
    const listContainers = async () => [{ Id: 'a', Names: ['/consul01'], Labels: {}, State: state.shift() }];
    const docker = { listContainers, getContainer: () => ({ logs }) };
    const connection = { host, docker: async () => docker } as unknown as HostConnection;
    const read = containerReader(threeServers(), node);
    const reported: (string | undefined)[] = [];
    while (state.length > 0) {
      const { cause } = await read(connection);
      reported.push(cause && english(cause.message));
    }
    expect(reported).toEqual([
      expect.stringContaining(
        'node1 cannot start: its configuration file /consul/config/c.json is not valid',
      ),
      expect.stringContaining('node1 cannot start'),
      undefined,
      expect.stringContaining('node1 cannot start'),
    ]);
    expect(reads).toBe(2);
  });

  const lost = new RaftyardError('connection-lost', 'cannot open an SSH channel: No response from server');
  const late = new RaftyardError('timeout', 'Docker did not respond within 10 s');

  // biome-ignore format: one case per line
  it.each<[string, RaftyardError, () => Promise<unknown>, string]>([
    ['the host for a dead SSH channel', lost, () => Promise.reject(lost), 'host-unreachable'],
    ['the host if a command times out too', late, () => Promise.reject(late), 'host-unreachable'],
    ['Docker for its silence if SSH works', late, async () => ({ code: 0 }), 'timeout'],
    ['Docker for a lost request if SSH works', lost, async () => ({ code: 0 }), 'connection-lost'],
  ])('blames %s', async (_, error, exec, code) => {
    const connection = { host: { name: 'docker01' }, exec } as unknown as HostConnection;
    const read = containerReader(threeServers(), { name: 'node1' } as Node, () => Promise.reject(error));
    await expect(read(connection)).rejects.toMatchObject({ code });
  });
});
