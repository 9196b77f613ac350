/** Values that do not fit into a transaction. */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { consulApi } from '../../../src/main/consul/client.js';
import type { HostConnection, HttpRequest } from '../../../src/main/host/types.js';

it.each([true, false])(
  'writes 512 KiB as raw bytes with check-and-set, and Consul returns %s',
  async (done) => {
    const value = Buffer.alloc(512 * 1024, 0xff);
    const sent: unknown[] = [];
    const connection = {
      host: { name: 'docker01' },
      async httpStream({ path, headers }: HttpRequest, body: Readable) {
        sent.push(path, headers?.['content-length'], value.equals(await buffer(body)));
        return Object.assign(Readable.from([Buffer.from(`${done}`)]), { statusCode: 200, headers: {} });
      },
    } as unknown as HostConnection;
    const change = {
      key: 'a/b c',
      before: { base64: '', flags: '0', modifyIndex: 7 },
      after: { base64: value.toString('base64'), flags: '42' },
    };
    expect(await consulApi(connection).kvCommit([change], { datacenter: 'dc1' })).toBe(done);
    expect(sent).toEqual(['/v1/kv/a/b%20c?cas=7&flags=42&dc=dc1', '524288', true]);
  },
);
