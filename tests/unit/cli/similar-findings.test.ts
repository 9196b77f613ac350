/** Output common to many hosts is printed once, and differences are never hidden. */
import { expect, it } from 'vitest';
import { issueLines } from '../../../src/main/cli/print/plan.js';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { statusLines } from '../../../src/main/features/status/cli/print.js';
import type { LiveProblem } from '../../../src/shared/live/index.js';
import { msg } from '../../../src/shared/text/index.js';

const plain = styleIn('en', false);
const HOSTS = ['ant', 'bee', 'cat', 'dog', 'eel'];
const FOUND = HOSTS.map((host, index) => ({
  host,
  code: 'host-unreachable' as const,
  message: msg`${host} at ${`192.0.2.${index}`}: ${host === 'bee' ? 'timeout' : 'refused'}`,
}));
const ISSUES = FOUND.map((one) => ({ ...one, severity: 'confirm' as const }));
const OTHERS = '    3 more like this: cat, dog, eel';

it('reports an issue shared by many hosts once, names them, and lists other causes separately', () => {
  expect(issueLines(ISSUES, plain)).toEqual([
    'confirm host-unreachable: ant at 192.0.2.0: refused',
    OTHERS,
    'confirm host-unreachable: bee at 192.0.2.1: timeout',
  ]);
});

it('reports each issue separately for a few hosts, or with --verbose', () => {
  expect(issueLines(ISSUES.slice(0, 4), plain)).toHaveLength(4);
  expect(issueLines(ISSUES, plain, true)).toHaveLength(5);
});

it.each([
  ['confirm', 'node-leaves'],
  ['blocker', 'maybe-there'],
] as const)('does not group issues that need individual confirmation: %s %s', (severity, code) => {
  expect(
    issueLines(
      FOUND.map((one) => ({ ...one, severity, code })),
      plain,
    ),
  ).toHaveLength(5);
});

it('shows a note once, even for two hosts, and after what is at risk', () => {
  const notes = FOUND.slice(3).map((one) => ({ ...one, severity: 'note' as const }));
  expect(issueLines([...ISSUES.slice(0, 1), ...notes], plain)).toEqual([
    'confirm host-unreachable: ant at 192.0.2.0: refused',
    'note host-unreachable: dog at 192.0.2.3: refused',
    '    1 more like this: eel',
  ]);
});

it('shows an equal sentence once, with its hosts', () => {
  const notes = ISSUES.map((one) => ({ ...one, message: msg`no route` }));
  expect(issueLines(notes, plain)).toEqual(['confirm host-unreachable: ant, bee, cat, dog, eel: no route']);
});

const problemLines = (problems: readonly Omit<LiveProblem, 'datacenter' | 'severity'>[]): string[] =>
  statusLines(
    {
      cluster: 'shop',
      healthy: false,
      datacenters: [],
      problems: problems.map((one) => ({ ...one, datacenter: 'dc1', severity: 'error' })),
      warnings: [],
      notes: [],
      asOf: '',
    },
    plain,
  ).slice(2);

it('reports a problem shared by many hosts once', () => {
  expect(problemLines(FOUND)).toEqual([
    'problem: ant at 192.0.2.0: refused',
    OTHERS,
    'problem: bee at 192.0.2.1: timeout',
  ]);
});

it('reports a stopped agent once, and still reports another agent that has failed', () => {
  expect(
    problemLines([
      { code: 'node-failed', node: 'ant', message: msg`${'ant'} has failed` },
      { code: 'node-failed', node: 'bee', message: msg`${'bee'} has failed` },
      { code: 'container-not-running', node: 'ant', message: msg`the container of ${'ant'} has stopped` },
    ]),
  ).toEqual(['problem: bee has failed', 'problem: the container of ant has stopped']);
});
