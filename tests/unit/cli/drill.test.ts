/** `raftyard snapshot drill`: what it compares, which token it uses, and its clean-up. */
import { createReadStream, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import { ClusterOperations } from '../../../src/main/operations/cluster.js';
import type { RangeStatus } from '../../../src/main/range/index.js';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import {
  keepSnapshot,
  listSnapshots,
  newSnapshotPath,
  readSnapshot,
} from '../../../src/main/store/snapshots/index.js';
import { MANAGEMENT_TOKEN, READ_TOKEN } from '../../../src/shared/desired/index.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import type { Restored, SavedSnapshot, SnapshotContent } from '../../../src/shared/snapshots/index.js';
import { FULLY_SECURED, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { newTopology } from '../../support/plain-topology.js';
import { temporaryFolder } from '../../support/temporary.js';
import { threeServers } from '../plan/fixture.js';
import { REAL, recordFor } from '../store/real-snapshot.js';
import type { Fakes } from './fake-io.js';
import { fakeIo, fakeServices, raftyard } from './fake-io.js';

const TOKEN = '0b4a7b5e-1111-4222-8333-a1b2c3d4e5f6';
const PASSPHRASE = 'a long passphrase of this test';
const secured: Topology = threeServers({ secure: FULLY_SECURED });

let home: string;
let document: string;
/** Calls of the practice range, in order. */
let calls: string[];
/** What Consul has after each restore; the last one stays. */
let answers: SnapshotContent[];
let tokens: (string | null | undefined)[];
let restore: () => void;

beforeEach(async () => {
  home = temporaryFolder('raftyard-drill-');
  vi.stubEnv('RAFTYARD_HOME', home);
  document = join(home, 'shop.raftyard');
  calls = [];
  answers = [await readSnapshot(REAL)];
  tokens = [];
  restore = () => undefined;
});
afterAll(() => void vi.unstubAllEnvs());

async function saved(topology: Topology, consul = '1.8.7'): Promise<string> {
  writeFileSync(document, serialiseTopology(topology));
  const record = recordFor(topology, new Date().toISOString(), consul);
  return (await keepSnapshot(newSnapshotPath(record), createReadStream(REAL), record)).path;
}

const practice = newTopology({
  name: 'practice',
  image: 'hashicorp/consul:1.8.7',
  hosts: [1, 2, 3].map((n) => ({
    name: `docker0${n}`,
    address: '127.0.0.1',
    advertise: `198.18.9.1${n}`,
    ssh: { port: 20_000 + n },
  })),
});

const use: Partial<Fakes> = {
  createConnector: () => ({
    connect: () => Promise.reject(new Error('no host here')),
    close: async () => undefined,
  }),
  findSnapshots: async ({ id }) => ({ snapshots: await listSnapshots(id), unread: [] }),
  planRestore: async (_topology, archive) => ({
    archive,
    datacenter: 'dc1',
    consul: '1.8.7',
    content: await readSnapshot(archive),
    record: null,
    to: null,
    oldCredentials: { replacedTokens: [], otherTokens: [], connectRoot: null, unknown: [] },
  }),
  restoreSnapshot: async (_topology, _planned, _context, secrets, { before }) => {
    tokens.push(secrets?.token(MANAGEMENT_TOKEN));
    expect(dirname(before ?? '')).toBe(join(home, 'range', 'restore-drill'));
    restore();
    return { tokens: false, found: null, notes: [] } as unknown as Restored;
  },
  saveSnapshot: async (_topology, _request, { signal }, secrets: ClusterSecrets | undefined | null) => {
    signal?.throwIfAborted();
    tokens.push(secrets?.token(READ_TOKEN));
    const [answer] = answers.length > 1 ? answers.splice(0, 1) : answers;
    return { consul: '1.8.7', ...answer } as SavedSnapshot;
  },
};

beforeEach(() => {
  const deployed = { result: 'done', changed: 1, skipped: 0, failed: [], hosts: {} } as const;
  const spy = vi.spyOn(ClusterOperations.prototype, 'planAndApply').mockResolvedValue(deployed);
  return () => spy.mockRestore();
});

const services = fakeServices(use, {
  rangeUp: async ({ name = '', hosts, isolated, consulImages } = {}) => {
    calls.push(`up ${name} ${hosts} ${isolated === true ? 'isolated' : 'open'} ${consulImages ?? ''}`.trim());
    if (consulImages !== undefined) throw new RaftyardError('image-unavailable', 'no registry');
    const identity = join(home, 'range', name, 'id_ed25519');
    return { images: ['hashicorp/consul:1.8.7'], identity } as unknown as RangeStatus;
  },
  rangeDown: async (name) => {
    calls.push(`down ${name}`);
    return true;
  },
  rangeTopology: () => serialiseTopology(practice),
});

const drill = (...more: string[]) =>
  raftyard(['snapshot', 'drill', document, '--yes', ...more], fakeIo(), services);

const UP = [
  'down restore-drill',
  'up restore-drill 3 isolated hashicorp/consul:1.20.1',
  'up restore-drill 3 isolated',
];

describe('a restore drill', () => {
  it('compares the restored data with the archive, and is recorded', async () => {
    await saved(threeServers());
    const { code, stdout, stderr } = await drill();
    expect(stderr).not.toContain('error');
    expect(stdout).toMatch(/keys +40 of 40\n.*sessions +1 of 1\n/s);
    expect(stdout).toContain('Services: consul, web');
    expect(code).toBe(0);
    expect(calls).toEqual([...UP, 'down restore-drill']);
    const listed = await raftyard(['snapshot', 'list', document], fakeIo(), services);
    expect(listed.stdout).toContain('restored in a drill');
  });

  it('checks twice before reporting missing data', async () => {
    await saved(threeServers());
    const whole = await readSnapshot(REAL);
    const without = { ...whole, services: { consul: 1 } };
    answers = [without, whole];
    expect(await drill()).toMatchObject({ code: 0 });
    answers = [without];
    const { code, stdout } = await drill();
    expect(code).toBe(1);
    expect(stdout).toMatch(/service instances +1 of 2\n.*Some data was not restored/s);
  });

  it('leaves the cluster’s token in its vault', async () => {
    await saved(secured);
    const vault = join(home, 'vault.json');
    await Vault.create(vault, PASSPHRASE, { [`cluster/${secured.id}/${MANAGEMENT_TOKEN}`]: TOKEN });
    const passphrase = join(home, 'passphrase');
    writeFileSync(passphrase, PASSPHRASE, { mode: 0o600 });
    expect(await drill('--vault-passphrase-file', passphrase)).toMatchObject({ code: 0 });
    expect(tokens).toHaveLength(2);
    expect(tokens).not.toContain(TOKEN);
    for (const name of readdirSync(home, { recursive: true, encoding: 'utf8' })) {
      const path = join(home, name);
      if (statSync(path).isFile()) expect(readFileSync(path, 'latin1'), name).not.toContain(TOKEN);
    }
  });

  it('needs no vault, like a restore onto new machines', async () => {
    await saved(secured);
    expect(await drill()).toMatchObject({ code: 0 });
  });

  it('deploys nothing for a damaged archive', async () => {
    const path = await saved(secured);
    await saved(threeServers({ id: '22222222-2222-4333-8444-555555555555' }));
    writeFileSync(path, 'broken');
    expect((await drill('--snapshot', path)).stderr).toContain('is not a valid snapshot');
    expect(calls).toEqual([]);
  });

  it('removes everything after a failure and after Ctrl-C', async () => {
    await saved(threeServers());
    restore = () => {
      throw new RaftyardError('consul-api', 'no');
    };
    expect(await drill()).toMatchObject({ code: 1 });
    expect(calls.at(-1)).toBe('down restore-drill');
    const io = fakeIo();
    calls = [];
    restore = () => io.interrupt();
    const cancelled = await raftyard(['snapshot', 'drill', document, '--yes'], io, services);
    expect(cancelled.code).toBe(130);
    expect(calls).toEqual([...UP, 'down restore-drill']);
    expect(existsSync(join(home, 'restore-drill.lock'))).toBe(false);
  });

  it('needs a Consul that can read the snapshot', async () => {
    await saved(threeServers(), '1.20.1');
    const { code, stderr } = await drill();
    expect(code).toBe(1);
    expect(stderr).toMatch(/does not support downgrades.*--consul FILE/s);
    expect(calls.at(-1)).toBe('down restore-drill');
  });
});
