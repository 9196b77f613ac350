/** Decides which problems of a watched cluster are worth telling someone who is not looking. Pure. */

import { groupBy } from '../group-by.js';
import { LEADERLESS } from './status.js';
import type { LiveProblem, LiveProblemCode, LiveSnapshot } from './types.js';

/** How long a problem has to last, or to be gone: longer than an election. */
const SETTLED_MS = 5000;

/** What has changed since the last alert. */
export interface Alert {
  /** Whether no error is left; warnings do not count. */
  readonly healthy: boolean;
  readonly began: readonly LiveProblem[];
  readonly ended: readonly LiveProblem[];
}

/** Returns what identifies a problem. Not the message: its figures change while the problem stays. */
export const keyOf = ({ code, datacenter, node, host, service }: LiveProblem): string =>
  JSON.stringify([code, datacenter, node, host, service]);

/** Returns whether one of the problems is an error. */
export const hasError = (problems: readonly LiveProblem[]): boolean =>
  problems.some(({ severity }) => severity === 'error');

/** What a host says of itself. */
const OF_HOSTS: readonly LiveProblemCode[] = [
  'clock-apart',
  'disk-filling',
  'port-open',
  'snapshot-old',
  'registrar-down',
  'registrar-lagging',
];
const OF_LEADERS: readonly LiveProblemCode[] = [
  'autopilot-unhealthy',
  'quorum-at-risk',
  'node-id-differs',
  'token-rejected',
];
const SILENT: readonly LiveProblemCode[] = ['node-failed', 'node-unreachable'];
const BLIND: readonly LiveProblemCode[] = ['stale', 'token-needed'];

/** Returns whether a problem may be missing only because nothing answers where it was. */
const isHidden = ({ code, datacenter }: LiveProblem, now: readonly LiveProblem[]): boolean =>
  now.some(
    (other) =>
      other.datacenter === datacenter &&
      ((BLIND.includes(other.code) && code !== 'stale') ||
        (LEADERLESS.has(other.code) && OF_LEADERS.includes(code)) ||
        (SILENT.includes(other.code) && OF_HOSTS.includes(code))),
  );

/** Tells each problem of one cluster once when it has begun, and once when it has ended. */
export class Alerts {
  readonly #told: Map<string, readonly LiveProblem[]>;
  /** Since when a problem differs from what was told. */
  #differs = new Map<string, number>();
  /** No end of an error will say that the cluster is healthy: at first, and after an alert during an error too brief to be told. */
  #owesHealth = true;

  /** @param told what an earlier watch has told, and not seen end */
  constructor(told: readonly LiveProblem[] = []) {
    this.#told = new Map(groupBy(told, keyOf));
  }

  get told(): readonly LiveProblem[] {
    return [...this.#told.values()].flat();
  }

  /** Whether something has changed that has not lasted long enough yet. */
  get unsettled(): boolean {
    return this.#differs.size > 0;
  }

  /**
   * Returns what to tell now; null if nothing. The first alert may have no problems: it says that the cluster is healthy.
   * @param now milliseconds of a steady clock
   */
  next(snapshot: LiveSnapshot, now: number): Alert | null {
    const problems = snapshot.problems.filter(({ severity }) => severity !== 'note');
    const present = groupBy(problems, keyOf);
    const differing = [
      ...[...present.keys()].filter((key) => !this.#told.has(key)),
      ...[...this.#told].flatMap(([key, told]) =>
        present.has(key) || told.some((one) => isHidden(one, problems)) ? [] : [key],
      ),
    ];
    this.#differs = new Map(differing.map((key) => [key, this.#differs.get(key) ?? now]));
    const due = [...this.#differs].flatMap(([key, since]) => (now - since >= SETTLED_MS ? [key] : []));
    const well = !hasError(problems) && snapshot.datacenters.every(({ leader }) => leader !== null);
    if (due.length === 0 && !(this.#owesHealth && well && !hasError(this.told))) return null;
    const ended = due.flatMap((key) => this.#told.get(key) ?? []);
    for (const key of due) {
      this.#differs.delete(key);
      if (!this.#told.delete(key)) this.#told.set(key, present.get(key) ?? []);
    }
    const failing = hasError(this.told);
    this.#owesHealth = !well && !failing;
    return { healthy: well && !failing, began: due.flatMap((key) => present.get(key) ?? []), ended };
  }
}
