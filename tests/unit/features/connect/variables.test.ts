import { expect, it } from 'vitest';
import { pastedVariables } from '../../../../src/shared/features/connect/pasted.js';
import { parseProxy, proxyVariable } from '../../../../src/shared/values/proxy.js';

const read = (text: string) => pastedVariables(text.replaceAll('NAME', 'CONSUL_HTTP_TOKEN'));

it.each([
  ['export NAME=one\n#export NAME=two\nREM set NAME=two\n:: NAME=two\n<#\nNAME=two\n#>', 'one'],
  ['NAME=one # NAME=two', 'one'],
  ['NAME=a#b&c', 'a#b&c'],
  ['NAME=\'a $b #c\'"d"\\ e', 'a $b #cd e'],
  ['set "NAME=a&b"', 'a&b'],
  ['C:\\>set NAME=a b', 'a b'],
  ['setx NAME "one"', 'one'],
  ['set -gx NAME one;', 'one'],
  ['setenv NAME one', 'one'],
  ["$Env:NAME = 'one'", 'one'],
  ['$ declare -x NAME="one"', 'one'],
  ['me@host:~$ OTHER=1 NAME=one consul members', 'one'],
  ['  - "NAME=one"', 'one'],
  ['  NAME: one', 'one'],
  ['  -e NAME=one \\', 'one'],
  ['docker run -e NAME=one -e OTHER=1', 'one'],
  ['NAME=one; export NAME', 'one'],
  ['T=one && export NAME="$T"', 'one'],
  ['NAME=one\nunset NAME', ''],
  ['NAME=$(cat /run/token)', 'file:/run/token'],
  ['NAME="$(< "$HOME/my token")"', 'file:~/my token'],
  ['NAME=`cat ~/token`', 'file:~/token'],
  ['$env:NAME = (Get-Content C:\\token)', 'file:C:\\token'],
  ['NAME=$SHOP_TOKEN', 'env:SHOP_TOKEN'],
])('reads %j', (text, value) => {
  expect(read(text)).toEqual({ variables: { CONSUL_HTTP_TOKEN: value }, unread: [] });
});

it.each([
  'NAME=one\nNAME=$(vault read -field=token consul/creds/ops)',
  'NAME=$(cat relative)',
  'NAME=$(cat /token | head -1)',
  'NAME=$(cat /one /two)',
  'NAME=one$OTHER',
  'NAME="open',
  'NAME=“one”',
  'NAME=one two',
  'NAME=one;two',
  'NAME=one\\\ntwo',
  'set NAME=%OTHER%',
  '$env:NAME = Read-Host',
  'read -s NAME',
  'if true; then NAME=one; fi',
])('names what it does not understand in %j', (text) => {
  expect(read(text)).toEqual({ variables: { CONSUL_HTTP_TOKEN: '' }, unread: ['CONSUL_HTTP_TOKEN'] });
});

it.each<readonly [string, string, string | undefined]>([
  ['https://a.shop.test', '', 'HTTPS_PROXY'],
  ['http://a.shop.test', 'hop.test,.a.shop.test,shop.test:443', 'http_proxy'],
  ['https://a.shop.test', 'other.test, SHOP.test', undefined],
  ['https://a.shop.test', '*.shop.test:443', undefined],
  ['https://a.shop.test', '*', undefined],
  ['https://192.0.2.7', 'shop.test,192.0.2.0/24', undefined],
  ['https://192.0.2.7', '192.0.2.8', 'HTTPS_PROXY'],
  ['https://[2001:db8::1]:8501', '[2001:db8::1]:8501', undefined],
  ...['localhost', '127.0.0.2', '[::1]', '[::ffff:127.0.0.1]', '0.0.0.0'].map(
    (host) => [`https://${host}`, '', undefined] as const,
  ),
])('selects the proxy of %s with NO_PROXY=%s', (address, NO_PROXY, variable) => {
  expect(proxyVariable(address, { HTTPS_PROXY: 'p', http_proxy: 'p', NO_PROXY })).toBe(variable);
});

it('separates a proxy from its login', () => {
  expect(parseProxy('me:p%40ss@proxy.test:3128')).toEqual({
    origin: 'http://proxy.test:3128',
    login: 'me:p@ss',
  });
  for (const other of ['socks5://proxy.test', 'http://me:12/34@proxy.test', ''])
    expect(parseProxy(other)).toBeNull();
});
