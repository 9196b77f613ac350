/** Large responses, over real HTTP from a stand-in agent on the loopback. */
import { createServer, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { consulApi } from '../../../src/main/consul/client.js';
import { openCluster } from '../../../src/main/engine/access/index.js';
import { Observer } from '../../../src/main/engine/observe/observer.js';
import { follow } from '../../../src/main/features/watch/blocking.js';
import { readFrom } from '../../../src/main/features/watch/reader.js';
import { ChannelAgent, readBody, sendHttp, TooLarge } from '../../../src/main/host/ssh/agent.js';
import { curlRequest } from '../../../src/main/host/ssh/curl.js';
import type { ExecOptions, HostConnection, HttpRequest } from '../../../src/main/host/types.js';
import { english } from '../../../src/shared/text/index.js';
import { healthy, liveStateOf } from '../live/fixture.js';
import { threeServers } from '../plan/fixture.js';

let respond: (response: ServerResponse, path: string) => void;
const server = createServer((request, response) => respond(response, request.url ?? ''));
const agent = new ChannelAgent(
  async () => connect((server.address() as AddressInfo).port, '127.0.0.1'),
  false,
);
const connection = {
  host: { name: 'docker01' },
  http: async (request: HttpRequest) =>
    await readBody(await sendHttp(agent, 'docker01', request), 'docker01'),
} as unknown as HostConnection;
const api = consulApi(connection);

beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

function answerWith(json: unknown): void {
  const body = JSON.stringify(json);
  expect(body.length).toBeGreaterThan(8 * 1024 * 1024);
  respond = (response) => response.end(body);
}

function endlessly(response: ServerResponse): void {
  const chunk = Buffer.alloc(1024 * 1024, ' ');
  response.on('drain', () => response.write(chunk)).write(chunk);
}

const NAMES = Array.from({ length: 100_000 }, (_, index) => `vault/${String(index).padStart(98, 'k')}`);

describe('large listings', { timeout: 60_000 }, () => {
  it('reads 2,000 checks with 4 KiB of output each', async () => {
    const check = {
      Node: 'node1',
      Status: 'critical',
      ServiceID: '',
      ServiceName: '',
      Output: '{"a":[1,2]},'.repeat(342),
    };
    answerWith(Array.from({ length: 2000 }, (_, index) => ({ ...check, CheckID: `c${index}` })));
    expect((await api.checks()).value).toHaveLength(2000);
    expect(await api.health('node1')).toHaveLength(2000);
  });

  it('lists and counts 100,000 keys', async () => {
    answerWith(NAMES);
    expect(await api.countKeys()).toBe(100_000);
    expect(await api.kvKeys('vault/')).toHaveLength(100_000);
  });

  it('reads 100,000 keys with their values', async () => {
    answerWith(
      NAMES.map((Key) => ({ LockIndex: 0, Key, Flags: 0, Value: 'dg==', CreateIndex: 1, ModifyIndex: 1 })),
    );
    expect((await api.kvTree('')).size).toBe(100_000);
  });

  it('refuses an endless response, and sooner if it is not a listing', async () => {
    respond = endlessly;
    await expect(api.leader()).rejects.toThrow('larger than 8 MB');
    await expect(api.kvRead('a?keys')).rejects.toThrow('larger than 8 MB');
    await expect(api.checks()).rejects.toThrow('larger than 128 MB');
  });

  it('does not parse millions of tiny values', async () => {
    respond = (response) => response.end(`["\\"",${'{},'.repeat(3_000_000)}{}]`);
    await expect(api.checks()).rejects.toThrow('more than 4000000 values');
  });

  it('has the same limit through the curl of a host', async () => {
    const through = (body: string) => ({
      host: connection.host,
      exec: async (_argv: readonly string[], { maxBytes = 0 }: ExecOptions = {}) => {
        const all = `HTTP/1.1 200 OK\r\n\r\n${body}`;
        return {
          code: 0,
          stdout: all.slice(0, maxBytes),
          stderr: '',
          truncated: all.length > maxBytes,
          as: 'none' as const,
        };
      },
    });
    const request = { method: 'GET', port: 8500, path: '/', maxBytes: 4 } as const;
    expect(await curlRequest(through('true'), request)).toMatchObject({ status: 200, body: 'true' });
    await expect(curlRequest(through('false'), request)).rejects.toBeInstanceOf(TooLarge);
  });
});

describe('a listing that the live view cannot read', () => {
  it('is a problem until it is read again', async () => {
    const connector = {
      connect: async () => ({ connection, release: () => undefined }),
      close: async () => undefined,
    };
    const observer = new Observer(openCluster(threeServers(), { connector }));
    const [source] = observer.servers('dc1');
    if (source === undefined) throw new Error('no server');
    observer.evidence = healthy();
    const output = () =>
      liveStateOf(observer.evidence).problems.map(
        ({ severity, message }) => `${severity}: ${english(message)}`,
      );
    const end = new AbortController();
    respond = (response) => response.writeHead(500).end('broken');
    const reading = readFrom(observer, source, end.signal, () => undefined);
    try {
      await expect
        .poll(output, { timeout: 10_000 })
        .toEqual([
          expect.stringMatching(/^error: the health checks of dc1 cannot be read.*500.*broken$/),
          expect.stringMatching(/^error: the services of dc1 cannot be read.*500.*broken$/),
        ]);
      respond = (response, path) => response.end(path.includes('/services') ? '{}' : '[]');
      await expect.poll(output, { timeout: 10_000 }).toEqual([]);
    } finally {
      end.abort();
      await reading;
    }
  }, 30_000);

  it('is reported at once and not downloaded again for a minute if it is too large', async () => {
    const failures: unknown[] = [];
    const error = new TooLarge(1, 'docker01');
    const poller = follow(
      () => Promise.reject(error),
      () => undefined,
      { onFailure: (one) => failures.push(one) },
    );
    expect(await poller.ask(new AbortController().signal)).toBe(60_000);
    expect(failures).toEqual([error]);
  });
});
