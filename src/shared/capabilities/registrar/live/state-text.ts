/** The one short wording of a workload's state. Pure. */
import type { FailureState } from '../../../live/failure.js';
import { NO_CHECK } from '../../../live/service-health.js';
import { type Message, msg } from '../../../text/index.js';
import type { Workload, WorkloadState } from './workloads.js';

const WORDS: Readonly<Record<WorkloadState, Message>> = {
  crashed: msg`Crashed`,
  exited: msg`Exited`,
  unhealthy: msg`Unhealthy{#container}`,
  critical: msg`Critical`,
  gone: msg`Gone`,
  unregistered: msg`Not registered`,
  restarted: msg`Restarted{#container}`,
  warning: msg`Warning`,
  unknown: msg`Unknown`,
  muted: msg`Muted`,
  maintenance: msg`In maintenance`,
  redeploying: msg`Redeploying`,
  waiting: msg`Waiting`,
  planned: msg`Not registered`,
  none: NO_CHECK,
  running: msg`Running`,
  passing: msg`Passing`,
  stopped: msg`Not running`,
};

const CRASH_WORDS: Readonly<Partial<Record<FailureState, Message>>> = {
  looping: msg`Restarting`,
  'not-started': msg`Did not start`,
  'cut-off': msg`No network`,
};

export function stateText({ state, crash, listed }: Pick<Workload, 'state' | 'crash' | 'listed'>): Message {
  if (state === 'crashed' && crash !== undefined) return CRASH_WORDS[crash.state] ?? WORDS.crashed;
  if (state === 'stopped' && listed?.state === 'restarting') return msg`Restarting`;
  if (state === 'stopped' && listed?.state === 'paused') return msg`Paused`;
  if (state === 'stopped' && listed?.exitCode !== undefined) return msg`Stopped (code ${listed.exitCode})`;
  return WORDS[state];
}
