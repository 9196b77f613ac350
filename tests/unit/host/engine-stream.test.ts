/** A malicious or broken engine, simulated by a real server, cannot crash the process, exhaust memory or stall a run. */
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import Docker from 'dockerode';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LogSplitter } from '../../../src/main/features/logs/log-lines.js';
import { pull } from '../../../src/main/host/docker/pull.js';
import { chunksOf, outputOf } from '../../../src/main/host/docker/stream.js';
import { measuredMs } from '../../../src/shared/values/index.js';

let server: Server;
let docker: Docker;
let answer: (response: ServerResponse) => void = () => undefined;

beforeAll(async () => {
  server = createServer((request, response) => {
    request.resume();
    answer(response);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  docker = new Docker({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, protocol: 'http' });
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

const pulled = async (signal = new AbortController().signal): Promise<readonly number[]> => {
  const reported: number[] = [];
  await pull(docker, 'consul:1.22', {
    signal,
    host: 'docker01',
    onBytes: (current) => reported.push(current),
  });
  return reported;
};

/** Frames as the engine sends them. @param announced what the header says of the payload's length */
const frame = (payload: Buffer, announced = payload.length, stream = 1): Buffer => {
  const header = Buffer.alloc(8);
  header[0] = stream;
  header.writeUInt32BE(announced, 4);
  return Buffer.concat([header, payload]);
};

describe('an image pull', () => {
  it('sums the progress of the layers, however the lines are chunked', async () => {
    answer = (response) => {
      const lines = [
        { status: 'Pulling from library/consul' },
        { id: 'a', status: 'Downloading', progressDetail: { current: 1, total: 10 } },
        { id: 'b', progressDetail: { current: 2, total: 10 } },
        { id: 'a', progressDetail: { current: 5, total: 10 } },
      ];
      const text = lines.map((line) => `${JSON.stringify(line)}\r\n`).join('');
      response.write(text.slice(0, 70));
      setImmediate(() => response.end(text.slice(70)));
    };
    expect(await pulled()).toEqual([1, 3, 7]);
  });

  it.each(['<html>proxy error</html>\n', 'null\n', '7\n', '{"id":\n', 'x'.repeat(200_000)])(
    'fails and names the host if the engine responds %.20j',
    async (text) => {
      answer = (response) => void response.write(text);
      await expect(pulled()).rejects.toMatchObject({ code: 'docker-failed', host: 'docker01' });
    },
  );

  it('fails with the engine’s message', async () => {
    answer = (response) => void response.write('{"errorDetail":{},"error":"manifest unknown"}\n');
    await expect(pulled()).rejects.toThrow('manifest unknown');
  });

  it('is cancelled before and during the answer', async () => {
    for (const begin of [() => undefined, (response: ServerResponse) => void response.write('{}\n')]) {
      const controller = new AbortController();
      answer = (response) => {
        begin(response);
        setTimeout(() => controller.abort(Object.assign(new Error('stop'), { code: 'cancelled' })), 50);
      };
      await expect(pulled(controller.signal)).rejects.toMatchObject({ code: 'cancelled' });
    }
  });
});

describe('output of containers', () => {
  it('is passed on before a frame is complete, which may be 4 GB', () => {
    const lines: string[] = [];
    const splitter = new LogSplitter(false, ({ text }) => lines.push(text));
    splitter.take(frame(Buffer.from('first\nsec'), 0xffffffff));
    expect(lines).toEqual(['first']);
    splitter.take(Buffer.from('ond\n'));
    expect(lines).toEqual(['first', 'second']);
  });

  it('is split into stdout and stderr, with a limit on the total size', async () => {
    const both = Buffer.concat([frame(Buffer.from('out')), frame(Buffer.from('err'), 3, 2)]);
    const bytewise = Readable.from([...both].map((byte) => Buffer.from([byte])));
    expect(await outputOf(bytewise, {})).toEqual({ stdout: 'out', stderr: 'err' });
    const endless = Readable.from(
      (function* () {
        for (;;) yield frame(Buffer.alloc(65_536));
      })(),
    );
    await expect(outputOf(endless, { maxBytes: 1 << 20 })).rejects.toMatchObject({ code: 'docker-failed' });
    expect(endless.destroyed).toBe(true);
  });

  it('times out when idle, even if a broken stream emits no event', async () => {
    const silent = new Readable({ read: () => undefined, destroy: () => undefined });
    const reading = (async () => {
      for await (const _ of chunksOf(silent, { silenceMs: 30, host: 'docker01' }));
    })();
    await expect(reading).rejects.toMatchObject({ code: 'timeout', host: 'docker01' });
  });
});

it('reads no duration out of a long text', () => {
  // Scanning the whole input would take 15 minutes.
  expect(measuredMs('1'.repeat(700_000))).toBeNull();
  expect(measuredMs('1m2.5s')).toBe(62_500);
});
