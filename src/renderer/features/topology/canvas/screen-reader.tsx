/** Screen reader support of the canvas: announcements of changes, and instructions for keyboard navigation. */

import type { AriaLabelConfig } from '@xyflow/react';
import { useEffect, useMemo, useRef, useState } from 'react';
import type { LiveEvent, LiveEventKind } from '../../../../shared/live/index.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import { useSay } from '../../../i18n/index.js';
import { useLive } from '../../../stores/live.js';
import { eventMessage } from '../../../ui/events.js';

interface Sentence {
  readonly id: string;
  readonly words: string;
}

/** Announces changes on the canvas to screen readers while it is mounted. */
export function Announcer() {
  const say = useSay();
  const events = useLive((state) => state.events);
  const seen = useRef(events[0]);
  const [output, setSaid] = useState<readonly Sentence[]>([]);
  useEffect(() => {
    const fresh = newSince(events, seen.current);
    seen.current = events[0];
    if (fresh.length > 0)
      setSaid(fresh.map((event, i) => ({ id: `${event.at}/${i}`, words: say(sentence(event)) })));
  }, [events, say]);
  return (
    <div role="status" aria-live="polite" className="visually-hidden" data-testid="announcer">
      {output.map(({ id, words }) => (
        <p key={id}>{words}</p>
      ))}
    </div>
  );
}

function sentence(event: LiveEvent): Message {
  const { kind, from = '', to = '' } = event;
  // Avoids the arrow of the visual text.
  return kind === 'leader-moved' ? msg`Leader moved from ${from} to ${to}` : eventMessage(event);
}

/** Events that are visible on the canvas; the drawer lists all of them. */
const SHOWN: ReadonlySet<LiveEventKind> = new Set<LiveEventKind>([
  'leader-elected',
  'leader-lost',
  'leader-moved',
  'node-failed',
  'node-left',
  'node-alive',
  'node-joined',
  'resolver-failed',
  'resolver-working',
  'registrar-failed',
  'registrar-working',
  'service-crashed',
  'worker-failed',
  'worker-unhealthy',
  'container-recovered',
  'name-gone',
  'name-back',
  'stale',
  'fresh',
  'wan-cut',
  'wan-back',
]);
/** Maximum number of events announced at once: the newest ones. */
const MAX = 4;

/**
 * Returns the events to announce, oldest first.
 *
 * @param events newest first
 * @param seen the newest event of the previous call; undefined: there was none
 */
function newSince(events: readonly LiveEvent[], seen: LiveEvent | undefined): LiveEvent[] {
  const at = seen === undefined ? events.length : events.indexOf(seen);
  const fresh = at < 0 ? events : events.slice(0, at);
  return fresh
    .filter((event) => SHOWN.has(event.kind))
    .slice(0, MAX)
    .reverse();
}

const DIRECTIONS = ['up', 'down', 'left', 'right'] as const;
type Direction = (typeof DIRECTIONS)[number];
const isDirection = (word: string): word is Direction => DIRECTIONS.some((direction) => direction === word);

const MOVED_LABELS = {
  up: msg`Moved up.`,
  down: msg`Moved down.`,
  left: msg`Moved left.`,
  right: msg`Moved right.`,
};

/** Returns React Flow's own screen reader texts in the user's language. */
export function useAriaLabels(readOnly: boolean): Partial<AriaLabelConfig> {
  const say = useSay();
  const keys = say(
    readOnly
      ? msg`Enter shows its details.`
      : msg`Arrow keys move the card, Delete removes it, F2 or Enter edits it, the menu key shows more actions.`,
  );
  return useMemo(
    () => ({
      'node.a11yDescription.default': keys,
      'node.a11yDescription.keyboardDisabled': keys,
      'node.a11yDescription.ariaLiveMessage': ({ direction }) =>
        isDirection(direction) ? say(MOVED_LABELS[direction]) : '',
      'minimap.ariaLabel': say(msg`Minimap`),
    }),
    [say, keys],
  );
}
