/** Decides the content and timing of notifications: one per cluster at a time, with all changes since the last one. */
import { cleaned } from '../../shared/clean.js';
import { type Alert, keyOf } from '../../shared/live/alerts.js';
import { afterExpected, healthyTitle, qualifiedHealth } from '../../shared/live/application-health.js';
import type { KnownCluster } from '../../shared/live/cluster-summary.js';
import { lostHostsTitle } from '../../shared/live/hosts.js';
import { foldedByCause } from '../../shared/live/names/fold.js';
import { hasTrait } from '../../shared/live/problem-codes.js';
import { isLostHost, isMissed } from '../../shared/live/problems.js';
import type { LiveProblem } from '../../shared/live/types.js';
import { format, type Language, msg, type Text, withoutCommands } from '../../shared/text/index.js';

const GAP_MS = 20_000;
const MUTE_MS = 60 * 60_000;
const MAX_LINES = 4;
const MAX_CHARACTERS = 160;

export interface Notice {
  readonly path: string;
  readonly title: string;
  readonly body: string;
}

const without = (problems: readonly LiveProblem[], others: readonly LiveProblem[]): readonly LiveProblem[] =>
  problems.filter((one) => !others.some((other) => keyOf(other) === keyOf(one)));

/** Drop problems that resolve before the notification is sent. A container that fails again is listed once. */
const merged = (first: Alert, next: Alert): Alert => ({
  healthy: next.healthy,
  began: [
    ...without(first.began, [...next.began, ...next.ended, ...(next.withdrawn ?? [])]),
    ...without(next.began, first.ended),
  ],
  ended: [...without(first.ended, next.began), ...without(next.ended, first.began)],
  notes: [...without(first.notes ?? [], next.notes ?? []), ...(next.notes ?? [])],
});

/** Returns the state for the title. An alert also counts the checks of applications, which do not make the cluster itself unhealthy. */
function stateText({ healthy, unknown }: Alert, summary: KnownCluster['summary']): Text {
  const qualified = qualifiedHealth(summary?.applications);
  const expected = summary?.applications.expected;
  if (healthy) return qualified ?? healthyTitle(expected);
  if (unknown === true) return afterExpected(expected, msg`health unknown`);
  if (summary?.healthy !== true) return afterExpected(expected, msg`unhealthy`);
  return qualified ?? msg`${healthyTitle(expected)}, with warnings`;
}

const urgencyOf = (one: LiveProblem): number =>
  isLostHost(one) ? 3 : hasTrait(one, 'outage') ? 2 : Number(one.severity === 'error');

/** Returns the most urgent problems first. A lost host is followed by what is missed since. */
const toTell = ({ began, notes = [] }: Alert): LiveProblem[] =>
  foldedByCause([...began, ...notes])
    .filter(({ severity }) => severity !== 'note')
    .toSorted((a, b) => urgencyOf(b) - urgencyOf(a))
    .flatMap((one) => [one, ...(isLostHost(one) ? (one.details ?? []).filter(isMissed) : [])]);

export class Notices {
  readonly #waiting = new Map<
    string,
    { readonly name: string; readonly state: Text; readonly alert: Alert }
  >();
  readonly #resting = new Set<string>();
  #mute: NodeJS.Timeout | undefined;

  constructor(
    readonly show: (notice: Notice) => void,
    readonly language: () => Language,
  ) {}

  get muted(): boolean {
    return this.#mute !== undefined;
  }

  /** Mutes notifications for an hour; problems that persist are reported afterwards. */
  set muted(on: boolean) {
    clearTimeout(this.#mute);
    this.#mute = on
      ? setTimeout(() => {
          this.muted = false;
        }, MUTE_MS)
      : undefined;
    this.#flush();
  }

  add({ path, name, summary }: Pick<KnownCluster, 'path' | 'name' | 'summary'>, alert: Alert): void {
    const before = this.#waiting.get(path)?.alert;
    const all = before === undefined ? alert : merged(before, alert);
    this.#waiting.set(path, {
      name,
      state: stateText(alert, summary),
      alert: all,
    });
    this.#flush();
  }

  #flush(): void {
    const say = (text: Text): string =>
      cleaned(format(withoutCommands(text), this.language())).slice(0, MAX_CHARACTERS);
    for (const [path, { name, state, alert }] of this.#waiting) {
      if (this.muted || this.#resting.has(path)) continue;
      this.#waiting.delete(path);
      const lines = [
        ...toTell(alert).map(({ message }) => say(message)),
        ...foldedByCause(alert.ended).map(({ message }) => `${say(msg`resolved:`)} ${say(message)}`),
      ];
      if (lines.length === 0) continue;
      this.#resting.add(path);
      setTimeout(() => {
        this.#resting.delete(path);
        this.#flush();
      }, GAP_MS);
      this.show({
        path,
        title: `${say(name)}: ${say(lostHostsTitle(alert.began) ?? state)}`,
        // Notification servers interpret markup, including links and images, and parts of this text come from hosts.
        body: [...lines.slice(0, MAX_LINES), ...(lines.length > MAX_LINES ? ['…'] : [])]
          .join('\n')
          .replaceAll('<', '‹'),
      });
    }
  }
}
