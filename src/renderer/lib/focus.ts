/** Keeps the keyboard focus in a useful place when a dialog closes, the page changes, or the focused control disappears. */

/** Elements that take the focus for as long as they are open. */
const LAYER = '[role="dialog"], [role="menu"]';

interface Place {
  readonly layer: Element;
  /** The focused element and its ancestors, which it no longer has once it is removed. */
  readonly path: readonly HTMLElement[];
}

const isUsable = (element: Element): boolean => element.isConnected && !element.matches(':disabled');

/** Focuses an element. A container is focusable only until the focus moves on, so that a click in it still picks what the keys scroll. */
function focus(element: HTMLElement): void {
  if (element.tabIndex < 0 && !element.hasAttribute('tabindex')) {
    const listeners = new AbortController();
    const release = (): void => {
      listeners.abort();
      element.removeAttribute('tabindex');
      element.removeAttribute('data-holds-focus');
    };
    element.tabIndex = -1;
    element.setAttribute('data-holds-focus', '');
    // The element also gets a blur event when the user switches to another window.
    element.addEventListener('blur', () => document.activeElement !== element && release(), listeners);
    window.addEventListener('pointerdown', release, { capture: true, signal: listeners.signal });
  }
  element.focus({ preventScroll: true });
}

/** Moves the focus to the start of the page, unless the page or a dialog has taken it. */
export function focusPage(): void {
  const main = document.querySelector('main');
  if (main !== null && !document.activeElement?.closest(`main, ${LAYER}`)) focus(main);
}

/**
 * Returns the focus to the opener of a dialog or menu that closes. If a control is removed or disabled, its nearest container holds the
 * focus until the control is enabled again. Returns a function that stops this.
 */
export function keepFocus(): () => void {
  /** The last focused place of each open layer, the topmost last. */
  let places: readonly Place[] = [];
  let focused: Element | null = null;
  let standIn: Element | null = null;
  let frame = 0;
  const remember = (event: FocusEvent): void => {
    const path = event.composedPath().filter((target) => target instanceof HTMLElement);
    focused = path[0] ?? null;
    if (focused === null || focused === standIn) return;
    standIn = null;
    const layer = focused.closest(LAYER) ?? document.body;
    places = [...places.filter((place) => place.layer !== layer && place.layer.isConnected), { layer, path }];
  };
  const needsMove = (): boolean =>
    focused !== null && (!isUsable(focused) || (focused === standIn && focused === document.activeElement));
  const move = (): void => {
    frame = 0;
    if (!needsMove()) return;
    const path = places.findLast(({ layer }) => layer.isConnected)?.path ?? [];
    const nearest = path.find(isUsable);
    const main = document.querySelector('main');
    const target = nearest === undefined || nearest.contains(main) ? main : nearest;
    if (target === null || target === document.activeElement) return;
    standIn = target === path[0] ? null : target;
    focus(target);
  };
  // Waits a frame, in which a component can move the focus itself.
  const observer = new MutationObserver(() => {
    if (frame === 0 && needsMove()) frame = requestAnimationFrame(move);
  });
  observer.observe(document.body, { subtree: true, childList: true, attributeFilter: ['disabled'] });
  document.addEventListener('focusin', remember);
  return () => {
    observer.disconnect();
    cancelAnimationFrame(frame);
    document.removeEventListener('focusin', remember);
  };
}
