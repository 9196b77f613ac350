/** `rotate --all`, judged with the secrets of a stolen laptop while an application keeps writing. */
import { randomUUID } from 'node:crypto';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { ClusterSecrets } from '../../../src/main/engine/index.js';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import { applicationToken } from '../../../src/shared/capabilities/applications/desired/acl.js';
import { presetApplication } from '../../../src/shared/capabilities/applications/desired/presets.js';
import { GOSSIP_KEY, MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { Computer } from '../support/computer.js';
import { bareHosts, rangeDocument, rootScript, STEADY_LEADER, until } from '../support/range.js';
import { canCallRpc } from '../support/rpc-call.js';
import { ALL, asking } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';
import { ONE_ELECTION_MS, writingWhile } from '../support/writing.js';

export const LONG = { timeout: 1_200_000 };
const NEW = 'the passphrase after the theft';
const APPLICATIONS = [
  { ...presetApplication('generic', 'shop'), rules: 'key_prefix "raftyard/writer/" { policy = "write" }' },
  { ...presetApplication('generic', 'vault'), rules: 'acl = "write"' },
];

/**
 * Declares the tests for a cluster of this shape.
 * @param last the host of its last server, or of the first one if the last node is a client
 * @param east the name of its second datacenter
 */
export function afterTheft(shape: (three: Topology) => Topology, last: string, east?: string): void {
  const ann = new Computer();
  const [file, next] = [`${ann.file}.secrets`, join(ann.folder, 'new-passphrase')];
  const [leaked, snapshot] = [readFileSync(ann.passphrase, 'utf8'), join(ann.folder, 'before.snap')];
  const made = { privileged: randomUUID(), plain: randomUUID() };
  const admin = {
    accessor: randomUUID(),
    secret: randomUUID(),
    description: 'administrator',
    policies: ['global-management'],
  };
  let topology: Topology;
  let thief: ClusterSecrets;

  const secretsIn = async (path: string, passphrase: string): Promise<ClusterSecrets> =>
    await ClusterSecrets.of(topology, await Vault.open(path, passphrase));
  const works = (token: string): Promise<boolean> =>
    asking(topology, last, token, async (api) => (await api.aclSelf()) !== null);
  const worksInPrimary = (token: string): Promise<boolean> =>
    asking(topology, 'docker01', token, async (api) => (await api.aclSelf()) !== null);
  /** Returns the names of the stolen tokens that still work. */
  async function workingTokens(): Promise<string[]> {
    const found: string[] = [];
    for (const name of thief.names)
      if (name.startsWith('acl-') && (await works(thief.value(name)))) found.push(name);
    return found.sort();
  }
  /** Starts an agent with a gossip key for a moment, and returns whether it joined. */
  async function joins(key: string): Promise<boolean> {
    const [first, second] = topology.hosts.map(({ advertise }) => advertise);
    const log = await rootScript(
      topology,
      'docker02',
      `docker exec consul02 sh -c 'timeout 8 consul agent -node thief -data-dir "$(mktemp -d)" -bind ${second} -serf-lan-port 9301 \
        -http-port -1 -dns-port -1 -hcl "disable_update_check = true" -encrypt ${key} -retry-join ${first}:8301' 2>&1 || true`,
    );
    expect(log).toMatch(/Join cluster completed|Join cluster failed|Join LAN/);
    return /Join (cluster|LAN) completed/.test(log);
  }
  const callers = (): Promise<boolean[]> => {
    const pair = { certificate: thief.value('tls-cert/node1'), key: thief.value('tls-key/node1') };
    return Promise.all(['docker02', last].map((host) => canCallRpc(topology, host, pair)));
  };

  beforeAll(async () => {
    topology = {
      ...shape(await rangeDocument({ ...ALL, ...STEADY_LEADER, name: 'shop', firewall: 'leave' })),
      applications: APPLICATIONS,
    };
    await bareHosts(topology);
    ann.write(topology);
    await ann.must('apply', ann.file, '--yes');
    await ann.must('secrets', 'share', ann.file, '--new-passphrase-file', ann.passphrase);
    copyFileSync(file, join(ann.folder, 'stolen'));
    thief = await secretsIn(join(ann.folder, 'stolen'), leaked);
    await asking(topology, last, thief.token(MANAGEMENT_TOKEN), async (api) => {
      const token = (secret: string, description: string, policies: string[]) => ({
        accessor: randomUUID(),
        secret,
        description,
        policies,
      });
      await api.aclPutToken(
        { ...token(made.privileged, 'back door', ['global-management']), local: east !== undefined },
        false,
      );
      await api.aclPutToken(token(made.plain, 'dashboard', []), false);
    });
    await asking(topology, 'docker01', thief.token(MANAGEMENT_TOKEN), (api) => api.aclPutToken(admin, false));
    await ann.must('snapshot', 'save', ann.file, '--encrypt', '--out', snapshot);
    writeFileSync(next, NEW, { mode: 0o600 });
  }, LONG.timeout);
  afterAll(() => bareHosts(topology), 120_000);
  beforeEach(afterEarlierSteps);

  it('lets the thief in', async () => {
    await until('the tokens are replicated', 60_000, () => works(made.plain));
    expect(await workingTokens()).toEqual(thief.names.filter((name) => name.startsWith('acl-')).sort());
    expect(await callers()).toEqual([true, true]);
    expect(await joins(thief.value(GOSSIP_KEY))).toBe(true);
  });

  it('changes nothing in a preview, or without a new passphrase', async () => {
    const before = readFileSync(file, 'utf8');
    const { text } = await ann.must('rotate', ann.file, '--all', '--dry-run');
    expect(text).toMatch(/Privileged tokens that Raftyard did not create stay valid[^.]*back door/);
    expect(text).toMatch(/lose their access until they have their new token: vault/);
    const refused = await ann.unlocked(
      'rotate',
      ann.file,
      '--all',
      '--yes',
      '--revoke',
      'none',
      '--new-passphrase-file',
      ann.passphrase,
    );
    expect(refused).toMatchObject({
      code: 64,
      text: expect.stringContaining('protected the exposed secrets'),
    });
    expect(readFileSync(file, 'utf8')).toBe(before);
  });

  it('changes nothing until it is told which privileged tokens go', async () => {
    const before = readFileSync(file, 'utf8');
    const refused = await ann.unlocked('rotate', ann.file, '--all', '--yes', '--new-passphrase-file', next);
    expect(refused).toMatchObject({ code: 64, text: expect.stringMatching(/back door.*--revoke none/) });
    expect(refused.text).not.toContain('dashboard');
    expect(readFileSync(file, 'utf8')).toBe(before);
  });

  it('keeps the passphrase if the plan is blocked', async () => {
    const before = readFileSync(file, 'utf8');
    const typo = join(ann.folder, 'typo.raftyard');
    copyFileSync(file, `${typo}.secrets`);
    ann.write({ ...topology, secure: { ...topology.secure, gossip: false } }, typo);
    const blocked = await ann.unlocked('rotate', typo, '--all', '--yes', '--new-passphrase-file', next);
    expect(blocked).toMatchObject({ code: 1, text: expect.stringContaining('gossip-off') });
    expect(readFileSync(`${typo}.secrets`, 'utf8')).toBe(before);
  });

  it('replaces everything in one plan, while an application keeps writing with its old token', async () => {
    let text = '';
    const written = await writingWhile(
      topology,
      async () => {
        ({ text } = await ann.must(
          'rotate',
          ann.file,
          '--all',
          '--yes',
          '--revoke',
          'privileged',
          '--new-passphrase-file',
          next,
        ));
      },
      () => thief.token(applicationToken('shop')),
    );
    writeFileSync(ann.passphrase, NEW);
    expect(written.acknowledged.length).toBeGreaterThan(10);
    // Two servers have no quorum while one restarts.
    expect(written.longestGapMs).toBeLessThan(3 * ONE_ELECTION_MS);
    expect(text).toMatch(
      /note: The old token of shop still works.*note: Tokens that Raftyard did not create stay valid[^.]*dashboard/,
    );
    await expect(Vault.open(file, leaked)).rejects.toThrow('passphrase');
    await ann.must('plan', ann.file, '--detailed-exitcode');
    await ann.must('status', ann.file);
  });

  it('keeps the thief out', async () => {
    expect(await workingTokens()).toEqual([applicationToken('shop')]);
    expect([await works(made.privileged), await works(made.plain)]).toEqual([false, true]);
    expect(await callers()).toEqual([false, false]);
    expect(await joins(thief.value(GOSSIP_KEY))).toBe(false);
    await ann.must('app', 'rotate', ann.file, 'shop', '--finish', '--yes');
    await until('no stolen token works', 60_000, async () => (await workingTokens()).length === 0);
    const current = await secretsIn(file, NEW);
    for (const { name } of APPLICATIONS)
      expect(await works(current.value(applicationToken(name)))).toBe(true);
  });

  it('restores an earlier snapshot on another computer, and revokes the stolen tokens again', async () => {
    const bob = new Computer();
    bob.write(ann.document);
    copyFileSync(file, `${bob.file}.secrets`);
    writeFileSync(bob.passphrase, NEW);
    const { text } = await bob.must('snapshot', 'restore', bob.file, snapshot, '--replace', 'shop');
    expect(text).toContain('Connect');
    expect(text).toMatch(/are now revoked again: .*raftyard rotate --all/);
    expect(text).toContain(`administrator (accessor ${admin.accessor}, privileged)`);
    expect(await worksInPrimary(admin.secret)).toBe(false);
    expect(await worksInPrimary(made.plain)).toBe(true);
    await until('no stolen token works', 60_000, async () => (await workingTokens()).length === 0);
    await bob.must('plan', bob.file, '--detailed-exitcode');
  });

  it.runIf(east)('keeps a deleted local token deleted in the other datacenter', async () => {
    const management = (await secretsIn(file, NEW)).token(MANAGEMENT_TOKEN);
    const local = () => ({
      accessor: randomUUID(),
      secret: randomUUID(),
      description: '',
      policies: [],
      local: true,
    });
    const [kept, deleted, path] = [local(), local(), join(ann.folder, 'east.snap')];
    await until('the new token is replicated', 60_000, () => works(management ?? ''));
    for (const token of [kept, deleted])
      await asking(topology, last, management, (api) => api.aclPutToken(token, false));
    await ann.must('snapshot', 'save', ann.file, '--datacenter', 'east', '--out', path);
    await asking(topology, last, management, (api) => api.aclDeleteToken(deleted.accessor));
    await ann.must('snapshot', 'restore', ann.file, path, '--replace', 'shop');
    expect([await works(kept.secret), await works(deleted.secret)]).toEqual([true, false]);
  });

  it('reports a revoked token that exists again, and revokes it in a recovery', {
    tags: ['further'],
  }, async () => {
    const management = (await secretsIn(file, NEW)).token(MANAGEMENT_TOKEN);
    await asking(topology, 'docker01', management, (api) => api.aclPutToken(admin, false));
    const status = await ann.unlocked('status', ann.file);
    expect(status.code).not.toBe(0);
    expect(status.text).toContain(`revoked tokens are valid again: ${admin.accessor}`);
    expect((await ann.must('rotate', ann.file, '--all', '--dry-run', '--verbose')).text).toContain(
      `consul acl token delete -id ${admin.accessor}`,
    );

    await rootScript(topology, 'docker02', 'docker update --restart=no consul02 && docker kill consul02');
    await until(
      'the quorum is lost',
      60_000,
      async () => (await ann.unlocked('recover', ann.file, '--dry-run', '--gone', 'node2')).code === 0,
    );
    const { text } = await ann.must('recover', ann.file, '--yes', '--no-snapshot', '--gone', 'node2');
    expect(text).toContain(`are now revoked again: ${admin.accessor}`);
    expect(await worksInPrimary(admin.secret)).toBe(false);
  });
}
