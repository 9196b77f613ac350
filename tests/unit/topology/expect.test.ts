/** The document's `expect`: what is valid, and that it is neither deployed nor pulled. */
import { describe, expect, it } from 'vitest';
import { mergeDocuments, recoverDocument } from '../../../src/shared/features/pull/index.js';
import { documentDigestOf } from '../../../src/shared/plan/identity.js';
import { deployedDigest, documentChanges } from '../../../src/shared/plan/lineage/changes.js';
import { english } from '../../../src/shared/text/index.js';
import { readTopology, serialiseTopology, sshSettings } from '../../../src/shared/topology/index.js';
import { pendingChanges } from '../../../src/shared/topology/pending-changes.js';

const ID = '6f1c2f0e-3b7a-4c59-9d0e-1a2b3c4d5e6f';
const HOSTS = `image: hashicorp/consul:1.16.3
datacenters: [{ name: dc1, nodes: [{ name: n1, host: h1 }] }]
hosts: [{ name: h1, address: 10.0.0.1 }]
`;
const ADDRESS = 'connection: { address: "http://127.0.0.1:8500" }\n';
const ENTRIES = ['https://shop.example/products?page=1', { service: 'web', instances: 2, tag: 'v2' }];

const documentWith = (entries?: unknown, format = 2, body = HOSTS): string =>
  `raftyard: ${format}\nid: ${ID}\nname: shop\n${body}${entries ? `expect: ${JSON.stringify(entries)}\n` : ''}`;

function topologyOf(text: string) {
  const { topology, findings } = readTopology(text);
  if (topology === undefined) throw new Error(findings.map(({ message }) => english(message)).join());
  return topology;
}

it.each([
  [1, HOSTS],
  [2, HOSTS],
  [1, ADDRESS],
  [2, ADDRESS],
])('reads and writes it in format %d with %j', (format, body) => {
  const topology = topologyOf(documentWith(ENTRIES, format, body));
  expect(topology.expect).toEqual(ENTRIES);
  expect(topologyOf(serialiseTopology(topology)).expect).toEqual(ENTRIES);
});

const addresses = (count: number) => Array.from({ length: count }, (_, i) => `https://s${i}.example`);

it.each<[unknown[], string]>([
  [['https://ann:hunter2@shop.example/'], 'must not contain a user or a password'],
  [['https://hunter2@shop.example/'], 'must not contain a user or a password'],
  [['https:///ann:hunter2@shop.example/'], 'must'],
  [['shop.example'], 'must be a URL such as'],
  [['file:///etc/passwd'], 'must be a URL such as'],
  [addresses(21), 'at most 20 addresses'],
  [[{ service: 'web', instance: 2 }], 'did you mean "instances"?'],
  [[{ service: 'web', instances: 0 }], 'must be at least 1'],
  [[{ service: 'web', instances: 'two' }], 'must be a'],
  [[{ tag: 'master' }], 'service is missing'],
  [[{ service: 'db', tag: 'a.b' }], 'is not a DNS label'],
  [[{ service: 'consul' }], 'always checks Consul'],
  [[8080], 'must be a URL such as'],
])('refuses %j', (entries, words) => {
  const { topology, findings } = readTopology(documentWith(entries));
  const errors = findings
    .filter(({ severity }) => severity === 'error')
    .map(({ message }) => english(message));
  expect(topology).toBeUndefined();
  expect(errors).toEqual([expect.stringContaining(words)]);
  expect(errors.join()).not.toContain('hunter2');
});

it('accepts 20 addresses, an @ in a path, and a number in quotes', () => {
  const entries = [...addresses(19), 'https://shop.example/@ann', { service: 'web', instances: '2' }];
  expect(topologyOf(documentWith(entries)).expect?.at(-1)).toEqual({ service: 'web', instances: 2 });
});

it('changes no saved plan, no revision and nothing pending', () => {
  const [before, after] = [topologyOf(documentWith()), topologyOf(documentWith(ENTRIES))];
  expect(documentDigestOf(after)).toBe(documentDigestOf(before));
  expect(deployedDigest(after)).toBe(deployedDigest(before));
  expect([...documentChanges(before, after), ...pendingChanges(before, after)]).toEqual([]);
});

describe('pull', () => {
  const theirs = `${documentWith(['https://other.example/'])}label: production\n`;

  it.each([[undefined], [ENTRIES]])('keeps our entries %j, and takes none of the host’s', (entries) => {
    const ours = documentWith(entries);
    const { text, conflicts, kept } = mergeDocuments({ base: ours, ours, theirs });
    expect(topologyOf(text).label).toBe('production');
    expect(topologyOf(text).expect).toEqual(entries);
    expect([...conflicts, ...kept]).toEqual([]);
  });

  it('recovers them only as a comment, which the user can restore', () => {
    const { text } = recoverDocument(theirs, ID, sshSettings());
    expect(topologyOf(text).expect).toBeUndefined();
    expect(topologyOf(text.replace(/^# (expect:| {2}- )/gm, '$1')).expect).toEqual([
      'https://other.example/',
    ]);
  });
});
