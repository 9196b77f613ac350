import { expect, it } from 'vitest';
import { openDocker } from '../../../src/main/host/docker/client.js';
import type { ExecResult } from '../../../src/main/host/types.js';

it.each([
  ['cli\nsocket\npermitted\nrunning', 'does not respond'],
  ['cli\nsocket\npermitted', 'is not running'],
])('a host that finds %j has an engine that %s', async (stdout, words) => {
  const refuse = () => Promise.reject(new Error('refused'));
  const opened = openDocker({
    host: 'docker01',
    user: 'root',
    openSocket: refuse,
    openStdio: refuse,
    script: () => Promise.resolve({ stdout } as ExecResult),
    canRoot: () => Promise.resolve(true),
  });
  await expect(opened).rejects.toThrow(words);
});
