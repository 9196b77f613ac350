/** Renews the survey of hosts and agents for the live view. */
import { hasError, keyOf } from '../../../shared/live/alerts.js';
import type { Evidence } from '../../../shared/live/evidence.js';
import { problemSteps } from '../../../shared/live/rules/index.js';
import { datacentersOf } from '../../../shared/live/state.js';
import type { LiveState } from '../../../shared/live/types.js';
import type { Steps } from '../../../shared/steps.js';
import { readSurvey } from '../../engine/observe/index.js';
import type { Observer } from '../../engine/observe/observer.js';
import { newRound } from '../../engine/observe/round.js';
import { inSteps } from '../../lib/wait.js';
import { Poller } from './poller.js';
import type { Pulses } from './pulses.js';

/** Also delays the first survey, so that the view loads first. */
const TICK_MS = 5_000;
const POLL_MS = 60_000;
/** While there is an error, to notice its repair soon. */
const RECHECK_MS = 15_000;
/** A survey visits every host, so a flapping node in a large cluster must not trigger them back to back. */
export const REST_PER_HOST_MS = 500;

function* errorsIn(evidence: Evidence): Steps<Set<string>> {
  const problems = yield* problemSteps(evidence, yield* datacentersOf(evidence, null));
  return new Set(problems.flatMap((one) => (one.severity === 'error' ? keyOf(one) : [])));
}

const agentsIn = (liveState: LiveState | null): string =>
  JSON.stringify(
    liveState?.datacenters.map(({ leader, nodes }) => [
      leader,
      nodes.map(({ status, container, reachable }) => [status, container, reachable]),
    ]),
  );

/** Surveys once a minute, and after the agents have changed. */
export function surveyPoller(observer: Observer, latest: () => LiveState | null, pulses: Pulses): Poller {
  let last = { at: performance.now(), holdsMs: TICK_MS / 2, agents: agentsIn(latest()), withheld: false };
  return new Poller(
    async (signal) => {
      const agents = agentsIn(latest());
      const holdsMs = Math.min(last.holdsMs, hasError(latest()?.problems ?? []) ? RECHECK_MS : POLL_MS);
      const restMs = agents === last.agents ? holdsMs : observer.evidence.hosts.length * REST_PER_HOST_MS;
      if (performance.now() - last.at < Math.min(restMs, holdsMs)) return TICK_MS;
      const began = performance.now();
      const survey = await readSurvey(newRound(observer, signal));
      const { evidence } = observer;
      const known = await inSteps(errorsIn(evidence), { signal });
      const found = await inSteps(errorsIn({ ...evidence, survey }), { signal });
      // Report an error only when it is seen twice: an apply causes transient ones, as when an agent starts before its token is created.
      const withheld = !last.withheld && [...found].some((key) => !known.has(key));
      if (!withheld) observer.update({ survey: pulses.renewed(survey, began) });
      last = {
        at: performance.now(),
        holdsMs: withheld ? TICK_MS : found.size > 0 ? RECHECK_MS : POLL_MS,
        agents,
        withheld,
      };
      return TICK_MS;
    },
    { longestBackoffMs: POLL_MS },
  );
}
