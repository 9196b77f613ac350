import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, expectTypeOf, it, vi } from 'vitest';
import { toJson } from '../../../src/shared/json.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { isStillValid } from '../../../src/shared/plan/index.js';
import type { Plan, StepAction } from '../../../src/shared/plan/types.js';
import { lastDuration } from '../../../src/shared/run/history.js';
import { msg, type Rendered, renderMessages } from '../../../src/shared/text/index.js';
import { FIXTURES, planBesideNodeNames, type RecordedCluster, recordedCluster } from './recorded.js';

const wording = vi.hoisted(() => {
  // The setup file has already loaded the real module.
  vi.resetModules();
  return { prefix: '' };
});
// Later files must not get the modules that have imported a mock.
afterAll(() => void vi.resetModules());
vi.mock('../../../src/shared/text/message.js', async (original) => {
  const real = await original<typeof import('../../../src/shared/text/message.js')>();
  // A getter, so that messages in constants are reworded too.
  const reworded: typeof real.msg = (...parts) => {
    const message = real.msg(...parts);
    const { template } = message;
    return Object.defineProperty(message, 'template', { get: () => template && wording.prefix + template });
  };
  return { ...real, msg: reworded };
});
afterEach(() => {
  wording.prefix = '';
});

const planOf = ({ topology, facts, options }: RecordedCluster): Plan =>
  planBesideNodeNames(topology, facts, options);
const FORMS = readdirSync(join(FIXTURES, 'deployed-by/d311c59')).map((file) => file.replace('.json', ''));

describe('rewording every message', () => {
  it.each(FORMS)('changes no plan ID of the %s cluster', (form) => {
    const clusters = (['unchanged', 'option', 'empty'] as const).map((one) => recordedCluster(form, one));
    const plans = () =>
      renderMessages(clusters.flatMap((one) => [planOf(one), planDestroy(one.topology, one.facts)]));
    const before = plans();
    wording.prefix = 'Reworded: ';
    const after = plans();
    expect(after).not.toEqual(before);
    expect(after.map(({ id }) => id)).toEqual(before.map(({ id }) => id));
  });

  it('changes no plan ID if a fact contains a message', () => {
    const cluster = recordedCluster('names');
    const facts: Facts = Object.fromEntries(
      Object.entries(cluster.facts).map(([host, found]) => {
        if (!found.reachable || found.dns === undefined) throw new Error(`${host} has no DNS facts`);
        const daemonJson = { ...found.dns.daemonJson, state: 'bad', problem: msg`not JSON` } as const;
        return [host, { ...found, dns: { ...found.dns, daemonJson } }];
      }),
    );
    const { id } = planOf({ ...cluster, facts });
    expect(id).not.toBe(planOf(cluster).id);
    wording.prefix = 'Reworded: ';
    expect(planOf({ ...cluster, facts }).id).toBe(id);
  });

  it('cannot reach an action, whose type has no message', () => {
    expectTypeOf<StepAction>().toExtend<Rendered<StepAction>>();
    const actions = FORMS.flatMap((form) =>
      planOf(recordedCluster(form, 'empty')).steps.map(({ action }) => action),
    );
    expect(renderMessages(actions)).toEqual(actions);
  });

  it('keeps the duration of the last similar run', () => {
    const plan = planOf(recordedCluster('plain', 'option'));
    const run = {
      run: '1',
      at: '2026-01-01T10:00:00Z',
      who: 'ann@laptop',
      kind: 'apply',
      plan: '',
      image: '',
      operation: 'apply',
      what: [],
      titles: [msg`An earlier title`],
      request: msg`Reconfigure ${'node1'}`,
      agents: 3,
      end: { at: '2026-01-01T10:00:09Z', result: 'done', changed: 9 },
    } as const;
    expect(lastDuration([{ ...run, mainStep: 'container-replace' }], plan, run.request)).toBe(9_000);
    expect(lastDuration([{ ...run, mainStep: 'container-run' }], plan, run.request)).toBeUndefined();
  });
});

const savedBy = (commit: string, name: string): Rendered<Plan> =>
  JSON.parse(readFileSync(join(FIXTURES, 'saved-plans', commit, `${name}.json`), 'utf8')).plan;

describe('a plan that an earlier version saved', () => {
  it.each([
    ['192d44d6', 'plain', 'unchanged'],
    ['192d44d6', 'plain', 'option'],
    ['192d44d6', 'services', 'option'],
    ['d311c59', 'plain', 'unchanged'],
  ] as const)('is valid while its actions are the same: %s, %s, %s', (commit, form, situation) => {
    const saved = savedBy(commit, `${form}-${situation}`);
    wording.prefix = 'Reworded: ';
    const cluster = recordedCluster(form, situation);
    expect(planOf(cluster).id).not.toBe(saved.id);
    expect(isStillValid(saved, planOf(cluster))).toBe(true);
    // The same document, and hosts that need other actions.
    const { facts } = recordedCluster(form, 'empty');
    expect(isStillValid(saved, planOf({ ...cluster, facts }))).toBe(false);
  });

  it.each([
    // It writes another start script.
    ['d311c59', 'plain', 'option'],
    // It writes the nodes' names.
    ['192d44d6', 'plain', 'empty'],
    ['192d44d6', 'names', 'empty'],
    // It bootstraps ACLs in another order.
    ['192d44d6', 'secured', 'empty'],
    // It keeps the agents from starting without their secrets.
    ['192d44d6', 'secured', 'option'],
    ['d311c59', 'secured', 'unchanged'],
  ] as const)('is not valid if this version acts differently: %s, %s, %s', (commit, form, situation) => {
    expect(
      isStillValid(savedBy(commit, `${form}-${situation}`), planOf(recordedCluster(form, situation))),
    ).toBe(false);
  });

  const saved = savedBy('192d44d6', 'plain-option');
  const cluster = recordedCluster('plain', 'option');

  it('is not valid for the same actions on other machines', () => {
    const hosts = cluster.topology.hosts.map((host) => ({ ...host, address: '192.0.2.1' }));
    const plan = planOf({ ...cluster, topology: { ...cluster.topology, hosts } });
    expect(plan.steps).toEqual(planOf(cluster).steps);
    expect(isStillValid(saved, plan)).toBe(false);
  });

  it('is not valid if there is something new to confirm', () => {
    const plan = planOf(cluster);
    const issue = { code: 'edited-file', host: 'docker01', message: msg`edited` } as const;
    expect(isStillValid(saved, { ...plan, issues: [{ ...issue, severity: 'warning' }] })).toBe(true);
    expect(isStillValid(saved, { ...plan, issues: [{ ...issue, severity: 'confirm' }] })).toBe(false);
  });

  it.each([
    { steps: null },
    { steps: [null] },
    { issues: [7] },
    { steps: [{ action: { kind: 'unknown' } }] },
  ])('is not valid with %j', (damage) =>
    expect(isStillValid({ ...saved, ...damage }, planOf(cluster))).toBe(false),
  );
});

it('a plan that this version saved stays valid while the hosts need the same steps', () => {
  const cluster = recordedCluster('plain', 'option');
  const saved = JSON.parse(toJson(planOf(cluster))) as Rendered<Plan>;
  const facts = Object.fromEntries(
    Object.entries(cluster.facts).map(([host, found]) => [host, { ...found, user: 'deploy' }]),
  );
  expect(isStillValid(saved, planOf(cluster))).toBe(true);
  expect(planOf({ ...cluster, facts }).steps).toEqual(planOf(cluster).steps);
  expect(isStillValid(saved, planOf({ ...cluster, facts }))).toBe(true);
});
