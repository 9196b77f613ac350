/** Clock for components that show elapsed time. */
import { useEffect, useState } from 'react';

const sinceStart = (): number => performance.now();

/** Returns `performance.now()` or the time of another clock, updated while `active`; constant otherwise. */
export function useNow(active: boolean, everyMs = 100, clock: () => number = sinceStart): number {
  const [now, setNow] = useState(clock);
  useEffect(() => {
    if (!active) return;
    const timer = setInterval(() => setNow(clock()), everyMs);
    return () => clearInterval(timer);
  }, [active, everyMs, clock]);
  return now;
}
