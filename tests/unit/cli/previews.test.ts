import { beforeEach, describe, expect, it } from 'vitest';
import type { HostLease } from '../../../src/main/host/types.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { problem } from '../../../src/shared/live/index.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { nodesByHost } from '../../../src/shared/text/by-host.js';
import { english, msg, renderMessages } from '../../../src/shared/text/index.js';
import { hostsOfNodes } from '../../../src/shared/topology/index.js';
import { RELEASES_AS_OF } from '../../../src/shared/versions/index.js';
import { applied, bare, cluster, connectors, document, done, reset, topology } from './fake-cluster.js';
import { fakeIo, fakeServices, raftyard } from './fake-io.js';

const hosts = hostsOfNodes(topology);

beforeEach(reset);

describe('--dry-run', () => {
  it.each([
    [['apply'], bare, 'Start server'],
    [['apply', '--yes', '--install-docker'], bare, 'Start server'],
    [['destroy', '--yes'], done, 'Remove'],
  ])('of %j shows the plan without a terminal, and applies nothing', async (words, facts, text) => {
    const ran = await raftyard([...words, document, '--dry-run', '--verbose'], fakeIo(), cluster({ facts }));
    expect([ran.code, applied], ran.stderr).toEqual([0, []]);
    expect(ran.stdout).toContain(text);
  });

  it('prints the JSON of plan, and exits with 1 for a blocked plan', async () => {
    const json = async (...words: string[]) =>
      JSON.parse((await raftyard([...words, document, '--json'], fakeIo(), cluster())).stdout);
    expect(await json('apply', '--dry-run')).toEqual(await json('plan'));
    const ran = await raftyard(['recover', document, '--dry-run'], fakeIo(), cluster());
    expect([ran.code, applied]).toEqual([1, []]);
  });
});

