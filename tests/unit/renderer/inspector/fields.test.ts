import { describe, expect, it } from 'vitest';
import {
  asList,
  asText,
  commandLines,
  findingsFor,
  isFreeName,
  linesToList,
  listToLines,
  nearestField,
  otherFindings,
  toleranceOf,
} from '../../../../src/renderer/features/topology/inspector/fields.js';
import { msg } from '../../../../src/shared/text/index.js';
import type { Finding } from '../../../../src/shared/topology/index.js';
import { writtenAt } from '../../../../src/shared/topology/index.js';

const finding = (...path: (string | number)[]): Finding => ({
  code: 'empty',
  severity: 'error',
  message: msg`must not be empty`,
  path,
});

describe('findings of a field', () => {
  const all = [
    finding('hosts', 0, 'address'),
    finding('hosts', 0, 'ssh', 'jump', 1),
    finding('hosts', 0, 'adress'),
    finding('hosts', 1, 'address'),
    finding('hosts'),
  ];

  it('include those of the field and its children, but not its siblings', () => {
    expect(findingsFor(all, ['hosts', 0, 'address'])).toEqual([all[0]]);
    expect(findingsFor(all, ['hosts', 0, 'ssh', 'jump'])).toEqual([all[1]]);
    expect(findingsFor(all, ['hosts', 1, 'name'])).toEqual([]);
  });

  it('do not match index 1 to 10, or a parent list to its entry', () => {
    expect(findingsFor([finding('hosts', 10, 'address')], ['hosts', 1])).toEqual([]);
    expect(findingsFor([finding('hosts')], ['hosts', 0])).toEqual([]);
  });

  it('are left over if no field shows them', () => {
    const fields = [
      ['hosts', 0, 'address'],
      ['hosts', 0, 'ssh', 'jump'],
    ];
    expect(otherFindings(all, ['hosts', 0], fields)).toEqual([all[2]]);
  });
});

describe('the field to focus', () => {
  const keys = ['hosts.0.name', 'hosts.0.address', 'hosts.0.ssh.jump', 'hosts.0.ssh.user'];

  it('is the exact match, its parent, or its first child', () => {
    expect(nearestField(keys, 'hosts.0.address')).toBe('hosts.0.address');
    expect(nearestField(keys, 'hosts.0.ssh.jump.2')).toBe('hosts.0.ssh.jump');
    expect(nearestField(keys, 'hosts.0.ssh')).toBe('hosts.0.ssh.jump');
    expect(nearestField(keys, 'hosts.1.address')).toBeUndefined();
    expect(nearestField(keys, 'hosts.0.addresses')).toBeUndefined();
  });
});

describe('written values', () => {
  it('are found by path, without walking into prototypes', () => {
    const value = { hosts: [{ ssh: { port: 2222 } }] };
    expect(writtenAt(value, ['hosts', 0, 'ssh', 'port'])).toBe(2222);
    expect(writtenAt(value, ['hosts', 1, 'ssh', 'port'])).toBeUndefined();
    expect(writtenAt(value, ['hosts', 'length', 'toString'])).toBeUndefined();
    expect(writtenAt(value, ['constructor'])).toBeUndefined();
  });

  it('are shown even if they have the wrong type', () => {
    expect(asText(42)).toBe('42');
    expect(asText(true)).toBe('true');
    expect(asText({ a: 1 })).toBe('');
    expect(asList(['-a', 7, null])).toEqual(['-a', '7']);
    expect(asList('-a')).toEqual([]);
  });
});

describe('lines and lists', () => {
  it('gives one entry per line, ignoring surrounding whitespace', () => {
    expect(linesToList('  -log-level=debug \r\n\n-syslog\n')).toEqual(['-log-level=debug', '-syslog']);
    expect(linesToList('  \n')).toEqual([]);
  });

  it('round-trips unchanged', () => {
    const list = ['-a', '-b value'];
    expect(linesToList(listToLines(list))).toEqual(list);
  });
});

describe('a command', () => {
  it('has one option with its value on each line', () => {
    expect(
      commandLines(['agent', '-server', '-ui', '-advertise', '192.0.2.1', '-bootstrap-expect', '3', '-x=y']),
    ).toEqual(['agent', '-server', '-ui', '-advertise 192.0.2.1', '-bootstrap-expect 3', '-x=y']);
  });
});

describe('the failure tolerance of a set of servers', () => {
  it('is less than half of them', () => {
    expect([0, 1, 2, 3, 4, 5, 7].map((n) => toleranceOf(n).count)).toEqual([0, 0, 0, 1, 1, 2, 3]);
    expect([0, 1, 2, 3].map((n) => toleranceOf(n).kind)).toEqual(['none', 'one', 'two', 'more']);
    expect(toleranceOf(4)).toEqual({ kind: 'more', count: 1, next: 2 });
  });
});

describe('a new name', () => {
  it('must be non-empty and unique, ignoring case', () => {
    expect(isFreeName('docker10', ['docker1', undefined])).toBe(true);
    expect(isFreeName('Docker1', ['docker1'])).toBe(false);
    expect(isFreeName('', [])).toBe(false);
  });
});
