/** An address that leads to another cluster than before. Both clusters have the datacenter dc1 and the server node1. */
import { randomUUID } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { ServerPool, serversOf } from '../../../src/main/app/consul-ui/servers.js';
import { services } from '../../../src/main/cli/services.js';
import { topologyOf } from '../../../src/main/engine/state/topology-of.js';
import type { Dialogs } from '../../../src/main/ipc/dialogs.js';
import { Tasks } from '../../../src/main/ipc/tasks.js';
import { keyHandlers } from '../../../src/main/operations/kv/ipc/index.js';
import { listSnapshots } from '../../../src/main/store/snapshots/index.js';
import { snapshotToOffer } from '../../../src/shared/snapshots/label.js';
import { setField } from '../../../src/shared/topology/index.js';
import { cli, opened } from '../../support/by-address.js';
import { type PlainConsul, plainConsul } from '../../support/plain-consul.js';
import { temporaryFolder } from '../../support/temporary.js';
import { tunnelTo } from '../../support/tunnel.js';
import { fakeIo, raftyard } from '../../unit/cli/fake-io.js';

const OTHER = 'leads to a different cluster than before';
const ACCEPT = '--accept-new-cluster';
const SOON = { timeout: 60_000 };
const datacenter = 'dc1';
let staging: PlainConsul;
let production: PlainConsul;
let secured: PlainConsul;
let home: string;

function useNewComputer(): void {
  home = temporaryFolder('identity-');
  vi.stubEnv('RAFTYARD_HOME', home);
}

async function ran(code: number, ...argv: string[]): Promise<string> {
  const result = await cli(argv);
  const output = result.stderr + result.stdout;
  expect(result.code, output).toBe(code);
  return output;
}

const ownerOf = (consul: PlainConsul): Promise<string> => consul.http('GET', 'kv/owner?raw');

async function connect(consul: PlainConsul, ...options: string[]) {
  const tunnel = await tunnelTo(consul);
  const file = join(home, `${randomUUID()}.raftyard`);
  await ran(0, 'import', '--address', tunnel.address, '--out', file, ...options);
  const { id, name } = topologyOf(readFileSync(file, 'utf8'));
  const save = async (...more: string[]): Promise<string> => {
    await ran(0, 'snapshot', 'save', file, ...more);
    const [{ path = '', takenAt = '' } = {}] = await listSnapshots(id);
    // A snapshot is named after its second.
    await expect.poll(() => new Date().toISOString().slice(0, 19), SOON).not.toBe(takenAt.slice(0, 19));
    return path;
  };
  const marks = async () =>
    (await listSnapshots(id)).map(({ otherCluster }) => (otherCluster ? 'other' : 'own'));
  const edit = (key: string, value: string | undefined): void =>
    writeFileSync(file, setField(readFileSync(file, 'utf8'), ['connection', key], value));
  return { ...tunnel, file, id, name, save, marks, edit };
}

/** Opens a document as the app does, with changes allowed. @param onProgress called after each transaction */
function inApp(file: string, onProgress = (): void => undefined) {
  const document = opened(file);
  onTestFinished(document.close);
  const outbox = { send: () => undefined };
  const tasks = new Tasks(outbox);
  vi.spyOn(tasks, 'note').mockReturnValue(onProgress);
  const keys = keyHandlers(document.cluster, tasks, () => document.topology, {} as Dialogs, new Set());
  keys['kv:allow']({ allow: true });
  onTestFinished(() => void keys['kv:allow']({ allow: false }));
  const plan = async (request: Parameters<(typeof keys)['kv:plan']>[0]['request']) => ({
    id: (await keys['kv:plan']({ datacenter, request }))?.id ?? '',
  });
  return { ...document, keys, plan };
}

beforeAll(async () => {
  [staging, production, secured] = await Promise.all([
    plainConsul(),
    plainConsul(),
    plainConsul({ acl: true }),
  ]);
});

beforeEach(async () => {
  useNewComputer();
  for (const [name, consul] of Object.entries({ staging, production, secured }))
    await consul.http('PUT', 'kv/owner', name);
});

afterEach(() => void vi.unstubAllEnvs());

