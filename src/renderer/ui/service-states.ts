/** The colors and words for the health of a service. */
import {
  healthyIn,
  NO_CHECK,
  type ServiceState,
  serviceState,
  type Tally,
} from '../../shared/live/service-health.js';
import { type Message, msg, plural } from '../../shared/text/index.js';
import type { Tone } from './parts.js';

/** Red is reserved for a service that lookups no longer find. */
const SERVICE_TONES: Readonly<Record<ServiceState, Tone>> = {
  down: 'bad',
  critical: 'warn',
  warning: 'warn',
  maintenance: 'warn',
  passing: 'good',
};

/** Green is reserved for a service whose instances all have a passing check. */
export function serviceTone(tally: Tally): Tone {
  if (tally.verdict === 'muted') return 'muted';
  const state = serviceState(tally);
  return state === 'passing' && tally.unchecked > 0 ? 'muted' : SERVICE_TONES[state];
}

export const hasNoCheck = ({ instances, unchecked }: Tally): boolean =>
  instances > 0 && unchecked === instances;

export const uncheckedText = ({ unchecked }: Tally): Message =>
  plural(unchecked, msg`1 instance has no check`, msg`${unchecked} instances have no check`);

/** Returns how many instances are healthy, in maintenance, in warning and without a check. */
export const tallyTexts = (tally: Tally): Message[] =>
  hasNoCheck(tally)
    ? [plural(tally.instances, msg`1 instance`, msg`${tally.instances} instances`), NO_CHECK]
    : [
        msg`${healthyIn(tally)} of ${tally.instances} healthy`,
        ...(tally.verdict === 'muted' ? [msg`muted`] : []),
        ...(tally.maintenance > 0 ? [msg`${tally.maintenance} in maintenance`] : []),
        ...(tally.redeploying ? [msg`${tally.redeploying} redeploying`] : []),
        ...(tally.warning > 0 ? [msg`${tally.warning} in warning`] : []),
        ...(tally.unchecked > 0 ? [uncheckedText(tally)] : []),
      ];
