/** Preflight's reads that may fail. A failure becomes a fact of the host, which the plan reports. */
import { RaftyardError } from '../../../shared/errors.js';
import type { ReachableFacts, Unread } from '../../../shared/plan/facts.js';
import { msg } from '../../../shared/text/index.js';
import { type ConsulApi, Unreadable } from '../../consul/client.js';
import { gapFrom } from '../../consul/reading.js';
import { consulSays } from '../../consul/refusals.js';
import { retry } from '../../lib/wait.js';

/**
 * Returns the result of a read; if it fails, records why in `unread` and returns undefined.
 * @throws RaftyardError cancelled; Unreadable, because no plan may be based on such an agent
 */
export const orUnread = <T>(
  unread: Unread,
  subject: keyof Unread,
  read: Promise<T>,
): Promise<T | undefined> =>
  read.catch((error: unknown) => {
    if (error instanceof Unreadable) throw error;
    unread[subject] = gapFrom(error);
    return undefined;
  });

/** Returns a host's facts with further gaps. An earlier reason is kept. */
export const withUnread = (found: ReachableFacts, more: Unread = {}): ReachableFacts =>
  Object.keys(more).length === 0 ? found : { ...found, unread: { ...more, ...found.unread } };

const RATE_LIMIT = { everyMs: 500, withinMs: 1_000, isTransient: consulSays(/rate limit exceeded/i) };

/** Returns a client that briefly repeats each request that exceeds a rate limit. */
export const retryingRateLimits = (api: ConsulApi): ConsulApi =>
  new Proxy(api, {
    get:
      (_, name: keyof ConsulApi) =>
      (...args: unknown[]) =>
        retry(RATE_LIMIT, () => Reflect.apply(api[name], api, args)),
  });

/** Fails a read from which ACLs removed entries. */
export function rejectFiltered(): never {
  throw new RaftyardError('consul-api', msg`ACLs hide some entries from this token`);
}
