/** Finds the times at which an agent was away, and why: from its own log and host, or else from what the others saw. */
import { groupBy } from '../../group-by.js';
import { blameLinks } from '../rules/case.js';
import { type Event, isWithin, overlap, type Past, type Span, seriesOf, spanOf } from './events.js';

/**
 * The process ended: `out-of-memory`, `crash`, `start-failed`, `reboot`, `signal`, `exit`, `stopped`, `vanished` (without a trace),
 * `started` (only its start is known), and `restarted` (by Raftyard). It ran on: `paused`, `silent`, `cut-off`, `isolated` (only its own log
 * tells), `unreachable`, `wan`. Unknown: `failed` and `left`.
 */
export type AbsenceCause =
  | 'out-of-memory'
  | 'crash'
  | 'start-failed'
  | 'reboot'
  | 'signal'
  | 'exit'
  | 'stopped'
  | 'vanished'
  | 'started'
  | 'restarted'
  | 'paused'
  | 'silent'
  | 'cut-off'
  | 'isolated'
  | 'unreachable'
  | 'wan'
  | 'failed'
  | 'left';

export interface Absence extends Span {
  readonly node: string;
  readonly cause: AbsenceCause;
  readonly ongoing: boolean;
  /** How often its process ended; 0 if it did not. */
  readonly exits: number;
  /** The exit code, or the signal's number. */
  readonly code?: string | undefined;
  /** The last words of its process. */
  readonly words?: Event | undefined;
  /** A server came back with an empty Raft log. */
  readonly lostData?: boolean;
  /** The agents that marked it as failed; of an isolated one, those that it marked. */
  readonly witnesses: readonly string[];
}

/** An agent exits within this time of its last words, and is up within this time of its first. */
const NEAR_MS = 20_000;
/** Gossip takes up to this long to notice that a member has failed, or is back. */
const GOSSIP_MS = 30_000;
/** A member that is back logs a little before the others do. */
const RETURN_MS = 2000;

/** A host starts its agent within this time of its boot. */
const BOOTING_MS = 120_000;

const isEnd = ({ kind }: Event): boolean => kind === 'stopping' || kind === 'exit' || kind === 'signal';

/** Returns whether a server's Raft log was empty at a start; undefined if its log does not say. */
function startedEmpty(own: readonly Event[], up: Event): boolean | undefined {
  const line = own.findLast(({ kind, first }) => kind === 'raft-index' && isWithin(first, up, NEAR_MS, 1000));
  if (line?.subject !== '1') return line && line.subject === '0';
  // With `bootstrap`, a server writes its first entry before it logs the index, so only its term tells.
  const next = own
    .slice(own.indexOf(line) + 1)
    .find(({ kind }) => kind === 'first-election' || kind === 'raft-index');
  return next?.kind === 'first-election' ? true : undefined;
}

/** The kernel names only the program that it kills, so its record counts only at the time of a kill, or if no exit is known. */
function isOutOfMemory(run: readonly Event[], exits: readonly Event[], lastLoggedAt: number): boolean {
  const kills = exits.filter(({ kind, subject }) => (kind === 'signal' ? subject === '9' : subject === ''));
  const isUntraced = !run.some(isEnd);
  return run.some(
    ({ kind, first }) =>
      kind === 'out-of-memory' &&
      (isUntraced
        ? first >= lastLoggedAt - RETURN_MS
        : kills.some((kill) => isWithin(first, kill, NEAR_MS / 4, RETURN_MS))),
  );
}

