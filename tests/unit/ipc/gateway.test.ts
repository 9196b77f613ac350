import { describe, expect, it } from 'vitest';
import {
  type Handlers,
  type IpcMainLike,
  isOurs,
  openGateway,
  type SenderLike,
  type SomeHandlers,
  sanitiseForDisplay,
  withRest,
} from '../../../src/main/ipc/gateway.js';
import { OnDemand } from '../../../src/main/ipc/on-demand.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { channels, PREFIX } from '../../../src/shared/ipc/index.js';

const ORIGIN = 'raftyard-app://app';
const from = (url: string, parent: unknown = null): SenderLike => ({ senderFrame: { url, parent } });
const OURS = from(`${ORIGIN}/index.html`);

/** The gateway with these handlers; what it logs, and a way to call it as Electron does. */
function gateway(some: SomeHandlers) {
  const handlers = some as Handlers;
  const listeners = new Map<string, Parameters<IpcMainLike['handle']>[1]>();
  const logged: string[] = [];
  openGateway(
    {
      ipc: { handle: (channel, listener) => listeners.set(channel, listener) },
      origin: ORIGIN,
      log: (level, text) => logged.push(`${level} ${text}`),
    },
    () => handlers,
  );
  const call = async (channel: string, payload?: unknown, sender = OURS): Promise<unknown> =>
    await listeners.get(`${PREFIX}${channel}`)?.(sender, payload);
  return { listeners, logged, call };
}

describe('the IPC sender', () => {
  it('must be the app’s own top-level page', () => {
    expect(isOurs(OURS, ORIGIN)).toBe(true);
    expect(isOurs(from(ORIGIN), ORIGIN)).toBe(true);
    for (const stranger of [
      from('raftyard-app://app.evil/index.html'),
      from('raftyard-app://application/'),
      from('https://app/index.html'),
      from('data:text/html,x'),
      from(''),
      // A frame within our page is another page.
      from(`${ORIGIN}/index.html`, {}),
      { senderFrame: null },
    ])
      expect(isOurs(stranger, ORIGIN), JSON.stringify(stranger)).toBe(false);
  });

  it('is rejected and logged before the handler runs, if untrusted', async () => {
    let heard = 0;
    const { call, logged } = gateway({
      'cluster-list:list': () => {
        heard += 1;
        return [];
      },
    });
    const answer = await call('cluster-list:list', undefined, from('https://example.org/'));
    expect(answer).toMatchObject({ ok: false, error: { code: 'usage' } });
    expect(heard).toBe(0);
    expect(logged).toEqual([expect.stringContaining('cluster-list:list: refused')]);
  });
});

describe('an IPC request', () => {
  it('has a listener for every channel of the contract', () => {
    const names = Object.keys(channels).map((channel) => `${PREFIX}${channel}`);
    expect([...gateway({}).listeners.keys()]).toEqual(names);
  });

  it('is validated before the handler gets it', async () => {
    const got: unknown[] = [];
    const { call } = gateway({
      'kv:value': (request) => {
        got.push(request);
        return null;
      },
    });
    for (const junk of [
      undefined,
      null,
      'x',
      {},
      { datacenter: 1, key: 'a' },
      { datacenter: 'dc1', key: '' },
    ])
      expect(await call('kv:value', junk)).toMatchObject({ ok: false, error: { code: 'usage' } });
    expect(got).toEqual([]);
    expect(await call('kv:value', { datacenter: 'dc1', key: 'a' })).toEqual({ ok: true, value: null });
    expect(got).toEqual([{ datacenter: 'dc1', key: 'a' }]);
  });
});

describe('an error', () => {
  it('is returned with its code, host and hint', async () => {
    const { call, logged } = gateway({
      'cluster-list:list': () => {
        throw new RaftyardError('io', 'the disk is full', { host: 'docker01', hint: 'Make room.' });
      },
    });
    expect(await call('cluster-list:list')).toMatchObject({
      ok: false,
      error: { code: 'io', message: 'the disk is full', host: 'docker01', hint: 'Make room.' },
    });
    expect(logged).toEqual([]);
  });

  it('that is internal is logged with its stack trace, which is not returned', async () => {
    const { call, logged } = gateway({
      'cluster-list:list': () => Promise.reject(new TypeError('x is undefined')),
    });
    const answer = await call('cluster-list:list');
    expect(answer).toMatchObject({ ok: false, error: { code: 'internal' } });
    expect(JSON.stringify(answer)).not.toContain('gateway.test');
    expect(logged.join()).toContain('gateway.test');
  });
});

describe('data sent to the page', () => {
  const ODD = '\u001b]0;owned\u0007\u001b[31m<b>\u202etxt';

  it('is sanitized for display, except on verbatim channels', () => {
    expect(
      sanitiseForDisplay('cluster:plan', { issues: [{ message: `Container ${ODD}` }], [ODD]: 1, none: null }),
    ).toEqual({
      issues: [{ message: 'Container <b>txt' }],
      '<b>txt': 1,
      none: null,
    });
    expect(sanitiseForDisplay('live:state', [ODD, 'a\tb\nc'])).toEqual(['<b>txt', 'a\tb\nc']);
    for (const channel of ['document:open', 'kv:value', 'logs:lines'])
      expect(sanitiseForDisplay(channel, ODD)).toBe(ODD);
  });

  it('is sanitized in both responses and errors', async () => {
    const { call } = gateway({
      'app:info': () => {
        throw new RaftyardError('usage', `no host ${ODD}`);
      },
    });
    expect(JSON.stringify(await call('app:info'))).toContain('no host <b>txt');
  });
});

describe('handlers that are loaded on demand', () => {
  it('are loaded once, on the first request, and keep the order of queued requests', async () => {
    const happened: string[] = [];
    const rest = new OnDemand(async () => {
      await new Promise((done) => setImmediate(done));
      happened.push('loaded');
      const handlers: SomeHandlers = {
        'live:start': () => void happened.push('start'),
        'live:stop': () => void happened.push('stop'),
      };
      return { handlers: handlers as Handlers };
    });
    const { call } = gateway(withRest({ 'cluster-list:list': () => [] }, rest));
    rest.ifLoaded(() => happened.push('too early'));
    expect(await call('cluster-list:list')).toEqual({ ok: true, value: [] });
    await new Promise((done) => setImmediate(done));
    expect(rest.current).toBeUndefined();
    const started = call('live:start', { text: 'x' });
    rest.ifLoaded(() => happened.push('page ended'));
    await Promise.all([started, call('live:stop')]);
    expect(happened).toEqual(['loaded', 'start', 'page ended', 'stop']);
  });
});
