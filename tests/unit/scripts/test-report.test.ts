import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Stop } from '../../../scripts/lib/run.mjs';
import { failureEntry, TestReport } from '../../../scripts/lib/test-report.mjs';

let output: string[];
let complained: unknown[];
beforeEach(() => {
  output = [];
  complained = [];
  vi.spyOn(console, 'log').mockImplementation((line: string) => void output.push(line));
  vi.spyOn(console, 'error').mockImplementation((line: unknown) => void complained.push(line));
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

const good = async (): Promise<boolean> => true;
const fails = (error: unknown) => async (): Promise<never> => {
  throw error;
};

describe('the report of a test run', () => {
  it('ends with the counts when everything passes', async () => {
    const report = new TestReport();
    expect(await report.run('all', () => report.part('one', good))).toBe(0);
    expect(output.at(-1)).toBe('0 passed, 0 failed');
  });

  it.each([
    ['a part cannot do what it is for', new Stop('no Docker'), '\nno Docker'],
    ['a part throws', new TypeError('x is no function'), expect.any(TypeError)],
  ])('ends with the counts and the error output when %s', async (_name, error, reported) => {
    const report = new TestReport();
    const after = vi.fn(good);
    const code = await report.run('all', async () => {
      await report.part('one', fails(error));
      await report.part('two', after);
    });
    expect(code).toBe(1);
    expect(after).not.toHaveBeenCalled();
    expect(complained).toEqual([reported]);
    expect(output).toContain(`one: ${error.message}`);
    expect(output.at(-1)).toBe('0 passed, 1 failed');
  });

  it('ends with the counts if something fails between parts, or the timings cannot be saved', async () => {
    vi.stubEnv('RAFTYARD_TEST_TIMES', '/nowhere/at/all');
    const report = new TestReport();
    expect(await report.run('all', fails(new Error('out of order')))).toBe(1);
    expect(output).toContain('Test runner: out of order');
    expect(output.at(-1)).toBe('0 passed, 1 failed');
  });

  it('counts a failed cleanup in addition to earlier failures', async () => {
    const report = new TestReport();
    const code = await report.run('all', async () => {
      try {
        await report.part('tests', async () => false);
      } finally {
        await report.part('clean-up', fails(new Error('it is still there')));
      }
    });
    expect(code).toBe(1);
    expect(output).toEqual(expect.arrayContaining(['tests', 'clean-up: it is still there']));
    expect(output.at(-1)).toBe('0 passed, 2 failed');
  });
});

it('summarizes a failure with the error of each attempt and its place in the test', () => {
  const file = '/tests/a.test.ts';
  const first = `Error: refused\n    at apply (/src/apply.ts:1:1)\n    at ${file}:5:3\n    at ${file}:4:1`;
  expect(failureEntry(file, 'applies', [first, 'Error: timed out']).split('\n').slice(1)).toEqual([
    '    Error: refused',
    `        at ${file}:5:3`,
    '    Error: timed out',
  ]);
});
