/** `raftyard apply`: confirmation, output and interruptions. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import { output } from '../../../src/main/cli/terminal.js';
import type { ApplySummary, UseCaseContext } from '../../../src/main/engine/types.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import { appliedFacts, bareFacts, threeServers } from '../plan/fixture.js';
import { applied, bare, cluster, connectors, document, done, GOOD, reset } from './fake-cluster.js';
import type { Fakes } from './fake-io.js';
import { fakeIo, raftyard } from './fake-io.js';

beforeEach(reset);

describe('apply', () => {
  it.each([
    ['y', 0, 1],
    ['yes', 0, 1],
    ['n', 130, 0],
    ['', 130, 0],
  ])('asks for confirmation; the answer %j exits with %i', async (answer, code, times) => {
    const ran = await raftyard(['apply', document], fakeIo({ tty: true, answers: [answer] }), cluster());
    expect(ran.code).toBe(code);
    expect(ran.io.questions).toHaveLength(1);
    expect(applied).toHaveLength(times);
    expect(connectors.closed).toBe(1);
  });

  it('inspects the hosts once with --yes or without changes, and again after a prompt', async () => {
    const looks = async (argv: readonly string[], facts: Facts): Promise<number> => {
      let times = 0;
      const preflight: Fakes['preflight'] = async () => {
        times += 1;
        return facts;
      };
      const io = fakeIo({ tty: true, answers: ['y'] });
      expect((await raftyard(['apply', document, ...argv], io, cluster({ preflight }))).code).toBe(0);
      return times;
    };
    expect(await looks(['--yes'], bare)).toBe(1);
    expect(await looks([], done)).toBe(1);
    expect(await looks([], bare)).toBe(2);
  });

  it('runs only the plan that was shown, and stops if the hosts change during the prompt', async () => {
    let times = 0;
    const preflight: Fakes['preflight'] = async () => {
      times += 1;
      return times === 1 ? bare : done;
    };
    const io = fakeIo({ tty: true, answers: ['y'] });
    const ran = await raftyard(['apply', document], io, cluster({ preflight }));
    expect([ran.code, applied]).toEqual([1, []]);
    expect(ran.stderr).toMatch(
      /hosts have changed since the plan was created: docker01 no longer needs the step “\w/,
    );
  });

  it.each([[['--yes']], [['--yes', '--json']], [['--dry-run']]])(
    '%j shows the host warnings of plan',
    async (options) => {
      const addresses = [{ interface: 'eth0', address: '10.0.0.1', private: true }];
      const facts = { ...bare, docker01: { ...(bare['docker01'] as ReachableFacts), addresses } };
      const { code, stdout, stderr } = await raftyard(
        ['apply', document, ...options],
        fakeIo(),
        cluster({ facts }),
      );
      expect(code).toBe(0);
      expect(stdout + stderr).toMatch(/warning address: docker01: .*NAT/);
    },
  );

  it('gives the cause of a blocked plan once, and the whole error in JSON', async () => {
    const { docker: _docker, ...host } = bare['docker01'] as ReachableFacts;
    const services = cluster({ facts: { ...bare, docker01: host } });
    const json = await raftyard(['apply', document, '--yes', '--json'], fakeIo(), services);
    const { error } = JSON.parse(json.stdout);
    const { code, stdout, stderr } = await raftyard(['apply', document, '--yes'], fakeIo(), services);
    expect([code, error.code]).toEqual([1, 'blocked']);
    expect(stdout).toContain(error.message);
    expect(stdout).not.toContain('cannot be applied');
    expect(stderr).toMatch(/^error: stopped because of the issue docker-[a-z-]+ above\n$/);
  });

  it('re-creates agents without a leader only if the cluster is named; --yes is not enough', async () => {
    const newer = threeServers({ image: 'hashicorp/consul:1.20.2' });
    writeFileSync(document, serialiseTopology(newer));
    const facts = Object.fromEntries(
      Object.entries(done).map(([host, found]) => {
        if (!found.reachable || found.agent === undefined) throw new Error(`${host} says nothing`);
        return [host, { ...found, agent: { ...found.agent, leader: '' } }];
      }),
    );
    const kinds = (): string[] => (applied.at(-1)?.steps ?? []).map(({ action }) => action.kind);
    const run = (...argv: string[]) =>
      raftyard(['apply', document, '--yes', ...argv], fakeIo(), cluster({ facts }));
    expect((await run()).stdout).toMatch(/recreate docker01, docker02, docker03[\s\S]*--without-leader shop/);
    expect(kinds()).not.toContain('container-replace');
    applied.length = 0;
    const other = await run('--without-leader', 'ship');
    expect([other.code, applied]).toEqual([64, []]);
    expect(other.stderr).toContain('which is shop');
    expect((await run('--without-leader', 'shop')).code).toBe(0);
    expect(kinds().filter((kind) => kind === 'container-replace')).toHaveLength(3);
  });

  it('requires the same explicit option to open the API to containers without ACLs', async () => {
    const open = threeServers({ api: 'containers' });
    writeFileSync(document, serialiseTopology(open));
    const bridge = { interface: 'docker0', address: '172.17.0.1' };
    const containerApi = { bridge, bridgeTrusted: true, guard: 'missing', watched: false } as const;
    const hosts = Object.values(bareFacts(open)).map((facts) => [facts.host, { ...facts, containerApi }]);
    const services = cluster({ facts: Object.fromEntries(hosts) });
    const refused = await raftyard(['apply', document, '--yes'], fakeIo(), services);
    expect([refused.code, applied]).toEqual([64, []]);
    expect(refused.stderr).toContain('every container on the hosts controls the cluster');
    const forced = await raftyard(['apply', document, '--yes', '--expose-api'], fakeIo(), services);
    expect([forced.code, applied.length]).toEqual([0, 1]);
  });

  it('opens the API to the network without ACLs only with an explicit option; --yes is not enough', async () => {
    const open = threeServers({ api: 'exposed' });
    writeFileSync(document, serialiseTopology(open));
    const services = cluster({ facts: bareFacts(open) });
    const refused = await raftyard(['apply', document, '--yes'], fakeIo(), services);
    expect([refused.code, applied]).toEqual([64, []]);
    expect(refused.stderr).toContain('--expose-api');
    const forced = await raftyard(['apply', document, '--yes', '--expose-api'], fakeIo(), services);
    expect([forced.code, applied.length]).toEqual([0, 1]);
    // The API is already exposed, so this plan does not expose it.
    const facts = appliedFacts(open, bareFacts(open), planApply(open, bareFacts(open)));
    const same = await raftyard(['apply', document, '--yes'], fakeIo(), cluster({ facts }));
    expect(same.code).toBe(0);
  });

  it('does not prompt with --yes, or when nothing would change', async () => {
    const yes = await raftyard(['apply', document, '--yes'], fakeIo({ tty: true }), cluster());
    expect([yes.code, yes.io.questions]).toEqual([0, []]);
    const same = await raftyard(['apply', document], fakeIo({ tty: true }), cluster({ facts: done }));
    expect([same.code, same.io.questions]).toEqual([0, []]);
  });

  it.each([
    ['done', 0],
    ['partial', 1],
    ['failed', 1],
    ['cancelled', 130],
  ] as const)('the result %s exits with %i', async (result, code) => {
    const ran = await raftyard(
      ['apply', document, '--yes'],
      fakeIo(),
      cluster({ summary: { ...GOOD, result } }),
    );
    expect(ran.code).toBe(code);
  });

  it('writes one JSON event per line, with the summary last', async () => {
    const ran = await raftyard(['apply', document, '--yes', '--json'], fakeIo(), cluster());
    const events = ran.stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { type: string });
    expect(events.map(({ type }) => type)).toEqual(['step', 'summary']);
  });

  it('shows host output without letting it control the terminal or forge a line', async () => {
    const ran = await raftyard(['apply', document, '--yes', '--verbose'], fakeIo(), cluster());
    expect(ran.stdout + ran.stderr).not.toContain('\x1b');
    expect(ran.stderr).toContain('title error: forged');
    expect(ran.stderr).not.toMatch(/^error: forged/m);
  });

  it('prints an error with its host and a hint, and no stack trace', async () => {
    const apply = () =>
      Promise.reject(new RaftyardError('lock-held', 'held by someone', { host: 'docker02', hint: 'Wait.' }));
    const ran = await raftyard(['apply', document, '--yes'], fakeIo(), cluster({ apply }));
    expect(ran.code).toBe(1);
    expect(ran.stderr).toContain('error: held by someone (docker02) — Wait.\n');
    const bug = await raftyard(
      ['apply', document, '--yes'],
      fakeIo(),
      cluster({ apply: () => Promise.reject(new TypeError('oops')) }),
    );
    expect(bug.code).toBe(1);
    expect(bug.stderr).toContain('error: oops');
    expect(bug.stderr).not.toContain('    at ');
  });

  it('is cancelled by Ctrl-C, and exits immediately on a second Ctrl-C', async () => {
    const io = fakeIo();
    const apply = async (_plan: Plan, context: UseCaseContext): Promise<ApplySummary> => {
      io.interrupt();
      expect(context.signal?.aborted).toBe(true);
      expect(io.abandoned).toBeUndefined();
      io.interrupt();
      return { ...GOOD, result: 'cancelled' };
    };
    const ran = await raftyard(['apply', document, '--yes'], io, cluster({ apply }));
    expect(ran.code).toBe(130);
    expect(io.abandoned).toBe(130);
  });

  it('is cancelled when its terminal closes, however often that is signalled', async () => {
    const io = fakeIo();
    const apply = async (_plan: Plan, context: UseCaseContext): Promise<ApplySummary> => {
      for (let times = 0; times < 3; times += 1) io.interrupt(false);
      expect(context.signal?.aborted).toBe(true);
      return { ...GOOD, result: 'cancelled' };
    };
    const ran = await raftyard(['apply', document, '--yes'], io, cluster({ apply }));
    expect([ran.code, io.abandoned]).toEqual([130, undefined]);
  });

  it('finishes when its output is not read, and does not report success if output was lost', async () => {
    const gone = spawn('true', { stdio: ['pipe', 'ignore', 'ignore'] });
    await once(gone, 'exit');
    const full = createWriteStream('/dev/full');
    for (const [stream, code] of [
      [gone.stdin, 0],
      [full, 1],
    ] as const) {
      let ended = false;
      const apply = async (_plan: Plan, { onEvent }: UseCaseContext): Promise<ApplySummary> => {
        for (let times = 0; times < 5; times += 1) {
          onEvent?.({ type: 'summary', summary: GOOD });
          await sleep(10);
        }
        ended = true;
        return GOOD;
      };
      const io = { ...fakeIo(), stdout: output(stream) };
      const ran = await raftyard(['apply', document, '--yes', '--json'], io, cluster({ apply }));
      expect([ended, ran.code, ran.stderr.includes('cannot write to standard output')]).toEqual([
        true,
        code,
        code === 1,
      ]);
    }
  });

  it('makes no plan from an interrupted host inspection', async () => {
    const io = fakeIo();
    const preflight: Fakes['preflight'] = async () => {
      io.interrupt();
      return bare;
    };
    const ran = await raftyard(['apply', document, '--yes'], io, cluster({ preflight }));
    expect(ran.code).toBe(130);
    expect(applied).toEqual([]);
  });
});
