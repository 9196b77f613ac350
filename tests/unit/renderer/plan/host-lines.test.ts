import { describe, expect, it } from 'vitest';
import { isDetail, permissionText } from '../../../../src/renderer/features/plan/attention.js';
import { hostLines, riskNotes } from '../../../../src/renderer/features/plan/host-lines.js';
import { obstacleIn } from '../../../../src/renderer/features/plan/reachable.js';
import { HINT_EDITS } from '../../../../src/renderer/lib/hint-edits.js';
import { socketIssue } from '../../../../src/shared/capabilities/registrar/plan/issues.js';
import type { LookupResult } from '../../../../src/shared/live/lookup.js';
import { planDestroy } from '../../../../src/shared/operations/destroy/plan.js';
import { planApply } from '../../../../src/shared/plan/index.js';
import { requestOf } from '../../../../src/shared/plan/request/index.js';
import { STEP_KINDS } from '../../../../src/shared/plan/step-kinds.js';
import type { Plan, Risk, Step, StepKind } from '../../../../src/shared/plan/types.js';
import { editsIn, english } from '../../../../src/shared/text/index.js';
import { named, seen } from '../../plan/dns-fixture.js';
import { threeServers } from '../../plan/fixture.js';
import * as large from '../../plan/fleet.js';
import { applied, at, KNOWN, secured } from '../../plan/secured.js';
import { deployed, servers, stepsOfKind } from '../../plan/six-hosts.js';

const linesOf = (plan: Plan): string[] =>
  hostLines(plan).flatMap(({ hosts, changes }) =>
    changes.length === 0
      ? []
      : `${hosts.length > 1 ? `${hosts.length} hosts` : hosts}: ${changes.map(({ text }) => english(text)).join(' · ')}`,
  );

describe('a kind of step', () => {
  const kinds = Object.keys(STEP_KINDS) as StepKind[];
  const empty = planApply(servers(3), deployed(servers(3)));
  const step = (kind: StepKind, risk: Risk = 'low') =>
    ({
      id: kind,
      host: 'docker01',
      risk,
      action: { kind, rules: [], container: { command: [] } },
    }) as unknown as Step;
  const countIn = (...steps: Step[]) => hostLines({ ...empty, steps })[0]?.changes.length;

  it.each(kinds)('is in its host’s line if it changes the host: %s', (kind) => {
    expect(countIn(step(kind))).toBe(STEP_KINDS[kind].changesHost ? 1 : 0);
  });

  it('is named beside a new agent if it has a risk, interrupts something, or deletes data', () => {
    const unnamed = kinds.filter((kind) => {
      const { changesHost, agent, deletesData } = STEP_KINDS[kind];
      const risk = agent === 'none' && !deletesData ? 'medium' : 'low';
      return changesHost && countIn(step('container-run'), step(kind, risk)) === 1;
    });
    // The user confirms a registrar's access separately.
    expect(unnamed).toEqual(['container-run', 'registrar-run']);
  });
});

describe('the lines of a plan', () => {
  it('name the version of an upgrade, and say once how agents restart', () => {
    const before = threeServers();
    const plan = planApply({ ...before, image: 'hashicorp/consul:1.20.2' }, applied(before));
    expect(linesOf(plan).sort()).toEqual(
      before.hosts.map(({ name }) => `${name}: its agent restarts with Consul 1.20.2`),
    );
    expect(riskNotes(plan).map(({ text }) => english(text))).toEqual([
      expect.stringContaining('Agents stop one at a time'),
    ]);
  });

  it('count the restarts that new security needs', () => {
    const plan = planApply(secured, at([0, 0, 0], applied(threeServers())), { secrets: KNOWN });
    expect(linesOf(plan)).toContain('docker01: its agent restarts 3 times');
  });

  it('say what a removal and a destroy delete', () => {
    expect(linesOf(planApply(servers(3), deployed(servers(4))))).toContain(
      'docker04: its agent leaves the cluster · its agent is removed · its Consul data is deleted',
    );
    const [first] = hostLines(planDestroy(servers(3), deployed(servers(3)), {}));
    expect(first?.changes.map(({ text, risk }) => `${english(text)} (${risk})`)).toEqual([
      'its agent is removed (high)',
      'its Consul data is deleted (high)',
    ]);
  });

  it('are shared by the hosts that only admit a new one', () => {
    expect(linesOf(planApply(servers(4), deployed(servers(3))))).toEqual([
      '3 hosts: its firewall rules for 8300, 8301 change',
      'docker04: a server starts',
    ]);
  });

  it('are shared by the many hosts that get the same changes', () => {
    const before = large.fleet(20, { networks: large.NETWORKS });
    const plan = planApply({ ...before, agentOptions: ['-log-level=debug'] }, large.deployed(before));
    expect(linesOf(plan)).toEqual(['20 hosts: its agent restarts']);
  });
});

