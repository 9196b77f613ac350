import { join } from 'node:path';
import { expect, it } from 'vitest';
import { SecretAccess } from '../../../../src/main/cluster/secrets/access.js';
import { topologyOf } from '../../../../src/main/cluster/topology-of.js';
import { temporaryFolder } from '../../../temporary.js';
import { GOOD } from '../../topology/documents.js';

it('reports a recovery kit only for its own cluster, and only from an open vault', async () => {
  const folder = temporaryFolder('has-kit-');
  const topology = topologyOf(`${GOOD}secure: { gossip: true }\n`);
  const passphrase = () => Promise.resolve('a passphrase for the test');
  const access = new SecretAccess({ keyring: null, vault: join(folder, 'vault.json'), passphrase });
  expect(await access.hasKit(topology)).toBeNull();
  await access.of(topology, { create: true });
  expect(await access.hasKit(topology)).toBe(false);
  await access.createKit(topology, join(folder, 'kit.json'), {});
  expect(await access.hasKit(topology)).toBe(true);
  expect(await access.hasKit({ ...topology, id: crypto.randomUUID() })).toBe(false);
});
