/** Requests the expected addresses: once for `status` and `doctor`, and again and again for a watcher. */
import { type Evidence, failureOf } from '../../../shared/live/evidence.js';
import type { SiteVisit } from '../../../shared/live/expected/evidence.js';
import { isTrusted, reachesNoHost } from '../../../shared/live/expected/states.js';
import { type Expectation, expectedAddresses, shownAddress } from '../../../shared/values/expected.js';
import { pause } from '../../lib/wait.js';

const EVERY_MS = 30_000;

type Expectations = readonly Expectation[] | undefined;

async function visit(address: string, signal: AbortSignal, isOnlyPublic: boolean): Promise<SiteVisit> {
  const { visitSite } = await import('../../probes/sites/visit.js');
  return await visitSite(address, signal, { isOnlyPublic });
}

/** Public addresses do not wait for the logins. @throws RaftyardError cancelled */
export const visitSites = (
  expect: Expectations,
  signal: AbortSignal,
  afterLogins: () => Promise<Evidence>,
): Promise<SiteVisit[]> =>
  Promise.all(
    expectedAddresses(expect).map(async (address) => {
      const first = await visit(address, signal, true);
      const mayRequest = first.outcome === 'withheld' && isTrusted(await afterLogins());
      return mayRequest ? await visit(address, signal, false) : first;
    }),
  );

export const pendingVisit = (address: string): SiteVisit => ({
  url: shownAddress(address),
  outcome: 'pending',
});

interface Followed {
  readonly ending: AbortController;
  visit: SiteVisit;
  first?: Promise<void>;
}

/** Asks each address every 30 seconds. One that was up is pending after one failure, and down after a second in a row. */
export class SiteWatch {
  readonly #followed = new Map<string, Followed>();
  #isCutOff = false;
  #isTrusted = false;
  #unreadHosts: readonly string[] = [];

  /** @param signal ends all requests */
  constructor(
    readonly signal: AbortSignal,
    readonly onVisit: () => void = () => undefined,
    readonly everyMs = EVERY_MS,
  ) {}

  get visits(): SiteVisit[] {
    return [...this.#followed.values()].map((one) => one.visit);
  }

  /** Follows these addresses and no others. Resolves once each has been asked. */
  async follow(expect: Expectations): Promise<void> {
    const addresses = expectedAddresses(expect);
    for (const [address, { ending }] of this.#followed) {
      if (addresses.includes(address)) continue;
      ending.abort();
      this.#followed.delete(address);
    }
    for (const address of addresses) if (!this.#followed.has(address)) this.#start(address);
    await Promise.all([...this.#followed.values()].map(({ first }) => first));
  }

  /**
   * Asks each address anew after the first login, and when this computer reaches a host again: its earlier silence was no outage. So does the
   * loss of a host, whose sites are then reported with it.
   */
  noteContact(evidence: Evidence): void {
    const [wasCutOff, wasTrusted] = [this.#isCutOff, this.#isTrusted];
    this.#isCutOff = reachesNoHost(evidence);
    this.#isTrusted ||= isTrusted(evidence);
    const isBackOnline = wasCutOff && !this.#isCutOff;
    const unread = evidence.hosts.flatMap(({ name, container }) => (failureOf(container) ? name : []));
    const hasLostHost = unread.some((host) => !this.#unreadHosts.includes(host));
    this.#unreadHosts = unread;
    if (!isBackOnline && !hasLostHost && this.#isTrusted === wasTrusted) return;
    for (const address of this.#followed.keys()) this.#start(address);
    this.onVisit();
  }

  #start(address: string): void {
    this.#followed.get(address)?.ending.abort();
    const followed: Followed = { ending: new AbortController(), visit: pendingVisit(address) };
    this.#followed.set(address, followed);
    followed.first = new Promise((asked) => {
      // Only its cancellation ends it.
      this.#keepAsking(address, followed, asked).then(asked, () => asked());
    });
  }

  async #keepAsking(address: string, followed: Followed, asked: () => void): Promise<void> {
    const signal = AbortSignal.any([this.signal, followed.ending.signal]);
    for (let wasUp = false; !signal.aborted;) {
      const began = performance.now();
      const latest = await visit(address, signal, !this.#isTrusted);
      signal.throwIfAborted();
      const isFirstFailure = wasUp && latest.outcome !== 'up';
      wasUp = latest.outcome === 'up';
      followed.visit = isFirstFailure ? { ...followed.visit, outcome: 'pending' } : latest;
      this.onVisit();
      asked();
      await pause(Math.max(0, began + this.everyMs - performance.now()), { signal });
    }
  }
}