it('reports another cluster on reads, and refuses changes and backups despite --yes', async () => {
  const { file, name, leadTo, save, marks } = await connect(staging);
  const archive = await save();
  leadTo(production);
  expect(await ran(1, 'status', file)).toMatch(new RegExp(`health unknown.*problem: \\S+ ${OTHER}`, 's'));
  expect(await ran(0, 'kv', 'list', file)).toContain(OTHER);
  expect(await ran(0, 'lookup', file, 'consul')).toContain(OTHER);
  expect(await ran(0, 'kv', 'delete', file, 'owner', '--dry-run')).toContain(OTHER);
  for (const argv of [
    ['kv', 'delete', file, 'owner', '--anyway'],
    ['kv', 'put', file, 'owner', file],
    ['kv', 'restore', file, 'owner', '--snapshot', archive],
    ['snapshot', 'save', file, '--keep', '1'],
    ['snapshot', 'restore', file, archive, '--replace', name],
  ])
    expect(await ran(1, ...argv, '--yes')).toContain(ACCEPT);
  expect([await ownerOf(production), await marks()]).toEqual(['production', ['own']]);
  leadTo(staging);
  expect(await ran(0, 'kv', 'delete', file, 'owner', '--yes')).not.toContain(OTHER);
});

it('asks separately in a terminal, and remembers the answer', async () => {
  const { file, leadTo } = await connect(staging);
  leadTo(production);
  const remove = (...answers: string[]) => cli(['kv', 'delete', file, 'owner'], { tty: true, answers });
  const { NodeID } = JSON.parse(await production.http('GET', 'agent/self')).Config;
  expect(await remove('y', 'n')).toMatchObject({ code: 1, stderr: expect.stringContaining(NodeID) });
  expect(await ownerOf(production)).toBe('production');
  expect(await remove('y', 'y')).toMatchObject({ code: 0 });
  expect(await ownerOf(production)).toBe('');
  await ran(0, 'status', file);
});

it('does not extend the option to a cluster that appears after the review', async () => {
  const { file, leadTo } = await connect(staging);
  const ask = async (): Promise<string> => {
    leadTo(production);
    return 'y';
  };
  const argv = ['kv', 'put', file, 'late', file, ACCEPT];
  expect((await raftyard(argv, { ...fakeIo({ tty: true }), ask }, services)).stderr).toContain(
    'changed during this operation',
  );
  expect(await production.http('GET', 'kv/late')).toBe('');
});

it('marks the snapshots of another cluster, and neither prunes nor offers them', async () => {
  const { file, id, name, leadTo, save, marks } = await connect(staging);
  const own = await save();
  leadTo(production);
  await save(ACCEPT);
  const other = await save('--keep', '1');
  expect(await marks()).toEqual(['own', 'other']);
  leadTo(staging);
  await ran(0, 'status', file, ACCEPT);
  expect(snapshotToOffer(await listSnapshots(id))?.path).toBe(own);
  expect((await ran(0, 'snapshot', 'list', file)).match(/another cluster/g)).toHaveLength(1);
  expect(await ran(0, 'kv', 'history', file, 'owner')).not.toContain('production');
  expect(await ran(1, 'kv', 'restore', file, 'owner', '--snapshot', other, '--yes')).toContain('--anyway');
  expect(await ran(64, 'snapshot', 'restore', file, own)).not.toContain('another cluster');
  await ran(0, 'snapshot', 'restore', file, other, '--replace', name, '--dry-run');
  expect(await ownerOf(staging)).not.toBe('production');
  await ran(0, 'snapshot', 'delete', other, '--yes', '--dry-run');
  expect(await ran(0, 'snapshot', 'restore', file, other, '--replace', name)).toContain('another cluster');
  // The data has changed, but the servers have not.
  expect(await ownerOf(staging)).toBe('production');
  expect(await ran(0, 'kv', 'delete', file, 'owner', '--yes')).not.toContain(OTHER);
});

it('recognizes the cluster on a second computer, and at another address', async () => {
  const { file, leadTo, edit } = await connect(staging);
  leadTo(production);
  useNewComputer();
  expect(await ran(1, 'kv', 'delete', file, 'owner', '--yes')).toContain(OTHER);
  edit('address', staging.address);
  await ran(0, 'kv', 'delete', file, 'owner', '--yes');
});

