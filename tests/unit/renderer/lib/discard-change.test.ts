import { expect, it } from 'vitest';
import { discardChange } from '../../../../src/renderer/lib/discard-change.js';
import { readTopology, type Topology } from '../../../../src/shared/topology/index.js';
import { type PendingChange, pendingChanges } from '../../../../src/shared/topology/pending-changes.js';

const NODE = '      - { name: node2, host: b, role: client, container: consul }\n';
const HOST = '  - { name: b, address: 192.0.2.2, ssh: { user: ops } }\n';
const SERVICE = ', services: [{ name: web, port: 80 }]';
const TEXT = `raftyard: 1
id: 3f0c5a1e-7b52-4c0d-9a41-6e2d8b7c1f90
name: shop # ours
image: hashicorp/consul:1.21.4
datacenters:
  - name: dc1
    nodes:
      - { name: node1, host: a, role: server, bootstrap: true, container: consul${SERVICE} }
${NODE}      - { name: node3, host: c, role: client, container: consul }
hosts:
  - { name: a, address: 192.0.2.1 }
${HOST}  - { name: c, address: 192.0.2.3 }
`;
const APPLICATION = 'applications: [{ name: orders, hosts: [b] }]\n';
const EAST = '  - name: east\n    nodes: [{ name: east1, host: d, role: server, bootstrap: true }]\n';
const grouped = (last: number): string =>
  TEXT.replace('hosts:\n', `    clients: [{ addresses: ["192.0.2.[11:${last}]"] }]\nhosts:\n`);

function read(text: string): Topology {
  const { topology, findings } = readTopology(text);
  if (topology === undefined) throw new Error(JSON.stringify(findings));
  return topology;
}

const discardLast = (applied: string, edited: string): string =>
  discardChange(edited, read(applied), pendingChanges(read(applied), read(edited)).at(-1) as PendingChange);

it.each([
  ['a setting', TEXT, `${TEXT}raftMultiplier: 2\n`],
  ['an application', TEXT, TEXT + APPLICATION],
  ['a service', TEXT, TEXT.replace(SERVICE, '')],
  ['a port', TEXT, TEXT.replace('port: 80', 'port: 81')],
  ['a node with its host', TEXT, TEXT.replace(NODE, '').replace(HOST, '')],
  ['a node', TEXT, TEXT.replace(NODE, '')],
  ['a role', TEXT, TEXT.replace('role: client', 'role: server')],
  ['an address', TEXT, TEXT.replace('192.0.2.2', '192.0.2.9')],
  [
    'a datacenter',
    TEXT,
    `${TEXT.replace('hosts:\n', `${EAST}hosts:\n`)}  - { name: d, address: 192.0.2.4 }\n`,
  ],
  ['a member of a group', grouped(12), grouped(13)],
])('takes back the edit of %s in either direction, and keeps the others', (_what, a, b) => {
  const upgraded = (text: string): string => text.replace('1.21.4', '1.21.5');
  for (const [applied, edited] of [
    [a, b],
    [b, a],
  ] as const) {
    const result = discardLast(applied, upgraded(edited));
    expect(read(result)).toEqual(read(upgraded(applied)));
    expect(result).toContain('# ours');
  }
});

it('refuses a change that another edit depends on', () => {
  expect(() => discardLast(TEXT.replace(NODE, ''), TEXT + APPLICATION)).toThrow(
    /cannot be discarded alone: .*"b"/,
  );
});
