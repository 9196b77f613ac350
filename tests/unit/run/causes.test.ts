/** The summary of a failed run lists each cause once. */
import { expect, it } from 'vitest';
import { summaryLines } from '../../../src/main/cli/print/progress.js';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { runSteps } from '../../../src/main/engine/apply/scheduler.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Step } from '../../../src/shared/plan/types.js';
import { causesOf, hostStates } from '../../../src/shared/run/causes.js';
import type { ApplySummary } from '../../../src/shared/run/types.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { bareFacts, threeServers } from '../plan/fixture.js';

const topology = threeServers();
const { steps } = planApply(topology, bareFacts(topology));

/** Runs the plan on hosts where some steps fail. */
async function failedWith(fault: (step: Step) => RaftyardError | undefined): Promise<ApplySummary['failed']> {
  const outcomes = await runSteps(steps, {
    signal: new AbortController().signal,
    emit: () => undefined,
    run: async (step) => {
      const error = fault(step);
      if (error !== undefined) throw error;
      return 'done';
    },
  });
  return outcomes.flatMap(({ step, error }) =>
    error === undefined ? [] : [{ step: step.id, host: step.host, error: error.toEnvelope() }],
  );
}

const noImage = ({ action, host }: Step): RaftyardError | undefined =>
  action.kind === 'image-pull'
    ? new RaftyardError(
        'image-unavailable',
        msg`the image x is not available: ${`dial tcp from port ${host.length}${host.at(-1) ?? ''}`}`,
        { host, hint: msg`Check the name.` },
      )
    : undefined;

it('reports one cause with its hosts and skipped work, however many steps waited', async () => {
  const failed = await failedWith(noImage);
  expect(failed.length).toBeGreaterThan(6);
  const causes = causesOf(steps, failed);
  expect(causes).toHaveLength(1);
  expect(causes[0]?.hosts).toEqual(['docker01', 'docker02', 'docker03']);
  const left = causes[0]?.notBegun.map(english) ?? [];
  expect(left[0]).toMatch(/^Start server node1, node2, node3 /);
  expect(new Set(left).size).toBe(left.length);
  const summary: ApplySummary = { result: 'partial', changed: 9, skipped: 0, failed, hosts: {} };
  const lines = summaryLines(summary, steps, styleIn('en', false));
  expect(lines.filter((line) => line.startsWith('error:'))).toHaveLength(1);
  expect(lines.join('\n')).toContain('(docker01, docker02, docker03) — Check the name.');
});

it('lists different causes separately', async () => {
  const failed = await failedWith((step) =>
    step.host === 'docker03' && step.action.kind === 'file'
      ? new RaftyardError('io', msg`the disk is full`, { host: step.host })
      : noImage(step),
  );
  const causes = causesOf(steps, failed);
  expect(causes.map(({ error, hosts }) => [error.code, hosts])).toEqual([
    ['image-unavailable', ['docker01', 'docker02']],
    ['io', ['docker03']],
  ]);
});

it('groups hosts with the same outcome', () => {
  const hosts = Object.fromEntries(
    [1, 2, 3].map((n) => [`docker0${n}`, msg`stopped before “${msg`Start server ${`node${n}`}`}”`]),
  );
  const [state, ...others] = hostStates(steps, { ...hosts, other: msg`nothing to change` });
  expect(english(state?.text ?? '')).toBe('stopped before “Start server node1, node2, node3”');
  expect(others).toHaveLength(1);
});
