/** Reading from its Raft store whether an unresponsive server ever voted; and a preflight during an election. */
import type Docker from 'dockerode';
import { pack } from 'tar-stream';
import { describe, expect, it } from 'vitest';
import { agentOn } from '../../../src/main/cluster/preflight/agent.js';
import { withVotes } from '../../../src/main/cluster/preflight/voted.js';
import type { HostConnection, HttpRequest } from '../../../src/main/host/types.js';
import type { ContainerFacts } from '../../../src/shared/plan/facts.js';
import { answer } from '../consul-client/stand-in.js';

const container = {
  id: 'c1',
  name: 'consul1',
  image: 'hashicorp/consul:1.20.1',
  running: true,
  mounts: [],
} as unknown as ContainerFacts;

const BOLT = '/consul/data/raft/raft.db';
const WAL = '/consul/data/raft/wal/wal-meta.db';
/** As BoltDB has it: keys and values as they are, among other bytes. */
const store = (...keys: string[]): Buffer =>
  Buffer.concat(keys.flatMap((key) => [Buffer.from([0, 255, 0]), Buffer.from(key, 'latin1')]));

async function voted(
  stores: Readonly<Record<string, Buffer | Error>>,
  /** Number of initial requests that Docker refuses. */
  refused = 0,
): Promise<boolean | undefined> {
  let asked = 0;
  const engine = {
    getContainer: () => ({
      getArchive: async ({ path }: { path: string }) => {
        asked += 1;
        if (asked <= refused) throw Object.assign(new Error('container is restarting'), { statusCode: 500 });
        const content = stores[path];
        if (content === undefined) throw Object.assign(new Error('no such file'), { statusCode: 404 });
        if (content instanceof Error) throw content;
        const archive = pack();
        archive.entry({ name: 'store' }, content);
        archive.finalize();
        return archive;
      },
    }),
  } as unknown as Docker;
  return (await withVotes(engine, [container]))[0]?.voted;
}

describe('whether a server ever voted', () => {
  it.each<[string, Readonly<Record<string, Buffer | Error>>, boolean | undefined]>([
    ['that never came to its data', {}, false],
    ['that waits for the others of a first raise', { [BOLT]: store('CurrentTerm') }, false],
    ['that voted', { [BOLT]: store('CurrentTerm', 'LastVoteTerm') }, true],
    ['whose log is in a write-ahead log', { [WAL]: store('LastVoteCand', 'LastVoteTerm') }, true],
    ['with a log that is long', { [BOLT]: Buffer.alloc(2 ** 20 + 1) }, true],
    ['whose host does not say', { [BOLT]: new Error('timeout') }, undefined],
    ['of which one store says enough', { [BOLT]: new Error('timeout'), [WAL]: store('LastVoteTerm') }, true],
  ])('%s', async (_name, stores, expected) => {
    expect(await voted(stores)).toBe(expected);
  });

  it('is checked again if Docker is restarting the server', async () => {
    expect(await voted({ [BOLT]: store('CurrentTerm') }, 3)).toBe(false);
  });
});

describe('inspecting an agent', () => {
  /** A real agent's responses, with a leader only after some number of requests. */
  function agent(ledFrom: number) {
    let asked = 0;
    const http = async (request: HttpRequest) => {
      if (!request.path.startsWith('/v1/status/leader')) return answer('1.21.4', 'plain', request);
      asked += 1;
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
});
