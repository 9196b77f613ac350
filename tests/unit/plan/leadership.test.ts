/** Plans without a leader: a first deployment continues, and a previously running cluster is only started. */
import { describe, expect, it } from 'vitest';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import { leadershipOf } from '../../../src/shared/plan/cluster/leadership.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { SCRIPT_VALUES } from '../../../src/shared/plan/host/earlier-script.js';
import { blockingIssues, changeCount, isConverged, planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { KNOWN, secured, stepsOfKind } from './secured.js';

type Agent = NonNullable<ReachableFacts['agent']>;
interface Was {
  /** Absent: nobody answers. */
  readonly agent?: Partial<Agent>;
  readonly container?: Partial<ContainerFacts>;
}

const topology = threeServers();
const newer = { ...topology, image: 'hashicorp/consul:1.20.2' };
const bare = bareFacts(topology);
const deployed = appliedFacts(topology, bare, planApply(topology, bare));

const facts = (...was: readonly Was[]): Facts =>
  Object.fromEntries(
    Object.entries(deployed).map(([host, found], index) => {
      if (!found.reachable) return [host, found];
      const { agent, ...rest } = found;
      const now = was[index] ?? was.at(-1);
      return [
        host,
        {
          ...rest,
          containers: rest.containers.map((container) => ({ ...container, ...now?.container })),
          ...(now?.agent === undefined || agent === undefined ? {} : { agent: { ...agent, ...now.agent } }),
        },
      ];
    }),
  );

const lost: Was = { agent: { leader: '' } };
const waiting: Was = { agent: { leader: '', peers: [] } };
const off: Was = { container: { running: false, hasRaftData: true } };
const unwatched: Was = { container: { ...off.container, restart: 'no' } };
const refuses: Was = { container: { hasRaftData: true } };
/** An agent option that Consul does not know, from the first start on. */
const neverUp: Was = { container: { restarting: true, hasRaftData: false } };
const replaced = (plan: Plan): (string | undefined)[] =>
  stepsOfKind(plan, 'container-replace').map(({ node }) => node);
const output = (plan: Plan): string[] =>
  plan.issues.flatMap(({ code, severity, message }) =>
    code === 'no-leader' ? [`${severity}: ${message}`] : [],
  );

describe('the state of a datacenter', () => {
  it.each<[string, ReturnType<typeof leadershipOf>, Facts]>([
    ['bare hosts', 'new', bare],
    ['servers that wait for each other', 'new', facts(waiting)],
    ['a server that never came up, beside two that wait', 'new', facts(neverUp, waiting)],
    ['servers of which none ever came up', 'new', facts(neverUp)],
    ['one that names a leader', 'led', facts(off, off, { agent: {} })],
    ['a lost quorum', 'leaderless', facts(lost, off)],
    ['servers that are off', 'leaderless', facts(off)],
    ['agents that refuse to answer', 'leaderless', facts(refuses)],
    ['data that nobody could read', 'leaderless', facts({ container: { running: false } })],
    ['a new server beside old ones that are off', 'leaderless', facts(waiting, off)],
  ])('%s: %s', (_name, life, found) => {
    expect(leadershipOf(desiredNodes(topology), found)).toBe(life);
  });
});

describe('without a leader', () => {
  it.each([
    ['off', off],
    ['off, without a restart policy', unwatched],
    ['stopped, with data that nobody could read', { container: { running: false } }],
  ])('servers that are %s are started unchanged, and the remaining work is reported', (_name, was) => {
    const plan = planApply(newer, facts(was));
    expect(stepsOfKind(plan, 'container-start')).toHaveLength(3);
    expect(replaced(plan)).toEqual([]);
    // Neither their files nor their image are touched.
    expect([...stepsOfKind(plan, 'file'), ...stepsOfKind(plan, 'image-pull')]).toEqual([]);
    expect(changeCount(plan)).toBe(3);
    expect(output(plan)).toEqual([
      expect.stringMatching(/^warning: dc1 has no leader, .* recreate node1, node2, node3$/),
    ]);
    expect(isConverged(plan)).toBe(false);
  });

  it.each([
    ['see no leader', lost],
    ['do not answer', refuses],
  ])('servers that run and %s are left alone: there is nothing to apply', (_name, was) => {
    const plan = planApply(newer, facts(was));
    expect(changeCount(plan)).toBe(0);
    expect(output(plan)).toEqual([expect.stringMatching(/^blocker: /)]);
    expect(blockingIssues(plan)).toHaveLength(1);
  });

  it('agents that refuse a computer without their secrets are not said to have no leader', () => {
    const plan = planApply({ ...newer, secure: { gossip: true, tls: true, acl: true } }, facts(refuses));
    expect(blockingIssues(plan).map(({ code }) => code)).toContain('secrets-needed');
    expect(output(plan)).toEqual([]);
  });

  it('nothing is reported if nothing needs re-creation', () => {
    const plan = planApply(topology, facts(off));
    expect(stepsOfKind(plan, 'container-start')).toHaveLength(3);
    expect(output(plan)).toEqual([]);
    expect(blockingIssues(plan)).toEqual([]);
  });

  it('security features are not enabled', () => {
    const found = Object.fromEntries(
      Object.entries(facts(lost)).map(([host, one]) => [
        host,
        one.reachable && one.agent !== undefined
          ? {
              ...one,
              agent: {
                ...one.agent,
                gossip: { encrypted: false, verifyOutgoing: false, verifyIncoming: false },
              },
            }
          : one,
      ]),
    );
    const plan = planApply(secured, found, { secrets: KNOWN });
    expect([...stepsOfKind(plan, 'container-restart'), ...stepsOfKind(plan, 'secret-file')]).toEqual([]);
    expect(plan.issues).toContainEqual(expect.objectContaining({ code: 'restarts-wait' }));
    expect(isConverged(plan)).toBe(false);
  });

  it('only the correct cluster name allows servers to be re-created, one at a time', () => {
    expect(replaced(planApply(newer, facts(lost), { withoutLeader: 'shop2' }))).toEqual([]);
    const plan = planApply(newer, facts(lost), { withoutLeader: 'shop' });
    expect(output(plan)).toEqual([]);
    const steps = stepsOfKind(plan, 'container-replace');
    expect(steps.map(({ node }) => node)).toEqual(['node1', 'node2', 'node3']);
    // Without a leader, neither safety to stop nor recovery can be verified.
    expect(steps.map(({ action }) => 'live' in action && action.live)).toEqual([false, false, false]);
    expect(plan.steps.filter(({ turn }) => turn !== undefined)).toEqual([]);
    for (const [index, step] of steps.slice(1).entries()) expect(step.needs).toContain(steps[index]?.id);
  });

  it('the override is ignored if there is a leader after all', () => {
    const plan = planApply(newer, facts({ agent: {} }), { withoutLeader: 'shop' });
    expect(
      stepsOfKind(plan, 'container-replace').map(({ action }) => 'live' in action && action.live),
    ).toEqual([true, true, true]);
  });

  it('an interrupted re-creation resumes once the container was set aside', () => {
    const plan = planApply(
      newer,
      facts(off, { container: { ...off.container, name: 'consul02-before' } }, off),
    );
    expect(replaced(plan)).toEqual(['node2']);
    expect(stepsOfKind(plan, 'container-start').map(({ node }) => node)).toEqual(['node1', 'node3']);
  });

  it.each([
    ['an open record and the script of a successor', { isOpen: true, script: newer }, ['node2']],
    ['these two, after a further edit', { isOpen: true, script: { ...newer, raftMultiplier: 2 } }, ['node2']],
    ['only an open record', { isOpen: true, script: topology }, []],
    ['only the script of a successor', { isOpen: false, script: newer }, []],
  ])('a stopped server without a restart policy is replaced or not, with %s', (_name, left, expected) => {
    const found = facts(unwatched);
    const second = found['docker02'] as ReachableFacts;
    const script = desiredNodes(left.script)[1]?.files[0]?.content ?? '';
    const scriptValues = script.split('\n').filter((line) => new RegExp(SCRIPT_VALUES).test(line));
    const record = {
      run: 'r',
      who: 'ann',
      at: '2026-01-01',
      operation: 'apply',
      hosts: ['docker02'],
    } as const;
    const work = [{ ...record, state: left.isOpen ? 'stopped' : 'closed' } as const];
    const plan = planApply(newer, {
      ...found,
      docker02: { ...second, work, workdir: { ...second.workdir, scriptValues } },
    });
    expect(replaced(plan)).toEqual(expected);
    expect(stepsOfKind(plan, 'container-start')).toHaveLength(3 - expected.length);
  });

  it('stopped servers whose only difference is the restart policy are only started', () => {
    const plan = planApply(topology, facts(unwatched));
    expect([replaced(plan), stepsOfKind(plan, 'container-start').length]).toEqual([[], 3]);
  });

  it('a running agent without a restart policy is not stopped', () => {
    expect(replaced(planApply(newer, facts({ ...lost, container: { restart: 'no' } })))).toEqual([]);
  });
});

describe('a resumed first deployment', () => {
  const mended = { ...topology, agentOptions: ['-log-level=debug'] };

  it.each([
    ['servers that wait for each other', facts(waiting)],
    ['one that never came up', facts(neverUp, waiting)],
    ['servers of which none ever came up', facts(neverUp)],
  ])('re-creates %s at once without confirmation when the document is fixed', (_name, found) => {
    const plan = planApply(mended, found);
    const steps = stepsOfKind(plan, 'container-replace');
    expect(steps).toHaveLength(3);
    const ids = new Set(steps.map(({ id }) => id));
    for (const step of steps) expect(step.needs.filter((id) => ids.has(id))).toEqual([]);
    expect(plan.issues.filter(({ severity }) => severity !== 'note')).toEqual([]);
  });
});
