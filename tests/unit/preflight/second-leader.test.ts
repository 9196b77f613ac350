/** Servers that follow a returned leader of their own term. */
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { withSecondLeaders } from '../../../src/main/engine/preflight/second-leader.js';
import type { HostConnection, HostConnector } from '../../../src/main/host/types.js';
import { planRecover } from '../../../src/shared/operations/recover/plan.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import type { Host } from '../../../src/shared/topology/types.js';
import { connectionTo, jsonOf } from '../consul-client/stand-in.js';
import { threeServers } from '../plan/fixture.js';
import { afterLoss, idOf } from '../plan/outage.js';

const topology = threeServers();
const [, own, returned] = topology.hosts.map(({ advertise }) => `${advertise}:8300`);
const lost = afterLoss(topology, 'alone', 'lost', 'alone');
const first = lost['docker01'] as ReachableFacts;
const gone = [{ node: 'node3', id: idOf(3), since: '2026-12-23T01:02:03.456Z' }];
const led = { ...first, agent: { ...first.agent, leader: own } };
const marked = { ...led, workdir: { ...first.workdir, state: { ...first.workdir.state, gone } } };

it('finds a returned leader that a server names only now and then, and reports a failed watch', async () => {
  let asked = 0;
  let status = 200;
  const recorded = connectionTo('1.8.7', 'plain');
  const http: HostConnection['http'] = async (request) =>
    request.path.includes('status/leader')
      ? { status, headers: {}, body: JSON.stringify(++asked === 3 ? returned : own) }
      : await recorded.http(request);
  const connector = {
    connect: async (host: Host) => ({ connection: { host, http }, release: () => undefined }),
  } as unknown as HostConnector;
  const read = (docker01: unknown) =>
    withSecondLeaders(topology, { ...lost, docker01 } as Facts, { connector });

  await read(led);
  expect(asked).toBe(0);
  expect(await read(marked)).toMatchObject({ docker01: { agent: { leader: returned } } });

  status = 500;
  const unwatched = await read(marked);
  expect(unwatched).toMatchObject({
    docker01: { agent: { leader: own }, unread: { secondLeader: { cause: 'failed' } } },
  });
  expect(planRecover(topology, unwatched, { gone: [], at: '' }).issues).toContainEqual(
    expect.objectContaining({ severity: 'warning', code: 'not-checked', host: 'docker01' }),
  );
});

describe.concurrent('a server that a returned leader has reached', () => {
  const version = '1.22.0';
  const self = jsonOf(version, 'plain', 'self-server') as { Stats: { raft: object } };
  const { Servers } = jsonOf(version, 'plain', 'raft-configuration') as { Servers: object[] };
  const current = {
    applied_index: '181',
    commit_index: '181',
    last_log_index: '182',
    last_log_term: '3',
    term: '3',
  };
  const rewound = { applied_index: '111', last_snapshot_index: '111', last_snapshot_term: '2' };
  const answer = (json: unknown) => ({ body: JSON.stringify(json) });

  async function read({ Voter = true, figures = {}, snapshots = '', leader = returned, agent = {} }) {
    const raft = { ...self.Stats.raft, ...current, ...figures };
    const instead = {
      'GET /v1/status/leader': answer(leader),
      'GET /v1/agent/self': answer({ ...self, Stats: { ...self.Stats, raft } }),
      'GET /v1/operator/raft/configuration': answer({
        Servers: [{ ...Servers[0], Address: returned, Voter }],
        Index: 0,
      }),
    };
    const listing = Buffer.concat([Buffer.of(1, 0, 0, 0, 0, 0, 0, snapshots.length), Buffer.from(snapshots)]);
    const container = { exec: async () => ({ start: async () => Readable.from([listing]) }) };
    const connection = {
      ...connectionTo(version, 'plain', { instead }),
      docker: async () => ({ getContainer: () => container }),
    };
    const connector = {
      connect: async () => ({ connection, release: () => undefined }),
    } as unknown as HostConnector;
    const docker01 = {
      ...marked,
      agent: { ...marked.agent, leader: returned, raft: undefined, ...agent },
    } as unknown;
    const found = await withSecondLeaders(topology, { ...lost, docker01 } as Facts, { connector });
    return found['docker01'] as ReachableFacts;
  }
  const leaderless = { leader: '', raft: { voters: [{ id: idOf(3), address: returned }] } };

  it.for([
    ['replicates if that leader has rejoined', {}, undefined],
    ['replicates while it applies a commit', { figures: { applied_index: '180' } }, undefined],
    ['is stalled if that leader is no voter', { Voter: false }, 'stalled'],
    ['is stalled while it misses a heartbeat', { Voter: false, leader: '' }, 'stalled'],
    ['is stalled if it named its own leader first', { Voter: false, agent: { leader: own } }, 'stalled'],
    [
      'is stalled if its own snapshot is later',
      { figures: rewound, snapshots: '2-111-9\n2-116-5\n' },
      'stalled',
    ],
    [
      'is mixed if its own snapshot is earlier',
      { figures: rewound, snapshots: '2-111-9\n2-99-5\n3-7-9.tmp\n' },
      'mixed',
    ],
    [
      'is still mixed without that leader',
      { figures: rewound, snapshots: '2-111-9\n', leader: '', agent: leaderless },
      'mixed',
    ],
  ] as const)('%s', async ([, state, diverged], { expect }) => {
    const { agent, unread } = await read(state);
    expect([agent?.diverged, unread?.secondLeader]).toEqual([diverged, undefined]);
  });

  it('is not judged if its snapshots cannot be listed', async ({ expect }) => {
    expect((await read({ figures: rewound })).unread?.secondLeader).toMatchObject({ cause: 'failed' });
  });
});
