/** The tokens of `raftyard consul` and `token` on a real host. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { isTemporary } from '../../../src/shared/consul/temporary-token.js';
import { run } from '../../story/cluster-life.js';
import { until } from '../support/range.js';
import { ALL } from '../support/secured.js';
import {
  api,
  consulArgs,
  deployCluster,
  life,
  newToken,
  onFirst,
  read,
  single,
  start,
} from './operated-cluster.js';

describe('one secured server', { timeout: 300_000 }, () => {
  deployCluster(() => single(ALL));

  it('passes bytes and exit codes through, and leaves no token and no argument behind', async () => {
    const value = randomBytes(300_000);
    const put = start(...consulArgs(['--write'], ['kv', 'put', 'private-name', '-']));
    put.stdin.end(value);
    const [errors, [code]] = await Promise.all([buffer(put.stderr), once(put, 'close')]);
    expect(code, String(errors)).toBe(0);
    const [exported] = JSON.parse((await read('kv', 'export', 'private-name')).stdout);
    expect(exported.value).toBe(value.toString('base64'));
    expect(await read('kv', 'get', 'absent')).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('No key exists'),
    });
    const token = await newToken();
    const temporary = (JSON.parse(await api(token, 'acl/tokens')) as { Description: string }[]).filter(
      ({ Description }) => isTemporary({ description: Description }),
    );
    expect(temporary).toEqual([expect.objectContaining({ ExpirationTime: expect.any(String) })]);
    const history = await run(0, 'history', life.file);
    expect(history).toContain('Run consul kv put on node1');
    expect(history).toContain('Create the management token');
    for (const secret of ['private-name', token]) expect(history).not.toContain(secret);
    await life.nothingLeft();
  });

  it.each(['SIGINT', 'SIGKILL'] as const)(
    'exposes no token on the host, and terminates consul on %s',
    async (signal) => {
      const running = (): Promise<string> => onFirst('pgrep -fc "^consul monitor" || true');
      const monitor = start(...consulArgs([], ['monitor', '-log-level=debug']));
      try {
        await until('consul monitor', 60_000, async () => (await running()).trim() === '1');
        const visible = await onFirst(`ps -eww -o args
for id in $(docker inspect -f '{{range .ExecIDs}}{{.}} {{end}}' $(docker ps -q)); do
  curl -s --unix-socket /var/run/docker.sock http://docker/exec/$id/json
done`);
        expect(visible).toContain('"entrypoint":"sh"');
        expect(visible).not.toContain((await life.kept())['acl-read']);
      } finally {
        monitor.kill(signal);
      }
      await until('the end of consul monitor', 30_000, async () => (await running()).trim() === '0');
    },
  );

  it('revokes temporary tokens at an ACL reset, and a restore does not bring them back', async () => {
    const token = await newToken();
    const snapshot = join(life.folder, 'with-token.snap');
    await run(0, 'snapshot', 'save', life.file, '--out', snapshot, ...life.unlock);
    expect(await api(token, 'acl/token/self')).toContain('global-management');
    await run(0, 'acl-reset', life.file, '--yes', ...life.unlock);
    expect(await api(token, 'acl/token/self')).toContain('ACL not found');
    await run(0, 'snapshot', 'restore', life.file, snapshot, '--replace', life.plain.name, ...life.unlock);
    expect(await api(token, 'acl/token/self')).toContain('ACL not found');
  });
});
