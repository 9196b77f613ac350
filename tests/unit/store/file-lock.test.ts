import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { withLock } from '../../../src/main/store/file-lock.js';
import { isProvenDead, type ProcessIdentity, thisProcess } from '../../../src/main/store/process-identity.js';
import { temporaryFolder } from '../../support/temporary.js';

let file: string;
beforeEach(() => {
  file = join(temporaryFolder('raftyard-lock-'), 'sub', 'x.lock');
});
afterEach(() => rmSync(join(file, '..', '..'), { recursive: true, force: true }));

const heldBy = (other: Partial<ProcessIdentity>): string => JSON.stringify({ ...thisProcess(), ...other });

describe('withLock', () => {
  it('allows one holder at a time', async () => {
    let inside = 0;
    let most = 0;
    const work = async () => {
      inside++;
      most = Math.max(most, inside);
      await sleep(30);
      inside--;
    };
    await Promise.all([1, 2, 3].map(() => withLock(file, work)));
    expect(most).toBe(1);
    expect(existsSync(file)).toBe(false);
  });

  it('is free again after a failure', async () => {
    await expect(withLock(file, () => Promise.reject(new Error('x')))).rejects.toThrow('x');
    expect(await withLock(file, () => Promise.resolve(7))).toBe(7);
  });

  it('takes over from a process that is gone', async () => {
    await withLock(file, () => Promise.resolve());
    const gone = spawnSync(process.execPath, ['-e', '']).pid;
    writeFileSync(file, heldBy({ pid: gone }));
    expect(await withLock(file, () => Promise.resolve('in'), { timeoutMs: 2_000 })).toBe('in');
  });

  it('takes over where the process id now belongs to another process', async () => {
    await withLock(file, () => Promise.resolve());
    writeFileSync(file, heldBy({ started: '1' }));
    expect(await withLock(file, () => Promise.resolve('in'), { timeoutMs: 2_000 })).toBe('in');
  });

  it('is taken over by exactly one contender when its holder is dead', async () => {
    await withLock(file, () => Promise.resolve());
    const gone = spawnSync(process.execPath, ['-e', '']).pid;
    for (let round = 0; round < 3; round += 1) {
      writeFileSync(file, heldBy({ pid: gone }));
      let inside = 0;
      let most = 0;
      const work = async () => {
        most = Math.max(most, ++inside);
        await sleep(2);
        inside -= 1;
      };
      await Promise.all(Array.from({ length: 8 }, () => withLock(file, work)));
      expect(most).toBe(1);
    }
  });

  it('names the holder on timeout, and stops waiting when cancelled', async () => {
    await withLock(file, async () => {
      await expect(withLock(file, () => Promise.resolve(), { timeoutMs: 200 })).rejects.toMatchObject({
        code: 'lock-held',
      });
      const cancel = AbortSignal.timeout(100);
      await expect(withLock(file, () => Promise.resolve(), { signal: cancel })).rejects.toMatchObject({
        code: 'cancelled',
      });
    });
  });
});

describe('a process', () => {
  const self = thisProcess();
  const gone = { ...self, pid: spawnSync(process.execPath, ['-e', '']).pid };

  it('is proven dead on this computer only', () => {
    expect(isProvenDead(self)).toBe(false);
    expect(isProvenDead(gone)).toBe(true);
    expect(isProvenDead({ ...gone, computer: '' })).toBe(true);
    // The same host name, and a process id that is free here: it says nothing of another computer.
    const elsewhere = { ...gone, boot: 'another', computer: self.computer.replace(/.$/, '?') };
    expect(isProvenDead(elsewhere)).toBe(false);
    expect(isProvenDead({ ...gone, namespace: 'pid:[1]' })).toBe(false);
  });

  it('is dead if its ID was reused or the computer has restarted', () => {
    expect(isProvenDead({ ...self, started: '1' })).toBe(true);
    expect(isProvenDead({ ...self, boot: 'another' })).toBe(true);
  });
});
