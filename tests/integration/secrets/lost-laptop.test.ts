/** Operators with root on the hosts regain control of a cluster whose current secrets nobody has, replace its CA, and finish each other's changes. */
import { randomUUID } from 'node:crypto';
import { copyFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { ConsulApi } from '../../../src/main/consul/client.js';
import { ClusterSecrets } from '../../../src/main/engine/index.js';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import { readSnapshot } from '../../../src/main/store/snapshots/index.js';
import { CA_CERTIFICATE, MANAGEMENT_TOKEN, WRITE_TOKEN } from '../../../src/shared/desired/index.js';
import { keyCountOf } from '../../../src/shared/snapshots/label.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { Computer } from '../support/computer.js';
import { putKey, readKey } from '../support/keys.js';
import { bareHosts, rangeDocument, rootScript, serverAndClient } from '../support/range.js';
import { canCallRpc } from '../support/rpc-call.js';
import { ALL, asking } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';

const SECRET_FILE = '/opt/consul/.secret/agent/secret.json';
const CA_FILE = '/opt/consul/.secret/agent/ca.pem';

describe('a cluster whose latest secrets are lost', { timeout: 300_000 }, () => {
  const ann = new Computer();
  const kit = join(ann.folder, 'kit.json');
  /** It has the first Connect CA, and tokens that are revoked later. */
  const archive = join(ann.folder, 'old.snap');
  let topology: Topology;

  /** Returns a computer with the document, and with another one's present secrets. */
  function colleague(of?: Computer): Computer {
    const one = new Computer();
    one.write(topology);
    if (of !== undefined) copyFileSync(join(of.home, 'vault.json'), join(one.home, 'vault.json'));
    return one;
  }
  async function secretsOn({ home, passphrase }: Computer): Promise<ClusterSecrets> {
    const vault = await Vault.open(join(home, 'vault.json'), readFileSync(passphrase, 'utf8'));
    return await ClusterSecrets.of(topology, vault);
  }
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
    topology = serverAndClient(await rangeDocument({ ...ALL, name: 'shop', firewall: 'leave' }));
    await bareHosts(topology);
    ann.write(topology);
    await ann.must('apply', ann.file, '--yes');
    const value = join(ann.folder, 'value');
    writeFileSync(value, '42');
    await ann.must('kv', 'put', ann.file, 'order', value, '--yes');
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
    await cy.must('snapshot', 'save', cy.file, '--out', archive);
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

  /** A computer that keeps the secrets of the archive. */
  let outdated: Computer;
  const managing = async <T>(one: Computer, use: (api: ConsulApi) => Promise<T>): Promise<T> =>
    asking(topology, 'docker01', (await secretsOn(one)).token(MANAGEMENT_TOKEN), use);
  async function validOldTokens(): Promise<string[]> {
    const old = await secretsOn(outdated);
    const valid: string[] = [];
    for (const name of old.names.filter((one) => one.startsWith('acl-')))
      if (await asking(topology, 'docker01', old.value(name), (api) => api.aclSelf())) valid.push(name);
    return valid;
  }
  async function expectUnfinished(one: Computer, advice: string): Promise<void> {
    const { code, stdout } = await one.unlocked('status', one.file, '--json');
    expect(code).not.toBe(0);
    expect(JSON.parse(stdout).problems).toContainEqual(
      expect.objectContaining({ code: 'work-unfinished', hint: expect.stringContaining(advice) }),
    );
  }
  async function expectFinished(one: Computer): Promise<void> {
    expect(await validOldTokens()).toEqual([]);
    await one.must('status', one.file);
    await one.must('plan', one.file, '--detailed-exitcode');
  }
  const restore = ({ file }: Computer) => ['snapshot', 'restore', file, archive, '--replace', 'shop'];
  const RECEIVED = /"part":"leader"/;

  let dee: Computer;
  it('shows a killed reset on another computer until the reset is repeated', async () => {
    outdated = colleague(cy);
    await cy.killAt(/"step":"[^"]*acl-bootstrap.*"state":"done"/, 'acl-reset', cy.file, '--yes');
    expect(await validOldTokens()).toContain(WRITE_TOKEN);
    dee = colleague(outdated);
    await expectUnfinished(dee, 'raftyard acl-reset');
    await cy.must('apply', cy.file, '--yes');
    await expectUnfinished(cy, 'raftyard acl-reset');
    await dee.must('acl-reset', dee.file, '--yes');
    await expectFinished(dee);
  });

  it('has a killed restore finished on another computer, with the values from before it', async () => {
    await managing(dee, async (api) => {
      const found = await api.autopilotConfiguration();
      expect(found && (await api.setAutopilot(found, { maxTrailingLogs: 777 }))).toBe(true);
    });
    const eve = colleague(dee);
    const first = /saved in\s+(\S+)/.exec(await dee.killAt(RECEIVED, ...restore(dee)))?.[1];
    const revived = (await secretsOn(outdated)).value(WRITE_TOKEN);
    await asking(topology, 'docker01', revived, (_api, connection) => putKey(connection, 'since', '1'));
    await expectUnfinished(eve, `raftyard snapshot restore FILE ${archive}`);
    expect(await eve.unlocked('apply', eve.file, '--yes')).toMatchObject({
      code: 1,
      text: expect.stringContaining('restore is not finished'),
    });
    expect((await outdated.unlocked(...restore(outdated))).text).toContain(
      'error: this computer’s management token was revoked',
    );

    const { stdout, text } = await eve.must(...restore(eve), '--json');
    const { before, savedSince, pending } = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
    expect({ before, pending }).toEqual({ before: first, pending: undefined });
    expect(keyCountOf(await readSnapshot(savedSince[0]))).toBe(2);
    expect(text).toMatch(/after the interruption is no longer in Consul.*new certificate: docker02/);
    expect(text).not.toContain('accept a former one');
    expect((await managing(dee, (api) => api.autopilotConfiguration()))?.values.maxTrailingLogs).toBe(777);
    await expectFinished(dee);
  });

  it('keeps a deleted token deleted when another computer finishes the restore, unless it is asked for', async () => {
    const admin = {
      accessor: randomUUID(),
      secret: randomUUID(),
      description: 'admin',
      policies: ['global-management'],
    };
    const isValid = async () =>
      (await asking(topology, 'docker01', admin.secret, (api) => api.aclSelf())) !== null;
    const withAdmin = join(dee.folder, 'admin.snap');
    const words = ({ file }: Computer) => ['snapshot', 'restore', file, withAdmin, '--replace', 'shop'];
    await managing(dee, (api) => api.aclPutToken(admin, false));
    await dee.must('snapshot', 'save', dee.file, '--out', withAdmin);
    await managing(dee, (api) => api.aclDeleteToken(admin.accessor));
    const eve = colleague(dee);
    await dee.killAt(RECEIVED, ...words(dee));
    expect((await eve.must(...words(eve))).text).toMatch(
      /deleted after the snapshot[^:]*: admin .*--keep-deleted-tokens/,
    );
    expect(await isValid()).toBe(false);
    expect((await dee.must(...words(dee), '--dry-run')).text).toContain('deleted after the snapshot');
    await dee.must(...words(dee), '--keep-deleted-tokens');
    expect(await isValid()).toBe(true);
    await managing(dee, (api) => api.aclDeleteToken(admin.accessor));
  });

  it('takes no token for deleted that the restore of an earlier snapshot has removed', async () => {
    const [before, after] = [join(dee.folder, 'before.snap'), join(dee.folder, 'after.snap')];
    await dee.must('snapshot', 'save', dee.file, '--out', before);
    await managing(dee, (api) =>
      api.aclPutToken({ accessor: randomUUID(), description: 'shop', policies: [] }, false),
    );
    await dee.must('snapshot', 'save', dee.file, '--out', after);
    await dee.must('snapshot', 'restore', dee.file, before, '--replace', 'shop');
    const eve = colleague(dee);
    const { stdout } = await eve.must('snapshot', 'restore', eve.file, after, '--dry-run', '--json');
    const { deletedTokens, otherTokens } = JSON.parse(stdout.split('\n')[0] ?? '').oldCredentials;
    expect([deletedTokens, otherTokens]).toEqual([
      undefined,
      [expect.objectContaining({ description: 'shop' })],
    ]);
  });

  it('stores no revoked token after a killed restore is abandoned for lack of its snapshot', async () => {
    const eve = colleague(dee);
    await dee.killAt(RECEIVED, ...restore(dee));
    renameSync(archive, `${archive}.away`);
    expect((await eve.unlocked(...restore(eve))).text).toMatch(/Get a copy from.*raftyard abandon/);
    await eve.must('abandon', eve.file, '--yes');
    await eve.must('apply', eve.file, '--yes');
    expect((await secretsOn(eve)).token(MANAGEMENT_TOKEN)).toBe(
      (await secretsOn(dee)).token(MANAGEMENT_TOKEN),
    );
    expect((await eve.unlocked('status', eve.file)).text).toMatch(/valid again.*raftyard rotate --all/);
    const next = join(eve.folder, 'next');
    writeFileSync(next, 'another passphrase for this test', { mode: 0o600 });
    await eve.must('rotate', eve.file, '--all', '--yes', '--new-passphrase-file', next);
    copyFileSync(next, eve.passphrase);
    await expectFinished(eve);
  });
});
