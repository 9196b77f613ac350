/** A secured cluster with one key, and the computers of its operators. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ClusterSecrets } from '../../../src/main/engine/index.js';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { Computer } from '../support/computer.js';
import { bareHosts, rangeDocument, serverAndClient } from '../support/range.js';
import { ALL } from '../support/secured.js';

export let topology: Topology;

/** Returns a computer with the document, and with another one's present secrets. */
export function colleague(of?: Computer): Computer {
  const one = new Computer();
  one.write(topology);
  if (of !== undefined) copyFileSync(join(of.home, 'vault.json'), join(one.home, 'vault.json'));
  return one;
}

export async function secretsOn({ home, passphrase }: Computer): Promise<ClusterSecrets> {
  const vault = await Vault.open(join(home, 'vault.json'), readFileSync(passphrase, 'utf8'));
  return await ClusterSecrets.of(topology, vault);
}

export async function deployFrom(one: Computer): Promise<void> {
  topology = serverAndClient(await rangeDocument({ ...ALL, name: 'shop', firewall: 'leave' }));
  await bareHosts(topology);
  one.write(topology);
  await one.must('apply', one.file, '--yes');
  const value = join(one.folder, 'value');
  writeFileSync(value, '42');
  await one.must('kv', 'put', one.file, 'order', value, '--yes');
}