/** Explains the time between two runs. @param run the events since the previous start */
function endOfRun(
  past: Past,
  node: string,
  run: readonly Event[],
  up: Event | undefined,
  hasRun: boolean,
): Absence | undefined {
  const last = up?.first ?? past.now;
  const ends = run.filter(isEnd);
  const fatal = run.filter(({ kind, first }) => kind === 'fatal' && first >= (ends[0]?.first ?? 0) - NEAR_MS);
  const runtime = past.agents.get(node)?.runtime;
  const isDown = runtime?.state === 'stopped' || runtime?.state === 'restarting';
  if (up === undefined && (!isDown || ends.length + fatal.length === 0)) return undefined;
  const isEmpty = up && startedEmpty(past.at(node), up);
  const isFirst = !hasRun && (isEmpty ?? past.logs.get(node)?.endedBy === 'start');
  if (isFirst && ends.length + fatal.length === 0) return undefined;
  const exits = ends.filter(({ kind }) => kind !== 'stopping');
  const lastLine = run.findLast(({ text, first }) => text !== '' && first < last - NEAR_MS / 4);
  const words =
    ends.length > 0 || (fatal.at(-1)?.first ?? 0) >= (lastLine?.first ?? 0) ? fatal[0] : undefined;
  const first = Math.min(ends[0]?.first ?? last, words?.first ?? last);
  const isStopped = ends[0]?.kind === 'stopping';
  const known = exits.find(({ subject }) => subject !== '');
  // A journal that is kept in memory begins after the boot, so only the others' logs show that the cluster is older.
  const endedRun = (bootedAt: number): boolean =>
    [...past.logs.values()].some(
      (log) =>
        log.from < bootedAt &&
        (log.node === node || (!hasRun && ends.length === 0 && last - bootedAt < BOOTING_MS)),
    );
  const causeOf = (): AbsenceCause => {
    if (isOutOfMemory(run, exits, lastLine?.last ?? 0)) return 'out-of-memory';
    // What follows a stop, or precedes the first start, is an attempt to start.
    if (words !== undefined)
      return /^(panic|fatal error|SIG[A-Z]+):/.test(words.text) || (hasRun && first === words.first)
        ? 'crash'
        : 'start-failed';
    if (run.some(({ kind, first: at }) => kind === 'boot' && endedRun(at))) return 'reboot';
    // Without a signal, only `consul leave` requests a shutdown.
    if (isStopped) return /Requesting shutdown/.test(ends[0]?.text ?? '') ? 'left' : 'stopped';
    if (known !== undefined) return known.kind === 'signal' ? 'signal' : 'exit';
    return hasRun || ends.length > 0 ? 'vanished' : 'started';
  };
  return {
    node,
    first,
    last,
    cause: causeOf(),
    ongoing: up === undefined,
    exits: Math.max(1, exits.length, fatal.length),
    code: known?.subject,
    words,
    lostData: hasRun && isEmpty === true && past.of('won', 'elected').some((one) => one.first < first),
    witnesses: [],
  };
}

/** Returns the times at which an agent's process had ended or was paused. */
function ownAbsences(past: Past, node: string): Absence[] {
  const own = past.at(node);
  const absences: (Absence | undefined)[] = [];
  let [run, hasStarted]: [Event[], boolean] = [[], false];
  const hasRun = (until: number): boolean =>
    hasStarted ||
    run.some(
      ({ kind, text, first }) => text !== '' && !['fatal', 'exit'].includes(kind) && first < until - NEAR_MS,
    );
  for (const event of own) {
    if (event.kind !== 'up') run.push(event);
    else {
      absences.push(endOfRun(past, node, run, event, hasRun(event.first)));
      [run, hasStarted] = [[], true];
    }
    if (event.kind !== 'pause') continue;
    const end = own.find(
      ({ kind, first }) => first > event.first && ['resume', 'exit', 'signal', 'up'].includes(kind),
    );
    const ongoing = end === undefined && past.agents.get(node)?.runtime?.state === 'paused';
    // A signal that systemd did not send is not in its log, but the agent's next line shows it.
    const next = own.find(({ text, first }) => text !== '' && first > event.first + 1000);
    const last = Math.min(end?.first ?? past.now, next?.first ?? past.now);
    if (ongoing || last < past.now)
      absences.push({ node, first: event.first, last, cause: 'paused', ongoing, exits: 0, witnesses: [] });
  }
  return [...absences, endOfRun(past, node, run, undefined, hasRun(past.now))].flatMap((one) => one ?? []);
}

/** One agent's view that another was away. */
interface Report extends Span {
  readonly from: string;
  readonly to: string;
  readonly kind: Event['kind'];
  readonly ongoing: boolean;
}

function reportsOf(past: Past, begins: readonly Event['kind'][], ends: Event['kind']): Report[] {
  const suspicions = groupBy(past.of('suspects'), ({ subject }) => subject);
  return [...groupBy(past.of(...begins, ends), ({ subject }) => subject)].flatMap(([to, events]) => {
    const reports: Report[] = [];
    const open = new Map<string, Event>();
    const close = (last: number, ongoing: boolean): void => {
      for (const { node: from, kind, first } of open.values()) {
        const suspicion = suspicions
          .get(to)
          ?.find((one) => overlap(one, { first: first - GOSSIP_MS / 2, last: first }));
        const start = Math.max(Math.min(suspicion?.first ?? first, first), first - GOSSIP_MS);
        reports.push({ from, to, kind, first: start, last, ongoing });
      }
      open.clear();
    };
    for (const event of events) {
      // A member is back as soon as one of those that missed it sees it.
      if (event.kind === ends && open.has(event.node)) close(event.first, false);
      else if (event.kind !== ends && event.node !== to && !open.has(event.node)) open.set(event.node, event);
    }
    close(past.now, true);
    return reports;
  });
}

/** Returns whether an agent's log covers a time, and has no new line in it. */
export function wasSilent(past: Past, node: string, span: Span): boolean {
  const log = past.logs.get(node);
  const covers = log !== undefined && log.from <= span.first;
  return covers && !past.at(node).some(({ text, first }) => text !== '' && isWithin(first, span));
}

const distinct = (names: readonly string[]): string[] => [...new Set(names)];

