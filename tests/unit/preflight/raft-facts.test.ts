/** A server's Raft statistics show whether a leader of another Raft cluster has reached it. */
import { describe, expect, it } from 'vitest';
import { consulApi } from '../../../src/main/consul/client.js';
import { agentFacts } from '../../../src/main/engine/preflight/agent.js';
import { connectionTo, VERSIONS } from '../consul-client/stand-in.js';

describe.each(VERSIONS)('a server of Consul %s', (version) => {
  const api = consulApi(connectionTo(version, 'plain'));
  const behind = { term: 8, lastLogTerm: 7, lastIndex: 160 };

  it('reports its last commit, and the terms of its log and its snapshot', async () => {
    const number = expect.any(Number);
    expect((await api.self()).raft).toMatchObject({
      commitIndex: number,
      lastLogTerm: number,
      snapshotTerm: number,
      snapshotIndex: number,
    });
  });

  it.each([
    ['is intact as recorded', {}, undefined, undefined],
    [
      'is stalled without an entry of the leader’s term',
      { ...behind, snapshotTerm: 2, snapshotIndex: 94 },
      true,
      undefined,
    ],
    [
      'has no mixed data if its snapshot is ahead of its log',
      { ...behind, snapshotTerm: 8, snapshotIndex: 200 },
      true,
      undefined,
    ],
    [
      'has mixed data if only the term of its snapshot is ahead',
      { ...behind, snapshotTerm: 8, snapshotIndex: 99 },
      true,
      true,
    ],
  ])('%s', async (_, change, stalled, mixed) => {
    const own = await api.self();
    const self = async () => ({ ...own, raft: own.raft && { ...own.raft, ...change } });
    const { raft } = await agentFacts({ ...api, self }, '192.0.2.1');
    expect([raft?.stalled, raft?.mixed]).toEqual([stalled, mixed]);
  });
});
