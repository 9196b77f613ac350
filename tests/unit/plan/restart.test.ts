import { describe, expect, it } from 'vitest';
import { RaftyardError } from '../../../src/shared/errors.js';
import type { RestartFacts } from '../../../src/shared/operations/restart/facts.js';
import { planRestart } from '../../../src/shared/operations/restart/plan.js';
import { restartLocks } from '../../../src/shared/operations/restart/scope.js';
import { duringAdoption } from '../../../src/shared/plan/adopted/unfinished.js';
import type { ReachableFacts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, isOmission } from '../../../src/shared/plan/index.js';
import type { RestartRequest } from '../../../src/shared/plan/operation-data/restart.js';
import { actionsOf, english, msg } from '../../../src/shared/text/index.js';
import { newTopology } from '../../support/plain-topology.js';
import { bareFacts } from './fixture.js';

const hosts = [1, 2, 3, 4, 5].map((n) => ({ name: `host${n}`, address: `192.0.2.${n}` }));
const topology = newTopology({ name: 'shop', hosts, servers: 3 });
const current = '1.15.4';

/** node1 leads, and `version` is installed on every host. */
const factsWith = (version = current): RestartFacts =>
  Object.fromEntries(
    Object.values(bareFacts(topology)).map((found, at) => [
      found.host,
      {
        ...found,
        agent: {
          version: current,
          nodeName: `node${at + 1}`,
          datacenter: 'dc1',
          server: at < 3,
          leader: '192.0.2.1:8300',
          peers: [],
        },
        restart: {
          target: { form: 'unit', name: 'consul.service', dependents: [], version },
          running: true,
          current,
        },
      },
    ]),
  );

it('restarts followers, the leader and clients, each after the previous one', () => {
  const { steps } = planRestart(topology, factsWith(), {});
  expect(steps.flatMap(({ node }) => node ?? [])).toEqual(['node2', 'node3', 'node1', 'node4', 'node5']);
  for (const [at, { needs }] of steps.slice(1).entries()) expect(needs).toContain(steps[at]?.id);
});

it('restarts clientsAtOnce clients together', () => {
  const { steps } = planRestart({ ...topology, clientsAtOnce: 2 }, factsWith(), {});
  expect(steps[4]?.needs).toEqual(steps.slice(0, 3).map(({ id }) => id));
});

it('finishes one datacenter before the next, after the snapshots of both', () => {
  const nodes = topology.datacenters.flatMap((one) => one.nodes);
  const datacenters = [0, 1].map((n) => ({
    name: `dc${n + 1}`,
    nodes: nodes.filter((_, at) => at % 2 === n),
  }));
  const { steps } = planRestart({ ...topology, datacenters }, factsWith('1.16.3'), {});
  expect(steps.map(({ node, action }) => node ?? action.kind).join(' ')).toBe(
    'snapshot snapshot node3 node1 node5 node2 node4 restart-marks-remove',
  );
  for (const { needs } of steps.slice(2)) expect(needs.slice(0, 2)).toEqual([steps[0]?.id, steps[1]?.id]);
  expect(steps[5]?.needs).toContain(steps[4]?.id);
});

it.each([
  ['1.15.3', 'does not support downgrades'],
  ['1.20.1', 'at most two releases at a time'],
])('refuses to start %s', (version, reason) => {
  const blockers = blockingIssues(planRestart(topology, factsWith(version), {}));
  expect(blockers.map(({ message }) => english(message))).toEqual([expect.stringContaining(reason)]);
});

it('leaves out an unreachable client, and is blocked by a server only if that restarts too', () => {
  const error = new RaftyardError('host-unreachable', msg`connection refused`).toEnvelope();
  const without = (host: string, node?: string) =>
    planRestart(topology, { ...factsWith(), [host]: { host, reachable: false, error } }, { node });
  expect(without('host5').issues.filter(isOmission)).toMatchObject([{ host: 'host5', severity: 'confirm' }]);
  expect(blockingIssues(without('host2'))).toMatchObject([{ node: 'node2' }]);
  expect(without('host2', 'node4').issues.map(({ code }) => code)).toEqual(['lock']);
});

describe('after an unfinished restart of all agents', () => {
  function planned(done: readonly number[], request: RestartRequest = {}) {
    const facts = Object.entries(factsWith()).map(([host, found], at) => [
      host,
      { ...found, restart: { ...found.restart, done: done.includes(at + 1) } },
    ]);
    const { steps } = planRestart(topology, Object.fromEntries(facts), request);
    return steps.map(({ node = 'forget' }) => node).join(' ');
  }

  it('leaves out those that are done', () => expect(planned([2, 3])).toBe('node1 node4 node5 forget'));

  it('restarts a named one again', () => expect(planned([2, 3], { node: 'node2' })).toBe('node2'));

  it('starts again on request, or if all are done', () => {
    const again = 'forget node2 node3 node1 node4 node5 forget';
    expect([planned([2, 3], { fromStart: true }), planned([1, 2, 3, 4, 5])]).toEqual([again, again]);
  });
});

it('locks the other servers too, unless they may have to restart meanwhile', () => {
  expect(restartLocks(topology, { node: 'node2' })).toEqual(['host1', 'host2', 'host3']);
  expect(restartLocks(topology, { node: 'node2', anyway: true })).toEqual(['host2']);
  expect(restartLocks(topology, { node: 'node4' })).toEqual(['host4']);
});

it('advises finishing an adoption instead of starting the agent that it has replaced', () => {
  const error = new RaftyardError('conflict', msg`it runs no agent`, { hint: msg`Start it.` }).toEnvelope();
  const on = (state: object) => {
    const found = { host: 'host1', reachable: true, workdir: { state } } as ReachableFacts;
    return duringAdoption(topology, found, error);
  };
  const { hint = '' } = on({ clusterId: topology.id, adopting: true });
  expect(actionsOf(hint)).toEqual(['adoption', 'adoption-undo']);
  expect([on({ clusterId: topology.id }), on({ clusterId: 'another', adopting: true })]).toEqual([
    error,
    error,
  ]);
});
