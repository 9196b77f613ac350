/** Format 2 of the document, and its relation to format 1. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { withPortLines } from '../../../src/renderer/features/topology/inspector/private-ports.js';
import { withValues } from '../../../src/renderer/lib/hint-edits.js';
import { mergeVersions } from '../../../src/shared/features/pull/file.js';
import { mergeDocuments } from '../../../src/shared/features/pull/index.js';
import { deployedDigest, documentChanges } from '../../../src/shared/plan/lineage/changes.js';
import { english } from '../../../src/shared/text/index.js';
import { edit } from '../../../src/shared/topology/document.js';
import {
  FULLY_SECURED,
  fromTemplate,
  NOT_SECURED,
  readTopology,
  type Secure,
  serialiseTopology,
} from '../../../src/shared/topology/index.js';
import { pendingChanges } from '../../../src/shared/topology/pending-changes.js';
import {
  withAdmitted,
  withoutPrivatePort,
  withPrivatePorts,
} from '../../../src/shared/topology/private-port-edits.js';
import { setSecure } from '../../../src/shared/topology/secure-edits.js';

const CLUSTER = `id: 5b0d7a52-93f4-4e0b-8a7c-d1e2f3a4b5c6
name: shop
image: hashicorp/consul:1.21.4
hosts:
  - { name: a, address: 192.0.2.1 }
datacenters:
  - name: dc1
    nodes:
      - name: n1
        host: a
        bootstrap: true
`;
const CHECK = "        services: [{ name: web, checks: [{ http: 'http://127.0.0.1/', interval: 5s }] }]\n";

const one = (settings = ''): string => `raftyard: 1\n${settings}${CLUSTER}`;
const two = (settings = ''): string => `raftyard: 2\n${settings}${CLUSTER}`;
const topologyOf = (text: string) => readTopology(text).topology ?? expect.unreachable(text);
const findingsOf = (text: string) => readTopology(text).findings.filter(({ code }) => code !== 'few-servers');

/** The settings that `init` wrote in format 1. */
const INIT =
  'defaults: 2\nprivatePorts: [consul]\nsecure: { gossip: true, tls: true, acl: true }\nlogLimit: 100MB\n';
/** What format 2 needs to mean the same as format 1 without settings. */
const ALL_OFF =
  'secure: false\nprivatePorts: []\nlogLimit: false\nlongCertificates: false\ndailySnapshots: 0\nsnapshotToken: false\n';

/** Returns the top-level settings of a document as written. */
function settingsOf(text: string): unknown {
  const { id: _id, name: _name, image: _image, hosts: _hosts, datacenters: _all, ...settings } = parse(text);
  return settings;
}

describe('an absent key', () => {
  it('has the safe value', () => {
    expect(topologyOf(two())).toMatchObject({
      secure: FULLY_SECURED,
      privatePorts: ['consul'],
      logLimit: '100MB',
      dailySnapshots: 7,
      snapshotToken: true,
      longCertificates: true,
      api: 'loopback',
    });
  });

  it('is on beside a part of secure that is off', () => {
    expect(topologyOf(two('secure: { acl: false }\n')).secure).toEqual({ ...FULLY_SECURED, acl: false });
  });

  it('is off in the classic style only if that cannot have it', () => {
    expect(topologyOf(two('bootstrap: classic\n'))).toMatchObject({
      secure: NOT_SECURED,
      privatePorts: ['consul'],
    });
    expect(readTopology(two('bootstrap: classic\nsecure: true\n')).findings).toContainEqual(
      expect.objectContaining({ code: 'secure-classic' }),
    );
  });

  it('does not secure a cluster that is connected by address', () => {
    const text = `raftyard: 2\nid: ${crypto.randomUUID()}\nname: shop\nconnection: { address: https://consul.example }\n`;
    const topology = topologyOf(text);
    expect([topology.secure, topology.privatePorts, topology.dailySnapshots]).toEqual([
      NOT_SECURED,
      undefined,
      undefined,
    ]);
    const older = topologyOf(text.replace('raftyard: 2', 'raftyard: 1'));
    expect(topologyOf(serialiseTopology(older))).toEqual(older);
  });

  it('names the way out if the image cannot be secured', () => {
    const findings = findingsOf(two().replace('1.21.4', '0.9.3'));
    expect(findings.map(({ message }) => english(message))).toEqual([
      expect.stringContaining('write secure: false'),
    ]);
  });
});

