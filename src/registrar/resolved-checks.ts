/**
 * Aims each HTTP check at the page to which its labeled path leads. It asks the container when that starts, and while its check is
 * critical or redirected: a target such as `/install` can go away, and the labeled path can fail while its target works. The requests run beside the passes, which never wait for one.
 */
import { REVISION_META, unconfirmedCheckId } from '../shared/capabilities/registrar/labels/ownership.js';
import { PASS_INTERVAL_MS } from '../shared/capabilities/registrar/labels/status.js';
import type { CheckDefinition, ServiceDefinition } from '../shared/capabilities/registrar/labels/types.js';
import type { Checked } from './checked.js';
import { NEVER, SHORT_INTERVAL_MS } from './first-pass.js';
import { endsNowhere, type RequestCheck, type Resolution, resolveCheck } from './follow-redirects.js';
import { httpCheckOf } from './redeploy/check-advice.js';
import type { HttpCheck } from './redeploy/check-request.js';
import { withRevisionText } from './stamp.js';

/** No event reports that a check has failed, so the agent is read this often, and a failing container is asked. */
const WATCH_MS = 5000;
/** As for the check itself, a slow moment must not change anything. */
const TOLERATED_FAILURES = 3;

interface Entry {
  /** The container's run, and the labeled check. */
  readonly key: string;
  readonly labeled: HttpCheck;
  resolution: Resolution | undefined;
  /** The container itself has passed, and has not redirected to a failure since. */
  isConfirmed: boolean;
  isServing: boolean;
  failures: number;
  isAsking: boolean;
  askedAt: number;
}

/**
 * An agent that cannot be told to stop at a redirect could pass a broken container in the moment before the registrar sees the redirect.
 * This check keeps the instance out of DNS until then, and is removed instead of being updated.
 */
const unconfirmedCheck = (id: string): CheckDefinition => ({
  CheckID: unconfirmedCheckId(id),
  Name: 'Answer from the container itself',
  Notes:
    'This version of Consul follows redirects to other machines, so the registrar waits for an answer of 200.',
  TTL: NEVER,
  Status: 'critical',
});

/**
 * While a check stays critical, the agent delays a new output by minutes, but not if the notes change. A check has these until it has asked
 * its new target, so that the catalog shows the real error instead of the redirect, or of a connection refused during the start.
 */
const NOTES = 'The registrar has followed a redirect.';
const REDIRECT_OUTPUT = /^HTTP \S+ \S+ 3\d\d\b/;
const RESPONSE_OUTPUT = /^HTTP \S+ \S+ \d{3}\b/;

const isSameCheck = (a: HttpCheck, b: HttpCheck): boolean => JSON.stringify(a) === JSON.stringify(b);

export class ResolvedChecks {
  #entries = new Map<string, Entry>();
  #followsRedirects = false;

  /** @param onChange starts a pass */
  constructor(
    private readonly request: RequestCheck,
    private readonly onChange: () => void,
  ) {}

  /**
   * Takes note of the services whose redirects the registrar follows, and forgets all others.
   * @param followsRedirects whether the agent may follow redirects whatever a check says
   */
  track(all: readonly Checked[], followsRedirects: boolean): void {
    this.#followsRedirects = followsRedirects;
    const entries = new Map<string, Entry>();
    for (const { service, run, isServing } of all) {
      const check = httpCheckOf(service);
      if (check === undefined) continue;
      const { Status = 'critical', ...labeled } = check;
      const key = `${run} ${JSON.stringify(labeled)}`;
      const last = this.#entries.get(service.ID);
      const unasked = { resolution: undefined, failures: 0, isAsking: false, askedAt: -Infinity };
      const entry =
        last?.key === key
          ? last
          : { key, labeled, isServing, isConfirmed: Status !== 'critical', ...unasked };
      entry.isServing = isServing;
      // An earlier registrar has confirmed it.
      if (entry.resolution === undefined && isServing) entry.isConfirmed = true;
      entries.set(service.ID, entry);
    }
    this.#entries = entries;
  }

