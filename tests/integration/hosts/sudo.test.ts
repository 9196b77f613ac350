/** A user who needs a sudo password gets the same cluster, and the password is sent only to sudo. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { ApplySummary, ProgressEvent } from '../../../src/main/engine/types.js';
import { diagnoseCluster } from '../../../src/main/features/doctor/diagnose.js';
import type { Change } from '../../../src/main/operations/cluster.js';
import { journalDirectory } from '../../../src/main/store/paths.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { changeCount } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import type { SshClientName, Topology } from '../../../src/shared/topology/types.js';
import { withFirewalld, withSteadyLeader } from '../../support/shortcuts.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  firstNodes,
  onHost,
  operationsOn,
  passwordOfPw,
  rangeDocument,
  rangeText,
  rootScript,
  statusOf,
  traces,
  withoutSharedConnections,
} from '../support/range.js';
import { HOST, withSshd } from '../support/sshd.js';
import { afterEarlierSteps } from '../support/steps.js';

withFirewalld();
withSteadyLeader();

withoutSharedConnections();

const WRONG = 'wrong-sudo-password-4711';
const VARIABLE = 'RAFTYARD_TEST_WRONG_SUDO';

/** The range's document for the user who has to give a password, for SSH as for sudo. */
async function documentOfPw(): Promise<Topology> {
  const { topology, findings } = readTopology(rangeText({ user: 'pw' }));
  if (topology === undefined) throw new Error(JSON.stringify(findings));
  return firstNodes(topology, 2);
}

/** The same with a sudo password that is not right, on all hosts or on one of them. */
function wrongOn(topology: Topology, ...names: string[]): Topology {
  return {
    ...topology,
    hosts: topology.hosts.map((host) =>
      names.includes(host.name) ? { ...host, ssh: { ...host.ssh, sudoPassword: `env:${VARIABLE}` } } : host,
    ),
  };
}

const through = (client: SshClientName, topology: Topology): Topology => ({
  ...topology,
  hosts: topology.hosts.map((host) => ({ ...host, ssh: { ...host.ssh, client } })),
});

const CLIENTS = ['builtin', 'openssh'] as const;

const countOn = async (host: string, command: string): Promise<number> =>
  Number(await rootScript(asRoot, host, `${command} || true`));
const refusedSessions = (host: string) =>
  countOn(host, `journalctl -q -t sshd -t sshd-session | grep -c 'no more sessions'`);
const dockerHelpers = (host: string) => countOn(host, `grep -ls dial-stdi[o] /proc/[0-9]*/cmdline | wc -l`);

/** Follows Docker's events, which are never read, during many requests and commands at once. */
const keepBusy = (topology: Topology, host: string): Promise<void> =>
  onHost(topology, host, async (connection) => {
    const docker = await connection.docker();
    const events = ((await docker.getEvents()) as Readable).on('error', () => undefined);
    const asRootUser = async () => (await connection.exec(['id', '-u'], { root: true })).stdout;
    const pings = Array.from({ length: 24 }, async () => String(await docker.ping()));
    const answers = await Promise.all([...pings, ...Array.from({ length: 12 }, asRootUser)]);
    expect(new Set(answers)).toEqual(new Set(['OK', '0\n']));
    events.destroy();
  });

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

let asRoot: Topology;
let topology: Topology;

/** Allows only this command without a password: sudo would not consume the password line, and the engine would receive it as a request. */
const DOCKER_IS_FREE = '/etc/sudoers.d/zz-raftyard-test';

beforeAll(async () => {
  process.env[VARIABLE] = WRONG;
  asRoot = firstNodes(await rangeDocument(), 2);
  topology = await documentOfPw();
  await bareHosts(asRoot);
  for (const { name } of asRoot.hosts)
    await rootScript(
      asRoot,
      name,
      `echo "pw ALL=(root) NOPASSWD: $(command -v docker)" > ${DOCKER_IS_FREE}; chmod 440 ${DOCKER_IS_FREE}; visudo -cq`,
    );
});
afterAll(async () => {
  delete process.env[VARIABLE];
  for (const { name } of asRoot.hosts) await rootScript(asRoot, name, `rm -f ${DOCKER_IS_FREE}`);
  await bareHosts(asRoot);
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

it.each([
  ['builtin', 1],
  ['openssh', 2],
] as const)('the %s client reaches Docker through sudo with MaxSessions %i', async (client, most) => {
  const before = await refusedSessions(HOST);
  await withSshd(asRoot, `MaxSessions ${most}`, () => keepBusy(through(client, topology), HOST));
  expect(await refusedSessions(HOST)).toBeGreaterThan(before);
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

  it.each(CLIENTS)('takes no more sessions than sshd allows, and leaves no helper: %s', async (client) => {
    const target = { kind: 'document', topology: through(client, topology) } as const;
    const run = `docker run -d --name app$n -l test=sessions --network none --entrypoint sleep ${CONSUL} 600`;
    await rootScript(asRoot, 'docker01', `for n in $(seq 12); do docker inspect app$n || ${run}; done`);
    const before = await refusedSessions('docker01');
    const { signal } = new AbortController();
    const { result } = await diagnoseCluster(operationsOn(target.topology), target, { signal });
    expect(JSON.stringify(result)).not.toMatch(/SSH (connection|sessions)/);
    await keepBusy(target.topology, 'docker01');
    expect(await refusedSessions('docker01')).toBe(before);
    await expect.poll(() => dockerHelpers('docker01'), { timeout: 30_000 }).toBe(0);
  });

  it('is named by status if its variable is not set', async () => {
    delete process.env[VARIABLE];
    const reported = JSON.stringify(await statusOf(wrongOn(topology, 'docker01')));
    expect(reported).toContain(`the environment variable ${VARIABLE} is not set`);
    expect(reported).not.toContain('no permission');
  });

  it('is in no file, no container and no log of the hosts', async () => {
    const found = await Promise.all(
      topology.hosts.map(({ name }) =>
        rootScript(
          asRoot,
          name,
          // From a file of patterns, so that the search does not find itself among the processes.
          `set -e; patterns=$(mktemp -p /dev/shm); trap 'rm -f "$patterns"' EXIT
           printf '%s\\n' '${passwordOfPw()}' '${WRONG}' > "$patterns"
           { grep -rlFf "$patterns" /opt /run/raftyard* /tmp /var/log /home /root 2>/dev/null || true
             docker inspect $(docker ps -aq) | grep -cFf "$patterns" || true
             journalctl --no-pager -q | grep -cFf "$patterns" || true
             cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' ' | grep -cFf "$patterns" || true
             journalctl --no-pager -q | grep -qE 'sudo.* pw :.*COMMAND=' && echo 'sudo was logged'; }`,
        ),
      ),
    );
    expect(found).toEqual(topology.hosts.map(() => '0\n0\n0\nsudo was logged'));
  });

  it('changes nothing the second time', async () => {
    const { plan, summary } = await applyTo(topology);
    expect(changeCount(plan)).toBe(0);
    expect([summary.result, summary.changed]).toEqual(['done', 0]);
  });

  it('destroys the cluster and restores the hosts to their original state', async () => {
    await rootScript(asRoot, 'docker01', 'docker ps -aq -f label=test=sessions | xargs -r docker rm -fv');
    const run = await runOf(topology, { kind: 'destroy', keepData: false });
    expect(run.summary?.failed).toEqual([]);
    expect(run.summary?.result).toBe('done');
    expect(visibleOutput(run)).not.toContain(passwordOfPw());
    const after = await Promise.all(topology.hosts.map((host) => traces(asRoot, host.name)));
    expect(after).toEqual(before);
  });
});
