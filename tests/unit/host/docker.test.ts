/** Transports to a host's Docker Engine. */
import { expect, it } from 'vitest';
import { openDocker } from '../../../src/main/host/docker/client.js';
import { SessionBudget } from '../../../src/main/host/ssh/session-budget.js';

const AS_USER = ['/usr/local/bin/docker false'];
const AS_ROOT = ['/usr/local/bin/docker true'];

it.each([
  ['as the user and as root', '', [...AS_USER, ...AS_ROOT]],
  ['as root first if the user may not open the socket', 'needs-root\n', [...AS_ROOT, ...AS_USER]],
])('finds a docker program outside of the PATH of sshd, and tries it %s', async (_, hint, expected) => {
  const asked: string[] = [];
  const refused = (): Promise<never> => Promise.reject(new Error('refused'));
  const tried = openDocker({
    host: 'nas',
    user: 'admin',
    openSocket: refused,
    openStdio: (program, root) => {
      asked.push(`${program} ${root}`);
      return refused();
    },
    script: (text) => {
      // Synology and QNAP have it in /usr/local/bin.
      const stdout = /^PATH=\S*:\/usr\/local\/bin[:;]/.test(text)
        ? `hello\n/usr/local/bin/docker\n${hint}`
        : '';
      return Promise.resolve({ code: 0, stdout, stderr: '', truncated: false, as: 'none' });
    },
    expectSessions: () => new SessionBudget(),
    canRoot: () => Promise.resolve(true),
  });
  await expect(tried).rejects.toMatchObject({ host: 'nas' });
  expect(asked).toEqual(expected);
});
