/** An agent that validates key names, imitated after https://github.com/hashicorp/consul/pull/23185 and pull/22939. */

import { expect, it } from 'vitest';
import { consulApi } from '../../../src/main/consul/client.js';
import type { HostConnection, HttpRequest, HttpResponse } from '../../../src/main/host/types.js';
import { refuseOddName } from '../../../src/main/operations/kv/plan.js';
import { isRejectedName } from '../../../src/shared/live/key-paths.js';

const KEYS = ['/root', ' first', 'a/last ', 'a/../up', 'a/..%2Fup'];

function agent(headers: HttpResponse['headers'] = {}) {
  const http = async ({ path }: HttpRequest): Promise<HttpResponse> => {
    if (path.startsWith('/v1/txn'))
      return { status: 400, headers: {}, body: 'Invalid key in transaction: invalid key name' };
    const prefix = decodeURIComponent(path.slice('/v1/kv/'.length, path.indexOf('?')));
    if (/^[ /]| $|\.\./.test(prefix)) return { status: 500, headers: {}, body: 'invalid key name' };
    if (path.includes('?index=')) return { status: 400, headers: {}, body: 'Invalid index' };
    const keys = KEYS.filter((key) => key.startsWith(prefix));
    const found = path.includes('?keys')
      ? keys
      : keys.map((Key) => ({ Key, Value: btoa(Key), ModifyIndex: 1, Flags: 0 }));
    return keys.length === 0
      ? { status: 404, headers, body: '' }
      : { status: 200, headers, body: JSON.stringify(found) };
  };
  return consulApi({ host: { name: 'docker01' }, http } as unknown as HostConnection);
}

it.each([
  ['annual%20report', true],
  ['a b/c%2Fd', true],
  ['v1..2%2F', true],
  ['%2E%2e', true],
  ['a.%2e', true],
  ['a/../b', true],
  ['/a', true],
  ['a ', true],
  ['annual report', false],
  ['v1..2', false],
  ['a%2Fb', false],
  ['a%2520b', false],
  ['100% a%20b', false],
  ['a+b%41', false],
])('knows whether %j is rejected', (name, rejected) => {
  expect(isRejectedName(name)).toBe(rejected);
});

it('reads existing keys whose names are no longer valid', async () => {
  const found = await agent().kvReadMany([...KEYS, 'a/absent ']);
  expect([...found].map(([key, { base64 }]) => [key, atob(base64)])).toEqual(KEYS.map((key) => [key, key]));
});

it.each([' first', 'a/last '])('lists the prefix %j', async (prefix) => {
  expect(await agent().kvKeys(prefix, undefined, true)).toEqual([prefix]);
});

it('does not take a key that ACLs may hide for a missing one', async () => {
  await expect(agent({ 'x-consul-results-filtered-by-acls': 'true' }).kvRead('a/hidden ')).rejects.toThrow(
    'cannot read',
  );
});

it('names the setting that allows changing such a key', async () => {
  await expect(agent().kvCommit([{ key: '/root', before: null, after: null }])).rejects.toMatchObject({
    message: 'Consul rejects these key names: "/root"',
    retryable: false,
    hint: { template: expect.stringContaining('disable_kv_key_validation') },
  });
});

it('refuses a new name with outer spaces only where Consul rejects them', async () => {
  const on = (rejects: boolean) => ({ rejectsOuterSpaces: async () => rejects });
  await expect(refuseOddName(on(false), '  a/b  ')).resolves.toBeUndefined();
  await expect(refuseOddName(on(true), 'a/b ')).rejects.toThrow('could not read a key');
  await expect(refuseOddName(on(false), 'a//b ')).rejects.toThrow('could not read a key');
});