it.each([
  '',
  ALL_OFF,
  'secure: true\n',
  'secure: { acl: false }\n',
  'secure: { tls: true }\n',
  'bootstrap: classic\n',
  'logLimit: 1GB\nprivatePorts: [consul, 5432]\n',
  'privatePorts: [5432, no-consul]\ndns: { containers: true, resolver: false }\n',
  'dns: { containers: true, resolver: true, search: [service.consul] }\nregisterContainers: true\n',
])('writes exactly the settings %j again', (settings) => {
  const text = serialiseTopology(topologyOf(two(settings)));
  expect(settingsOf(text)).toEqual(settingsOf(two(settings)));
  expect(topologyOf(text)).toEqual(topologyOf(two(settings)));
});

it('writes into a new document only what differs', () => {
  const written = (secure: boolean) =>
    settingsOf(fromTemplate('one', { name: 'shop', addresses: ['192.0.2.1'], secure }));
  expect(written(true)).toEqual({ raftyard: 2, api: 'containers', disableUpdateCheck: true });
  expect(written(false)).toEqual({ raftyard: 2, secure: false, disableUpdateCheck: true });
});

it.each(readdirSync('assets/examples'))('secures the example %s, unless it follows the tutorial', (name) => {
  const { version, bootstrap, secure, privatePorts } = topologyOf(
    readFileSync(`assets/examples/${name}`, 'utf8'),
  );
  const expected = bootstrap === 'classic' ? [NOT_SECURED, undefined] : [FULLY_SECURED, ['consul']];
  expect([version, secure, privatePorts]).toEqual([2, ...expected]);
});

describe('a document that changes to format 2', () => {
  it.each([INIT, ''])('has the revision of the one that init wrote, with the settings %j', (settings) => {
    const [before, after] = [topologyOf(one(INIT)), topologyOf(two(settings))];
    expect(deployedDigest(after)).toBe(deployedDigest(before));
    expect([documentChanges(before, after), pendingChanges(before, after)]).toEqual([[], []]);
  });

  it('differs from the older one only where its meaning does', () => {
    expect(documentChanges(topologyOf(one()), topologyOf(two(ALL_OFF)))).toEqual([]);
    const limited = topologyOf(two(ALL_OFF.replace('logLimit: false\n', '')));
    expect(documentChanges(topologyOf(one()), limited)).toEqual([
      { key: 'logLimit', before: 'false', after: '"100MB"' },
    ]);
  });

  it.each([
    ['defaults: 2', 'warning'],
    ['hostVariables: true', 'warning'],
    ['checkSecrets: false', 'warning'],
    ['confirmUnverified: true', 'warning'],
    ['defaults: 1', 'error'],
    ['hostVariables: false', 'error'],
  ])('is told to remove %s, with the severity %s', (line, severity) => {
    const findings = findingsOf(two(`${line}\n`));
    expect(findings).toMatchObject([{ code: 'retired-key', severity, line: 2 }]);
    expect(english(findings[0]?.message ?? '')).toMatch(new RegExp(`${line.split(':')[0]}.*: remove it`));
  });
});

describe('an edit of secure', () => {
  const turned = (text: string, parts: Partial<Secure>) =>
    settingsOf(edit(text, (document) => setSecure(document, parts)));

  it.each([
    [two(), NOT_SECURED, false],
    [two(), { acl: false }, { acl: false }],
    [two('secure: false\n'), FULLY_SECURED, true],
    [two('secure: false\n'), { tls: true }, { gossip: false, tls: true, acl: false }],
    [two('secure: { acl: false }\n'), { acl: true }, { acl: true }],
    [one(), FULLY_SECURED, true],
    [one(INIT), { acl: false }, { gossip: true, tls: true }],
    [one(INIT), NOT_SECURED, undefined],
  ])('writes what the format needs (%#)', (text, parts, secure) => {
    expect(turned(text, parts)).toEqual({ ...Object(settingsOf(text)), secure });
  });

  it('by a hint changes one part of secure: true', () => {
    expect(topologyOf(withValues(two('secure: true\n'), { 'secure.gossip': false })).secure).toEqual({
      ...FULLY_SECURED,
      gossip: false,
    });
  });
});