  /**
   * Starts the requests that are due, and returns when the next pass is needed; undefined if no service has such a check.
   * @param starting IDs of the services that are checked at the short interval
   */
  ask(starting: ReadonlySet<string>): number | undefined {
    let nextInMs: number | undefined;
    for (const [id, entry] of this.#entries) {
      const everyMs = this.#intervalOf(entry, starting.has(id));
      nextInMs = Math.min(nextInMs ?? WATCH_MS, everyMs ?? WATCH_MS);
      // A timer can fire a little early.
      const isDue = everyMs !== undefined && performance.now() - entry.askedAt >= everyMs * 0.9;
      if (isDue && !entry.isAsking) void this.#resolve(entry);
    }
    return nextInMs;
  }

  #intervalOf({ isServing, resolution, labeled, failures }: Entry, isStarting: boolean): number | undefined {
    if (!isServing) return isStarting ? SHORT_INTERVAL_MS : WATCH_MS;
    if (resolution === undefined) return WATCH_MS;
    // An agent that follows redirects would hide a new one behind a passing check.
    const agentSeesLabeledPath = resolution.check === labeled && !this.#followsRedirects;
    if (agentSeesLabeledPath) return undefined;
    return failures > 0 ? WATCH_MS : PASS_INTERVAL_MS;
  }

  async #resolve(entry: Entry): Promise<void> {
    entry.isAsking = true;
    entry.askedAt = performance.now();
    const found = await resolveCheck(entry.labeled, this.request);
    entry.isAsking = false;
    const passes = found.outcome === 'passes';
    entry.failures = passes ? 0 : entry.failures + 1;
    if (!passes && entry.isServing && entry.failures < TOLERATED_FAILURES) return;

    const { resolution: last, isConfirmed: wasConfirmed } = entry;
    const isRedirected = found.check !== entry.labeled || found.outcome === 'endless';
    // Silence says nothing about where the path leads. But a target that still passes must not hide it.
    const keepsTarget = found.isSilent && !isRedirected && !entry.isServing;
    // A target can differ with each request, as a login's does. Registering again would reset the check's count of failures.
    const isAsGood =
      passes && isRedirected && entry.isServing && last?.outcome === 'passes' && last.check !== entry.labeled;
    const next = keepsTarget || isAsGood ? (last ?? found) : found;
    entry.resolution = next;
    if (passes || isRedirected) entry.isConfirmed = passes;
    const isUnchanged =
      last?.outcome === next.outcome &&
      isSameCheck(last.check, next.check) &&
      wasConfirmed === entry.isConfirmed;
    if (!isUnchanged) this.onChange();
  }

  /** Returns a service with its resolved check; the same object if that is the labeled one. @param output the check's latest */
  aimed(service: ServiceDefinition, output = ''): ServiceDefinition {
    const { resolution, labeled, isServing } = this.#entries.get(service.ID) ?? {};
    if (resolution === undefined) return service;
    const wouldLeave = this.#followsRedirects && resolution.outcome === 'endless';
    if (resolution.check === labeled && !wouldLeave) return service;
    const awaitsResponse = !isServing && !resolution.isSilent && !RESPONSE_OUTPUT.test(output);
    const isOutdated = awaitsResponse || REDIRECT_OUTPUT.test(output);
    const hidesError = ['fails', 'missing'].includes(resolution.outcome) && isOutdated;
    const resolved = {
      ...resolution.check,
      ...(wouldLeave ? { Interval: NEVER } : {}),
      ...(hidesError ? { Notes: NOTES } : {}),
    };
    const Checks = service.Checks.map(({ Status, ...check }) => ({
      ...(check.CheckID === resolved.CheckID ? resolved : check),
      ...(Status === undefined ? {} : { Status }),
    }));
    return { ...service, Checks };
  }

  /** Returns a service, whose revision is final, as the agent should have it until the container has answered. */
  guarded(service: ServiceDefinition, { registered }: Checked): ServiceDefinition {
    const entry = this.#entries.get(service.ID);
    if (entry === undefined) return service;
    const revision = registered?.Meta?.[REVISION_META];
    // A new registrar must not replace the target that its predecessor found with the labeled path.
    if (entry.resolution === undefined && entry.isServing && revision !== undefined)
      return withRevisionText(service, revision);
    if (entry.isConfirmed || !this.#followsRedirects) return service;
    return { ...service, Checks: [...service.Checks, unconfirmedCheck(service.ID)] };
  }

  /** Returns whether a service is out of DNS, and its path led nowhere when it was last followed. */
  endsNowhere(id: string): boolean {
    const entry = this.#entries.get(id);
    return entry?.resolution !== undefined && !entry.isServing && endsNowhere(entry.resolution);
  }
}
