import { expect, it } from 'vitest';
import { english } from '../../../src/shared/text/index.js';
import { readModel, removeHost, removeNodes } from '../../../src/shared/topology/index.js';
import { referencesTo, removeReferences } from '../../../src/shared/topology/references.js';

const TEXT = `raftyard: 1
id: 0b9c3c1e-52f4-4f6e-9d0b-6a3f1c2d4e5f
name: shop
image: hashicorp/consul:1.21.4
ssh:
  jump: [gate]
datacenters:
  - name: dc1
    nodes:
      - name: node1
        host: docker01
        role: server
        services:
          - name: web # stays
            checks:
              - alias_node: node2
              - alias_node: node1
              - { alias_node: NODE2, alias_service: db }
      - name: node2
        host: docker02
        role: client
        services:
          - name: db
            check: { alias_node: node2 }
    clients:
      - addresses: [192.0.2.10, 192.0.2.11]
hosts:
  - { name: docker01, address: 192.0.2.1, ssh: { jump: [docker02] } }
  - { name: docker02, address: 192.0.2.2 }
  - { name: gate, address: 192.0.2.3 }
applications:
  - { name: orders, hosts: [docker01, docker02, client-192-0-2-10] }
  - { name: mail, hosts: [docker02] }
`;
const model = readModel(TEXT);
const nodeAt = (index: number) => model.draft.datacenters[0]?.nodes.slice(index, index + 1) ?? [];
const errors = (text: string) => readModel(text).findings.filter(({ severity }) => severity === 'error');

it('removes a node from applications and alias checks, and keeps comments', () => {
  expect(errors(TEXT)).toEqual([]);
  const references = referencesTo(model, { nodes: nodeAt(1), hosts: [] });
  expect(references.map(({ change }) => english(change))).toEqual([
    'Remove docker02 from the application orders',
    'Remove docker02 from the application mail',
    'Remove the check of web that is an alias of node2',
    'Remove the check of web that is an alias of NODE2',
  ]);
  const text = removeNodes(removeReferences(TEXT, references), [{ datacenter: 0, node: 1 }]);
  expect(errors(text)).toEqual([]);
  expect(text).not.toMatch(/node2/i);
  expect(text).toMatch(/# stays[\s\S]*alias_node: node1/);
});

it('leaves a valid document after the removal of any client', () => {
  for (const node of [1, 2, 3]) {
    const updated = removeReferences(TEXT, referencesTo(model, { nodes: nodeAt(node), hosts: [] }));
    expect(errors(removeNodes(updated, [{ datacenter: 0, node }]))).toEqual([]);
  }
});

it.each([
  [1, []],
  [2, ['docker02']],
])('removes host %i from jump hosts, and adds none', (host, jump) => {
  const text = removeHost(removeReferences(TEXT, referencesTo(model, { nodes: [], hosts: [host] })), host);
  expect(errors(text)).toEqual([]);
  expect(readModel(text).topology?.hosts[0]?.ssh.jump).toEqual(jump);
});
