/** The two sets of defaults of format 1. */
import { describe, expect, it } from 'vitest';
import { discardChange } from '../../../src/renderer/lib/discard-change.js';
import { savesDaily } from '../../../src/shared/desired/index.js';
import { mergeDocuments } from '../../../src/shared/features/pull/index.js';
import { english } from '../../../src/shared/text/index.js';
import { withDiscovery } from '../../../src/shared/topology/discovery.js';
import {
  fromTemplate,
  readTopology,
  serialiseTopology,
  setField,
} from '../../../src/shared/topology/index.js';
import { pendingChanges } from '../../../src/shared/topology/pending-changes.js';

const topologyOf = (text: string) => readTopology(text).topology ?? expect.unreachable(text);
const older = (text: string): string => setField(text, ['defaults'], undefined);

const PLAIN = serialiseTopology({
  ...topologyOf(fromTemplate('one', { name: 'shop', addresses: ['192.0.2.1'] })),
  version: 1,
});
const NEW = withDiscovery(PLAIN);
const OLD = older(NEW);

/** Each key with its value in sets 1 and 2. */
const KEYS = [
  ['dns.localUpstream', false, true],
  ['dns.shortNames', true, false],
  ['dns.search', ['service.consul'], []],
  ['registerContainers.variables', true, false],
  ['registerContainers.fastChecks', false, true],
  ['longCertificates', false, true],
  ['hostVariables', false, true],
  ['confirmUnverified', false, true],
  ['checkSecrets', false, true],
] as const;

const set = (text: string, key: string, value: boolean | readonly string[]): string =>
  setField(text.replace('registerContainers: true', 'registerContainers: {}'), key.split('.'), value);

describe.each(KEYS)('%s', (key, first, second) => {
  it('has its new default without being written', () => {
    expect(topologyOf(NEW)).toHaveProperty(key, second);
    expect(NEW + serialiseTopology(topologyOf(NEW))).not.toContain(key.split('.').at(-1));
  });

  it('keeps an explicit value, also when it is written again', () => {
    const topology = topologyOf(set(NEW, key, first));
    expect(topology).toHaveProperty(key, first);
    expect(topologyOf(serialiseTopology(topology))).toEqual(topology);
  });

  it('is pulled as it was applied, when the defaults change too', () => {
    const versions = (text: string) => [set(text, key, first), set(text, key, second)];
    for (const [from, theirs] of [
      [OLD, NEW],
      [NEW, OLD],
    ] as const)
      for (const ours of versions(from))
        expect(topologyOf(mergeDocuments({ base: ours, ours, theirs }).text)).toEqual(topologyOf(theirs));
  });

  it('is merged with new defaults that somebody else added', () => {
    const { text } = mergeDocuments({ base: OLD, ours: set(OLD, key, second), theirs: NEW });
    expect(topologyOf(text)).toEqual(topologyOf(NEW));
  });
});

it('adds nothing to a document without the key, or with set 1', () => {
  const topology = topologyOf(OLD);
  expect(topology.dns).toEqual({
    containers: true,
    resolver: true,
    hosts: false,
    upstream: [],
    search: ['service.consul'],
  });
  expect(topology.registerContainers).toEqual({});
  expect(Object.keys(topology).join()).not.toMatch(/defaults|hostVariables|confirmUnverified|checkSecrets/);
  expect(topologyOf(`${OLD}defaults: 1\n`)).toStrictEqual(topology);
});

it.each(['dailySnapshots: 0', 'snapshotToken: false'])(
  'saves daily snapshots unless the document has %s',
  (line) => {
    expect([OLD, NEW].map((text) => savesDaily(topologyOf(text)))).toEqual([false, true]);
    const theirs = serialiseTopology(topologyOf(`${NEW}${line}\n`));
    expect(savesDaily(topologyOf(theirs))).toBe(false);
    for (const ours of [OLD, NEW])
      expect(topologyOf(mergeDocuments({ base: ours, ours, theirs }).text)).toEqual(topologyOf(theirs));
  },
);

it('turns no section on', () => {
  const { dns, registerContainers } = topologyOf(`${PLAIN}registerContainers: false\ndns: {}\n`);
  expect([dns, registerContainers]).toEqual([undefined, undefined]);
});

it.each([
  ['3', 'must be one of: 1, 2'],
  ['0', 'must be one of: 1, 2'],
  ['2.5', 'must be one of: 1, 2'],
  ['new', 'must be one of: 1, 2'],
])('refuses defaults: %s', (value, message) => {
  const errors = readTopology(`${OLD}defaults: ${value}\n`).findings.filter(
    ({ severity }) => severity === 'error',
  );
  expect(errors.map((one) => [one.path, english(one.message)])).toEqual([
    [['defaults'], expect.stringContaining(message)],
  ]);
});

it('shows new defaults as changes of the affected settings, each of which can be discarded', () => {
  const applied = topologyOf(OLD);
  const changes = pendingChanges(applied, topologyOf(NEW));
  expect(changes).toMatchObject(
    ['longCertificates', 'dns', 'dailySnapshots', 'snapshotToken', 'registerContainers'].map((key) => ({
      target: { key },
    })),
  );
  const text = changes.reduce((edited, change) => discardChange(edited, applied, change), NEW);
  expect(pendingChanges(applied, topologyOf(text))).toEqual([]);
});

describe('service discovery in a document without the key', () => {
  const after = (end: string) => topologyOf(withDiscovery(older(PLAIN) + end));

  it('behaves as in a new one, and changes nothing else', () => {
    const { dns, registerContainers } = topologyOf(NEW);
    expect(after('')).toEqual({
      ...topologyOf(older(PLAIN)),
      dns: { ...dns, restartDocker: undefined },
      registerContainers,
    });
  });

  it('takes no name or registration away', () => {
    const { dns, registerContainers } = after('registerContainers: true\ndns: { containers: true }\n');
    expect(dns).toMatchObject({ search: ['service.consul'], shortNames: false });
    expect(registerContainers).toEqual({});
    expect(after('dns: { containers: true, resolver: true }\n').dns).toEqual(topologyOf(OLD).dns);
  });
});
