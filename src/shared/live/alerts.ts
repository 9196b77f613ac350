/** Decides which problems of a watched cluster trigger an alert. Pure. */

import { groupBy } from '../group-by.js';
import type { Gap } from '../reading.js';
import { english } from '../text/index.js';
import { matches } from '../values/mutes.js';
import { stillRuns, withState } from './failure.js';
import { FailureHistory } from './failure-history.js';
import { serviceKey } from './names/key.js';
import { hasTrait } from './problem-codes.js';
import { followsFromHost, isLostHost, isMissed, isOfApplication, isVerdict } from './problems.js';
import { isHealthUnknown } from './status.js';
import type { LiveProblem, LiveState } from './types.js';

/** How long a problem must persist, or stay resolved, before an alert: longer than a leader election. */
const SETTLED_MS = 5000;
/** Once a symptom has lasted this long, its host's problem need not settle. */
const AWAITS_HOST_MS = 60_000;

/** Changes since the last alert. */
export interface Alert {
  /** Whether no error is left; warnings do not count. */
  readonly healthy: boolean;
  /** Set if the cluster shows no failure, but cannot be seen completely. */
  readonly unknown?: true;
  readonly began: readonly LiveProblem[];
  readonly ended: readonly LiveProblem[];
  /** Problems that are no longer reported, because their name is gone, muted or in maintenance, or their node is muted; absent if there are none. */
  readonly withdrawn?: readonly LiveProblem[];
  /** New notes on names and labeled containers; absent if there are none. Their end is not reported. */
  readonly notes?: readonly LiveProblem[];
}

/** Returns a problem's identity. It excludes the message, whose figures change while the problem persists. */
export const keyOf = ({
  code,
  datacenter,
  node,
  host,
  address,
  service = address,
  tags = [],
  container,
}: LiveProblem): string =>
  JSON.stringify([code, datacenter, node, host, service, ...tags, ...(container ? [container.name] : [])]);

/** Returns whether one of the problems is an error. */
export const hasError = (problems: readonly LiveProblem[]): boolean =>
  problems.some(({ severity }) => severity === 'error');

/** A rule that was skipped, and why. */
export interface HidingGap {
  readonly subject: string;
  readonly cause: Gap['cause'];
}

/** What a watcher knows of names. */
interface Names {
  /** Notes on those that have gone since the last call. */
  readonly gone: readonly LiveProblem[];
  answers(problem: LiveProblem): boolean | undefined;
}

const isOfService = (one: LiveProblem): boolean => isOfApplication(one) && one.service !== undefined;

/** Returns whether a problem that has vanished is part of an outage that continues, as when Consul reaps its instance. */
const continues = (old: LiveProblem, current: readonly LiveProblem[]): boolean =>
  isOfService(old) &&
  current.some(
    (one) =>
      one.code === 'name-down' &&
      serviceKey(one) === serviceKey(old) &&
      (old.node === undefined || one.nodes?.includes(old.node)),
  );

/** Returns whether a warning about a container has given way to an error about it, as when a crash becomes a loop. */
const hasWorsened = ({ severity, node, container }: LiveProblem, current: readonly LiveProblem[]): boolean =>
  severity !== 'error' &&
  container !== undefined &&
  hasError(current.filter((one) => one.node === node && one.container?.name === container.name));

/** A worker's crash is proven, and has no verdict to wait for, so it need not settle. */
const isCrashOfWorker = ({ container }: LiveProblem): boolean =>
  container?.group !== undefined && ['down', 'looping', 'restarted'].includes(container.state);

/** A mute turns `container-down` into a note with another code. */
const isMutedSince = (old: LiveProblem, { container }: LiveProblem): boolean =>
  old.code === 'container-down' && container?.muted === true && container.id === old.container?.id;

/** Returns the problems that have ended without a repair. */
function unrepaired(
  ended: readonly LiveProblem[],
  { verdicts = [], problems }: LiveState,
  names: Names,
): LiveProblem[] {
  const isAccepted = (one: LiveProblem): boolean =>
    one.code !== 'name-down' &&
    verdicts.some(
      (verdict) =>
        serviceKey(verdict) === serviceKey(one) &&
        (one.node === undefined
          ? verdict.muted
          : verdict.troubled.some(({ node, reported }) => node === one.node && !reported)),
    );
  const ofServices = ended.filter(isOfService);
  const silent = new Set(ofServices.filter((one) => names.answers(one) === false).map(serviceKey));
  const mutedNodes = problems.filter(({ code }) => code === 'node-muted');
  const isOfMutedNode = ({ datacenter, node, host }: LiveProblem): boolean =>
    mutedNodes.some(
      (one) =>
        one.datacenter === datacenter &&
        (node === undefined ? host !== undefined && one.host === host : one.node === node),
    );
  const remainsAsNote = (old: LiveProblem): boolean =>
    (isOfApplication(old) || old.container !== undefined) &&
    problems.some((current) => keyOf(current) === keyOf(old) || isMutedSince(old, current));
  const isStillExpected = ({ container }: LiveProblem): boolean =>
    container?.group !== undefined &&
    problems.some((one) => one.expected && isVerdict(one) && matches(container.group, one.service ?? ''));
  return ended.filter(
    (old) =>
      remainsAsNote(old) ||
      isStillExpected(old) ||
      (isOfService(old) ? silent.has(serviceKey(old)) || isAccepted(old) : isOfMutedNode(old)),
  );
}

