import { expect, it } from 'vitest';
import type { HostConnection } from '../../../src/main/host/types.js';
import { isTokenless } from '../../../src/main/probes/tokenless.js';
import { threeServers } from '../plan/fixture.js';

const adopted = threeServers({ keptSecurity: { anonymousAccess: true } });

/** The answers of Consul 1.16.3 to an unknown token, before and after its ACLs were bootstrapped. */
it.each([
  [
    'ACL system must be bootstrapped before making any requests that require authorization: ACL not found',
    true,
  ],
  ['ACL not found', false],
])('judges the ACLs of an adopted cluster by "%s"', async (body, expected) => {
  const connection = {
    host: { name: 'docker01' },
    http: async () => ({ status: 403, headers: {}, body }),
  } as unknown as HostConnection;
  expect(await isTokenless(connection, adopted, {})).toBe(expected);
});
