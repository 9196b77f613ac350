/** The last known state of a cluster that is not being watched. */
import { type ApplicationHealth, failureParts, NOT_READ } from '../../shared/live/application-health.js';
import { areAllServing, expectedVerdicts, isUnmet } from '../../shared/live/expected/text.js';
import type { Outline } from '../../shared/live/outline.js';
import { serviceState } from '../../shared/live/service-health.js';
import { ago, type Message, msg } from '../../shared/text/index.js';
import { useLanguage, useSay } from '../i18n/index.js';
import { useNow } from '../lib/now.js';
import { useVisit } from '../stores/visit.js';

const MINUTE_MS = 60_000;

const HEALTH: Readonly<Record<Outline['health'], Message>> = {
  healthy: msg`Consul was healthy when last seen`,
  degraded: msg`Degraded when last seen`,
  'no-leader': msg`No leader when last seen`,
  'no-response': msg`No server responded when last seen`,
  unknown: msg`Health unknown when last seen`,
};

function worstVerdict(applications: ApplicationHealth): Message | undefined {
  const { expected = [], isPartlyUnread } = applications;
  const [ofExpected] = areAllServing(expected) ? [] : expectedVerdicts(expected);
  if (expected.some(isUnmet)) return ofExpected;
  return failureParts(applications)[0] ?? (isPartlyUnread ? NOT_READ : ofExpected);
}

/** Returns the headline of a last known state. It is not just healthy if an application had failed, or was not read. */
export function lastHealth(outline: Pick<Outline, 'health' | 'services' | 'applications'>): Message {
  const { health, services, applications } = outline;
  if (health !== 'healthy') return HEALTH[health];
  const caveat = applications && worstVerdict(applications);
  if (caveat !== undefined) return msg`${caveat} when last seen`;
  // An earlier version stored only the services.
  const hadOutage = services.some((service) => serviceState(service) === 'down');
  return hadOutage ? msg`Services down when last seen` : HEALTH.healthy;
}

/** Returns a function that formats the age of a timestamp, and renders again as time passes. */
export function useAge(): (at: string) => string {
  const say = useSay();
  const language = useLanguage();
  const now = useNow(true, MINUTE_MS / 2, Date.now);
  return (at) => (now - Date.parse(at) < MINUTE_MS ? say(msg`just now`) : ago(at, now, language));
}

/** Like {@link useAge}, for an age that stands alone: `Just now`, `Yesterday`. */
export function useAgeLabel(): (at: string) => string {
  const age = useAge();
  return (at) => age(at).replace(/^./, (first) => first.toUpperCase());
}

/** Returns the last known health and its age; null if the state is current or unknown. */
export function useLastKnown(): { readonly health: string; readonly age: string } | null {
  const say = useSay();
  const age = useAge();
  const last = useVisit(({ state, current }) => (current ? null : state));
  return last && { health: say(lastHealth(last)), age: say(msg`last seen ${age(last.at)}`) };
}
