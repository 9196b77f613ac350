import { describe, expect, it } from 'vitest';
import { parseState } from '../../../src/main/engine/state/state-file.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply, rehearsalTopology, unrehearsedSteps } from '../../../src/shared/plan/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { recordedCluster } from './recorded.js';

const factsOf = (topology: Topology) =>
  appliedFacts(topology, bareFacts(topology), planApply(topology, bareFacts(topology)));
const wanted = threeServers({ label: 'production' });
const hosts = wanted.hosts.map(({ name }) => name);

it.each<Partial<Topology>>([
  { raftMultiplier: 4 },
  { agentOptions: ['-log-level=debug'] },
  { api: 'exposed' },
  { prometheus: true },
  { prometheus: true, bootstrap: 'classic' },
  { image: 'hashicorp/consul:1.19.2' },
  { bootstrap: 'classic' },
])('reads from the hosts the settings that the document no longer has: %j', (was) => {
  const facts = factsOf(threeServers(was));
  const plan = planApply(wanted, facts);
  const { before, after } = rehearsalTopology(wanted, facts, plan);
  const none = planApply(wanted, factsOf(wanted));
  expect(unrehearsedSteps(plan, none, hosts)).not.toEqual([]);
  expect(unrehearsedSteps(planApply(before ?? after, facts), none, hosts)).toEqual([]);
  expect(after).not.toHaveProperty('label');
});

it('starts empty if nothing runs, and refuses to guess for an unreachable host', () => {
  const facts = bareFacts(wanted);
  const plan = planApply(wanted, facts);
  expect(rehearsalTopology(wanted, facts, plan).before).toBeNull();
  const { docker02: _, ...others } = factsOf(wanted);
  expect(() => rehearsalTopology(wanted, others, plan)).toThrow('docker02');
});

it('rehearses the datacenter that changes, without options for real addresses', () => {
  const nodes = wanted.datacenters[0]?.nodes ?? [];
  const two = (agentOptions: string[]) => ({
    ...wanted,
    datacenters: [
      { name: 'dc1', nodes: nodes.slice(0, 2) },
      { name: 'south', nodes: nodes.slice(2).map((node) => ({ ...node, agentOptions })) },
    ],
  });
  const [facts, next] = [factsOf(two([])), two(['-bind=192.0.2.13', '-log-level=debug'])];
  expect(rehearsalTopology(next, facts, planApply(next, facts)).after.datacenters).toMatchObject([
    { name: 'south', nodes: [{ agentOptions: ['-log-level=debug'] }] },
  ]);
});

describe('the settings in the configuration file', () => {
  const was = { raftMultiplier: 4, prometheus: true, serverRejoinAgeMax: '720h' } as const;
  const settingsIn = (facts: Facts) => rehearsalTopology(wanted, facts, planApply(wanted, facts)).before;
  /** Returns the facts with each record changed, and read again as preflight reads it. */
  const withRecords = (facts: Facts, change: object): Facts =>
    Object.fromEntries(
      Object.entries(facts).map(([host, found]) => {
        if (!found.reachable) return [host, found];
        const state = parseState(
          Buffer.from(JSON.stringify({ ...found.workdir.state, ...change })).toString('base64'),
        );
        return [host, { ...found, workdir: { ...found.workdir, ...(state && { state }) } }];
      }),
    );

  it('come from the record, however many have changed', () => {
    expect(settingsIn(withRecords(factsOf(threeServers(was)), {}))).toMatchObject(was);
  });

  it('do not come from a record that describes another file', () => {
    const facts = withRecords(factsOf(threeServers({ raftMultiplier: 7 })), { fileSettings: was, files: [] });
    expect(settingsIn(facts)).toMatchObject({ raftMultiplier: 7 });
  });

  it.each<Partial<Topology>>([{}, { raftMultiplier: 4 }, { prometheus: true }])(
    'are found without a record, which does not count as a change: %j',
    (change) => {
      const facts = withRecords(factsOf(threeServers(change)), { fileSettings: undefined });
      expect(planApply(threeServers(change), facts).steps.map(({ action }) => action.kind)).not.toContain(
        'record',
      );
      expect(settingsIn(facts)).toMatchObject({ raftMultiplier: wanted.raftMultiplier, ...change });
    },
  );

  it('are reported as a limit if they cannot be found', () => {
    const limits = (facts: Facts) => rehearsalTopology(wanted, facts, planApply(wanted, facts)).limits;
    const facts = factsOf(threeServers(was));
    expect(limits(withRecords(facts, { fileSettings: undefined }))).toHaveLength(limits(facts).length + 1);
  });

  it('are found on a cluster that d311c59 deployed', () => {
    const { topology, facts } = recordedCluster('plain');
    const next = { ...topology, raftMultiplier: 9 };
    expect(rehearsalTopology(next, facts, planApply(next, facts)).before?.raftMultiplier).toBe(
      topology.raftMultiplier,
    );
  });
});
