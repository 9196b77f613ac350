/** The field of private ports edits entries with `from` as lines. */
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  portsToLines,
  withPortLines,
} from '../../../../src/renderer/features/topology/inspector/private-ports.js';

const BACKUP = { port: 5432, from: ['192.0.2.50', '2001:db8::/64'] };
const ENTRY = '  - { port: 5432, from: [192.0.2.50, "2001:db8::/64"] } # the backup server\n';
const TEXT = `name: shop\nprivatePorts:\n  - consul\n${ENTRY}  - 6000-6099\n`;
const LINE = '5432 from 192.0.2.50, 2001:db8::/64';

const PATH = ['privatePorts'];

const written = (text: string): unknown => parse(text).privatePorts;

it('shows who is admitted', () => {
  expect(portsToLines(written(TEXT))).toBe(`consul\n${LINE}\n6000-6099`);
});

it.each([
  [`consul\n6379\n${LINE}\n6000-6099`, ['consul', 6379, BACKUP, '6000-6099']],
  [`${LINE}\n6000-6099`, [BACKUP, '6000-6099']],
  [`consul\n${LINE}`, ['consul', BACKUP]],
  [`consul\n${LINE}\n6000-609\n80 fro`, ['consul', BACKUP, '6000-609', '80 fro']],
])('keeps the entry and its comment beside the edit %j', (lines, expected) => {
  const text = withPortLines(TEXT, lines, PATH);
  expect(written(text)).toEqual(expected);
  expect(text).toMatch(/port: 5432, from: .* # the backup server/);
});

it.each([
  ['80 FROM 10.8.0.0/24 192.0.2.7,', [{ port: 80, from: ['10.8.0.0/24', '192.0.2.7'] }]],
  ['80 from', [{ port: 80, from: [] }]],
])('writes %j', (lines, expected) => {
  for (const text of [TEXT, 'name: shop\n'])
    expect(written(withPortLines(text, lines, PATH))).toEqual(expected);
});

it.each(['privatePorts', 'publicPorts'])('leaves an empty list when the lines of %s are deleted', (key) => {
  expect(parse(withPortLines(`${key}: [8080]\n`, ' \n', [key]))).toEqual({ [key]: [] });
  expect(withPortLines('name: shop\n', ' \n', [key])).toBe('name: shop\n');
});
