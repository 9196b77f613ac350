/** Locks on fake hosts: what is locked when, and what a run may do meanwhile. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { HostLock } from '../../../../src/main/engine/runner/host-lock.js';
import type { UseCaseContext } from '../../../../src/main/engine/types.js';
import { thisProcess } from '../../../../src/main/store/process-identity.js';
import { RaftyardError } from '../../../../src/shared/errors.js';
import { HOST_LOCK, lockPath, planApply } from '../../../../src/shared/plan/index.js';
import type { Plan } from '../../../../src/shared/plan/types.js';
import { english, msg } from '../../../../src/shared/text/index.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { bareFacts, threeServers } from '../../plan/fixture.js';
import { LockHosts } from '../../support/lock-hosts.js';
import { runPlan } from '../../support/run-plan.js';

const topology = threeServers();
const NAMES = topology.hosts.map((host) => host.name);
/** Changes nothing, so that no step runs. */
const empty: Plan = { ...planApply(topology, bareFacts(topology)), steps: [], issues: [] };

const contextOf = (hosts: LockHosts, signal?: AbortSignal): UseCaseContext => ({
  connector: hosts.connector,
  journalDir: temporaryFolder('raftyard-locks-'),
  holder: 'me@here',
  ...(signal === undefined ? {} : { signal }),
});

/** Inspects every host like preflight: an unreachable host does not fail the others. */
const look =
  (hosts: LockHosts, plan: Plan) =>
  async ({ connector }: UseCaseContext): Promise<{ readonly plan: Plan }> => {
    await Promise.all(
      topology.hosts.map(async (host) => {
        const lease = await connector.connect(host).catch(() => null);
        if (lease === null) return;
        hosts.log.push(`look ${host.name}`);
        lease.release();
      }),
    );
    return { plan };
  };

const someone = { who: 'ann@there', since: '2026-01-01' };
const begin = async () => true;

describe('a run under the lock', () => {
  it('locks each host before inspecting it, and releases every lock', async () => {
    const hosts = new LockHosts();
    const summary = await runPlan(topology, contextOf(hosts), { plan: look(hosts, empty), begin });
    expect(summary?.result).toBe('done');
    for (const name of NAMES) {
      const own = hosts.log.filter((entry) => entry.endsWith(name)).map((entry) => entry.split(' ')[0]);
      expect(own).toEqual(['lock', 'look', 'free']);
    }
    expect([hosts.locked, hosts.open]).toEqual([[], 0]);
  });

  it('changes no host if someone else holds a lock, and names the holder', async () => {
    const hosts = new LockHosts();
    hosts.hold('docker02', someone);
    const begun: Plan[] = [];
    const run = runPlan(topology, contextOf(hosts), {
      plan: look(hosts, empty),
      begin: async (plan) => begun.push(plan) > 0,
    });
    await expect(run).rejects.toMatchObject({
      code: 'lock-held',
      host: 'docker02',
      message: expect.stringContaining('ann@there'),
    });
    expect(begun).toEqual([]);
    expect(hosts.log).not.toContain('look docker02');
    expect(hosts.locked).toEqual([`docker02${lockPath(topology.id).replace('/run', '')}`]);
    expect(hosts.open).toBe(0);
    const broken = runPlan(topology, contextOf(hosts), {
      plan: look(hosts, empty),
      begin,
      breakLock: true,
    });
    expect((await broken)?.result).toBe('done');
  });

  it('makes no extra connection attempt to an unreachable host', async () => {
    const hosts = new LockHosts();
    hosts.unreachable.add('docker03');
    await runPlan(topology, contextOf(hosts), { plan: look(hosts, empty), begin });
    expect(hosts.dials.get('docker03')).toBe(1);
    expect(hosts.log).toContain('look docker02');
    expect([hosts.locked, hosts.open]).toEqual([[], 0]);
  });

  it('runs only the confirmed plan, and locks the servers for it', async () => {
    const hosts = new LockHosts();
    const agreed = planApply(topology, bareFacts(topology));
    const only = { ...agreed, steps: agreed.steps.filter((step) => step.host === 'docker01') };
    const run = runPlan(topology, contextOf(hosts), {
      plan: look(hosts, { ...empty, id: 'another' }),
      agreed: only,
      begin: async () => {
        throw new Error('this may not begin');
      },
    });
    await expect(run).rejects.toMatchObject({ code: 'plan-outdated' });
    expect(hosts.log.filter((entry) => entry.startsWith('lock')).sort()).toEqual(
      NAMES.map((name) => `lock ${name}`),
    );
    expect([hosts.locked, hosts.open]).toEqual([[], 0]);
  });

  it('refuses a plan with the same ID whose confirmation covers more', async () => {
    const hosts = new LockHosts();
    const cutting = (...scope: string[]): Plan => ({
      ...empty,
      issues: [{ severity: 'confirm', code: 'dns-cut-off', scope, message: msg`Cut off: ${scope}` }],
    });
    const run = (plan: Plan) =>
      runPlan(topology, contextOf(hosts), { plan: look(hosts, plan), agreed: cutting('a', 'b'), begin });
    await expect(run(cutting('a', 'c'))).rejects.toMatchObject({
      code: 'plan-outdated',
      message: expect.stringContaining('Cut off: a, c'),
    });
    expect((await run(cutting('a')))?.result).toBe('done');
  });

  it('releases the locks when cancelled during inspection, or when there is nothing to run', async () => {
    const hosts = new LockHosts();
    const controller = new AbortController();
    const run = runPlan(topology, contextOf(hosts, controller.signal), {
      plan: async (context) => {
        const plan = await look(hosts, empty)(context);
        controller.abort(new RaftyardError('cancelled', 'cancelled'));
        return plan;
      },
      begin,
    });
    await expect(run).rejects.toMatchObject({ code: 'cancelled' });
    expect([hosts.locked, hosts.open]).toEqual([[], 0]);
    const none = await runPlan(topology, contextOf(hosts), {
      plan: look(hosts, empty),
      begin: async () => false,
    });
    expect([none, hosts.locked]).toEqual([null, []]);
  });
});

