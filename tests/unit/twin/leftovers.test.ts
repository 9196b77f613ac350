import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { thisProcess } from '../../../src/main/store/process-identity.js';
import { snapshotFolder } from '../../../src/main/store/snapshots/index.js';
import { inFolder } from '../../../src/main/store/snapshots/temporary.js';
import { removeLeftovers, TWINS, twinLock, twinMark } from '../../../src/main/twin/leftovers.js';
import { temporaryFolder } from '../../support/temporary.js';

afterEach(() => vi.unstubAllEnvs());

it('removes the hosts, snapshots and decrypted copies of an ended process, and nothing else', async () => {
  const [home, temporary] = [temporaryFolder('raftyard-home-'), temporaryFolder('raftyard-tmp-')];
  vi.stubEnv('RAFTYARD_HOME', home);
  vi.stubEnv('TMPDIR', temporary);
  const { pid } = spawnSync('true');
  const { name, id } = TWINS.rehearsal;
  writeFileSync(twinLock(name), JSON.stringify({ ...thisProcess(), pid }));
  for (const folder of [snapshotFolder(id), join(temporary, `raftyard-snapshot-${pid}-abcdef`)])
    mkdirSync(folder, { recursive: true });
  writeFileSync(twinMark(name), '');
  await expect(removeLeftovers(() => Promise.reject(new Error('no engine yet')))).rejects.toThrow(
    'no engine',
  );
  await inFolder(async (inUse) => {
    expect(await removeLeftovers(async () => true)).toEqual([name]);
    expect(readdirSync(temporary).map((entry) => join(temporary, entry))).toEqual([inUse]);
  });
  expect([snapshotFolder(id), twinLock(name), twinMark(name)].filter(existsSync)).toEqual([]);
});
