import { describe, expect, it } from 'vitest';
import { parseHostList } from '../../../src/shared/features/inventory/index.js';
import { documentFromHosts } from '../../../src/shared/features/inventory/new-document.js';
import {
  addNode,
  allNodes,
  readTopology,
  removeDatacenter,
  removeNodes,
  renameHost,
  setField,
  type Topology,
} from '../../../src/shared/topology/index.js';

const TEXT = `raftyard: 1
id: 3f1c2a9e-0000-4000-8000-000000000001
name: shop
image: hashicorp/consul:1.16.3
ssh: { user: ops, port: 2222, jump: [a] }
datacenters:
  - name: dc1
    nodes:
      - { name: s1, host: a, role: server }
    clients:
      - addresses: ["10.0.1.[1:3]"]
        ssh: { user: edge }
hosts:
  - { name: a, address: 10.0.0.1, ssh: { port: 22 } }
`;

function read(text: string): Topology {
  const { topology, findings } = readTopology(text);
  if (topology === undefined) throw new Error(JSON.stringify(findings));
  return topology;
}
const errors = (text: string): string[] =>
  readTopology(text).findings.flatMap(({ severity, code, line }) =>
    severity === 'error' ? [`${line} ${code}`] : [],
  );
const names = (text: string): string[] => allNodes(read(text)).map(({ node }) => node.name);

describe('shared SSH settings', () => {
  it('apply unless a host or group has its own, and a jump host does not jump through itself', () => {
    const [server, client] = read(TEXT).hosts;
    expect(server?.ssh).toMatchObject({ user: 'ops', port: 22, jump: [] });
    expect(client?.ssh).toMatchObject({ user: 'edge', port: 2222, jump: ['a'] });
  });

  it('report an unknown jump host once, and follow a renamed one', () => {
    expect(errors(TEXT.replace('[a]', '[b]'))).toEqual(['5 unknown-host']);
    expect(renameHost(TEXT, 0, 'gate')).toContain('jump: [gate]');
  });
});

describe('client groups', () => {
  it('name each client after its address', () => {
    expect(names(TEXT)).toEqual(['s1', 'client-10-0-1-1', 'client-10-0-1-2', 'client-10-0-1-3']);
    expect(names(TEXT.replace('[1:3]', '3'))).toEqual(['s1', 'client-10-0-1-3']);
  });

  it('report a problem once, at the group', () => {
    expect(errors(TEXT.replace('user: edge', 'usr: edge'))).toEqual(['12 unknown-key']);
    expect(errors(TEXT.replace('[1:3]', '[250:260]'))).toEqual(['11 bad-address']);
    expect(errors(TEXT.replace('1.[1:3]', '[0:255].[0:255]'))).toEqual(['11 too-many']);
    expect(errors(TEXT.replace('10.0.1.', '10.0.0.'))).toEqual(['11 duplicate-advertise']);
  });

  it('stay a group when another node is added', () => {
    const { text, ref, name } = addNode(TEXT, { role: 'client', host: 'b' });
    expect(text).toContain('10.0.1.[1:3]');
    expect(ref).toEqual({ datacenter: 0, node: 1 });
    expect(text).toContain(name);
  });

  it('are written out when one member changes, and mean the same as before', () => {
    const edited = setField(TEXT, ['datacenters', 0, 'nodes', 2, 'container'], 'consul');
    expect(edited).not.toContain('clients:');
    expect(read(edited)).toEqual(read(TEXT));
    expect(names(removeNodes(TEXT, [{ datacenter: 0, node: 2 }]))).toEqual([
      's1',
      'client-10-0-1-1',
      'client-10-0-1-3',
    ]);
  });

  it('leave their hosts when their datacenter is removed', () => {
    expect(removeDatacenter(TEXT, 0)).toContain('address: 10.0.1.3');
  });

  it('keep a new document of 1,000 hosts short', () => {
    const text = documentFromHosts({ name: 'big', hosts: parseHostList('ops@10.0.[0:3].[1:250]').hosts });
    const topology = read(text);
    expect(text.split('\n').length).toBeLessThan(60);
    expect(topology.hosts.filter(({ ssh }) => ssh.user === 'ops')).toHaveLength(1000);
    expect(allNodes(topology).filter(({ node }) => node.role === 'server')).toHaveLength(3);
    expect(topology.secure).toEqual({ gossip: true, tls: true, acl: true });
  });
});

describe('documents as people type them', () => {
  it.each([
    ['role: server', 'role: Server'],
    ['raftyard: 1', 'raftyard: "1"'],
    ['port: 2222', 'port: "2222"'],
    ['\n', '\r'],
  ])('reads %j written as %j', (usual, typed) => {
    expect(read(TEXT.replaceAll(usual, typed))).toEqual(read(TEXT));
  });

  it('reads a quoted number wherever a number belongs, and leaves text alone', () => {
    const written = (quote: string): string =>
      `${TEXT}raftMultiplier: #2#
autopilot: { maxTrailingLogs: #500# }
config: { ports: { grpc: #8502# }, node_meta: { rack: "7" } }
`
        .replace('ssh: { port: 22 }', 'runtime: { openFiles: #4096# }')
        .replace(
          'ssh: { user: edge }',
          `services:
          - name: web
            port: #8080#
            tags: ["1"]
            meta: { port: "80" }
            weights: { passing: #3#, warning: #0# }
            tagged_addresses: { wan: { address: 192.0.2.1, port: #80# } }
            checks: [{ ttl: 10s, failures_before_critical: #2# }]`,
        )
        .replaceAll('#', quote);
    const quoted = read(written('"'));
    expect(quoted).toEqual(read(written('')));
    expect(allNodes(quoted).at(-1)?.node.services).toMatchObject([
      { port: 8080, tags: ['1'], meta: { port: '80' } },
    ]);
  });

  it.each([
    [`\`\`\`yaml\n${TEXT}\`\`\`\n`, 1, 'Markdown'],
    [TEXT.replace('    nodes', '\u00a0\u00a0\u00a0\u00a0nodes'), 8, 'non-breaking'],
    [TEXT.replace('name: shop', 'name:\u00a0shop'), 3, 'non-breaking'],
    [TEXT.replace('name: shop', 'name：shop'), 3, 'full-width colon'],
  ])('names the cause of an error (%#)', (text, line, cause) => {
    const [first] = readTopology(text).findings;
    expect(first?.line).toBe(line);
    expect(first?.message.template).toContain(cause);
  });
});
