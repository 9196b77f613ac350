import { expect, it } from 'vitest';
import { openDocker } from '../../../src/main/host/docker/client.js';
import { SessionBudget } from '../../../src/main/host/ssh/session-budget.js';
import type { ExecResult } from '../../../src/main/host/types.js';
import { RaftyardError } from '../../../src/shared/errors.js';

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
    expectSessions: () => new SessionBudget(),
    canRoot: () => Promise.resolve(true),
  });
  await expect(opened).rejects.toThrow(words);
});

const denied = () => Promise.reject(new Error('permission denied'));

it.each([
  ['gets no answer', () => new Promise<never>(() => undefined), 'does not respond'],
  [
    'opens no channel in time',
    () => Promise.reject(new RaftyardError('timeout', 'late')),
    'does not respond',
  ],
  ['is refused', denied, 'has no permission'],
])('a user outside the group docker, whose ping through sudo %s', async (_, asRoot, words) => {
  // Only the ping that never ends may reach the time limit.
  const pingMs = words === 'has no permission' ? 60_000 : 10;
  const opened = openDocker(
    {
      host: 'docker01',
      user: 'admin',
      openSocket: denied,
      openStdio: (_program, root) => (root ? asRoot() : denied()),
      script: () => Promise.resolve({ stdout: '/usr/bin/docker\ncli\nsocket\nrunning' } as ExecResult),
      expectSessions: () => new SessionBudget(),
      canRoot: () => Promise.resolve(true),
    },
    pingMs,
  );
  await expect(opened).rejects.toThrow(words);
});
