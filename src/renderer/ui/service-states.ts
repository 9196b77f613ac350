/** The colors and words for the health of a service. */
import { healthyIn, type ServiceState, type Tally } from '../../shared/live/service-health.js';
import { type Message, msg } from '../../shared/text/index.js';
import type { Tone } from './parts.js';

/** Red is reserved for a service that lookups no longer find. */
export const SERVICE_TONES: Readonly<Record<ServiceState, Tone>> = {
  down: 'bad',
  critical: 'warn',
  warning: 'warn',
  maintenance: 'warn',
  passing: 'good',
};

/** Returns how many instances are healthy, in maintenance and in warning. */
export const tallyTexts = (tally: Tally): Message[] => [
  msg`${healthyIn(tally)} of ${tally.instances} healthy`,
  ...(tally.maintenance > 0 ? [msg`${tally.maintenance} in maintenance`] : []),
  ...(tally.warning > 0 ? [msg`${tally.warning} in warning`] : []),
];