it.each(['snapshot', 'first contact'])(
  'takes the IDs for a document without any from its %s',
  async (source) => {
    const { file, leadTo, save, edit } = await connect(staging);
    edit('serverIds', undefined);
    if (source === 'snapshot') {
      const record = `${await save()}.json`;
      writeFileSync(
        record,
        JSON.stringify({ ...JSON.parse(readFileSync(record, 'utf8')), serverIds: undefined }),
      );
    }
    rmSync(join(home, 'cluster-identities'), { recursive: true });
    if (source !== 'snapshot') await ran(0, 'kv', 'list', file);
    leadTo(production);
    expect(await ran(1, 'kv', 'delete', file, 'owner', '--yes')).toContain(OTHER);
  },
);

it('does not take damaged snapshot records for a first contact', async () => {
  const { file, leadTo, save, edit } = await connect(staging);
  edit('serverIds', undefined);
  writeFileSync(`${await save()}.json`, '{');
  rmSync(join(home, 'cluster-identities'), { recursive: true });
  leadTo(production);
  expect(await ran(1, 'kv', 'delete', file, 'owner', '--yes')).toContain('cannot verify the cluster');
  expect(await ownerOf(production)).toBe('production');
});

it('does not take a damaged record for a first contact', async () => {
  const { file, id } = await connect(staging);
  writeFileSync(join(home, 'cluster-identities', `${id}.json`), '{');
  expect(await ran(1, 'kv', 'delete', file, 'owner', '--yes')).toMatch(/cannot read .*delete this file/);
  expect(await ownerOf(staging)).toBe('staging');
});

it('names two tunnels differently, and does not copy from one that leads elsewhere', async () => {
  const [source, target] = [await connect(staging), await connect(staging)];
  expect(source.name).not.toBe(target.name);
  source.leadTo(production);
  expect(await ran(1, 'kv', 'sync', target.file, 'owner', '--from', source.file, '--yes')).toContain(
    '--anyway',
  );
  expect(await ownerOf(staging)).toBe('staging');
});

it('stops between transactions, and resumes only on the cluster where it began', async () => {
  const { file, leadTo } = await connect(staging);
  for (let at = 0; at < 70; at += 1) await staging.http('PUT', `kv/from/${at}`, 'value');
  const { keys, plan } = inApp(file, () => leadTo(production));
  const copy = await plan({ kind: 'copy', pairs: [{ from: 'from/', to: 'to/' }] });
  await expect(keys['kv:write'](copy)).rejects.toThrow(OTHER);
  expect(await ran(1, 'kv', 'resume', file, '--yes')).toContain('began on a different cluster');
  await ran(1, 'kv', 'resume', file, '--yes', '--datacenter', datacenter, ACCEPT);
  expect(await ran(0, 'kv', 'resume', file, '--yes')).toContain('no unfinished operation');
  expect(await production.http('GET', 'kv/to/?keys')).toBe('');
  leadTo(staging);
  await ran(0, 'kv', 'resume', file, '--yes', ACCEPT);
  expect(JSON.parse(await staging.http('GET', 'kv/to/?keys'))).toHaveLength(70);
});

it('guards an open document, whose permission, plans and edits do not pass to an accepted cluster', async () => {
  const { file, leadTo } = await connect(staging);
  const { keys, plan, state, context, topology } = inApp(file);
  const set = (key: string) => plan({ kind: 'set', values: [{ key, text: 'value', seen: null }] });
  const pool = new ServerPool(context.connector, serversOf(topology), () => undefined);
  const fromUi = (method: 'PUT' | 'DELETE', path: string) =>
    pool.ask({ method, path, headers: {} }, new AbortController().signal);
  (await fromUi('DELETE', '/v1/kv/owner')).resume();
  await keys['kv:write'](await set('app/written'));
  const [refused, held] = [await set('app/refused'), await set('app/held')];
  await expect.poll(() => state()?.connection?.identity?.match, SOON).toBe('same');
  leadTo(production);
  await expect(keys['kv:write'](refused)).rejects.toThrow(OTHER);
  await expect(fromUi('DELETE', '/v1/kv/owner')).rejects.toThrow(OTHER);
  await expect(fromUi('PUT', `/v1/session/destroy/${randomUUID()}`)).rejects.toThrow(OTHER);
  expect(keys['kv:edits']({ datacenter })).toMatchObject([{ key: 'app/written' }]);
  await expect.poll(() => state()?.problems[0]?.code, SOON).toBe('other-cluster');
  await ran(0, 'status', file, ACCEPT);
  expect([keys['kv:allow']({}), keys['kv:edits']({ datacenter })]).toEqual([null, []]);
  keys['kv:allow']({ allow: true });
  await expect(keys['kv:write'](held)).rejects.toThrow('no longer available');
  await expect(fromUi('DELETE', '/v1/kv/owner')).rejects.toThrow('changed during this operation');
  expect(JSON.parse(await production.http('GET', 'kv/?keys'))).toEqual(['owner']);
});

