/** Whether the values of keys are hidden, for screen sharing. It applies to every cluster, and outlives a restart. */
import { create } from 'zustand';

const KEY = 'kv-values-hidden';

export const useValuesHidden = create<boolean>(() => globalThis.localStorage?.getItem(KEY) === 'true');

// Each open cluster has a page of its own.
globalThis.addEventListener?.('storage', ({ key, newValue }) => {
  if (key === KEY) useValuesHidden.setState(newValue === 'true');
});

export function toggleValues(): void {
  useValuesHidden.setState((hidden) => !hidden);
  localStorage.setItem(KEY, String(useValuesHidden.getState()));
}
