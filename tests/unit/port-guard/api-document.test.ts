import { describe, expect, it } from 'vitest';
import { exportTopology } from '../../../src/shared/export/index.js';
import { readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import { fromTemplate } from '../../../src/shared/topology/templates.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { threeServers } from '../plan/fixture.js';

const CHOICE = { name: 'shop', addresses: ['192.0.2.1', '192.0.2.2', '192.0.2.3'] };
const apiOf = (text: string) => readTopology(text).topology?.api;

describe('api: containers in a document', () => {
  it('is the default of new secured documents only', () => {
    const secured = fromTemplate('three', CHOICE);
    expect(apiOf(secured)).toBe('containers');
    expect(apiOf(secured.replace(/^api: .*\n/m, ''))).toBe('loopback');
    expect(apiOf(fromTemplate('three', { ...CHOICE, secure: false }))).toBe('loopback');
  });

  it.each<[Partial<Topology>, string[]]>([
    [{}, ['warning api-exposed']],
    [{ secure: { gossip: true, tls: true, acl: true } }, []],
    [{ image: 'progrium/consul' }, ['error api-version']],
    [{ image: 'consul:0.9.3' }, ['error api-version']],
  ])('with %o has the findings %o', (change, expected) => {
    const { findings } = readTopology(serialiseTopology(threeServers({ api: 'containers', ...change })));
    expect(
      findings.flatMap(({ severity, code }) => (code.startsWith('api-') ? `${severity} ${code}` : [])),
    ).toEqual(expected);
  });
});

describe('api: containers in the exports', () => {
  const topology = threeServers({ api: 'containers' });

  it.each(['scripts', 'compose', 'config', 'ansible'] as const)(
    '%s has the address and the guard',
    (format) => {
      const files = exportTopology(topology, format).filter(({ path }) => path.includes('docker01/'));
      expect(files.some(({ content }) => content.includes('127.0.0.1 {{ GetInterfaceIP'))).toBe(true);
      expect(files.map(({ path }) => path.split('/').at(-1))).toEqual(
        expect.arrayContaining(['consul-api-guard.sh', 'raftyard-api-guard-11111111.service']),
      );
      expect(exportTopology(threeServers(), format).filter(({ path }) => path.includes('guard'))).toEqual([]);
    },
  );

  it('a host’s README installs the guard before it starts the agent', () => {
    const readme = exportTopology(topology, 'compose').find(({ path }) => path === 'docker01/README.md');
    expect(readme?.content).toMatch(/systemctl enable --now raftyard-api-guard.*docker compose up/s);
  });
});
