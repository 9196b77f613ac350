import { describe, expect, it } from 'vitest';
import { firstService } from '../../../src/shared/capabilities/registrar/labels/first-service.js';
import {
  discoveryObstacle,
  withDiscovery,
  withDiscoveryComment,
} from '../../../src/shared/topology/discovery.js';
import { fromTemplate, readTopology, setField } from '../../../src/shared/topology/index.js';

const CHOICE = { name: 'shop', addresses: ['192.0.2.1', '192.0.2.2', '192.0.2.3'] };
const plain = fromTemplate('three', CHOICE);
const topologyOf = (text: string) => readTopology(text).topology ?? expect.unreachable(text);

describe('turning service discovery on', () => {
  it.each(['', 'registerContainers: false\n', 'dns:\n', 'dns: { containers: false }\n'])(
    'gives the settings of a new cluster to a document that ends with %j',
    (end) => {
      const { registerContainers, dns } = topologyOf(fromTemplate('three', { ...CHOICE, discovery: true }));
      expect(topologyOf(withDiscovery(plain + end))).toEqual({
        ...topologyOf(plain),
        registerContainers,
        dns,
      });
    },
  );

  it('keeps the options of the registrar and of DNS', () => {
    const options = 'registerContainers: { services: [web] }\ndns: { hosts: true, upstream: [192.0.2.53] }\n';
    expect(topologyOf(withDiscovery(plain + options))).toMatchObject({
      registerContainers: { services: ['web'] },
      dns: { containers: true, resolver: true, hosts: true, upstream: ['192.0.2.53'] },
    });
  });

  it('removes the comment that suggests it', () => {
    expect(withDiscoveryComment(plain)).not.toBe(plain);
    expect(withDiscovery(withDiscoveryComment(plain))).toBe(withDiscovery(plain));
  });

  it('is prevented by the classic style, but not by addresses that are still missing', () => {
    expect(discoveryObstacle(setField(plain, ['bootstrap'], 'classic'))).toBeDefined();
    expect(discoveryObstacle(fromTemplate('three', { name: 'shop', addresses: [] }))).toBeUndefined();
  });

  it('suggests the example only where it would be registered and resolved', () => {
    const commands = (text: string) =>
      firstService(topologyOf(text)).filter(({ command }) => command !== undefined).length;
    expect(commands(withDiscovery(plain))).toBe(2);
    expect(commands(`${plain}registerContainers: true\n`)).toBe(0);
    expect(commands(withDiscovery(`${plain}registerContainers: { services: [web] }\n`))).toBe(0);
  });
});
