/**
 * Like `Promise.all`, but fails as if the work had been done in sequence: only after all of it has ended, so that none overlaps a retry,
 * and with the error of the first entry that failed.
 */
export async function allInOrder<const Work extends readonly unknown[]>(
  work: Work,
): Promise<{ -readonly [Index in keyof Work]: Awaited<Work[Index]> }> {
  for (const result of await Promise.allSettled(work)) if (result.status === 'rejected') throw result.reason;
  return await Promise.all(work);
}

/** Runs `work` for each item, at most `atOnce` at a time. After a failure, starts no more and throws when the running ones have ended. */
export async function forEachAtOnce<Item>(
  items: Iterable<Item>,
  atOnce: number,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  // The workers share a generator, which is closed for all when an error leaves one loop.
  const left = (function* () {
    yield* items;
  })();
  await allInOrder(
    Array.from({ length: atOnce }, async () => {
      for (const item of left) await work(item);
    }),
  );
}
