/** The accepted files, and the keys that result, are those of `consul kv import` in Consul 1.16.3 unless a test says otherwise. */
import { describe, expect, it } from 'vitest';
import { exportedKeys, kvMethods } from '../../../src/main/consul/kv.js';
import { importedKeys } from '../../../src/main/consul/kv-import.js';
import { english } from '../../../src/shared/text/index.js';
import { decodeText, FILE_KINDS } from '../../../src/shared/user-files.js';

const read = (file: string | Buffer): string[][] =>
  [...importedKeys('keys.json', decodeText('keys.json', Buffer.from(file), FILE_KINDS.kvImport)).keys].map(
    ([key, { flags, base64 }]) => [key, flags, base64],
  );

describe('a key/value import', () => {
  it.each([
    ['null', []],
    ['[{"key":"a"}]', [['a', '0', '']]],
    ['[{"key":"a/","value":null,"flags":null}]', [['a/', '0', '']]],
    ['[{"Key":"a","Flags":3,"Value":"YQ==","LockIndex":0,"Session":"x"}]', [['a', '3', 'YQ==']]],
    ['[{"KEY":"a","key":"b","Key":null}]', [['b', '0', '']]],
    ['[{"key":"a","value":"YW\\nJj\\r\\nZA=="}]', [['a', '0', 'YWJjZA==']]],
    ['[{"key":"a","value":"YR=="}]', [['a', '0', 'YQ==']]],
    ['[{"key":"./a//b/../c//"}]', [['a/c/', '0', '']]],
    ['[{"key":"a b?c#d%20"}]', [['a b?c#d%20', '0', '']]],
    ['[{"key":"a\\ud800"}]', [['a\ufffd', '0', '']]],
    ['[{"key":"a","flags":18446744073709551615}]', [['a', '18446744073709551615', '']]],
    ['[{"key":"a","namespace":"","partition":"p"}]', [['a', '0', '']]],
    ['[{"key":"a"},{"key":"a","value":"YQ=="}]', [['a', '0', 'YQ==']]],
  ])('reads %s', (file, keys) => expect(read(file)).toEqual(keys));

  it('also reads the encodings of Windows, which Consul refuses', () => {
    const file = '\ufeff[{"key":"应用"}]';
    for (const bytes of [
      Buffer.from(file),
      Buffer.from(file, 'utf16le'),
      Buffer.from(file, 'utf16le').swap16(),
    ])
      expect(read(bytes)).toEqual([['应用', '0', '']]);
  });

  it('reads an export back', () => {
    const keys = new Map([['a/"flags": "1"', { flags: '18446744073709551615', base64: '/wA=' }]]);
    expect(importedKeys('keys.json', exportedKeys(keys))).toEqual({ keys, warnings: [] });
  });

  it('refuses a GBK file and names that would become one, of which Consul loses keys', () => {
    expect(() => read(Buffer.from('[\n{"key":"\xd6\xd0"}]', 'latin1'))).toThrow('not UTF-8 text: line 2');
    expect(() => read('[{"key":"a//b"},{"key":"a/b"}]')).toThrow('a//b and a/b (entry 2) would both be');
    expect(() => read('[{"key":"\\ufffd"},{"key":"\\ufffd"}]')).toThrow('would both be');
  });

  it('reads a value with millions of escapes, and names the line of a syntax error after it', () => {
    const entry = `{"key":"a","flags":18446744073709551615,"value":"${'\\/'.repeat(12_000_000)}"}`;
    expect(read(`[${entry}]`)[0]?.[2]).toHaveLength(12_000_000);
    expect(() => read(`[\n${entry},\n]`)).toThrow('not valid JSON at line 2');
  }, 60_000);

  it('refuses deep nesting before parsing, but not brackets in a key', () => {
    expect(() => read('['.repeat(101))).toThrow('the limit is 2000000, on 100 levels');
    const key = `\\"${'['.repeat(200)}\\`;
    expect(read(JSON.stringify([{ key }]))).toEqual([[key, '0', '']]);
  });

  it('warns of names that change or are repeated', () => {
    const { warnings } = importedKeys('keys.json', '[{"key":"a//b"},{"key":"c"},{"key":"c"}]');
    expect(warnings.map(english).join()).toMatch(/a\/\/b → a\/b.*the last is used: c$/);
  });

  it.each([
    ['null', 'entry 2 has no key'],
    ['{"key":1}', 'entry 2 has no key'],
    ['{"key":"/a"}', 'entry 2 ("/a"): a key must not begin with /'],
    ['{"key":"a/../"}', 'entry 2 ("a/../"): Consul does not accept this key'],
    ['{"key":"../a"}', 'entry 2 ("../a"): Consul does not accept this key'],
    ['{"key":"a\\tb"}', 'entry 2 ("a\\tb"): Consul does not accept this key'],
    ['{"key":"a","value":"hello"}', 'entry 2 ("a"): the value is not base64'],
    ['{"key":"a","value":"-_8="}', 'entry 2 ("a"): the value is not base64'],
    ['{"key":"a","value":1234}', 'entry 2 ("a"): the value is not base64'],
    ['{"key":"a","flags":-1}', 'entry 2 ("a"): flags must be an unsigned 64-bit integer'],
    ['{"key":"a","flags":18446744073709551616}', 'entry 2 ("a"): flags must be an unsigned 64-bit integer'],
    ['{"key":"a","namespace":"x"}', 'entry 2 ("a"): namespaces require Consul Enterprise'],
  ])('names the entry %s', (entry, message) =>
    expect(() => read(`[{"key":"ok"},${entry}]`)).toThrow(message),
  );

  it.each([
    [' \n', 'the file is empty'],
    ['{}', 'the file is not a list of keys'],
    ['[\n{"key":"a"},\n]', 'the file is not valid JSON at line 2'],
    ['[\n{"key":"a"}\n{"key":"b"}\n]', 'the file is not valid JSON at line 3'],
    ['[\n{"key":"a",\n"flags":NaN}]', 'the file is not valid JSON at line 3'],
  ])('refuses the file %j', (file, message) => expect(() => read(file)).toThrow(message));
});

it('reads the keys of an export in consistent mode', async () => {
  const paths: string[] = [];
  const send = async (_method: string, path: string) => {
    paths.push(path);
    return { status: paths.length === 1 ? 404 : 400, headers: {} };
  };
  const [requester, host] = [{ send }, 'docker01'] as unknown as Parameters<typeof kvMethods>;
  await kvMethods(requester, host).kvTree('app/', { datacenter: 'dc1' });
  expect(paths[0]).toBe('/v1/kv/app/?recurse&dc=dc1&consistent');
});
