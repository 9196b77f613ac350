import { expect, it } from 'vitest';
import { exportScripts } from '../../../src/shared/export/index.js';
import { threeServers } from '../plan/fixture.js';

it('refuses to export agents that are not adopted, whose security settings the document lacks', () => {
  const topology = threeServers();
  const hosts = topology.hosts.map((host) => ({ ...host, unmanaged: { form: 'process' as const } }));
  expect(() => exportScripts({ ...topology, hosts })).toThrow('cannot be exported');
});