function absenceFrom(node: string, cause: AbsenceCause, reports: readonly Report[]): Absence {
  const own = reports.filter(({ to }) => to === node);
  const used = own.length > 0 ? own : reports;
  const witnesses = distinct(used.map(({ from, to }) => (to === node ? from : to)));
  return { node, cause, ...spanOf(used), ongoing: used.some(({ ongoing }) => ongoing), exits: 0, witnesses };
}

/** Blames the reports of one moment on the fewest agents. One that is cut off marks all others as failed. */
function blamed(past: Past, reports: readonly Report[]): Absence[] {
  const { first } = spanOf(reports);
  const absences: Absence[] = [];
  const links: Report[] = [];
  for (const [node, own] of groupBy(reports, ({ to }) => to)) {
    const last = Math.min(...own.map((one) => one.last)) - RETURN_MS;
    if (own[0].kind === 'left') absences.push(absenceFrom(node, 'left', own));
    else if (wasSilent(past, node, { first, last: Math.max(first, last) }))
      absences.push(absenceFrom(node, 'silent', own));
    else links.push(...own);
  }
  // If two agents miss each other, the client is blamed.
  const open = links
    .filter(({ from }) => !absences.some(({ node }) => node === from))
    .sort((a, b) => Number(past.isServer(a.to)) - Number(past.isServer(b.to)));
  for (const { node, links: own } of blameLinks(open)) {
    const log = past.logs.get(node);
    const complains = past
      .at(node)
      .some((one) => ['suspects', 'failed'].includes(one.kind) && overlap(one, spanOf(own), 2 * RETURN_MS));
    const isMissed = own.some(({ to }) => to === node);
    const cause = log === undefined || log.from > first ? 'failed' : complains ? 'cut-off' : 'unreachable';
    absences.push(absenceFrom(node, isMissed ? cause : 'isolated', own));
  }
  return absences;
}

/** Raftyard kills an agent that would leave the cluster on SIGTERM, and a container that it replaces leaves no record of its end. */
function asIntended({ runs }: Past, absence: Absence): Absence {
  const { cause, code, first, ongoing } = absence;
  const isAbrupt =
    cause === 'signal' ? code === '9' || code === '15' : ['vanished', 'started'].includes(cause);
  return isAbrupt && runs.some((run) => isWithin(first, run, 1000))
    ? { ...absence, cause: ongoing ? 'stopped' : 'restarted' }
    : absence;
}

/** Returns the absences in a datacenter, oldest first. */
export function absencesIn(past: Past): Absence[] {
  const reports = reportsOf(past, ['failed', 'left'], 'joined');
  const explained = new Set<Report>();
  const own = [...past.logs.keys()]
    .flatMap((node) => ownAbsences(past, node))
    .map((absence): Absence => {
      const seen = reports.filter(
        (one) =>
          one.to === absence.node &&
          isWithin(one.last, absence, absence.exits > 0 ? NEAR_MS / 4 : 0, GOSSIP_MS) &&
          (!one.ongoing || absence.ongoing),
      );
      for (const one of seen) explained.add(one);
      // The others noticed before the host or the log could record anything.
      const isLate = ['vanished', 'started', 'reboot', 'out-of-memory'].includes(absence.cause);
      return {
        ...absence,
        ...(isLate && { first: spanOf([absence, ...seen]).first }),
        ...(absence.cause === 'started' &&
          seen[0] && { cause: seen[0].kind === 'left' ? 'left' : 'vanished' }),
        witnesses: distinct(seen.flatMap(({ from, kind }) => (kind === 'failed' ? from : []))),
      };
    });
  // What an agent notices as it stops or returns is a consequence of that.
  const others = reports.filter(
    (one) =>
      !explained.has(one) &&
      !own.some(
        (absence) =>
          absence.node === one.from &&
          isWithin(one.first, absence, 0, RETURN_MS) &&
          one.last - one.first < GOSSIP_MS,
      ),
  );
  const missed = seriesOf(others, GOSSIP_MS / 2, ({ first }) => first).flatMap((series) =>
    blamed(past, series),
  );
  // An agent that returns spreads its old suspicions, which the others refute at once.
  const isRumor = (one: Absence): boolean =>
    !one.ongoing &&
    one.last - one.first < 2 * RETURN_MS &&
    [...own, ...missed].some(
      (other) => other.first < one.first && isWithin(one.first, other, 0, 2 * RETURN_MS),
    );
  const local = [...own.map((one) => asIntended(past, one)), ...missed.filter((one) => !isRumor(one))];
  const remote = reportsOf(past, ['wan-failed'], 'wan-joined').filter(
    (one) =>
      !one.to.endsWith(`.${past.datacenter}`) &&
      !local.some((absence) => absence.node === one.from && overlap(one, absence)),
  );
  const ofWan = [...groupBy(remote, ({ to }) => to)].flatMap(([node, all]) =>
    seriesOf(all, 0).map((series) => absenceFrom(node, 'wan', series)),
  );
  return [...local, ...ofWan].sort((a, b) => a.first - b.first);
}
