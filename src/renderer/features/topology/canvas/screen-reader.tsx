/** Screen reader support of the canvas: announcements of changes, and instructions for keyboard navigation. */

import type { AriaLabelConfig } from '@xyflow/react';
import type { TFunction } from 'i18next';
import { useEffect, useMemo, useRef, useState } from 'react';
import { useTranslation } from 'react-i18next';
import type { LiveEvent, LiveEventKind } from '../../../../shared/live/index.js';
import { useLive } from '../../../stores/live.js';
import { eventLine } from '../../../ui/events.js';

interface Sentence {
  readonly id: string;
  readonly words: string;
}

/** Announces changes on the canvas to screen readers while it is mounted. */
export function Announcer() {
  const { t } = useTranslation(['topology', 'findings']);
  const events = useLive((state) => state.events);
  const seen = useRef(events[0]);
  const [said, setSaid] = useState<readonly Sentence[]>([]);
  useEffect(() => {
    const fresh = newSince(events, seen.current);
    seen.current = events[0];
    if (fresh.length > 0)
      setSaid(fresh.map((event, i) => ({ id: `${event.at}/${i}`, words: sentence(event, t) })));
  }, [events, t]);
  return (
    <div role="status" aria-live="polite" className="visually-hidden" data-testid="announcer">
      {said.map(({ id, words }) => (
        <p key={id}>{words}</p>
      ))}
    </div>
  );
}

function sentence(event: LiveEvent, t: TFunction<['topology', 'findings']>): string {
  const { at: _at, kind, ...values } = event;
  // Avoids the arrow of the visual text.
  if (kind === 'leader-moved') return t('leaderMoved', { from: event.from, to: event.to });
  return t(`findings:event.${eventLine(event).key}`, values).replace(/<\/?b>/g, '');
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
  'stale',
  'fresh',
  'wan-cut',
  'wan-back',
]);
/** Maximum number of events announced at once: the newest ones. */
const MOST = 4;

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
    .slice(0, MOST)
    .reverse();
}

const DIRECTIONS = ['up', 'down', 'left', 'right'] as const;
type Direction = (typeof DIRECTIONS)[number];
const isDirection = (word: string): word is Direction => DIRECTIONS.some((direction) => direction === word);

/** Returns React Flow's own screen reader texts in the user's language. */
export function useAriaLabels(): Partial<AriaLabelConfig> {
  const { t } = useTranslation('topology');
  return useMemo(
    () => ({
      'node.a11yDescription.default': t('cardHelp'),
      'node.a11yDescription.keyboardDisabled': t('cardHelp'),
      'node.a11yDescription.ariaLiveMessage': ({ direction }) =>
        isDirection(direction) ? t(`moved.${direction}`) : '',
      'minimap.ariaLabel': t('minimap'),
    }),
    [t],
  );
}
