/** Transports to a host's Docker Engine. */
import { expect, it } from 'vitest';
import { openDocker } from '../../../src/main/host/docker/client.js';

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
    canRoot: () => Promise.resolve(true),
  });
  await expect(tried).rejects.toMatchObject({ host: 'nas' });
  expect(asked).toEqual(['/usr/local/bin/docker false', '/usr/local/bin/docker true']);
});
