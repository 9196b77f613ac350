/** The words and colors of a card's rows. Pure. */

import { isFailure, isWarning } from '../../../../../shared/capabilities/registrar/live/workloads.js';
import type { Level } from '../../../../../shared/probes/reach.js';
import { reachText } from '../../../../../shared/probes/reach-text.js';
import { type Message, msg } from '../../../../../shared/text/index.js';
import type { Say } from '../../../../i18n/index.js';
import type { Tone } from '../../../../ui/parts.js';
import type { CardList, Row, RowReach } from './card-rows.js';

/** Returns a row's state, with its share if the replicas differ: `Crashed 1/12`. */
export function rowState({ stateText, affected, replicas }: Row, say: Say): string {
  const word = say(stateText);
  return affected === replicas ? word : `${word} ${affected}/${replicas}`;
}

export type Exposure = 'private' | 'internal' | 'open' | 'unknown';

export const EXPOSURES: Readonly<Record<Level, Exposure>> = {
  host: 'private',
  cluster: 'private',
  addresses: 'private',
  networks: 'private',
  internal: 'internal',
  firewall: 'open',
  network: 'open',
  internet: 'open',
  unknown: 'unknown',
};

const EXPOSURE_WORDS = {
  private: msg`private`,
  internal: msg`internal`,
  open: msg`open{#port}`,
  unknown: msg`unknown`,
};

/** Returns a reach in one word. The number counts the outside addresses and networks that are admitted: `private +1`. */
export function exposureText({ reach, admitted }: RowReach, say: Say): string {
  const word = say(EXPOSURE_WORDS[EXPOSURES[reach]]);
  return EXPOSURES[reach] === 'private' && admitted.length > 0 ? `${word} +${admitted.length}` : word;
}

/** Returns all that a row says, for its tooltip and for screen readers. */
export function rowText(row: Row, say: Say): string {
  const { name, rest, replicas, reach } = row;
  return [
    name + rest,
    ...(replicas > 1 ? [say(msg`${replicas} instances`)] : []),
    rowState(row, say),
    ...(reach === undefined ? [] : [say(reachText(reach.reach, reach.admitted))]),
  ].join(', ');
}

/** Returns the last line of a list that is not complete. */
export function footText({ more, unread }: CardList): readonly [Tone, Message] {
  if (more === undefined)
    return [
      'muted',
      unread === 'services' ? msg`The services could not be read` : msg`The containers could not be read`,
    ];
  const { count, state } = more;
  if (isFailure(state)) return ['bad', msg`${count} more, with failures`];
  if (unread !== undefined) return ['muted', msg`${count} more; some could not be read`];
  if (isWarning(state)) return ['warn', msg`${count} more, with warnings`];
  return ['accent', state === 'passing' ? msg`${count} more, all passing` : msg`${count} more`];
}
