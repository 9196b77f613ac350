/** Documents for the tests of `pull`. */
import { readTopology, serialiseTopology, type Topology } from '../../../../src/shared/topology/index.js';

export const ID = '5b0d7a52-93f4-4e0b-8a7c-d1e2f3a4b5c6';

/** Written by hand, with comments, brackets, a client group and shared SSH settings. */
export const SHOP = `# The shop's cluster
raftyard: 1
id: ${ID}
name: shop
image: "hashicorp/consul:1.21"   # pinned by ops
secure: {gossip: true, acl: true}

ssh:
  user: alice
  identity: ~/.ssh/alice

datacenters:
  - name: dc1
    nodes:
      # rack 1
      - name: n1
        host: a
      - {name: n2, host: b}
      - name: n3   # the slow one
        host: c
    clients:
      - addresses: ["192.0.2.[11:17]"]

hosts:
  - name: a
    address: 192.0.2.1
  - name: b
    address: 192.0.2.2
    ssh: {port: 2222}
  - name: c
    address: 192.0.2.3

applications:
  - name: web
    hosts: [a, b]
# end
`;

export function topologyOf(text: string): Topology {
  const { topology, findings } = readTopology(text);
  if (topology === undefined) throw new Error(`${JSON.stringify(findings)}\n${text}`);
  return topology;
}

/** Returns a document with its groups and shared settings written out. */
export const expanded = (text: string): string => serialiseTopology(topologyOf(text));

/** Replaces parts of a text; each must be in it. */
export const changed = (text: string, ...pairs: readonly (readonly [string, string])[]): string =>
  pairs.reduce((before, [old, replacement]) => {
    if (!before.includes(old)) throw new Error(`not found: ${old}`);
    return before.replace(old, () => replacement);
  }, text);

export const ADD_NODE = [
  '        host: c\n',
  '        host: c\n      - name: n4\n        host: d\n        role: client\n',
] as const;
export const ADD_HOST = ['192.0.2.3\n', '192.0.2.3\n  - name: d\n    address: 192.0.2.4\n'] as const;
export const UPGRADE = ['consul:1.21', 'consul:1.22'] as const;
export const SCRIPT_CHECK = [
  ['name: shop\n', 'name: shop\nscriptChecks: true\n'],
  [
    'host: a\n',
    'host: a\n        services:\n          - {name: db, checks: [{script: [/bin/true], interval: 9s}]}\n',
  ],
] as const;
