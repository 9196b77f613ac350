/** The health of the open document's cluster. */

import type { SeenContainers } from '../../shared/capabilities/registrar/live/crashes.js';
import { crashCount } from '../../shared/capabilities/registrar/live/workloads.js';
import { type Health, headlineOf } from '../../shared/doctor/headline.js';
import { toneOfRow } from '../../shared/doctor/row-rank.js';
import { isUnmet } from '../../shared/live/expected/text.js';
import type { LastObservation } from '../../shared/live/index.js';
import { msg } from '../../shared/text/index.js';
import { type Say, useSay, useTime } from '../i18n/index.js';
import { offers } from '../stores/connection.js';
import { useListings } from '../stores/host-containers.js';
import { useLive } from '../stores/live.js';
import { machineOf } from '../stores/machines.js';
import { diagnosisOf, isApplying, isDeploying } from '../stores/problems.js';
import { useRun } from '../stores/run.js';

/** @param listings the hosts that other components have read; the count of crashes then agrees with what they show */
export function healthOf(
  live: LastObservation & { readonly watching: boolean },
  say: Say,
  time: (at: string) => string,
  listings: readonly SeenContainers[] = [],
): Health {
  const { liveState } = live;
  const diagnosis = diagnosisOf(liveState);
  const crashes = liveState === null ? 0 : crashCount(liveState, listings);
  const health = headlineOf(live, {
    diagnosis,
    crashCount: crashes,
    listsNodes: offers().hosts,
    say,
    time,
    machineOf,
  });
  // A fault has the same color here as in the problems and in the table.
  const hasFailure = crashes > 0 || diagnosis.problems.some((row) => toneOfRow(row) === 'bad');
  return health.tone === 'warn' && hasFailure ? { ...health, tone: 'bad' } : health;
}

export function useHealth(): Health {
  const say = useSay();
  const listings = [...useListings((state) => state.listings).values()].filter(
    (listing) => listing !== 'failed',
  );
  const live = useLive();
  const health = healthOf(live, say, useTime(), listings);
  const [deploying, applying] = [useRun(isDeploying), useRun(isApplying)];
  if (deploying) return { tone: 'accent', text: say(msg`deploying…`) };
  // The run reports on the agents that it restarts, but knows nothing of what is expected.
  const missesExpected = live.liveState?.expected?.some(isUnmet) === true;
  if (!applying || missesExpected) return health;
  return {
    ...health,
    tone: 'accent',
    text: say(msg`Applying…`),
    details: [health.text, ...(health.details ?? [])],
  };
}
