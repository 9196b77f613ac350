/** Decides which failures of containers are news, for a watcher's alerts and for the timeline. Pure. */
import type { FailureState } from './failure.js';

/** A loop looks like a recovery between its crashes, and the registrar ends its count of them after this time. */
const OVER_AFTER_MS = 5 * 60_000;
/** Docker and the registrar give one crash slightly different times. */
const SAME_CRASH_MS = 2000;

export interface SeenFailure {
  readonly state?: FailureState;
  readonly id?: string;
  readonly name: string;
  readonly endedAt?: number;
}

interface Known {
  readonly failure: SeenFailure;
  /** When it left each of its earlier states. */
  readonly leftAt: Readonly<Partial<Record<FailureState, number>>>;
  /** When it last failed in a new way; undefined if that was before the watch. */
  readonly newsAt: number | undefined;
}

function isNews({ failure: before, leftAt, newsAt }: Known, failure: SeenFailure, now: number): boolean {
  const [old = 'down', state = 'down'] = [before.state, failure.state];
  const hasCrashedSince = (failure.endedAt ?? 0) > (before.endedAt ?? 0) + SAME_CRASH_MS;
  const isOver = (one: FailureState): boolean =>
    one !== old && now - (leftAt[one] ?? Number.NEGATIVE_INFINITY) >= OVER_AFTER_MS;
  switch (state) {
    case 'down':
    case 'not-started':
    case 'cut-off':
      return state !== old || (state === 'down' && hasCrashedSince);
    case 'looping':
    case 'unhealthy':
      return isOver(state);
    case 'restarted':
      // A crash that Docker repairs is told only as the first thing about a container, and not as a part of an older loop.
      return newsAt === undefined && hasCrashedSince && isOver('looping');
  }
}

/** The failed containers of each node, for as long as they are red or amber. */
export class FailureHistory {
  readonly #nodes = new Map<string, ReadonlyMap<string, Known>>();
  readonly #read = new Set<string>();

  /** Adds a failure that an earlier watch has told, so that the first reading of its node is compared with it. */
  recall(node: string, failure: SeenFailure): void {
    const known: Known = { failure, leftAt: {}, newsAt: Number.NEGATIVE_INFINITY };
    this.#nodes.set(node, new Map(this.#nodes.get(node)).set(failure.name, known));
  }

  /** Returns when a container last failed in a new way; undefined if it has not during the watch. */
  newsAt(node: string, name: string): number | undefined {
    return this.#nodes.get(node)?.get(name)?.newsAt;
  }

  /**
   * Compares a reading of a node with the last one. What the first reading shows is no news.
   * @param mayLast whether a failure that the reading lacks may still exist
   */
  next<Seen extends SeenFailure>(
    node: string,
    failures: readonly Seen[],
    now: number,
    mayLast: (failure: SeenFailure) => boolean,
  ): { readonly news: Seen[]; readonly recovered: string[] } {
    const before = this.#nodes.get(node) ?? new Map<string, Known>();
    const after = new Map([...before].filter(([, { failure }]) => mayLast(failure)));
    const news: Seen[] = [];
    for (const failure of failures) {
      const named = before.get(failure.name);
      const known = named?.failure.id === failure.id ? named : undefined;
      const isNew = known === undefined ? this.#read.has(node) : isNews(known, failure, now);
      if (isNew) news.push(failure);
      const leftAt = known === undefined ? {} : { ...known.leftAt, [known.failure.state ?? 'down']: now };
      after.set(failure.name, { failure, leftAt, newsAt: isNew ? now : known?.newsAt });
    }
    this.#nodes.set(node, after);
    this.#read.add(node);
    return { news, recovered: [...before.keys()].filter((name) => !after.has(name)) };
  }
}
