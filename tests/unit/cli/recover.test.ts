/** `raftyard recover`: a server is given up only if the user types its name. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { RaftyardError } from '../../../src/shared/errors.js';
import { blockingIssues } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { threeServers } from '../plan/fixture.js';
import { afterLoss } from '../plan/outage.js';
import { type CommandResult, fakeIo, fakeServices, raftyard } from './fake-io.js';

const topology = threeServers();
const file = join(temporaryFolder('raftyard-recover-'), 'shop.raftyard');
const facts = afterLoss(topology, 'alone', 'lost', 'lost');
let applied: Plan[];
let fails: boolean;

const recover = (answers: readonly string[] | null, ...options: readonly string[]): Promise<CommandResult> =>
  raftyard(
    ['recover', file, ...options],
    answers === null ? fakeIo() : fakeIo({ tty: true, answers }),
    fakeServices({
      createConnector: () => ({
        connect: () => Promise.reject(new Error('no host may be dialled here')),
        close: async () => undefined,
      }),
      preflight: async () => facts,
      applyPlan: async (_topology, plan) => {
        const [blocker] = blockingIssues(plan);
        if (blocker !== undefined) throw new RaftyardError('blocked', blocker.message);
        applied.push(plan);
        if (fails) return { result: 'partial', changed: 1, skipped: 0, failed: [], hosts: {} };
        return { result: 'done', changed: 4, skipped: 0, failed: [], hosts: {} };
      },
    }),
  );

beforeEach(() => {
  applied = [];
  fails = false;
  writeFileSync(file, serialiseTopology(topology));
});

describe('recover', () => {
  it('asks for each missing server by name, then for the plan, and names the copies', async () => {
    const ran = await recover(['docker02', 'node3', 'y']);
    expect(ran.code, ran.stderr).toBe(0);
    expect(ran.io.questions.map((question) => question.includes('type its name'))).toEqual([
      true,
      true,
      false,
    ]);
    expect(applied).toHaveLength(1);
    expect(ran.stderr).toMatch(/consul01:\/consul\/data\/raft-before-\d{4}-/);
  });

  it('names no copy that a failed run did not make', async () => {
    fails = true;
    const ran = await recover(null, '--yes', '--gone', 'node2', 'node3');
    expect([ran.code, applied.length]).toEqual([1, 1]);
    expect(ran.stderr).not.toContain('raft-before-');
  });

  it.each([
    ['a yes', ['y']],
    ['another name', ['node2', 'node2']],
    ['another host', ['docker01', 'docker03']],
    ['nothing', []],
  ])('treats %s as no', async (_what, answers) => {
    const ran = await recover(answers, '--yes');
    expect(ran.code).toBe(130);
    expect(applied).toEqual([]);
  });

  it('needs the names as options without a terminal: --yes is not enough', async () => {
    const unsaid = await recover(null, '--yes', '--gone', 'node3');
    expect([unsaid.code, applied.length]).toEqual([1, 0]);
    expect(unsaid.stdout).toContain('docker02 is unreachable');
    expect((await recover(null, '--yes', '--gone', 'docker02', 'node3')).code).toBe(0);
    expect(applied).toHaveLength(1);
  });
});
