/** `raftyard kv` on a secured cluster. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { services } from '../../../src/main/cli/services.js';
import type { Dialogs } from '../../../src/main/ipc/dialogs.js';
import { Tasks } from '../../../src/main/ipc/tasks.js';
import { keyHandlers } from '../../../src/main/operations/kv/ipc/index.js';
import { raftyardHome } from '../../../src/main/store/paths.js';
import { cli, opened } from '../../support/by-address.js';
import { fakeIo, raftyard } from '../../unit/cli/fake-io.js';
import { keyCluster } from '../support/kv-cluster.js';
import { ran } from '../support/kv-tools.js';
import { withFaults } from '../support/read-failures.js';

const FLAGS = '18446744073709551615';
const CONSENT = '--allow-secret-references';
const LARGEST = 'x'.repeat(512 * 1024);
const ODD = { '': '', 'a b?#%+': '\xff\x00', '名/字': 'v', 'x//y': '1', '../up': '2', 'line\nbreak': '3' };
let consul: Awaited<ReturnType<typeof keyCluster>>;
let address: string;

const records = (): string => join(raftyardHome(), 'key-operations');
const kv = (code: number, command: string, ...argv: string[]) => ran(code, 'kv', command, address, ...argv);
const overSsh = (code: number, command: string, ...argv: string[]) =>
  ran(code, ...command.split(' '), consul.life.file, ...argv, ...consul.life.unlock);
const under = (folder: string, values: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [folder + key, value]));
const many = (folder: string, length: number) =>
  Object.fromEntries(Array.from({ length }, (_, at) => [`${folder}${100 + at}`, `secret-${at}`]));

beforeAll(async () => {
  consul = await keyCluster(0);
  address = await consul.connect();
});
beforeEach(async () => {
  rmSync(records(), { recursive: true, force: true });
  await consul.http('DELETE', 'kv/?recurse');
});
afterAll(() => consul?.close());

it('moves, deletes and restores odd names, binary and large values and flags, and nothing else', async () => {
  const content = { ...ODD, large: LARGEST };
  const others = { app: 'key', 'apple/a': 'other' };
  await consul.put({ ...under('app/', ODD), ...others });
  await consul.http('PUT', `kv/app/large?flags=${FLAGS}`, LARGEST);
  expect(await overSsh(0, 'kv move', 'app/', '--to', 'private', '--yes')).toMatch(
    /7 new, 0 changed, 7 deleted.*too large to be atomic/s,
  );
  expect(await consul.stored()).toEqual({ ...under('private/', content), ...others });
  const history = await ran(0, 'history', consul.life.file);
  expect([history.includes('Change keys in dc1: 7 new'), history.includes('private')]).toEqual([true, false]);
  const { name } = JSON.parse((await cli(['snapshot', 'save', address, '--json'])).stdout);
  await kv(0, 'delete', 'private/x//', 'private/../up', 'private/line\nbreak', '--yes');
  await kv(0, 'delete', 'private/', 'app', '--yes');
  expect(await consul.stored()).toEqual({ 'apple/a': 'other' });
  await consul.put({ 'private/later': 'new', 'private/名/字': 'w' });
  expect(await kv(0, 'history', 'private/名/字')).toContain(`${name}\n  v\n`);
  const from = ['private/', '--snapshot', name];
  expect(await kv(2, 'diff', ...from, '--detailed-exitcode')).toMatch(
    /6 new, 1 changed, 1 deleted.*-w\n +\+v/s,
  );
  await kv(0, 'restore', ...from, '--yes', '--prune', '--only', 'private/');
  expect(Object.keys(await consul.stored())).toHaveLength(4);
  expect(await kv(0, 'restore', ...from, '--yes')).toContain('5 new, 1 changed, 0 deleted, 1 unchanged');
  await kv(0, 'restore', ...from, '--yes', '--prune');
  expect(await consul.stored()).toEqual({ ...under('private/', content), 'apple/a': 'other' });
  expect(await consul.http('GET', 'kv/private/large')).toContain(FLAGS);
});

it('writes nothing if a key is added during the review, and keeps one that is added later', async () => {
  await consul.put({ 'a/1': '1' });
  const io = { ...fakeIo({ tty: true }), ask: () => consul.put({ 'a/2': '2' }).then(() => 'y') };
  expect((await raftyard(['kv', 'delete', address, 'a/'], io, services)).stderr).toMatch(
    /after the review: a\/2.*Nothing was written/s,
  );
  expect(await consul.stored()).toEqual({ 'a/1': '1', 'a/2': '2' });
  consul.afterNextWrite(() => consul.put({ 'a/3': '3' }));
  expect(await kv(1, 'delete', 'a/', '--yes')).toContain('left as they are: a/3');
  expect(await consul.stored()).toEqual({ 'a/3': '3' });
});

it.each([
  ['source is changed', 'PUT', 'a/129', { 'a/129': 'theirs' }],
  ['source is deleted', 'DELETE', 'a/129', {}],
  ['target is created', 'PUT', 'b/129', { 'a/129': 'secret-29', 'b/129': 'theirs' }],
])('stops a move at a key whose %s meanwhile', async (_what, method, key, expected) => {
  await consul.put(many('a/', 30));
  consul.afterNextWrite(() => consul.http(method, `kv/${key}`, method === 'PUT' ? 'theirs' : null));
  expect(await kv(1, 'move', 'a/', '--to', 'b/', '--yes')).toMatch(
    new RegExp(`kv resume.*${key}.*42 of 60`, 's'),
  );
  expect(Object.entries(await consul.stored()).filter(([one]) => one.endsWith('129'))).toEqual(
    Object.entries(expected),
  );
});

it('keeps a large value whose copy is deleted before the move ends', async () => {
  await consul.http('PUT', 'kv/a', LARGEST);
  consul.afterNextWrite(() => consul.http('DELETE', 'kv/b'));
  await kv(1, 'move', 'a', '--to', 'b', '--yes');
  expect(Object.keys(await consul.stored())).toEqual(['a']);
  expect(await kv(0, 'resume', '--discard')).toContain('Discarded: Rename a to b');
});

it('resumes a killed move from a record without values', async () => {
  await consul.put(many('a/', 50));
  const child = spawn(process.execPath, [
    'bin/raftyard.js',
    'kv',
    'move',
    address,
    'a/',
    '--to',
    'b/',
    '--yes',
  ]);
  consul.afterNextWrite(async () => child.kill('SIGKILL'));
  expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
  expect(Object.values(await consul.stored()).sort()).toEqual(Object.values(many('', 50)).sort());
  const file = readdirSync(records(), { recursive: true, encoding: 'utf8' }).find((one) =>
    one.endsWith('.json'),
  );
  expect(readFileSync(join(records(), file ?? ''), 'utf8')).not.toMatch(
    new RegExp(`secret|${btoa('secret')}`),
  );
  await consul.put({ 'a/late': 'unseen' });
  expect(await kv(1, 'resume', '--yes')).toContain('after the operation began: a/late');
  await consul.put({ 'b/149': 'newer' });
  expect(await kv(1, 'move', 'a/', '--to', 'b/', '--yes')).toContain(
    'after the operation began: a/late, b/149',
  );
  expect((await consul.stored())['b/149']).toBe('newer');
  expect(await kv(0, 'resume', '--yes', '--anyway')).toContain('29 new, 1 changed');
  expect(await consul.stored()).toEqual({ ...many('b/', 50), 'b/late': 'unseen' });
  expect(await kv(0, 'resume')).toContain('no unfinished operation');
});

it('cancels, resumes and undoes a move through the app’s requests, and the unwritten edits follow', async () => {
  const before = { ...many('a/', 60), 'b/100': 'overwritten', 'b/101': 'secret-1' };
  await consul.put(before);
  const { cluster, topology, close } = opened(address);
  onTestFinished(close);
  const outbox = { send: () => undefined };
  const tasks = new Tasks(outbox);
  const app = keyHandlers(cluster, tasks, () => topology, {} as Dialogs, new Set());
  const datacenter = 'dc1';
  let drafts = [
    { key: 'a/102', seen: btoa('secret-2') },
    { key: 'a/159', seen: btoa('secret-59') },
    { key: 'a/new', seen: null },
    { key: 'b/100', seen: btoa('overwritten') },
  ];
  const edited = () => drafts.map(({ key }) => key);
  const write = async (request: Parameters<(typeof app)['kv:plan']>[0]['request']) => {
    const id = (await app['kv:plan']({ datacenter, request }))?.id ?? '';
    await app['kv:write']({ id, task: 'write' }).finally(() => {
      for (const one of app['kv:drafts']({ id, drafts, written: true }))
        if (one.fate === 'moved')
          drafts = drafts.map((draft) => (draft.key === one.key ? { ...draft, key: one.to } : draft));
    });
  };
  const move = { kind: 'move', pairs: [{ from: 'a/', to: 'b/' }] } as const;
  await expect(write(move)).rejects.toThrow('read-only');
  app['kv:allow']({ allow: true });
  onTestFinished(() => void app['kv:allow']({ allow: false }));
  consul.afterNextWrite(async () => tasks.cancel('write'));
  await expect(write(move)).rejects.toMatchObject({ code: 'cancelled' });
  expect((await app['kv:counts']({ datacenter, prefix: '' })).folders).toEqual({ 'a/': 39, 'b/': 21 });
  expect(edited()).toEqual(['b/102', 'a/159', 'a/new', 'b/100']);
  for (const { id } of await app['kv:unfinished']({ datacenter }))
    await write({ kind: 'resume', operation: id });
  expect(await consul.stored()).toEqual(many('b/', 60));
  expect(edited()).toEqual(['b/102', 'b/159', 'b/new', 'b/100']);
  for (const { id } of app['kv:edits']({ datacenter })) await write({ kind: 'undo', edit: id });
  expect(edited()).toEqual(['a/102', 'a/159', 'a/new', 'b/100']);
  expect(await consul.stored()).toEqual(before);
});

it('never takes a hidden key for an absent one, and names a key that it may not write', async () => {
  const before = { 'a/open': '1', 'a/hidden': '2', 'b/hidden': '3', 'b/extra': '4' };
  await consul.put(before);
  const reader = await consul.connect('key_prefix "" { policy = "read" } key "a/hidden" { policy = "deny" }');
  expect(await ran(1, 'kv', 'delete', reader, 'a/', '--yes', '--allow-partial')).toMatch(
    /a\/open: Permission denied.*Nothing was written/s,
  );
  const from = ['b/', '--from-path', 'a/', '--prune', '--yes'];
  expect(await kv(1, 'sync', ...from, '--from', reader)).toContain('--allow-partial');
  expect(await kv(0, 'sync', ...from, '--from', reader, '--allow-partial')).toContain(
    'the source may hide them',
  );
  expect(await consul.stored()).toEqual({ ...before, 'b/open': '1' });
  expect(await kv(0, 'sync', ...from)).toContain('0 new, 1 changed, 1 deleted, 1 unchanged');
  expect(await ran(0, 'kv', 'list', await consul.connect('key_prefix "b/" { policy = "read" }'))).toContain(
    'ACLs may hide keys',
  );
});

it('changes nothing on a mistake, or on a risk that --yes does not cover', async () => {
  await consul.put({ 'a/k': '1', 'b/k': '2' });
  const { ID } = JSON.parse(await consul.http('PUT', 'session/create', '{}'));
  await consul.http('PUT', `kv/lock?acquire=${ID}`, 'mine');
  await consul.http('PUT', 'kv/latin/caf%E9', '3');
  const before = await consul.stored();
  for (const [code, reason, command, ...argv] of [
    [1, 'hold locks', 'delete', 'lock'],
    [1, 'not UTF-8', 'delete', 'latin/'],
    [1, 'ends with /', 'delete', 'a'],
    [1, 'no keys found at stagin.raftyrd', 'delete', 'stagin.raftyrd', 'a/'],
    [64, 'path is empty', 'delete', ''],
    [64, 'overlap', 'move', 'a/', '--to', 'a/old/'],
    [64, 'would be named c/k', 'move', 'a/k', 'b/k', '--into', 'c'],
    [1, 'source has no keys', 'sync', 'a/', '--from-path', 'typo/', '--prune'],
    [1, 'not valid JSON', 'put', 'app.json', consul.saved('{"a":1,')],
    [0, '1 deleted', 'delete', 'a/', '--dry-run'],
  ] as const)
    expect(await kv(code, command, ...argv, '--yes')).toContain(reason);
  const production = await consul.connect();
  appendFileSync(production, 'label: production\n');
  expect(await ran(64, 'kv', 'delete', production, 'a/', '--yes')).toContain('--production');
  expect(await ran(64, 'kv', 'copy', production, 'a/', '--to', 'b/', '--yes')).toContain('--production');
  expect(await consul.stored()).toEqual(before);
});

it('counts, searches and imports as JSON', async () => {
  await consul.put({ 'a/same': '1', 'a/b/old': '2' });
  const values = { 'a/same': '1', 'a/b/old': 'port: 1\nhost: DB.local', 'db.name': 'dbx' };
  const file = consul.saved(
    JSON.stringify(Object.entries(values).map(([key, value]) => ({ key, value: btoa(value) }))),
  );
  const json = async (command: string, ...argv: string[]) =>
    JSON.parse(await kv(0, command, ...argv, '--json'));
  expect((await json('import', file, '--yes')).counts).toEqual({
    new: 1,
    changed: 1,
    deleted: 0,
    unchanged: 1,
  });
  expect(await json('list')).toMatchObject({ total: 3, folders: { 'a/': 2 }, keys: ['db.name'] });
  expect((await json('search', 'db.')).matches).toEqual([
    { key: 'a/b/old', line: 2, excerpt: 'host: DB.local' },
    { key: 'db.name', line: null, excerpt: '' },
  ]);
});

it('explains an empty DNS answer by the agent’s ACLs, on a managed and an imported cluster', async () => {
  await consul.register('external', ['web']);
  await consul.grantAnonymous('');
  const denied = 'DNS token has no permission';
  expect(await overSsh(0, 'lookup', 'web')).toMatch(new RegExp(`${denied}.*raftyard apply`, 's'));
  const output = await ran(0, 'lookup', await consul.imported(), 'web', CONSENT);
  expect(output).toMatch(new RegExp(`${denied}.*Grant node:read`, 's'));
  expect(output).not.toMatch(/apply/i);
});

it('says over SSH what a token hides, and asks before maintenance if it cannot see the services', async () => {
  await consul.put({ a: '1' });
  expect(await overSsh(0, 'kv export')).toContain('"key": "a"');
  const limited = await consul.imported(
    'agent_prefix "" { policy = "read" } node_prefix "" { policy = "write" }',
  );
  expect(await ran(1, 'kv', 'export', limited, CONSENT)).toContain('ACLs may hide keys');
  expect(await ran(1, 'lookup', limited, 'consul', CONSENT)).toContain('ACLs may hide services');
  const on = ['--node', 'node1', '--on'];
  expect(await ran(64, 'maintenance', limited, ...on, CONSENT)).toContain('Could not check whether node1');
  expect(await overSsh(0, 'maintenance', ...on, '--yes', '--dry-run')).toContain(
    'no instances are available',
  );
  expect(await overSsh(64, 'maintenance', ...on)).toContain('no instances are available for consul');
  const failed = await withFaults(
    (read) => (read.includes('/health/') ? '500' : undefined),
    () => overSsh(64, 'maintenance', ...on),
  );
  expect(failed).toContain('Could not check whether docker01');
});

it('reads encrypted snapshots and those on a host', async () => {
  const { life } = consul;
  life.write({ dailySnapshots: 2, snapshotToken: true });
  await life.apply();
  await overSsh(
    0,
    'secrets kit',
    '--out',
    join(life.folder, 'kit'),
    '--kit-passphrase-file',
    life.passphrase,
  );
  await consul.put({ k: 'daily' });
  await consul.machine.run('cd /etc/systemd/system && systemctl start raftyard-snapshot-*.service');
  await consul.put({ k: 'encrypted' });
  await overSsh(0, 'snapshot save', '--encrypt');
  const [newer, older] = JSON.parse(await overSsh(0, 'kv history', 'k', '--json')).versions;
  expect(newer).toMatchObject({ content: { base64: btoa('encrypted') }, current: true });
  expect(older.snapshots[0].name).toMatch(/^docker01:/);
  await overSsh(0, 'kv restore', 'k', '--snapshot', older.snapshots[0].name, '--yes');
  expect(await consul.stored()).toEqual({ k: 'daily' });
  await life.nothingLeft();
});

it('copies the differences from a cluster with another vault', async () => {
  const other = await keyCluster(1, { name: 'staging' });
  onTestFinished(other.close);
  await other.put({ 'a/1': 'theirs', 'a/2': 'new', b: 'outside' });
  await consul.put({ 'a/1': 'ours', 'a/3': 'extra' });
  const from = ['a/', '--from', other.life.file, '--prune', '--yes'];
  expect(await overSsh(1, 'kv sync', ...from)).toContain('no ACL token for staging');
  await overSsh(
    0,
    'kv sync',
    ...from,
    '--from-vault',
    other.life.vault,
    '--from-passphrase-file',
    other.life.passphrase,
  );
  expect(await consul.stored()).toEqual({ 'a/1': 'theirs', 'a/2': 'new' });
});
