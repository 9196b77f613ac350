/** What `status` calls encrypted. */
import { expect, it } from 'vitest';
import { encryptionOf } from '../../../src/shared/live/encryption.js';

const members = [1, 2].map((n) => ({ name: `node${n}`, address: `10.87.0.${n}` }));
const nodes = members.map(({ name, address }) => ({ node: { name }, host: { advertise: address } }));
const service = (name: string, address: string) => ({
  datacenter: 'dc1',
  name,
  instances: [{ node: 'node1', id: name, address, port: 80, tags: [], checks: [] }],
});
const web = service('web', '10.87.0.1');

it('is everything once every member is in the tunnel', () => {
  expect(encryptionOf(nodes, members, [web], true)).toEqual({ consul: true, services: true });
  expect(encryptionOf(nodes, members.slice(1), [web], true)).toBeUndefined();
  expect(encryptionOf(nodes, members, [web], false)).toBeUndefined();
});

it('is not a service whose name leads past the tunnel', () => {
  expect(encryptionOf(nodes, members, [web, service('db', '203.0.113.11')], true)).toEqual({
    consul: true,
    services: false,
    outside: ['db'],
  });
});
