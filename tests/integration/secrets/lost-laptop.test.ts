/** Operators with root on the hosts regain control of a cluster whose current secrets nobody has. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { ClusterSecrets } from '../../../src/main/engine/index.js';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import { MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { Computer } from '../computer.js';
import { ALL, asking } from '../secured.js';
import { afterEarlierSteps, more } from '../steps.js';
import { bareHosts, rangeDocument, rootScript, serverAndClient } from '../support.js';

const SECRET_FILE = '/opt/consul/.secret/agent/secret.json';

more.describe('a cluster whose latest secrets are lost', { timeout: 300_000 }, () => {
  const ann = new Computer();
  const kit = join(ann.folder, 'kit.json');
  let topology: Topology;

  /** Returns a computer with the document, and with another one's present secrets. */
  function colleague(of?: Computer): Computer {
    const one = new Computer();
    one.write(topology);
    if (of !== undefined) copyFileSync(join(of.home, 'vault.json'), join(one.home, 'vault.json'));
    return one;
  }
  const keyOn = async (host: string): Promise<string> =>
    JSON.parse(await rootScript(topology, host, `cat ${SECRET_FILE}`)).encrypt;
  const starts = (): Promise<string> =>
    rootScript(topology, 'docker01', `docker inspect -f '{{.State.StartedAt}}' "$(docker ps -q)"`);
  const reclaim = (one: Computer) => one.must('secrets', 'reclaim', one.file, '--confirm', 'shop');
  let started: string;
  async function expectControl(one: Computer): Promise<void> {
    await one.must('plan', one.file, '--detailed-exitcode');
    expect((await one.must('kv', 'get', one.file, 'order')).stdout).toContain('42');
    expect(await starts()).toBe(started);
  }

  beforeAll(async () => {
    topology = serverAndClient(await rangeDocument({ ...ALL, name: 'shop', firewall: 'leave' }));
    await bareHosts(topology);
    ann.write(topology);
    await ann.must('apply', ann.file, '--yes');
    const value = join(ann.folder, 'value');
    writeFileSync(value, '42');
    await ann.must('kv', 'put', ann.file, 'order', value, '--yes');
    await ann.must('secrets', 'kit', ann.file, '--out', kit, '--kit-passphrase-file', ann.passphrase);
    started = await starts();
  }, 240_000);
  afterAll(() => bareHosts(topology), 120_000);
  beforeEach(afterEarlierSteps);

  let bob: Computer;
  it('is managed again with an outdated gossip key', async () => {
    bob = colleague(ann);
    await ann.must('rotate', ann.file, '--yes');
    const key = await keyOn('docker01');
    expect((await bob.unlocked('plan', bob.file)).text).toContain('raftyard secrets reclaim');
    expect((await bob.must('acl-reset', bob.file, '--yes')).text).toContain('Each host keeps the key');
    expect([await keyOn('docker01'), await keyOn('docker02')]).toEqual([key, key]);
    expect((await ann.unlocked('kv', 'get', ann.file, 'order')).code).toBe(1);
    await reclaim(bob);
    await expectControl(bob);
    await bob.must('rotate', bob.file, '--yes');
    expect(await keyOn('docker02')).not.toBe(key);
  });

  let cy: Computer;
  it('is managed again without any secret, also in the middle of a rotation', async () => {
    // As a rotation leaves the hosts when it has written one of the two files.
    const [old, next] = [await keyOn('docker01'), Buffer.alloc(32, 7).toString('base64')];
    const vault = await Vault.open(join(bob.home, 'vault.json'), readFileSync(bob.passphrase, 'utf8'));
    const token = (await ClusterSecrets.of(topology, vault)).token(MANAGEMENT_TOKEN);
    for (const op of ['install', 'use'] as const)
      await asking(topology, 'docker01', token, (api) => api.changeKeyring(op, next));
    await rootScript(topology, 'docker01', `sed -i 's|${old}|${next}|' ${SECRET_FILE}`);
    cy = colleague();
    expect((await cy.unlocked('acl-reset', cy.file, '--yes')).text).toContain('raftyard secrets reclaim');
    expect((await reclaim(cy)).text).toMatch(/no management token.*is unfinished.*No host has the CA’s key/);
    await cy.must('acl-reset', cy.file, '--yes');
    await cy.must('apply', cy.file, '--yes');
    expect(await keyOn('docker02')).toBe(next);
    await expectControl(cy);
    await cy.must('rotate', cy.file, '--yes');
    await cy.must('status', cy.file);
    expect((await bob.unlocked('kv', 'get', bob.file, 'order')).code).toBe(1);
  });

  it('gets its CA’s key back from an old kit', async () => {
    await cy.must('secrets', 'restore', kit, '--force', '--kit-passphrase-file', ann.passphrase);
    await cy.must('apply', cy.file, '--yes');
    await expectControl(cy);
    expect((await reclaim(cy)).text).not.toContain('CA’s key');
  });
});
