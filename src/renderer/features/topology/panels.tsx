/** Sizes of the panels around the canvas: the drawer below it, the inspector beside it. */
import { type KeyboardEvent, type PointerEvent, useEffect, useLayoutEffect, useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { useDocument } from '../../stores/document.js';
import { useUi } from '../../stores/ui.js';
import { useVisit } from '../../stores/visit.js';
import styles from './topology.module.css';

/** Same breakpoint as in topology.module.css: below this width the inspector covers the canvas. */
const NARROW = '(max-width: 1080px)';

export const isNarrow = (): boolean => window.matchMedia(NARROW).matches;

/** Below this height an open drawer leaves too little space for a cluster on the canvas. */
const LOW = '(max-height: 720px)';

/** Last state of each media query: returning to this view must not close a panel that the user has opened. */
const matched = new Map<string, boolean>();

function useMedia(media: string, panel: () => { readonly open: boolean; toggle(): void }): void {
  useEffect(() => {
    const query = window.matchMedia(media);
    const follow = (): void => {
      const { open, toggle } = panel();
      if (query.matches !== (matched.get(media) ?? false) && open === query.matches) toggle();
      matched.set(media, query.matches);
    };
    // Another view may have opened this one to show an item, a field or a line.
    const { selection, focusField, drawer: tab } = useUi.getState();
    const wanted = media === NARROW ? selection.length > 0 || focusField !== null : tab === 'yaml';
    if (query.matches && wanted) matched.set(media, true);
    follow();
    query.addEventListener('change', follow);
    return () => query.removeEventListener('change', follow);
  }, [media, panel]);
}

const inspector = () => {
  const { inspectorOpen: open, toggleInspector: toggle } = useUi.getState();
  return { open, toggle };
};
const drawer = () => {
  const { drawerOpen: open, toggleDrawer } = useUi.getState();
  return { open, toggle: () => toggleDrawer() };
};

/** Closes panels that would cover or squeeze the canvas when the window gets small. */
export function useNarrow(): void {
  useMedia(NARROW, inspector);
  useMedia(LOW, drawer);
}

/** What the graph showed last. The settings fold only once, so that they stay open for a user who opens them. */
let last: { key: string | null; isDeployed: boolean; focusField: object | null } | undefined;

/** Opens a deployed cluster's graph with the cluster's settings folded, unless the user came for an item or a field. */
export function useFoldedSettings(): void {
  const key = useDocument((state) => state.key);
  useLayoutEffect(() => {
    const { isDeployed } = useVisit.getState();
    const { selection, focusField } = useUi.getState();
    const isFirstLook = last?.key !== key || last.isDeployed !== isDeployed;
    const isWanted = selection.length > 0 || focusField !== (last?.focusField ?? null);
    if (isFirstLook && !isWanted) useUi.setState({ inspectorOpen: !isDeployed && !isNarrow() });
    return () => {
      last = { key, isDeployed, focusField: useUi.getState().focusField };
    };
  }, [key]);
}

const KEY = 'raftyard.drawer';
const SMALLEST = 120;
const STEP = 24;
const largest = (): number => Math.max(SMALLEST, window.innerHeight - 280);

/** Returns the drawer's height in pixels and its setter; the value is stored on this computer. */
export function useDrawerHeight(): [number, (height: number) => void] {
  const [height, setHeight] = useState(() => Number(localStorage.getItem(KEY)) || 210);
  const change = (wanted: number): void => {
    const next = Math.round(Math.min(largest(), Math.max(SMALLEST, wanted)));
    setHeight(next);
    localStorage.setItem(KEY, String(next));
  };
  return [Math.min(height, largest()), change];
}

/** Renders the divider between canvas and drawer, movable by pointer or arrow keys. */
export function Splitter({ height, onHeight }: { readonly height: number; onHeight(height: number): void }) {
  const say = useSay();
  const move = (event: PointerEvent): void => {
    if (event.currentTarget.hasPointerCapture(event.pointerId)) onHeight(height - event.movementY);
  };
  const key = (event: KeyboardEvent): void => {
    if (event.key === 'ArrowUp') onHeight(height + STEP);
    if (event.key === 'ArrowDown') onHeight(height - STEP);
  };
  return (
    // biome-ignore lint/a11y/useSemanticElements: an hr cannot be moved
    <div
      role="separator"
      tabIndex={0}
      aria-orientation="horizontal"
      aria-label={say(msg`Height of the panel`)}
      aria-valuenow={height}
      aria-valuemin={SMALLEST}
      aria-valuemax={largest()}
      className={styles.splitter}
      onPointerDown={(event) => event.currentTarget.setPointerCapture(event.pointerId)}
      onPointerMove={move}
      onKeyDown={key}
    />
  );
}