describe('plan', () => {
  it('shows every step, and signals changes by exit code, only on request', async () => {
    const ran = await raftyard(['plan', document, '--verbose'], fakeIo(), cluster());
    expect(ran.code).toBe(0);
    const { steps } = planApply(topology, bare);
    for (const { title } of steps) expect(ran.stdout).toContain(english(nodesByHost(title, hosts)));
    const one = await raftyard(['plan', document, '--host', 'docker02'], fakeIo(), cluster());
    for (const { host, title } of steps)
      if (host === 'docker02') expect(one.stdout).toContain(english(nodesByHost(title, hosts)));
    expect(one.stdout).not.toContain('Start server docker03');
    const detailed = await raftyard(['plan', document, '--detailed-exitcode'], fakeIo(), cluster());
    expect(detailed.code).toBe(2);
    const same = await raftyard(
      ['plan', document, '--detailed-exitcode'],
      fakeIo(),
      cluster({ facts: done }),
    );
    expect([same.code, same.stdout.includes('0 changes')]).toEqual([0, true]);
    expect(connectors.closed).toBe(4);
  });

  it('exits with 1 when the plan cannot be applied', async () => {
    const { docker: _docker, ...broken } = bare['docker01'] ?? { docker: undefined };
    const facts = { ...bare, docker01: broken } as Facts;
    const ran = await raftyard(['plan', document, '--detailed-exitcode'], fakeIo(), cluster({ facts }));
    expect(ran.code).toBe(1);
    expect(ran.stdout).toContain('blocker');
  });

  it('prints the plan, checks and change count as JSON', async () => {
    const ran = await raftyard(['plan', document, '--json'], fakeIo(), cluster());
    const result = JSON.parse(ran.stdout) as { changes: number; plan: Plan; applicable: boolean };
    expect(result.plan).toMatchObject(renderMessages(planApply(topology, bare)));
    expect(result.changes).toBeGreaterThan(0);
    expect(result.applicable).toBe(true);
  });

  it('uses colour on a terminal unless disabled, and never on a pipe', async () => {
    const colour = /\x1b\[\d+m/;
    const tty = (env?: Record<string, string>) =>
      fakeIo({ tty: true, ...(env === undefined ? {} : { env }) });
    expect((await raftyard(['plan', document], fakeIo(), cluster())).stdout).not.toMatch(colour);
    expect((await raftyard(['plan', document], tty(), cluster())).stdout).toMatch(colour);
    expect((await raftyard(['plan', document, '--no-color'], tty(), cluster())).stdout).not.toMatch(colour);
    expect((await raftyard(['plan', document], tty({ NO_COLOR: '1' }), cluster())).stdout).not.toMatch(
      colour,
    );
  });
});

describe('drift', () => {
  it('exits with 0 without drift, 2 with drift, and 1 when drift is unknown', async () => {
    const error = new RaftyardError('host-unreachable', msg`gone`).toEnvelope();
    const docker03 = { host: 'docker03', reachable: false as const, error };
    // A host without the record of an adoption.
    const lease = {
      connection: { script: async () => ({ stdout: '' }) },
      release: () => undefined,
    } as unknown as HostLease;
    const drifts = async (facts: Facts, ...more: string[]) =>
      await raftyard(['drift', document, ...more], fakeIo(), cluster({ facts, lease }));
    expect(await drifts(done)).toMatchObject({ code: 0, stdout: expect.stringContaining('No drift') });
    const missing = await drifts(bare, '--json');
    expect([missing.code, JSON.parse(missing.stdout)]).toMatchObject([2, { state: 'drift' }]);
    const away = await drifts({ ...done, docker03 });
    expect(away).toMatchObject({ code: 1, stdout: expect.stringContaining('Not checked') });
    expect(applied).toEqual([]);
  });
});

it('plan --detailed-exitcode does not exit with 0 while a host is unreachable', async () => {
  const error = new RaftyardError('host-unreachable', msg`gone`).toEnvelope();
  const services = cluster({ facts: { ...done, docker03: { host: 'docker03', reachable: false, error } } });
  const exitOf = async (...more: string[]) =>
    (await raftyard(['plan', document, ...more], fakeIo(), services)).code;
  expect([await exitOf(), await exitOf('--detailed-exitcode')]).toEqual([0, 1]);
});

describe('history', () => {
  it('prints a line for each run, and names the hosts it could not read', async () => {
    const run = {
      run: 'r',
      at: '2026-12-23T01:02:03Z',
      who: 'ann@laptop',
      kind: 'apply',
      operation: 'apply',
      plan: 'abcdef0123456',
    } as const;
    const runs = [{ ...run, image: topology.image, what: [], titles: [] }];
    const services = cluster({ history: async () => ({ runs, unread: ['docker03'] }) });
    const ran = await raftyard(['history', document], fakeIo(), services);
    expect(ran.stdout).toMatch(/^Dec 2[23], 2026, \d\d:\d2 +ann@laptop +apply +abcdef01 +no result recorded/);
    expect([ran.code, ran.stderr]).toEqual([0, expect.stringContaining('docker03')]);
    const json = await raftyard(['history', document, '--json'], fakeIo(), services);
    expect(JSON.parse(json.stdout)).toEqual({ runs, unread: ['docker03'] });
  });

  it('names the steps in the language of the command', async () => {
    const run = {
      run: 'r',
      at: '2026-12-23T01:02:03Z',
      who: 'ann',
      kind: 'apply',
      operation: 'apply',
      plan: 'p',
    } as const;
    const what = ['Recreate server node1'];
    const titled = { ...run, image: topology.image, what, titles: [msg`Stop ${'node1'}`] };
    const services = cluster({ history: async () => ({ runs: [titled], unread: [] }) });
    const ran = await raftyard(['history', document, '--lang', 'zh'], fakeIo(), services);
    expect(ran.stdout).toMatch(/[\u4e00-\u9fff].*node1/);
  });
});

describe('status', () => {
  const now = {
    cluster: 'shop',
    healthy: false,
    datacenters: [{ name: 'dc1', leader: null, nodes: [], maintenance: [] }],
    problems: [problem('no-leader', { datacenter: 'dc1' }, msg`${'no leader \x1b[2J'}`)],
    warnings: [problem('disk-filling', { datacenter: 'dc1', host: 'docker01' }, msg`going to fail`)],
    notes: [],
    asOf: '2026-01-01T00:00:00.000Z',
  };
  const services = (healthy: boolean) =>
    fakeServices({
      createConnector: () => ({ connect: () => Promise.reject(new Error('unused')), close: async () => {} }),
      status: async () => ({ ...now, healthy }),
    });

  it('exits with 1 when the cluster is unhealthy', async () => {
    expect((await raftyard(['status', document], fakeIo(), services(true))).code).toBe(0);
    const detailed = ['status', document, '--detailed-exitcode'];
    expect((await raftyard(detailed, fakeIo(), services(true))).code).toBe(2);
    expect((await raftyard(detailed, fakeIo(), services(false))).code).toBe(1);
    const ill = await raftyard(['status', document], fakeIo(), services(false));
    expect(ill.code).toBe(1);
    expect(ill.stdout).toContain('no leader');
    expect(ill.stdout).toContain('warning: going to fail');
    expect(ill.stdout).not.toContain('\x1b');
  });

  it('notes from a year after their review that the known releases are old, with the same exit code', async () => {
    const due = RELEASES_AS_OF.replace(/^\d+/, (year) => `${Number(year) + 1}`);
    const on = (today: string, ...options: string[]) =>
      raftyard(['status', document, ...options], fakeIo({ today }), services(true));
    const before = await on(new Date(Date.parse(due) - 1).toISOString());
    const after = await on(due);
    expect(before.stderr).toBe('');
    expect(after.stderr).toMatch(/^note: Raftyard’s knowledge of Consul’s releases/);
    expect([after.code, after.stdout]).toEqual([0, before.stdout]);
    expect(await on(due, '--json')).toMatchObject({ code: 0, stderr: '' });
  });

  it('prints JSON with a null leader when there is none', async () => {
    const ran = await raftyard(['status', document, '--json'], fakeIo(), services(false));
    const message = 'no leader \x1b[2J';
    expect(JSON.parse(ran.stdout)).toMatchObject({
      healthy: false,
      datacenters: [{ name: 'dc1', leader: null }],
      problems: [{ code: 'no-leader', severity: 'error', message, values: [message] }],
    });
  });
});
