import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { EXPERIMENTS, experimentNamed } from '../../../src/shared/lab/index.js';

const agent = (n: number) => ({
  node: `node${n}`,
  host: `docker0${n}`,
  container: `consul0${n}`,
  address: `198.18.0.1${n}`,
});
const NO_ANSWERS = [
  '',
  'Error response from daemon: Container 1f2e is not running',
  'bash: line 1: curl: command not found',
];

describe.each([...EXPERIMENTS])('%s', (_name, { steps, answers, right }) => {
  const all = Object.values(steps([agent(2), agent(1), agent(3)], 'hashicorp/consul:1.8.7')).flat();

  it('offers a choice of distinct answers, one of them right', () => {
    expect(answers.length).toBeGreaterThan(1);
    expect(new Set(answers.map(String)).size).toBe(answers.length);
    expect(answers[right]).toBeDefined();
  });

  it('has valid bash commands, and no claim that passes on a command that got no response', () => {
    expect(
      spawnSync('bash', ['-n'], { input: all.map(({ command }) => command).join('\n'), encoding: 'utf8' })
        .stderr,
    ).toBe('');
    expect(
      all.filter(({ shows, until }) => NO_ANSWERS.some((output) => (shows ?? until)?.test(output))),
    ).toEqual([]);
  });
});

it('rejects an unknown experiment name', () => {
  expect(() => experimentNamed('constructor')).toThrow('no experiment constructor');
});
