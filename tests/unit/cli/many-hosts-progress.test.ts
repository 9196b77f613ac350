/** Runs on many hosts: bounded concurrency, and progress as counts. */
import { expect, it } from 'vitest';
import { ApplyProgress } from '../../../src/main/cli/print/progress.js';
import { Screen } from '../../../src/main/cli/print/screen.js';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { runSteps } from '../../../src/main/engine/apply/scheduler.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { msg } from '../../../src/shared/text/index.js';
import { fleet, fleetFacts, NETWORKS } from '../plan/fleet.js';

const topology = fleet(40, { networks: NETWORKS });
const plan = planApply(topology, fleetFacts(topology));
const { signal } = new AbortController();

it('limits the number of concurrent host steps', async () => {
  let [running, most] = [0, 0];
  const outcomes = await runSteps(plan.steps, {
    signal,
    atOnce: 5,
    emit: () => undefined,
    run: async ({ action }) => {
      if (['join', 'quorum', 'members'].includes(action.kind)) return 'done';
      most = Math.max(most, ++running);
      await new Promise(setImmediate);
      running -= 1;
      return 'done';
    },
  });
  expect(most).toBe(5);
  expect(outcomes.filter(({ state }) => state !== 'done')).toEqual([]);
});

it('prints failures, counts and the time left instead of a line for each step', async () => {
  const written: string[] = [];
  const style = styleIn('en', false);
  const output = {
    write: (text: string) => void written.push(text),
    written: async () => null,
    isTTY: false,
    columns: 80,
  };
  let now = 0;
  const progress = new ApplyProgress(new Screen(output, false, style), style, plan, false, () => now);
  await runSteps(plan.steps, {
    signal,
    atOnce: 1,
    emit: (event) => progress.on(event),
    run: async ({ host, action }) => {
      now += 100;
      if (host === 'h20' && action.kind === 'network-check') throw new RaftyardError('blocked', msg`failed`);
      return 'done';
    },
  });
  progress.end();
  const { length } = plan.steps;
  expect(written[0]).toBe(
    `0 of 40 hosts done, 100 of ${length} steps, about ${Math.ceil((length - 100) / 10)}.0 s left\n`,
  );
  expect(written.filter((line) => line.startsWith('failed'))).toEqual([expect.stringContaining('h20')]);
  expect(written.at(-1)).toBe(`39 of 40 hosts done, 1 failed, ${length} of ${length} steps\n`);
  expect(written.length).toBeLessThan(10);
});
