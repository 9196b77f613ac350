/** Repeats a lookup until a service has enough healthy instances. */
import { type ErrorCode, RaftyardError } from '../../../shared/errors.js';
import { type HealthWait, type LookupResult, parseLookup } from '../../../shared/live/index.js';
import { complete, type Reading, unavailable } from '../../../shared/reading.js';
import { durationText, msg } from '../../../shared/text/index.js';
import { gapFrom } from '../../consul/reading.js';
import { type ClusterAccess, openCluster } from '../../engine/access/index.js';
import { pollUntil, stopIfAborted } from '../../lib/wait.js';
import { withFindings } from './findings.js';
import { type LookupOptions, resolveName } from './resolve.js';
import { withSafeAdvice } from './safe-advice.js';

export interface HealthGoal {
  readonly minHealthy: number;
  readonly timeoutMs: number;
}

const EVERY_MS = 500;
/** How long a read may continue after the timeout. The first one includes the login, and even a timeout of 0 reads once. */
const GRACE_MS = 15_000;

/** Failures that can end by themselves. A refused login is not among them: repeating it can lock the account. */
const TRANSIENT: ReadonlySet<ErrorCode> = new Set([
  'host-unreachable',
  'connection-lost',
  'timeout',
  'consul-api',
  'command-failed',
  'docker-not-running',
  'docker-failed',
]);

/**
 * Returns the number of instances in the leader's answer, or of those that DNS may see if the name needs it; null if there is no answer, or
 * if it is too short and ACLs may hide some. DNS records are not counted, because an answer is capped.
 */
function healthyIn({ dns, http, notes }: LookupResult, minHealthy: number): number | null {
  if (dns.verdict?.state === 'failed') return 0;
  if (http.problem !== undefined) return null;
  const count = dns.verdict?.visible ?? http.answers.length;
  return notes.some(({ code }) => code === 'access-limited') && count < minHealthy ? null : count;
}

/**
 * Looks up a name until it has enough instances, or the time runs out. Failed reads are repeated.
 * @returns the last lookup
 * @throws RaftyardError timeout if the last lookup failed altogether; usage, cancelled, and errors of logging in
 */
export async function waitForHealthy(
  access: ClusterAccess,
  name: string,
  options: LookupOptions,
  { minHealthy, timeoutMs }: HealthGoal,
): Promise<LookupResult & { readonly wait: HealthWait }> {
  if (parseLookup(name).question?.kind === 'node')
    throw new RaftyardError(
      'usage',
      msg`--min-healthy counts the instances of a service, but ${name} is a node`,
    );
  const { topology, context } = access;
  const began = performance.now();
  const late = AbortSignal.timeout(Math.ceil(timeoutMs) + GRACE_MS);
  const signal = AbortSignal.any([late, ...(context.signal === undefined ? [] : [context.signal])]);
  const limited = openCluster(topology, { ...context, signal });
  const read = async (): Promise<Reading<LookupResult>> => {
    try {
      return complete(await resolveName(limited, name, options));
    } catch (error) {
      stopIfAborted(context);
      if (late.aborted)
        return unavailable({ cause: 'failed', reason: msg`the cluster did not respond in time` });
      if (error instanceof RaftyardError && (error.retryable || TRANSIENT.has(error.code)))
        return unavailable(gapFrom(error));
      throw error;
    }
  };
  const isReached = (found: Reading<LookupResult>): boolean =>
    found.state === 'complete' && (healthyIn(found.value, minHealthy) ?? 0) >= minHealthy;
  const last = await pollUntil(
    { everyMs: EVERY_MS, withinMs: timeoutMs, signal: context.signal },
    read,
    isReached,
  );
  const waitedMs = Math.round(performance.now() - began);
  if (last.state !== 'complete')
    throw new RaftyardError(
      'timeout',
      msg`the number of healthy instances of ${name} is still unknown after ${durationText(waitedMs)}: ${last.gap.reason}`,
      { hint: last.gap.hint, retryable: true },
    );
  const wait = { minHealthy, healthy: healthyIn(last.value, minHealthy), reached: isReached(last), waitedMs };
  const found = await withFindings(access, { ...last.value, wait }, name);
  // A wait that succeeds prints no advice, and a script is waiting for it.
  return { ...(wait.reached ? found : await withSafeAdvice(access, found)), wait };
}
