/** A plan for people: short for many hosts, and exact where hosts differ. */
import { expect, it } from 'vitest';
import { planLines } from '../../../src/main/cli/print/plan.js';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import { groupsOf, outlineOf, planApply } from '../../../src/shared/plan/index.js';
import { requestOf } from '../../../src/shared/plan/request/index.js';
import { english } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { newTopology } from '../../support/plain-topology.js';
import { appliedFacts, bareFacts } from './fixture.js';

const hosts = Array.from({ length: 12 }, (_, n) => ({ name: `docker${n + 1}`, address: `192.0.2.${n + 1}` }));
const topology: Topology = {
  ...newTopology({ name: 'shop', hosts, image: 'hashicorp/consul:1.20.1' }),
  id: '11111111-2222-4333-8444-555555555555',
};
const bare = bareFacts(topology);
const plan = planApply(topology, bare);
const request = requestOf({ topology, facts: bare, plan }, 'apply');
const output = (lines: ReturnType<typeof outlineOf>): string[] => lines.map(({ text }) => english(text));

it('lists each step once, however many hosts run it, and omits none', () => {
  const groups = groupsOf(plan.steps);
  expect(groups.length).toBeLessThan(20);
  expect(groups.flatMap(({ steps }) => steps)).toHaveLength(plan.steps.length);
  const shown = planLines({ plan, request }, styleIn('en', false), { verbose: false, columns: 120 });
  expect(shown.length).toBeLessThan(24);
  expect(shown[1]).toBe('Starts 12 servers.');
});

it('says which hosts differ', () => {
  const older = ['docker7', 'docker9', 'docker10'];
  const applied = appliedFacts(topology, bare, plan);
  const facts = Object.fromEntries(
    Object.entries(bare).map(([name, host]) => {
      const before = applied[name];
      if (!older.includes(name) || before?.reachable !== true) return [name, host];
      const files = before.workdir.files.map((file) => ({ ...file, sha256: 'other' }));
      return [name, { ...host, workdir: { ...before.workdir, files } }];
    }),
  );
  const group = groupsOf(planApply(topology, facts).steps).find(({ title }) =>
    english(title).endsWith('consul-start.sh'),
  );
  expect(group?.cases.map((one) => one.hosts.length)).toEqual([9, 3]);
  expect(group?.cases[1]?.hosts).toEqual(older);
});

it('gives one agent’s reason for re-creation if it differs from the others', () => {
  const now = Object.fromEntries(
    Object.entries(appliedFacts(topology, bare, plan)).map(([name, host]) => {
      if (name !== 'docker7' || !host.reachable) return [name, host];
      return [name, { ...host, containers: host.containers.map((one) => ({ ...one, restart: 'no' })) }];
    }),
  );
  const next = planApply({ ...topology, image: 'hashicorp/consul:1.20.2' }, now);
  const shown = planLines({ plan: next, request }, styleIn('en', false), { verbose: false, columns: 500 });
  const reasons = shown.filter((line) => line.includes('image hashicorp/consul:1.20.1 →'));
  expect(reasons).toHaveLength(2);
  expect(reasons[0]).toContain('11 hosts: ');
  expect(reasons[1]).toMatch(/^ +docker7: .*restart policy no → always$/);
});

it('says first what is restarted, what cannot be undone, and how long it took last time', () => {
  const now = appliedFacts(topology, bare, plan);
  const next = planApply({ ...topology, image: 'hashicorp/consul:1.20.2' }, now);
  expect(output(outlineOf(next, 72_000))).toEqual([
    'Restarts 12 agents (node1 … node12).',
    'The Consul upgrade cannot be undone.',
    'Last time, this took 1 min 12 s.',
  ]);
  expect(output(outlineOf(planDestroy(topology, now, {})))).toEqual([
    'First: Save a snapshot of dc1 on this computer.',
    'Stops 12 agents (node1 … node12).',
    'Deletes Consul’s data of 12 agents (node1 … node12): this cannot be undone.',
  ]);
});
