/**
 * The experiments of the lab.
 *
 * Each is a list of shell commands with their expected output. The app, the printed lesson and the test all use that list, so a test fails
 * if a lesson is no longer true.
 */
import { RaftyardError } from '../errors.js';
import { msg } from '../text/index.js';
import { cutWan, fullDisk, gossipKey, partition, slowNetwork } from './faults.js';
import { bootstrapTwice, killLeader, killMajority, snapshot, staleRead } from './raft.js';
import { failingCheck, sessionLock } from './services.js';
import { tutorial } from './tutorial.js';
import type { Experiment } from './types.js';

export { API, whole } from './steps.js';
export * from './types.js';

/** By name, in the order in which they build on each other. */
export const EXPERIMENTS: ReadonlyMap<string, Experiment> = new Map(
  Object.entries({
    tutorial,
    'kill-leader': killLeader,
    'kill-majority': killMajority,
    partition,
    'slow-network': slowNetwork,
    'full-disk': fullDisk,
    'gossip-key': gossipKey,
    'bootstrap-twice': bootstrapTwice,
    'stale-read': staleRead,
    'failing-check': failingCheck,
    'session-lock': sessionLock,
    'cut-wan': cutWan,
    snapshot,
  }),
);

/** Returns an experiment. @throws RaftyardError usage if there is none of this name */
export function experimentNamed(name: string): Experiment {
  const found = EXPERIMENTS.get(name);
  if (found !== undefined) return found;
  throw new RaftyardError('usage', msg`the lab has no experiment ${name}`, {
    hint: msg`Available experiments: ${[...EXPERIMENTS.keys()]}`,
  });
}

export const DIFFERS = msg`The host’s output did not match this step. A manual change, a busy computer or a different Consul version can cause this. Restart the experiment.`;
