/** Applies that are interrupted at random moments. scripts/soak.mjs says by which faults, and until when. */
import { appendFileSync } from 'node:fs';
import { afterEach, beforeAll, beforeEach, it } from 'vitest';
import type { Topology } from '../../src/shared/topology/types.js';
import { bareHosts, ensureHealthyCluster, rangeDocument, statusOf } from '../integration/support.js';
import { closedApp } from './app-closed.js';
import { interruptedApply } from './moments.js';
import { expectSurvived } from './survived.js';

interface Soak {
  readonly faults: readonly { readonly kind: string; readonly seed: number }[];
  /** Milliseconds since 1970; no fault begins later. */
  readonly until: number;
  readonly commit: string;
  /** A line of JSON is added for each fault. */
  readonly results: string;
}

const soak = JSON.parse(process.env['RAFTYARD_SOAK'] ?? '{"faults":[]}') as Soak;
let topology: Topology;
beforeAll(async () => {
  topology = await rangeDocument({ raftMultiplier: 1 });
  await bareHosts(topology);
});

beforeEach(async () => {
  // The fault before this one may have left the cluster of the other document.
  if (!(await statusOf(topology)).healthy) await bareHosts(topology);
  await ensureHealthyCluster(topology);
});

afterEach(({ task }) => {
  const [kind, seed] = task.name.split(' ');
  const { state, startTime, errors } = task.result ?? {};
  if (state === 'skip') return;
  const line = {
    at: new Date().toISOString(),
    commit: soak.commit,
    kind,
    seed: Number(seed),
    passed: state === 'pass' || (errors ?? []).length === 0,
    ms: Math.round(Date.now() - (startTime ?? Date.now())),
    ...(errors === undefined || errors.length === 0 ? {} : { error: errors[0]?.message.slice(0, 2000) }),
  };
  appendFileSync(soak.results, `${JSON.stringify(line)}\n`);
});

for (const { kind, seed } of soak.faults)
  it(`${kind} ${seed}`, async ({ skip }) => {
    if (Date.now() > soak.until) skip();
    await expectSurvived(topology, seed, (nth, scene) =>
      kind === 'app-closed' ? closedApp(nth, scene) : interruptedApply(kind, nth, scene),
    );
  });
