/** The status of a range while it starts. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { rangesPath } from '../../../src/main/range/paths.js';
import { rangeStatus } from '../../../src/main/range/range.js';
import { writeState } from '../../../src/main/range/state.js';
import { withLock } from '../../../src/main/store/file-lock.js';
import { thisProcess } from '../../../src/main/store/process-identity.js';
import { temporaryFolder } from '../../support/temporary.js';
import { fakeIo, fakeServices, raftyard } from '../cli/fake-io.js';

afterEach(() => vi.unstubAllEnvs());

it('says that a range is starting, although its hosts run, only while that process lives', async () => {
  vi.stubEnv('RAFTYARD_HOME', temporaryFolder('raftyard-home-'));
  const host = { name: 'docker01', container: 'host', address: '192.0.2.1', sshPort: 2222, hostKey: '' };
  const name = 'default';
  await writeState({
    version: 1,
    name,
    clusterId: 'id',
    engine: null,
    network: '',
    subnet: '',
    images: [],
    hosts: [host],
  });
  const running: typeof rangeStatus = async () => {
    const range = await rangeStatus(name);
    return range && { ...range, hosts: range.hosts.map((one) => ({ ...one, running: true })) };
  };
  const status = (...more: string[]) =>
    raftyard(['range', 'status', ...more], fakeIo(), fakeServices({}, { rangeStatus: running }));
  const lock = join(rangesPath(), `${name}.starting`);
  await withLock(lock, async () => {
    expect(await status()).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^default: starting…\n +docker01 +starting…/),
    });
    expect(JSON.parse((await status('--json')).stdout)).toMatchObject({ up: false, starting: true });
  });
  expect(await status()).toMatchObject({ code: 0, stdout: expect.stringContaining('1 of 1 host up') });
  writeFileSync(
    lock,
    JSON.stringify({ ...thisProcess(), pid: spawnSync(process.execPath, ['--version']).pid }),
  );
  expect(await rangeStatus(name)).not.toHaveProperty('starting');
});
