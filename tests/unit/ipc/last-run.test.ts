import { afterEach, expect, it, vi } from 'vitest';
import { Journal } from '../../../src/main/engine/state/journal.js';
import { lastRunOf } from '../../../src/main/features/watch/last-run.js';
import { journalDirectory } from '../../../src/main/store/paths.js';
import type { RecordedRun } from '../../../src/shared/run/history.js';
import { temporaryFolder } from '../../support/temporary.js';

afterEach(() => vi.unstubAllEnvs());

it('follows a cluster from deployment to removal', () => {
  vi.stubEnv('RAFTYARD_HOME', temporaryFolder('raftyard-last-run-'));
  const journal = new Journal(journalDirectory(), 'shop');
  const at = '2026-12-01T10:00:00.000Z';
  const after = (run: Partial<RecordedRun>, result?: 'done' | 'failed') => {
    const end = result && { end: { at, result, changed: 1 } };
    journal.run({
      run: 'r',
      at,
      who: 'me@here',
      kind: 'apply',
      plan: 'p',
      image: 'consul',
      operation: 'apply',
      what: [],
      titles: [],
      ...run,
      ...end,
    });
    return lastRunOf('shop')?.outcome;
  };
  expect(lastRunOf('shop')).toBeUndefined();
  expect(after({})).toBe('incomplete');
  expect(after({}, 'done')).toBe('applied');
  expect(after({ operation: 'restart' }, 'failed')).toBe('applied');
  expect(after({ kind: 'destroy', operation: 'destroy' }, 'failed')).toBe('incomplete');
  expect(after({ kind: 'destroy', operation: 'destroy' }, 'done')).toBe('destroyed');
  expect(after({ operation: 'images' }, 'done')).toBe('destroyed');
  expect(after({}, 'done')).toBe('applied');
  expect(lastRunOf('another')).toBeUndefined();
});
