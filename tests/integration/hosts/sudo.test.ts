/** A user who needs a sudo password gets the same cluster, and the password is sent only to sudo. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { ApplySummary, ProgressEvent } from '../../../src/main/engine/types.js';
import type { Change } from '../../../src/main/operations/cluster.js';
import { journalDirectory } from '../../../src/main/store/paths.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { changeCount } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { withFirewalld, withSteadyLeader } from '../../support/shortcuts.js';
import {
  applyTo,
  firstNodes,
  operationsOn,
  passwordOfPw,
  rootScript,
  statusOf,
  traces,
  withoutSharedConnections,
} from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';
import { asRoot, documentOfPw, expectNoPasswordOnHosts, WRONG, withSudoUser } from './sudo-user.js';

withFirewalld();
withSteadyLeader();

withoutSharedConnections();
withSudoUser();

const VARIABLE = 'RAFTYARD_TEST_WRONG_SUDO';

/** The document with a sudo password that is not right, on all hosts or on one of them. */
function wrongOn(topology: Topology, ...names: string[]): Topology {
  return {
    ...topology,
    hosts: topology.hosts.map((host) =>
      names.includes(host.name) ? { ...host, ssh: { ...host.ssh, sudoPassword: `env:${VARIABLE}` } } : host,
    ),
  };
}

interface Run {
  readonly facts: Facts;
  readonly plan: Plan;
  readonly summary: ApplySummary | undefined;
  readonly events: readonly ProgressEvent[];
  readonly error: unknown;
  /** Everything that the run wrote on this computer. */
  readonly journal: string;
}

function journalOf({ id }: Topology): string {
  return readdirSync(journalDirectory(), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => path.includes(id))
    .map((path) => readFileSync(path, 'utf8'))
    .join('\n');
}

const APPLY: Change = { kind: 'apply', options: {} };

/** Plans a change, applies it with the logins of `later`, and collects its output and files. */
async function runOf(topology: Topology, change = APPLY, later = topology): Promise<Run> {
  const events: ProgressEvent[] = [];
  const { signal } = new AbortController();
  const planned = await operationsOn(topology).plan(topology, change, { signal });
  const { facts, plan } = planned;
  const onEvent = (event: ProgressEvent): void => void events.push(event);
  return await operationsOn(later)
    .apply({ ...planned, topology: later }, { signal, onEvent })
    .then(
      (summary) => ({ facts, plan, events, summary, error: undefined, journal: journalOf(topology) }),
      (error: unknown) => ({ facts, plan, events, summary: undefined, error, journal: '' }),
    );
}

/** Returns everything of a run that is visible to the user, in files or in logs. */
function visibleOutput(run: Run): string {
  const { error } = run;
  const failure =
    error instanceof Error ? `${error.stack} ${JSON.stringify(error)} ${String(error.cause)}` : '';
  return JSON.stringify([run.facts, run.plan, run.summary, run.events]) + failure + run.journal;
}

let topology: Topology;

beforeAll(() => {
  process.env[VARIABLE] = WRONG;
  topology = documentOfPw();
});
afterAll(() => {
  delete process.env[VARIABLE];
});

describe('a wrong sudo password', () => {
  it('stops the plan, names the hosts, and changes nothing', async () => {
    const before = await traces(asRoot, 'docker02');
    const run = await runOf(wrongOn(topology, 'docker02'));
    const blockers = run.plan.issues.filter((issue) => issue.severity === 'blocker');
    expect(new Set(blockers.map((issue) => issue.host))).toEqual(new Set(['docker02']));
    expect(blockers.map((issue) => issue.code)).toContain('no-root');
    expect(run.error).toMatchObject({ code: 'blocked', host: 'docker02' });
    expect(run.events).toEqual([]);
    expect(visibleOutput(run)).not.toContain(WRONG);
    expect(await traces(asRoot, 'docker02')).toBe(before);
  });

  it('that changed after planning outdates the plan, and changes nothing', async () => {
    const run = await runOf(topology, APPLY, wrongOn(topology, 'docker02'));
    expect(run.plan.issues.filter((issue) => issue.severity === 'blocker')).toEqual([]);
    expect(run.error).toMatchObject({ code: 'plan-outdated' });
    expect(visibleOutput(run)).not.toContain(WRONG);
    expect(
      await rootScript(asRoot, 'docker01', 'docker ps -aq; ls -A /opt; ls /run | grep raftyard || true'),
    ).not.toMatch(/consul|raftyard/);
  });
});

describe('the right sudo password', () => {
  beforeEach(afterEarlierSteps);
  let before: string[];

  beforeAll(async () => {
    topology = firstNodes(topology, 1);
    before = await Promise.all(topology.hosts.map((host) => traces(asRoot, host.name)));
  });

  it('deploys the cluster on bare hosts, and is never disclosed', async () => {
    const run = await runOf(topology);
    expect(run.summary?.failed).toEqual([]);
    expect(run.summary?.result).toBe('done');
    for (const facts of Object.values(run.facts)) expect(facts).toMatchObject({ root: 'sudo-password' });
    expect(run.journal).toContain(run.plan.id);
    expect(visibleOutput(run)).not.toContain(passwordOfPw());
    expect((await statusOf(topology)).problems).toEqual([]);
    expect(await rootScript(asRoot, 'docker01', 'stat -c %U:%a /opt/consul/consul-start.sh')).toBe(
      'root:755',
    );
  });

  it('is named by status if its variable is not set', async () => {
    delete process.env[VARIABLE];
    const reported = JSON.stringify(await statusOf(wrongOn(topology, 'docker01')));
    expect(reported).toContain(`the environment variable ${VARIABLE} is not set`);
    expect(reported).not.toContain('no permission');
  });

  it('is in no file, no container and no log of the hosts', () => expectNoPasswordOnHosts(topology));

  it('changes nothing the second time', async () => {
    const { plan, summary } = await applyTo(topology);
    expect(changeCount(plan)).toBe(0);
    expect([summary.result, summary.changed]).toEqual(['done', 0]);
  });

  it('destroys the cluster and restores the hosts to their original state', async () => {
    const run = await runOf(topology, { kind: 'destroy', keepData: false });
    expect(run.summary?.failed).toEqual([]);
    expect(run.summary?.result).toBe('done');
    expect(visibleOutput(run)).not.toContain(passwordOfPw());
    const after = await Promise.all(topology.hosts.map((host) => traces(asRoot, host.name)));
    expect(after).toEqual(before);
  });
});
