/** `raftyard apply PLAN` with a file that an earlier version saved. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { fakeIo, fakeServices, raftyard } from '../cli/fake-io.js';
import { FIXTURES, recordedCluster } from './recorded.js';

/** Declines the plan, and returns the exit code: 130 for a valid plan, 1 for an outdated one. */
async function decline(saved: string, facts: Facts): Promise<number> {
  const services = fakeServices({
    createConnector: () => ({
      connect: () => Promise.reject(new Error('no host may be dialled here')),
      close: async () => undefined,
    }),
    preflight: async () => facts,
  });
  const io = fakeIo({ tty: true, answers: ['n'] });
  const { code } = await raftyard(['apply', join(FIXTURES, 'saved-plans', saved)], io, services);
  expect(io.questions).toHaveLength(1);
  return code;
}

it.each([
  ['192d44d6/plain-option.json', 'unchanged', 130],
  ['192d44d6/plain-option.json', 'empty', 1],
  ['d311c59/plain-option.json', 'unchanged', 1],
] as const)('%s on %s hosts, declined, exits with %i', async (saved, situation, code) => {
  expect(await decline(saved, recordedCluster('plain', situation).facts)).toBe(code);
});