describe('an edit of privatePorts', () => {
  it('keeps the default beside a new port', () => {
    expect(topologyOf(withPrivatePorts(two(), ['5432'])).privatePorts).toEqual(['consul', '5432']);
    expect(topologyOf(withAdmitted(two(), '5432', ['192.0.2.50'])).privatePorts).toEqual([
      'consul',
      { port: '5432', from: ['192.0.2.50'] },
    ]);
    expect(topologyOf(withPrivatePorts(one(), ['5432'])).privatePorts).toEqual(['5432']);
  });

  it('writes the off value when no port is left', () => {
    expect(settingsOf(withPortLines(two(), '', ['privatePorts']))).toEqual({ raftyard: 2, privatePorts: [] });
    const opened = withoutPrivatePort(two('privatePorts: [5432, no-consul]\n'), '5432');
    expect(settingsOf(opened)).toEqual({ raftyard: 2, privatePorts: ['no-consul'] });
  });
});

describe('an HTTP check', () => {
  const sized = (size: string): string => CHECK.replace('5s', `5s, output_max_size: ${size}`);

  it.each([
    [two() + CHECK, 1],
    [two() + sized('512'), 512],
    [two() + sized('false'), undefined],
    [one() + CHECK, undefined],
    [two() + CHECK.replace("http: 'http://127.0.0.1/'", "tcp: '127.0.0.1:80'"), undefined],
    [two('secure: false\n').replace('1.21.4', '1.4.5') + CHECK, undefined],
  ])('stores no body unless its document or Consul needs that (%#)', (text, size) => {
    const topology = topologyOf(text);
    expect(topology.datacenters[0]?.nodes[0]?.services?.[0]?.checks[0]?.output_max_size).toBe(size);
    expect(topologyOf(serialiseTopology(topology))).toEqual(topology);
  });
});

describe('a pull across the formats', () => {
  const pulled = (base: string | undefined, ours: string, theirs: string) =>
    mergeDocuments({ base, ours, theirs });

  it.each([
    [one(INIT), two()],
    [two(), one(INIT)],
    [one(), two(ALL_OFF)],
  ])('changes nothing if the meaning is the same (%#)', (ours, theirs) => {
    for (const base of [ours, undefined])
      expect(pulled(base, ours, theirs)).toMatchObject({ text: ours, conflicts: [], kept: [] });
  });

  it.each([
    [one(), two('dns: { containers: true, resolver: true }\nregisterContainers: true\n') + CHECK],
    [one(INIT), two(ALL_OFF)],
    [two(), one('dns: { containers: true, resolver: true }\nregisterContainers: true\n') + CHECK],
    [two(ALL_OFF), one(INIT)],
    [two('secure: false\n'), two()],
    [two(), two('bootstrap: classic\n')],
    [two('bootstrap: classic\n'), two('secure: false\n')],
  ])('keeps our format, and takes their meaning (%#)', (ours, theirs) => {
    const { text, kept } = pulled(ours, ours, theirs);
    expect(topologyOf(text).version).toBe(topologyOf(ours).version);
    expect([kept, documentChanges(topologyOf(text), topologyOf(theirs))]).toEqual([[], []]);
  });

  it('keeps our own edit beside theirs', () => {
    const { text } = pulled(one(INIT), two('logLimit: 1GB\n'), one(`${INIT}dailySnapshots: 0\n`));
    expect(settingsOf(text)).toEqual({ raftyard: 2, logLimit: '1GB', dailySnapshots: 0 });
  });

  it('asks before it turns a default off without a base', () => {
    const { open } = pulled(undefined, two(), two('privatePorts: []\n'));
    expect(open).toEqual([{ key: 'privatePorts', ours: '["consul"]', theirs: '[]' }]);
  });
});

it('keeps a change of the format when it merges two versions of a file', () => {
  const edited = one(`${INIT}prometheus: true\n`);
  for (const text of [mergeVersions(one(INIT), edited, two()), mergeVersions(one(INIT), two(), edited)])
    expect(settingsOf(text ?? '')).toEqual({ raftyard: 2, prometheus: true });
});
