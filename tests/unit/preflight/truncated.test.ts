import { expect, it } from 'vitest';
import { preflight } from '../../../src/main/engine/preflight/index.js';
import { MAX_STATE_BYTES } from '../../../src/main/engine/state/state-file.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { toJson } from '../../../src/shared/json.js';
import { threeServers } from '../plan/fixture.js';

const state = (bytes: number): string => `state=${Buffer.alloc(bytes, ' ').toString('base64')}\n`;

it.each([
  ['truncated output', { stdout: state(30), truncated: true }, 'checks is too large'],
  ['a state file at its limit', { stdout: state(MAX_STATE_BYTES), truncated: false }, 'the limit is 2 MiB'],
])('fails for a host with %s', async (_, answer, message) => {
  const facts = await preflight(threeServers(), {
    connector: {
      connect: async (host) => ({
        connection: {
          host,
          script: async () => ({ code: 0, stderr: '', as: 'root', ...answer }),
          // The engine never answers, so only the script can end the preflight.
          docker: () => new Promise(() => undefined),
        } as unknown as HostConnection,
        release: () => undefined,
      }),
      close: async () => undefined,
    },
    journalDir: '',
    holder: '',
  });
  expect(JSON.parse(toJson(facts['docker01']))).toMatchObject({
    reachable: false,
    error: { code: 'command-failed', message: expect.stringContaining(message) },
  });
});
