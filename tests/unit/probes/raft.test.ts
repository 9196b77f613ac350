import { describe, expect, it } from 'vitest';
import type { ConsulApi } from '../../../src/main/consul/client.js';
import { readLeader } from '../../../src/main/probes/raft.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { isWorkingVoter } from '../../../src/shared/live/quorum.js';
import { areSplit } from '../../../src/shared/probes/raft.js';
import { isSettledVoter } from '../../../src/shared/settled/conditions.js';

describe('two servers', () => {
  /** `a:abc` follows the leader a, and has the peers a, b and c. */
  const view = (text: string) => {
    const [leader = '', peers = ''] = text.split(':');
    return { leader, peers: [...peers] };
  };

  it.each([
    ['have no peer in common', 'a:ab', 'c:cd'],
    ['have no peer in common, and no leader', ':ab', ':cd'],
    ['share a peer, but neither lists the leader of the other', 'a:ab', 'c:bc'],
    ['follow different leaders, and the only known list lacks the other leader', 'a:ab', 'c:'],
  ])('are split if they %s', (_, a, b) => {
    expect([areSplit(view(a), view(b)), areSplit(view(b), view(a))]).toEqual([true, true]);
  });

  it.each([
    ['follow the same leader', 'a:abc', 'a:abc'],
    ['are a former leader and its successor', 'a:abc', 'b:abc'],
    ['are a removed leader and the successor that it lists', 'a:abc', 'b:bc'],
    ['follow different leaders, and both lists are unknown', 'a:', 'b:'],
    ['are a member and a server without data', 'a:ab', ':'],
  ])('are not split if they %s', (_, a, b) => {
    expect([areSplit(view(a), view(b)), areSplit(view(b), view(a))]).toEqual([false, false]);
  });
});

it('counts a new leader as working before autopilot does, but no change relies on it yet', () => {
  const signs = { down: false, followsLeader: true, caughtUp: false, leads: true };
  expect([isWorkingVoter(signs), isSettledVoter(signs)]).toEqual([true, false]);
});

it('reads "no leader" from a client without servers, and fails for any other error', async () => {
  const failing = (text: string) =>
    ({ leader: () => Promise.reject(new RaftyardError('consul-api', text)) }) as unknown as ConsulApi;
  expect(await readLeader(failing('500: No known Consul servers'))).toBe('');
  await expect(readLeader(failing('500: rpc error'))).rejects.toThrow('rpc error');
});
