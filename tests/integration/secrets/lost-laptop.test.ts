/** Operators with root on the hosts regain control of a cluster whose current secrets nobody has, and replace its CA. */
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import { CA_CERTIFICATE, MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import { Computer } from '../support/computer.js';
import { readKey } from '../support/keys.js';
import { bareHosts, rootScript } from '../support/range.js';
import { canCallRpc } from '../support/rpc-call.js';
import { asking } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';
import { colleague, deployFrom, secretsOn, topology } from './colleagues.js';

const SECRET_FILE = '/opt/consul/.secret/agent/secret.json';
const CA_FILE = '/opt/consul/.secret/agent/ca.pem';

describe('a cluster whose latest secrets are lost', { timeout: 300_000 }, () => {
  const ann = new Computer();
  const kit = join(ann.folder, 'kit.json');

  const keyOn = async (host: string): Promise<string> =>
    JSON.parse(await rootScript(topology, host, `cat ${SECRET_FILE}`)).encrypt;
  const starts = (): Promise<string> =>
    rootScript(topology, 'docker01', `docker inspect -f '{{.State.StartedAt}}' "$(docker ps -q)"`);
  const reclaim = (one: Computer) => one.must('secrets', 'reclaim', one.file, '--confirm', 'shop');
  let started: string;
  let bob: Computer;
  async function expectControl(one: Computer): Promise<void> {
    await one.must('plan', one.file, '--detailed-exitcode');
    expect((await one.must('kv', 'get', one.file, 'order')).stdout).toContain('42');
    expect(await starts()).toBe(started);
  }

  beforeAll(async () => {
    await deployFrom(ann);
    await ann.must('secrets', 'kit', ann.file, '--out', kit, '--kit-passphrase-file', ann.passphrase);
    started = await starts();
    bob = colleague(ann);
  }, 240_000);
  afterAll(() => bareHosts(topology), 120_000);
  beforeEach(afterEarlierSteps);

  it('is managed again with an outdated gossip key', async () => {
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
    const token = (await secretsOn(bob)).token(MANAGEMENT_TOKEN);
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
    const token = (await secretsOn(cy)).token(MANAGEMENT_TOKEN);
    await cy.must('secrets', 'restore', kit, '--force', '--kit-passphrase-file', ann.passphrase);
    expect((await secretsOn(cy)).token(MANAGEMENT_TOKEN)).toBe(token);
    await cy.must('apply', cy.file, '--yes');
    await expectControl(cy);
    expect((await reclaim(cy)).text).not.toContain('CA’s key');
  });

  it('gets a new CA, after which the certificates on the lost computer are refused', async () => {
    const isAccepted = (secrets: ClusterSecrets): Promise<boolean> =>
      canCallRpc(topology, 'docker01', {
        certificate: secrets.value('tls-cert/node1'),
        key: secrets.value('tls-key/node1'),
      });
    const lost = await secretsOn(ann);
    expect(await isAccepted(lost)).toBe(true);
    expect((await cy.must('rotate', cy.file, '--ca', '--yes')).text).toContain('old Connect root');
    const current = await secretsOn(cy);
    expect([await isAccepted(lost), await isAccepted(current)]).toEqual([false, true]);
    for (const { name } of topology.hosts)
      expect(await rootScript(topology, name, `cat ${CA_FILE}`)).toBe(current.value(CA_CERTIFICATE).trim());
    const throughClient = await asking(
      topology,
      'docker02',
      current.token(MANAGEMENT_TOKEN),
      (_api, connection) => readKey(connection, 'order'),
    );
    expect(throughClient).toBe('42');
    await cy.must('plan', cy.file, '--detailed-exitcode');
  });
});