describe('the first plan of a cluster with a busy host', () => {
  const topology = named({ resolver: true, restartDocker: false });
  const facts = Object.entries(seen(topology)).map(([name, host]) => [
    name,
    { ...host, workloads: name === 'docker03' ? ['shop'] : [] },
  ]);
  const plan = planApply(topology, Object.fromEntries(facts));

  it('says in one line what happens to each host', () => {
    expect(linesOf(plan)).toEqual([
      'docker01: a server starts · its idle Docker restarts',
      'docker02: a server starts · its idle Docker restarts',
      'docker03: a server starts · Docker keeps running; its containers need `--dns`',
    ]);
  });

  it('calls the restart of an idle Docker no risk', () => {
    const restarts = stepsOfKind(plan, 'engine-dns');
    expect(restarts.map(({ risk }) => risk)).toEqual(['low', 'low']);
  });

  it('folds the note about that host only while a line says the same', () => {
    const request = requestOf({ topology, facts: Object.fromEntries(facts), plan }, 'apply');
    const folded = (shown: Plan) =>
      plan.issues.filter((issue) => isDetail(issue, { plan: shown, request })).map(({ code }) => code);
    expect(folded(plan)).toContain('dns-opt-in');
    expect(folded({ ...plan, steps: [] })).not.toContain('dns-opt-in');
  });

  it('offers the restart, but not systemd-resolved, which the hosts lack', () => {
    const offers = plan.issues
      .filter(({ code }) => code === 'dns-opt-in')
      .flatMap(({ hint }) => editsIn(hint));
    expect(offers.map((name) => HINT_EDITS[name].set)).toEqual([{ 'dns.restartDocker': true }]);
  });
});

it.each([
  [{}, true],
  [{ services: ['web'] }, false],
])('says whether the registrar of %j accepts any name, with or without a hint', (settings, expected) => {
  const topology = named({ resolver: true });
  const registerContainers = { image: 'node:22', ...settings };
  const { hint: _hint, ...issue } = socketIssue({ ...topology, registerContainers }, ['docker01']);
  expect(english(permissionText(issue) ?? '').includes('any service name')).toBe(expected);
});

it.each([
  ['only the host’s own name servers fail', 'resolver broken,catalog ok,instance ok', 1, true],
  ['its check fails', 'catalog broken', 0, false],
  ['a firewall drops the connection', 'catalog ok,instance ok,instance broken', 1, false],
  ['the connection could not be tried', 'catalog ok,instance unknown', 1, false],
  ['the host could not be read', 'resolver unknown', 1, false],
  ['DNS has no answer', 'catalog ok,instance ok', 0, false],
])('judges the first service when %s', (_case, written, addresses, isReachable) => {
  const hops = written
    .split(',')
    .map((hop) => ({ kind: hop.split(' ')[0], state: hop.split(' ')[1], message: hop }));
  const result = { dns: { replies: [{ answers: Array(addresses).fill({}) }] }, path: { hops } };
  expect(obstacleIn(result as unknown as LookupResult) === null).toBe(isReachable);
});
