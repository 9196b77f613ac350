/** Snapshots of a Consul with ACLs that is opened by address: encrypted with a passphrase, and with each read failing in turn. */
import { randomUUID } from 'node:crypto';
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { cli } from '../../support/by-address.js';
import { type PlainConsul, plainConsul } from '../../support/plain-consul.js';
import { temporaryFolder } from '../../support/temporary.js';
import { failEachRead } from '../support/read-failures.js';

const folder = temporaryFolder('snapshot-address-');
let agent: PlainConsul;
let home: string;
let document: string;

function privateFile(content: string): string {
  const path = join(folder, randomUUID());
  writeFileSync(path, content, { mode: 0o600 });
  return path;
}

async function newComputer(): Promise<void> {
  home = temporaryFolder('snapshot-home-');
  document = join(home, 'shop.raftyard');
  vi.stubEnv('RAFTYARD_HOME', home);
  const token = `file:${privateFile(agent.managementToken)}`;
  const imported = await cli(['import', '--address', agent.address, '--token', token, '--out', document]);
  expect(imported.code, imported.stderr).toBe(0);
  writeFileSync(document, readFileSync(document, 'utf8').replace(/^name: .*/m, 'name: shop'));
}

const snapshot = (command: string, ...argv: string[]) => cli(['snapshot', command, document, ...argv]);
const setPrice = (value: string) => agent.http('PUT', 'kv/price', value);
const price = () => agent.http('GET', 'kv/price?raw');
/** Snapshots of the same second have the same name. */
const emptyStore = () => rmSync(join(home, 'snapshots'), { recursive: true, force: true });

beforeAll(async () => {
  agent = await plainConsul({ acl: true });
  await agent.http('PUT', 'kv/other', '1');
  await agent.http(
    'PUT',
    'catalog/register',
    JSON.stringify({ Node: 'external', Address: '192.0.2.1', Service: { Service: 'web' } }),
  );
  await newComputer();
});
afterAll(() => void vi.unstubAllEnvs());

it('restores an encrypted snapshot on a computer that has only the file and its passphrase', async () => {
  const passphrase = ['--kit-passphrase-file', privateFile('correct horse battery staple')];
  await setPrice('saved');
  expect(await snapshot('save', '--encrypt')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('--kit-passphrase-file'),
  });
  const { path, name } = JSON.parse((await snapshot('save', '--encrypt', '--json', ...passphrase)).stdout);
  expect((await snapshot('list')).stdout).toContain(name);
  expect(await cli(['snapshot', 'verify', name, ...passphrase])).toMatchObject({ code: 0 });
  await setPrice('changed');
  await newComputer();
  const copy = join(home, name);
  copyFileSync(path, copy);
  const wrong = await snapshot(
    'restore',
    copy,
    '--replace',
    'shop',
    '--kit-passphrase-file',
    privateFile('another one'),
  );
  expect([wrong.stderr, await price()]).toEqual([expect.stringContaining('with this passphrase'), 'changed']);
  expect(await snapshot('restore', copy, '--replace', 'shop', ...passphrase)).toMatchObject({ code: 0 });
  expect(await price()).toBe('saved');
});

it('saves the same record, or names the read that failed', async () => {
  const out = join(folder, 'reads.snap');
  const { undisturbed } = await failEachRead({
    reset: async () => rmSync(out, { force: true }),
    run: async () => {
      const { code, stderr } = await snapshot('save', '--out', out);
      const record = existsSync(out)
        ? { ...JSON.parse(readFileSync(`${out}.json`, 'utf8')), takenAt: '', index: 0 }
        : null;
      return { code, stdout: '', stderr, record };
    },
    judge: ({ same, namesGap, result: { code, record } }) =>
      (code === 0) === (record !== null) && (same || namesGap),
  });
  expect(undisturbed.record).toMatchObject({ keyCount: 2, nodes: [{ name: 'node1' }] });
});

it('restores and reports the same data, or names the read that failed', async () => {
  const archive = join(folder, 'restored.snap');
  await setPrice('saved');
  await snapshot('save', '--out', archive);
  const { undisturbed } = await failEachRead({
    reset: () => setPrice('changed').then(emptyStore),
    run: async () => {
      const { code, stdout, stderr } = await snapshot('restore', archive, '--replace', 'shop');
      const stable = (text: string) => text.replace(/(saved in|taken) .*/g, '');
      return { code, stdout: stable(stdout), stderr: stable(stderr), price: await price() };
    },
    judge: ({ same, namesGap, result: { code, price, stdout } }) => {
      if ((code === 0) !== (price === 'saved')) return 'the exit code contradicts the data';
      if (/no longer valid|Keys in Consul: [^2]/.test(stdout)) return 'false report';
      return same || namesGap || stdout.includes('Could not count');
    },
  });
  expect(undisturbed.stdout).toContain('Keys in Consul: 2; in the snapshot: 2.');
});

const newToken = async (fields = {}): Promise<{ AccessorID: string; SecretID: string }> =>
  JSON.parse(await agent.http('PUT', 'acl/token', JSON.stringify(fields)));
const accessors = async (): Promise<string[]> =>
  JSON.parse(await agent.http('GET', 'acl/tokens')).map(
    ({ AccessorID }: { AccessorID: string }) => AccessorID,
  );
async function saved(): Promise<string> {
  const archive = join(folder, `${randomUUID()}.snap`);
  await snapshot('save', '--out', archive);
  return archive;
}
async function restore(archive: string, ...options: string[]): Promise<void> {
  emptyStore();
  const { code, stderr } = await snapshot('restore', archive, '--replace', 'shop', ...options);
  expect(code, stderr).toBe(0);
}

it('brings back a deleted token only on request, or if its secret is still in use', async () => {
  const [deleted, recreated] = [await newToken(), await newToken()];
  const archive = await saved();
  for (const { AccessorID } of [deleted, recreated]) await agent.http('DELETE', `acl/token/${AccessorID}`);
  await newToken({ SecretID: recreated.SecretID });
  await restore(archive);
  expect(await accessors()).not.toContain(deleted.AccessorID);
  expect(await accessors()).toContain(recreated.AccessorID);
  await restore(archive, '--keep-deleted-tokens');
  expect(await accessors()).toContain(deleted.AccessorID);
});

it('brings back a token that another computer’s restore has removed', async () => {
  const earlier = await saved();
  const { AccessorID } = await newToken();
  const later = await saved();
  await restore(earlier);
  await newComputer();
  await restore(later);
  expect(await accessors()).toContain(AccessorID);
});

it('lists snapshots without the cluster, and names a damaged record', async () => {
  emptyStore();
  const { path, name } = JSON.parse((await snapshot('save', '--json')).stdout);
  copyFileSync(path, `${path}.snap`);
  writeFileSync(`${path}.snap.json`, '{');
  await agent.stop();
  expect(await snapshot('list')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(name),
    stderr: expect.stringContaining(`${path}.snap.json`),
  });
});
