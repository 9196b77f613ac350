import { expect, it } from 'vitest';
import type { HostConnection } from '../../../src/main/host/types.js';
import { runUnprompted } from '../../../src/main/probes/unprompted.js';

const UNREADABLE = 'file=unreadable';

/** Returns the outputs of two readings that need root, and as whom each script ran. */
async function readTwice(usesSudo: boolean, isAllowed: boolean) {
  const runs: string[] = [];
  const connection = {
    usesSudo: () => usesSudo,
    script: async () => {
      runs.push('user');
      return { code: 0, stdout: UNREADABLE };
    },
    exec: async ([program]: string[]) => {
      runs.push(String(program));
      return isAllowed ? { code: 0, stdout: 'read' } : { code: 1, stdout: '' };
    },
  } as unknown as HostConnection;
  const read = () => runUnprompted(connection, 'script', []);
  return { outputs: [await read(), await read()], runs: runs.join(' ') };
}

it.each([
  ['needs sudo only for this', false, true, 'user sudo user sudo'],
  ['uses sudo anyway', true, true, 'sudo sudo'],
  ['may not use sudo', false, false, 'user sudo user'],
  ['may no longer use sudo', true, false, 'sudo user user'],
])('reads for a login that %s', async (_, usesSudo, isAllowed, runs) => {
  const output = isAllowed ? 'read' : UNREADABLE;
  expect(await readTwice(usesSudo, isAllowed)).toEqual({ outputs: [output, output], runs });
});
