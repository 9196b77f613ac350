/** Keeps what each member contributes to the reach of the others' ports, so that a frequent read of a few hosts does not visit all. */
import { isDeepStrictEqual } from 'node:util';
import type { MemberFacts } from '../../../shared/probes/members.js';
import { inTime } from '../../lib/wait.js';

/** As often as the live view surveys every host. */
const KEPT_MS = 60_000;
/** A member that does not answer is unknown, and must not delay the hosts that do. */
const READ_MS = 20_000;

export class RecentMembers {
  readonly #known = new Map<string, { readonly at: number; readonly facts: MemberFacts }>();

  constructor(readonly now = (): number => performance.now()) {}

  /** Records a fresh read. If a member has changed, as in an apply, the others probably have too, so they are forgotten. */
  note(host: string, facts: MemberFacts): void {
    const before = this.#known.get(host);
    if (before !== undefined && !isDeepStrictEqual(before.facts.rules, facts.rules)) this.#known.clear();
    this.#known.set(host, { at: this.now(), facts });
  }

  /** Returns a member's recent facts, or reads them. A failed read is not kept. */
  async of(host: string, read: () => Promise<MemberFacts | undefined>): Promise<MemberFacts | undefined> {
    const known = this.#known.get(host);
    if (known !== undefined && this.now() - known.at < KEPT_MS) return known.facts;
    const facts = await inTime(READ_MS, read());
    if (facts !== undefined) this.#known.set(host, { at: this.now(), facts });
    return facts;
  }
}
