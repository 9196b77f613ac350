/** What a server that does not run left in its data: when it was last seen, and which Raft log it has. */
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { pack } from 'tar-stream';
import { describe, expect, it } from 'vitest';
import type { HostConnection } from '../../../src/main/host/types.js';
import { lastSeen, withLastSeen } from '../../../src/main/probes/data-directory/last-seen.js';
import type { ContainerFacts } from '../../../src/shared/plan/facts.js';

const NOW = Date.UTC(2026, 10, 30);
const container = {
  id: 'c1',
  name: 'consul1',
  image: 'hashicorp/consul:1.20.1',
  mounts: [],
} as unknown as ContainerFacts;
const nothing = { exec: () => Promise.reject(new Error('not asked')) };

/** @param logs what lies in its `raft` */
function docker(
  archive: () => NodeJS.ReadableStream,
  logs: readonly string[] = [],
): { readonly engine: Docker; readonly asked: string[] } {
  const asked: string[] = [];
  const engine = {
    getContainer: () => ({
      getArchive: async ({ path }: { path: string }) => {
        asked.push(path);
        return archive();
      },
      infoArchive: async ({ path }: { path: string }) => {
        if (!logs.some((name) => path === `/consul/data/raft/${name}`))
          throw Object.assign(new Error('no such path'), { statusCode: 404 });
      },
    }),
  } as unknown as Docker;
  return { engine, asked };
}

function holding(text: string, type: 'file' | 'symlink' = 'file'): NodeJS.ReadableStream {
  const archive = pack();
  if (type === 'symlink') archive.entry({ name: 'server_metadata.json', type, linkname: '/etc/passwd' });
  else archive.entry({ name: 'server_metadata.json' }, text);
  archive.finalize();
  return archive as unknown as NodeJS.ReadableStream;
}

const found = async (archive: () => NodeJS.ReadableStream) =>
  (await withLastSeen(nothing, docker(archive).engine, { containers: [container] }, NOW)).containers[0]
    ?.offForS;

describe('when a server was last seen', () => {
  it('is what Consul wrote into its data', async () => {
    const { engine, asked } = docker(() => holding(`{"last_seen_unix":${NOW / 1000 - 864_000}}`));
    const read = await withLastSeen(nothing, engine, { containers: [container] }, NOW);
    expect(read).toEqual({ containers: [{ ...container, offForS: 864_000 }] });
    expect(asked).toEqual(['/consul/data/server_metadata.json']);
  });

  it('is unknown if the file is missing or invalid', async () => {
    const none = (): never => {
      throw Object.assign(new Error('Could not find the file'), { statusCode: 404 });
    };
    expect(await found(none)).toBeUndefined();
    expect(await found(() => holding('', 'symlink'))).toBeUndefined();
    expect(await found(() => holding(' '.repeat(20_000)))).toBeUndefined();
    expect(await found(() => Readable.from([Buffer.from('no archive')]))).toBeUndefined();
    for (const text of ['', '[]', '{"last_seen_unix":"1"}', '{"last_seen_unix":-1}', '{"last_seen":1}'])
      expect(lastSeen(text), text).toBeUndefined();
  });

  it('is read from a volume that no container uses', async () => {
    const asked: (readonly string[])[] = [];
    let logs = 'peers.info\nraft.db\nsnapshots\n';
    const connection = {
      exec: async (argv: readonly string[]) => {
        asked.push(argv);
        const stdout = argv[0] === 'ls' ? logs : `{"last_seen_unix":${NOW / 1000 - 60}}`;
        return { code: 0, stdout, stderr: '' };
      },
    } as unknown as Pick<HostConnection, 'exec'>;
    const engine = {
      getVolume: () => ({ inspect: async () => ({ Mountpoint: '/var/lib/docker/volumes/data/_data' }) }),
      getContainer: () => ({
        getArchive: () => Promise.reject(new Error('no file')),
        infoArchive: () => Promise.reject(new Error('no file')),
      }),
    } as unknown as Docker;
    const volume = { name: 'data', labels: {} };
    expect(await withLastSeen(connection, engine, { containers: [], volume }, NOW)).toEqual({
      containers: [],
      volume: { ...volume, offForS: 60 },
    });
    expect(asked.map((argv) => argv.at(-1))).toEqual([
      '/var/lib/docker/volumes/data/_data/server_metadata.json',
      '/var/lib/docker/volumes/data/_data/raft',
    ]);
    logs = 'peers.info\nsnapshots\nwal\n';
    expect((await withLastSeen(connection, engine, { containers: [], volume }, NOW)).volume?.wal).toBe(true);
    // A container that mounts the volume was already inspected directly.
    const mounts = [{ type: 'volume', source: 'data', target: '/consul/data', readOnly: false }];
    const taken = { containers: [{ ...container, mounts }], volume };
    expect(await withLastSeen(connection, engine, taken, NOW)).toEqual(taken);
    expect(asked).toHaveLength(4);
  });
});

describe('the Raft log of a server that does not run', () => {
  const none = (): never => {
    throw new Error('no file');
  };
  const walOf = async (...logs: readonly string[]) =>
    (await withLastSeen(nothing, docker(none, logs).engine, { containers: [container] }, NOW)).containers[0]
      ?.wal;

  it('counts as WAL, which an older Consul cannot read, only if there is no raft.db', async () => {
    expect(await walOf('wal')).toBe(true);
    expect(await walOf('raft.db')).toBeUndefined();
    expect(await walOf('wal', 'raft.db')).toBeUndefined();
    expect(await walOf()).toBeUndefined();
  });
});
