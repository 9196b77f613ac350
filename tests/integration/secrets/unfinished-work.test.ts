/** Operators finish each other's killed ACL resets and restores, and no revoked token stays valid. */
import { randomUUID } from 'node:crypto';
import { copyFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { ConsulApi } from '../../../src/main/consul/client.js';
import { readSnapshot } from '../../../src/main/store/snapshots/index.js';
import { MANAGEMENT_TOKEN, WRITE_TOKEN } from '../../../src/shared/desired/index.js';
import { keyCountOf } from '../../../src/shared/snapshots/label.js';
import { Computer } from '../support/computer.js';
import { putKey } from '../support/keys.js';
import { bareHosts } from '../support/range.js';
import { asking } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';
import { colleague, deployFrom, secretsOn, topology } from './colleagues.js';

describe('a secured cluster with several operators', { timeout: 300_000 }, () => {
  const cy = new Computer();
  /** It has the first Connect CA, and tokens that are revoked later. */
  const archive = join(cy.folder, 'old.snap');

  beforeAll(async () => {
    await deployFrom(cy);
    await cy.must('snapshot', 'save', cy.file, '--out', archive);
    await cy.must('rotate', cy.file, '--ca', '--yes');
  }, 240_000);
  afterAll(() => bareHosts(topology), 120_000);
  beforeEach(afterEarlierSteps);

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