describe('the lock of a host', () => {
  const lockOf = (hosts: LockHosts, who: string, cluster = topology.id) =>
    new HostLock(hosts.connection('docker01'), cluster, who, 'rotate shop');
  const gone = { ...thisProcess(), pid: spawnSync('true').pid };
  const left = { who: 'me@here', since: '2026-01-01', nonce: 'n' };

  it('is taken over by exactly one contender, and only from a process that is proven dead', async () => {
    const hosts = new LockHosts();
    hosts.hold('docker01', { ...left, process: gone });
    hosts.hold('docker01', { ...left, process: gone }, HOST_LOCK);
    const takers = Array.from({ length: 6 }, (_, at) => lockOf(hosts, `taker ${at}`));
    const taken = await Promise.allSettled(takers.map((lock) => lock.take(false)));
    expect(taken.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
    await Promise.all(takers.map((lock) => lock.release()));
    expect(hosts.locked).toEqual([]);
  });

  it('of another computer of the same name, or without a process, is left alone', async () => {
    const elsewhere = { ...gone, boot: 'another', computer: `${gone.computer}-another` };
    for (const holder of [
      { ...left, process: elsewhere },
      { ...left, nonce: undefined },
    ]) {
      const hosts = new LockHosts();
      hosts.hold('docker01', holder);
      await expect(lockOf(hosts, 'me').take(false)).rejects.toMatchObject({ code: 'lock-held' });
      // The other locks that were taken are released.
      expect(hosts.locked).toEqual([`docker01${lockPath(topology.id).replace('/run', '')}`]);
    }
  });

  it('is released only by its holder', async () => {
    const hosts = new LockHosts();
    const [first, second] = [lockOf(hosts, 'first'), lockOf(hosts, 'second')];
    await first.take(false);
    await second.take(true);
    await first.release();
    await expect(lockOf(hosts, 'third').take(false)).rejects.toThrow(
      /second has been changing this host since \S+ \(rotate shop\)/,
    );
    await second.release();
    expect(hosts.locked).toEqual([]);
  });

  it('covers every cluster on that host', async () => {
    const hosts = new LockHosts();
    const other = lockOf(hosts, 'ann', '11111111-0000-4000-8000-000000000000');
    await other.take(false);
    await expect(lockOf(hosts, 'me').take(false)).rejects.toThrow('ann has been changing this host');
    await other.release();
  });

  it('is acquired if only the response was lost, and reusable if this process failed to release it', async () => {
    const hosts = new LockHosts();
    const lock = lockOf(hosts, 'first');
    hosts.lost = 2;
    await lock.take(false);
    hosts.lost = 100;
    const kept = hosts.connection('docker01');
    const cut = { ...kept, script: () => Promise.reject(new RaftyardError('connection-lost', 'lost')) };
    Object.assign(lock, { connection: cut });
    await expect(lock.release()).rejects.toMatchObject({ code: 'connection-lost' });
    hosts.lost = 0;
    const next = lockOf(hosts, 'next');
    await next.take(false);
    await next.release();
    expect(hosts.locked).toEqual([]);
  });
});

describe('a journal that cannot be written', () => {
  it('is reported once, and does not stop the run', async () => {
    const hosts = new LockHosts();
    const context = contextOf(hosts);
    symlinkSync('/dev/full', join(context.journalDir, `${topology.id}.jsonl`));
    const summary = await runPlan(topology, context, { plan: look(hosts, empty), begin });
    expect(summary?.result).toBe('done');
    expect(summary?.notes?.map((note) => english(note))).toEqual([
      expect.stringMatching(/^cannot write the journal .*: the disk is full$/),
    ]);
    expect(hosts.locked).toEqual([]);
  });
});

describe('a mkdir that reports success to every caller', () => {
  const lockOn = (hosts: LockHosts, who: string) =>
    new HostLock(hosts.connection('docker01'), topology.id, who);
  const MKDIR = 'mkdir() { command mkdir -p "$@"; }\n';

  it('gives the lock to one of several runs', async () => {
    const hosts = new LockHosts();
    hosts.programs = MKDIR;
    const results = await Promise.all(
      ['a', 'b', 'c', 'd'].map((who) =>
        lockOn(hosts, who)
          .take(false)
          .then(
            () => 'taken',
            (error: RaftyardError) => error.code,
          ),
      ),
    );
    expect(results.sort()).toEqual(['lock-held', 'lock-held', 'lock-held', 'taken']);
  });

  it('waits for an earlier version that is taking the lock', async () => {
    const hosts = new LockHosts();
    const lock = lockPath(topology.id).replace('/run', hosts.run('docker01'));
    mkdirSync(`${lock}.next`);
    // The earlier version finishes during the first pause.
    hosts.programs = `${MKDIR}sleep() { mkdir ${lock}; echo '{"who":"earlier","since":"now"}' > ${lock}/holder; rmdir ${lock}.next; }\n`;
    await expect(lockOn(hosts, 'a').take(false)).rejects.toThrow('earlier has been changing');
  });

  it('keeps an earlier version waiting while it reads the holder', async () => {
    const hosts = new LockHosts();
    hosts.programs = `${MKDIR}cat() { mkdir "$lock.next" || : > "$lock.waited"; }\n`;
    await lockOn(hosts, 'a').take(false);
    expect(hosts.locked).toContain('docker01/raftyard-host.lock.waited');
  });
});
