import { afterEach, expect, it, vi } from 'vitest';
import { TestReport } from '../../../scripts/lib/test-report.mjs';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

it('lists the ten slowest files of all parts, and still ends with the counts', async () => {
  vi.stubEnv('RAFTYARD_TEST_TIMES', '');
  const output: string[] = [];
  vi.spyOn(console, 'log').mockImplementation((line: string) => void output.push(line.trim()));
  const report = new TestReport();
  await report.run('all', async () => {
    report.addDurations(
      Array.from({ length: 12 }, (_, n) => ({ file: `unit-${n}.test.ts`, took: n * 1000 })),
    );
    report.addDurations([{ file: 'hosts.test.ts', took: 75_000 }]);
  });
  expect(output.filter((line) => line.endsWith('.test.ts'))).toEqual([
    '1 min 15 s  hosts.test.ts',
    ...[11, 10, 9, 8, 7, 6, 5, 4, 3].map((n) => `${n} s  unit-${n}.test.ts`),
  ]);
  expect(output.at(-1)).toBe('0 passed, 0 failed');
});
