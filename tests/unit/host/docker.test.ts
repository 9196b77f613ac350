/** Transports to a host's Docker Engine. */
import { expect, it } from 'vitest';
import { openDocker } from '../../../src/main/host/docker/client.js';
import { SessionBudget } from '../../../src/main/host/ssh/session-budget.js';

it('finds a docker program outside of the PATH of sshd, and tries it as the user and as root', async () => {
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
      const stdout = /^PATH=\S*:\/usr\/local\/bin[:;]/.test(text) ? 'hello\n/usr/local/bin/docker\n' : '';
      return Promise.resolve({ code: 0, stdout, stderr: '', truncated: false, as: 'none' });
    },
    expectSessions: () => new SessionBudget(),
    canRoot: () => Promise.resolve(true),
  });
  await expect(tried).rejects.toMatchObject({ host: 'nas' });
  // Four sessions are opened ahead, and the ping tries a fifth.
  expect(asked).toEqual(['/usr/local/bin/docker false', ...Array(5).fill('/usr/local/bin/docker true')]);
});