/** Sets LIMITED_TOKEN to a token of the secured cluster that may write keys. */
async function useLimitedToken(rule: string): Promise<void> {
  const [Name, SecretID] = [randomUUID(), randomUUID()];
  await secured.http(
    'PUT',
    'acl/policy',
    JSON.stringify({ Name, Rules: `key_prefix "" { policy = "write" } ${rule}` }),
  );
  await secured.http('PUT', 'acl/token', JSON.stringify({ SecretID, Policies: [{ Name }] }));
  vi.stubEnv('LIMITED_TOKEN', SecretID);
}

it.each([
  ['operator = "read"', 1],
  ['node_prefix "" { policy = "read" }', 1],
  ['', 0],
])('reads the IDs with the rule “%s”, or else warns', async (rule, code) => {
  await useLimitedToken(rule);
  const { file, leadTo } = await connect(staging, '--token', 'env:LIMITED_TOKEN');
  leadTo(secured);
  const expected = code === 0 ? 'cannot read the servers’ node IDs' : OTHER;
  expect(await ran(code, 'kv', 'delete', file, 'owner', '--yes')).toContain(expected);
  expect(await ran(1, 'status', file)).toContain(expected);
});

it('recognizes another cluster by its snapshot if the token may only back up', async () => {
  await useLimitedToken('acl = "write"');
  const { file, name, leadTo, save, marks } = await connect(staging, '--token', 'env:LIMITED_TOKEN');
  const archive = await save();
  await secured.http('PUT', 'kv/owner', 'secured');
  leadTo(secured);
  expect(await ran(1, 'snapshot', 'save', file, '--yes')).toContain(ACCEPT);
  expect(await ran(1, 'snapshot', 'restore', file, archive, '--replace', name)).toContain(ACCEPT);
  expect([await ownerOf(secured), await marks()]).toEqual(['secured', ['own']]);
  await save(ACCEPT);
  expect(await marks()).toEqual(['own', 'other']);
});

it('follows the servers as they are replaced', { tags: ['further'] }, async () => {
  const first = await plainConsul();
  const { file, leadTo, save, marks } = await connect(first);
  await save();
  const second = await plainConsul({ join: first });
  const voters = async () => (await second.http('GET', 'operator/raft/configuration')).match(/"Voter":true/g);
  await expect.poll(voters, SOON).toHaveLength(2);
  await ran(0, 'kv', 'list', file);
  await first.http('PUT', 'agent/leave');
  await expect.poll(voters, SOON).toHaveLength(1);
  leadTo(second);
  await ran(0, 'kv', 'put', file, 'owner', file, '--yes');
  await save('--keep', '1');
  expect(await marks()).toEqual(['own']);
});

it('guards the other datacenters, and notices an address that moves to one of them', async () => {
  const remote = await plainConsul({
    config: { datacenter: 'dc2', retry_join_wan: [`127.0.0.1:${staging.ports.serf_wan}`] },
  });
  await expect.poll(() => staging.http('PUT', 'kv/owner?dc=dc2', 'remote'), SOON).toContain('true');
  const { file, leadTo, save, marks } = await connect(staging);
  await save();
  await save('--datacenter', 'dc2');
  await save('--datacenter', 'dc2', '--keep', '1');
  expect(await marks()).toEqual(['own', 'own']);
  leadTo(remote);
  for (const more of [[], ['--datacenter', datacenter]])
    expect(await ran(1, 'kv', 'delete', file, 'owner', '--yes', ...more)).toContain(OTHER);
  await ran(0, 'kv', 'list', file, ACCEPT);
  expect(await marks()).toEqual(['own', 'own']);
  leadTo(production);
  await ran(0, 'kv', 'list', file, ACCEPT);
  expect(await marks()).toEqual(['other', 'other']);
});
