/** Recovery after a permanent loss of quorum: required confirmations, refusals, and the order of steps. */
import { describe, expect, it } from 'vitest';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import { afterRecovery, missingServers, planRecover } from '../../../src/shared/operations/recover/plan.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { newTopology } from '../../support/plain-topology.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { afterLoss as after, idOf, type Seat } from './outage.js';
import { withoutDocker } from './six-hosts.js';

const AT = '2026-12-23T01:02:03.456Z';
const names = [1, 2, 3, 4, 5].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` }));
const five = {
  ...newTopology({ name: 'shop', hosts: names, image: 'hashicorp/consul:1.20.1' }),
  id: threeServers().id,
};
const three = threeServers();

const codes = (plan: Plan, severity = 'blocker'): string[] =>
  plan.issues.flatMap((issue) => (issue.severity === severity ? [issue.code] : []));
const recover = (topology: typeof three, facts: Facts, ...gone: readonly string[]): Plan =>
  planRecover(topology, facts, { gone, at: AT });
const asked = (topology: typeof three, facts: Facts, ...gone: readonly string[]): string[] =>
  missingServers(topology, facts, gone).map(({ name }) => name);

describe('a datacenter that lost most of its servers', () => {
  it('is recovered once each lost server is confirmed as permanently gone', () => {
    const facts = after(three, 'alone', 'lost', 'lost');
    expect(asked(three, facts)).toEqual(['node2', 'node3']);
    expect(codes(recover(three, facts))).toEqual(['maybe-there', 'maybe-there']);
    expect(asked(three, facts, 'node2')).toEqual(['node3']);
    expect(codes(recover(three, facts, 'node2'))).toEqual(['maybe-there']);
    const plan = recover(three, facts, 'node2', 'node3');
    expect(codes(plan)).toEqual([]);
    expect(plan.steps.map(({ action }) => action.kind)).toEqual([
      'snapshot',
      'container-stop',
      'raft-copy',
      'raft-peers',
      'record',
      'container-start',
      'quorum',
      'restart-policy',
      'raft-index',
    ]);
    expect(plan.steps[0]?.action).toMatchObject({ source: { server: { node: 'node1' }, stale: true } });
    expect(plan.steps[4]?.action).toMatchObject({
      state: {
        gone: [
          { node: 'node2', id: idOf(2), since: AT },
          { node: 'node3', id: idOf(3), since: AT },
        ],
      },
    });
    expect(plan.steps[3]?.action).toMatchObject({
      list: JSON.stringify([{ id: idOf(1), address: '192.0.2.1:8300', non_voter: false }]),
      copy: 'raft-before-2026-12-23T010203Z',
    });
    expect(recover(three, facts, 'node2', 'node3').id).toBe(plan.id);
  });

  it('stops and copies all survivors before any gets the list, and starts none before all have it', () => {
    const facts = after(five, 'alone', 'lost', 'stopped', 'lost', 'lost');
    const plan = recover(five, facts, 'node2', 'node4', 'node5');
    expect(codes(plan)).toEqual([]);
    const of = (kind: string) => plan.steps.filter(({ action }) => action.kind === kind);
    const ids = (kind: string): string[] => of(kind).map(({ id }) => id);
    expect(ids('container-stop')).toHaveLength(2);
    expect(of('container-stop').map(({ action }) => 'answered' in action)).toEqual([true, false]);
    for (const { needs } of of('raft-peers')) expect(needs).toEqual(expect.arrayContaining(ids('raft-copy')));
    for (const { needs } of of('raft-copy'))
      expect(needs).toEqual(expect.arrayContaining(ids('container-stop')));
    for (const { needs } of of('container-start'))
      expect(needs).toEqual(expect.arrayContaining(ids('raft-peers')));
    const lists = of('raft-peers').map(({ action, commands }) => {
      const list = action.kind === 'raft-peers' ? action.list : '';
      expect(commands.join('\n'), 'what is shown is what is written').toContain(`'${list}'`);
      return list;
    });
    expect(JSON.parse(lists[0] ?? '')).toEqual([
      { id: idOf(1), address: expect.stringMatching(/:8300$/), non_voter: false },
      { id: idOf(3), address: expect.stringMatching(/:8300$/), non_voter: false },
    ]);
    expect(lists[1]).toBe(lists[0]);
  });

  it.each<[string, string[], Seat[], string[]]>([
    [
      'has a leader’s majority once a stopped one is started',
      ['has-quorum'],
      ['alone', 'stopped', 'lost'],
      ['node3'],
    ],
    ['has no server left', ['nothing-left'], ['lost', 'lost', 'lost'], ['node1', 'node2', 'node3']],
    [
      'has switched off all that are left',
      ['nothing-left'],
      ['off', 'lost', 'lost'],
      ['node1', 'node2', 'node3'],
    ],
    ['has no server that answers', ['voters-unknown'], ['stopped', 'lost', 'lost'], ['node2', 'node3']],
    ['could start one that was named', ['still-there'], ['alone', 'stopped', 'lost'], ['node2', 'node3']],
    ['has switched it off', [], ['alone', 'off', 'lost'], ['node2', 'node3']],
    ['has new disks in the others', [], ['alone', 'wiped', 'wiped'], []],
  ])('%s: %j', (_what, expected, seats, gone) => {
    expect(codes(recover(three, after(three, ...seats), ...gone))).toEqual(expected);
  });

  it('abandons the old data of servers with new disks, without confirmation', () => {
    const facts = after(three, 'alone', 'wiped', 'wiped');
    expect(asked(three, facts)).toEqual([]);
    expect(recover(three, facts).steps[4]?.action).toMatchObject({
      state: { gone: [{ id: idOf(2) }, { id: idOf(3) }] },
    });
  });

  it('does not take a server for wiped while Docker does not respond on its host', () => {
    const facts = withoutDocker(after(three, 'alone', 'stopped', 'wiped'), 'docker02');
    expect(codes(recover(three, facts))).toEqual(['docker-not-running']);
    expect(codes(recover(three, facts, 'node2'))).toEqual([]);
    const last = withoutDocker(after(three, 'alone', 'lost', 'lost'), 'docker01');
    expect(codes(recover(three, last, 'node2', 'node3'))).toEqual(['docker-not-running']);
  });

  it('is left alone while it has a leader', () => {
    const bare = bareFacts(three);
    const led = appliedFacts(three, bare, planApply(three, bare));
    expect(codes(recover(three, led, 'node2'))).toEqual(['led']);
    expect(codes(recover(three, bare))).toEqual(['led']);
  });
});

describe('a server removed by a recovery', () => {
  const bare = bareFacts(three);
  const led = appliedFacts(three, bare, planApply(three, bare));
  const recorded = (seen: Partial<ReachableFacts>, id: string): Facts =>
    Object.fromEntries(
      Object.entries(led).map(([host, found]) => {
        const { state } = found.reachable ? found.workdir : {};
        if (!found.reachable || state === undefined) return [host, found];
        if (host === 'docker01')
          return [
            host,
            {
              ...found,
              workdir: {
                ...found.workdir,
                state: { ...state, gone: [{ node: 'node2', id: idOf(2), since: AT }] },
              },
            },
          ];
        if (host !== 'docker02') return [host, found];
        const agent = found.agent === undefined ? {} : { agent: { ...found.agent, nodeId: id } };
        return [host, { ...found, ...agent, ...seen }];
      }),
    );

  it('blocks every plan except destroy if it returns with its old data, until it is wiped', () => {
    const facts = recorded({}, idOf(2));
    const plan = planApply(three, facts);
    expect(codes(plan)).toEqual(['returned']);
    const issue = plan.issues.find(({ code }) => code === 'returned');
    expect(issue?.host).toBe('docker02');
    // It may vote already: it leaves before it is wiped.
    const wipe = planRecover(three, facts, { gone: [], at: AT });
    expect(codes(wipe)).toEqual([]);
    expect(wipe.steps.map(({ host, action }) => [host, action.kind])).toEqual([
      ['docker01', 'snapshot'],
      ['docker02', 'snapshot'],
      ['docker02', 'leave'],
      ['docker02', 'container-remove'],
      ['docker02', 'volume-remove'],
    ]);
    expect(wipe.steps[1]?.action).toMatchObject({ source: { diverged: true, stale: true } });
    expect(english(afterRecovery(wipe) ?? '')).toMatch(/are wiped.*raftyard apply/);
    expect(codes(planDestroy(three, facts))).toEqual([]);
  });

  it('is told apart from a newer container of the same image that runs no agent', () => {
    const [own] = (led['docker02'] as ReachableFacts).containers;
    if (own === undefined) throw new Error('the server was not deployed');
    const watcher = { ...own, id: 'watcher', name: 'web', labels: {}, command: ['watch', '-type=services'] };
    const wipe = recover(three, recorded({ containers: [watcher, own] }, idOf(2)));
    expect(codes(wipe)).toEqual([]);
    const removed = wipe.steps.flatMap(({ action }) => (action.kind === 'container-remove' ? action.id : []));
    expect(removed).toEqual([own.id]);
  });

  it('does not count when the quorum is lost again', () => {
    const lost = after(three, 'alone', 'off', 'lost');
    const facts = Object.fromEntries(
      Object.entries(lost).map(([host, found]) => {
        const { state } = found.reachable ? found.workdir : {};
        if (!found.reachable || state === undefined) return [host, found];
        const gone = [{ node: 'node2', id: idOf(2), since: AT }];
        return [host, { ...found, workdir: { ...found.workdir, state: { ...state, gone } } }];
      }),
    );
    expect(asked(three, facts)).toEqual(['node3']);
    expect(codes(recover(three, facts, 'node3'))).toEqual([]);
  });

  it('is accepted if it returns with new data, and its old record is kept', () => {
    const facts = recorded({}, idOf(7));
    const plan = planApply(three, facts);
    expect(codes(plan)).toEqual([]);
    expect(plan.steps.filter(({ action }) => action.kind === 'record')).toEqual([]);
  });
});
