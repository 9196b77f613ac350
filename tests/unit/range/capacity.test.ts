import { describe, expect, it } from 'vitest';
import { type Capacity, shortage } from '../../../src/main/range/capacity.js';

const GIB = 1024 ** 3;
const DEFAULTS: Capacity = {
  settings: {
    'fs.inotify.max_user_instances': 128,
    'net.ipv4.neigh.default.gc_thresh3': 1024,
    'kernel.pid_max': 32_768,
  },
  freeBytes: 16 * GIB,
};
const fresh = (hosts: number, others: number[] = []) => ({ hosts, starting: hosts, others });

describe('capacity for practice hosts', () => {
  it('fits eight hosts into the defaults of Linux, and counts other ranges', () => {
    expect(shortage(fresh(8), DEFAULTS)).toBeNull();
    expect(shortage(fresh(3, [3, 3]), DEFAULTS)?.message).toContain('is 128 and must be 135');
  });

  it('names every low limit, with one command that raises them', () => {
    const error = shortage(fresh(48), DEFAULTS)?.toEnvelope();
    expect(error?.code).toBe('blocked');
    expect(JSON.stringify(error?.hint)).toContain(
      'sudo sysctl -w fs.inotify.max_user_instances=2048 net.ipv4.neigh.default.gc_thresh3=8192"',
    );
  });

  it('needs memory only for the hosts that start', () => {
    const capacity = { settings: {}, freeBytes: GIB };
    expect(shortage(fresh(48), capacity)?.message).toContain('1024 MiB of memory is available and 6144 MiB');
    expect(shortage({ hosts: 48, starting: 8, others: [] }, capacity)).toBeNull();
  });

  it('accepts a range that is running, and limits that cannot be read', () => {
    expect(shortage({ hosts: 48, starting: 0, others: [] }, DEFAULTS)).toBeNull();
    expect(shortage(fresh(64), { settings: {} })).toBeNull();
  });
});
