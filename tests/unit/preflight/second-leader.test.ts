/** Servers that follow a returned leader of their own term. */
import { describe, expect, it } from 'vitest';
import { withSecondLeaders } from '../../../src/main/engine/preflight/second-leader.js';
import type { HostConnector } from '../../../src/main/host/types.js';
import { planRecover } from '../../../src/shared/operations/recover/plan.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import type { Host } from '../../../src/shared/topology/types.js';
import { connectionTo, jsonOf, VERSIONS } from '../consul-client/stand-in.js';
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
  const http = async () => ({
    status,
    headers: {},
    body: JSON.stringify(++asked === 3 ? returned : own),
  });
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

describe.concurrent.each(VERSIONS)('a server of Consul %s that names a returned leader', (version) => {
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

  it.for([
    ['replicates if that leader has rejoined', true, {}, undefined],
    ['has diverged if that leader has no vote', false, {}, 'log'],
    ['has diverged if it has loaded an old snapshot', true, rewound, 'snapshot'],
    ['has mixed data if the snapshot is of its term', true, { ...rewound, last_snapshot_term: '3' }, 'mixed'],
    ['replicates while it applies a commit', true, { applied_index: '180' }, undefined],
  ] as const)('%s', async ([, Voter, figures, diverged], { expect }) => {
    const answer = (json: unknown) => ({ body: JSON.stringify(json) });
    const connection = connectionTo(version, 'plain', {
      instead: {
        'GET /v1/status/leader': answer(returned),
        'GET /v1/agent/self': answer({
          ...self,
          Stats: { ...self.Stats, raft: { ...self.Stats.raft, ...current, ...figures } },
        }),
        'GET /v1/operator/raft/configuration': answer({
          Servers: [{ ...Servers[0], Address: returned, Voter }],
          Index: 0,
        }),
      },
    });
    const connector = {
      connect: async () => ({ connection, release: () => undefined }),
    } as unknown as HostConnector;
    const docker01 = { ...marked, agent: { ...marked.agent, leader: returned } };
    const found = await withSecondLeaders(topology, { ...lost, docker01 } as Facts, { connector });
    expect(found['docker01']).toEqual({ ...docker01, agent: { ...docker01.agent, diverged } });
  });
});
