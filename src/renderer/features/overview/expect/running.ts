/** What runs now, and what of it the user does not want to expect. */
import { useMemo } from 'react';
import type { Listing } from '../../../../shared/capabilities/registrar/live/host-workloads.js';
import {
  beyond,
  type Proposal,
  runningNow,
} from '../../../../shared/capabilities/registrar/live/running-now.js';
import { MAX_DECLINED } from '../../../../shared/ipc/last-visit.js';
import { type Expectation, expectedServices } from '../../../../shared/values/expected.js';
import { matches } from '../../../../shared/values/mutes.js';
import { useLive } from '../../../stores/live.js';
import { useVisit } from '../../../stores/visit.js';

/** Leaves out a service during its release, which may run an extra instance. */
export function useRunning(listings: ReadonlyMap<string, Listing>): Proposal[] {
  const services = useLive(({ liveState }) => liveState?.services);
  const problems = useLive(({ liveState }) => liveState?.problems);
  return useMemo(() => {
    const containers = [...listings.values()].flatMap((one) => (one === 'failed' ? [] : one.containers));
    const releases = (problems ?? []).filter(({ code }) => code === 'service-redeploying');
    return runningNow(services ?? [], containers).filter(
      ({ entry }) => !releases.some(({ service = '' }) => matches(service, entry.service)),
    );
  }, [services, problems, listings]);
}

/** Remembers what runs beyond these entries, so that it is not proposed again until more runs. */
export function declineBeyond(expect: readonly Expectation[], running: readonly Proposal[]): void {
  const surplus = beyond(expectedServices(expect), running).map(({ entry }) => entry);
  const notRunning = useVisit
    .getState()
    .declined.filter(({ service }) => !running.some(({ entry }) => matches(service, entry.service)));
  useVisit.setState({ declined: [...surplus, ...notRunning].slice(0, MAX_DECLINED) });
}