/** Reports each problem of a cluster once when it occurs and once when it resolves. */
export class Alerts {
  readonly #reported: Map<string, readonly LiveProblem[]>;
  /** When each problem's state began to differ from its reported state. */
  #differs = new Map<string, number>();
  /** The gaps despite which each reported problem was last seen. They cannot be why it is gone. */
  readonly #seenDespite = new Map<string, readonly HidingGap[]>();
  /** A healthy state must be reported explicitly: initially, and after an alert sent during an error too brief to be reported. */
  #owesHealth = true;
  #noted: ReadonlySet<string> = new Set();
  readonly #gone: LiveProblem[] = [];
  readonly #failures = new FailureHistory();
  /** When each reported problem was last told. */
  readonly #toldAt = new Map<string, number>();

  /** @param stored unresolved problems that an earlier watch reported, perhaps in an earlier release */
  constructor(stored: readonly LiveProblem[] = []) {
    const reported = stored.map((one) =>
      one.container ? { ...one, container: withState(one.container) } : one,
    );
    this.#reported = new Map(groupBy(reported, keyOf));
    for (const { node = '', container } of reported) if (container) this.#failures.recall(node, container);
  }

  get reported(): readonly LiveProblem[] {
    return [...this.#reported.values()].flat();
  }

  /** Whether a change is still within the settling period. */
  get unsettled(): boolean {
    return this.#differs.size > 0;
  }

  /**
   * Returns the alert that is due; null if none. The first alert may have no problems, to report that the cluster is healthy.
   * @param now milliseconds on a monotonic clock
   * @param gapsOver returns the gaps in which a problem could exist unseen
   */
  next(
    liveState: LiveState,
    now: number,
    gapsOver: (problem: LiveProblem) => readonly HidingGap[],
    names: Names = { gone: [], answers: () => undefined },
  ): Alert | null {
    this.#gone.push(...names.gone);
    const all = this.#withWarnings(liveState, now);
    const problems = all.filter(({ severity }) => severity !== 'note');
    const present = groupBy(problems, keyOf);
    const lostHosts = problems.filter(isLostHost);
    const isNew = (key: string): boolean => {
      const [current, told] = [present.get(key)?.[0], this.#reported.get(key)?.[0]];
      const newsAt = this.#newsAt(current) ?? Number.NEGATIVE_INFINITY;
      const hasOtherCause = current?.cause !== told?.cause;
      const hasBecomeError = current?.severity === 'error' && told?.severity === 'warning';
      return (
        !this.#reported.has(key) ||
        hasOtherCause ||
        hasBecomeError ||
        newsAt > (this.#toldAt.get(key) ?? Number.NEGATIVE_INFINITY)
      );
    };
    const isOutOfSight = (problem: LiveProblem): boolean => {
      const despite = this.#seenDespite.get(keyOf(problem));
      // After a restart that is unknown, and only gaps that can end count.
      return gapsOver(problem).some(({ subject, cause }) =>
        despite === undefined
          ? cause === 'failed' || cause === 'denied'
          : !despite.some((one) => one.subject === subject && one.cause === cause),
      );
    };
    // Such a warning has not been resolved. It is dropped in silence once the error has been told.
    for (const [key, [first]] of this.#reported) {
      if (present.has(key) || first === undefined || !hasWorsened(first, this.reported)) continue;
      this.#reported.delete(key);
      this.#toldAt.delete(key);
    }
    const hostsOf = (one: LiveProblem): string[] =>
      lostHosts.flatMap((lost) => (followsFromHost(one, lost.host) ? keyOf(lost) : []));
    // Consul's signs of a lost host come and go for minutes. Once the host has been told, only what callers miss is news.
    const isCovered = (one: LiveProblem): boolean =>
      !isMissed(one) && hostsOf(one).some((key) => !isNew(key));
    const lasts = (one: LiveProblem): boolean =>
      isCovered(one) || isOutOfSight(one) || continues(one, problems) || hasWorsened(one, problems);
    for (const key of this.#seenDespite.keys()) if (!this.#reported.has(key)) this.#seenDespite.delete(key);
    for (const [key, [first]] of present) this.#seenDespite.set(key, gapsOver(first));
    const differing = [
      ...[...present].flatMap(([key, [first]]) => (isNew(key) && !isCovered(first) ? key : [])),
      ...[...this.#reported].flatMap(([key, reported]) =>
        present.has(key) || reported.some(lasts) ? [] : [key],
      ),
    ];
    this.#differs = new Map(differing.map((key) => [key, this.#differs.get(key) ?? now]));
    const hasLasted = (key: string, ms: number): boolean => now - (this.#differs.get(key) ?? now) >= ms;
    // A removed name and its checks are read apart, so they can vanish one reading after the other.
    const goneServices = (key: string): string[] =>
      (present.has(key) ? [] : (this.#reported.get(key) ?? []))
        .filter((one) => isOfService(one) && names.answers(one) === false)
        .map(serviceKey);
    const gone = new Set(differing.filter((key) => hasLasted(key, SETTLED_MS)).flatMap(goneServices));
    const awaitedBy = (key: string): string[] => (present.get(key) ?? []).flatMap(hostsOf).filter(isNew);
    const overdueHosts = differing.filter((key) => hasLasted(key, AWAITS_HOST_MS)).flatMap(awaitedBy);
    const hasSettled = (key: string): boolean => hasLasted(key, SETTLED_MS) || overdueHosts.includes(key);
    const due = differing.filter((key) => {
      if (goneServices(key).some((service) => gone.has(service))) return true;
      // A symptom is told together with its host, whichever was seen first.
      const awaited = awaitedBy(key);
      return awaited.length > 0
        ? awaited.some(hasSettled)
        : hasSettled(key) || present.get(key)?.some(isCrashOfWorker);
    });
    const healthy = !hasError(problems) && liveState.datacenters.every(({ leader }) => leader !== null);
    const isDue = due.length > 0 || (this.#owesHealth && healthy && !hasError(this.reported));
    // A note must not announce a change of health that has not settled.
    const notes = isDue || !this.unsettled ? this.#newNotes(all) : [];
    if (!isDue && notes.length === 0) return null;
    const ended = due.flatMap((key) => (present.has(key) ? [] : (this.#reported.get(key) ?? [])));
    const withdrawn = unrepaired(ended, liveState, names);
    for (const key of due) {
      this.#differs.delete(key);
      const began = present.get(key);
      if (began === undefined) this.#reported.delete(key);
      else this.#reported.set(key, began);
      if (began === undefined) this.#toldAt.delete(key);
      else this.#toldAt.set(key, now);
    }
    const failing = hasError(this.reported);
    this.#owesHealth = !healthy && !failing;
    return {
      healthy: healthy && !failing,
      ...(isHealthUnknown(liveState) ? { unknown: true } : {}),
      began: due.flatMap((key) => present.get(key) ?? []),
      ended: ended.filter((one) => !withdrawn.includes(one)),
      ...(withdrawn.length > 0 && { withdrawn }),
      ...(notes.length > 0 && { notes }),
    };
  }

  #newsAt({ node = '', container }: Partial<LiveProblem> = {}): number | undefined {
    return container && this.#failures.newsAt(node, container.name);
  }

  /**
   * A failed worker is a note, and so is a labeled container whose names do not suffer. Returns the problems, with a warning in place of
   * each such note that began during the watch.
   */
  #withWarnings({ problems, datacenters, unreadContainers = [] }: LiveState, now: number): LiveProblem[] {
    const unread = new Set(unreadContainers.map(({ node }) => node));
    const open = new Set(this.reported.map(({ container }) => container?.id));
    const byNode = groupBy(problems, ({ node }) => node);
    for (const { name } of datacenters.flatMap(({ nodes }) => nodes)) {
      const failures = byNode.get(name)?.flatMap(({ container }) => container ?? []) ?? [];
      if (!unread.has(name)) this.#failures.next(name, failures, now, ({ id }) => open.has(id));
    }
    return problems.map((problem) => {
      if (problem.severity !== 'note' || problem.container === undefined || problem.container.muted)
        return problem;
      const isOfWatch = this.#newsAt(problem) !== undefined || this.#reported.has(keyOf(problem));
      return isOfWatch ? { ...problem, severity: 'warning' } : problem;
    });
  }

  #newNotes(problems: readonly LiveProblem[]): LiveProblem[] {
    const notes = problems.flatMap((problem): LiveProblem[] => {
      // An outage that was reported earlier gets a note when it is reaped.
      if (problem.reaped && this.#reported.get(keyOf(problem))?.some(({ reaped }) => !reaped))
        return [{ ...problem, severity: 'note' }];
      const runsAgain = problem.container !== undefined && stillRuns(problem.container.state);
      return problem.severity === 'note' && hasTrait(problem, 'news') && !runsAgain ? [problem] : [];
    });
    const known = this.#noted;
    this.#noted = new Set(notes.map(({ message }) => english(message)));
    return [...notes.filter(({ message }) => !known.has(english(message))), ...this.#gone.splice(0)];
  }
}
