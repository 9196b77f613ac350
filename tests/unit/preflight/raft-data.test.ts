/** Reading from its files whether an unresponsive server has Raft data; and a preflight during an election. */
import { createReadStream } from 'node:fs';
import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import type Docker from 'dockerode';
import { extract, pack } from 'tar-stream';
import { describe, expect, it } from 'vitest';
import { agentOn } from '../../../src/main/engine/preflight/agent.js';
import type { HostConnection, HttpRequest } from '../../../src/main/host/types.js';
import { withRaftData } from '../../../src/main/probes/data-directory/raft-data.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import type { ContainerFacts } from '../../../src/shared/plan/facts.js';
import { answer } from '../consul-client/stand-in.js';

const container = {
  id: 'c1',
  name: 'consul1',
  image: 'hashicorp/consul:1.20.1',
  running: true,
  labels: { 'raftyard.cluster': 'shop' },
  mounts: [],
} as unknown as ContainerFacts;

/** The entries of a data directory, by path. The path of a directory ends with a slash. */
type Files = Readonly<Record<string, Buffer | 'link'>>;

/**
 * Returns the `raft` directory of a killed Consul 1.16.3 server, recorded with WAL segments of 1 MiB. `waiting` has found no other server,
 * `bootstrapped` was killed before the first election, `joined` has all data of a cluster but never voted, and `leader` was elected.
 */
async function recorded(name: string): Promise<Files> {
  const files: Record<string, Buffer> = {};
  const archive = createReadStream(`tests/fixtures/raft-data/${name}.tar.gz`).pipe(createGunzip());
  for await (const entry of archive.pipe(extract())) files[entry.header.name] = await buffer(entry);
  return files;
}

const refusal = (statusCode: number): Error => Object.assign(new Error('refused'), { statusCode });

interface Faults {
  /** Number of initial requests that Docker refuses. */
  readonly refused?: number;
  readonly removed?: boolean;
  /** Length after which every archive ends. */
  readonly cutAt?: number;
  readonly change?: Partial<ContainerFacts>;
}

async function hasData(files: Files, { refused = 0, removed, cutAt, change }: Faults = {}) {
  let asked = 0;
  /** Docker locks a container until a transfer has ended, and a WAL segment does not fit into the connection's buffers. */
  let locking: AbortSignal | undefined;
  const getArchive = async ({ path, abortSignal }: { path: string; abortSignal: AbortSignal }) => {
    if (locking?.aborted === false && path.includes('/raft')) throw refusal(500);
    asked += 1;
    if (asked <= refused) throw refusal(500);
    const wanted = posix.relative('/consul/data', path);
    const found = Object.entries(files).filter(([name]) => `${name}/`.startsWith(`${wanted}/`));
    if (found.length === 0) throw refusal(404);
    if (found.some(([name]) => name.endsWith('.wal'))) locking = abortSignal;
    const archive = pack();
    for (const [file, content] of found.toSorted(([a], [b]) => (a < b ? -1 : 1))) {
      const name = file.slice(wanted.length - posix.basename(wanted).length);
      if (content === 'link') archive.entry({ name, type: 'symlink', linkname: '/elsewhere' });
      else if (name.endsWith('/')) archive.entry({ name, type: 'directory' });
      else archive.entry({ name }, content);
    }
    archive.finalize();
    const bytes = await buffer(archive);
    return Readable.from([bytes.subarray(0, cutAt)]);
  };
  const infoArchive = async () => {
    if (removed === true) throw refusal(404);
  };
  const engine = { getContainer: () => ({ getArchive, infoArchive }) } as unknown as Docker;
  return (await withRaftData(engine, [{ ...container, ...change }]))[0]?.hasRaftData;
}

const BOLT = 'raft/raft.db';
const WAL_META = 'raft/wal/wal-meta.db';
const SEGMENT = 'raft/wal/00000000000000000001-0000000000000000.wal';

