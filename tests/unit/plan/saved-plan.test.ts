/** `raftyard apply PLAN` with a file that an earlier version saved. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { nodeNamePath } from '../../../src/shared/desired/paths.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { temporaryFolder } from '../../support/temporary.js';
import { fakeIo, fakeServices, raftyard } from '../cli/fake-io.js';
import { FIXTURES, recordedCluster, withNodeNames } from './recorded.js';

/** Returns a copy of a saved plan whose records also list the files with the nodes' names, as this version's do. */
function recordingNames(saved: string, workdir: string, facts: Facts): string {
  const file = JSON.parse(readFileSync(join(FIXTURES, 'saved-plans', saved), 'utf8'));
  for (const { host, action } of file.plan.steps) {
    const found = facts[host];
    if (action.kind !== 'record' || found?.reachable !== true) continue;
    const names = found.workdir.files.filter(({ path }) => path === nodeNamePath(workdir));
    action.state.files.push(...names.map(({ path, sha256 }) => ({ path, sha256 })));
  }
  const copy = join(temporaryFolder('saved-plan-'), 'plan.json');
  writeFileSync(copy, JSON.stringify(file));
  return copy;
}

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
  const { code } = await raftyard(['apply', saved], io, services);
  expect(io.questions).toHaveLength(1);
  return code;
}

it.each([
  ['192d44d6/plain-option.json', 'unchanged', 130],
  ['192d44d6/plain-option.json', 'empty', 1],
  ['d311c59/plain-option.json', 'unchanged', 1],
] as const)('%s on %s hosts, declined, exits with %i', async (saved, situation, code) => {
  const { topology, facts: recorded } = recordedCluster('plain', situation);
  const facts = withNodeNames(topology, recorded);
  expect(await decline(recordingNames(saved, topology.workdir, facts), facts)).toBe(code);
});
