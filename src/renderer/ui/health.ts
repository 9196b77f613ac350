/** The health of the open document's cluster. */

import type { SeenContainers } from '../../shared/capabilities/registrar/live/crashes.js';
import { crashCount } from '../../shared/capabilities/registrar/live/workloads.js';
import { type Health, headlineOf } from '../../shared/doctor/headline.js';
import type { LastObservation } from '../../shared/live/index.js';
import { msg } from '../../shared/text/index.js';
import { type Say, useSay, useTime } from '../i18n/index.js';
import { offers } from '../stores/connection.js';
import { useListings } from '../stores/host-containers.js';
import { useLive } from '../stores/live.js';
import { machineOf } from '../stores/machines.js';
import { diagnosisOf, isDeploying } from '../stores/problems.js';
import { useRun } from '../stores/run.js';

/** @param listings the hosts that other components have read; the count of crashes then agrees with what they show */
export function healthOf(
  live: LastObservation & { readonly watching: boolean },
  say: Say,
  time: (at: string) => string,
  listings: readonly SeenContainers[] = [],
): Health {
  const { liveState } = live;
  return headlineOf(live, {
    diagnosis: diagnosisOf(liveState),
    crashCount: liveState === null ? 0 : crashCount(liveState, listings),
    listsNodes: offers().hosts,
    say,
    time,
    machineOf,
  });
}

export function useHealth(): Health {
  const say = useSay();
  const listings = [...useListings((state) => state.listings).values()].filter(
    (listing) => listing !== 'failed',
  );
  const health = healthOf(useLive(), say, useTime(), listings);
  return useRun(isDeploying) ? { tone: 'accent', text: say(msg`deploying…`) } : health;
}