describe.each(['boltdb', 'wal'])('a data directory with the %s log store', (store) => {
  it.each([
    ['waiting', false],
    ['bootstrapped', false],
    ['joined', true],
    ['leader', true],
  ])('of a server recorded as %s has data: %s', async (state, expected) => {
    expect(await hasData(await recorded(`${store}-${state}`))).toBe(expected);
  });

  it('has data if it has a Raft snapshot beside an empty log', async () => {
    const files = await recorded(`${store}-waiting`);
    expect(await hasData({ ...files, 'raft/snapshots/2-16384-1798578000000/': Buffer.alloc(0) })).toBe(true);
  });

  it.each([
    ['a file of an unknown kind', 'raft/raft.db.old', Buffer.from('old')],
    ['a damaged store', store === 'wal' ? WAL_META : BOLT, Buffer.alloc(32_768, 7)],
    ['a store behind a link', store === 'wal' ? WAL_META : BOLT, 'link'],
  ] as const)('is not proven empty if it has %s', async (_what, path, content) => {
    expect(await hasData({ ...(await recorded(`${store}-waiting`)), [path]: content })).toBeUndefined();
  });
});

describe('a data directory', () => {
  it('has data if an empty raft.db hides a WAL', async () => {
    expect(await hasData({ ...(await recorded('wal-joined')), ...(await recorded('boltdb-waiting')) })).toBe(
      true,
    );
  });

  it('has data if either its WAL segment or wal-meta.db shows that', async () => {
    const [empty, joined] = await Promise.all([recorded('wal-waiting'), recorded('wal-joined')]);
    for (const path of [SEGMENT, WAL_META])
      expect(await hasData({ ...empty, [path]: joined[path] ?? 'link' }), path).toBe(true);
  });

  it('has data if raft.db has log entries in term 1, or is too long to read', async () => {
    const joined = (await recorded('boltdb-joined'))[BOLT]?.toString('latin1') ?? '';
    const firstTerm = joined.replaceAll(/(?<=CurrentTerm\0{7})./gs, '\x01');
    expect(await hasData({ [BOLT]: Buffer.from(firstTerm, 'latin1') })).toBe(true);
    expect(await hasData({ [BOLT]: Buffer.alloc(2 ** 20 + 1) })).toBe(true);
  });

  it('is empty without a raft directory, unless its container is gone or is not Raftyard’s', async () => {
    expect(await hasData({})).toBe(false);
    expect(await hasData({}, { removed: true })).toBeUndefined();
    expect(await hasData({}, { change: { labels: {} } })).toBeUndefined();
  });

  it('is unknown if its transfer ends inside a file', async () => {
    expect(await hasData(await recorded('boltdb-waiting'), { cutAt: 8192 })).toBeUndefined();
  });

  it('is read again while Docker restarts its container, and is unknown if Docker keeps refusing', async () => {
    const files = await recorded('boltdb-waiting');
    expect(await hasData(files, { refused: 3 })).toBe(false);
    expect(await hasData(files, { refused: 1000 })).toBeUndefined();
  });
});

describe('inspecting an agent', () => {
  /** A real agent's responses, with a leader only after some number of requests. */
  function agent(ledFrom: number, failsAt?: number, selfMs = 0) {
    let asked = 0;
    const http = async (request: HttpRequest) => {
      if (request.path.startsWith('/v1/agent/self') && selfMs > (request.timeoutMs ?? selfMs))
        throw new RaftyardError('consul-api', 'port 8500 did not respond');
      if (!request.path.startsWith('/v1/status/leader')) return answer('1.21.4', 'plain', request);
      asked += 1;
      if (asked === failsAt) throw new RaftyardError('consul-api', 'port 8500 did not respond');
      return { status: 200, headers: {}, body: asked < ledFrom ? '""' : '"10.0.0.1:8300"' };
    };
    const connection = {
      host: { name: 'docker01', advertise: '192.0.2.1' },
      http,
    } as unknown as HostConnection;
    return agentOn(connection, [container], {});
  }

  it('waits for the end of an election', async () => {
    expect((await agent(4)).agent?.leader).toBe('10.0.0.1:8300');
  });

  it('waits for an agent that holds its answer while it tries to sync without a leader', async () => {
    expect((await agent(2, undefined, 7400)).agent?.server).toBe(true);
  });

  it('goes on waiting after a failed read, unless the agent has never answered', async () => {
    expect((await agent(3, 2)).agent?.leader).toBe('10.0.0.1:8300');
    expect(await agent(3, 1)).toEqual({ unread: { agent: expect.objectContaining({ cause: 'failed' }) } });
  });
});
