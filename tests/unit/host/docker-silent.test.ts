import { expect, it } from 'vitest';
import { openDocker } from '../../../src/main/host/docker/client.js';
import type { ExecResult } from '../../../src/main/host/types.js';

it.each([
  ['cli\nsocket\npermitted\nrunning', 'does not respond'],
  ['cli\nsocket\npermitted\nrunning\nno-dial-stdio', 'sshd does not forward'],
  ['socket\npermitted\nrunning', 'sshd does not forward'],
  ['cli\nsocket\npermitted\nno-dial-stdio', 'is not running'],
  ['cli\nsocket\npermitted', 'is not running'],
])('a host that finds %j has an engine that %s', async (stdout, words) => {
  const refuse = () =>
    Promise.reject(new Error('refused', { cause: Object.assign(new Error('open failed'), { reason: 1 }) }));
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
