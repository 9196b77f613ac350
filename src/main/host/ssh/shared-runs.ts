/** Lets concurrent callers share the runs of an expensive check. */
import PQueue from 'p-queue';

/** Returns a function whose result comes from a run that began after the call. Calls that have to wait for their turn share one run. */
export function sharedRuns<T>(run: () => Promise<T>): () => Promise<T> {
  // A single run that hangs does not hold up the others.
  const queue = new PQueue({ concurrency: 2 });
  let latest: Promise<T> | undefined;
  return () => {
    if (latest === undefined || queue.size === 0) latest = queue.add(run) as Promise<T>;
    return latest;
  };
}
