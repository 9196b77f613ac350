import { describe, expect, it } from 'vitest';
import {
  addDatacenter,
  addHosts,
  addNode,
  fromTemplate,
  setBootstrap,
  setField,
} from '../../../src/shared/topology/index.js';

const OWN = `raftyard: 1
name: shop     # aligned
secure: {gossip: true}

datacenters:
- name: dc1
  nodes:
  - {name: n1, host: a, bootstrap: true}
  - {name: n2, host: b}
- name: dc2
  nodes: []


hosts:
-   name: a
    address: 192.0.2.1
-   name: b
    address: 192.0.2.2
-   name: c
    address: 192.0.2.3
`;

describe('the layout of an edited document', () => {
  it('is block style for everything that is drawn on an empty canvas', () => {
    let text = fromTemplate('empty', { name: 'shop', addresses: [] });
    text = addDatacenter(addHosts(text, [{ name: 'a', address: '192.0.2.1' }])).text;
    for (const datacenter of [0, 0, 1]) text = addNode(text, { datacenter, role: 'server' }).text;
    text = setField(text, ['datacenters', 0, 'nodes', 0, 'services'], [{ name: 'web', tags: ['v1'] }]);
    expect(text).toContain('    nodes:\n      - name: a\n        host: a\n');
    expect(text.replace(/^privatePorts: .*/m, '')).not.toMatch(/[[{]/);
  });

  it('opens an empty mapping, and keeps the comment of an empty list with it', () => {
    expect(setField('ssh: {}\n', ['ssh', 'user'], 'op')).toBe('ssh:\n  user: op\n');
    expect(addHosts('hosts: [] # none\nname: x\n', [{ name: 'a', address: 'b' }])).toMatch(
      /^hosts:\s+# none\n {2}- name: a\n {4}address: b\nname: x\n$/,
    );
  });

  it('keeps the indentation, spacing and brackets that the user wrote', () => {
    expect(addNode(OWN, { datacenter: 1, role: 'client' }).text).toBe(
      OWN.replace('nodes: []', 'nodes:\n  - name: c\n    host: c\n    role: client\n    container: consul01'),
    );
    expect(setBootstrap(OWN, { datacenter: 0, node: 1 })).toBe(
      OWN.replace(', bootstrap: true', '').replace('host: b', 'host: b, bootstrap: true'),
    );
  });
});
