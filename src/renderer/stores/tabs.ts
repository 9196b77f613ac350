/** The tabs of the window. Each one is a page of its own, so every other store belongs to one cluster. */
import { create } from 'zustand';
import type { TabList } from '../../shared/ipc/index.js';
import { call, listen } from '../lib/ipc.js';

export const useTabs = create<TabList>(() => ({ listed: [], own: 0, shown: 0, covered: false }));

const isShown = ({ own, shown }: TabList): boolean => own === shown;

/** Returns whether this page is the tab that the window shows. */
export const useIsShown = (): boolean => useTabs(isShown);

/** Returns whether the user can see this page. */
export const isInView = (): boolean => isShown(useTabs.getState()) && document.visibilityState === 'visible';

export const showTab = (id: number): void => void call('tabs:show', { id });

export function showOwnTab(): void {
  if (!isShown(useTabs.getState())) showTab(useTabs.getState().own);
}

export function listenToTabs(): void {
  let focused: Element | null = null;
  listen('tabs:changed', (tabs) => {
    const changed = tabs.covered !== useTabs.getState().covered;
    useTabs.setState(tabs);
    if (!changed) return;
    // A covered page takes no keys, and screen readers skip it. That also removes its focus.
    if (tabs.covered) focused = document.activeElement;
    document.body.inert = tabs.covered;
    if (!tabs.covered && focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  });
}
