import { startTransition, useEffect, useState } from 'react';

/**
 * Returns the previous value until the window has painted a frame with the new one. With `useDeferredValue`, a long render can come before
 * that frame.
 * @param wanted returns false to get the new value at once
 */
export function useAfterPaint<T>(value: T, wanted: (previous: T) => boolean): T {
  const [previous, setPrevious] = useState(value);
  const waits = previous !== value && wanted(previous);
  if (previous !== value && !waits) setPrevious(value);
  useEffect(() => {
    if (!waits) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const frame = requestAnimationFrame(() => {
      timer = setTimeout(() => startTransition(() => setPrevious(value)));
    });
    return () => {
      cancelAnimationFrame(frame);
      clearTimeout(timer);
    };
  }, [value, waits]);
  return waits ? previous : value;
}
