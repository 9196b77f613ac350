import { expect, it } from 'vitest';
import { parseLargeJson, TooManyValues } from '../../../src/main/consul/large-json.js';
import { MAX_VALUES } from '../../../src/main/consul/limits.js';
import { atOnce } from '../../../src/shared/steps.js';

const parse = (json: string): unknown => atOnce(parseLargeJson(json));
const entries = Array.from({ length: 9000 }, (_, index) => ({
  index,
  output: `${'\\'.repeat(index % 3)}"},{"a":[1,${'é]'.repeat(index % 7)}\\`,
  nested: [[index, {}], { list: [] }],
}));
const list = JSON.stringify(entries);

it.each([
  ['a list', list],
  ['an indented list', ` \n${JSON.stringify(entries, null, 2)}\n`],
  ['an object', JSON.stringify({ first: entries, second: entries })],
  ['a list of lists', JSON.stringify([entries, [], entries])],
  ['a string', JSON.stringify(list)],
])('reads %s as JSON.parse does', (_, json) => {
  expect(JSON.stringify(parse(json))).toBe(JSON.stringify(JSON.parse(json)));
});

it('takes several steps for a long list, and none for a short one', () => {
  expect([...parseLargeJson(list)].length).toBeGreaterThan(5);
  expect([...parseLargeJson('[1, 2]')]).toEqual([]);
});

it('keeps the digits of a large integer in a later piece', () => {
  expect((parse(`${list.slice(0, -1)},18446744073709551615]`) as unknown[]).at(-1)).toBe(
    '18446744073709551615',
  );
});

const long = JSON.stringify('x'.repeat(300_000));

it.each([
  ['is cut off', list.slice(0, -1)],
  ['is cut off after a comma', `[${long},`],
  ['ends with a comma', `[${long},]`],
  ['has two commas', `[${long},,${long}]`],
  ['begins with a comma', `[${' '.repeat(300_000)},1]`],
  ['is followed by another', `[1][${long},2]`],
  ['ends with a brace', `[${long},1}`],
])('rejects a list that %s', (_, json) => {
  expect(() => parse(json)).toThrow(SyntaxError);
});

it.each([
  ['a list', `[${'0,'.repeat(MAX_VALUES)}0]`],
  ['one entry', `[[${'0,'.repeat(MAX_VALUES)}0]]`],
  ['an object', `{"a":[${'0,'.repeat(MAX_VALUES)}0]}`],
])('rejects too many values in %s', (_, json) => {
  expect(() => parse(json)).toThrow(TooManyValues);
});
